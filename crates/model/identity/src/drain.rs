//! Runs the tasks of a command in the order of their stages, until none is left or its budget is
//! used up.
//!
//! - The caps of the rules bound every task. Only scans over the strands of one vertex are long,
//!   and these continue where they stopped.
//! - The remaining tasks are stored as pending rows, and later steps run them. New evidence does
//!   not wait for them.

use crate::intake::{evidence_counts, sources};
use crate::model::{
    Effects, KeyId, LAYER_MAX, PendingRow, RowKey, RowPrefix, RowValue, SourceId, Stage, StrandId,
};
use crate::ownership::{attribution, owner};
use crate::people::{co_occurrence, mailbox, repair, staff};
use crate::query::{extent, profile_changes};
use crate::store::graph::Graph;
use crate::worklist::{self, Task, Worklist};

/// The number of pending tasks that one step loads.
const STEP_TASKS_MAX: usize = 1_024;

/// Loads pending tasks into the worklist.
pub(crate) fn resume<E>(graph: &Graph<'_, E>, work: &mut Worklist) -> Result<(), E> {
    for (key, value) in graph.scan(&RowPrefix::Pending, None, STEP_TASKS_MAX)? {
        if let (RowKey::Pending { of, stage }, RowValue::Pending(row)) = (key, value) {
            work.resume((stage, KeyId(of)), *row);
        }
    }
    Ok(())
}

/// Runs tasks until none is left or the budget is used up, and stores the others as pending rows.
pub(crate) fn drain<E>(graph: &mut Graph<'_, E>, work: &mut Worklist) -> Result<(), E> {
    let was_pending = graph.pending_before()? > 0;
    let read_max = graph.read().saturating_add(graph.rules.work_max);
    while graph.read() < read_max {
        let Some((task, row)) = work.next() else {
            break;
        };
        let rest = run(graph, task, row, work)?;
        // Otherwise each vertex of a repaired region would have the region repaired again.
        for task in work.take_obsolete() {
            graph.delete(pending_key(task))?;
        }
        match rest {
            None if was_pending => graph.delete(pending_key(task))?,
            None => {}
            Some(rest) if rest.attempts > row.attempts => graph.put(pending_key(task), rest)?,
            Some(rest) => work.resume(task, rest),
        }
    }
    while let Some((task, row)) = work.next() {
        graph.put(pending_key(task), row)?;
    }
    Ok(())
}

fn pending_key((stage, of): Task) -> RowKey {
    RowKey::Pending { of: of.0, stage }
}

/// Runs a task. Returns the row from which it continues, if it is not finished.
fn run<E>(
    graph: &mut Graph<'_, E>,
    (stage, vertex): Task,
    row: PendingRow,
    work: &mut Worklist,
) -> Result<Option<PendingRow>, E> {
    if let Some((layer, is_ownership)) = stage.layer() {
        debug_assert!(layer <= LAYER_MAX);
        if is_ownership {
            owner::assign_owner(graph, vertex, work)?;
            return Ok(None);
        }
        return repair_region(graph, vertex, row, work);
    }
    let after = match stage {
        Stage::SOURCE => sources::apply_revocation(graph, SourceId(vertex.0), row.after, work)?,
        Stage::AUTHORITY => evidence_counts::review(graph, vertex, row.after, work)?,
        Stage::STRANDS => attribution::attribute_all(graph, vertex, row.after, work)?,
        Stage::PEOPLE => return repair_region(graph, vertex, row, work),
        Stage::STAFF => staff::classify(graph, vertex, work).map(|()| None)?,
        Stage::MAILBOX => mailbox::classify(graph, vertex, work).map(|()| None)?,
        Stage::CO_OCCURRENCE => co_occurrence::recount(graph, vertex, work).map(|()| None)?,
        Stage::SHARED_ASSETS => {
            owner::enqueue_dependents(graph, vertex, false, work).map(|()| None)?
        }
        Stage::ALL_ASSETS => owner::enqueue_dependents(graph, vertex, true, work).map(|()| None)?,
        Stage::STRAND if let Some(anchor) = row.anchor => {
            attribution::attribute(graph, anchor, StrandId(vertex.0), work).map(|()| None)?
        }
        _ => None,
    };
    Ok(after.map(|after| PendingRow { after: Some(after), ..row }))
}

/// Repairs a region. One that is too large is postponed, and read with twice the limit the next
/// time.
fn repair_region<E>(
    graph: &mut Graph<'_, E>,
    vertex: KeyId,
    row: PendingRow,
    work: &mut Worklist,
) -> Result<Option<PendingRow>, E> {
    if repair::repair(graph, vertex, row.attempts, work)? {
        return Ok(None);
    }
    Ok(Some(PendingRow { attempts: row.attempts.saturating_add(1), ..row }))
}

/// Runs the tasks of a command, and collects the rows to write and the profiles that changed.
pub(crate) fn finish<E>(mut graph: Graph<'_, E>, mut work: Worklist) -> Result<Effects, E> {
    drain(&mut graph, &mut work)?;
    let changes = profile_changes::changes(&mut graph, &mut work)?;
    let mut members = extent::refresh(&mut graph)?;
    for vertex in work.take_reported() {
        for root in profile_changes::roots(&mut graph, vertex)? {
            members.extend(graph.profile(root)?.map(|profile| profile.canonical));
        }
    }
    members.sort_unstable();
    members.dedup();
    let pending = worklist::count_pending(&mut graph)? > 0;
    Ok(Effects { changes, members, pending, ..graph.finish()? })
}
