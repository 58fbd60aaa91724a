//! The Raft logs of all groups.
//!
//! The consensus crate owns the entries. It encodes them with [`crate::codec`]; storage keeps
//! large ones compressed, and returns them as they were.

mod log_batch;
mod read;

pub use log_batch::LogBatch;
pub(crate) use log_batch::LogWrite;
