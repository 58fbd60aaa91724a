//! Last-writer maps: the newest value of each key, for a bounded number of keys.

use std::cmp::Ordering;
use std::collections::{BTreeMap, BTreeSet};
use std::ops::Bound;

use serde::{Deserialize, Serialize};

use super::{Keep, Precedence};
use crate::{Interaction, Map, MessageId, Monoid, Semilattice, Sequence, Timestamp, Value};

/// A value with its origin.
///
/// Entries are ordered by their fields: first time, then sequence. The other fields break the tie
/// between two messages that share both, so that every replica chooses the same entry.
#[derive(Debug, Clone, PartialEq, Eq, PartialOrd, Ord, Serialize, Deserialize)]
pub struct Entry<V> {
    /// The event time of the message.
    pub time: Timestamp,
    /// The place of the message among those of this time.
    pub sequence: Sequence,
    /// The id of the message.
    pub message_id: MessageId,
    /// The value.
    pub value: V,
    /// The name of the write key or import that the message came through.
    pub source: String,
    /// The standing under a rule, and whether the value was cached. Only traits have one.
    #[serde(skip)]
    pub precedence: Precedence,
}

impl<V> Entry<V> {
    /// A value that an interaction states.
    pub(super) fn of(interaction: &Interaction, value: V) -> Self {
        Self {
            time: interaction.time,
            sequence: interaction.sequence,
            message_id: interaction.message_id.clone(),
            value,
            source: interaction.source.clone(),
            precedence: Precedence::default(),
        }
    }

    /// The time with the sequence. Of two statements, the later one has the greater moment.
    pub fn moment(&self) -> (Timestamp, Sequence) {
        (self.time, self.sequence)
    }

    /// The order by moment, then by message id.
    pub fn by_time(&self, other: &Self) -> Ordering {
        self.moment().cmp(&other.moment()).then_with(|| self.message_id.cmp(&other.message_id))
    }
}

impl<V: Ranked> Entry<V> {
    /// Whether it takes the place of another entry with the same key.
    pub fn outranks(&self, other: &Self) -> bool {
        V::rank(self, other).then_with(|| self.cmp(other)).is_gt()
    }
}

/// A value with a rule for which of two statements holds.
pub trait Ranked: Ord + Clone {
    /// The order of statements. The greater one holds, and is the last to be dropped.
    fn rank(entry: &Entry<Self>, other: &Entry<Self>) -> Ordering {
        entry.by_time(other)
    }
}

/// One order over the entries of all traits, as the bound on their number needs it.
impl Ranked for Value {
    fn rank(entry: &Entry<Self>, other: &Entry<Self>) -> Ordering {
        entry.precedence.cmp(&other.precedence).then_with(|| match entry.precedence.keep {
            Keep::Newest => entry.by_time(other),
            Keep::Oldest => other.by_time(entry),
        })
    }
}

impl Ranked for Map {}

impl Ranked for bool {}

/// The key of an entry: its subject, and whether a public key sent it.
///
/// The statements of public keys have entries of their own, so they never replace a trusted one.
/// The trusted entry of a subject comes directly before the public one.
#[derive(Debug, Clone, PartialEq, Eq, PartialOrd, Ord, Serialize, Deserialize)]
pub struct StatementKey<K> {
    /// The subject, such as the name of a trait.
    pub subject: K,
    /// Whether the statement has the trust class [`Trust::Public`](crate::Trust::Public).
    pub public: bool,
}

/// The statement in force on a subject.
#[derive(Debug)]
pub struct InForce<'a, K: ?Sized, V> {
    /// The subject.
    pub subject: &'a K,
    /// The trusted statement, or that of a public key if there is no trusted one.
    pub entry: &'a Entry<V>,
    /// The statement of a public key beside a trusted one. It has no effect.
    pub claimed: Option<&'a Entry<V>>,
}

/// The newest entry of each key, for `MAX` keys: trusted entries first, then the newest.
///
/// Dropping keys does not depend on the order of merges: a key that is among the first `MAX` of the
/// total is also among the first `MAX` of every part that contains its newest entry, so no partial
/// sum drops it. Entries of public keys never displace trusted ones.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize)]
pub struct Latest<K: Ord, V, const MAX: usize> {
    /// The newest entry of each key.
    pub entries: BTreeMap<StatementKey<K>, Entry<V>>,
    /// Whether data was dropped: a key beyond `MAX`, or a name or value above its size limit.
    pub truncated: bool,
}

