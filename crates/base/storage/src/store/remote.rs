//! Reads the rows of anchors groups that other nodes hold.
//!
//! - A view has one view of each remote group, which its first read of the group opens.
//! - Rows that are asked for together take one round, however many groups they belong to.
//! - A group without an answer fails the read. Its rows never appear as missing.

use std::cell::RefCell;
use std::collections::{BTreeMap, BTreeSet, VecDeque};
use std::ops::ControlFlow;
use std::sync::Arc;

use bytes::Bytes;
use serde::{Deserialize, Serialize};

use super::engine::Order;
use crate::{Error, GroupId, KeyRange, Slot, SlotMap};

/// The rows in the first page of a range. Each further page has eight times as many.
const FIRST_ROWS_MAX: usize = 128;
/// The keys in one question.
const KEYS_MAX: usize = 8_192;

/// The way to the nodes that hold remote groups.
pub trait RemoteRows: Send + Sync {
    /// Begins a view.
    fn view(&self) -> Box<dyn RemoteView>;
}

/// The views that other nodes hold for one view of this node.
pub trait RemoteView: Send {
    /// Asks different groups at the same time, and blocks until all have answered.
    fn ask(&mut self, questions: Vec<(GroupId, RowQuestion)>) -> Result<Vec<RowAnswer>, Error>;
}

/// A read of one group.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub enum RowQuestion {
    /// The rows with these keys.
    Keys(Vec<Vec<u8>>),
    /// The first rows of a range.
    Range(RangeRead),
    /// The last entry that the rows include.
    Applied(GroupId),
}

/// A read of a range.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct RangeRead {
    pub(crate) range: KeyRange,
    pub(crate) order: Order,
    pub(crate) wanted: Wanted,
}

/// The part of a range that its reader uses.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub(crate) struct Wanted {
    pub(crate) rows_max: usize,
    pub(crate) has_values: bool,
    pub(crate) fills_cache: bool,
}

impl Wanted {
    pub(crate) const ALL: Self = Self { rows_max: usize::MAX, has_values: true, fills_cache: true };
}

/// The answer to a [`RowQuestion`], of a bounded size.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub enum RowAnswer {
    /// The values of the first keys, and of at least one.
    Values(Vec<Option<Bytes>>),
    /// Keys with their values, and whether the range may have more.
    Rows(Vec<(Bytes, Bytes)>, bool),
    /// The index of an entry.
    Applied(u64),
}

/// The groups whose rows a node reads from others.
#[derive(Clone)]
pub(crate) struct RemoteGroups {
    pub(crate) map: SlotMap,
    pub(crate) groups: BTreeSet<GroupId>,
}

/// The remote part of a view.
pub(crate) struct Remote<'a> {
    groups: Arc<RemoteGroups>,
    rows: Option<&'a dyn RemoteRows>,
    view: RefCell<Option<Box<dyn RemoteView>>>,
}

pub(crate) type OnValue<'f> = &'f mut dyn FnMut(usize, &[u8]) -> Result<(), Error>;
pub(crate) type OnRow<'f> = &'f mut dyn FnMut(&[u8], &[u8]) -> ControlFlow<()>;

impl<'a> Remote<'a> {
    pub(crate) fn new(groups: Arc<RemoteGroups>, rows: Option<&'a dyn RemoteRows>) -> Self {
        Self { groups, rows, view: RefCell::default() }
    }

    /// The group of a row, if it is remote.
    pub(crate) fn group_of(&self, key: &[u8]) -> Option<GroupId> {
        let RemoteGroups { map, groups } = &*self.groups;
        let section = u16::from_be_bytes(*key.first_chunk()?);
        let of_slot = Slot::new(section).map(|slot| map.group_of(slot));
        of_slot.or(GroupId::of_section(section)).filter(|group| groups.contains(group))
    }

