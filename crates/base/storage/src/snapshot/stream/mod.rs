//! A snapshot as a stream of pages from one store to another.
//!
//! ```text
//! view ─► OutgoingStream ─► Page, Page, … ─► IncomingStream ─► SnapshotFiles
//! ```
//!
//! - The sender writes no file. The files of the receiver become its tables.
//! - A *part* is one range of the group in one column family. Records ascend by part and key.
//! - The records travel as they are stored, so both stores must have the same format.
//! - A page can end within a record, so no record is too large for a message.

mod copy;
mod incoming;
mod outgoing;
mod page;
#[cfg(test)]
mod tests;

pub use incoming::IncomingStream;
pub use outgoing::OutgoingStream;
pub use page::StreamPage;
