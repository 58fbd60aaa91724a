//! The protocol of a connection: the stream, the handshake that opens it, and the frames that
//! follow.

pub(crate) mod claim;
pub(crate) mod frame;
pub(crate) mod handshake;
pub(crate) mod stream;

#[cfg(test)]
mod fuzz;
