//! Sends signed messages to the addresses of webhooks.
//!
//! ```text
//! message ─► signature ─► address check ─► POST ─┬─ 2xx ────────► accepted
//!                                                └─ anything else ─► refused, with a pause
//! ```
//!
//! - Messages have the form of Standard Webhooks 1.0, so receivers verify them with its libraries:
//!   <https://github.com/standard-webhooks/standard-webhooks/blob/main/spec/standard-webhooks.md>.
//! - Addresses in private networks are refused, because the node may reach services there that its
//!   callers may not. The check is that of the connection itself, so a host name cannot point to
//!   another address afterwards. Redirects are not followed.
//! - The client keeps no state. Its caller decides when to try again, with [`pause`].

mod address;
mod error;
mod message;
mod pause;
mod secret;
mod sender;

pub(crate) use error::{Error, Refused};
pub(crate) use message::Message;
pub(crate) use pause::pause;
pub(crate) use secret::Secret;
pub(crate) use sender::Sender;
