//! The text of a cell: marks for a missing value, apostrophes, and lists.

use std::sync::LazyLock;

use acquaint_profile::{Identifier, Namespaces, ascii_digits};

pub(crate) static NAMESPACES: LazyLock<Namespaces> = LazyLock::new(Namespaces::builtin);

/// The texts that programs write for a missing value.
pub(crate) const NULLS: [&str; 8] = ["NaN", "nan", "NaT", "<NA>", "NULL", "null", "\\N", "#N/A"];
/// Further texts for a missing number, date or decision.
const MISSING: [&str; 16] = [
    "n/a",
    "na",
    "n.a.",
    "k.a.",
    "none",
    "nil",
    "unknown",
    "-",
    "--",
    "–",
    "—",
    "?",
    "inf",
    "-inf",
    "infinity",
    "-infinity",
];
/// The separator of Google's lists.
const COLONS: &str = ":::";
/// The digits from which a part of a cell is a phone number of its own.
const PHONE_DIGITS_MIN: usize = 7;

/// Whether a cell of a typed column says that it has no value.
pub(crate) fn is_missing(text: &str) -> bool {
    NULLS.iter().chain(&MISSING).any(|mark| mark.eq_ignore_ascii_case(text))
        || text.starts_with('#') && text.ends_with(['!', '?'])
        || text.starts_with("0000-00-00")
}

/// The text without the `'` or `="…"` by which an export keeps a spreadsheet from computing it.
pub(crate) fn unguarded(text: &str) -> &str {
    let is_guarded = |rest: &&str| {
        rest.starts_with(['=', '+', '-', '@'])
            || rest.contains(char::is_numeric) && !rest.contains(char::is_alphabetic)
    };
    let formula = text.strip_prefix("=\"").and_then(|rest| rest.strip_suffix('"'));
    let formula = formula.filter(|inner| !inner.contains('"'));
    formula.or_else(|| text.strip_prefix('\'').filter(is_guarded)).unwrap_or(text)
}

/// A text without the `.0` that a program has added to a whole number.
pub(crate) fn whole(text: &str) -> &str {
    text.strip_suffix(".0").unwrap_or(text)
}

/// The seconds of a duration such as `26:05:00`.
pub(crate) fn clock_seconds(text: &str) -> Option<i64> {
    let parts = text.split(':').map(|part| part.parse::<u32>().ok().map(i64::from));
    match parts.collect::<Option<Vec<_>>>()?[..] {
        [hours, minutes @ 0..60, seconds @ 0..60] => Some(3_600 * hours + 60 * minutes + seconds),
        _ => None,
    }
}

/// The values of a list: JSON, texts in quotes, or texts with a separator.
pub(crate) fn list(text: &str) -> Vec<String> {
    let json = if text.starts_with('"') { format!("[{text}]") } else { text.to_owned() };
    serde_json::from_str(&json).unwrap_or_else(|_| {
        let separator = [COLONS, "\n", ";", "|"].into_iter().find(|one| text.contains(one));
        let parts = text.split(separator.unwrap_or(",")).map(str::trim);
        parts.filter(|part| !part.is_empty()).map(str::to_owned).collect()
    })
}

/// The identifiers in a cell. `Hale, Ada <ada@example.com>` and a number with an extension are one.
pub(crate) fn identifiers(namespace: &str, text: &str) -> Vec<String> {
    let mut parts = list(text);
    let Some((_, spec)) = NAMESPACES.get(namespace) else { return parts };
    let is_whole = |part: &String| match namespace {
        "email" => part.contains('@'),
        "phone" => {
            ascii_digits(part).bytes().filter(u8::is_ascii_digit).count() >= PHONE_DIGITS_MIN
        }
        _ => true,
    };
    if !text.contains(COLONS) && !parts.iter().all(is_whole) {
        parts = vec![text.to_owned()];
    }
    let values = parts.iter().flat_map(|part| Identifier::values(spec, part));
    values.map(|value| value.trim().to_owned()).collect()
}

/// Whether a node takes the value of a trait for an unused field, which states nothing.
pub(crate) fn is_blank(value: &serde_json::Value) -> bool {
    acquaint_profile::Value::from_json(value.clone()).is_ok_and(|one| one.is_empty_field())
}
