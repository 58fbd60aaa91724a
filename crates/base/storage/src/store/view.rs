//! A consistent view of the rows.

use std::{
    cell::{Cell, RefCell},
    ops::ControlFlow,
    sync::Arc,
};

use acquaint_identity::{KeyId, Outline, Vertex};
use acquaint_profile::rollup::Fields;
use acquaint_profile::{IdentifierId, WorkspaceId};
use rocksdb::ReadOptions;

use super::{
    Footprint, Order, Read, ReadBudget, RowBytes, Store,
    engine::{META, family},
    footprint::Reads,
    read_budget::Meter,
    reader::Reader,
    remote::{OnRow, OnValue, RangeRead, Remote, Wanted},
    replacement::Replaced,
};
use crate::row::Head;
use crate::{
    Anchor, Error, GroupId, Key, KeyRange, PartitionId, StateMeta,
    codec::{self, Body, Stored},
    keys::Meta,
    row::PositionRow,
};

/// The bytes that a head or a vertex counts against a budget if only a small part of it is kept.
const PASSED_BYTES: usize = 128;

/// A consistent view of all rows at one time. Hold it for one request only: RocksDB cannot free the
/// space of old rows while a view can see them.
///
/// Reads fail with [`Error::Replacing`] if the rows belong to a group whose state a snapshot was
/// replacing when the view was taken. A read of a remote group blocks until another node answers.
pub struct View<'a> {
    store: &'a Store,
    rows: Reader<'a>,
    /// The groups of which it has only a part.
    replaced: Replaced,
    /// `None` if every group is on this node.
    remote: Option<Remote<'a>>,
    /// The rows read through this view, if they are recorded.
    reads: Option<Reads>,
    meter: Meter,
    /// The head that was decoded last. Most readers ask one anchor several questions in a row.
    last_head: RefCell<Option<(Anchor, Arc<Head>)>>,
}

impl<'a> View<'a> {
    pub(crate) fn new(store: &'a Store) -> Self {
        let at = store.changes().now();
        let (snapshot, (replaced, remote)) = store.replacements().during(|| store.db().snapshot());
        let rows = Reader::new(store.records(), Some((snapshot, at)));
        let remote = remote.map(|groups| Remote::new(groups, store.remote_rows()));
        let (meter, last_head) = Default::default();
        Self { store, rows, replaced, remote, reads: None, meter, last_head }
    }

    pub(crate) fn without_remote(self) -> Self {
        Self { remote: None, ..self }
    }

    /// A view that records which rows are read through it.
    pub(crate) fn recording(store: &'a Store) -> Self {
        // Recording begins before the view is taken, so that no write between them is missed.
        let reads = Some(store.changes().record());
        Self { reads, ..Self::new(store) }
    }

    /// Whether other nodes answer for some groups. The local feed can lag behind their rows.
    pub fn has_remote_groups(&self) -> bool {
        self.remote.is_some()
    }

    /// Limits all later reads through this view.
    pub fn limit(&mut self, budget: ReadBudget) {
        self.rows.set_memory_only(budget.memory_only);
        self.meter = Meter::new(budget);
    }

    /// Counts bytes that were not read through this view, such as cached rows or a response.
    pub fn spend(&self, bytes: usize) -> Result<(), Error> {
        self.meter.spend(bytes)
    }

    /// Returns bytes to the budget, after their rows have been dropped.
    pub fn refund(&self, bytes: u64) {
        self.meter.refund(bytes);
    }

    /// Decodes a value that was just read and will soon be dropped.
    pub(crate) fn glance<T: Stored>(&self, value: &[u8]) -> Result<T, Error> {
        self.pass(value);
        codec::decode(value)
    }

    /// Refunds a value that was just read and is not kept, except for the time of its read.
    pub(crate) fn pass(&self, value: &[u8]) {
        self.refund(value.len().saturating_sub(PASSED_BYTES) as u64);
    }

    /// The bytes that are counted so far.
    pub fn spent(&self) -> u64 {
        self.meter.spent()
    }

