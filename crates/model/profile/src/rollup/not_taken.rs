//! Facts that an interaction states and the profile does not contain.

use std::borrow::Cow;
use std::fmt;

use super::facts;
use crate::Interaction;

/// A fact with an invalid member.
#[derive(Debug, Clone, PartialEq, Eq)]
pub struct FactNotTaken {
    /// The member, such as `granted`.
    pub member: Cow<'static, str>,
    /// The values that are valid.
    pub expected: &'static str,
}

impl fmt::Display for FactNotTaken {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        write!(f, "invalid `{}`: expected {}", self.member, self.expected)
    }
}

/// The facts of an interaction that its rollup does not contain, in the order of their members.
pub fn facts_not_taken(interaction: &Interaction) -> Vec<FactNotTaken> {
    facts::not_taken(interaction)
}
