//! Warnings for the operator.

use serde::{Deserialize, Serialize};
use utoipa::ToSchema;

/// A problem that does not stop a node, and its remedy.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize, ToSchema)]
#[non_exhaustive]
pub struct WarningBody {
    /// The stable code, such as `published_secret`. Later releases can have further ones.
    pub code: String,
    /// The problem in words.
    pub message: String,
    /// The remedy.
    pub advice: String,
}

impl WarningBody {
    /// Creates a warning.
    pub fn new(code: &str, message: impl Into<String>, advice: impl Into<String>) -> Self {
        Self { code: code.to_owned(), message: message.into(), advice: advice.into() }
    }
}