    /// The footprint of all reads. `None` if the view records none, or after a read without one.
    pub fn footprint(&self) -> Option<Footprint> {
        self.reads.as_ref()?.footprint()
    }

    /// Starts a new footprint with the rows of `with`, and forgets all other reads.
    pub fn begin_footprint(&self, with: &Footprint) {
        // It is not read again, so it would be missing in the new footprint.
        self.last_head.take();
        if let Some(reads) = &self.reads {
            reads.restart(with);
        }
    }

    /// Whether this view has the same rows as the one with this footprint, so that an answer made
    /// from them can be reused. If so, the rows count as read. Always false without recording.
    pub fn reuse(&self, footprint: &Footprint) -> bool {
        let reads = self.reads.as_ref();
        reads.is_some_and(|reads| reads.reuse(self.store.changes(), footprint))
    }

    /// The encoded rows, for a reader that decodes one at a time.
    pub fn multi_get_encoded(&self, keys: &[Key]) -> Result<Vec<Option<Vec<u8>>>, Error> {
        self.multi_get_bytes(keys, |bytes| Ok(bytes.to_vec()))
    }

    /// Whether each row exists, in the order of the keys.
    pub fn multi_contains(&self, keys: &[Key]) -> Result<Vec<bool>, Error> {
        let rows = self.multi_get_bytes(keys, |_| Ok(()))?;
        Ok(rows.into_iter().map(|row| row.is_some()).collect())
    }

    /// Calls `read` with the bytes of each row.
    pub fn multi_get_bytes<T>(
        &self,
        keys: &[Key],
        read: impl Fn(&[u8]) -> Result<T, Error>,
    ) -> Result<Vec<Option<T>>, Error> {
        let bytes: Vec<Vec<u8>> = keys.iter().map(Key::encode).collect();
        let mut rows: Vec<Option<T>> = keys.iter().map(|_| None).collect();
        self.get_all(&bytes, &mut |index, row| {
            rows[index] = self.counted(Some(row), &read)?;
            Ok(())
        })?;
        Ok(rows)
    }

    /// Calls `found` with the index and the value of each row that exists.
    fn get_all(&self, keys: &[Vec<u8>], found: OnValue<'_>) -> Result<(), Error> {
        if let Some(remote) = &self.remote
            && keys.iter().any(|key| self.is_remote(key))
        {
            self.begin_remote()?;
            remote.get_all(keys, found)?;
            let own = keys.iter().cloned().enumerate().filter(|(_, key)| !self.is_remote(key));
            let (indexes, own): (Vec<_>, Vec<_>) = own.unzip();
            return self.get_all(&own, &mut |index, row| found(indexes[index], row));
        }
        keys.iter().try_for_each(|key| self.replaced.check_key(key))?;
        if let Some(reads) = &self.reads {
            keys.iter().for_each(|key| reads.row(key));
        }
        self.meter.spend(0)?;
        self.rows.get_all(keys, found)
    }

    /// Reads a row on this node.
    pub(super) fn get_own<T>(
        &self,
        key: &[u8],
        read: impl FnOnce(&[u8]) -> Result<T, Error>,
    ) -> Result<Option<T>, Error> {
        self.replaced.check_key(key)?;
        if let Some(reads) = &self.reads {
            reads.row(key);
        }
        self.rows.get(key, |row| self.counted(row, read))
    }

    fn is_remote(&self, key: &[u8]) -> bool {
        self.remote.as_ref().is_some_and(|remote| remote.group_of(key).is_some())
    }

    fn begin_remote(&self) -> Result<(), Error> {
        self.reads.iter().for_each(Reads::untracked);
        self.meter.check_wait()
    }

    /// Counts a row against the budget, and calls `read` with it.
    fn counted<T>(
        &self,
        row: Option<&[u8]>,
        read: impl FnOnce(&[u8]) -> Result<T, Error>,
    ) -> Result<Option<T>, Error> {
        self.meter.spend(row.map_or(0, <[u8]>::len))?;
        row.map(read).transpose()
    }

