//! Finds identifiers in texts and values that senders have written.
//!
//! - It replaces the identifiers of the customer, email addresses and phone numbers anywhere in a
//!   text, and every value whose name is that of a contact.
//! - It replaces too much rather than too little: a long order number looks like a phone number.
//!   Dates stay. The digits of every script count.
//! - The time is linear in the size of the text: each kind of identifier takes one pass.

use std::borrow::Cow;
use std::collections::BTreeMap;
use std::ops::Range;
use std::rc::Rc;

use acquaint_profile::reading::readable;
use acquaint_profile::{Value, ascii_digits};

use super::known::{KnownIdentifiers, decoded_signs};
use super::mask;

/// The fewest digits of a phone number in a text.
pub(super) const TEXT_DIGITS_MIN: usize = 7;
/// The fewest digits of a number that can be a phone number. Smaller ones are amounts.
const NUMBER_MIN: u64 = 100_000_000;
/// Parts of the names of contacts.
const CONTACTS: [&str; 5] = ["email", "phone", "mobile", "msisdn", "whatsapp"];
/// The replacement of an identifier that the purpose of a read does not include.
pub(super) const REMOVED: &str = "***";
/// Punctuation around an address.
pub(super) const PUNCTUATION: [char; 3] = ['.', '!', '\''];

/// A text of an unknown customer, without email addresses and phone numbers.
pub fn without_contacts(text: &str) -> String {
    Redactor::new([], false).text(text)
}

/// Replaces identifiers in texts.
#[derive(Debug)]
pub(super) struct Redactor {
    /// The identifiers of the customer.
    known: Rc<KnownIdentifiers>,
    /// Further identifiers, of one interaction.
    further: KnownIdentifiers,
    /// Whether identifiers are masked. Otherwise nothing of them is visible.
    masks: bool,
}

impl Redactor {
    /// Creates a redactor that also finds these identifiers.
    pub(super) fn new<'a>(known: impl IntoIterator<Item = &'a str>, masks: bool) -> Self {
        let known = Rc::new(KnownIdentifiers::new(known));
        Self { known, further: KnownIdentifiers::new([]), masks }
    }

    /// A redactor for the same customer that finds these identifiers, too.
    pub(super) fn with<'a>(&self, further: impl Iterator<Item = &'a str>) -> Self {
        let further = KnownIdentifiers::new(further.filter(|one| !self.known.contains(one)));
        Self { known: Rc::clone(&self.known), further, masks: self.masks }
    }

    /// The text without its identifiers. If markup divides one, as in `ada&#64;example.com`, the
    /// text loses its markup.
    pub(super) fn text(&self, text: &str) -> String {
        let as_sent = self.plain_text(text);
        if !text.contains(['<', '&']) {
            return as_sent;
        }
        let as_read = self.plain_text(&readable(text));
        if as_read == readable(&as_sent) { as_sent } else { as_read }
    }

    fn plain_text(&self, text: &str) -> String {
        let text = match text.contains('%') {
            true => Cow::Owned(decoded_signs(text)),
            false => Cow::Borrowed(text),
        };
        let mut places = self.find_known(&text);
        find_addresses(&text, &mut places);
        find_numbers(&text, &mut places);
        // Each pass gives a sorted run, which this sort merges in linear time.
        places.sort_by_key(|place| place.end);
        let mut result = String::with_capacity(text.len());
        let mut copied = 0;
        for place in joined(places) {
            result.push_str(&text[copied..place.start]);
            copied = place.end;
            result.push_str(&self.replacement(text[place].trim_matches(PUNCTUATION)));
        }
        result + &text[copied..]
    }

    /// The value without its identifiers. `name` is that of the member with the value.
    pub(super) fn value(&self, name: &str, value: &Value) -> Value {
        self.nested(value, is_contact(name))
    }

    fn nested(&self, value: &Value, in_contact: bool) -> Value {
        let number = |text: &str, is_long| match is_long
            || in_contact
            || !self.find_known(text).is_empty()
        {
            true => Value::String(self.replacement(text)),
            false => value.clone(),
        };
        match value {
            Value::Null | Value::Bool(_) => value.clone(),
            Value::Int(whole) => number(&whole.to_string(), whole.unsigned_abs() >= NUMBER_MIN),
            Value::Decimal(text) => number(text, false),
            Value::String(text) if in_contact && !text.is_empty() => {
                Value::String(self.replacement(text))
            }
            Value::String(text) => Value::String(self.text(text)),
            Value::List(items) => {
                Value::List(items.iter().map(|item| self.nested(&item, in_contact)).collect())
            }
            Value::Map(members) => {
                let members = members.iter().map(|(name, value)| {
                    (self.text(name), self.nested(&value, in_contact || is_contact(name)))
                });
                Value::Map(members.collect::<BTreeMap<_, _>>().into())
            }
        }
    }

    fn find_known(&self, text: &str) -> Vec<Range<usize>> {
        let mut places = Vec::new();
        let find = |text: &str, places: &mut Vec<Range<usize>>| {
            self.known.find(text, places);
            self.further.find(text, places);
        };
        // An identifier can itself be stored in other digits.
        if ascii_digits(text) != text {
            find(text, &mut places);
        }
        find_in_any_digits(text, &mut places, find);
        places
    }

    /// The replacement of an identifier of unknown kind.
    fn replacement(&self, text: &str) -> String {
        let text = &*ascii_digits(text);
        if !self.masks {
            REMOVED.to_owned()
        } else if mask::is_address(text) && self.has_plain_domain(text) {
            mask::email(text)
        } else if text.chars().all(is_number_part) {
            mask::phone(text)
        } else {
            mask::other(text)
        }
    }

    /// Whether the part of an address that its mask shows has no other identifier.
    fn has_plain_domain(&self, address: &str) -> bool {
        let domain = address.rsplit('@').next().unwrap_or_default();
        let mut places = self.find_known(domain);
        find_numbers(domain, &mut places);
        places.is_empty()
    }
}

