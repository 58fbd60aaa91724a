//! The manifest of a snapshot and its encoding.
//!
//! The file contains the manifest as encoded by [`crate::codec`], followed by its CRC-32 in big
//! endian.

use serde::{Deserialize, Serialize};

use crate::{
    Error, GroupId, SlotMap,
    codec::{self, Stored},
};

/// A file of a snapshot.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct SnapshotFile {
    /// The file name in the snapshot's directory. It begins with the name of a column family.
    pub name: String,
    /// The length in bytes.
    pub bytes: u64,
    /// The CRC-32 of the content.
    pub crc32: u32,
    /// The number of records.
    pub rows: u64,
}

/// The description of a snapshot: its group, its state and its files.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct Manifest {
    /// The group.
    pub group: GroupId,
    /// The slot map, which determines the rows of the group.
    pub slot_map: SlotMap,
    /// The group's [`crate::StateMeta::Applied`] in the snapshot.
    pub applied: Option<Vec<u8>>,
    /// The group's [`crate::StateMeta::Membership`] in the snapshot.
    pub membership: Option<Vec<u8>>,
    /// The files. Those of a column family are in key order.
    pub files: Vec<SnapshotFile>,
}

impl Stored for Manifest {
    const NAME: &'static str = "Manifest";
    const VERSION: u8 = 1;
}

impl Manifest {
    /// Encodes the manifest file.
    pub(super) fn to_bytes(&self) -> Vec<u8> {
        let mut bytes = codec::encode(self);
        let crc32 = crc32fast::hash(&bytes);
        bytes.extend(crc32.to_be_bytes());
        bytes
    }

    /// Decodes the manifest file and checks its CRC.
    pub(super) fn from_bytes(bytes: &[u8]) -> Result<Self, Error> {
        let damaged = |message: &str| Error::Decode {
            name: Self::NAME,
            version: Self::VERSION,
            message: message.to_owned(),
        };
        let (value, crc32) =
            bytes.split_last_chunk::<4>().ok_or_else(|| damaged("the file is too short"))?;
        if crc32fast::hash(value) != u32::from_be_bytes(*crc32) {
            return Err(damaged("the checksum does not match"));
        }
        codec::decode(value)
    }

    /// The total size of the files in bytes.
    pub fn bytes(&self) -> u64 {
        self.files.iter().map(|file| file.bytes).sum()
    }

    /// The total number of records.
    pub fn rows(&self) -> u64 {
        self.files.iter().map(|file| file.rows).sum()
    }
}
