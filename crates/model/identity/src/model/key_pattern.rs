//! Patterns of matching keys, such as those that mean nothing.

use regex::{Regex, RegexBuilder};
use serde::{Deserialize, Serialize};

/// A pattern of matching keys in one namespace. It is stored as its text.
#[derive(Clone, Debug, Serialize, Deserialize)]
#[serde(try_from = "String", into = "String")]
pub struct KeyPattern(Regex);

/// The limit of a compiled pattern. Rules hold some hundreds of patterns at most.
const COMPILED_BYTES_MAX: usize = 256 * 1024;

impl KeyPattern {
    /// Compiles a pattern from a rules file. The error is a message for its author.
    pub(crate) fn bounded(text: &str) -> Result<Self, String> {
        let pattern = RegexBuilder::new(text).size_limit(COMPILED_BYTES_MAX).build();
        pattern.map(Self).map_err(|error| match error {
            regex::Error::CompiledTooBig(bytes) => {
                format!("pattern `{text}` exceeds the limit of {bytes} bytes once compiled")
            }
            error => {
                let message = error.to_string();
                let last = message.lines().last().unwrap_or_default();
                let cause = last.strip_prefix("error: ").unwrap_or(last);
                format!("invalid regular expression `{text}`: {cause}")
            }
        })
    }

    /// Whether the key has the pattern.
    #[must_use]
    pub fn matches(&self, key: &str) -> bool {
        self.0.is_match(key)
    }
}

impl PartialEq for KeyPattern {
    fn eq(&self, other: &Self) -> bool {
        self.0.as_str() == other.0.as_str()
    }
}

impl TryFrom<String> for KeyPattern {
    type Error = regex::Error;

    fn try_from(text: String) -> Result<Self, regex::Error> {
        Regex::new(&text).map(Self)
    }
}

impl From<KeyPattern> for String {
    fn from(pattern: KeyPattern) -> Self {
        pattern.0.as_str().to_owned()
    }
}
