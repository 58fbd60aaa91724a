//! Records the transitions of a workspace: the differences between local rows and standings.
//!
//! - A recorder that is new, or whose command has failed, compares all customers once. It first
//!   waits until its rows include all that the last transitions did, so it takes none of them back.
//! - Transitions and standings are one command, which names the last transitions before it.

use std::collections::BTreeSet;
use std::sync::Arc;

use acquaint_api::Position;
use acquaint_error::Error;
use acquaint_feed::FeedCursor;
use acquaint_identity::IdentifierId;
use acquaint_profile::{Timestamp, WorkspaceId};
use acquaint_replica::last_transitions;
use acquaint_storage::command::{RegistryCommand, RegistryOutcome};
use acquaint_storage::row::{
    CustomerTransitions, ExperienceRow, MembershipCause, SegmentRow, Standing, StandingsRow,
    Transition, TransitionsRow,
};
use acquaint_storage::{DerivedStore, Key, KeyRange, Order, Read, View};

use crate::Segments;
use crate::rows::{CustomerRow, Rows};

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
}

impl Recorder {
    /// Adds evaluated customers.
    pub(crate) fn add(&mut self, ids: BTreeSet<IdentifierId>) {
        if self.number.is_some() {
            self.waiting.extend(ids);
        }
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
            let next = segments.local.run_blocking(segments, move |segments| {
                let rows = Rows { view: store.view(), workspace };
                let view = segments.local.store().view();
                if let Some(cursor) = cursor {
                    own.take_over(segments, &rows, &view, &cursor)?;
                    own.sweep(&rows, &view)?;
                }
                own.command(segments, &rows, &view).map(|command| (own, command))
            });
            let (own, command) = next.await??;
            if let Some(command) = command {
                if segments.local.register(command.clone()).await? != RegistryOutcome::Done {
                    return Ok(false);
                }
                segments.count_transitions(&command);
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
        let progress = rows.progress()?;
        let is_included = last.is_none_or(|last| {
            let position = last.position.parse::<Position>().ok();
            let position = position.filter(|position| position.origin == segments.local.origin());
            position.is_none_or(|position| cursor.covers(&position.groups))
                && progress.revision >= last.revision
                && !progress.is_due(last.time)
        });
        *self = Self {
            number: (is_included && !progress.is_stale).then_some(number),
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

    /// The command for the first waiting customers, if any of them differs.
    fn command(
        &mut self,
        segments: &Segments,
        local: &Rows<'_>,
        view: &View<'_>,
    ) -> Result<Option<RegistryCommand>, Error> {
        let Some(after) = self.number.filter(|_| !self.waiting.is_empty()) else { return Ok(None) };
        let (workspace, time) = (local.workspace, segments.now());
        let experience = Arc::clone(&segments.local.workspace(workspace)?.experience);
        let position = segments.position_of(&segments.local.replica().feed.end(view)?).to_string();
        let revision = experience.row.evaluated;
        let empty = TransitionsRow { time, revision, position, customers: Vec::new() };
        let (mut rows, mut standings) = (Vec::<TransitionsRow>::new(), Vec::new());
        let (mut entries, mut in_row) = (0, 0);
        while entries < COMMAND_ENTRIES
            && let Some(id) = self.waiting.pop_first()
        {
            let (row, before) = (local.customer(id)?, standings_of(view, workspace, id)?);
            let mut previous = row.as_ref().map(|row| row.previous.clone()).unwrap_or_default();
            let earlier = previous.iter().map(|id| standings_of(view, workspace, *id));
            let earlier = earlier.collect::<Result<Vec<_>, _>>()?;
            let (now, transitions) =
                compare(&experience.row, row.as_ref(), &before, &earlier, time);
            if now == before {
                continue;
            }
            entries += 1 + now.0.len() + transitions.len() + previous.len();
            standings.push((stored(id), now));
            if transitions.is_empty() {
                continue;
            }
            if !transitions.iter().any(|one| is_of_identity(one.cause)) {
                previous.clear();
            }
            let (count, previous) = (transitions.len(), previous.into_iter().map(stored).collect());
            let customer = CustomerTransitions { profile: stored(id), previous, transitions };
            match rows.last_mut().filter(|_| in_row < ROW_TRANSITIONS) {
                Some(row) => row.customers.push(customer),
                None => {
                    in_row = 0;
                    rows.push(TransitionsRow { customers: vec![customer], ..empty.clone() });
                }
            }
            in_row += count;
        }
        self.number = Some(after + rows.len() as u64);
        Ok((entries > 0).then_some(RegistryCommand::RecordTransitions {
            workspace,
            after,
            rows,
            standings,
        }))
    }
}

pub(crate) fn is_of_identity(cause: MembershipCause) -> bool {
    matches!(cause, MembershipCause::Identity | MembershipCause::Succession)
}

pub(crate) fn stored(id: IdentifierId) -> acquaint_profile::IdentifierId {
    acquaint_profile::IdentifierId(id.0)
}

pub(crate) fn standings_of(
    view: &View<'_>,
    workspace: WorkspaceId,
    id: IdentifierId,
) -> Result<StandingsRow, Error> {
    Ok(view.get(&Key::Standings { workspace, profile: stored(id) })?.unwrap_or_default())
}

/// The new standings of a profile id, and the transitions that lead to them. `earlier` has the
/// standings of its previous ids.
fn compare(
    definitions: &ExperienceRow,
    row: Option<&CustomerRow>,
    before: &StandingsRow,
    earlier: &[StandingsRow],
    at: Timestamp,
) -> (StandingsRow, Vec<Transition>) {
    let (mut after, mut transitions) = (StandingsRow::default(), Vec::new());
    for segment in definitions.segments.values() {
        let (id, known) = (segment.id, before.0.get(&segment.id));
        let mut standing = known.copied().unwrap_or_default();
        let inherited = || earlier.iter().filter_map(|row| row.0.get(&id));
        let is_member = row.is_some_and(|row| row.segments.contains(&id));
        let is_forfeited = row.is_some_and(|row| row.forfeited.contains(&id));
        let is_current = row.is_none_or(|row| row.revision >= segment.revision);
        // A merge does not end a cooldown.
        standing.fired = inherited().fold(standing.fired, |last, one| last.max(one.fired));
        let differs = is_member != standing.since.is_some() || is_forfeited && known.is_none();
        if is_current && differs {
            let cause = row.map_or(MembershipCause::Succession, |row| {
                row.causes.get(&id).copied().unwrap_or(MembershipCause::Rebuild)
            });
            let mut since = at;
            if is_member && cause == MembershipCause::Succession {
                since = inherited().filter_map(|one| one.since).min().unwrap_or(at);
                standing.is_muted = inherited().any(|one| one.is_muted);
            } else if is_member {
                let pause = segment.cooldown.as_ref().map_or(i64::MIN, |(_, ms)| *ms);
                standing.is_muted =
                    standing.fired.is_some_and(|last| segment.once || at.0 - last.0 < pause);
            }
            let fired =
                !standing.is_muted && row.is_some_and(|row| may_fire(segment, row, cause, at));
            standing.since = is_member.then_some(since);
            standing.is_muted &= is_member;
            if fired && is_member && (segment.once || segment.cooldown.is_some()) {
                standing.fired = Some(at);
            }
            transitions.push(Transition { segment: id, is_member, cause, fired });
        }
        // An empty standing says that the exit is recorded.
        let is_exit = row.is_some() && (known.is_some() || is_current && differs);
        if standing != Standing::default() || is_exit {
            after.0.insert(id, standing);
        }
    }
    (after, transitions)
}

fn may_fire(
    segment: &SegmentRow,
    row: &CustomerRow,
    cause: MembershipCause,
    at: Timestamp,
) -> bool {
    use MembershipCause::{Definition, Identity, Import, Message, Rebuild, Succession, Time};
    let is_wanted = match cause {
        Message | Time | Identity => true,
        Definition | Import | Rebuild => segment.backfill,
        Succession => false,
    };
    is_wanted
        && segment.is_enabled
        && segment.purpose.as_ref().is_none_or(|purpose| row.has_granted(purpose, at))
}
