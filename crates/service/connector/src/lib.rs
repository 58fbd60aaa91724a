//! Connectors turn the webhooks of other systems into tracking messages.
//!
//! ```text
//! request ─► verifier (protocol, secrets) ─► converter (protocol, mapping) ─► messages, reply
//! ```
//!
//! - A preset is data: `presets/NAME.toml` is its protocol, and `presets/NAME.jq` its mapping.
//! - Nothing here reads a file or a clock. The same request gives the same messages.
//! - Every run of a mapping has limits of steps, memory, stack and output.

mod converter;
mod error;
#[cfg(test)]
mod fuzz;
mod mapping;
mod options;
mod preset;
#[cfg(test)]
mod preset_tests;
mod protocol;
mod request;
#[cfg(test)]
mod tests;
mod verifier;

pub use converter::{Converter, Event};
pub use error::Error;
pub use mapping::{Effort, Mapping};
pub use preset::presets;
pub use protocol::Protocol;
pub use request::{BODY_BYTES_MAX, Request};
pub use verifier::{Verifier, sign};
