//! Errors of certificate files.

use std::path::PathBuf;

/// The reason why certificates cannot be used or issued.
#[derive(Debug, thiserror::Error)]
#[non_exhaustive]
pub enum Error {
    /// A file cannot be read.
    #[error("cannot read {}: {source}", path.display())]
    Unreadable {
        /// The file.
        path: PathBuf,
        /// The cause.
        source: std::io::Error,
    },
    /// A file has no usable content.
    #[error("cannot use {}: {reason}", path.display())]
    Unusable {
        /// The file.
        path: PathBuf,
        /// The missing or invalid content.
        reason: String,
    },
    /// The certificate, the key and the authorities do not fit together.
    #[error("cannot use {} with its key: {reason}", path.display())]
    Mismatch {
        /// The file with the certificate.
        path: PathBuf,
        /// The contradiction.
        reason: String,
    },
    /// A certificate does not name a node.
    #[error(
        "the certificate names no node: expected the URI acquaint://<cluster>/node/<name> among its \
         alternative names"
    )]
    NoNodeName,
    /// A cluster, a node or a client has an invalid name.
    #[error("invalid name `{0}`: expected 1 to 63 lower-case letters, digits, `-` or `.`")]
    InvalidName(String),
    /// A certificate cannot be issued.
    #[error("cannot issue the certificate: {0}")]
    Issue(#[from] rcgen::Error),
    /// The certificate of the authority was not made by `acquaint cert create-ca`.
    #[error("the authority names no cluster: create one with `acquaint cert create-ca`")]
    NoCluster,
}
