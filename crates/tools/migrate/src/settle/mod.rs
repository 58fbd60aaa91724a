//! Gives converted data what the new defaults owe it, and reports what they change.
//!
//! ```text
//! keys ─► a node without network ─► survey of profiles ─► copies of opt-outs ─► report
//! ```
//!
//! - The copies come from the living code, and count as maintenance.
//! - Each step can be repeated after a crash. The survey precedes the copies, which would change
//!   its result, so a finished one is kept.
//! - No erasure runs here. The receipt of one speaks of the real members and their backup.
//! - No segment is evaluated here. The first scan of the started node finds no news, so it fires
//!   the exits that the kept standings are owed, and no entry.

mod addresses;
mod audit;
mod changes;
mod keys;
mod regrouped;
mod report;
mod segments;
mod survey;
mod things;

use std::collections::BTreeMap;
use std::time::Duration;

use acquaint_access::Workspace;
use acquaint_config::Config;
use acquaint_customer_view::ReadContext;
use acquaint_node::Node;
use acquaint_profile::{Interaction, WorkspaceId};
use acquaint_storage::command::{IdentityCommand, IdentityOutcome};
use acquaint_storage::{GroupId, Store};
use serde::{Deserialize, Serialize};

use self::changes::ChangesFile;
use crate::Error;
use crate::old::OldStore;
use crate::old::graph::OldGraph;

pub use report::Report;

/// The longest wait for the tasks of the stopped node to release the store.
const RELEASE_TIMEOUT: Duration = Duration::from_secs(300);
const RELEASE_POLL: Duration = Duration::from_millis(5);

/// The findings of the build of the store, for the report.
#[derive(Clone, Debug, Default, PartialEq, Eq, Serialize, Deserialize)]
pub(crate) struct Findings {
    /// The operator facts that today's rules reject.
    pub(crate) facts_left_out: BTreeMap<WorkspaceId, u64>,
}

/// Completes a converted store that has all groups, and whose node is their only voter.
///
/// `copies` has the old store of each group. The report is also written to its folder in the data
/// directory of `config`. No other handle of the store may exist.
pub(crate) async fn settle(
    store: &Store,
    config: &Config,
    found: Findings,
    copies: &BTreeMap<GroupId, &OldStore>,
) -> Result<Report, Error> {
    keys::mend(store, config)?;
    segments::complete_conditions(store)?;
    audit::mark_start(store)?;
    let node = Node::detached(config.clone(), store.clone()).await?;
    let settled = Box::pin(settle_on(&node, &found, copies)).await;
    node.shutdown().await;
    drop(node);
    let released = async {
        while store.is_shared() {
            tokio::time::sleep(RELEASE_POLL).await;
        }
    };
    let released = tokio::time::timeout(RELEASE_TIMEOUT, released).await;
    let report = settled?;
    let in_use = "cannot finish the conversion: the new store is still in use";
    released.map_err(|_| Error::Refused(in_use.to_owned()))?;
    Ok(report)
}

async fn settle_on(
    node: &Node,
    found: &Findings,
    copies: &BTreeMap<GroupId, &OldStore>,
) -> Result<Report, Error> {
    things::see_movable_orders(&node.local).await?;
    let workspaces = node.local.workspaces().all();
    let mut all = Vec::new();
    for workspace in &workspaces {
        let group = workspace.identity_group;
        let old_graph = match copies.get(&group) {
            Some(old) => OldGraph::of(old, group, workspace.id)?,
            None => None,
        };
        all.push(Settling { node, workspace, old_graph });
    }
    let directory = node.local.config().data_dir.join(Report::DIRECTORY);
    let mut changes = ChangesFile::open(&directory)?;
    for one in &all {
        one.finish_identity().await?;
    }
    if !changes.has_survey() {
        for one in &all {
            if let Some(registry) = copies.get(&GroupId::Registry) {
                one.close_unfired_entries(registry).await?;
            }
            one.survey_profiles(&mut changes).await?;
            one.survey_regrouped(&mut changes).await?;
        }
        changes.finish_survey()?;
    }
    for one in &all {
        one.copy_to_regrouped(&mut changes).await?;
        one.copy_by_addresses(&mut changes).await?;
        // Work that is left would reach the started node as news, and fire triggers.
        one.finish_identity().await?;
    }
    let report = Report::new(node, found, &changes.counts()?);
    report.save(&directory)?;
    Ok(report)
}

/// The work on one workspace.
struct Settling<'a> {
    node: &'a Node,
    workspace: &'a Workspace,
    /// The old graph, if the workspace had one.
    old_graph: Option<OldGraph<'a>>,
}

impl Settling<'_> {
    /// Runs a short read. It blocks the task, for which no request waits.
    async fn read<T>(
        &self,
        read: impl FnOnce(&ReadContext<'_>) -> Result<T, Error>,
    ) -> Result<T, Error> {
        tokio::task::yield_now().await;
        read(&ReadContext::for_derived_data(&self.node.local, self.workspace)?)
    }

    /// Returns when the graph has all evidence, and no pending work.
    async fn finish_identity(&self) -> Result<(), Error> {
        let local = &self.node.local;
        local.catch_up().await?;
        let step = IdentityCommand::Step { workspace: self.workspace.id };
        loop {
            let outcome = local.propose(self.workspace.identity_group, &step).await?;
            if !matches!(outcome, IdentityOutcome::Stepped { pending: true }) {
                return Ok(());
            }
        }
    }

    /// Stores copies of opt-outs. Their lines come first, because a repetition finds only those
    /// copies that are still missing.
    async fn store_copies(
        &self,
        copies: Vec<Interaction>,
        changes: &mut ChangesFile,
    ) -> Result<(), Error> {
        if copies.is_empty() {
            return Ok(());
        }
        self.node.local.check_space()?;
        let effects = self.read(|context| survey::effects_of(context, &copies)).await?;
        changes.add(&self.workspace.name, effects)?;
        Ok(self.node.ingest.store_accepted(self.workspace, copies).await?)
    }
}
