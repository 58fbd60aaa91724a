//! States the safeguards that take the place of evidence, before erasure or retention removes it.
//!
//! - They follow from the graph and the removal alone. A repeated step finds them in force, and an
//!   erasure that a restore repeats finds them again, as far as the restored point has the person.
//!   It therefore also states those that its plan has recorded.
//! - Removals take turns: two that are harmless alone can together make a tablet one person's.

mod erased;
mod expired;

use std::collections::{BTreeMap, BTreeSet};
use std::time::{Duration, Instant};

use acquaint_access::{Caller, now};
use acquaint_api::limits::ERASURE_SAFEGUARDS_SHOWN_MAX;
use acquaint_api::profiles::SafeguardBody;
use acquaint_customer_view::ReadContext;
use acquaint_error::Error;
use acquaint_identity::{Day, Evidence, Fact, FactId, KeyId, Removal, Safeguard, Safeguarding};
use acquaint_profile::{Timestamp, WorkspaceId};
use acquaint_storage::command::{IdentityCommand, IdentityOutcome};
use acquaint_storage::row::{ErasurePlan, ErasureRow, Selection, Sweep};
use futures::future::try_join_all;
use tokio::sync::MutexGuard;

use crate::Lifecycle;

pub(crate) use self::expired::Expired;

/// The facts that are proposed at one time, and share a write of the log.
const IN_FLIGHT: usize = 32;
/// The longest wait for the refolds of earlier removals, during which no erasure goes on.
const REFOLD_WAIT: Duration = Duration::from_secs(5);

/// The turn of one removal.
#[must_use = "a turn ends with `end_turn`, after the removal"]
pub(crate) struct Turn<'a> {
    workspace: WorkspaceId,
    /// The safeguards that it has stated.
    pub(crate) stated: Vec<Fact>,
    /// The safeguards that its end erases.
    pub(crate) obsolete: BTreeSet<FactId>,
    _lock: Option<MutexGuard<'a, ()>>,
}

impl<'a> Turn<'a> {
    fn new(workspace: WorkspaceId, lock: Option<MutexGuard<'a, ()>>) -> Self {
        Self { workspace, stated: Vec::new(), obsolete: BTreeSet::new(), _lock: lock }
    }
}

/// The times of new safeguards. Those of an erasure have its time, whichever others run with it, so
/// a restore states the same facts.
struct Times {
    of_vertex: BTreeMap<KeyId, Timestamp>,
    others: Timestamp,
}

impl Times {
    fn all(time: Timestamp) -> Self {
        Self { of_vertex: BTreeMap::new(), others: time }
    }

    fn fact(&self, safeguard: Safeguard) -> Fact {
        let own =
            safeguard.subjects().iter().filter_map(|one| self.of_vertex.get(one)).max().copied();
        safeguard.into_fact(own.unwrap_or(self.others).0)
    }
}

