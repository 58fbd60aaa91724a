//! Numbers as spreadsheets write them.
//!
//! - Without a given decimal character, only the form of JSON is read: `1,234` is a thousand in one
//!   country and little more than one in another.
//! - With it, digits may be grouped by threes. Other forms are errors, never other numbers.
//! - A currency beside the number, and the signs of accountants, have one meaning in both cases.

use acquaint_api::tracking::quote_long_numbers;
use serde_json::Value;

/// Signs and codes that stand beside amounts. `$`, `¥` and `kr` name several currencies.
const SIGNS: [(&str, Option<&str>); 8] = [
    ("€", Some("EUR")),
    ("£", Some("GBP")),
    ("₹", Some("INR")),
    ("US$", Some("USD")),
    ("R$", Some("BRL")),
    ("$", None),
    ("¥", None),
    ("kr", None),
];
const CODES: [&str; 17] = [
    "EUR", "USD", "GBP", "CHF", "CAD", "AUD", "NZD", "JPY", "CNY", "INR", "BRL", "MXN", "SEK",
    "NOK", "DKK", "PLN", "CZK",
];

/// The character before the fraction.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Decimal {
    /// 1,234.5
    Point,
    /// 1.234,5
    Comma,
}

impl Decimal {
    /// The value of `--decimal`.
    pub fn parse(text: &str) -> Result<Self, String> {
        match text {
            "." => Ok(Self::Point),
            "," => Ok(Self::Comma),
            _ => Err("expected . or ,".to_owned()),
        }
    }
}

/// The number as JSON. A whole number beyond 64 bits is text, so that it keeps its digits.
pub(crate) fn number(text: &str, decimal: Option<Decimal>) -> Result<Value, String> {
    let value = read(text, decimal).or_else(|| read(&bare(text), decimal));
    value.ok_or_else(|| {
        let expected = match decimal {
            None => "1234.5; is --decimal missing?",
            Some(Decimal::Point) => "1,234.5",
            Some(Decimal::Comma) => "1.234,5",
        };
        format!("invalid number `{text}`: expected a form like {expected}")
    })
}

fn read(text: &str, decimal: Option<Decimal>) -> Option<Value> {
    let plain = match decimal {
        None => text.to_owned(),
        Some(decimal) => {
            let (digits, exponent) = text.split_at(text.find(['e', 'E']).unwrap_or(text.len()));
            ungrouped(digits, decimal)? + exponent
        }
    };
    let value: Value = serde_json::from_slice(&quote_long_numbers(plain.as_bytes())).ok()?;
    (value.is_number() || !plain.starts_with('"') && value.is_string()).then_some(value)
}

fn sign(text: &str) -> Option<(&'static str, Option<&'static str>)> {
    let codes = CODES.into_iter().map(|code| (code, Some(code)));
    codes.chain(SIGNS).find(|(sign, _)| text.contains(sign))
}

/// The currency that a text names.
pub(crate) fn currency(text: &str) -> Option<&'static str> {
    sign(text)?.1
}

/// The text without a currency, in ASCII digits, and with its sign in front.
fn bare(text: &str) -> String {
    let text = sign(text).map_or(text.to_owned(), |(sign, _)| text.replacen(sign, " ", 1));
    let narrow = |character| match character {
        '！'..='９' => char::from((u32::from(character) - 0xfee0) as u8),
        '\u{2212}' | '–' => '-',
        _ => character,
    };
    let text: String = text.trim().chars().map(narrow).collect();
    // `49,-` is a whole amount.
    let text = text.trim_end_matches(",-").trim_end_matches(".-");
    let negative = text.strip_prefix('(').and_then(|rest| rest.strip_suffix(')'));
    let negative = negative.or(text.strip_prefix('-')).or(text.strip_suffix('-'));
    let digits = negative.or(text.strip_prefix('+')).unwrap_or(text).trim();
    let zero = if digits.starts_with(['.', ',']) { "0" } else { "" };
    format!("{}{zero}{digits}", if negative.is_some() { "-" } else { "" })
}

/// The number with a decimal point and without separators between its groups.
fn ungrouped(text: &str, decimal: Decimal) -> Option<String> {
    let (mark, separator) = match decimal {
        Decimal::Point => ('.', ','),
        Decimal::Comma => (',', '.'),
    };
    let (sign, digits) = match text.strip_prefix(['-', '\u{2212}']) {
        Some(digits) => ("-", digits),
        None => ("", text.strip_prefix('+').unwrap_or(text)),
    };
    let (whole, fraction) = match digits.split_once(mark) {
        Some((whole, fraction)) => (whole, Some(fraction)),
        None => (digits, None),
    };
    let is_digits = |text: &str| !text.is_empty() && text.bytes().all(|byte| byte.is_ascii_digit());
    // A point or comma, an apostrophe, or a space, also one that does not break.
    let between = whole.chars().find(|character| !character.is_ascii_digit());
    let whole = match between {
        None => whole.to_owned(),
        Some(between) => {
            let known = [separator, '\'', '’', ' ', '\u{a0}', '\u{202f}'].contains(&between);
            let mut groups = whole.split(between);
            let first = groups.next().filter(|first| first.len() <= 3)?;
            if !known || !groups.all(|group| group.len() == 3 && is_digits(group)) {
                return None;
            }
            first.to_owned() + &whole[first.len()..].replace(between, "")
        }
    };
    if !is_digits(&whole) || !fraction.is_none_or(is_digits) {
        return None;
    }
    let fraction = fraction.map(|fraction| format!(".{fraction}")).unwrap_or_default();
    Some(format!("{sign}{whole}{fraction}"))
}

#[cfg(test)]
mod tests {
    #![allow(clippy::unwrap_used)]

    use super::*;

    #[test]
    fn a_number_has_one_meaning_or_is_an_error() {
        let (point, comma) = (Some(Decimal::Point), Some(Decimal::Comma));
        for (text, decimal, expected) in [
            ("1234.5", None, Some("1234.5")),
            ("-7", None, Some("-7")),
            ("89148000008123456789", None, Some("\"89148000008123456789\"")),
            ("1,5", None, None),
            ("1,234.50", None, None),
            ("\"7\"", None, None),
            ("true", None, None),
            ("12,50", comma, Some("12.5")),
            ("1.234,56", comma, Some("1234.56")),
            ("1.234.567", comma, Some("1234567")),
            ("1 234,5", comma, Some("1234.5")),
            ("1\u{202f}234,5", comma, Some("1234.5")),
            ("1'234,5", comma, Some("1234.5")),
            ("-0,25", comma, Some("-0.25")),
            ("+3", comma, Some("3")),
            ("89.148.000.008.123.456.789", comma, Some("\"89148000008123456789\"")),
            ("12.50", comma, None),
            ("1.23.456", comma, None),
            ("1234.567", comma, None),
            ("1,2,3", comma, None),
            (",5", comma, Some("0.5")),
            ("5,", comma, None),
            ("1.234 567", comma, None),
            ("€ 5", comma, Some("5")),
            ("49,- EUR", comma, Some("49")),
            ("($1,234.50)", point, Some("-1234.5")),
            ("4.25-", None, Some("-4.25")),
            ("１２.５", None, Some("12.5")),
            ("1,5E+03", comma, Some("1500.0")),
            ("5€50", None, None),
            ("10%", None, None),
            ("", comma, None),
            ("1,234.50", point, Some("1234.5")),
            ("1,234", point, Some("1234")),
            ("12,50", point, None),
        ] {
            let found = number(text, decimal).ok().map(|value| value.to_string());
            assert_eq!(found.as_deref(), expected, "{text} {decimal:?}");
        }
    }
}
