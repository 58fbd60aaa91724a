//! Records the transitions of a workspace: the differences between local rows and standings.
//!
//! - A recorder that is new, or whose command has failed, compares all customers once. It first
//!   waits until its rows include all that the last transitions did, so it takes none of them back.
//! - Nothing is recorded from rows that follow an unconfirmed jump of the clock.
//! - Transitions and standings are one command, which names the last transitions before it.

use std::collections::BTreeSet;
use std::sync::Arc;

use acquaint_api::Position;
use acquaint_customer_view::ReadContext;
use acquaint_error::Error;
use acquaint_experience_rows::HasExperience;
use acquaint_experience_rows::customers::Rows;
use acquaint_feed::FeedCursor;
use acquaint_identity::IdentifierId;
use acquaint_priority::Priority;
use acquaint_profile::{Timestamp, WorkspaceId};
use acquaint_replica::{Clock, last_transitions};
use acquaint_storage::command::{RegistryCommand, RegistryOutcome};
use acquaint_storage::row::{CustomerTransitions, TransitionsRow};
use acquaint_storage::{DerivedStore, Key, KeyRange, Order, View};

use crate::Segments;
use crate::evaluator::differences::Differences;
use crate::profile_id::stored;

/// The customers that one step of a full comparison adds.
const SWEEP_CUSTOMERS: usize = 1_024;
/// The standings and ids after which a command ends. Each has less than 32 bytes.
const COMMAND_ENTRIES: usize = 8_192;
/// The transitions after which a row ends. A page of the feed has whole rows.
const ROW_TRANSITIONS: usize = 100;

/// The state of the leader of a workspace.
#[derive(Default)]
pub(crate) struct Recorder {
    /// The number of the last transitions. None until it has taken over.
    number: Option<u64>,
    is_swept: bool,
    /// The last customer of the full comparison.
    swept: Option<IdentifierId>,
    waiting: BTreeSet<IdentifierId>,
    /// The ids that wait for the next step of the evaluation.
    later: BTreeSet<IdentifierId>,
}

impl Recorder {
    /// Adds evaluated customers.
    pub(crate) fn add(&mut self, ids: BTreeSet<IdentifierId>) {
        if self.number.is_some() {
            self.waiting.extend(ids);
        }
    }

    /// Whether it has compared all customers.
    pub(crate) fn is_current(&self) -> bool {
        self.number.is_some() && self.is_swept
    }

    /// Records their transitions. Returns whether a full comparison continues.
    pub(crate) async fn record(
        &mut self,
        segments: &Arc<Segments>,
        store: &Arc<DerivedStore>,
        workspace: WorkspaceId,
        cursor: &FeedCursor,
    ) -> Result<bool, Error> {
        let mut cursor = Some(cursor.clone());
        while cursor.is_some() || !self.waiting.is_empty() {
            // Every early return leaves a new recorder.
            let (mut own, store, cursor) = (std::mem::take(self), Arc::clone(store), cursor.take());
            let read = move |segments: &Arc<Segments>| {
                let rows = Rows { view: store.view(), workspace };
                let known = segments.local.workspace(workspace)?;
                let context = ReadContext::for_derived_data(&segments.local, &known)?;
                if let Some(cursor) = cursor {
                    own.take_over(segments, &rows, &context.view, &cursor)?;
                    own.sweep(&rows, &context.view)?;
                    own.waiting.append(&mut own.later);
                }
                own.command(segments, &rows, &context).map(|command| (own, command))
            };
            let next = segments.local.run_at(Priority::Background, segments, read);
            let (own, command) = next.await??;
            if let Some((command, rows)) = command {
                if segments.local.register(command).await? != RegistryOutcome::Done {
                    return Ok(false);
                }
                segments.count_transitions(workspace, &rows);
            }
            *self = own;
        }
        Ok(self.number.is_some() && !self.is_swept)
    }

