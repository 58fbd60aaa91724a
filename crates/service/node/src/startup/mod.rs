//! The startup of a node.

pub(crate) mod applied_file;
pub(crate) mod bootstrap;
mod detached;
pub(crate) mod error;
pub(crate) mod follow_file;
mod open;
mod private_data;
pub(crate) mod provision;
