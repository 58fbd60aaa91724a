//! The contents of the objects. They are stored types: a change needs a new version.

use std::collections::BTreeMap;

use acquaint_profile::Timestamp;
use acquaint_storage::codec::Stored;
use acquaint_storage::row::{ErasureRow, FeedCursor};
use acquaint_storage::{GroupId, KeyDigest, SlotMap};
use bytes::Bytes;
use serde::{Deserialize, Serialize};

/// The size at which a page of rows or entries is full, before compression.
pub(crate) const PAGE_BYTES: usize = 4 << 20;

/// A restore point: a log index of each group, with the entries since the previous point.
#[derive(Clone, Debug, Serialize, Deserialize)]
pub(crate) struct Point {
    /// Numbers begin with 1 and have no gaps.
    pub(crate) number: u64,
    /// The first point from which on no entry is left out. That point has no entries itself.
    pub(crate) chain: u64,
    /// The indexes cover everything that was acknowledged before this time.
    pub(crate) time: Timestamp,
    pub(crate) indexes: FeedCursor,
    /// The CRC-32 of the entries at the indexes, to notice a log with another history.
    pub(crate) checksums: BTreeMap<GroupId, u32>,
    /// A random part of the names of its pages, since two nodes can attempt the same point.
    pub(crate) attempt: u64,
    pub(crate) pages: u32,
    /// The size of all pages of the chain so far.
    pub(crate) chain_bytes: u64,
    /// The version of its commands, and so the format of its entries and of the rows of its chain.
    pub(crate) commands: u16,
    /// The fingerprint of the ledger at this time.
    pub(crate) ledger: u64,
}

/// The end of a backup. Without it, the loss of the newest objects could not be noticed.
#[derive(Clone, Debug, Serialize, Deserialize)]
pub(crate) struct Head {
    /// The number of the last point.
    pub(crate) point: u64,
    /// The last time at which this point had everything.
    pub(crate) time: Timestamp,
    /// The newest complete base.
    pub(crate) base: Option<u64>,
}

/// The manifest of a base: all rows at a moment between two points.
#[derive(Clone, Debug, Serialize, Deserialize)]
pub(crate) struct Base {
    /// The number of a point whose entries the rows include.
    pub(crate) after: u64,
    /// The first point that can be restored from it. Its number names the base.
    pub(crate) point: Point,
    /// The applied indexes of the rows.
    pub(crate) indexes: FeedCursor,
    pub(crate) slot_map: SlotMap,
    pub(crate) pages: u32,
    pub(crate) rows: u64,
    pub(crate) bytes: u64,
}

/// Reserves the number of a point for one base.
#[derive(Serialize, Deserialize)]
pub(crate) struct Claim;

/// A page of a base: keys and values, in the order of the keys.
#[derive(Clone, Default, Serialize, Deserialize)]
pub(crate) struct Rows(pub(crate) Vec<(Bytes, Bytes)>);

/// A page of a point: consecutive log entries of some groups.
#[derive(Default, Serialize, Deserialize)]
pub(crate) struct Entries(pub(crate) Vec<(GroupId, Vec<Bytes>)>);

/// The decisions that a restore to an earlier time must not undo.
#[derive(Serialize, Deserialize)]
pub(crate) struct Ledger(pub(crate) Vec<Decision>);

/// A decision in the ledger. New kinds go to the end.
#[derive(Clone, PartialEq, Eq, PartialOrd, Ord, Serialize, Deserialize)]
pub(crate) enum Decision {
    /// A secret of an access key is revoked, or has an expiry.
    KeyEnded { digest: KeyDigest, revoked_ms: Option<i64>, expires_ms: Option<i64> },
    /// The objects with erasures, up to this number. The point has their plans.
    Erasures { last: u64 },
}

/// Erasures with their final plans.
#[derive(Serialize, Deserialize)]
pub(crate) struct Erasures(pub(crate) Vec<ErasureRow>);

macro_rules! first_version {
    ($($object:ident),+) => {$(
        impl Stored for $object {
            const NAME: &'static str = concat!("Backup", stringify!($object));
            const VERSION: u8 = 1;
        }
    )+};
}

first_version!(Point, Head, Base, Claim, Rows, Entries, Ledger);

/// A ledger is never pruned, so it can have objects of other versions ([`crate::ForeignErasures`]).
impl Stored for Erasures {
    const NAME: &'static str = "BackupErasures";
    const VERSION: u8 = 2;
}