    /// Calls `row` with the bytes of each key and value in a range, until it breaks.
    pub fn for_each(
        &self,
        range: &KeyRange,
        order: Order,
        mut row: impl FnMut(&[u8], &[u8]) -> ControlFlow<()>,
    ) -> Result<(), Error> {
        self.read_range(range, order, Wanted::ALL, &mut row)
    }

    /// Like [`View::for_each`] for all interactions of an anchor, in ascending order. A few of them
    /// stay in the cache of rows until the anchor changes.
    pub fn history(
        &self,
        workspace: WorkspaceId,
        anchor: &IdentifierId,
        mut row: impl FnMut(&[u8], &[u8]) -> ControlFlow<()>,
    ) -> Result<(), Error> {
        let range = KeyRange::interactions_between(workspace, anchor, None, None);
        if self.is_remote(&range.from) {
            return self.for_each(&range, Order::Ascending, row);
        }
        self.begin_own(&range)?;
        let mut counted = Ok(());
        self.rows.walk_history(&range, &mut |key, value| {
            counted = self.meter.spend(key.len() + value.len());
            if counted.is_ok() { row(key, value) } else { ControlFlow::Break(()) }
        })?;
        counted
    }

    /// Like [`View::for_each`], in ascending order and past the block cache. A read of a whole
    /// group would replace the rows in it that lookups use.
    pub fn sweep(
        &self,
        range: &KeyRange,
        mut row: impl FnMut(&[u8], &[u8]) -> ControlFlow<()>,
    ) -> Result<(), Error> {
        self.read_range(
            range,
            Order::Ascending,
            Wanted { fills_cache: false, ..Wanted::ALL },
            &mut row,
        )
    }

    /// Reads a range, and counts the wanted bytes against the budget.
    pub(super) fn read_range(
        &self,
        range: &KeyRange,
        order: Order,
        wanted: Wanted,
        row: OnRow<'_>,
    ) -> Result<(), Error> {
        if range.is_empty() {
            return Ok(());
        }
        let (mut counted, is_ended) = (Ok(()), Cell::new(false));
        let mut row = |key: &[u8], value: &[u8]| {
            counted = self.meter.spend(key.len() + if wanted.has_values { value.len() } else { 0 });
            is_ended.set(counted.is_err() || row(key, value).is_break());
            if is_ended.get() { ControlFlow::Break(()) } else { ControlFlow::Continue(()) }
        };
        let Some(remote) = &self.remote else {
            self.walk_own(range, order, wanted, &mut row)?;
            return counted;
        };
        for (range, group) in remote.split(range, order) {
            match group {
                _ if is_ended.get() => break,
                None => self.walk_own(&range, order, wanted, &mut row)?,
                Some(group) => {
                    self.begin_remote()?;
                    remote.walk(group, RangeRead { range, order, wanted }, &mut row)?;
                }
            }
        }
        counted
    }

    fn walk_own(
        &self,
        range: &KeyRange,
        order: Order,
        wanted: Wanted,
        row: OnRow<'_>,
    ) -> Result<(), Error> {
        self.begin_own(range)?;
        self.rows.walk(range, order, wanted.fills_cache, row)
    }

    /// Checks and records the read of a range on this node.
    fn begin_own(&self, range: &KeyRange) -> Result<(), Error> {
        self.replaced.check_range(range)?;
        if let Some(reads) = &self.reads {
            reads.range(range);
        }
        Ok(())
    }

    /// The keys of up to `limit` rows of a range. Their values count as unread.
    pub fn scan_keys(
        &self,
        range: &KeyRange,
        order: Order,
        limit: usize,
    ) -> Result<Vec<Vec<u8>>, Error> {
        let wanted = Wanted { rows_max: limit, has_values: false, ..Wanted::ALL };
        self.first_rows(range, order, wanted, |key, _| key.to_vec())
    }

