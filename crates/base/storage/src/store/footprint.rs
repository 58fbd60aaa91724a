//! Footprints of reads: the rows from which an answer was computed, and whether they have changed
//! since.
//!
//! A cached answer must be dropped when one of its rows changes. A view can record the rows that
//! are read through it; the store remembers the last change of each row and compares.
//!
//! ```text
//! reader   clock = 7 ─► view ─► reads rows a, b ─► footprint { 7, [a, b] }
//! writer   marks b as being written ─► the write is visible ─► clock = 8, b changed at 8
//! reader   footprint holds?  a: unchanged since 7   b: being written, or changed at 8  ─► no
//! ```
//!
//! - If a footprint holds, a view taken now would read the same rows. No visible write is missed:
//!   its rows are marked before the write and have a later time after it.
//! - Rows share [`CELLS`] cells by their hash, so another row can invalidate a footprint. This
//!   costs an extra read.
//! - Only rows that are read often are tracked: cached rows, the identity graph and the rows of
//!   anchors. A read of any other row leaves no footprint.
//! - All rows of an anchor, a vertex or a thing share one cell, so a range of them has a footprint,
//!   which a new row in it ends. Other ranges have none.

use std::cell::RefCell;
use std::sync::Arc;
use std::sync::atomic::{AtomicU64, Ordering};

use xxhash_rust::xxh3::xxh3_64;

use super::place::{KIND_AT, TABLE_AT, owner_of, owner_of_range, thing_of};
use crate::KeyRange;
use crate::keys::{is_table_of_every_command, kind};

/// The number of cells that track changes, with eight bytes each. A power of two.
const CELLS: usize = 1 << 20;
/// The initial capacity of a footprint, sufficient for most lookups.
const CELLS_USUAL: usize = 32;
/// The bits of a cell that count active writes. The other bits are the time of the last change.
const WRITERS_BITS: u32 = 20;
const WRITERS_MASK: u64 = (1 << WRITERS_BITS) - 1;

/// The rows read for an answer, and the time of the read. Cheap to clone.
#[derive(Clone, Debug)]
pub struct Footprint {
    at: u64,
    cells: Arc<[u32]>,
}

/// The times at which rows changed, on a clock that counts writes.
pub(crate) struct Changes {
    clock: AtomicU64,
    cells: Box<[AtomicU64]>,
    /// The last change that affected all rows.
    all: AtomicU64,
}

/// Marks rows as being written. When this is dropped they count as changed, even if the write
/// failed.
pub(crate) struct Changing<'a> {
    changes: &'a Changes,
    cells: Vec<u32>,
    all: bool,
}

/// The rows read through a view.
pub(crate) struct Reads {
    at: u64,
    /// `None` after a read that leaves no footprint.
    cells: RefCell<Option<Vec<u32>>>,
}

impl Footprint {
    /// Whether a write ended between the start of the other read and the start of this one.
    pub fn is_later_than(&self, other: &Self) -> bool {
        self.at > other.at
    }
}

impl Changes {
    pub(crate) fn new() -> Self {
        Self {
            clock: AtomicU64::new(0),
            cells: (0..CELLS).map(|_| AtomicU64::new(0)).collect(),
            all: AtomicU64::new(0),
        }
    }

