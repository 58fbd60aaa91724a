//! Rows in memory: the overlay with the writes of one command, and complete graphs.

pub(crate) mod bonds;
pub(crate) mod decoded;
pub(crate) mod draft;
pub(crate) mod graph;
mod memory;
pub(crate) mod rows;

pub use memory::Memory;
