//! The errors of connectors. No text quotes a request or a secret.

/// The reason why a connector cannot be built, or cannot take a request.
#[derive(Clone, Debug, PartialEq, Eq, thiserror::Error)]
pub enum Error {
    /// The configuration is invalid.
    #[error("{0}")]
    Definition(String),
    /// The request does not prove its sender.
    #[error("{0}")]
    Unauthorized(String),
    /// The body does not have the format of the protocol.
    #[error("cannot read the body: {0}")]
    Body(String),
    /// The mapping has failed.
    #[error("cannot map the event: {reason}")]
    Mapping {
        /// The reason.
        reason: String,
        /// The argument of `error` as JSON. It can have personal data.
        raised: Option<String>,
    },
    /// The mapping has reached a limit.
    #[error("cannot map the event: {0}")]
    Limit(String),
}
