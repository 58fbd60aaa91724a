//! The client: messages, requests and answers over kept connections, at little cost to the machine
//! that is measured.

mod endpoint;
mod http_session;
mod message;
mod target;
mod wire;

pub use endpoint::Endpoint;
pub use http_session::{Expect, HttpOperation, HttpSession};
pub use message::{Context, Device, ExternalId, Message, Properties, Traits};
pub use target::Target;
pub use wire::{Answer, Wire, get_request, post_request};
