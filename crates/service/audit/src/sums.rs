//! Sums up equal reads, and lost records, in one record each.
//!
//! ```text
//! equal reads within a window:  1 2 … 10 ─► a record each
//!                               11 12 …  ─► one record with their count, at the end of the window
//! ```
//!
//! - A page that polls, or a token that repeats its read, therefore does not fill the log.
//! - A sum has no reason. It can be written after an erasure has removed those of its customers.
//! - The memory is limited. Beyond the limits, each read has its own record.

use std::collections::hash_map::Entry;
use std::collections::{BTreeMap, BTreeSet, HashMap};
use std::hash::{BuildHasher, RandomState};
use std::time::{Duration, Instant};

use acquaint_access::Action;
use acquaint_profile::{Timestamp, WorkspaceId};
use acquaint_storage::AuditClass;
use acquaint_storage::command::AuditRecord;
use acquaint_storage::row::{ALL_CUSTOMERS, AuditRow, Repeats};
use rand::RngExt;

use crate::buffer::size;
use crate::recording::OK;

/// The time from the first of equal reads until their sum is written.
const WINDOW: Duration = Duration::from_secs(600);
/// The equal reads in a window that have records of their own.
const SINGLE_READS: u32 = 10;
/// The limit of the open windows.
const WINDOWS_MAX: usize = 65_536;
/// The limit of the size of all sums.
const BYTES_MAX: usize = 8 << 20;

/// The reads of a node that are counted.
#[derive(Default)]
pub(crate) struct Sums {
    /// The windows by a keyed hash of their read.
    windows: HashMap<u64, Window>,
    hasher: RandomState,
    /// The size of the sums in the windows.
    bytes: usize,
    /// The lost records of each workspace, with the time of the last.
    dropped: BTreeMap<WorkspaceId, (Repeats, Timestamp)>,
}

struct Window {
    began: Instant,
    /// The number of reads with records of their own.
    singles: u32,
    sum: Option<Box<AuditRecord>>,
}

impl Sums {
    /// Counts a read. True if a sum has taken it, so that it needs no record.
    pub(crate) fn absorb(&mut self, record: &AuditRecord, now: Instant) -> bool {
        let (hash, is_full) = (self.hash(record), self.windows.len() >= WINDOWS_MAX);
        let window = match self.windows.entry(hash) {
            Entry::Occupied(open) => open.into_mut(),
            Entry::Vacant(_) if is_full => return false,
            Entry::Vacant(entry) => entry.insert(Window { began: now, singles: 0, sum: None }),
        };
        if window.singles < SINGLE_READS {
            window.singles += 1;
            return false;
        }
        if window.sum.is_none() && self.bytes >= BYTES_MAX {
            return false;
        }
        let sum = window.sum.get_or_insert_with(|| {
            let row = AuditRow { reason: String::new(), ..record.row.clone() };
            let sum = AuditRecord { row, ..*record };
            self.bytes += size(&sum);
            Box::new(sum)
        });
        sum.row.repeats.get_or_insert(Repeats { count: 0, since: record.time }).count += 1;
        sum.time = sum.time.max(record.time);
        true
    }

    /// Counts a record that is lost.
    pub(crate) fn note_dropped(&mut self, workspace: WorkspaceId, time: Timestamp) {
        let none = (Repeats { count: 0, since: time }, time);
        let (repeats, last) = self.dropped.entry(workspace).or_insert(none);
        *repeats = Repeats { count: repeats.count + 1, since: repeats.since.min(time) };
        *last = time.max(*last);
    }

    /// Whether nothing is counted.
    pub(crate) fn is_empty(&self) -> bool {
        self.windows.is_empty() && self.dropped.is_empty()
    }

    /// Takes the records of losses, and the sums of the windows that have ended, or of all.
    pub(crate) fn release(&mut self, now: Instant, all: bool) -> Vec<AuditRecord> {
        let mut records = Vec::new();
        self.windows.retain(|_, window| {
            let has_ended = now.duration_since(window.began) >= WINDOW;
            records.extend(window.sum.take_if(|_| all || has_ended).map(|sum| *sum));
            !has_ended
        });
        self.bytes -= records.iter().map(size).sum::<usize>();
        let dropped = std::mem::take(&mut self.dropped).into_iter();
        records.extend(dropped.map(|(workspace, (count, last))| loss(workspace, count, last)));
        records
    }

    fn hash(&self, record: &AuditRecord) -> u64 {
        let row = &record.row;
        // A customer could otherwise fill the log by giving another reason for each read.
        let reason = (record.class != AuditClass::Customers).then_some(&row.reason);
        let request = (record.workspace, &row.source, &row.surface, &row.action, &row.object);
        let answer = (&row.customers, &row.shown, row.is_incomplete, &row.outcome);
        self.hasher.hash_one((request, reason, answer))
    }
}

/// The record of lost records. Any customer can have been in them.
fn loss(workspace: WorkspaceId, repeats: Repeats, time: Timestamp) -> AuditRecord {
    let row = AuditRow {
        action: Action::DropRecords.as_str().to_owned(),
        customers: BTreeSet::from([ALL_CUSTOMERS]),
        outcome: Some(OK.to_owned()),
        repeats: Some(repeats),
        ..AuditRow::default()
    };
    AuditRecord { workspace, class: AuditClass::Exports, time, id: rand::rng().random(), row }
}

#[cfg(test)]
mod tests {
    use super::*;

    fn read(class: AuditClass, time: i64, reason: &str) -> AuditRecord {
        let row = AuditRow { reason: reason.to_owned(), ..AuditRow::default() };
        AuditRecord { workspace: WorkspaceId(1), class, time: Timestamp(time), id: 0, row }
    }

    #[test]
    fn a_poll_has_ten_records_and_a_sum_in_each_window() {
        let (mut sums, now) = (Sums::default(), Instant::now());
        let polls = (0..100).map(|time| read(AuditClass::Lists, time, "ticket 7"));
        assert_eq!(polls.filter(|record| !sums.absorb(record, now)).count(), 10);
        assert!(!sums.absorb(&read(AuditClass::Lists, 100, "ticket 8"), now));
        assert!(sums.release(now, false).is_empty());

        let records = sums.release(now + WINDOW, false);
        let [sum] = &records[..] else { panic!("{records:?}") };
        assert_eq!(sum.row.repeats, Some(Repeats { count: 90, since: Timestamp(10) }));
        assert_eq!((sum.time, sum.row.reason.as_str()), (Timestamp(99), ""));
        assert!(sums.is_empty() && sums.bytes == 0);
    }

    #[test]
    fn the_reasons_of_a_customer_do_not_make_reads_differ() {
        let (mut sums, now) = (Sums::default(), Instant::now());
        let reads = (0..100).map(|time| read(AuditClass::Customers, time, &time.to_string()));
        assert_eq!(reads.filter(|record| !sums.absorb(record, now)).count(), 10);
    }

    #[test]
    fn lost_records_have_a_record_with_their_number_and_period() {
        let mut sums = Sums::default();
        for time in [5, 3, 9] {
            sums.note_dropped(WorkspaceId(1), Timestamp(time));
        }
        let records = sums.release(Instant::now(), false);
        let [loss] = &records[..] else { panic!("{records:?}") };
        assert_eq!((loss.row.action.as_str(), loss.time), ("drop_records", Timestamp(9)));
        assert_eq!(loss.row.repeats, Some(Repeats { count: 3, since: Timestamp(3) }));
    }
}
