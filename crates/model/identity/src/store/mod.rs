//! Graphs in memory: the part that one command reads and changes, and complete ones.

pub(crate) mod bonds;
pub(crate) mod decoded;
pub(crate) mod draft;
pub(crate) mod graph;
mod memory;
pub(crate) mod rows;

pub use memory::Memory;
