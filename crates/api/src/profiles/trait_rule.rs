//! The rule that chooses the value of a trait.

use std::fmt;

use serde::{Deserialize, Serialize};
use utoipa::ToSchema;

/// The rule that chooses among the statements on a trait. Servers always outrank public keys.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize, ToSchema)]
#[serde(rename_all = "camelCase")]
pub struct TraitRuleBody {
    /// The sources that outrank all others, best first.
    #[serde(default, skip_serializing_if = "Vec::is_empty")]
    pub sources: Vec<String>,
    /// The statement that holds among those of equally ranked sources: `newest` or `oldest`.
    pub keep: String,
    /// Whether an empty value changes nothing.
    pub ignore_empty: bool,
}

/// The rule in words, such as `newest non-empty value, crm before shop before other sources`.
impl fmt::Display for TraitRuleBody {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        write!(f, "{} {}value", self.keep, if self.ignore_empty { "non-empty " } else { "" })?;
        if !self.sources.is_empty() {
            write!(f, ", {} before other sources", self.sources.join(" before "))?;
        }
        Ok(())
    }
}
