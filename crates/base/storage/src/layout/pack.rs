//! The value of a pack. Frozen.
//!
//! ```text
//! record version (1), then the compact form of the pack
//! pack   spilled tables (4: a bit for each letter), rows in the order of their keys
//! row    table (1), length (1) and rest of the key, length + 1 (LEB128) and value
//! ```
//!
//! The length 0 stands for the value of the row before. So an anchor with one day has its rollup
//! once. [Marks](super::marks) stand for most rows of messages.

use std::sync::Arc;

use super::marks::{self, MARK_BYTES, MARKS, MessageMark};
use super::place::{Place, is_pinned};
use crate::Error;
use crate::compact::{COMPACT, Compactor, expand};

const VERSION: u8 = 2;
const HEADER_BYTES: usize = 4;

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
    /// Expands and checks the value of a record.
    pub(crate) fn decode(key: &[u8], record: &[u8]) -> Result<Self, Error> {
        let broken = |message: &str| Error::Decode {
            name: "Pack",
            version: record.first().copied().unwrap_or_default(),
            message: message.to_owned(),
        };
        let [VERSION, codes @ ..] = record else {
            return Err(broken(&format!("expected version {VERSION}")));
        };
        let mut buffer = Vec::new();
        let bytes = expand(key, codes, &mut buffer)?;
        let after_header = bytes.get(HEADER_BYTES..).ok_or_else(|| broken("it has no header"))?;
        let mut rows = Rows { bytes: after_header, previous: None };
        let is_whole =
            |row: PackedRow<'_>| row.table != MARKS || row.value.len().is_multiple_of(MARK_BYTES);
        match rows.all(is_whole) && rows.bytes.is_empty() {
            true => Ok(Self(Some(bytes.into()))),
            false => Err(broken("a row is incomplete")),
        }
    }

    /// The value of its record, or `None` if it is absent.
    pub(crate) fn record<'a>(&self, key: &[u8], compactor: &'a mut Compactor) -> Option<&'a [u8]> {
        Some(compactor.compact(VERSION, key, self.0.as_deref()?))
    }

    /// Like [`Pack::encode`], with marks in place of the rows for which they can stand.
    pub(super) fn encode_with_marks(spilled: Tables, mut rows: Vec<PackedRow<'_>>) -> Self {
        let added = marks::take_marks(&mut rows);
        if added.is_empty() {
            return Self::encode(spilled, &rows);
        }
        let known = rows.first().filter(|row| row.table == MARKS).map(|row| row.value);
        let value = &[known.unwrap_or_default(), &added].concat();
        // The new binding can have the shorter life of the value.
        let mut rows: Vec<PackedRow<'_>> = rows;
        rows.splice(..usize::from(known.is_some()), [PackedRow { table: MARKS, rest: &[], value }]);
        Self::encode(spilled, &rows)
    }

    /// A pack of rows in the order of their keys. It is absent if it would say nothing.
    pub(crate) fn encode(spilled: Tables, rows: &[PackedRow<'_>]) -> Self {
        if rows.is_empty() && spilled == Tables::default() {
            return Self(None);
        }
        let size: usize = rows.iter().map(|row| row.bytes() + 5).sum();
        let mut bytes = Vec::with_capacity(HEADER_BYTES + size);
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
            [a, b, c, d, ..] => Tables(u32::from_be_bytes([a, b, c, d])),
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

    pub(super) fn marks(&self) -> impl ExactSizeIterator<Item = MessageMark> {
        MessageMark::all(self.rows_of(MARKS).next().map_or(&[], |row| row.value))
    }

    /// Whether a mark can stand for this row.
    pub(super) fn has_mark_of(&self, place: &Place<'_>) -> bool {
        marks::stand_for(place.table) && self.marks().any(|one| one.can_be(place.table, place.rest))
    }

    /// The same pack with rows in place of its marks.
    pub(crate) fn without_marks(&self) -> Self {
        let of_marks = Vec::from_iter(self.marks().map(|mark| mark.rows()));
        if of_marks.is_empty() {
            return self.clone();
        }
        let mut rows = Vec::from_iter(self.rows().filter(|row| row.table != MARKS));
        rows.extend(of_marks.iter().flat_map(|own| [own.seen(), own.of_strand()]));
        rows.sort_unstable_by_key(|row| (row.table, row.rest));
        Self::encode(self.spilled(), &rows)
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

/// The expanded bytes of a compact record of any column family, for a search of files. A damaged
/// record gives the part before the damage, and most other records give nothing.
pub fn expanded_record(key: &[u8], record: &[u8]) -> Vec<u8> {
    let [COMPACT | VERSION, codes @ ..] = record else { return Vec::new() };
    let mut buffer = Vec::new();
    // The buffer has the key, and all that was expanded before an error.
    let _ = expand(key, codes, &mut buffer);
    buffer.split_off(key.len())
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
