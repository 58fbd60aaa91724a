//! Expands the compact form of a value.

use super::dictionary::DICTIONARY;
use super::runs::{RUN_BYTES, append, plain_bytes};
use super::{BYTES, COMPACT, COPY_MIN, FAR, LONG, MANY_BYTES, NEAR, NEAR_PAGES, WORD, ZEROS};
use crate::Error;
use crate::codec::VALUE_BYTES_MAX;

/// Reads the records of loose rows and log entries, and keeps its buffer between them.
#[derive(Default)]
pub(crate) struct Expander(Vec<u8>);

impl Expander {
    /// The value in a record.
    pub(crate) fn value<'a>(&'a mut self, key: &[u8], record: &'a [u8]) -> Result<&'a [u8], Error> {
        match record {
            [COMPACT, codes @ ..] => expand(key, codes, &mut self.0),
            plain => Ok(plain),
        }
    }
}

/// The value with these codes, in a buffer that is used again.
pub(crate) fn expand<'a>(
    key: &[u8],
    codes: &[u8],
    buffer: &'a mut Vec<u8>,
) -> Result<&'a [u8], Error> {
    buffer.clear();
    buffer.reserve(key.len() + codes.len().min(1 << 20) * 3 + RUN_BYTES);
    buffer.extend_from_slice(key);
    let mut rest = codes;
    while !rest.is_empty() {
        let broken = |message: String| Error::Decode { name: "Record", version: COMPACT, message };
        let at = codes.len() - rest.len();
        rest = step(rest, buffer).ok_or_else(|| broken(format!("the code at {at} is invalid")))?;
        if buffer.len() - key.len() > VALUE_BYTES_MAX {
            return Err(broken(format!("its size exceeds limit {VALUE_BYTES_MAX} bytes")));
        }
    }
    Ok(&buffer[key.len()..])
}

/// Expands the first code, or the first few that stand for themselves. Returns the further ones.
#[inline(always)]
fn step<'c>(codes: &'c [u8], value: &mut Vec<u8>) -> Option<&'c [u8]> {
    let (&code, rest) = codes.split_first()?;
    match (code, rest) {
        (..BYTES, _) => append(codes, plain_bytes(codes), value),
        (BYTES..MANY_BYTES, _) => append(rest, usize::from(code - BYTES) + 1, value),
        (MANY_BYTES, [length, rest @ ..]) => append(rest, usize::from(*length) + 1, value),
        (ZEROS..WORD, _) => {
            append(&[0; RUN_BYTES], usize::from(code - ZEROS) + COPY_MIN, value).and(Some(rest))
        }
        (WORD..NEAR, [place, rest @ ..]) => {
            let word = &DICTIONARY[usize::from(*place) * 2..];
            append(word, usize::from(code - WORD) + COPY_MIN, value).and(Some(rest))
        }
        (NEAR..LONG, [low, rest @ ..]) => {
            let (extra, high) =
                ((code - NEAR) / NEAR_PAGES as u8, (code - NEAR) % NEAR_PAGES as u8);
            repeat([*low, high], extra, value).and(Some(rest))
        }
        (LONG..FAR, [extra, low, rest @ ..]) => {
            repeat([*low, code - LONG], *extra, value).and(Some(rest))
        }
        (FAR, [extra, low, high, rest @ ..]) => {
            repeat([*low, *high], *extra, value).and(Some(rest))
        }
        _ => None,
    }
}

/// Appends earlier bytes. A repetition can include its own start.
#[inline(always)]
fn repeat(distance: [u8; 2], extra: u8, value: &mut Vec<u8>) -> Option<()> {
    let from = value.len().checked_sub(usize::from(u16::from_le_bytes(distance)) + 1)?;
    let end = value.len() + usize::from(extra) + COPY_MIN;
    while value.len() < end {
        match value[from..].first_chunk::<RUN_BYTES>().copied() {
            Some(longer) if end - value.len() <= RUN_BYTES => value.extend_from_slice(&longer),
            _ => value.extend_from_within(from..value.len().min(from + end - value.len())),
        }
    }
    value.truncate(end);
    Some(())
}
