//! Decodes a write batch of RocksDB (`db/write_batch.cc`), which is a record of its log.
//!
//! ```text
//! batch = sequence 8 | count 4 | write, write, …      write = type 1 | family? | key | value?
//! ```

use crate::table::Input;

const HEADER_BYTES: usize = 12;

const DELETION: u8 = 0x0;
const VALUE: u8 = 0x1;
const DELETION_IN_FAMILY: u8 = 0x4;
const VALUE_IN_FAMILY: u8 = 0x5;
const RANGE_IN_FAMILY: u8 = 0xE;
const RANGE: u8 = 0xF;

/// Visits the key and the value of each write, also a value that a crash has cut off. Returns the
/// type of a write that a node does not make.
pub(crate) fn decode(batch: &[u8], visit: &mut dyn FnMut(&[u8], &[u8])) -> Result<(), u8> {
    let mut input = Input(batch.get(HEADER_BYTES..).unwrap_or_default());
    while let Some(&kind) = input.0.split_off_first() {
        let has_value = match kind {
            DELETION | DELETION_IN_FAMILY => false,
            VALUE | VALUE_IN_FAMILY | RANGE | RANGE_IN_FAMILY => true,
            _ => return Err(kind),
        };
        if matches!(kind, DELETION_IN_FAMILY | VALUE_IN_FAMILY | RANGE_IN_FAMILY) {
            input.varint();
        }
        let key = part(&mut input);
        if has_value {
            visit(key, part(&mut input));
        }
    }
    Ok(())
}

/// The bytes after a length, or as many as there are.
fn part<'a>(input: &mut Input<'a>) -> &'a [u8] {
    let length = input.varint().unwrap_or_default().min(input.0.len());
    input.0.split_off(..length).unwrap_or_default()
}
