//! The groups that a store holds: their size, and their removal when they move to other nodes.

use std::ops::ControlFlow;
use std::sync::Arc;

use rocksdb::WriteBatch;

use super::engine::{LOG, META, STATE, family};
use super::remote::{RemoteGroups, RemoteRows};
use super::{Store, View};
use crate::keys::{Meta, log_key, log_key_end};
use crate::row::{FeedSpan, PositionRow};
use crate::{Error, GroupId, SlotMap, StateMeta, codec};

impl Store {
    /// A view of the rows on this disk, also of remote groups. It is for their replicas.
    pub fn own_view(&self) -> View<'_> {
        self.view().without_remote()
    }

    /// Sets the way to remote groups, once.
    pub fn read_remote_with(&self, rows: Box<dyn RemoteRows>) {
        self.inner.remote_rows.get_or_init(|| rows);
    }

    /// Sets whether later views read a group from other nodes.
    pub fn set_remote(&self, group: GroupId, map: &SlotMap, is_remote: bool) {
        // No write would outdate a cached answer any more.
        let _changing = self.changes().begin_all();
        self.replacements().change_remote(|remote| {
            let mut groups = remote.as_ref().map(|known| known.groups.clone()).unwrap_or_default();
            groups.remove(&group);
            groups.extend(is_remote.then_some(group));
            *remote = (!groups.is_empty()).then(|| Arc::new(RemoteGroups { map: *map, groups }));
        });
    }

    /// Whether views read any group from other nodes.
    pub fn has_remote(&self) -> bool {
        let ((), (_, remote)) = self.replacements().during(|| ());
        remote.is_some()
    }

    /// Deletes the state, the log and the snapshots of a group whose replica has stopped. The vote
    /// and the feed stay. `last` is the end of the log.
    pub fn drop_group(
        &self,
        group: GroupId,
        map: &SlotMap,
        last: PositionRow,
    ) -> Result<(), Error> {
        self.remove_snapshots_before(group, u64::MAX)?;
        let (db, mut writes) = (self.db(), WriteBatch::default());
        for range in map.ranges(group) {
            for name in STATE {
                writes.delete_range_cf(family(db, name)?, &range.from, &range.to);
            }
        }
        writes.delete_range_cf(family(db, LOG)?, log_key(group, 0), log_key_end(group));
        let meta = family(db, META)?;
        for fact in
            [Meta::Applied, Meta::Installed, Meta::Membership, Meta::Committed, Meta::Purged]
        {
            writes.delete_cf(meta, fact.key(group));
        }
        writes.put_cf(meta, Meta::Dropped.key(group), codec::encode(&last));
        writes.put_cf(meta, Meta::Copied.key(group), codec::encode(&self.view().feed_span(group)?));
        let _changing = self.changes().begin_all();
        self.write("drop a group", writes, true)
    }

    /// Deletes the positions that the moves of a group have left. A new cluster has other logs.
    pub fn forget_moves(&self, group: GroupId) -> Result<(), Error> {
        let mut writes = WriteBatch::default();
        for fact in [Meta::Dropped, Meta::Copied] {
            writes.delete_cf(family(self.db(), META)?, fact.key(group));
        }
        self.write("forget the moves of a group", writes, false)
    }

    /// Frees the disk space of a dropped group.
    pub fn reclaim(&self, group: GroupId, map: &SlotMap) -> Result<(), Error> {
        self.shrink()?;
        for range in map.ranges(group) {
            for name in STATE {
                let family = family(self.db(), name)?;
                self.db().compact_range_cf(family, Some(&range.from), Some(&range.to));
            }
        }
        Ok(())
    }

    /// The approximate size of a group in the tables. Before it has any, it is that of its rows.
    pub fn group_bytes(&self, group: GroupId, map: &SlotMap) -> Result<u64, Error> {
        let (owned, mut bytes) = (map.ranges(group), 0);
        let ranges = owned.iter().map(|range| rocksdb::Range::new(&range.from, &range.to));
        let ranges: Vec<_> = ranges.collect();
        for name in STATE {
            let sizes = self.db().get_approximate_sizes_cf(family(self.db(), name)?, &ranges);
            bytes += sizes.iter().sum::<u64>();
        }
        if bytes > 0 {
            return Ok(bytes);
        }
        let view = self.own_view();
        owned.iter().try_for_each(|range| view.sweep(range, |_, _| ControlFlow::Continue(())))?;
        Ok(view.spent())
    }
}

impl View<'_> {
    /// The entries of a group whose changes are in this node's feed, or were before a trim.
    ///
    /// A replica writes those after its last snapshot. They count once the copied ones reach them.
    pub fn feed_span(&self, group: GroupId) -> Result<FeedSpan, Error> {
        let index = |fact| -> Result<u64, Error> {
            let position = self.state_meta(group, fact)?;
            position.map_or(Ok(0), |bytes| Ok(codec::decode::<PositionRow>(&bytes)?.index))
        };
        let own =
            FeedSpan { after: index(StateMeta::Installed)?, through: index(StateMeta::Applied)? };
        let Some(copied) = self.state_meta(group, StateMeta::Copied)? else { return Ok(own) };
        let mut span: FeedSpan = codec::decode(&copied)?;
        if span.through >= own.after {
            span.through = span.through.max(own.through);
        }
        Ok(span)
    }
}
