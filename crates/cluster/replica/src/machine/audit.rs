//! The audit log, as rows of the registry.
//!
//! ```text
//! record ─► row in order of time ─┬─► index entry of each customer
//!                                 └─► extent of its class ─► beyond a limit: the oldest are deleted
//! ```
//!
//! - Every command deletes at least as many bytes as it adds, once a class has reached its limit.
//! - The extent has the time of the oldest record, so that no command reads over the many deleted
//!   rows before it.

use std::collections::BTreeMap;
use std::collections::btree_map::Entry;

use acquaint_consensus::At;
use acquaint_profile::{IdentifierId, Timestamp, WorkspaceId};
use acquaint_storage::command::{AuditLimits, AuditRecord, RegistryOutcome};
use acquaint_storage::row::{AuditExtentRow, AuditRow, AuditedCustomerRow};
use acquaint_storage::{AuditClass, Batch, Error, Key, KeyRange, Order, Read, codec};

/// The bytes after which a command deletes no further record. They are more than it can add.
const PRUNED_BYTES_MAX: u64 = 1 << 20;

/// Records in one read. That of a long list is large.
const PAGE_ROWS: usize = 32;

/// Adds records, and deletes the oldest ones beyond the limits.
pub(super) fn record(
    at: At,
    records: Vec<AuditRecord>,
    limits: &AuditLimits,
    batch: &mut Batch<'_>,
) -> Result<RegistryOutcome, Error> {
    let mut logs = BTreeMap::new();
    for record in records {
        let log = match logs.entry((record.workspace, record.class)) {
            Entry::Occupied(open) => open.into_mut(),
            Entry::Vacant(entry) => {
                entry.insert(ClassLog::open(record.workspace, record.class, batch)?)
            }
        };
        log.add(at, record, batch)?;
    }
    close(logs.into_values(), limits, batch)
}

/// Deletes the oldest records of a workspace beyond the limits.
pub(super) fn prune(
    workspace: WorkspaceId,
    limits: &AuditLimits,
    batch: &mut Batch<'_>,
) -> Result<RegistryOutcome, Error> {
    let logs = AuditClass::ALL.map(|class| ClassLog::open(workspace, class, batch));
    let logs: Result<Vec<_>, _> = logs.into_iter().collect();
    close(logs?, limits, batch)
}

/// Removes the reason from a record.
pub(super) fn blank_reason(
    workspace: WorkspaceId,
    class: AuditClass,
    time: Timestamp,
    id: u64,
    batch: &mut Batch<'_>,
) -> Result<(), Error> {
    let mut log = ClassLog::open(workspace, class, batch)?;
    let key = log.key(time, id);
    if let Some(row) = batch.get::<AuditRow>(&key)? {
        let before = key.encode().len() + codec::encode(&row).len();
        let after = batch.put_measured(&key, &AuditRow { reason: String::new(), ..row });
        log.extent.bytes = log.extent.bytes.saturating_sub((before - after) as u64);
        batch.put(&Key::AuditExtent { workspace, class }, &log.extent);
    }
    Ok(())
}

fn close(
    logs: impl IntoIterator<Item = ClassLog>,
    limits: &AuditLimits,
    batch: &mut Batch<'_>,
) -> Result<RegistryOutcome, Error> {
    let mut left = PRUNED_BYTES_MAX;
    for mut log in logs {
        left = left.saturating_sub(log.prune(limits, left, batch)?);
        batch.put(&Key::AuditExtent { workspace: log.workspace, class: log.class }, &log.extent);
    }
    Ok(RegistryOutcome::Done)
}

/// The extent of the records of a class. None if there never was one.
pub fn extent(
    rows: &impl Read,
    workspace: WorkspaceId,
    class: AuditClass,
) -> Result<Option<AuditExtentRow>, Error> {
    rows.get(&Key::AuditExtent { workspace, class })
}

/// The records of one class in one workspace.
struct ClassLog {
    workspace: WorkspaceId,
    class: AuditClass,
    extent: AuditExtentRow,
}

impl ClassLog {
    fn open(workspace: WorkspaceId, class: AuditClass, batch: &Batch<'_>) -> Result<Self, Error> {
        let extent = extent(batch, workspace, class)?.unwrap_or(AuditExtentRow::EMPTY);
        Ok(Self { workspace, class, extent })
    }

    fn key(&self, time: Timestamp, id: u64) -> Key {
        Key::AuditRecord { workspace: self.workspace, class: self.class, time, id }
    }

    fn index_key(&self, customer: IdentifierId, time: Timestamp, id: u64) -> Key {
        let (workspace, class) = (self.workspace, self.class);
        Key::AuditedCustomer { workspace, customer, time, id, class }
    }

