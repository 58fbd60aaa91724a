//! The startup of a node.

pub(crate) mod bootstrap;
mod conversion;
pub(crate) mod error;
mod open;
pub(crate) mod provision;
