//! The error of this crate.

use jsonwebtoken::errors::ErrorKind;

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
    /// No key of the issuer could be read yet.
    #[error("cannot verify the token: the node has no keys of the issuer yet")]
    NoKeys,
    /// The issuer has not published the key of a token.
    #[error("cannot verify the token: its key is unknown")]
    UnknownKey,
    /// The form, the signature or a claim of a token is invalid.
    #[error("cannot verify the token: {0}")]
    Token(#[from] jsonwebtoken::errors::Error),
}

impl Error {
    /// The reason for the holder of a token. It fits into a header, and quotes nothing.
    pub fn reason(&self) -> &'static str {
        let kind = match self {
            Self::Token(error) => error.kind(),
            Self::UnknownKey => return "the issuer has not published the key of the token",
            _ => return "the node has no keys of the issuer yet",
        };
        match kind {
            ErrorKind::ExpiredSignature => "the token has expired",
            ErrorKind::ImmatureSignature => "the token is not valid yet",
            ErrorKind::InvalidIssuer => "the issuer of the token is not oauth.issuer",
            ErrorKind::InvalidAudience => {
                "the token has another audience, or none: see oauth.audiences and oauth.clients"
            }
            ErrorKind::MissingRequiredClaim(_) => "the token lacks the claim exp, iss or sub",
            ErrorKind::InvalidSignature | ErrorKind::InvalidAlgorithm => {
                "the signature of the token is invalid"
            }
            _ => "the token is neither an access key nor a valid JWT",
        }
    }
}
