//! Sends the words of customers to a language model, and stores its answers as annotations.
//!
//! ```text
//! local feed ─► new texts ────┐
//!                             ├─► limits ─► consent, masks ─► endpoint ─► schema ─► ingest
//! all slots ──► stored texts ─┘
//! ```
//!
//! - The leader of a workspace's identity group sends its texts. The progress is in the registry.
//! - Queues hold keys. Text and consent are read just before each request.
//! - A text is sent at least once. Its annotation is stored once.
//! - Nothing runs for a workspace without a model.

mod admin;
mod annotations;
mod attempt;
mod endpoint;
#[cfg(test)]
mod fuzz;
mod metrics;
mod pace;
mod question;
mod queue;
mod scan;
mod sources;
mod task;
mod words;
mod worker;

pub use annotations::Annotations;
pub use endpoint::{Blame, Endpoint, Failure, Reply};
pub use pace::Pace;
pub use question::{EMOTIONS, NO_EMOTION, NO_TOPIC};
pub use words::without_contacts;
pub use worker::Annotator;