    /// Marks the rows with these keys as being written. Call this before the write becomes visible,
    /// and drop the result afterwards.
    pub(crate) fn begin<'k>(&self, keys: impl Iterator<Item = &'k [u8]>) -> Changing<'_> {
        let mut cells: Vec<u32> = keys.filter_map(cell).collect();
        cells.sort_unstable();
        cells.dedup();
        for cell in &cells {
            self.cells[*cell as usize].fetch_add(1, Ordering::SeqCst);
        }
        Changing { changes: self, cells, all: false }
    }

    /// Marks every row as being written.
    pub(crate) fn begin_all(&self) -> Changing<'_> {
        self.all.fetch_add(1, Ordering::SeqCst);
        Changing { changes: self, cells: Vec::new(), all: true }
    }

    /// The present time. A reader takes it before its view.
    pub(crate) fn now(&self) -> u64 {
        self.clock.load(Ordering::SeqCst)
    }

    /// Starts recording reads. Call this before taking the view.
    pub(crate) fn record(&self) -> Reads {
        Reads { at: self.now(), cells: RefCell::new(Some(Vec::new())) }
    }

    /// Whether a view taken now would read the same rows.
    pub(crate) fn holds(&self, footprint: &Footprint) -> bool {
        self.is_unchanged(&self.all, footprint.at)
            && footprint.cells.iter().all(|cell| self.is_cell_unchanged(*cell, footprint.at))
    }

    /// Whether the row in this cell is neither being written, nor was written after a time.
    pub(crate) fn is_row_unchanged(&self, cell: u32, since: u64) -> bool {
        self.is_unchanged(&self.all, since) && self.is_cell_unchanged(cell, since)
    }

    fn is_cell_unchanged(&self, cell: u32, since: u64) -> bool {
        self.is_unchanged(&self.cells[cell as usize], since)
    }

    fn is_unchanged(&self, cell: &AtomicU64, since: u64) -> bool {
        let state = cell.load(Ordering::SeqCst);
        state & WRITERS_MASK == 0 && state >> WRITERS_BITS <= since
    }
}

impl Drop for Changing<'_> {
    fn drop(&mut self) {
        if self.all || !self.cells.is_empty() {
            self.end();
        }
    }
}

impl Changing<'_> {
    /// Ends the write, and returns the time of the change.
    pub(crate) fn end(&mut self) -> u64 {
        let now = self.changes.clock.fetch_add(1, Ordering::SeqCst) + 1;
        let changed = |cell: &AtomicU64| {
            let ended = |state: u64| {
                let last = (state >> WRITERS_BITS).max(now);
                Some(last << WRITERS_BITS | (state & WRITERS_MASK).saturating_sub(1))
            };
            // The closure always returns a value, so the update always succeeds.
            let _ = cell.try_update(Ordering::SeqCst, Ordering::SeqCst, ended);
        };
        self.cells.drain(..).for_each(|cell| changed(&self.changes.cells[cell as usize]));
        if std::mem::take(&mut self.all) {
            changed(&self.changes.all);
        }
        now
    }
}

impl Reads {
    /// Notes a read of rows whose changes this node does not see.
    pub(crate) fn untracked(&self) {
        self.cells.take();
    }

    /// Records the read of a row.
    pub(crate) fn row(&self, key: &[u8]) {
        self.add(cell(key));
    }

    fn add(&self, cell: Option<u32>) {
        let mut cells = self.cells.borrow_mut();
        match cell {
            Some(cell) => cells.iter_mut().for_each(|cells| cells.push(cell)),
            None => *cells = None,
        }
    }

    /// Whether the view of these reads has the same rows as the one with this footprint. If so, the
    /// rows count as read.
    ///
    /// Rows read from a later view may be newer than this one.
    pub(crate) fn reuse(&self, changes: &Changes, footprint: &Footprint) -> bool {
        let holds = footprint.at <= self.at && changes.holds(footprint);
        if holds && let Some(cells) = &mut *self.cells.borrow_mut() {
            cells.extend_from_slice(&footprint.cells);
        }
        holds
    }

    /// Records the read of a range.
    pub(crate) fn range(&self, range: &KeyRange) {
        let thing = || thing_of(&range.from).filter(|thing| range.is_within(thing.len()));
        let of_owner = owner_of_range(range).map(|owner| cell_by_hash(&owner));
        self.add(of_owner.or_else(|| thing().map(cell_by_hash)));
    }

    /// Forgets all reads, except for the rows of `footprint`.
    pub(crate) fn restart(&self, footprint: &Footprint) {
        let mut cells = Vec::with_capacity(CELLS_USUAL);
        cells.extend_from_slice(&footprint.cells);
        *self.cells.borrow_mut() = Some(cells);
    }

