//! The messages and the parts of a customer that segments read.
//!
//! A doubt counts as a read. It costs an evaluation, but a wrong "no" would lose a transition.

use acquaint_profile::reading::{Data, Role};
use acquaint_profile::rollup::same_trait;
use acquaint_profile::{Kind, Profile, Rollup};

use super::Entry;
use crate::Definitions;
use crate::condition::{Condition, Events, Source, Take};

/// A further message of a customer whose history is complete.
struct Message<'a> {
    entry: &'a Entry,
    stated: &'a Rollup,
    profile: &'a Profile,
}

impl Message<'_> {
    /// Whether it can change which orders and answers count, whatever its own name is.
    fn is_notable(&self) -> bool {
        let has_amounts = !self.stated.purchases.entries.is_empty()
            || !self.stated.claimed_purchases.entries.is_empty();
        let mut event = self.entry.event.iter();
        has_amounts || event.any(|one| one.role != Role::Routine || one.questionnaire.is_some())
    }

    fn changes(&self, events: &Events) -> bool {
        let next = match &events.take {
            Take::Then(next, _) | Take::ThenNot(next, _) => Some(&next.plain),
            _ => None,
        };
        let mut names = self.entry.event.iter().flat_map(|event| event.names());
        self.is_notable() || names.any(|name| *name == events.name.plain || Some(name) == next)
    }
}

impl Definitions {
    /// Whether a further message can change the segments of a customer with a complete history.
    /// `stated` is the rollup of the message, and `profile` includes it.
    pub fn segments_read(&self, entry: &Entry, stated: &Rollup, profile: &Profile) -> bool {
        let message = Message { entry, stated, profile };
        self.segments().values().any(|when| self.reads_message(when, &message))
    }

    fn reads_message(&self, condition: &Condition, message: &Message<'_>) -> bool {
        let (stated, whole) = (message.stated, &message.profile.rollup);
        condition.leaves.iter().any(|leaf| match &leaf.source {
            // At the limit of traits, a new one can displace any other.
            Source::Trait(path) => {
                let mut names = stated.traits.entries.keys();
                names.any(|key| same_trait(&key.subject, path.head()) || whole.traits.truncated)
            }
            Source::Preference { .. } => !stated.preferences.entries.is_empty(),
            Source::Consent(_) => !stated.consents.entries.is_empty(),
            // With an alias, any event can remove a member.
            Source::Group { .. } => whole.kinds.entries.contains_key(&Kind::Group),
            Source::Events(events) => message.changes(events),
            Source::Computed(name) => {
                let mut read =
                    self.computed().get(name).into_iter().flat_map(|one| one.selections());
                read.any(|(events, _)| message.changes(events))
            }
            Source::Measure(.., [Data::Orders] | [Data::Surveys]) => message.is_notable(),
            Source::Stage => {
                self.settings.stages.iter().any(|(_, when)| self.reads_message(when, message))
            }
            // Apart from identity, only the trait of the same name changes it.
            Source::Identifier(_) => !stated.traits.entries.is_empty(),
            // It is among the segments itself.
            Source::Segment(_) => false,
            Source::Seen(_)
            | Source::ActiveDays(_)
            | Source::Channel(..)
            | Source::Emotion(..)
            | Source::Measure(..) => true,
        })
    }

    /// Whether a segment can read events. Otherwise the profile and the accounts decide it.
    pub fn reads_history(&self, segment: &str) -> bool {
        let mut leaves = self.segments().get(segment).into_iter().flat_map(|when| &when.leaves);
        leaves.any(|leaf| {
            !matches!(
                leaf.source,
                Source::Trait(_)
                    | Source::Preference { .. }
                    | Source::Consent(_)
                    | Source::Group { .. }
                    | Source::Identifier(_)
            )
        })
    }
}
