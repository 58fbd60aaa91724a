//! The measured servers as contenders: nodes, their floor and their peers.

pub mod backlog;
pub mod counts;
pub(crate) mod disk;
pub(crate) mod floor;
pub(crate) mod jobs;
pub(crate) mod node;
pub(crate) mod nodes;
pub mod peers;
pub(crate) mod stage;
