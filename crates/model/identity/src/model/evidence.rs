//! Evidence: the identifiers that were seen together, with the days, names and birth dates.
//!
//! - Evidence is a state, not an increment: it holds everything known of one (strand, source). Two
//!   states of the same revision merge by union, so duplicates and reordering change nothing. A
//!   state of a later revision replaces an earlier one, so the contribution of a revoked message
//!   disappears.
//! - A bounded union keeps the smallest values, and the latest days. It is independent of the
//!   order, too: a value among the smallest of all is among the smallest of every part, with all of
//!   its days.
//! - The strand determines the identifiers: two states of one (strand, source) have the same ones.
//! - Evidence names no message. A message that adds nothing leaves it unchanged, and needs no
//!   second round of consensus. The messages of a strand are found under its anchor.

use std::borrow::Cow;
use std::cmp::Ordering;
use std::collections::{BTreeMap, BTreeSet};

use serde::{Deserialize, Serialize};

use crate::model::{Contribution, Day, IdentifierId, Moment, Rank, RowKey, Source, StrandId};

/// The limit of distinct first names, and of distinct birth dates, per (strand, source). More than
/// this is a shared device or a broken sender, and both are detected long before.
pub const TRAIT_VALUES_MAX: usize = 16;

/// The limit of distinct days per (strand, source); the latest are kept. It is eleven years, so
/// that a sender who invents days cannot make a row grow without end.
pub const DAYS_MAX: usize = 4_096;

/// The trust class of evidence, in ascending order.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord, Hash, Serialize, Deserialize)]
pub enum Trust {
    /// Anyone may hold the key (a browser, an app). It cannot alias two values of an exclusive
    /// namespace.
    Public,
    /// The key is public, and the message proved the login that it names: its strongest identifier.
    /// The evidence has the word of a server for this login only.
    Verified,
    /// Only the customer's servers hold the key.
    Server,
}

/// One identifier of a strand. Its vertex follows from the matching key that the rules of an epoch
/// give it.
#[derive(Clone, Debug, PartialEq, Eq, PartialOrd, Ord, Serialize, Deserialize)]
pub struct EvidenceIdentifier {
    /// The id of the identifier.
    pub id: IdentifierId,
    /// The rank of its namespace.
    pub rank: Rank,
    /// The canonical value.
    pub canonical: String,
}

/// The whole state of one (strand, source).
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct Evidence {
    /// The exact set of identifiers.
    pub strand: StrandId,
    /// The write key or import that delivered it.
    pub source: Source,
    /// The revision. It grows whenever a message is revoked or restored and the state is derived
    /// again.
    pub revision: u32,
    /// The highest trust class among the messages.
    pub trust: Trust,
    /// The strongest identifier. The interactions are stored under it.
    pub anchor: IdentifierId,
    /// The identifiers, in any order.
    pub identifiers: Vec<EvidenceIdentifier>,
    /// Whether an `alias` message declared the identifiers to be one person.
    pub alias: bool,
    /// Whether links in mails led to its messages. Such messages form strands of their own.
    pub from_mail: bool,
    /// The distinct days on which the strand was seen: the strength of its links.
    pub days: BTreeSet<Day>,
    /// The names in its messages, with their days.
    pub first_names: BTreeMap<String, BTreeSet<Day>>,
    /// The birth dates in its messages (`YYYY-MM-DD`), with their days.
    pub birth_dates: BTreeMap<String, BTreeSet<Day>>,
    /// The time of the latest message that gave its login the address or phone.
    pub identified_at: Option<Moment>,
}

impl Evidence {
    /// The state of a (strand, source) without messages.
    #[must_use]
    pub fn new(
        strand: StrandId,
        source: Source,
        anchor: IdentifierId,
        identifiers: Vec<EvidenceIdentifier>,
    ) -> Self {
        Self {
            strand,
            source,
            revision: 0,
            trust: Trust::Public,
            anchor,
            identifiers,
            alias: false,
            from_mail: false,
            days: BTreeSet::new(),
            first_names: BTreeMap::new(),
            birth_dates: BTreeMap::new(),
            identified_at: None,
        }
    }

    /// Adds the contribution of one message. Returns false if it changes nothing.
    pub fn add(&mut self, contribution: &Contribution) -> bool {
        let on_day = |value| (value, std::slice::from_ref(&contribution.day));
        let mut changed =
            self.raise(contribution.trust, contribution.alias, contribution.from_mail);
        changed |= self.identify(contribution.identified_at);
        changed |= add_day(&mut self.days, contribution.day);
        changed |= add_traits(&mut self.first_names, contribution.first_name.iter().map(on_day));
        changed | add_traits(&mut self.birth_dates, contribution.birth_date.iter().map(on_day))
    }

