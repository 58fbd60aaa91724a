//! The derived work of one command, and the reasons for it.
//!
//! - A task names one derived value to compute again. [`invalidate`] says which change of a row
//!   causes which tasks.
//! - The worklist is a set: a task that is added twice runs once.
//! - A change of a profile is reported with the first cause that touched it.

pub(crate) mod invalidate;
pub(crate) mod neighbours;

use std::collections::BTreeMap;

use crate::model::{Cause, KeyId, PendingRow, RowKey, RowPrefix, RowValue, Stage, StrandId};
use crate::store::graph::Graph;

/// A task: its stage, and the id of the vertex, strand or source to work on.
pub(crate) type Task = (Stage, KeyId);

/// The open tasks of one command.
pub(crate) struct Worklist {
    /// Tasks in order of stage. A task on a strand has a row, and so has one that was begun.
    tasks: BTreeMap<Task, Option<Box<PendingRow>>>,
    /// Resumed tasks that were removed. Their pending rows are still there.
    obsolete: Vec<Task>,
    causes: Vec<Cause>,
    /// Vertices whose profile may have changed, each with the index of its first cause.
    touched: BTreeMap<KeyId, usize>,
    /// Vertices whose profiles can read differently, even if they keep their members.
    reported: Vec<KeyId>,
}

impl Worklist {
    pub(crate) fn new(cause: Cause) -> Self {
        Self {
            tasks: BTreeMap::new(),
            obsolete: Vec::new(),
            causes: vec![cause],
            touched: BTreeMap::new(),
            reported: Vec::new(),
        }
    }

    /// Sets the cause of everything that is touched from now on.
    pub(crate) fn set_cause(&mut self, cause: Cause) {
        self.causes.push(cause);
    }

    /// Adds a task on a vertex. A scan that an earlier step began starts again, since the rows
    /// before its position may have changed.
    pub(crate) fn add(&mut self, stage: Stage, vertex: KeyId) {
        let row = self.tasks.entry((stage, vertex)).or_default();
        if let Some(row) = row {
            row.after = None;
        }
    }

    /// Adds the task of attributing a strand.
    pub(crate) fn add_strand(&mut self, anchor: KeyId, strand: StrandId) {
        let row = PendingRow { anchor: Some(anchor), ..PendingRow::default() };
        self.tasks.insert((Stage::STRAND, KeyId(strand.0)), Some(Box::new(row)));
    }

    /// Whether a task on one of the vertices is open.
    pub(crate) fn contains(&self, stage: Stage, vertex: KeyId) -> bool {
        self.tasks.contains_key(&(stage, vertex))
    }

    /// Adds a task that continues where an earlier run stopped, unless it was added again since.
    pub(crate) fn resume(&mut self, task: Task, row: PendingRow) {
        self.tasks.entry(task).or_insert_with(|| Some(Box::new(row)));
    }

    /// Removes a task whose result another task has produced already.
    pub(crate) fn remove(&mut self, stage: Stage, vertex: KeyId) {
        if let Some(Some(_)) = self.tasks.remove(&(stage, vertex)) {
            self.obsolete.push((stage, vertex));
        }
    }

    /// Takes the resumed tasks that were removed, so that their pending rows can be deleted.
    pub(crate) fn take_obsolete(&mut self) -> Vec<Task> {
        std::mem::take(&mut self.obsolete)
    }

    /// Takes the next task, in order of stage.
    pub(crate) fn next(&mut self) -> Option<(Task, PendingRow)> {
        let (task, row) = self.tasks.pop_first()?;
        Some((task, row.map_or_else(PendingRow::default, |row| *row)))
    }

    /// Records that the profile of a vertex may have changed.
    pub(crate) fn touch(&mut self, vertex: KeyId) {
        let cause = self.causes.len() - 1;
        self.touched.entry(vertex).or_insert(cause);
    }

    /// Takes the vertices whose profile may have changed, each with the index of its cause.
    pub(crate) fn take_touched(&mut self) -> BTreeMap<KeyId, usize> {
        std::mem::take(&mut self.touched)
    }

    /// Records that the profile of a vertex can read differently, even if it keeps its members.
    pub(crate) fn report(&mut self, vertex: KeyId) {
        self.reported.push(vertex);
    }

    /// Takes these vertices.
    pub(crate) fn take_reported(&mut self) -> Vec<KeyId> {
        std::mem::take(&mut self.reported)
    }

    pub(crate) fn cause(&self, index: usize) -> Cause {
        self.causes[index]
    }
}

/// Updates the stored number of pending tasks, which lookups read instead of a range. Zero has no
/// row. Returns the number.
pub(crate) fn count_pending<E>(graph: &mut Graph<'_, E>) -> Result<u64, E> {
    let before = graph.pending_before()?;
    let mut rows = before;
    for (key, is_there) in graph.writes_of(&RowPrefix::Pending) {
        match (graph.before(&key)?.is_some(), is_there) {
            (false, true) => rows += 1,
            (true, false) => rows = rows.saturating_sub(1),
            _ => {}
        }
    }
    match rows {
        rows if rows == before => {}
        0 => graph.delete(RowKey::PendingCount)?,
        rows => graph.put(RowKey::PendingCount, RowValue::PendingCount(rows))?,
    }
    Ok(rows)
}
