//! The simulation's own state machines: boards, which receive messages, and a collector, which must
//! receive each message once.
//!
//! ```text
//! Pin(key, message) ─► board: new? ─► message and outbox row
//!                                                        │ pump
//! collected ◄─ after the watermark? :collector ◄─ Deliver ┘
//! ```
//!
//! They are minimal, but have all mechanisms of the real ones: reads of rows from the same batch,
//! repeated messages, an outbox, a watermark, and trimming. They report every applied command to
//! the audit.

mod board;
mod collector;
mod command;

use acquaint_storage::codec::Stored;
use acquaint_storage::{Batch, Error, Key, Read};
use serde::{Deserialize, Serialize};

pub(crate) use board::{Board, outbox_after, pinned};
pub(crate) use collector::{Collected, Collector, collected, watermark};
pub(crate) use command::Command;

/// A digest of a group's state. It is equal only after the same commands in the same order.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq, Serialize, Deserialize)]
pub(crate) struct Tally {
    pub(crate) commands: u64,
    pub(crate) digest: u64,
}

impl Stored for Tally {
    const NAME: &'static str = "Tally";
    const VERSION: u8 = 1;
}

impl Tally {
    /// Adds a command to the tally in the row at `key`.
    fn count(key: &Key, index: u64, command: &[u8], batch: &mut Batch<'_>) -> Result<Tally, Error> {
        let before: Tally = batch.get(key)?.unwrap_or_default();
        let tally =
            Tally { commands: before.commands + 1, digest: digest(before.digest ^ index, command) };
        batch.put(key, &tally);
        Ok(tally)
    }
}

/// The FNV-1a hash of bytes, chained to a previous digest.
pub(crate) fn digest(before: u64, bytes: &[u8]) -> u64 {
    let begin = before ^ 0xcbf2_9ce4_8422_2325;
    bytes
        .iter()
        .fold(begin, |digest, byte| (digest ^ u64::from(*byte)).wrapping_mul(0x0100_0000_01b3))
}
