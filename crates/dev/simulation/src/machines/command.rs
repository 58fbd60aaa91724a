//! The commands of the simulation's state machines.

use acquaint_storage::GroupId;
use acquaint_storage::codec::Stored;
use bytes::Bytes;
use serde::{Deserialize, Serialize};

/// A message in the outbox of a board.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub(crate) struct Parcel {
    /// The index of the command that added it.
    pub(crate) index: u64,
    pub(crate) key: u8,
    pub(crate) message: u32,
}

/// A command of a board or of the collector.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub(crate) enum Command {
    /// For a board: add a message to a key. The padding varies the size of entries.
    Pin { key: u8, message: u32, padding: Bytes },
    /// For a board: the parcels up to this index were collected.
    Trim { through: u64 },
    /// For the collector: parcels of a board, in order.
    Deliver { from: GroupId, parcels: Vec<Parcel> },
}

impl Stored for Command {
    const NAME: &'static str = "Command";
    const VERSION: u8 = 1;
}

impl Stored for Parcel {
    const NAME: &'static str = "Parcel";
    const VERSION: u8 = 1;
}
