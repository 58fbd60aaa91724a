//! Requests of peers to this node: accepting connections, admitting callers, answering.

pub(crate) mod accept;
pub(crate) mod callers;
mod connection;
