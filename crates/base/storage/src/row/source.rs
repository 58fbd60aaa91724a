//! The messages of a source, as the nodes of a cluster have counted them.
//!
//! - Every node has a row of its own for each source, with totals since its first message. A row
//!   that is written again therefore changes nothing, and the numbers of a cluster are the sum of
//!   all rows.
//! - The sum does not depend on the order of the rows.

use std::collections::BTreeMap;

use acquaint_identity::Trust;
use acquaint_profile::Timestamp;
use serde::{Deserialize, Serialize};

use super::stored;

/// The samples of one reason or note, at most. The latest are kept.
pub const SOURCE_SAMPLES_MAX: usize = 3;

/// The messages of a source that one node has received.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct SourceRow {
    /// The name of the write key or import.
    pub name: String,
    /// The totals.
    pub totals: SourceTotals,
}

/// The number of messages by verdict, reason and note.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct SourceTotals {
    /// The time of receipt of the first message.
    pub first_seen: Timestamp,
    /// The time of receipt of the last message.
    pub last_seen: Timestamp,
    /// The trust class of the key that sent the last message.
    pub trust: Trust,
    /// Accepted messages.
    pub accepted: u64,
    /// Duplicates.
    pub duplicates: u64,
    /// Rejected messages.
    pub rejected: u64,
    /// Rejected messages by reason.
    pub reasons: BTreeMap<String, RemarkRow>,
    /// Accepted messages by note.
    pub notes: BTreeMap<String, RemarkRow>,
}

/// The messages with one reason or note.
#[derive(Clone, Debug, Default, PartialEq, Eq, Serialize, Deserialize)]
pub struct RemarkRow {
    /// Their number.
    pub messages: u64,
    /// The latest of them, latest first.
    pub samples: Vec<SourceSample>,
}

/// A rejected message, or one with a note. It contains no values of the message.
#[derive(Clone, Debug, PartialEq, Eq, PartialOrd, Ord, Serialize, Deserialize)]
pub struct SourceSample {
    /// The time of receipt.
    pub received: Timestamp,
    /// The message id, if the message has one.
    pub message_id: Option<String>,
    /// The explanation in the verdict.
    pub detail: Option<String>,
}

impl SourceTotals {
    /// The totals of no messages, received at this time with a key of this trust class.
    pub fn new(received: Timestamp, trust: Trust) -> Self {
        Self {
            first_seen: received,
            last_seen: received,
            trust,
            accepted: 0,
            duplicates: 0,
            rejected: 0,
            reasons: BTreeMap::new(),
            notes: BTreeMap::new(),
        }
    }

    /// The number of all messages. It only grows.
    pub fn messages(&self) -> u64 {
        self.accepted.saturating_add(self.duplicates).saturating_add(self.rejected)
    }

    /// Removes the message ids and details from the samples up to a time. Returns whether there
    /// were any.
    pub fn blank_samples(&mut self, through: Timestamp) -> bool {
        let remarks = self.reasons.values_mut().chain(self.notes.values_mut());
        let mut is_changed = false;
        for sample in remarks.flat_map(|remark| &mut remark.samples) {
            if sample.received <= through {
                is_changed |= sample.message_id.take().or(sample.detail.take()).is_some();
            }
        }
        is_changed
    }

    /// Adds the messages of other totals.
    pub fn add(&mut self, other: &Self) {
        self.trust = (self.last_seen, self.trust).max((other.last_seen, other.trust)).1;
        self.first_seen = self.first_seen.min(other.first_seen);
        self.last_seen = self.last_seen.max(other.last_seen);
        self.accepted = self.accepted.saturating_add(other.accepted);
        self.duplicates = self.duplicates.saturating_add(other.duplicates);
        self.rejected = self.rejected.saturating_add(other.rejected);
        add_remarks(&mut self.reasons, &other.reasons);
        add_remarks(&mut self.notes, &other.notes);
    }
}

impl RemarkRow {
    fn add(&mut self, other: &Self) {
        self.messages = self.messages.saturating_add(other.messages);
        self.samples.extend(other.samples.iter().cloned());
        self.samples.sort_by(|one, other| other.cmp(one));
        self.samples.truncate(SOURCE_SAMPLES_MAX);
    }
}

fn add_remarks(remarks: &mut BTreeMap<String, RemarkRow>, other: &BTreeMap<String, RemarkRow>) {
    for (kind, remark) in other {
        match remarks.get_mut(kind) {
            Some(known) => known.add(remark),
            None => {
                remarks.insert(kind.clone(), remark.clone());
            }
        }
    }
}

stored!(SourceRow);

#[cfg(test)]
mod tests {
    use super::*;

    fn totals(time: i64, trust: Trust, reasons: &[&str]) -> SourceTotals {
        let received = Timestamp(time);
        let mut totals = SourceTotals::new(received, trust);
        totals.rejected = reasons.len() as u64;
        for reason in reasons {
            let message_id = Some(format!("{reason}-{time}"));
            let samples = vec![SourceSample { received, message_id, detail: None }];
            totals.reasons.insert((*reason).to_owned(), RemarkRow { messages: 1, samples });
        }
        totals
    }

    fn sum<'a>(parts: impl IntoIterator<Item = &'a SourceTotals>) -> Option<SourceTotals> {
        let mut parts = parts.into_iter();
        let mut sum = parts.next()?.clone();
        parts.for_each(|part| sum.add(part));
        Some(sum)
    }

    #[test]
    fn a_sum_does_not_depend_on_the_order() {
        let parts = [
            totals(4, Trust::Server, &["a"]),
            totals(1, Trust::Public, &["a", "b"]),
            totals(5, Trust::Public, &["a"]),
            totals(2, Trust::Server, &["a"]),
            totals(5, Trust::Server, &[]),
        ];
        let forwards = sum(&parts);
        assert_eq!(forwards, sum(parts.iter().rev()));
        let sum = forwards.unwrap_or_else(|| totals(0, Trust::Public, &[]));
        assert_eq!((sum.first_seen, sum.last_seen), (Timestamp(1), Timestamp(5)));
        assert_eq!((sum.trust, sum.messages()), (Trust::Server, 5));
        let samples = sum.reasons["a"].samples.iter().map(|sample| sample.received.0);
        assert_eq!(samples.collect::<Vec<_>>(), [5, 4, 2], "the latest, latest first");
        assert_eq!(sum.reasons["a"].messages, 4);
    }
}
