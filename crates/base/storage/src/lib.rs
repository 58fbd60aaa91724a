//! The store of a node. Only this crate links RocksDB and knows the encoding of keys and values.
//!
//! ```text
//!             LogBatch ──(synced)──►┌──────┐
//! consensus                         │ one  │──► CF log    Raft logs of all groups
//!             Batch ──(not synced)─►│ WAL  │──► CF meta   votes, applied positions, memberships
//!                                   └──────┘──► CF current, history, rows
//! node, feed  View ◄── a consistent view of the rows
//! ```
//!
//! - **Atomic commands.** The rows, the feed rows, the outbox rows, the dedup mark and the applied
//!   position of a command are written in one batch.
//! - **Typed records.** What a message changes under an anchor is one [`row::Head`], and under a
//!   vertex one [`Vertex`](acquaint_identity::Vertex). A batch changes them in place, and encodes
//!   each once.
//! - **Recovery keeps a prefix.** Logs and state share a write-ahead log. An unsynced write of
//!   state comes after the synced log entries that caused it, so it can be applied again after a
//!   crash. If the purge of a log entry survives a crash, the state that the entry produced
//!   survives too.
//! - **Fail-stop.** After a failed write the store accepts no more writes.
//! - **Damage is remembered.** The first wrong checksum marks the store for good.
//! - **Frozen formats.** Keys are one enum ([`Key`]); values carry a version and a key id
//!   ([`codec`]). A test holds the bytes of every type, and [`describe`] prints any key and value
//!   in readable form.
//! - **No identifiers in keys.** Keys contain hashes only.
//!
//! `docs/internals/formats.md` describes the formats.

pub mod codec;
pub mod command;
pub mod private;
pub mod row;

mod anchor;
mod digest;
mod error;
#[cfg(test)]
mod fuzz;
mod graph;
mod group;
mod inspect;
mod keys;
mod log;
mod slot;
mod slot_map;
mod snapshot;
mod store;

pub use anchor::{NotableRange, RollupId, RollupUpdate, Span};
pub use digest::{PartitionDigest, StateDigest};
pub use error::Error;
pub use graph::Graph;
pub use group::GroupId;
pub use inspect::{Family, describe};
pub use keys::treatment::Treatment;
pub use keys::{
    Anchor, AuditClass, InteractionId, Key, KeyDigest, KeyRange, LogMeta, MessageHash, NameHash,
    PartitionId, Position, StateMeta,
};
pub use log::LogBatch;
pub use slot::Slot;
pub use slot_map::SlotMap;
pub use snapshot::stream::{IncomingStream, OutgoingStream, StreamPage};
pub use snapshot::{Manifest, SnapshotFile, SnapshotFiles};
pub use store::compression::expanded_record;
pub use store::derived::{DerivedStore, DerivedView};
pub use store::held_view::HeldView;
pub use store::remote::{RangeRead, RemoteRows, RemoteView, RowAnswer, RowQuestion};
pub use store::scrub::{FileScrub, ScrubStep};
pub use store::{
    Batch, DiskSpace, DiskSpaceProbe, FORMAT, Footprint, InstallStep, Order, Read, ReadBudget,
    RowBytes, Store, StoreOptions, StoreStatistics, Verification, View, wait_until_closed,
};
