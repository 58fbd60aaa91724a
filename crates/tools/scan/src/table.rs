//! Decodes a block-based table of RocksDB (`table/format.cc`, versions 6 and 7).
//!
//! ```text
//! footer ─► meta index ─┬─► properties
//!                       └─► index ─► partitions of the index, if any ─► data blocks
//! ```
//!
//! The number of decoded entries must equal that in the properties, so none is skipped unnoticed.

use std::collections::BTreeMap;

const MAGIC: u64 = 0x88e2_41b7_85f4_cff7;
const FOOTER_BYTES: usize = 53;
/// The compression type and the checksum after each block.
const TRAILER_BYTES: usize = 5;
/// The largest decompressed block. A value is at most as large as a command.
const BLOCK_BYTES_MAX: usize = 64 << 20;
const PARTITIONED_INDEX: u8 = 2;

const UNCOMPRESSED: u8 = 0;
const LZ4: u8 = 4;

/// The place of a block in the file.
#[derive(Clone, Copy)]
struct Handle {
    offset: usize,
    bytes: usize,
}

/// The unread part of some bytes.
pub(crate) struct Input<'a>(pub(crate) &'a [u8]);

/// Visits every key and value. None if the table is incomplete or has another format.
pub(crate) fn decode(file: &[u8], visit: &mut dyn FnMut(&[u8], &[u8])) -> Option<()> {
    let meta = map(file, meta_index(file)?)?;
    let handle = |name: &str| Input(meta.get(name.as_bytes())?).handle();
    let properties = map(file, handle("rocksdb.properties")?)?;
    let property = |name: &str| properties.get(name.as_bytes());
    let mut blocks = index(file, handle("rocksdb.index")?)?;
    if property("rocksdb.block.based.table.index.type")?.first() == Some(&PARTITIONED_INDEX) {
        let partitions = blocks.iter().map(|partition| index(file, *partition));
        blocks = partitions.collect::<Option<Vec<_>>>()?.concat();
    }
    let mut count = 0;
    for block in blocks.into_iter().chain(handle("rocksdb.range_del")) {
        for_each(file, block, |key, value| {
            visit(key, value);
            count += 1;
        })?;
    }
    (Input(property("rocksdb.num.entries")?).varint()? == count).then_some(())
}

fn meta_index(file: &[u8]) -> Option<Handle> {
    let (body, footer) = file.split_last_chunk::<FOOTER_BYTES>()?;
    let number = |at: usize| footer[at..].first_chunk().map(|bytes| u32::from_le_bytes(*bytes));
    let (bytes, version) = (number(13)? as usize, number(41)?);
    let offset = body.len().checked_sub(TRAILER_BYTES)?.checked_sub(bytes)?;
    (footer.ends_with(&MAGIC.to_le_bytes()) && matches!(version, 6 | 7))
        .then_some(Handle { offset, bytes })
}

/// The entries of a block, without the indexes at its end.
fn entries(file: &[u8], handle: Handle) -> Option<Vec<u8>> {
    let mut block = decompress(file, handle)?;
    let (mut rest, footer) = block.split_last_chunk()?;
    let footer = u32::from_le_bytes(*footer);
    let (has_hashes, has_separate_values) = (footer >> 31 == 1, (footer >> 28) & 1 == 1);
    if has_hashes {
        let (before, buckets) = rest.split_last_chunk()?;
        rest = &before[..before.len().checked_sub(u16::from_le_bytes(*buckets).into())?];
    }
    let restarts = (footer & 0x0fff_ffff) as usize;
    block.truncate(rest.len().checked_sub(4 * restarts)?);
    (!has_separate_values).then_some(block)
}

fn decompress(file: &[u8], handle: Handle) -> Option<Vec<u8>> {
    let (stored, trailer) = file.get(handle.offset..)?.split_at_checked(handle.bytes)?;
    let (mut stored, compression) = (Input(stored), *trailer.first()?);
    if compression == UNCOMPRESSED {
        return Some(stored.0.to_vec());
    }
    let mut block = vec![0; stored.varint().filter(|bytes| *bytes <= BLOCK_BYTES_MAX)?];
    let is_whole = compression == LZ4
        && lz4_flex::block::decompress_into(stored.0, &mut block).ok()? == block.len();
    is_whole.then_some(block)
}

/// Visits the entries of a block. A key omits the prefix that it shares with the previous one.
fn for_each(file: &[u8], handle: Handle, mut visit: impl FnMut(&[u8], &[u8])) -> Option<()> {
    let block = entries(file, handle)?;
    let (mut input, mut key) = (Input(&block), Vec::new());
    while !input.0.is_empty() {
        let (shared, own, value) = (input.varint()?, input.varint()?, input.varint()?);
        key.truncate(shared);
        key.extend_from_slice(input.0.split_off(..own)?);
        visit(&key, input.0.split_off(..value)?);
    }
    Some(())
}

fn map(file: &[u8], handle: Handle) -> Option<BTreeMap<Vec<u8>, Vec<u8>>> {
    let mut map = BTreeMap::new();
    for_each(file, handle, |key, value| drop(map.insert(key.to_vec(), value.to_vec())))?;
    Some(map)
}

/// The blocks that an index lists. With a restart at each entry, no entry refers to another.
fn index(file: &[u8], handle: Handle) -> Option<Vec<Handle>> {
    let block = entries(file, handle)?;
    let (mut input, mut handles) = (Input(&block), Vec::new());
    while !input.0.is_empty() {
        input.varint().filter(|shared| *shared == 0)?;
        let key = input.varint()?;
        input.0.split_off(..key)?;
        handles.push(input.handle()?);
    }
    Some(handles)
}

impl Input<'_> {
    pub(crate) fn varint(&mut self) -> Option<usize> {
        let mut number = 0;
        for shift in (0..usize::BITS).step_by(7) {
            let byte = self.0.split_off_first()?;
            number |= usize::from(byte & 0x7f) << shift;
            if byte & 0x80 == 0 {
                return Some(number);
            }
        }
        None
    }

    fn handle(&mut self) -> Option<Handle> {
        Some(Handle { offset: self.varint()?, bytes: self.varint()? })
    }
}
