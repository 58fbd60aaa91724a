//! A changing set of records, which finds the candidates for one person.

use std::collections::{BTreeMap, HashMap};
use std::sync::Arc;

use acquaint_identity::NameRules;
use smallvec::SmallVec;

use crate::blocking::{CLASSES, keys};
use crate::comparison::Comparison;
use crate::frequencies::Frequencies;
use crate::{Field, Model, Record, Score};

/// The limit of the postings that one search reads, those of the rarest keys first.
const POSTINGS_MAX: usize = 100_000;
/// The limit of the records that one search compares.
const COMPARED_MAX: usize = 200;

/// Records by an id. Nothing remains of a removed one.
#[derive(Debug)]
pub struct People<Id> {
    slots: BTreeMap<Id, u32>,
    records: Vec<Option<(Id, Arc<Record>)>>,
    free: Vec<u32>,
    /// The slots with each key, in order.
    postings: HashMap<u32, SmallVec<u32, 4>>,
    terms: Frequencies,
}

impl<Id> Default for People<Id> {
    fn default() -> Self {
        let (slots, records, free, postings, terms) = Default::default();
        Self { slots, records, free, postings, terms }
    }
}

fn all_keys(record: &Record) -> impl Iterator<Item = u32> {
    CLASSES.into_iter().flat_map(|class| keys(record, class))
}

impl<Id: Copy + Ord> People<Id> {
    /// The number of records.
    pub fn count(&self) -> usize {
        self.slots.len()
    }

    /// The number of records with a field.
    pub fn count_with(&self, field: Field) -> u32 {
        self.terms.total(field)
    }

    /// The record with an id.
    pub fn get(&self, id: Id) -> Option<&Arc<Record>> {
        self.records[*self.slots.get(&id)? as usize].as_ref().map(|(_, record)| record)
    }

    /// All records, in the order of their ids.
    pub fn iter(&self) -> impl Iterator<Item = &(Id, Arc<Record>)> {
        self.slots.values().filter_map(|slot| self.records[*slot as usize].as_ref())
    }

    /// Adds, replaces or removes a record. Returns whether that is a change.
    pub fn set(&mut self, id: Id, record: Option<Record>) -> bool {
        if self.get(id).map(Arc::as_ref) == record.as_ref() {
            return false;
        }
        self.remove(id);
        let Some(record) = record else { return true };
        let slot = self.free.pop().unwrap_or_else(|| {
            self.records.push(None);
            self.records.len() as u32 - 1
        });
        for key in all_keys(&record) {
            let slots = self.postings.entry(key).or_default();
            slots.insert(slots.partition_point(|other| *other < slot), slot);
        }
        self.terms.count(&record, 1);
        self.slots.insert(id, slot);
        self.records[slot as usize] = Some((id, Arc::new(record)));
        true
    }

    fn remove(&mut self, id: Id) {
        let Some(slot) = self.slots.remove(&id) else { return };
        let Some((_, record)) = self.records[slot as usize].take() else { return };
        self.free.push(slot);
        self.terms.count(&record, -1);
        for key in all_keys(&record) {
            let slots = self.postings.entry(key).or_default();
            if let Ok(at) = slots.binary_search(&slot) {
                slots.remove(at);
            }
            if slots.is_empty() {
                self.postings.remove(&key);
            }
        }
    }

    /// The score of two of the records.
    pub fn score(&self, model: &Model, [a, b]: [&Record; 2], names: &NameRules) -> Score {
        model.score(&model.observe(&Comparison::of(a, b, names), &self.terms, 2))
    }

    /// The score of a record from outside, and one of the records.
    pub fn score_query(&self, model: &Model, [a, b]: [&Record; 2], names: &NameRules) -> Score {
        model.for_query().score(&model.observe(&Comparison::of(a, b, names), &self.terms, 1))
    }

    /// The records that share the rarest keys with a record from outside, the most likely first.
    pub fn find(&self, model: &Model, query: &Record, names: &NameRules) -> Vec<(Id, Score)> {
        let mut lists: Vec<_> = all_keys(query).filter_map(|key| self.postings.get(&key)).collect();
        lists.sort_by_key(|slots| slots.len());
        let mut hits: Vec<(u32, u32)> = Vec::new();
        for slots in lists {
            let rarity = (2 * self.count() / slots.len()).max(1).ilog2();
            hits.extend(slots.iter().take(POSTINGS_MAX - hits.len()).map(|slot| (*slot, rarity)));
        }
        // The stable sort merges the lists, which are in order.
        hits.sort_by_key(|(slot, _)| *slot);
        let sums = hits.chunk_by(|a, b| a.0 == b.0);
        let mut sums: Vec<(u32, u32)> =
            sums.map(|own| (own.iter().map(|hit| hit.1).sum(), own[0].0)).collect();
        if sums.len() > COMPARED_MAX {
            sums.select_nth_unstable_by(COMPARED_MAX, |a, b| b.cmp(a));
            sums.truncate(COMPARED_MAX);
        }
        let records = sums.iter().filter_map(|(_, slot)| self.records[*slot as usize].as_ref());
        let mut found: Vec<_> = records
            .map(|(id, record)| (*id, self.score_query(model, [query, record], names)))
            .collect();
        found.sort_by(|a, b| b.1.weight().total_cmp(&a.1.weight()).then(a.0.cmp(&b.0)));
        found
    }
}
