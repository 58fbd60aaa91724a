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

mod resolve;
#[allow(
    dead_code,
    clippy::unwrap_used,
    reason = "it belongs to the example that scores the sample, which reads more of it"
)]
#[path = "../../../crates/model/identity/examples/omnichannel/sample.rs"]
mod sample;
mod stream;

pub use resolve::{COMMAND_MESSAGES, Resolved, Shares, Strands, finish, resolve, shares};
pub use stream::{Message, Stream, evidence, identifier};
