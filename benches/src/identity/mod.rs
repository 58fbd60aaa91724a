//! Identity resolution in memory, with a message stream that can be replicated to any size.
//!
//! ```text
//! message ─► evidence of its strand ─► changed? ─► resolver, in commands ─► rows in memory
//! ```
//!
//! - A message takes the same path as in a node: the evidence of a strand is the sum of its
//!   messages' contributions, and only changed evidence reaches the resolver. Network, log and
//!   store are not included.
//! - [`resolve`] returns numbers and prints nothing.

mod group;
mod median;
mod memory;
pub(crate) mod repair;
mod resolve;
#[allow(
    dead_code,
    clippy::unwrap_used,
    reason = "it belongs to the example that scores the sample, which reads more of it"
)]
#[path = "../../../crates/model/identity/examples/omnichannel/sample.rs"]
mod sample;
pub(crate) mod scale;
mod stream;
pub(crate) mod unmerge;

pub use resolve::{COMMAND_MESSAGES, Resolved, Shares, Strands, finish, resolve, shares};
pub use stream::{Message, Stream, evidence, identifier};
