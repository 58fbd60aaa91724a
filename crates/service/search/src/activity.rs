//! The part of a profile that routine events change.

use acquaint_profile::{ProfileId, Timestamp, WorkspaceId};
use data_encoding::HEXLOWER;
use sha2::{Digest, Sha256};

use crate::ProfileDocument;
use crate::document::bound_names;
use crate::measure::Measures;

/// The times, the counts and the names of events of a profile. Without new names, they amend its
/// document, so nobody has to build one.
#[derive(Clone, Debug, PartialEq, Eq)]
#[allow(missing_docs, reason = "the members are those of a document")]
pub struct Activity {
    pub workspace: WorkspaceId,
    pub edition: u32,
    pub id: ProfileId,
    pub events: Vec<String>,
    pub channels: Vec<String>,
    pub first_seen: Option<Timestamp>,
    pub last_seen: Option<Timestamp>,
    pub interactions: u64,
    pub orders: u64,
    pub revenue: i64,
}

impl Activity {
    pub(crate) fn measures(&self) -> Measures {
        let count = |count: u64| Some(i64::try_from(count).unwrap_or(i64::MAX));
        Measures::new(|measure| match measure {
            crate::Measure::FirstSeen => self.first_seen.map(|time| time.0),
            crate::Measure::LastSeen => self.last_seen.map(|time| time.0),
            crate::Measure::Interactions => count(self.interactions),
            crate::Measure::Orders => count(self.orders),
            crate::Measure::Revenue => Some(self.revenue),
        })
    }

    /// The [mark](ProfileDocument::activity_mark) of a document that it can amend.
    pub(crate) fn mark(&self) -> String {
        let (mut events, mut channels) = (self.events.clone(), self.channels.clone());
        bound_names(&mut events);
        bound_names(&mut channels);
        mark_of(self.edition, &events, &channels)
    }
}

impl ProfileDocument {
    /// Takes over the activity of its profile.
    pub fn set_activity(&mut self, activity: Activity) {
        self.replace_measures(activity.measures());
        (self.events, self.channels) = (activity.events, activity.channels);
    }

    /// Whether a routine event changes only its activity. That does not hold with the texts of the
    /// latest interactions, since a further one can displace them.
    pub fn follows_activity(&self) -> bool {
        self.notes.is_empty() && self.texts.is_empty()
    }

    /// A hash of its edition and its names of events and channels, if it follows the activity. It
    /// must be within its limits.
    pub(crate) fn activity_mark(&self) -> Option<String> {
        self.follows_activity().then(|| mark_of(self.edition, &self.events, &self.channels))
    }
}

fn mark_of(edition: u32, events: &[String], channels: &[String]) -> String {
    let mut hash = Sha256::new_with_prefix(edition.to_be_bytes());
    hash.update((events.len() as u64).to_be_bytes());
    for name in events.iter().chain(channels) {
        hash.update((name.len() as u64).to_be_bytes());
        hash.update(name);
    }
    HEXLOWER.encode(&hash.finalize()[..8])
}
