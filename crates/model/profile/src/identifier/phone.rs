//! Phone numbers: their canonical form, and the E.164 number that they have in common.

use phonenumber::{Mode, Type, metadata::DATABASE};

use super::canonical::is_invisible;
use super::email::strip_scheme;
use super::quoting::{unquoted, whole_number};
use crate::{Region, ascii_digits};

/// Schemes and links that programs write before a number.
const SCHEMES: [&str; 11] = [
    "tel:",
    "phone:",
    "whatsapp:",
    "sms:",
    "smsto:",
    "callto:",
    "viber:",
    "https://wa.me/",
    "http://wa.me/",
    "wa.me/",
    // An encoded plus sign.
    "%2b",
];
/// The ends of WhatsApp's ids, which are numbers with a country code.
const WHATSAPP_ENDS: [&str; 2] = ["@s.whatsapp.net", "@c.us"];
/// Words between a number and its extension, without the dot after them.
const EXTENSIONS: [&str; 12] = [
    "x",
    "ext",
    "extn",
    "extension",
    "#",
    ";ext=",
    "int",
    "ramal",
    "poste",
    "dw",
    "durchwahl",
    "доб",
];
/// Marks that separate the numbers of a list.
const SEPARATORS: [&str; 13] = [
    "/", ",", ";", "|", "&", "\n", " or ", " oder ", " und ", "\u{60c}", "\u{3001}", "\u{ff0c}",
    "\u{ff0f}",
];
/// The digits of a complete number, at least. Shorter parts belong to the number before them.
const COMPLETE_DIGITS_MIN: usize = 7;

/// The number in a text: digits with an optional leading `+`, and `x` before an extension.
pub(super) fn canonical(text: &str) -> Option<String> {
    const DIGITS_MIN: usize = 3;
    const DIGITS_MAX: usize = 32;
    /// Fifteen digits, an international prefix and a trunk zero. More are two numbers.
    const FORMATTED_DIGITS_MAX: usize = 19;
    let text = ascii_digits(text);
    let mut written = unquoted(&text);
    written = unquoted(without_label(strip_scheme(written, &SCHEMES)));
    written = written.trim_matches([' ', ',', ';']);
    for end in WHATSAPP_ENDS {
        written = written.strip_suffix(end).unwrap_or(written);
    }
    written = whole_number(written).unwrap_or(written);
    let (written, extension) = split_extension(written);
    if is_abbreviated_list(written) {
        return None;
    }
    let mut number = String::new();
    for c in written.chars() {
        if c.is_ascii_digit() || c == '+' && number.is_empty() {
            number.push(c);
        } else if !is_punctuation(c) {
            return None;
        }
    }
    let digits = number.trim_start_matches('+').len();
    let max = if number == written { DIGITS_MAX } else { FORMATTED_DIGITS_MAX };
    if !(DIGITS_MIN..=max).contains(&digits) {
        return None;
    }
    if let Some(extension) = extension {
        number.push('x');
        number.push_str(extension);
    }
    Some(number)
}

/// The text after a label such as `Tel.:` or `Mobile:`. A fax machine is not a person's phone.
fn without_label(text: &str) -> &str {
    let rest = text.trim_start_matches(char::is_alphabetic);
    let label = &text[..text.len() - rest.len()];
    let is_label = !label.is_empty() && rest.starts_with(['.', ':']);
    if is_label && !label.eq_ignore_ascii_case("fax") {
        rest.trim_start_matches(['.', ':', ' '])
    } else {
        text
    }
}

/// Splits off the digits after a word such as `ext.`, if a complete number precedes it.
fn split_extension(text: &str) -> (&str, Option<&str>) {
    const EXTENSION_DIGITS_MAX: usize = 7;
    let end = text.trim_end_matches(|c: char| c.is_ascii_digit());
    let extension = &text[end.len()..];
    let marked = end.trim_end_matches(|c: char| c.is_whitespace() || c == '.' || c == ':');
    let number = marked.trim_end_matches(|c: char| c.is_alphabetic() || "#;=".contains(c));
    let word = marked[number.len()..].to_lowercase();
    let is_extension = (1..=EXTENSION_DIGITS_MAX).contains(&extension.len())
        && EXTENSIONS.contains(&word.as_str())
        && digits(number) >= COMPLETE_DIGITS_MIN;
    if is_extension { (number.trim_end_matches([' ', ',']), Some(extension)) } else { (text, None) }
}

/// Whether the text has several numbers of which the later ones are shortened to their last digits:
/// `030 1234567/68`.
fn is_abbreviated_list(text: &str) -> bool {
    const LAST_DIGITS_MAX: usize = 3;
    text.rsplit_once('/').is_some_and(|(before, last)| {
        digits(before) >= COMPLETE_DIGITS_MIN && (1..=LAST_DIGITS_MAX).contains(&digits(last))
    })
}

