//! The session guarantees: read your writes, and monotonic reads.
//!
//! Each guarantee is checked twice: by the positions in the responses, and by their content. So a
//! response with a false position is detected.

use std::collections::BTreeMap;
use std::fmt;

use crate::number_set::NumberSet;

/// The applied index of each group.
#[derive(Clone, Debug, Default, PartialEq, Eq)]
pub struct Position(BTreeMap<u64, u64>);

/// An operation of a session with consistency `session` or stronger.
#[derive(Clone, Debug)]
pub struct Step<K> {
    /// The session.
    pub session: u64,
    /// The key that was written or read.
    pub key: K,
    /// The operation and its result.
    pub stepped: Stepped,
    /// The position in the response.
    pub position: Position,
}

/// An operation and its result.
#[derive(Clone, Debug)]
pub enum Stepped {
    /// An acknowledged write of this message.
    Wrote(u32),
    /// A read that returned these messages.
    Read(NumberSet),
}

/// A session guarantee.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Guarantee {
    /// Read your writes: a session sees its own writes.
    ReadYourWrites,
    /// Monotonic reads: a session never sees less than before.
    MonotonicReads,
}

/// A step that violates a session guarantee.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct SessionViolation {
    /// The session.
    pub session: u64,
    /// The index of the step.
    pub at: usize,
    /// The violated guarantee.
    pub guarantee: Guarantee,
    /// The difference, in words.
    pub what: String,
}

impl Position {
    /// A position with one group.
    pub fn at(group: u64, index: u64) -> Self {
        Position(BTreeMap::from([(group, index)]))
    }

    /// Merges another position into this one, group by group.
    pub fn raise(&mut self, other: &Position) {
        for (&group, &index) in &other.0 {
            let known = self.0.entry(group).or_default();
            *known = index.max(*known);
        }
    }

    /// The index of a group.
    pub fn of(&self, group: u64) -> u64 {
        self.0.get(&group).copied().unwrap_or(0)
    }

    /// The first group whose index here is lower than in another position, among groups in both.
    fn first_behind(&self, other: &Position) -> Option<u64> {
        let mut both = self.0.iter().filter_map(|(group, index)| {
            let other = other.0.get(group)?;
            Some((*group, index < other))
        });
        both.find_map(|(group, is_behind)| is_behind.then_some(group))
    }
}

impl<I: IntoIterator<Item = (u64, u64)>> From<I> for Position {
    fn from(indexes: I) -> Self {
        Position(indexes.into_iter().collect())
    }
}

#[derive(Default)]
struct Session<K> {
    wrote: Position,
    read: Position,
    keys: BTreeMap<K, Known>,
}

#[derive(Default)]
struct Known {
    wrote: NumberSet,
    seen: NumberSet,
}

/// Checks the steps of any number of sessions. The steps of one session are in the order of time.
///
/// # Errors
/// The first violation.
pub fn sessions<K: Clone + fmt::Debug + Ord>(steps: &[Step<K>]) -> Result<(), SessionViolation> {
    let mut all: BTreeMap<u64, Session<K>> = BTreeMap::new();
    for (at, step) in steps.iter().enumerate() {
        let session = all.entry(step.session).or_insert_with(|| Session {
            wrote: Position::default(),
            read: Position::default(),
            keys: BTreeMap::new(),
        });
        let checked = session.take(step);
        checked.map_err(|(guarantee, what)| SessionViolation {
            session: step.session,
            at,
            guarantee,
            what,
        })?;
    }
    Ok(())
}

impl<K: Clone + fmt::Debug + Ord> Session<K> {
    fn take(&mut self, step: &Step<K>) -> Result<(), (Guarantee, String)> {
        let known = self.keys.entry(step.key.clone()).or_default();
        let seen = match &step.stepped {
            Stepped::Wrote(message) => {
                known.wrote.insert(*message);
                self.wrote.raise(&step.position);
                return Ok(());
            }
            Stepped::Read(seen) => seen,
        };
        for (guarantee, sets, positions) in [
            (Guarantee::ReadYourWrites, &known.wrote, &self.wrote),
            (Guarantee::MonotonicReads, &known.seen, &self.read),
        ] {
            if let Some(missing) = sets.first_missing_in(seen) {
                let what = format!("message {missing} of {:?} is not in {seen:?}", step.key);
                return Err((guarantee, what));
            }
            if let Some(group) = step.position.first_behind(positions) {
                let (now, before) = (step.position.of(group), positions.of(group));
                let what = format!("group {group} is at {now} and was at {before}");
                return Err((guarantee, what));
            }
        }
        known.seen.extend(seen);
        self.read.raise(&step.position);
        Ok(())
    }
}

impl fmt::Display for SessionViolation {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        let violation = match self.guarantee {
            Guarantee::ReadYourWrites => "does not see its own write",
            Guarantee::MonotonicReads => "sees less than before",
        };
        write!(f, "session {} {violation} (step {}): {}", self.session, self.at, self.what)
    }
}

impl std::error::Error for SessionViolation {}