    /// Adds a record, or replaces one whose outcome was unknown.
    fn add(&mut self, at: At, record: AuditRecord, batch: &mut Batch<'_>) -> Result<(), Error> {
        let AuditRecord { time, id, row, .. } = record;
        let key = self.key(time, id);
        let sized = |bytes: &[u8]| Ok((codec::decode::<AuditRow>(bytes)?, bytes.len()));
        if let Some((known, bytes)) = batch.get_bytes(&key, sized)? {
            if known.outcome.is_some() {
                return Ok(());
            }
            self.delete(time, id, &known, bytes, batch);
        }
        let row = AuditRow { index: at.index, ..row };
        let indexed = row.indexed();
        for customer in &indexed {
            batch.put(&self.index_key(*customer, time, id), &AuditedCustomerRow);
        }
        let bytes = batch.put_measured(&key, &row) + indexed.len() * AuditRow::INDEX_ENTRY_BYTES;
        self.extent.bytes = self.extent.bytes.saturating_add(bytes as u64);
        self.extent.oldest = self.extent.oldest.min(time);
        Ok(())
    }

    /// Deletes a record, whose row has `value_bytes`. Returns its size.
    fn delete(
        &mut self,
        time: Timestamp,
        id: u64,
        row: &AuditRow,
        value_bytes: usize,
        batch: &mut Batch<'_>,
    ) -> u64 {
        let key = self.key(time, id);
        let indexed = row.indexed();
        for customer in &indexed {
            batch.delete(&self.index_key(*customer, time, id));
        }
        let index_bytes = indexed.len() * AuditRow::INDEX_ENTRY_BYTES;
        let bytes = (key.encode().len() + value_bytes + index_bytes) as u64;
        self.extent.bytes = self.extent.bytes.saturating_sub(bytes);
        batch.delete(&key);
        bytes
    }

    fn exceeds(&self, limits: &AuditLimits) -> bool {
        self.extent.bytes > limits.bytes_max || self.extent.oldest < limits.since
    }

    /// Deletes the oldest records beyond the limits, until `bytes_max` is reached. Returns their
    /// size.
    fn prune(
        &mut self,
        limits: &AuditLimits,
        bytes_max: u64,
        batch: &mut Batch<'_>,
    ) -> Result<u64, Error> {
        let mut pruned = 0;
        while pruned < bytes_max && self.exceeds(limits) {
            let range = KeyRange::audit_records(self.workspace, self.class)
                .starting_at(&self.key(self.extent.oldest, 0));
            let rows = batch.scan_bytes(&range, Order::Ascending, PAGE_ROWS)?;
            if rows.is_empty() {
                let complete_since = self.extent.complete_since;
                self.extent = AuditExtentRow { complete_since, ..AuditExtentRow::EMPTY };
            }
            for (key, value) in rows {
                let Key::AuditRecord { time, id, .. } = Key::decode(&key)? else { continue };
                self.extent.oldest = time;
                if pruned >= bytes_max || !self.exceeds(limits) {
                    break;
                }
                pruned += self.delete(time, id, &codec::decode(&value)?, value.len(), batch);
                let next = Timestamp(time.0.saturating_add(1));
                self.extent.complete_since = self.extent.complete_since.max(Some(next));
            }
        }
        Ok(pruned)
    }
}

#[cfg(test)]
mod tests {
    #![allow(clippy::unwrap_used)]

    use std::collections::BTreeSet;

    use acquaint_storage::{GroupId, SlotMap, Store, StoreOptions};

    use super::*;

    const SHOP: WorkspaceId = WorkspaceId(1);
    const NO_LIMITS: AuditLimits = AuditLimits { since: Timestamp::MIN, bytes_max: u64::MAX };

    fn ada() -> IdentifierId {
        IdentifierId([0xAD; 16])
    }

    fn of(class: AuditClass, time: i64, outcome: Option<&str>) -> AuditRecord {
        let row = AuditRow {
            source: "agent".to_owned(),
            action: "read_profile".to_owned(),
            customers: BTreeSet::from([ada()]),
            outcome: outcome.map(str::to_owned),
            ..AuditRow::default()
        };
        AuditRecord { workspace: SHOP, class, time: Timestamp(time), id: 7, row }
    }

    fn open() -> (tempfile::TempDir, Store) {
        let directory = tempfile::tempdir().unwrap();
        let store = Store::open(&StoreOptions::new(directory.path())).unwrap();
        (directory, store)
    }

    /// Applies the commands, with this number of them in each write of the store.
    fn apply(store: &Store, commands: &[(Vec<AuditRecord>, AuditLimits)], at_once: usize) {
        let mut index = 0;
        for commands in commands.chunks(at_once) {
            let mut batch = store.batch(GroupId::Registry);
            for (records, limits) in commands {
                index += 1;
                let at = At { group: GroupId::Registry, index };
                record(at, records.clone(), limits, &mut batch).unwrap();
            }
            batch.commit().unwrap();
        }
    }

