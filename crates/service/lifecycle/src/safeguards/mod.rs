//! States the safeguards that take the place of evidence, before erasure or retention removes it.
//!
//! - They follow from the graph and the removal alone. A repeated step finds them in force, and an
//!   erasure that a restore repeats finds them again.
//! - Removals take turns: two that are harmless alone can together make a tablet one person's.
//! - Nothing is stated until every node knows safeguards.

mod erased;
mod expired;

use std::collections::{BTreeMap, BTreeSet};

use acquaint_access::{Caller, now};
use acquaint_api::limits::ERASURE_SAFEGUARDS_SHOWN_MAX;
use acquaint_api::profiles::SafeguardBody;
use acquaint_error::Error;
use acquaint_identity::{Day, Evidence, Fact, FactId, KeyId, Removal, Safeguard, Safeguarding};
use acquaint_profile::{Timestamp, WorkspaceId};
use acquaint_query::ReadContext;
use acquaint_replica::proposals::allowed;
use acquaint_storage::command::{IdentityCommand, IdentityOutcome, SAFEGUARD_COMMANDS};
use acquaint_storage::row::{ErasurePlan, ErasureRow};
use futures::future::try_join_all;
use tokio::sync::MutexGuard;

use crate::Lifecycle;

pub(crate) use self::expired::Expired;

/// The facts that are proposed at one time, and share a write of the log.
const IN_FLIGHT: usize = 32;

/// The turn of one removal.
#[must_use = "a turn ends with `end_turn`, after the removal"]
pub(crate) struct Turn<'a> {
    workspace: WorkspaceId,
    obsolete: BTreeSet<FactId>,
    _lock: Option<MutexGuard<'a, ()>>,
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
        self.safeguard(workspace, move |context| erased::removal(context, &plans)).await
    }

    /// The same for the expired interactions of a step.
    pub(crate) async fn safeguard_expiry(
        &self,
        workspace: WorkspaceId,
        expired: Expired,
    ) -> Result<Turn<'_>, Error> {
        if expired.is_empty() {
            return Ok(Turn { workspace, obsolete: BTreeSet::new(), _lock: None });
        }
        self.safeguard(workspace, move |context| Ok((expired.removal(context)?, Times::all(now()))))
            .await
    }

    async fn safeguard(
        &self,
        workspace: WorkspaceId,
        removal: impl FnOnce(&ReadContext<'_>) -> Result<(Removal, Times), Error> + Send + 'static,
    ) -> Result<Turn<'_>, Error> {
        let lock = self.removing.lock().await;
        let mut turn = Turn { workspace, obsolete: BTreeSet::new(), _lock: Some(lock) };
        if !self.has_safeguards()? {
            return Ok(turn);
        }
        self.finish_removals().await?;
        let read = self.read(workspace, move |context| {
            let (removal, times) = removal(context)?;
            let Safeguarding { needed, obsolete } = find(context, &removal, times.others)?;
            let state = |one| IdentityCommand::State { workspace, fact: times.fact(one) };
            Ok((Vec::from_iter(needed.into_iter().map(state)), obsolete))
        });
        let commands;
        (commands, turn.obsolete) = read.await?;
        self.decide_all(workspace, commands).await?;
        Ok(turn)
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

    /// Waits until the graph has all earlier removals.
    async fn finish_removals(&self) -> Result<(), Error> {
        self.finish_refolds().await?;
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
                    // A refusal is final, and must not hold up an erasure.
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
        if !self.has_safeguards()? {
            return Ok(Vec::new());
        }
        self.query.read_for_write(caller, move |context| preview(context, plan, has_keys)).await
    }

    /// Whether every node knows safeguards.
    fn has_safeguards(&self) -> Result<bool, Error> {
        Ok(allowed(self.local.store())? >= SAFEGUARD_COMMANDS)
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
