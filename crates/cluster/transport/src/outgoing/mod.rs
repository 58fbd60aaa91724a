//! Requests of this node to its peers: the address book, one queue and one connection per peer and
//! lane, and the attempts to connect again.

pub(crate) mod address_book;
mod connection;
mod dial;
pub(crate) mod link;