/// Joins overlapping places, which are sorted by their ends.
pub(super) fn joined(places: Vec<Range<usize>>) -> Vec<Range<usize>> {
    let mut joined: Vec<Range<usize>> = Vec::new();
    for mut place in places {
        while let Some(earlier) = joined.pop_if(|earlier| earlier.end > place.start) {
            place.start = place.start.min(earlier.start);
        }
        joined.push(place);
    }
    joined
}

/// Adds the places of the words that are email addresses.
pub(super) fn find_addresses(text: &str, places: &mut Vec<Range<usize>>) {
    if !text.contains('@') {
        return;
    }
    let mut start = 0;
    for part in text.split_inclusive(is_boundary) {
        let word = part.trim_end_matches(is_boundary);
        if mask::is_address(word.trim_matches(PUNCTUATION)) {
            places.push(start..start + word.len());
        }
        start += part.len();
    }
}

/// Searches a text in the digits of ASCII, and adds the places that the findings have in the text.
fn find_in_any_digits(
    text: &str,
    places: &mut Vec<Range<usize>>,
    find: impl Fn(&str, &mut Vec<Range<usize>>),
) {
    let plain = ascii_digits(text);
    let earlier = places.len();
    find(&plain, places);
    if plain.len() == text.len() || places.len() == earlier {
        return;
    }
    // Both texts have the same number of characters.
    let mut offsets = vec![text.len(); plain.len() + 1];
    for ((in_plain, _), (in_text, _)) in plain.char_indices().zip(text.char_indices()) {
        offsets[in_plain] = in_text;
    }
    for place in &mut places[earlier..] {
        *place = offsets[place.start]..offsets[place.end];
    }
}

/// Adds the places of phone numbers: runs of digits and punctuation, after their leading dates.
pub(super) fn find_numbers(text: &str, places: &mut Vec<Range<usize>>) {
    find_in_any_digits(text, places, find_ascii_numbers);
}

fn find_ascii_numbers(text: &str, places: &mut Vec<Range<usize>>) {
    let mut start = 0;
    for part in text.split_inclusive(|c| !is_number_part(c)) {
        let mut run = part.trim_end_matches(|c: char| !c.is_ascii_digit());
        let end = start + run.len();
        start += part.len();
        loop {
            run = run.trim_start_matches(|c: char| c != '+' && !c.is_ascii_digit());
            let (first, rest) = run.split_once(' ').unwrap_or((run, ""));
            if !is_date(first) {
                break;
            }
            run = rest;
        }
        if run.bytes().filter(u8::is_ascii_digit).count() >= TEXT_DIGITS_MIN {
            places.push(end - run.len()..end);
        }
    }
}

/// Whether a character separates words, also in URLs.
fn is_boundary(c: char) -> bool {
    c.is_whitespace() || ",;:\"()<>[]{}|/?&=#\\".contains(c)
}

pub(super) fn is_number_part(c: char) -> bool {
    c.is_ascii_digit() || " \u{a0}\u{3000}-\u{2010}\u{2212}\u{30fc}().+/".contains(c)
}

/// Whether a text is a date, such as `2026-01-31`, `31.1.2026` or `1/31/2026`.
fn is_date(text: &str) -> bool {
    let mut lengths = [0; 3];
    let mut parts = text.split(['-', '.', '/']);
    for length in &mut lengths {
        match parts.next() {
            Some(part) if part.bytes().all(|byte| byte.is_ascii_digit()) => *length = part.len(),
            _ => return false,
        }
    }
    parts.next().is_none() && matches!(lengths, [4, 1 | 2, 1 | 2] | [1 | 2, 1 | 2, 4])
}

