//! Gives the refusals that an earlier program has stored under addresses to today's holders of
//! these addresses, once for each workspace.
//!
//! The leader of the registry runs it as soon as every node copies refusals at their arrival. Each
//! step can be repeated.

use std::collections::BTreeSet;
use std::sync::Arc;
use std::time::{Duration, Instant};

use acquaint_error::Error;
use acquaint_ingest::{Ingest, stored_copies};
use acquaint_profile::{IdentifierId, Interaction, WorkspaceId};
use acquaint_query::ReadContext;
use acquaint_replica::{Progress, Worker, proposals};
use acquaint_storage::command::{CLAIMANT_COMMANDS, LifecycleCommand};
use acquaint_storage::row::{RefusalSweepRow, StrandRow};
use acquaint_storage::{Key, KeyRange, Order, Read, Slot};

use crate::Lifecycle;
use crate::rows::PAGE_ROWS;

/// The pause between two looks for a workspace without a sweep.
const INTERVAL: Duration = Duration::from_millis(500);
/// The time after which the progress is stored.
const TURN: Duration = Duration::from_secs(5);
/// The pages of one view.
const VIEW_READS: usize = 512;
/// The copies at which a view ends earlier.
const COPIES_ENOUGH: usize = 256;

/// The position of a sweep.
struct Cursor {
    slot: u16,
    /// The last strand that was read in the slot, with its anchor.
    after: Option<(Key, IdentifierId)>,
}

impl Cursor {
    /// Finds the next copies. Strands have the namespace of their anchor, which rollups lack.
    fn advance(&mut self, context: &ReadContext<'_>) -> Result<Vec<Interaction>, Error> {
        let mut copies = Vec::new();
        for _ in 0..VIEW_READS {
            let has_room = copies.len() < COPIES_ENOUGH;
            let Some(slot) = Slot::new(self.slot).filter(|_| has_room) else { break };
            let all = KeyRange::workspace_strands(slot, context.workspace.id);
            let range = self.after.iter().map(|(key, _)| key).fold(all, KeyRange::after);
            let page = context.view.scan::<StrandRow>(&range, Order::Ascending, PAGE_ROWS)?;
            let is_last = page.len() < PAGE_ROWS;
            for (key, row) in page {
                let Key::Strand { anchor, .. } = key else { continue };
                let is_new =
                    self.after.replace((key, anchor)).is_none_or(|(_, last)| last != anchor);
                let mut identifiers = row.sources.values().flat_map(|one| &one.identifiers);
                let own = identifiers.find(|one| one.id.0 == anchor.0);
                if is_new && own.is_none_or(|own| context.is_address(own.rank)) {
                    copies.extend(stored_copies(context, anchor)?);
                }
            }
            if is_last {
                (self.slot, self.after) = (self.slot + 1, None);
            }
        }
        Ok(copies)
    }
}

/// The worker of the sweep.
pub struct RefusalSweeper {
    lifecycle: Arc<Lifecycle>,
    ingest: Arc<Ingest>,
    /// The workspaces whose sweep is known to be finished.
    done: BTreeSet<WorkspaceId>,
}

impl RefusalSweeper {
    /// Creates the worker.
    pub fn new(lifecycle: &Arc<Lifecycle>, ingest: &Arc<Ingest>) -> Self {
        let (lifecycle, ingest) = (Arc::clone(lifecycle), Arc::clone(ingest));
        Self { lifecycle, ingest, done: BTreeSet::new() }
    }

    /// Sweeps whole slots for a turn, and stores the progress.
    async fn turn(&self, id: WorkspaceId, from: RefusalSweepRow) -> Result<(), Error> {
        let (lifecycle, began) = (&self.lifecycle, Instant::now());
        let (mut cursor, mut count) = (Cursor { slot: from.slot, after: None }, 0);
        while cursor.slot < Slot::COUNT && (cursor.slot == from.slot || began.elapsed() < TURN) {
            lifecycle.local.catch_up().await?;
            let step = Instant::now();
            let read = lifecycle.read(id, move |context| Ok((cursor.advance(context)?, cursor)));
            let copies;
            (copies, cursor) = read.await?;
            if !copies.is_empty() {
                count += copies.len();
                self.ingest.store_accepted(&*lifecycle.local.workspace(id)?, copies).await?;
            }
            // It leaves half of the time to requests.
            tokio::time::sleep(step.elapsed()).await;
        }
        let row = RefusalSweepRow { slot: cursor.slot };
        lifecycle.register(LifecycleCommand::SaveRefusalSweep(id, row)).await?;
        tracing::info!(
            workspace = %lifecycle.local.workspace(id)?.name,
            copies = count,
            percent = 100 * u32::from(row.slot) / u32::from(Slot::COUNT),
            "giving stored refusals to the holders of their addresses"
        );
        Ok(())
    }
}

impl Worker for RefusalSweeper {
    fn name(&self) -> String {
        "refusal-sweep".to_owned()
    }

    async fn work(&mut self) -> Result<Progress, Error> {
        if !self.lifecycle.leads() {
            return Ok(Progress::Standby);
        }
        let mut progress = Progress::Idle;
        for workspace in self.lifecycle.local.workspaces().all() {
            let id = workspace.id;
            // An earlier program among the nodes would still store refusals without copies.
            if self.done.contains(&id) || !self.lifecycle.knows_claims()? {
                continue;
            }
            let read = self.lifecycle.local.read_rows(move |view| RefusalSweepRow::read(id, view));
            match read.await? {
                RefusalSweepRow::DONE => self.done.extend([id]),
                row => {
                    Box::pin(self.turn(id, row)).await?;
                    progress = Progress::More;
                }
            }
        }
        Ok(progress)
    }

    async fn wait(&mut self) {
        tokio::time::sleep(INTERVAL).await;
    }
}

impl Lifecycle {
    /// Records that a new workspace needs no sweep, unless an earlier program can write to it.
    pub async fn skip_refusal_sweep(&self, workspace: WorkspaceId) -> Result<(), Error> {
        if self.knows_claims()? {
            let done = LifecycleCommand::SaveRefusalSweep(workspace, RefusalSweepRow::DONE);
            self.register(done).await?;
        }
        Ok(())
    }

    /// Whether every node has the commands of the sweep, and those of claimants.
    pub(crate) fn knows_claims(&self) -> Result<bool, Error> {
        Ok(proposals::allowed(self.local.store())? >= CLAIMANT_COMMANDS)
    }
}
