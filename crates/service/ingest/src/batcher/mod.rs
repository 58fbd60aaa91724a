//! Combines the messages of requests into the commands of their groups.

pub(crate) mod entries;
pub(crate) mod gather;
mod waiting_evidence;
