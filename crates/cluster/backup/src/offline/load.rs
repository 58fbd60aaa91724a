//! Loads the groups of a backup that a node needs, and applies their archived entries.
//!
//! Entries apply only to a whole group. A group of which the node keeps only some slots is
//! therefore loaded in a pass of its own, and the other slots are deleted before the next one.

use std::cmp::Ordering;
use std::collections::BTreeMap;
use std::collections::btree_map::Entry;
use std::ops::Range;

use acquaint_storage::{GroupId, KeyRange, SlotMap, Store};
use bytes::Bytes;
use futures::{Stream, StreamExt};
use tokio::runtime::Handle;

use super::new_cluster::NewCluster;
use super::{Offline, anchors_groups, overlapping};
use crate::archive::objects::{Base, Entries, Point, Rows};
use crate::{Archive, Error};

pub(super) const OTHER_BASE: &str = "an earlier base, if there is one, can be chosen with --base";

/// The objects with the rows and entries of a restore.
#[derive(Clone, Copy)]
pub(super) struct Source<'a> {
    pub(super) archive: &'a Archive,
    pub(super) base: &'a Base,
    pub(super) points: &'a [Point],
}

/// Groups of the backup that are loaded together.
#[derive(Default)]
struct Pass {
    groups: Vec<GroupId>,
    /// Their keys, with the pages of the base that have them.
    ranges: Vec<(KeyRange, Range<u32>)>,
    /// The new groups that get some of their slots, and are on other nodes.
    unwanted: Vec<GroupId>,
}

/// The advice after the loss of an object that follows this point.
pub(super) fn still_restorable(base: &Base, reached: Option<&Point>) -> String {
    match reached.filter(|point| point.number >= base.point.number) {
        Some(point) => format!("--at {} restores what came before it", point.time),
        None => format!("only a time before {} can be restored, with --at", base.point.time),
    }
}

/// The items of a stream, on a thread that may block.
pub(super) fn blocking<T>(mut stream: impl Stream<Item = T> + Unpin) -> impl Iterator<Item = T> {
    std::iter::from_fn(move || Handle::current().block_on(stream.next()))
}

/// The first pass has all groups that stay whole, and so the registry and identity.
fn passes(old: SlotMap, cluster: &NewCluster) -> Vec<Pass> {
    let groups = [GroupId::Registry].into_iter().chain(old.identities()).collect();
    let (mut passes, held) = (vec![Pass { groups, ..Pass::default() }], cluster.held());
    for group in anchors_groups(old) {
        let (wanted, unwanted): (Vec<_>, Vec<_>) = overlapping(old, group, cluster.slot_map)
            .into_iter()
            .partition(|new| held.contains(new));
        if unwanted.is_empty() {
            passes[0].groups.push(group);
        } else if !wanted.is_empty() {
            passes.push(Pass { groups: vec![group], ranges: Vec::new(), unwanted });
        }
    }
    passes
}

