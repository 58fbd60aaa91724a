//! Requests between nodes: the message types, openraft's network interface, and the server that
//! answers peers.

mod authorization;
pub(crate) mod client;
pub(crate) mod confirmations;
#[cfg(test)]
mod elections;
#[cfg(test)]
mod fuzz;
pub(crate) mod gate;
pub(crate) mod protocol;
pub(crate) mod raft_network;
pub(crate) mod server;
