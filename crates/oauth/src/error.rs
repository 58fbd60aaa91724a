//! The error of this crate.

/// The reason why keys cannot be read, or a token is rejected.
#[derive(Debug, thiserror::Error)]
pub enum Error {
    /// An address is not usable.
    #[error("invalid address `{0}`: expected https://host/path, or http:// on loopback")]
    Address(String),
    /// A document of the issuer is missing or invalid.
    #[error("cannot read {address}: {reason}")]
    Document {
        /// The address of the document.
        address: String,
        /// The cause.
        reason: String,
    },
    /// The issuer has not published the key of a token.
    #[error("cannot verify the token: its key is unknown")]
    UnknownKey,
    /// The form, the signature or a claim of a token is invalid.
    #[error("cannot verify the token: {0}")]
    Token(#[from] jsonwebtoken::errors::Error),
}
