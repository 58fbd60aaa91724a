//! The rules that choose among the statements on a trait.
//!
//! - A rule gives each statement a [`Precedence`], which stays with it in every sum. A merge needs
//!   no rules, so its laws also hold for rollups from before and after a change of them.
//! - A rule ranks statements of the same trust only: those of public keys have their own entries.
//! - Replicas store the results, so a change of these functions needs a new command version.

use std::collections::BTreeMap;

use serde::{Deserialize, Serialize};

use super::{Entry, Keep, Precedence, Rollup, standard_trait};
use crate::Value;

/// The rules of a workspace by the names of their traits.
pub type TraitRules = BTreeMap<String, TraitRule>;

/// The rule for one trait. The default is the same as no rule.
#[derive(Debug, Clone, Default, PartialEq, Eq, Hash, Serialize, Deserialize)]
#[serde(default, deny_unknown_fields)]
pub struct TraitRule {
    /// The sources that outrank all others, best first.
    pub sources: Vec<String>,
    /// The statement that holds among those of equally ranked sources.
    pub keep: Keep,
    /// Whether null, an empty list and an empty map are no statement. Blank text never is one.
    pub ignore_empty: bool,
}

impl TraitRule {
    /// The maximum number of listed sources.
    pub const SOURCES_MAX: u8 = 16;

    /// The rule for a trait: that for its name, or else that for another spelling of it.
    pub fn of<'r>(rules: &'r TraitRules, name: &str) -> Option<&'r Self> {
        rules.get(name).or_else(|| {
            let standard = standard_trait(name)?;
            let mut all = rules.iter();
            all.find(|(other, _)| standard_trait(other) == Some(standard)).map(|(_, rule)| rule)
        })
    }

    fn precedence(&self, entry: &Entry<Value>) -> Precedence {
        let mut places = (1..=Self::SOURCES_MAX).zip(self.sources.iter().rev());
        let listed = places.find(|(_, listed)| **listed == entry.source);
        let source = listed.map_or(0, |(place, _)| place);
        Precedence { source, keep: self.keep, given: entry.precedence.given }
    }
}

impl Rollup {
    /// Applies rules to the rollup of one interaction.
    pub fn apply_trait_rules(&mut self, rules: &TraitRules) {
        if rules.is_empty() {
            return;
        }
        self.traits.entries.retain(|key, entry| {
            let Some(rule) = TraitRule::of(rules, &key.subject) else { return true };
            entry.precedence = rule.precedence(entry);
            !(rule.ignore_empty && is_empty(&entry.value))
        });
    }
}

fn is_empty(value: &Value) -> bool {
    match value {
        Value::Null => true,
        Value::List(list) => list.iter().next().is_none(),
        Value::Map(map) => map.iter().next().is_none(),
        Value::Bool(_) | Value::Int(_) | Value::Decimal(_) | Value::String(_) => false,
    }
}
