//! The Raft logs. One writer serves all groups, and a watchdog observes it. Each group has a log
//! store with an in-memory tail and a size index.

pub(crate) mod encoding;
mod sizes;
pub(crate) mod store;
mod tail;
pub(crate) mod watchdog;
pub(crate) mod writer;
