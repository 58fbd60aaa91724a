//! The preferences of a profile that are in force.
//!
//! - Spellings of a topic or scope are one. A preference has the spelling of its statement.
//! - A single value replaces all earlier values of its topic, and so does a removal without a
//!   value. One of several values replaces only an equal one.
//! - A stated preference overrides an inferred one. Of the same origin, a trusted one overrides
//!   that of a public key until it expires.

use crate::rollup::{Entry, InForce, Origin, Preference, PreferenceKey, StatementKey};
use crate::{Profile, Timestamp, Value};

type Statement<'a> = (&'a StatementKey<PreferenceKey>, &'a Entry<Preference>);

impl Profile {
    /// The preferences in force at a time, in the order of their keys. Removed and expired
    /// preferences are left out.
    pub fn preferences(&self, at: Timestamp) -> Vec<InForce<'_, PreferenceKey, Preference>> {
        let entries = self.rollup.preferences.entries.iter();
        let mut all: Vec<_> = entries.map(|one| (one.0.subject.folded(), one)).collect();
        all.sort_by(|(a, _), (b, _)| a.cmp(b));
        let (mut held, mut valid) = (Vec::new(), Vec::new());
        for topic in all.chunk_by(|(a, _), (b, _)| a == b) {
            let statements = || topic.iter().map(|(_, statement)| *statement);
            valid.clear();
            valid.extend(statements().filter(|one| {
                one.1.value.expires.is_none_or(|expires| expires > at)
                    && !statements().any(|other| replaces(other, *one))
            }));
            valid.sort_by_key(|&(key, _)| (key.subject.value_text(), key.public));
            let values =
                valid.chunk_by(|a, b| a.0.subject.value_text() == b.0.subject.value_text());
            held.extend(values.filter_map(|rivals| {
                in_force(rivals, Origin::Stated).or_else(|| in_force(rivals, Origin::Inferred))
            }));
        }
        held.sort_by_key(|held| held.subject);
        held
    }
}

/// Whether a statement replaces another one of the same topic and scope.
fn replaces((key, entry): Statement<'_>, (other_key, other): Statement<'_>) -> bool {
    if key.subject.origin != other_key.subject.origin || key.public && !other_key.public {
        return false;
    }
    // A cached value counts as older than any stated one.
    let order = |entry: &Entry<Preference>| (!entry.value.is_cached, entry.moment());
    match (key.subject.value_text(), other_key.subject.value_text()) {
        (None, Some(_)) => order(entry) > order(other),
        (Some(value), None) => {
            order(entry) > order(other)
                && other.value.value != Value::Null
                && PreferenceKey::text_of(&other.value.value) == value
        }
        // The statement of a public key stays beside a trusted one, as a claim.
        (value, other_value) => {
            value == other_value
                && key.public == other_key.public
                && (order(entry), entry, key) > (order(other), other, other_key)
        }
    }
}

/// The statement of an origin among those on one value, the trusted one first.
fn in_force<'a>(
    rivals: &[Statement<'a>],
    origin: Origin,
) -> Option<InForce<'a, PreferenceKey, Preference>> {
    let mut rivals = rivals.iter().copied().filter(|(key, _)| key.subject.origin == origin);
    let (key, entry) = rivals.next().filter(|(_, entry)| entry.value.value != Value::Null)?;
    let claimed = rivals.next().map(|(_, claim)| claim);
    let claimed = claimed.filter(|claim| claim.value.value != entry.value.value);
    Some(InForce { subject: &key.subject, entry, claimed })
}
