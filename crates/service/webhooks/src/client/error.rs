//! The errors of webhooks.

use std::time::Duration;

/// An invalid webhook.
#[derive(Debug, thiserror::Error)]
pub(crate) enum Error {
    /// The address is not usable.
    #[error("invalid address of a webhook: {0}")]
    Address(&'static str),
    /// The HTTP client cannot be created.
    #[error("cannot create the HTTP client of webhooks")]
    Client(#[source] reqwest::Error),
}

/// A message that the receiver did not accept.
#[derive(Clone, Debug, PartialEq, Eq)]
pub(crate) struct Refused {
    /// The reason, for people.
    pub(crate) reason: String,
    /// The pause that the receiver asks for.
    pub(crate) retry_after: Option<Duration>,
    /// Whether the receiver asks for no further messages, with the status 410.
    pub(crate) is_gone: bool,
}

impl Refused {
    pub(crate) fn without_response(reason: String) -> Self {
        Self { reason, retry_after: None, is_gone: false }
    }
}
