//! Possible opt-outs: the messages in which a customer seems to ask for no further messages.
//!
//! - One is open until a later decision on each of its media, or a later review.
//! - A reply does not end it, and nothing does that a public key sends.

mod marks;
mod request;
mod vocabulary;
mod wording;

pub(crate) use marks::unreviewed;
pub use request::OptOut;
pub use wording::{Certainty, Wording};
