//! The traits, preferences and consents that the conditions of stages name.

use std::collections::BTreeSet;

use acquaint_profile::rollup::{Latest, Ranked, same_trait};
use acquaint_profile::{Monoid, Rollup, Timestamp};

use crate::condition::{Condition, Source};

/// The parts of a profile that the stages read.
#[derive(Debug, Clone, Default, PartialEq, Eq, Hash)]
pub(crate) struct Subjects {
    traits: BTreeSet<String>,
    has_preferences: bool,
    has_consents: bool,
}

impl Subjects {
    pub(crate) fn of<'c>(stages: impl Iterator<Item = &'c Condition>) -> Self {
        let mut subjects = Self::default();
        for leaf in stages.flat_map(|when| &when.leaves) {
            match &leaf.source {
                Source::Trait(path) => subjects.traits.extend([path.head().to_owned()]),
                Source::Preference { .. } => subjects.has_preferences = true,
                Source::Consent(_) => subjects.has_consents = true,
                _ => {}
            }
        }
        subjects
    }

    pub(crate) fn is_empty(&self) -> bool {
        *self == Self::default()
    }

    /// The statements of a rollup on these subjects, from the times that are wanted.
    pub(crate) fn select(&self, rollup: &Rollup, is_wanted: impl Fn(Timestamp) -> bool) -> Rollup {
        let is_read = |name: &String| self.traits.iter().any(|own| same_trait(own, name));
        Rollup {
            traits: part(&rollup.traits, is_read, &is_wanted),
            preferences: part(&rollup.preferences, |_| self.has_preferences, &is_wanted),
            consents: part(&rollup.consents, |_| self.has_consents, &is_wanted),
            ..Rollup::empty()
        }
    }
}

fn part<K: Ord + Clone, V: Ranked, const MAX: usize>(
    all: &Latest<K, V, MAX>,
    is_read: impl Fn(&K) -> bool,
    is_wanted: impl Fn(Timestamp) -> bool,
) -> Latest<K, V, MAX> {
    let own =
        all.entries.iter().filter(|(key, entry)| is_read(&key.subject) && is_wanted(entry.time));
    let entries = own.map(|(key, entry)| (key.clone(), entry.clone())).collect();
    Latest { entries, truncated: false }
}