    fn take_over(
        &mut self,
        segments: &Segments,
        rows: &Rows<'_>,
        view: &View<'_>,
        cursor: &FeedCursor,
    ) -> Result<(), Error> {
        let (number, last) = last_transitions(rows.workspace, view)?.unzip();
        let number = number.unwrap_or(0);
        if self.number == Some(number) {
            return Ok(());
        }
        // In this order: a clock that returns meanwhile must not find the rows right.
        let (is_provisional, now) = (segments.local.clock().is_provisional(), segments.now());
        let progress = rows.progress()?;
        let is_of_now = !is_provisional
            && !progress.is_ahead_of(now)
            && progress.timer.is_none_or(|timer| now.0 - timer.0 <= Clock::TOLERANCE_MS);
        // A leader with a fast clock must not stop its successors until its time has come.
        let reachable =
            |time: Timestamp| if time.0 - now.0 > Clock::TOLERANCE_MS { now } else { time };
        let is_included = last.is_none_or(|last| {
            let position = last.position.parse::<Position>().ok();
            let position = position.filter(|position| position.origin == segments.local.origin());
            position.is_none_or(|position| cursor.covers(&position.groups))
                && progress.revision >= last.revision
                && !progress.is_due(reachable(last.time))
        });
        *self = Self {
            number: (is_included && is_of_now && !progress.is_stale).then_some(number),
            ..Self::default()
        };
        Ok(())
    }

    /// Adds the next ids that have a row or standings.
    fn sweep(&mut self, rows: &Rows<'_>, view: &View<'_>) -> Result<(), Error> {
        if self.number.is_none() || self.is_swept {
            return Ok(());
        }
        let mut ids = BTreeSet::new();
        rows.customers(self.swept, |id, _| Ok(ids.insert(id) && ids.len() < SWEEP_CUSTOMERS))?;
        let mut range = KeyRange::standings(rows.workspace);
        if let Some(last) = self.swept {
            range =
                range.after(&Key::Standings { workspace: rows.workspace, profile: stored(last) });
        }
        for key in view.scan_keys(&range, Order::Ascending, SWEEP_CUSTOMERS)? {
            if let Key::Standings { profile, .. } = Key::decode(&key)? {
                ids.insert(IdentifierId(profile.0));
            }
        }
        self.swept = ids.iter().nth(SWEEP_CUSTOMERS - 1).copied();
        self.is_swept = self.swept.is_none();
        self.waiting.extend(ids.into_iter().take(SWEEP_CUSTOMERS));
        Ok(())
    }

    /// The command for the first waiting customers, if any of them differs, and its transitions.
    fn command(
        &mut self,
        segments: &Segments,
        local: &Rows<'_>,
        context: &ReadContext<'_>,
    ) -> Result<Option<(RegistryCommand, Vec<TransitionsRow>)>, Error> {
        let Some(after) = self.number.filter(|_| !self.waiting.is_empty()) else { return Ok(None) };
        let (workspace, time) = (local.workspace, segments.now());
        let mut differences = Differences::new(segments, context, local, time)?;
        while differences.entries < COMMAND_ENTRIES
            && let Some(id) = self.waiting.pop_first()
        {
            differences.add(id)?;
        }
        self.later.append(&mut differences.later);
        let standings = differences.changed();
        if standings.is_empty() {
            return Ok(None);
        }
        let end = segments.local.replica().feed.end(&context.view)?;
        let (position, revision) =
            (segments.position_of(&end).to_string(), context.workspace.experience().row.evaluated);
        let empty = TransitionsRow { time, revision, position, customers: Vec::new() };
        let rows = in_rows(differences.customers, &empty);
        self.number = Some(after + rows.len() as u64);
        let command =
            RegistryCommand::RecordTransitions { workspace, after, rows: rows.clone(), standings };
        Ok(Some((command, rows)))
    }
}

/// Divides transitions into rows like this one.
fn in_rows(customers: Vec<CustomerTransitions>, empty: &TransitionsRow) -> Vec<TransitionsRow> {
    let (mut rows, mut in_row) = (Vec::<TransitionsRow>::new(), 0);
    for customer in customers {
        let count = customer.transitions.len();
        match rows.last_mut().filter(|_| in_row < ROW_TRANSITIONS) {
            Some(row) => row.customers.push(customer),
            None => {
                in_row = 0;
                rows.push(TransitionsRow { customers: vec![customer], ..empty.clone() });
            }
        }
        in_row += count;
    }
    rows
}
