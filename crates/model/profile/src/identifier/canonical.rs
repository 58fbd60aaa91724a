//! Canonical forms: the single spelling of an identifier from which its id is made.
//!
//! - Frozen: a change here would give known people new ids. Rules that may change (plus tags,
//!   country codes) belong to the matching key. `tests/frozen` has a table of examples that is
//!   never edited.
//! - Lossless, except for letter case where it has no meaning, surrounding white space, and what
//!   surrounds an email address or phone number: a scheme, quotes, a display name, punctuation.
//! - Only ASCII letters are lower-cased: their rules cannot change with a Unicode version.
//! - Idempotent: the canonical form of a canonical value is the value itself.

use unicode_normalization::UnicodeNormalization;

use super::placeholder::is_placeholder;
use super::{email, phone};
use crate::{Error, Form, Identifier, NamespaceSpec};

/// The size of a raw value. Unicode composition shortens a text to no less than a third, so this
/// limit bounds the work and rejects no value that would fit.
pub(super) const RAW_BYTES_MAX: usize = 3 * Identifier::BYTES_MAX;

/// The canonical form of a raw value.
pub(crate) fn value(spec: &NamespaceSpec, raw: &str) -> Result<String, Error> {
    let what = || spec.name.to_string();
    let too_long = || Error::TooLong { what: what(), bytes_max: Identifier::BYTES_MAX };
    let malformed = |expected| Error::Malformed { namespace: what(), expected };
    let trimmed = raw.trim();
    if trimmed.len() > RAW_BYTES_MAX {
        return Err(too_long());
    }
    let text = composed(trimmed.to_owned());
    if is_placeholder(&text) {
        return Err(Error::Placeholder { namespace: what() });
    }
    let is_contact = matches!(spec.form, Form::Phone | Form::Email);
    if text.chars().any(|c| is_control(c) || !is_contact && is_invisible(c)) {
        return Err(Error::ControlCharacter { what: what() });
    }
    let value = match spec.form {
        Form::Verbatim | Form::Login => text,
        Form::CaseFolded => lower_case(&text),
        Form::Uuid if is_uuid(&text) => text.to_ascii_lowercase(),
        Form::Uuid => text,
        Form::Email => email::canonical(&text).ok_or_else(|| malformed("an email address"))?,
        Form::Phone => phone::canonical(&text).ok_or_else(|| malformed("a phone number"))?,
    };
    // A number such as `(000) 000-0000` is recognised as a placeholder only without its
    // punctuation.
    if spec.form == Form::Phone && is_placeholder(value.trim_start_matches('+')) {
        return Err(Error::Placeholder { namespace: what() });
    }
    if value.len() > Identifier::BYTES_MAX {
        return Err(too_long());
    }
    Ok(value)
}

/// Lower-cases ASCII letters and composes again: some letters combine with a mark only in lower
/// case.
pub(super) fn lower_case(text: &str) -> String {
    composed(text.to_ascii_lowercase())
}

/// The text in Unicode normalization form C. ASCII is in every normalization form.
pub(super) fn composed(text: String) -> String {
    if text.is_ascii() { text } else { text.nfc().collect() }
}

fn is_control(c: char) -> bool {
    c.is_control() || matches!(c, '\u{2028}' | '\u{2029}')
}

/// Whether a character is bidirectional formatting or has no width. Two identifiers that look the
/// same must be the same.
pub(super) fn is_invisible(c: char) -> bool {
    matches!(c,
        '\u{061c}' | '\u{200b}' | '\u{200e}' | '\u{200f}' | '\u{202a}'..='\u{202e}' | '\u{2060}'
        | '\u{2066}'..='\u{2069}' | '\u{feff}')
}

pub(super) fn is_uuid(text: &str) -> bool {
    let hyphens = [8, 13, 18, 23];
    let fits = |(at, b): (usize, u8)| {
        if hyphens.contains(&at) { b == b'-' } else { b.is_ascii_hexdigit() }
    };
    text.len() == 36 && text.bytes().enumerate().all(fits)
}
