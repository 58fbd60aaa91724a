//! The errors of a start.

use acquaint_api::ErrorCode;
use acquaint_error::Cause;

/// The reason why a node cannot start with its configuration.
#[derive(Debug, thiserror::Error)]
pub enum StartupError {
    /// The configuration changes a setting that is fixed after creation.
    #[error("{setting} is fixed: {detail}")]
    FrozenSetting {
        /// The key of the configuration.
        setting: &'static str,
        /// The stored value, the configured value, and what to do.
        detail: String,
    },

    /// The address for other nodes cannot be bound.
    #[error("cannot bind the peer address {listen} (cluster.peer_listen)")]
    PeerListen {
        /// The configured address.
        listen: std::net::SocketAddr,
        /// The cause.
        source: std::io::Error,
    },

    /// The certificates of this node cannot be used.
    #[error(transparent)]
    Certificates(#[from] acquaint_tls::Error),
}

impl Cause for StartupError {
    fn code(&self) -> ErrorCode {
        ErrorCode::Internal
    }
}