    /// The parts of a range in this order, each with its group if that is remote.
    pub(crate) fn split(&self, range: &KeyRange, order: Order) -> Vec<(KeyRange, Option<GroupId>)> {
        let mut bounds = BTreeSet::from([range.from.clone(), range.to.clone()]);
        if range.from.get(..2) != range.to.get(..2) || range.from.len() < 2 {
            let RemoteGroups { map, groups } = &*self.groups;
            let owned = groups.iter().flat_map(|group| map.ranges(*group));
            let all = owned.flat_map(|owned| [owned.from, owned.to]);
            bounds.extend(all.filter(|bound| (&range.from..&range.to).contains(&bound)));
        }
        let part = |(from, to): (&Vec<u8>, &Vec<u8>)| {
            // A bound can be shorter than a section, and then lies just before one.
            let section = [0, 1].map(|at| from.get(at).copied().unwrap_or(0));
            let group = self.group_of(&section).filter(|_| section.as_slice() < to.as_slice());
            (KeyRange { from: from.clone(), to: to.clone() }, group)
        };
        let mut parts: Vec<_> = bounds.iter().zip(bounds.iter().skip(1)).map(part).collect();
        if order == Order::Descending {
            parts.reverse();
        }
        parts
    }

    /// Calls `found` with the index and the value of each remote row that exists.
    pub(crate) fn get_all(&self, keys: &[Vec<u8>], found: OnValue<'_>) -> Result<(), Error> {
        let mut left: BTreeMap<GroupId, VecDeque<usize>> = BTreeMap::new();
        for (index, key) in keys.iter().enumerate() {
            if let Some(group) = self.group_of(key) {
                left.entry(group).or_default().push_back(index);
            }
        }
        while !left.is_empty() {
            let questions = left.iter().map(|(group, indexes)| {
                let first = indexes.iter().take(KEYS_MAX).map(|index| keys[*index].clone());
                (*group, RowQuestion::Keys(first.collect()))
            });
            let mut answers = self.ask(questions.collect())?.into_iter();
            for (group, indexes) in &mut left {
                let values = match answers.next() {
                    Some(RowAnswer::Values(all)) if (1..=indexes.len()).contains(&all.len()) => all,
                    _ => return Err(unreachable(*group, "its answer does not fit the keys")),
                };
                for (index, value) in indexes.drain(..values.len()).zip(values) {
                    value.map_or(Ok(()), |value| found(index, &value))?;
                }
            }
            left.retain(|_, indexes| !indexes.is_empty());
        }
        Ok(())
    }

    /// Calls `row` with the rows of a range of one group, until it breaks.
    pub(crate) fn walk(
        &self,
        group: GroupId,
        mut read: RangeRead,
        row: OnRow<'_>,
    ) -> Result<(), Error> {
        if read.wanted.rows_max == usize::MAX {
            read.wanted.rows_max = FIRST_ROWS_MAX;
        }
        loop {
            let answer = self.ask(vec![(group, RowQuestion::Range(read.clone()))])?.pop();
            let Some(RowAnswer::Rows(rows, is_more)) = answer else {
                return Err(unreachable(group, "its answer does not fit the range"));
            };
            let goes_on = rows.iter().all(|(key, value)| row(key, value).is_continue());
            match (rows.last().filter(|_| goes_on && is_more), read.order) {
                (None, _) => return Ok(()),
                (Some((last, _)), Order::Ascending) => read.range.from = [last, &[0][..]].concat(),
                (Some((last, _)), Order::Descending) => read.range.to = last.to_vec(),
            }
            read.wanted.rows_max = read.wanted.rows_max.saturating_mul(8);
        }
    }

    /// The applied index in the view of a group, if it is remote.
    pub(crate) fn applied(&self, group: GroupId) -> Result<Option<u64>, Error> {
        if !self.groups.groups.contains(&group) {
            return Ok(None);
        }
        match self.ask(vec![(group, RowQuestion::Applied(group))])?.pop() {
            Some(RowAnswer::Applied(index)) => Ok(Some(index)),
            _ => Err(unreachable(group, "its answer is no index")),
        }
    }

    fn ask(&self, questions: Vec<(GroupId, RowQuestion)>) -> Result<Vec<RowAnswer>, Error> {
        match (self.rows, questions.first()) {
            (Some(rows), _) => {
                self.view.borrow_mut().get_or_insert_with(|| rows.view()).ask(questions)
            }
            (None, Some((group, _))) => Err(unreachable(*group, "this node is not connected")),
            (None, None) => Ok(Vec::new()),
        }
    }
}

fn unreachable(group: GroupId, reason: &str) -> Error {
    Error::Unreachable { group, reason: reason.to_owned() }
}
