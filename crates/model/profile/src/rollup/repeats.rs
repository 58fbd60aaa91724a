//! Whether some statements have changed a value of their profile.
//!
//! A writer sees one anchor, and a profile has several. The writer notes an [`Effect`] on its
//! anchor, and a reader compares it with the [`Rivals`] in the profile. In doubt it is a change.
//!
//! ```text
//! login     Salem (Monday)                    Salem (Friday)    the anchor's again, but a change
//! address                   Bend (Tuesday)
//!
//! login     Salem (Monday)                    Bend (Friday)     new to the anchor, but no change
//! address                   Bend (Tuesday)
//! ```

use std::cmp::Ordering;
use std::collections::BTreeMap;

use serde::{Deserialize, Serialize};
use xxhash_rust::xxh3::xxh3_64;

use super::{Entry, Keep, Latest, Ranked, standard_trait};
use crate::Timestamp;

/// The effect of statements on the values of their anchor. It has no name and no value.
#[derive(Debug, Clone, Copy, PartialEq, Eq, PartialOrd, Ord, Serialize, Deserialize)]
pub struct Effect {
    /// The earliest time of those that have replaced or added an entry.
    stated_at: Option<Timestamp>,
    /// The earliest time of the entries that they have replaced by equal values.
    repeated_since: Option<Timestamp>,
    /// One bit for each subject to which they have given another value. Subjects can share a bit.
    changed: u64,
    /// The latest time of the entries that other values have replaced.
    replaced_until: Option<Timestamp>,
}

impl Effect {
    /// No statement has replaced or added an entry.
    pub const NONE: Self =
        Self { stated_at: None, repeated_since: None, changed: 0, replaced_until: None };

    /// Adds the effect of the statements in `added` on the sum of their anchor.
    pub fn add<V: Ranked, const MAX: usize>(
        &mut self,
        added: &Latest<String, V, MAX>,
        sum: &Latest<String, V, MAX>,
    ) {
        let earliest =
            |known: Option<Timestamp>, time: Timestamp| Some(known.unwrap_or(time).min(time));
        for (key, entry) in &added.entries {
            let held = sum.entries.get(key);
            // The trusted entry of a subject comes directly before that of a public key.
            let before = key.public.then(|| sum.entries.range(..key).next_back()).flatten();
            if before.is_some_and(|(trusted, _)| trusted.subject == key.subject)
                || held.is_some_and(|held| !entry.outranks(held))
            {
                continue;
            }
            self.stated_at = earliest(self.stated_at, entry.time);
            // With another precedence, or as the oldest one, it can displace values of any time.
            let repeated = held.filter(|held| {
                entry.value == held.value
                    && entry.precedence == held.precedence
                    && entry.time >= held.time
            });
            if let Some(held) = repeated {
                self.repeated_since = earliest(self.repeated_since, held.time);
            } else {
                self.changed |= bit(&key.subject);
                self.replaced_until = self.replaced_until.max(held.map(|held| held.time));
            }
        }
    }
}

/// The ranking of the statements in the parts of one profile.
#[derive(Debug)]
pub struct Rivals {
    /// The latest time of a value that a later one has displaced.
    last_displaced: Option<Timestamp>,
    /// The entries of each part.
    parts: Vec<Standings>,
}

#[derive(Debug, Clone, Default)]
struct Standings {
    /// The bits of the entries that decide their subject.
    deciding: u64,
    covered: Vec<Covered>,
}

/// An entry without which the profile would have the same value, because of a rival.
#[derive(Debug, Clone)]
struct Covered {
    bit: u64,
    /// The time of the rival.
    time: Timestamp,
    /// Whether the rival holds. If not, it has the same value.
    is_outranked: bool,
}

/// An entry with its trust and the index of its part.
struct Placed<'p, V> {
    part: usize,
    public: bool,
    entry: &'p Entry<V>,
}