/// Whether a member with this name has an email address or a phone number.
pub(super) fn is_contact(name: &str) -> bool {
    let letters: String = name.chars().filter(char::is_ascii_alphabetic).collect();
    let letters = letters.to_ascii_lowercase();
    CONTACTS.iter().any(|contact| letters.contains(contact))
}

#[cfg(test)]
mod tests {
    use super::*;

    fn redactor() -> Redactor {
        Redactor::new(
            ["Customer-17", "+15550109999", "7", "auth0|5f7c", "ann", "123", "İpek K"],
            true,
        )
    }

    #[test]
    fn identifiers_in_texts_are_masked() {
        for (text, expected) in [
            ("Customer-17", "C******"),
            ("a call of customer-17, twice", "a call of c******, twice"),
            ("ref_customer-17x", "ref_c******x"),
            ("account auth0|5f7c is locked", "account a****** is locked"),
            ("/users/AUTH0%7C5F7C/edit", "/users/A******/edit"),
            ("ann_1 planned 1234, id123", "***_1 planned 1234, id***"),
            ("for İPEK K.", "for İ***."),
            ("ann.lee@example.com", "a***@example.com"),
            ("b@example.com_customer-17", "b*********"),
            ("2026-01-31 555 010 1234", "2026-01-31 *** 1234"),
            ("mail ada@example.com.", "mail a***@example.com"),
            (
                "https://shop.example/?email=ada%40example.com&tab=7",
                "https://shop.example/?email=a***@example.com&tab=7",
            ),
            ("call +1 (555) 010-9999 or 555 010 1234", "call +1 *** 9999 or *** 1234"),
            ("?phone=%2B15550109999", "?phone=+1 *** 9999"),
            ("on 2026-01-31 12:00, 31.1.2026", "on 2026-01-31 12:00, 31.1.2026"),
            ("2026-01-31T12:00:00.123Z", "2026-01-31T12:00:00.123Z"),
            ("<p>ada@example.com</p>", "<p>a***@example.com</p>"),
            ("<b>ada</b>@example.com, bo&#64;example.com", "a***@example.com, b***@example.com"),
            ("555&nbsp;010&nbsp;1234", "*** 1234"),
            ("رقمي ٠٥٠ ١٢٣ ٤٥٦٧ شكرا", "رقمي *** 4567 شكرا"),
            ("電話は０９０ー１２３４－５６７８です", "電話は*** 5678です"),
            ("customer-१७, २०२६-०१-३१", "c******, २०२६-०१-३१"),
            ("3 + 4 = 7", "3 + 4 = 7"),
            ("", ""),
        ] {
            assert_eq!(redactor().text(text), expected, "{text}");
        }
        let removes = Redactor::new(["customer-17"], false);
        assert_eq!(removes.text("customer-17 ada@example.com 555 010 1234"), "*** *** ***");
    }

    /// In quadratic time, these texts would take hours.
    #[test]
    fn long_texts_take_one_pass() {
        for unit in ["+", "+ ", "1.1.2026 ", "@", "customer-1"] {
            let text = unit.repeat(500_000 / unit.len());
            assert!(redactor().text(&text) == text, "{unit}");
        }
        let long = "a".repeat(500_000);
        let nested = Redactor::new((3..256).map(|length| &long[..length]), false);
        assert_eq!(nested.text(&long), REMOVED);
        let list = Value::List(vec![Value::Int(1); 100_000].into());
        assert!(redactor().value(&long, &list) == list);
    }

    #[test]
    fn contacts_are_masked_in_every_form() {
        let text = |text: &str| Value::String(text.to_owned());
        let map = |name: &str, value| Value::Map(BTreeMap::from([(name.to_owned(), value)]).into());
        for (name, value, expected) in [
            ("plan", text("gold"), text("gold")),
            ("E-Mail", text("ada at home"), text("a******")),
            ("email_hash", text("6f1ed002ab5595859014ebf0951522d9"), text("6*********")),
            ("email", text("b@example.com, 555 010 1234"), text("b*********")),
            ("workPhone", Value::Int(5550101), text("***")),
            ("callback", Value::Int(15_550_109_999), text("*** 9999")),
            ("revenue", Value::Int(99_999_999), Value::Int(99_999_999)),
            ("phones", map("home", text("none")), map("home", text("n***"))),
            ("seen", map("ada@example.com", Value::Int(1)), map("a***@example.com", Value::Int(1))),
            (
                "list",
                Value::List(vec![text("a@b.example")].into()),
                Value::List(vec![text("a***@b.example")].into()),
            ),
        ] {
            assert_eq!(redactor().value(name, &value), expected, "{name}");
        }
    }
}