    /// The times of the records, and the number of index entries.
    fn kept(store: &Store, class: AuditClass) -> (Vec<i64>, usize) {
        let view = store.view();
        let range = KeyRange::audit_records(SHOP, class);
        let rows = view.scan::<AuditRow>(&range, Order::Ascending, 100).unwrap();
        let times = rows.into_iter().filter_map(|(key, _)| match key {
            Key::AuditRecord { time, .. } => Some(time.0),
            _ => None,
        });
        let index = KeyRange::audited_customer(SHOP, &ada());
        (times.collect(), view.scan_bytes(&index, Order::Ascending, 100).unwrap().len())
    }

    fn bytes(store: &Store, class: AuditClass) -> u64 {
        extent(&store.view(), SHOP, class).unwrap().unwrap().bytes
    }

    #[test]
    fn a_late_attempt_does_not_hide_the_outcome() {
        let (_directory, store) = open();
        let attempt = || (vec![of(AuditClass::Changes, 10, None)], NO_LIMITS);
        let done = (vec![of(AuditClass::Changes, 10, Some("ok"))], NO_LIMITS);
        apply(&store, &[attempt(), done.clone(), attempt(), done.clone()], 1);
        let key = Key::AuditRecord {
            workspace: SHOP,
            class: AuditClass::Changes,
            time: Timestamp(10),
            id: 7,
        };
        let row = store.view().get::<AuditRow>(&key).unwrap().unwrap();
        assert_eq!((row.outcome.as_deref(), row.index), (Some("ok"), 2));
        assert_eq!(kept(&store, AuditClass::Changes), (vec![10], 1));

        let (_other_directory, other) = open();
        apply(&other, &[done], 1);
        assert_eq!(bytes(&store, AuditClass::Changes), bytes(&other, AuditClass::Changes));
    }

    #[test]
    fn the_oldest_give_way_and_reads_displace_no_change() {
        let (_directory, store) = open();
        let ok = Some("ok");
        apply(&store, &[(vec![of(AuditClass::Lookups, 1, ok)], NO_LIMITS)], 1);
        let one = bytes(&store, AuditClass::Lookups);
        let stored = {
            let (view, mut sum) = (store.view(), 0);
            for range in SlotMap::new(1).ranges(GroupId::Registry) {
                for (key, value) in view.scan_bytes(&range, Order::Ascending, 100).unwrap() {
                    let is_extent = matches!(Key::decode(&key), Ok(Key::AuditExtent { .. }));
                    sum += if is_extent { 0 } else { key.len() + value.len() };
                }
            }
            sum
        };
        assert_eq!(one, stored as u64, "every byte is counted");

        let limits = AuditLimits { since: Timestamp(3), bytes_max: 3 * one };
        let change = (vec![of(AuditClass::Changes, 4, ok)], limits);
        let reads = (2..=9).map(|time| (vec![of(AuditClass::Lookups, time, ok)], limits));
        let commands: Vec<_> = std::iter::once(change).chain(reads).collect();
        apply(&store, &commands, 4);
        assert_eq!(kept(&store, AuditClass::Lookups), (vec![7, 8, 9], 4));
        assert_eq!(kept(&store, AuditClass::Changes).0, [4]);
        assert_eq!(bytes(&store, AuditClass::Lookups), 3 * one);
        let since = |class| extent(&store.view(), SHOP, class).unwrap().unwrap().complete_since;
        assert_eq!(since(AuditClass::Lookups), Some(Timestamp(7)));
        assert_eq!(since(AuditClass::Changes), None);

        // A record that arrives late is not forgotten before the others.
        apply(&store, &[(vec![of(AuditClass::Lookups, 5, ok)], NO_LIMITS)], 1);
        let mut batch = store.batch(GroupId::Registry);
        prune(SHOP, &AuditLimits { since: Timestamp(8), ..NO_LIMITS }, &mut batch).unwrap();
        batch.commit().unwrap();
        assert_eq!(kept(&store, AuditClass::Lookups), (vec![8, 9], 2));
        assert_eq!(kept(&store, AuditClass::Changes).0, <[i64; 0]>::default());
    }

    #[test]
    fn equal_commands_give_equal_rows_however_they_are_written() {
        let commands: Vec<_> = (0..2_000_i64)
            .map(|number| {
                let class = AuditClass::ALL[usize::from(number % 3 == 0)];
                let outcome = (number % 5 > 0).then_some("ok");
                let records = (0..number % 4).map(|late| of(class, number - 7 * late, outcome));
                let limits = AuditLimits { since: Timestamp(number - 500), bytes_max: 40_000 };
                (records.collect::<Vec<_>>(), limits)
            })
            .collect();
        let digests = [1, 7, 2_000].map(|at_once| {
            let (_directory, store) = open();
            apply(&store, &commands, at_once);
            let digest = store.view().digest(GroupId::Registry, &SlotMap::new(1)).unwrap();
            assert!(digest.rows > 100, "{digest:?}");
            digest
        });
        assert_eq!(digests[0], digests[1]);
        assert_eq!(digests[0], digests[2]);
    }
}
