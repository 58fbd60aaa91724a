//! The changes of customers, for systems that keep a copy of them.
//!
//! - A copy is in step if it follows one rule for every change: delete the profiles in `old`, and
//!   read those in `new` again.
//! - A [`ChangeCursor`] is the end of a page, on every node. The client stores it with its copy.
//! - Webhooks receive the same changes.

mod change;
mod cursor;
mod derived;
mod query;
mod webhook;

pub use change::{ChangeBody, ChangeCause, ChangeKind, ChangesBody};
pub use cursor::ChangeCursor;
pub use derived::DerivedSections;
pub use query::ChangesQuery;
pub use webhook::{
    DeadLetterBody, DeadLettersBody, DeliveriesBody, DeliveryBody, NewWebhookBody, WebhookBody,
    WebhookSecretBody, WebhooksBody,
};
