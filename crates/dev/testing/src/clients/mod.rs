//! Clients that load nodes and check the guarantees of their responses.

mod failover;
mod import;
mod ledger;
mod observations;
mod observer;
mod writer;

pub use failover::{FailoverClients, FailoverReport};
pub use import::{ImportOptions, import};
pub use ledger::SentMessages;
pub use observations::{Key, Observations};
pub use observer::Observer;
pub use writer::Writer;