    pub(crate) fn footprint(&self) -> Option<Footprint> {
        let mut cells = self.cells.borrow_mut();
        let cells = cells.as_mut()?;
        cells.sort_unstable();
        cells.dedup();
        Some(Footprint { at: self.at, cells: cells.as_slice().into() })
    }
}

/// The cell of a row, if the row is tracked.
pub(super) fn cell(key: &[u8]) -> Option<u32> {
    if let Some(owner) = owner_of(key) {
        return Some(cell_by_hash(&owner));
    }
    if let Some(thing) = thing_of(key) {
        return Some(cell_by_hash(thing));
    }
    let is_tracked = key.get(KIND_AT) == Some(&kind::IDENTITY) || is_of_every_command(key);
    is_tracked.then(|| cell_by_hash(key))
}

/// Whether a row is one of the few that every command reads. The length tells a kind from one of
/// another section with the same letter.
pub(super) fn is_of_every_command(key: &[u8]) -> bool {
    match key.get(KIND_AT..).unwrap_or_default() {
        [kind::STORED_BYTES | kind::ALIASES, _, _, _, _]
        | [kind::WATERMARK, _, _]
        | [kind::REFOLDS] => true,
        // Each proposal asks for the version of commands.
        [kind::SETTING, name @ ..] => name == b"commands",
        [kind::IDENTITY, ..] => key.get(TABLE_AT).is_some_and(is_table_of_every_command),
        _ => false,
    }
}

pub(super) fn cell_by_hash(bytes: &[u8]) -> u32 {
    (xxh3_64(bytes) as usize & (CELLS - 1)) as u32
}

#[cfg(test)]
mod tests {
    use super::*;

    const ROLLUP: &[u8] = b"\x00\x07r of the first anchor ";
    const OTHER: &[u8] = b"\x00\x07r of the other anchor ";

    fn read(changes: &Changes, keys: &[&[u8]]) -> Option<Footprint> {
        let reads = changes.record();
        keys.iter().for_each(|key| reads.row(key));
        reads.footprint()
    }

    #[test]
    fn a_footprint_holds_until_one_of_its_rows_is_written() {
        let changes = Changes::new();
        let both = read(&changes, &[ROLLUP, OTHER]).expect("rollups leave a footprint");
        let other = read(&changes, &[OTHER]).expect("rollups leave a footprint");
        assert!(changes.holds(&both));

        let changing = changes.begin([ROLLUP].into_iter());
        assert!(!changes.holds(&both), "a write under way can be read at any moment");
        let during = read(&changes, &[ROLLUP]).expect("rollups leave a footprint");
        drop(changing);
        assert!(!changes.holds(&both));
        assert!(!changes.holds(&during), "it may have been read before the write");
        assert!(changes.holds(&other));
        assert!(changes.holds(&read(&changes, &[ROLLUP]).expect("rollups leave a footprint")));
    }

    #[test]
    fn writes_of_one_row_that_overlap_are_all_waited_for() {
        let changes = Changes::new();
        let first = changes.begin([ROLLUP].into_iter());
        let second = changes.begin([ROLLUP, ROLLUP].into_iter());
        drop(first);
        let between = read(&changes, &[ROLLUP]).expect("rollups leave a footprint");
        assert!(!changes.holds(&between));
        drop(second);
        assert!(!changes.holds(&between));
        assert!(changes.holds(&read(&changes, &[ROLLUP]).expect("rollups leave a footprint")));
    }

    #[test]
    fn what_changes_all_rows_ends_every_footprint() {
        let changes = Changes::new();
        let footprint = read(&changes, &[]).expect("nothing leaves a footprint, too");
        drop(changes.begin_all());
        assert!(!changes.holds(&footprint));
    }

    #[test]
    fn other_rows_and_ranges_leave_no_footprint() {
        let changes = Changes::new();
        assert!(read(&changes, &[ROLLUP, b"\x30\x00t a setting"]).is_none());
        let reads = changes.record();
        reads.range(&KeyRange::outbox(crate::GroupId::Anchors(0)));
        reads.row(ROLLUP);
        assert!(reads.footprint().is_none());
    }
}
