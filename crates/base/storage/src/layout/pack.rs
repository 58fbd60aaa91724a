//! The value of a pack. Frozen.
//!
//! ```text
//! pack   version (1), spilled tables (4: a bit for each letter), rows in the order of their keys
//! row    table (1), length (1) and rest of the key, length + 1 (LEB128) and value
//! ```
//!
//! The length 0 stands for the value of the row before. So an anchor with one day has its rollup
//! once.

use std::sync::Arc;

use super::place::{Place, is_pinned};
use crate::Error;

const VERSION: u8 = 1;
const HEADER_BYTES: usize = 5;

/// A checked pack, or its absence. Clones share the bytes.
#[derive(Clone, Debug, Default)]
pub(crate) struct Pack(pub(super) Option<Arc<[u8]>>);

/// A row of a pack.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(crate) struct PackedRow<'a> {
    pub(super) table: u8,
    pub(super) rest: &'a [u8],
    pub(super) value: &'a [u8],
}

/// A set of tables.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq)]
pub(crate) struct Tables(u32);

impl Tables {
    pub(super) fn has(self, table: u8) -> bool {
        self.0 >> (table % 32) & 1 == 1
    }

    pub(super) fn set(&mut self, table: u8, is_member: bool) {
        self.0 = self.0 & !(1 << (table % 32)) | u32::from(is_member) << (table % 32);
    }
}

impl Pack {
    /// Checks and copies the value of a record.
    pub(crate) fn decode(bytes: &[u8]) -> Result<Self, Error> {
        let broken = |message: &str| Error::Decode {
            name: "Pack",
            version: bytes.first().copied().unwrap_or_default(),
            message: message.to_owned(),
        };
        let Some(([VERSION, ..], rest)) = bytes.split_first_chunk::<HEADER_BYTES>() else {
            return Err(broken("expected a header of version 1"));
        };
        let mut rows = Rows { bytes: rest, previous: None };
        rows.by_ref().for_each(drop);
        match rows.bytes.is_empty() {
            true => Ok(Self(Some(bytes.into()))),
            false => Err(broken("a row is incomplete")),
        }
    }

    /// A pack of rows in the order of their keys. It is absent if it would say nothing.
    pub(crate) fn encode(spilled: Tables, rows: &[PackedRow<'_>]) -> Self {
        if rows.is_empty() && spilled == Tables::default() {
            return Self(None);
        }
        let size: usize = rows.iter().map(|row| row.bytes() + 5).sum();
        let mut bytes = Vec::with_capacity(HEADER_BYTES + size);
        bytes.push(VERSION);
        bytes.extend_from_slice(&spilled.0.to_be_bytes());
        let mut previous = None;
        for row in rows {
            bytes.extend_from_slice(&[row.table, row.rest.len() as u8]);
            bytes.extend_from_slice(row.rest);
            if previous.replace(row.value) == Some(row.value) {
                bytes.push(0);
                continue;
            }
            let mut length = row.value.len() + 1;
            while length >= 0x80 {
                bytes.push(length as u8 | 0x80);
                length >>= 7;
            }
            bytes.push(length as u8);
            bytes.extend_from_slice(row.value);
        }
        Self(Some(bytes.into()))
    }

    pub(super) fn bytes(&self) -> &[u8] {
        self.0.as_deref().unwrap_or_default()
    }

    pub(crate) fn spilled(&self) -> Tables {
        match *self.bytes() {
            [_, a, b, c, d, ..] => Tables(u32::from_be_bytes([a, b, c, d])),
            _ => Tables::default(),
        }
    }

    pub(crate) fn rows(&self) -> impl Iterator<Item = PackedRow<'_>> {
        Rows { bytes: self.bytes().get(HEADER_BYTES..).unwrap_or_default(), previous: None }
    }

    pub(super) fn rows_of(&self, table: u8) -> impl Iterator<Item = PackedRow<'_>> {
        let rows = self.rows().take_while(move |row| row.table <= table);
        rows.filter(move |row| row.table == table)
    }

    /// Whether the row is here, if it exists.
    pub(super) fn covers(&self, place: &Place<'_>) -> bool {
        !self.spilled().has(place.table) || is_pinned(place.table, place.rest)
    }

    pub(super) fn get(&self, place: &Place<'_>) -> Option<&[u8]> {
        self.rows_of(place.table).find(|row| row.rest == place.rest).map(|row| row.value)
    }
}

impl PackedRow<'_> {
    /// The size that counts against the limit of its table.
    pub(super) fn bytes(&self) -> usize {
        self.rest.len() + self.value.len()
    }
}

/// The rows of a pack. They end before a damaged one, whose bytes remain.
struct Rows<'a> {
    bytes: &'a [u8],
    previous: Option<&'a [u8]>,
}

impl<'a> Iterator for Rows<'a> {
    type Item = PackedRow<'a>;

    #[inline]
    fn next(&mut self) -> Option<Self::Item> {
        let (&[table, rest_bytes], bytes) = self.bytes.split_first_chunk()?;
        let (rest, bytes) = bytes.split_at_checked(rest_bytes.into())?;
        let (length, bytes) = leb128(bytes)?;
        let (value, bytes) = match length.checked_sub(1) {
            Some(length) => bytes.split_at_checked(length)?,
            None => (self.previous?, bytes),
        };
        (self.bytes, self.previous) = (bytes, Some(value));
        Some(PackedRow { table, rest, value })
    }
}

/// A number of up to five bytes, and the bytes after it.
#[inline]
fn leb128(mut bytes: &[u8]) -> Option<(usize, &[u8])> {
    let (mut number, mut shift) = (0, 0);
    while let ([byte, rest @ ..], ..=28) = (bytes, shift) {
        number |= usize::from(byte & 0x7f) << shift;
        if *byte < 0x80 {
            return Some((number, rest));
        }
        (bytes, shift) = (rest, shift + 7);
    }
    None
}
