//! The digest of an identity partition. Equal digests mean equal rows.
//!
//! - It covers vertices, profiles, members and attributions, with all counts that the rules use. It
//!   does not cover evidence and facts, which are the inputs of the partition.
//! - It reads from any [`Reader`], so that stored rows can be compared with a partition computed in
//!   memory.

use acquaint_identity::{Reader, RowKey, RowPrefix, RowValue};
use sha2::{Digest, Sha256};

use crate::{codec, row::IdentityRow};

/// The number of rows per read.
const ROWS: usize = 1_024;

/// The digest and the size of an identity partition.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub struct PartitionDigest {
    /// SHA-256 over the rows in key order.
    pub digest: [u8; 32],
    /// The number of vertices.
    pub nodes: u64,
    /// The number of profiles.
    pub profiles: u64,
    /// Whether work is pending. The partition does not reflect all evidence until it is done.
    pub pending: bool,
}

impl PartitionDigest {
    /// Computes the digest. This reads all vertices, profiles, members and attributions.
    pub fn of<R: Reader>(reader: &R) -> Result<Self, R::Error> {
        let mut hash = Sha256::new();
        let [nodes, profiles, _, _] = [
            add_all(&mut hash, reader, &RowPrefix::Vertices)?,
            add_all(&mut hash, reader, &RowPrefix::Profiles)?,
            add_all(&mut hash, reader, &RowPrefix::AllMembers)?,
            add_all(&mut hash, reader, &RowPrefix::Attributions)?,
        ];
        let pending = !reader.scan(&RowPrefix::Pending, None, 1)?.is_empty();
        Ok(Self { digest: hash.finalize().into(), nodes, profiles, pending })
    }
}

/// Adds a range of rows in key order and returns their number.
fn add_all<R: Reader>(hash: &mut Sha256, reader: &R, prefix: &RowPrefix) -> Result<u64, R::Error> {
    let mut after: Option<RowKey> = None;
    let mut count = 0;
    loop {
        let rows: Vec<(RowKey, RowValue)> = reader.scan(prefix, after.as_ref(), ROWS)?;
        let full = rows.len() == ROWS;
        count += rows.len() as u64;
        for (key, value) in rows {
            add(hash, &key, value);
            after = Some(key);
        }
        if !full {
            return Ok(count);
        }
    }
}

/// Adds a row. The encoded value contains its length, and the text of the key ends with a line
/// feed.
fn add(hash: &mut Sha256, key: &RowKey, value: RowValue) {
    hash.update(format!("{key:?}\n").as_bytes());
    hash.update(codec::encode(&IdentityRow(value)));
}