impl<V: Ranked> Placed<'_, V> {
    /// The order in which the one in force comes first.
    fn order(&self, other: &Self) -> Ordering {
        let by_rank = V::rank(other.entry, self.entry).then_with(|| other.entry.cmp(self.entry));
        self.public.cmp(&other.public).then(by_rank)
    }

    /// Whether only their times rank them.
    fn is_peer_of(&self, other: &Self) -> bool {
        self.public == other.public && self.entry.precedence == other.entry.precedence
    }
}

impl Rivals {
    /// Compares the parts of a profile. `subject` gives the common name of several spellings.
    pub fn of<V: Ranked, const MAX: usize>(
        parts: &[Latest<String, V, MAX>],
        subject: fn(&str) -> &str,
    ) -> Self {
        let mut subjects: BTreeMap<&str, Vec<Placed<'_, V>>> = BTreeMap::new();
        for (part, stated) in parts.iter().enumerate() {
            for (key, entry) in &stated.entries {
                let placed = Placed { part, public: key.public, entry };
                subjects.entry(subject(&key.subject)).or_default().push(placed);
            }
        }
        let is_full = subjects.len() >= MAX;
        let mut rivals =
            Self { last_displaced: None, parts: vec![Standings::default(); parts.len()] };
        for (name, mut all) in subjects {
            all.sort_by(Placed::order);
            rivals.add(bit(name), &all);
        }
        // At the limit, any new entry can push another subject out.
        for part in rivals.parts.iter_mut().filter(|_| is_full) {
            part.deciding = u64::MAX;
        }
        rivals
    }

    /// Notes that subjects were removed at a time, so that an equal value can bring one back.
    pub fn note_removal(&mut self, time: Timestamp) {
        self.last_displaced = self.last_displaced.max(Some(time));
        self.parts.iter_mut().for_each(|part| part.deciding = u64::MAX);
    }

    /// Adds the entries of one subject, the one in force first.
    fn add<V: Ranked>(&mut self, bit: u64, all: &[Placed<'_, V>]) {
        let Some((first, others)) = all.split_first() else { return };
        for other in others {
            let covered = Covered { bit, time: first.entry.time, is_outranked: true };
            self.parts[other.part].covered.push(covered);
            if other.is_peer_of(first) && other.entry.value != first.entry.value {
                self.last_displaced = self.last_displaced.max(Some(other.entry.time));
            }
        }
        let equal = others.first().filter(|second| {
            second.is_peer_of(first)
                && second.entry.value == first.entry.value
                && first.entry.precedence.keep == Keep::Newest
        });
        let own = &mut self.parts[first.part];
        match equal {
            Some(second) => {
                own.covered.push(Covered { bit, time: second.entry.time, is_outranked: false });
            }
            None => own.deciding |= bit,
        }
    }

    /// Whether the profile has kept its values through an effect on the part with this index.
    pub fn are_unchanged_by(&self, part: usize, effect: &Effect) -> bool {
        let own = &self.parts[part];
        // A later statement of another part can have replaced the value that was displaced.
        let is_overtaken =
            || own.covered.iter().any(|one| one.is_outranked && Some(one.time) >= effect.stated_at);
        let has_displaced = effect.repeated_since.is_some()
            && (self.last_displaced >= effect.repeated_since || is_overtaken());
        // The rival must be the earlier one, or two equal new values would hide each other.
        let was_there = |covered: &Covered| {
            Some(covered.time) < effect.stated_at
                && (covered.is_outranked || Some(covered.time) > effect.replaced_until)
        };
        let mut changed = own.covered.iter().filter(|covered| covered.bit & effect.changed != 0);
        !has_displaced && own.deciding & effect.changed == 0 && changed.all(was_there)
    }
}

/// The bit of a subject in [`Effect::changed`]. The spellings of a trait have the same one.
fn bit(subject: &str) -> u64 {
    1 << (xxh3_64(standard_trait(subject).unwrap_or(subject).as_bytes()) % 64)
}