impl<K: Ord + Clone, V: Ord + Clone, const MAX: usize> Latest<K, V, MAX> {
    /// Adds an entry, unless the map has a newer one for its key.
    pub(crate) fn put(&mut self, key: StatementKey<K>, entry: Entry<V>) {
        if self.entries.get(&key).is_none_or(|held| *held < entry) {
            self.entries.insert(key, entry);
        }
        self.bound(Entry::by_time);
    }

    /// Whether an entry takes the place of the one with its key.
    fn yields(
        &self,
        key: &StatementKey<K>,
        entry: &Entry<V>,
        rank: impl Fn(&Entry<V>, &Entry<V>) -> Ordering,
    ) -> bool {
        self.entries
            .get(key)
            .is_none_or(|held| rank(held, entry).then_with(|| held.cmp(entry)).is_lt())
    }

    /// The statement in force on each subject, in order of the subjects.
    pub fn in_force(&self) -> impl Iterator<Item = InForce<'_, K, V>> {
        let mut entries = self.entries.iter().peekable();
        std::iter::from_fn(move || {
            let (StatementKey { subject, .. }, entry) = entries.next()?;
            let claimed = entries.next_if(|(next, _)| next.subject == *subject);
            Some(InForce { subject, entry, claimed: claimed.map(|(_, entry)| entry) })
        })
    }

    /// Whether a trusted entry of this map overrules an entry of `other` from a public key. The
    /// values do not matter: otherwise the holder of a public key could find them by trying.
    pub(crate) fn overrules(&self, other: &Self) -> bool {
        self.overrules_where(other, |_| true)
    }

    /// The same, if only some entries of public keys can be overruled.
    pub(crate) fn overrules_where(&self, other: &Self, yields: impl Fn(&Entry<V>) -> bool) -> bool {
        let mut claims = other.entries.iter().filter(|(key, entry)| key.public && yields(entry));
        claims.any(|(key, _)| {
            // The trusted entry of the subject is the last one before that of a public key.
            let before = self.entries.range((Bound::Unbounded, Bound::Excluded(key))).next_back();
            before.is_some_and(|(trusted, _)| trusted.subject == key.subject)
        })
    }

    fn bound(&mut self, rank: impl Fn(&Entry<V>, &Entry<V>) -> Ordering) {
        if self.entries.len() <= MAX {
            return;
        }
        self.truncated = true;
        let mut ranked: Vec<_> = self.entries.iter().collect();
        ranked.sort_unstable_by(|(a, one), (b, other)| {
            a.public.cmp(&b.public).then_with(|| rank(other, one)).then_with(|| b.cmp(a))
        });
        let dropped: BTreeSet<StatementKey<K>> =
            ranked[MAX..].iter().map(|(key, _)| (*key).clone()).collect();
        self.entries.retain(|key, _| !dropped.contains(key));
    }
}

impl<K: Ord + Clone, V: Ranked, const MAX: usize> Monoid for Latest<K, V, MAX> {
    fn empty() -> Self {
        Latest { entries: BTreeMap::new(), truncated: false }
    }

    fn merge(&mut self, other: &Self) {
        self.truncated |= other.truncated;
        for (key, entry) in &other.entries {
            // Compared before it is cloned: most merged entries are older than the existing ones.
            if self.yields(key, entry, V::rank) {
                self.entries.insert(key.clone(), entry.clone());
            }
        }
        self.bound(V::rank);
    }

    fn absorb(&mut self, other: Self) {
        self.truncated |= other.truncated;
        if self.entries.is_empty() {
            self.entries = other.entries;
            return;
        }
        for (key, entry) in other.entries {
            if self.yields(&key, &entry, V::rank) {
                self.entries.insert(key, entry);
            }
        }
        self.bound(V::rank);
    }
}

impl<K: Ord + Clone, V: Ranked, const MAX: usize> Semilattice for Latest<K, V, MAX> {}
