//! The rank of a statement on a trait, apart from its time.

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

/// The way in which a message has given a value, in ascending order.
#[derive(Debug, Clone, Copy, Default, PartialEq, Eq, PartialOrd, Ord, Serialize, Deserialize)]
pub(super) enum Given {
    /// As the copy that an SDK attaches to each message. It can be months old.
    Cached,
    /// As what the message is about.
    #[default]
    Stated,
}

/// The standing of a statement. The default is that of a stated value without a rule.
#[derive(Debug, Clone, Copy, Default, PartialEq, Eq, PartialOrd, Ord, Serialize, Deserialize)]
pub struct Precedence {
    /// The place of its source from the end of the list, or 0 if it is not listed.
    pub(super) source: u8,
    pub(super) keep: Keep,
    pub(super) given: Given,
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