impl Source<'_> {
    /// Fills an empty store. The loaded anchors groups are aligned with the facts, and are the
    /// current ones of the result.
    pub(super) fn load(
        self,
        store: &Store,
        cluster: &NewCluster,
        mut progress: impl FnMut(u64, u64),
    ) -> Result<Offline, Error> {
        let (old, new) = (self.base.slot_map, cluster.slot_map);
        let mut passes = passes(old, cluster);
        self.find_pages(&mut passes).map_err(|error| error.advised(OTHER_BASE))?;
        let ranges = passes.iter().flat_map(|pass| &pass.ranges);
        let rows: u64 = ranges.map(|(_, pages)| pages.len() as u64).sum();
        let entries: u64 = self.points.iter().map(|point| u64::from(point.pages)).sum();
        let (mut done, all) = (0, rows + entries * passes.len() as u64);
        let mut count = || {
            done += 1;
            progress(done, all);
        };
        let mut applied = self.base.indexes.clone();
        for pass in &passes {
            self.load_rows(store, pass, &mut count).map_err(|error| error.advised(OTHER_BASE))?;
            let mut offline = Offline::new(store.clone(), old, applied)?;
            offline.current.retain(|group| pass.groups.contains(group));
            self.for_entries(&pass.groups, &mut count, |group, entries| {
                offline.replay(group, entries)?;
                Ok::<_, Error>(offline.applied.at(group))
            })?;
            offline.align_revocations()?;
            if new.anchors_groups != old.anchors_groups {
                offline.finish_refolds()?;
            }
            for &group in &pass.unwanted {
                // The own rows under this number still belong to an old group.
                let mut slots = new.ranges(group);
                slots.retain(|range| *range != KeyRange::own_rows(group));
                slots.iter().try_for_each(|range| store.delete_rows(range))?;
                store.reclaim(group, &new)?;
            }
            applied = offline.applied;
        }
        let mut offline = Offline::new(store.clone(), old, applied)?;
        offline.current.retain(|group| passes.iter().any(|pass| pass.groups.contains(group)));
        Ok(offline)
    }

    fn find_pages(self, passes: &mut [Pass]) -> Result<(), Error> {
        let (map, mut first_keys) = (self.base.slot_map, BTreeMap::new());
        for Pass { groups, ranges, .. } in passes {
            if groups.len() == map.groups().len() {
                ranges.push((KeyRange::replicated(), 0..self.base.pages));
                continue;
            }
            for range in groups.iter().flat_map(|group| map.ranges(*group)) {
                let mut first_page = |place: Ordering| {
                    first_where(self.base.pages, |page| {
                        let key = self.first_key(page, &mut first_keys)?;
                        Ok(key.is_none_or(|key| range.place_of(&key) >= place))
                    })
                };
                let pages =
                    first_page(Ordering::Equal)?.saturating_sub(1)..first_page(Ordering::Greater)?;
                ranges.push((range, pages));
            }
        }
        Ok(())
    }

    fn first_key(
        self,
        page: u32,
        known: &mut BTreeMap<u32, Option<Vec<u8>>>,
    ) -> Result<Option<Vec<u8>>, Error> {
        if let Entry::Vacant(unknown) = known.entry(page) {
            let name = self.archive.rows_name(self.base.point.number, page);
            let Rows(rows) = Handle::current().block_on(self.archive.target.get::<Rows>(name))?;
            unknown.insert(rows.first().map(|(key, _)| key.to_vec()));
        }
        Ok(known[&page].clone())
    }

    fn load_rows(self, store: &Store, pass: &Pass, count: &mut impl FnMut()) -> Result<(), Error> {
        for (range, pages) in &pass.ranges {
            let names =
                pages.clone().map(|page| self.archive.rows_name(self.base.point.number, page));
            let within = |Rows(mut rows): Rows| -> Vec<(Bytes, Bytes)> {
                rows.retain(|(key, _)| range.place_of(key).is_eq());
                rows
            };
            let pages = blocking(self.archive.read::<Rows>(names)).inspect(|_| count());
            store.load_rows(pages.map(|page| page.map(within)))?;
        }
        Ok(())
    }

    /// The pages of the base, in the order of their keys.
    pub(super) fn rows(self) -> impl Iterator<Item = Result<Vec<(Bytes, Bytes)>, Error>> {
        let Self { archive, base, .. } = self;
        let names = (0..base.pages).map(move |page| archive.rows_name(base.point.number, page));
        let pages = blocking(archive.read::<Rows>(names));
        pages.map(|page| page.map(|rows| rows.0).map_err(|error| error.advised(OTHER_BASE)))
    }

    /// Calls `take` with consecutive entries of these groups. It returns the index that the group
    /// has reached.
    pub(super) fn for_entries<E: From<Error>>(
        self,
        groups: &[GroupId],
        count: &mut impl FnMut(),
        mut take: impl FnMut(GroupId, &[Bytes]) -> Result<u64, E>,
    ) -> Result<(), E> {
        let Self { archive, base, points } = self;
        let names = points
            .iter()
            .flat_map(|point| (0..point.pages).map(|page| archive.entries_name(point, page)));
        let (mut pages, mut reached) = (blocking(archive.read::<Entries>(names)), None);
        let mut indexes = base.indexes.clone();
        for point in points {
            for page in pages.by_ref().take(point.pages as usize) {
                let page = page.map_err(|error| error.advised(&still_restorable(base, reached)))?;
                for (group, entries) in page.0.iter().filter(|(group, _)| groups.contains(group)) {
                    indexes.set(*group, take(*group, entries)?);
                }
                count();
            }
            if groups.iter().any(|group| indexes.at(*group) < point.indexes.at(*group)) {
                let name = archive.point_name(point.number);
                let reason = "log entries before it are missing";
                return Err(Error::Damaged { name, reason }.into());
            }
            reached = Some(point);
        }
        Ok(())
    }
}

/// The first number below `end` from which on a condition holds, or `end`.
fn first_where(
    mut end: u32,
    mut holds: impl FnMut(u32) -> Result<bool, Error>,
) -> Result<u32, Error> {
    let mut start = 0;
    while start < end {
        let middle = start.midpoint(end);
        if holds(middle)? {
            end = middle;
        } else {
            start = middle + 1;
        }
    }
    Ok(start)
}
