//! The rank that the rule for a trait gives to a statement.

use serde::{Deserialize, Serialize};

/// A choice among statements by their time.
#[derive(
    Debug, Clone, Copy, Default, PartialEq, Eq, PartialOrd, Ord, Hash, Serialize, Deserialize,
)]
#[serde(rename_all = "lowercase")]
pub enum Keep {
    /// The last one.
    #[default]
    Newest,
    /// The first one.
    Oldest,
}

/// The standing of a statement under the rule for its trait. The default is the lowest.
#[derive(Debug, Clone, Copy, Default, PartialEq, Eq, PartialOrd, Ord, Serialize, Deserialize)]
pub struct Precedence {
    /// The place of its source from the end of the list, or 0 if it is not listed.
    pub(super) source: u8,
    pub(super) keep: Keep,
}

impl Keep {
    /// The name in the configuration and in the API.
    pub fn as_str(self) -> &'static str {
        match self {
            Self::Newest => "newest",
            Self::Oldest => "oldest",
        }
    }
}
