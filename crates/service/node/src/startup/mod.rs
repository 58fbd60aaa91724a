//! The startup of a node.

pub(crate) mod bootstrap;
mod conversion;
mod open;
mod provision;
