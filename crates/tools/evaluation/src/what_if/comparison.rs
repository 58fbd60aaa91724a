//! The differences of two partitions of the same identifiers: merges, splits, and new owners.
//!
//! - Profiles are compared by the values that name people. An asset has moved only if its owners
//!   did not move with it.
//! - Ids of profiles are not compared: a merge always renames one of two profiles.

use std::collections::{BTreeMap, BTreeSet};

use acquaint_identity::KeyId;

use super::partition::{Ownership, Partition};
use super::report::{MergesReport, MovesReport, SplitsReport};

/// The values of a profile that name people, grouped by their profile in the other partition.
pub(super) type Parts = BTreeMap<KeyId, Vec<KeyId>>;

/// An asset with other owners.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(super) struct Move {
    pub(super) asset: KeyId,
    pub(super) before: Ownership,
    pub(super) after: Ownership,
}

/// The differences.
pub(super) struct Comparison {
    /// New profiles with people of several old ones.
    pub(super) merges: BTreeMap<KeyId, Parts>,
    /// Old profiles with people in several new ones.
    pub(super) splits: BTreeMap<KeyId, Parts>,
    /// In order of vertex.
    pub(super) moves: Vec<Move>,
}

impl Comparison {
    pub(super) fn of(before: &Partition, after: &Partition) -> Self {
        let mut merges: BTreeMap<KeyId, Parts> = BTreeMap::new();
        let mut splits: BTreeMap<KeyId, Parts> = BTreeMap::new();
        let mut moves = Vec::new();
        for vertex in before.vertices() {
            // The rules may differ on which namespaces name people.
            if !before.names_person(vertex) && !after.names_person(vertex) {
                moves.extend(moved(before, after, vertex));
                continue;
            }
            let (old, new) = (before.profile(vertex), after.profile(vertex));
            let part = |parts: &mut BTreeMap<KeyId, Parts>, whole, part| {
                let parts = parts.entry(whole).or_default();
                parts.entry(part).or_default().push(vertex);
            };
            part(&mut merges, new, old);
            part(&mut splits, old, new);
        }
        merges.retain(|_, parts| parts.len() > 1);
        splits.retain(|_, parts| parts.len() > 1);
        Self { merges, splits, moves }
    }

    pub(super) fn merges_report(&self) -> MergesReport {
        let old: BTreeSet<&KeyId> = self.merges.values().flat_map(BTreeMap::keys).collect();
        MergesReport { profiles: self.merges.len() as u64, of: old.len() as u64 }
    }

    pub(super) fn splits_report(&self) -> SplitsReport {
        let new: BTreeSet<&KeyId> = self.splits.values().flat_map(BTreeMap::keys).collect();
        SplitsReport { profiles: self.splits.len() as u64, into: new.len() as u64 }
    }

    pub(super) fn moves_report(&self) -> Vec<MovesReport> {
        let mut counts: BTreeMap<(Ownership, Ownership), u64> = BTreeMap::new();
        for moved in &self.moves {
            *counts.entry((moved.before, moved.after)).or_default() += 1;
        }
        let counts = counts.into_iter();
        counts
            .map(|((before, after), identifiers)| MovesReport { before, after, identifiers })
            .collect()
    }
}

/// The move of an asset: its new owners are not the new profiles of its old owners.
fn moved(before: &Partition, after: &Partition, asset: KeyId) -> Option<Move> {
    let (old, old_owners) = before.owners(asset);
    let (new, new_owners) = after.owners(asset);
    let now = |owners: BTreeSet<KeyId>| -> BTreeSet<KeyId> {
        owners.into_iter().map(|owner| after.profile(owner)).collect()
    };
    let has_moved = old != new || now(old_owners) != now(new_owners);
    has_moved.then_some(Move { asset, before: old, after: new })
}