/// The numbers of a field that contains several. Parts that are too short to be numbers belong
/// together, as in `030/123456`.
pub(super) fn split(text: &str) -> Vec<&str> {
    let mut parts = vec![text];
    for separator in SEPARATORS {
        parts = parts.into_iter().flat_map(|part| part.split(separator)).collect();
    }
    parts.retain(|part| digits(part) > 0);
    let is_list = parts.len() > 1 && parts.iter().all(|part| digits(part) >= COMPLETE_DIGITS_MIN);
    if is_list { parts } else { vec![text] }
}

fn digits(text: &str) -> usize {
    ascii_digits(text).bytes().filter(u8::is_ascii_digit).count()
}

/// Whether a character is phone punctuation: white space, dashes, brackets, dots, slashes, or one
/// of the invisible marks that address books add around numbers. Japanese keyboards write their
/// long vowel mark for a dash.
fn is_punctuation(c: char) -> bool {
    c.is_whitespace()
        || is_invisible(c)
        || matches!(
            c,
            '-' | '.' | '(' | ')' | '[' | ']' | '/' | '\u{00ad}' | '\u{00b7}' | '\u{2010}'
                ..='\u{2015}' | '\u{2212}' | '\u{200c}' | '\u{30fc}' | '\u{ff70}'
        )
}

/// The number in E.164 format without its extension, if its length is valid, otherwise unchanged.
/// The number need not be assigned.
///
/// Numbering plans change faster than software: rejecting numbers that are not known to be assigned
/// would split people with new numbers. For the same reason the library's result is checked. It
/// strips a national prefix from numbers that merely begin with the same digit (`800 555 3535` in
/// Russia); such a number is used whole.
pub(super) fn e164(phone: &str, region: &Region) -> String {
    let phone = phone.split_once('x').map_or(phone, |(number, _)| number);
    one_mobile_spelling(in_region(phone, region).unwrap_or_else(|| phone.to_owned()))
}

fn in_region(phone: &str, region: &Region) -> Option<String> {
    if phone.starts_with('+') {
        // With a default region, the library would also strip that region's prefix from a foreign
        // number.
        return parsed(phone, None).map(|(number, _)| number);
    }
    let country = region.country();
    if let Some((number, is_valid)) = parsed(phone, Some(country)) {
        let foreign = international(phone).filter(|(_, is_foreign)| *is_foreign && !is_valid);
        return Some(foreign.map_or(number, |(foreign, _)| foreign));
    }
    let code = DATABASE.by_id(country.as_ref())?.country_code();
    if is_possible(code, phone) {
        return Some(format!("+{code}{phone}"));
    }
    international(phone).map(|(number, _)| number)
}

/// The number in E.164 format if its length is possible, and whether it is valid.
fn parsed(phone: &str, country: Option<phonenumber::country::Id>) -> Option<(String, bool)> {
    let number = phonenumber::parse(country, phone).ok()?;
    is_possible(number.country().code(), &number.national().to_string())
        .then(|| (number.format().mode(Mode::E164).to_string(), number.is_valid()))
}

/// The number that the digits are with a country code: after another region's international prefix,
/// or without the `+`, as WhatsApp writes it. It is preferred to a number of the region that is
/// only possible, if it has more digits than most national numbers.
fn international(phone: &str) -> Option<(String, bool)> {
    const DIGITS_MIN: usize = 11;
    let without_prefix = ["00", "011"].iter().find_map(|prefix| phone.strip_prefix(prefix));
    let digits = without_prefix.unwrap_or(phone);
    (digits.len() >= DIGITS_MIN && !digits.starts_with('0'))
        .then(|| parsed(&one_mobile_spelling(format!("+{digits}")), None))
        .flatten()
}

/// Mexico's and Brazil's mobile numbers have two spellings, because their plans have changed:
/// `+52 1 55…` is now `+52 55…`, and Brazil has put a 9 before the subscriber number. Chat programs
/// still use the previous ones.
fn one_mobile_spelling(number: String) -> String {
    if let Some(national) = number.strip_prefix("+521")
        && national.len() == 10
    {
        return format!("+52{national}");
    }
    if let Some(national) = number.strip_prefix("+55")
        && national.len() == 10
        && matches!(national.as_bytes()[2], b'6'..=b'9')
    {
        let (area, subscriber) = national.split_at(2);
        return format!("+55{area}9{subscriber}");
    }
    number
}

/// Whether numbers of this length exist in a country with this code. Only numbers of people and
/// businesses count: the short numbers of pagers and switchboards would match many mistyped
/// numbers.
fn is_possible(code: u16, national: &str) -> bool {
    const TYPES: [Type; 7] = [
        Type::FixedLine,
        Type::Mobile,
        Type::TollFree,
        Type::PremiumRate,
        Type::SharedCost,
        Type::PersonalNumber,
        Type::Voip,
    ];
    let plans = DATABASE.by_code(&code).unwrap_or_default();
    plans.into_iter().any(|plan| {
        let numbers = TYPES.iter().filter_map(|kind| plan.descriptors().get(*kind));
        let mut lengths = numbers.flat_map(|numbers| numbers.possible_length());
        lengths.any(|length| usize::from(*length) == national.len())
    })
}