impl Lifecycle {
    /// Waits for the turn of some erasures, and states their safeguards.
    pub(crate) async fn safeguard_erasures(
        &self,
        workspace: WorkspaceId,
        erasures: &[ErasureRow],
    ) -> Result<Turn<'_>, Error> {
        let plans = Vec::from_iter(erasures.iter().map(|row| (row.plan.clone(), row.time)));
        let removal = move |context: &ReadContext<'_>| Ok((erased::removal(context, &plans)?, ()));
        Ok(self.safeguard(workspace, removal).await?.0)
    }

    /// The same for the expired interactions of a step. Also returns the days that go with them.
    pub(crate) async fn safeguard_expiry(
        &self,
        workspace: WorkspaceId,
        expired: Expired,
    ) -> Result<(Turn<'_>, Expired), Error> {
        if expired.is_empty() {
            return Ok((Turn::new(workspace, None), expired));
        }
        // Retention has no deadline, so it waits for all refolds, and before it takes its turn.
        self.finish_refolds().await?;
        let removal = move |context: &ReadContext<'_>| {
            let (removal, gone) = expired.removal(context)?;
            Ok(((removal, Times::all(now())), gone))
        };
        self.safeguard(workspace, removal).await
    }

    async fn safeguard<T: Send + 'static>(
        &self,
        workspace: WorkspaceId,
        removal: impl FnOnce(&ReadContext<'_>) -> Result<((Removal, Times), T), Error> + Send + 'static,
    ) -> Result<(Turn<'_>, T), Error> {
        let lock = self.removing.lock().await;
        let turn = Turn::new(workspace, Some(lock));
        self.finish_removals().await?;
        let read = self.read(workspace, move |context| {
            let ((removal, times), rest) = removal(context)?;
            let Safeguarding { needed, obsolete } = find(context, &removal, times.others)?;
            Ok((Vec::from_iter(needed.into_iter().map(|one| times.fact(one))), obsolete, rest))
        });
        let (stated, obsolete, rest) = read.await?;
        self.state_safeguards(workspace, stated.clone()).await?;
        Ok((Turn { stated, obsolete, ..turn }, rest))
    }

    /// States safeguards. One that is in force or undone stays as it is.
    pub(crate) async fn state_safeguards(
        &self,
        workspace: WorkspaceId,
        facts: Vec<Fact>,
    ) -> Result<(), Error> {
        let state = |fact| IdentityCommand::State { workspace, fact };
        self.decide_all(workspace, facts.into_iter().map(state).collect()).await
    }

    /// Ends a turn after its removal, and erases the safeguards of the vertices that it has
    /// removed.
    pub(crate) async fn end_turn(&self, turn: Turn<'_>) -> Result<(), Error> {
        if turn.obsolete.is_empty() {
            return Ok(());
        }
        self.finish_removals().await?;
        let workspace = turn.workspace;
        let erase = |fact: &FactId| IdentityCommand::EraseFact { workspace, fact: *fact };
        self.decide_all(workspace, turn.obsolete.iter().map(erase).collect()).await
    }

    /// Waits until the graph has all earlier removals, except for the refold of a very long strand.
    async fn finish_removals(&self) -> Result<(), Error> {
        let is_strand = |sweep: &Sweep| matches!(sweep.selection, Selection::RevisedStrand(..));
        self.refold_until(Instant::now() + REFOLD_WAIT, &is_strand).await?;
        self.local.catch_up().await.map(drop)
    }

    async fn decide_all(
        &self,
        workspace: WorkspaceId,
        commands: Vec<IdentityCommand>,
    ) -> Result<(), Error> {
        let (group, within) =
            (self.local.workspace(workspace)?.identity_group, self.local.wait_max());
        for commands in commands.chunks(IN_FLIGHT) {
            let decided =
                commands.iter().map(|one| self.local.replica().decide(group, one, within));
            for outcome in try_join_all(decided).await? {
                if !matches!(outcome, IdentityOutcome::Taken { .. }) {
                    // A rejection is final, and must not hold up an erasure.
                    tracing::warn!(workspace = workspace.0, ?outcome, "a safeguard was refused");
                }
            }
        }
        Ok(())
    }

    /// The safeguards that an erasure would state now. Without `has_keys` they name no identifier.
    pub(crate) async fn preview_safeguards(
        &self,
        caller: &Caller,
        plan: (ErasurePlan, Timestamp),
        has_keys: bool,
    ) -> Result<Vec<SafeguardBody>, Error> {
        self.reads.read_for_write(caller, move |context| preview(context, plan, has_keys)).await
    }
}

fn preview(
    context: &ReadContext<'_>,
    plan: (ErasurePlan, Timestamp),
    has_keys: bool,
) -> Result<Vec<SafeguardBody>, Error> {
    let found = find(context, &erased::removal(context, &[plan])?.0, now())?.needed;
    let mut bodies = Vec::new();
    for safeguard in found.iter().take(ERASURE_SAFEGUARDS_SHOWN_MAX) {
        bodies.extend(context.safeguard(safeguard)?);
    }
    if !(has_keys && context.shows_all_identifiers()) {
        for body in &mut bodies {
            (body.keys, body.until, body.periods, body.follows) = Default::default();
        }
    }
    Ok(bodies)
}

fn find(
    context: &ReadContext<'_>,
    removal: &Removal,
    at: Timestamp,
) -> Result<Safeguarding, Error> {
    Ok(removal.safeguards(&context.rows(), &context.serving_rules().rules, at.0)?)
}

/// The evidence without some days, and without the names and birth dates of these days alone.
fn without(evidence: &Evidence, is_removed: impl Fn(Day) -> bool) -> Evidence {
    let mut rest = evidence.clone();
    rest.days.retain(|day| !is_removed(*day));
    for values in [&mut rest.first_names, &mut rest.birth_dates] {
        values.retain(|_, days| {
            days.retain(|day| !is_removed(*day));
            !days.is_empty()
        });
    }
    rest
}