    /// Merges another state of the same (strand, source), and returns whether that changed
    /// anything. An earlier revision is ignored, a later one replaces this state, and the same one
    /// is united with it.
    pub fn merge(&mut self, other: &Self) -> bool {
        match other.revision.cmp(&self.revision) {
            Ordering::Less => false,
            Ordering::Equal => self.unite(other),
            Ordering::Greater => {
                *self = other.without_contributions();
                self.unite(other);
                true
            }
        }
    }

    /// The state of the same (strand, source) and revision without contributions: the sum of no
    /// messages.
    #[must_use]
    pub fn without_contributions(&self) -> Self {
        let (source, identifiers) = (self.source.clone(), self.identifiers.clone());
        Self { revision: self.revision, ..Self::new(self.strand, source, self.anchor, identifiers) }
    }

    /// The next revision, which removes this state. It has ids only, so that no log or outbox has
    /// the identifiers of an erased person.
    #[must_use]
    pub fn retraction(&self) -> Self {
        let empty = Self::new(self.strand, self.source.clone(), self.anchor, Vec::new());
        Self { revision: self.revision.saturating_add(1), ..empty }
    }

    /// The state with the bounds of a union, if it comes from a sender without them.
    pub(crate) fn within_limits(&self) -> Cow<'_, Self> {
        let is_within = |traits: &BTreeMap<String, BTreeSet<Day>>| {
            traits.len() <= TRAIT_VALUES_MAX && traits.values().all(|days| days.len() <= DAYS_MAX)
        };
        if self.days.len() <= DAYS_MAX
            && is_within(&self.first_names)
            && is_within(&self.birth_dates)
        {
            return Cow::Borrowed(self);
        }
        let mut state = self.without_contributions();
        state.unite(self);
        Cow::Owned(state)
    }

    /// Whether no contribution is left. Such a state equals no state: every contribution has a day.
    #[must_use]
    pub fn is_empty(&self) -> bool {
        self.days.is_empty()
    }

    /// Adds the other state, within the limits. Returns false if it changes nothing.
    fn unite(&mut self, other: &Self) -> bool {
        let mut changed = self.raise(other.trust, other.alias, other.from_mail);
        changed |= self.identify(other.identified_at);
        for day in &other.days {
            changed |= add_day(&mut self.days, *day);
        }
        changed |= add_traits(&mut self.first_names, &other.first_names);
        changed | add_traits(&mut self.birth_dates, &other.birth_dates)
    }

    fn raise(&mut self, trust: Trust, alias: bool, from_mail: bool) -> bool {
        let is_flagged = (alias && !self.alias) || (from_mail && !self.from_mail);
        let changed = trust > self.trust || is_flagged;
        self.from_mail |= from_mail;
        self.trust = self.trust.max(trust);
        self.alias |= alias;
        changed
    }

    fn identify(&mut self, at: Option<Moment>) -> bool {
        let is_later = at > self.identified_at;
        self.identified_at = self.identified_at.max(at);
        is_later
    }

    /// The key of its row while its source is revoked.
    pub(crate) fn withheld_key(&self) -> RowKey {
        RowKey::Withheld { source: self.source.id(), strand: self.strand }
    }

    /// Whether it has a name or a birth date.
    pub(crate) fn describes_person(&self) -> bool {
        !self.first_names.is_empty() || !self.birth_dates.is_empty()
    }

    /// Whether it may link two values of an exclusive namespace.
    pub(crate) fn is_server_alias(&self) -> bool {
        self.alias && self.trust == Trust::Server
    }
}

/// Adds a day if it is among the latest. Returns whether it was added.
fn add_day(days: &mut BTreeSet<Day>, day: Day) -> bool {
    let is_full = days.len() >= DAYS_MAX;
    if is_full && days.first().is_some_and(|first| day < *first) || !days.insert(day) {
        return false;
    }
    if is_full {
        days.pop_first();
    }
    true
}

/// Adds the values that are among the smallest, with their days. Returns whether that changed
/// anything.
fn add_traits<'a, D: IntoIterator<Item = &'a Day>>(
    traits: &mut BTreeMap<String, BTreeSet<Day>>,
    other: impl IntoIterator<Item = (&'a String, D)>,
) -> bool {
    let mut changed = false;
    for (value, days) in other {
        let is_full = traits.len() >= TRAIT_VALUES_MAX;
        let largest = traits.last_key_value().map(|(largest, _)| largest);
        if is_full && largest.is_some_and(|largest| value > largest) {
            continue;
        }
        changed |= !traits.contains_key(value);
        let known = traits.entry(value.clone()).or_default();
        for day in days {
            changed |= add_day(known, *day);
        }
        if traits.len() > TRAIT_VALUES_MAX {
            traits.pop_last();
        }
    }
    changed
}
