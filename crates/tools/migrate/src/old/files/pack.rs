//! Reads a pack: the record with the small tables of an anchor or of a vertex.
//!
//! ```text
//! record  version (1), then in version 1 the pack, and in version 2 its compact form
//! pack    spilled tables (4), rows in the order of their keys
//! row     table (1), length (1) and rest of the key, length + 1 (LEB128) and value
//! ```
//!
//! The length 0 stands for the value of the row before. Version 2 has the marks of most stored
//! messages in a short form, in the table 0. It holds no tombstone, so it is not read.

use super::{OldRow, compact};
use crate::Error;
use crate::old::value::broken;

const HEADER_BYTES: usize = 4;

/// The rows of a table in a pack, each with the end of its key.
pub(super) fn rows(key: &[u8], record: &[u8], table: u8) -> Result<Vec<OldRow>, Error> {
    let pack = match record {
        [1, plain @ ..] => plain.to_vec(),
        [2, codes @ ..] => compact::expand(key, codes)?,
        _ => return Err(broken("pack", "expected version 1 or 2")),
    };
    let incomplete = || broken("pack", "it is incomplete");
    let mut bytes = pack.get(HEADER_BYTES..).ok_or_else(incomplete)?;
    let mut previous = None;
    let mut rows = Vec::new();
    while !bytes.is_empty() {
        let row = next_row(&mut bytes, previous).ok_or_else(incomplete)?;
        if row.table == table {
            rows.push((row.rest.to_vec(), row.value.to_vec()));
        }
        previous = Some(row.value);
    }
    Ok(rows)
}

struct PackedRow<'a> {
    table: u8,
    /// The end of the key, after the id of the pack.
    rest: &'a [u8],
    value: &'a [u8],
}

fn next_row<'a>(bytes: &mut &'a [u8], previous: Option<&'a [u8]>) -> Option<PackedRow<'a>> {
    let header = bytes.split_off(..2)?;
    let rest = bytes.split_off(..usize::from(header[1]))?;
    let value = match leb128(bytes)?.checked_sub(1) {
        Some(length) => bytes.split_off(..length)?,
        None => previous?,
    };
    Some(PackedRow { table: header[0], rest, value })
}

/// Reads a number of up to five bytes.
fn leb128(bytes: &mut &[u8]) -> Option<usize> {
    let mut number = 0;
    for shift in [0, 7, 14, 21, 28] {
        let byte = *bytes.split_off_first()?;
        number |= usize::from(byte & 0x7F) << shift;
        if byte < 0x80 {
            return Some(number);
        }
    }
    None
}
