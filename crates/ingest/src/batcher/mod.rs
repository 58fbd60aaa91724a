//! Combines the messages of requests into the commands of their groups.

pub(crate) mod cohorts;
pub(crate) mod entries;
pub(crate) mod gather;
pub(crate) mod load_monitor;
mod waiting_evidence;