    /// The results of `read` for as many rows of a range as are wanted.
    fn first_rows<T>(
        &self,
        range: &KeyRange,
        order: Order,
        wanted: Wanted,
        read: impl Fn(&[u8], &[u8]) -> T,
    ) -> Result<Vec<T>, Error> {
        let mut rows = Vec::new();
        if wanted.rows_max > 0 {
            self.read_range(range, order, wanted, &mut |key, value| {
                rows.push(read(key, value));
                if rows.len() < wanted.rows_max {
                    ControlFlow::Continue(())
                } else {
                    ControlFlow::Break(())
                }
            })?;
        }
        Ok(rows)
    }

    /// The last entry of a group that the rows of this view include, or 0.
    pub fn applied(&self, group: GroupId) -> Result<u64, Error> {
        if let Some(remote) = &self.remote
            && let Some(index) = remote.applied(group)?
        {
            return Ok(index);
        }
        let position = self.state_meta(group, StateMeta::Applied)?;
        position.map_or(Ok(0), |bytes| Ok(codec::decode::<PositionRow>(&bytes)?.index))
    }

    /// Metadata of a group's state in this view.
    pub fn state_meta(&self, group: GroupId, fact: StateMeta) -> Result<Option<Vec<u8>>, Error> {
        let key = Meta::from(fact).key(group);
        let (db, options) = (self.store.db(), self.rows.in_snapshot(ReadOptions::default()));
        let found = db.get_cf_opt(family(db, META)?, key, &options);
        found.map_err(self.store.read_error("read the state of a group"))
    }
}

impl Read for View<'_> {
    fn get_bytes<T>(
        &self,
        key: &Key,
        read: impl FnOnce(&[u8]) -> Result<T, Error>,
    ) -> Result<Option<T>, Error> {
        let encoded = key.encode();
        if self.is_remote(&encoded) {
            let row = self.multi_get_encoded(std::slice::from_ref(key))?.pop().flatten();
            return row.as_deref().map(read).transpose();
        }
        self.get_own(&encoded, read)
    }

    fn multi_get<T: Stored>(&self, keys: &[Key]) -> Result<Vec<Option<T>>, Error> {
        self.multi_get_bytes(keys, codec::decode)
    }

    fn scan_keys(
        &self,
        range: &KeyRange,
        order: Order,
        limit: usize,
    ) -> Result<Vec<Vec<u8>>, Error> {
        View::scan_keys(self, range, order, limit)
    }

    fn scan_records<T: Stored>(
        &self,
        range: &KeyRange,
        limit: usize,
    ) -> Result<Vec<(Key, T)>, Error> {
        let wanted = Wanted { rows_max: limit, ..Wanted::ALL };
        let read = |key: &[u8], value: &[u8]| Ok((Key::decode(key)?, self.glance(value)?));
        self.first_rows(range, Order::Ascending, wanted, read)?.into_iter().collect()
    }

    fn outline(&self, partition: PartitionId, vertex: KeyId) -> Result<Option<Arc<Vertex>>, Error> {
        self.get_bytes(&partition.vertex_key(vertex), |bytes| {
            let mut body = Body::of::<Vertex>(bytes)?;
            let outline: Outline = body.next()?;
            self.refund(body.bytes_left() as u64);
            Ok(Arc::new(outline.into()))
        })
    }

    fn head(&self, anchor: Anchor) -> Result<Arc<Head>, Error> {
        if let Some((_, head)) = self.last_head.borrow().as_ref().filter(|last| last.0 == anchor) {
            return Ok(Arc::clone(head));
        }
        let head = self.get_bytes(&anchor.head_key(), |bytes| self.glance(bytes))?;
        let head = head.map_or_else(Head::empty, Arc::new);
        self.last_head.replace(Some((anchor, Arc::clone(&head))));
        Ok(head)
    }

    fn scan_bytes(
        &self,
        range: &KeyRange,
        order: Order,
        limit: usize,
    ) -> Result<Vec<RowBytes>, Error> {
        let wanted = Wanted { rows_max: limit, ..Wanted::ALL };
        self.first_rows(range, order, wanted, |key, value| (key.to_vec(), value.to_vec()))
    }
}
