//! The Raft logs of all groups.
//!
//! The consensus crate owns the entries. It encodes them with [`crate::codec`]; storage does not
//! change them.

mod log_batch;
mod read;

pub use log_batch::LogBatch;
pub(crate) use log_batch::LogWrite;
