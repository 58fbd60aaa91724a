//! Expands the compact form, which the records of format 3 have.
//!
//! ```text
//! first byte   then                  stands for
//! 0x00..=0x7F                        itself
//! 0x80..=0x97  1 to 24 bytes         these bytes
//! 0x98         length - 1, bytes     up to 256 of them
//! 0x99..=0x9F                        4 to 10 zeros
//! 0xA0..=0xB3  place / 2             4 to 23 bytes of the dictionary
//! 0xB4..=0xFB  low byte of distance  4 to 21 earlier bytes, at a distance of up to 1,024
//! 0xFC..=0xFE  length - 4, the same  up to 259 earlier bytes, at a distance of up to 768
//! 0xFF         length - 4, distance  the same at a distance of two bytes, little endian
//! ```
//!
//! The earlier bytes begin with the key of the record. A distance is stored less one.

use crate::Error;
use crate::old::value::{VALUE_BYTES_MAX, broken};

/// The first byte of a compact loose row or log entry. Any other is the version of a plain value.
const COMPACT: u8 = 0xFF;

/// The shortest repetition.
const COPY_MIN: usize = 4;

/// The value in the record of a loose row or of a log entry.
pub(super) fn value(key: &[u8], record: &[u8]) -> Result<Vec<u8>, Error> {
    match record {
        [COMPACT, codes @ ..] => expand(key, codes),
        plain => Ok(plain.to_vec()),
    }
}

/// The value with these codes.
pub(super) fn expand(key: &[u8], codes: &[u8]) -> Result<Vec<u8>, Error> {
    let mut bytes = Vec::with_capacity(key.len() + codes.len().min(1 << 20) * 3);
    bytes.extend_from_slice(key);
    let mut rest = codes;
    while !rest.is_empty() {
        let at = codes.len() - rest.len();
        let invalid = || broken("record", format!("the code at {at} is invalid"));
        rest = step(rest, &mut bytes).ok_or_else(invalid)?;
        if bytes.len() - key.len() > VALUE_BYTES_MAX {
            return Err(broken("record", format!("its size exceeds limit {VALUE_BYTES_MAX}")));
        }
    }
    bytes.drain(..key.len());
    Ok(bytes)
}

/// Expands the first code, and returns the further ones.
fn step<'c>(codes: &'c [u8], value: &mut Vec<u8>) -> Option<&'c [u8]> {
    let (&code, rest) = codes.split_first()?;
    match (code, rest) {
        (..0x80, _) => append(codes, codes.iter().take_while(|code| **code < 0x80).count(), value),
        (0x80..0x98, _) => append(rest, usize::from(code - 0x80) + 1, value),
        (0x98, [length, rest @ ..]) => append(rest, usize::from(*length) + 1, value),
        (0x99..0xA0, _) => {
            append(&[0; 10], usize::from(code - 0x99) + COPY_MIN, value).and(Some(rest))
        }
        (0xA0..0xB4, [place, rest @ ..]) => {
            let word = &DICTIONARY[usize::from(*place) * 2..];
            append(word, usize::from(code - 0xA0) + COPY_MIN, value).and(Some(rest))
        }
        (0xB4..0xFC, [low, rest @ ..]) => {
            repeat([*low, (code - 0xB4) % 4], (code - 0xB4) / 4, value).and(Some(rest))
        }
        (0xFC..0xFF, [extra, low, rest @ ..]) => {
            repeat([*low, code - 0xFC], *extra, value).and(Some(rest))
        }
        (0xFF, [extra, low, high, rest @ ..]) => {
            repeat([*low, *high], *extra, value).and(Some(rest))
        }
        _ => None,
    }
}

/// Appends the start of `from`, and returns its end. `None` if it is too short.
fn append<'a>(from: &'a [u8], length: usize, value: &mut Vec<u8>) -> Option<&'a [u8]> {
    let (run, rest) = from.split_at_checked(length)?;
    value.extend_from_slice(run);
    Some(rest)
}

/// Appends earlier bytes. A repetition can include its own start.
fn repeat(distance: [u8; 2], extra: u8, value: &mut Vec<u8>) -> Option<()> {
    let from = value.len().checked_sub(usize::from(u16::from_le_bytes(distance)) + 1)?;
    let end = value.len() + usize::from(extra) + COPY_MIN;
    while value.len() < end {
        value.extend_from_within(from..value.len().min(from + end - value.len()));
    }
    Some(())
}

/// Parts of rows, as they are encoded: a text follows its length.
const WORDS: &[&[u8]] = &[
    // Identifiers, and the members of messages.
    b"\x01\x07user_id",
    b"\x0Canonymous_id",
    b"\x09anonymous\x00\x02",
    b"\x05email\x04",
    b"\x05phone\x04",
    b"\x09firstName\x04",
    b"\x08lastName\x04",
    b"\x04name\x04",
    b"\x04city\x04",
    b"\x01\x07channel\x04\x03web",
    b"\x07library",
    b"\x04page",
    b"\x04path",
    b"\x05title",
    b"\x08referrer",
    b"\x03url\x04",
    b"https://www.",
    b"@gmail.com\x00\x00\x01\xFB",
    b"\x01\x01\x0EProduct Viewed\x03web\xFD",
    b"\x0FOrder Completed\x01\x01\xFD",
    b"\x08order_id\x04",
    b"\x0Aproduct_id\x04",
    b"\x08currency\x04\x03",
    b"\x05total",
    b"\x05price",
    b"\x0Fconversation_id\x04",
    b"\x09ticket_id\x04",
    b"\x04text\x04",
    // Rollups. A time of these decades ends with 3, 0, 0.
    b"\x04\x00\x01\x01\xFD",
    b"\x03\x00\x00\x00\x01\x03web\x01\x01\xFD",
    b"\x03\x00\x00\x00\x00\x01\x00\x01\x01\xFD",
    b"\x03\x00\x00\x01\xFD",
    b"\x03\x00\x00\xFD",
    // Vertices: the start of rows, and the key of the days of a login.
    b"\x01\x00\x02d\x00",
    b"\x01\x00\x01\x01\x00\x01\x00\x00",
    b"\x01\x00\x06\x01\x00\x00\x01\xFB",
    b"\x01f\x11h\x6C\x62\x27\x2E\x07\xBB\x01\x42\x62\xB8\x21\x75\x62\x95\xC5\x8D",
    b"h\x004\x01\x00\x09",
    b"\x01\x00i0",
    &[0; 23],
];

/// The size that a place of one byte reaches.
const DICTIONARY_BYTES: usize = 512;

/// The words, each at an even place, and zeros after them.
static DICTIONARY: [u8; DICTIONARY_BYTES] = {
    let (mut bytes, mut end, mut word) = ([0; DICTIONARY_BYTES], 0, 0);
    while word < WORDS.len() {
        let place = bytes.split_at_mut(end).1.split_at_mut(WORDS[word].len()).0;
        place.copy_from_slice(WORDS[word]);
        end += WORDS[word].len().next_multiple_of(2);
        word += 1;
    }
    bytes
};
