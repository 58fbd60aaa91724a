//! The state machine of an identity group: the graphs of its workspaces, and a watermark for each
//! outbox.

use std::collections::BTreeMap;
use std::sync::Arc;

use acquaint_consensus::{At, Machine};
use acquaint_feed::{FeedWriter, Watermark};
use acquaint_identity::{
    Effects, Evidence, Fact, FactId, FactRow, Refusal, Resolver, RowKey, Source, Statement, Undo,
};
use acquaint_profile::WorkspaceId;
use acquaint_storage::command::{IdentityCommand, IdentityOutcome, ObserveRow};
use acquaint_storage::row::{
    AllChanged, Causes, FeedChange, FeedPosition, IdentityRow, WatermarkRow,
};
use acquaint_storage::{Batch, Error, Graph, GroupId, Key, KeyRange, Order, Read, Store, codec};
use bytes::Bytes;
use parking_lot::Mutex;

use super::rules;
use super::writing::{Writing, follow};
use crate::serving_rules::{Epochs, ServingRules};

/// The state machine of one identity group.
pub(crate) struct IdentityMachine {
    group: GroupId,
    store: Store,
    /// The watermarks in memory, by the number of the anchors group.
    watermarks: Vec<Arc<Watermark>>,
    /// Watermarks that are applied but not readable yet.
    raised: Mutex<Vec<Raised>>,
    epochs: Arc<Epochs>,
    feed: FeedWriter,
    /// The causes of the commands that have left work for steps. A restart forgets them.
    left_over: Mutex<BTreeMap<WorkspaceId, Causes>>,
}

/// The progress of one command in the outbox of an anchors group.
struct Raised {
    number: u16,
    watermark: FeedPosition,
    /// The last rows of the workspaces that are ahead of the watermark.
    ahead: BTreeMap<WorkspaceId, FeedPosition>,
}

impl IdentityMachine {
    /// The state machine of `group`. It publishes readable watermarks in `watermarks`.
    pub(crate) fn new(
        group: GroupId,
        store: Store,
        watermarks: Vec<Arc<Watermark>>,
        epochs: Arc<Epochs>,
        feed: FeedWriter,
    ) -> Self {
        let (raised, left_over) = (Mutex::default(), Mutex::default());
        Self { group, store, watermarks, raised, epochs, feed, left_over }
    }

    /// Reads and publishes the watermark rows at the start.
    pub(crate) fn reload(&self) -> Result<(), Error> {
        for (number, position) in self.stored_watermarks()? {
            if let Some(published) = self.watermarks.get(usize::from(number)) {
                published.raise(position);
            }
        }
        Ok(())
    }

    /// The watermarks in the rows.
    fn stored_watermarks(&self) -> Result<Vec<(u16, FeedPosition)>, Error> {
        let mut watermarks = Vec::new();
        let range = KeyRange::watermarks(self.group);
        let limit = usize::from(GroupId::PER_KIND_MAX);
        let view = self.store.view();
        for (key, row) in view.scan::<WatermarkRow>(&range, Order::Ascending, limit)? {
            if let Key::Watermark { from: GroupId::Anchors(number), .. } = key {
                watermarks.push((number, row.position));
            }
        }
        Ok(watermarks)
    }
}

impl Machine for IdentityMachine {
    fn apply(&self, at: At, command: &[u8], batch: &mut Batch<'_>) -> Result<Bytes, Error> {
        let command: IdentityCommand = codec::decode(command)?;
        let causes = command.causes();
        let outcome = match command {
            IdentityCommand::DefineWorkspace { workspace, rules } => {
                rules::define(at, workspace, rules, batch)?
            }
            IdentityCommand::Observe { from, rows } => self.observe(at, from, rows, None, batch)?,
            IdentityCommand::Overtake { from, rows, through } => {
                self.observe(at, from, rows, Some(through), batch)?
            }
            IdentityCommand::State { workspace, fact } => {
                self.with_rules(at, workspace, causes, batch, |resolver| resolver.fact(&fact))?
            }
            IdentityCommand::UndoFact { workspace, fact, undo } => {
                self.with_rules(at, workspace, causes, batch, |resolver| {
                    resolver.undo(fact, &undo)
                })?
            }
            IdentityCommand::EraseFact { workspace, fact } => {
                self.erase_fact(at, workspace, fact, causes, batch)?
            }
            IdentityCommand::Step { workspace } => self.step(at, workspace, causes, batch)?,
            IdentityCommand::BuildRules { workspace, rules: new } => {
                self.serving_rules(at, workspace, batch, |serving_rules, batch| {
                    Ok(rules::build(serving_rules, new, batch))
                })?
            }
            IdentityCommand::SwitchRules { workspace, epoch } => {
                self.switch(at, workspace, epoch, causes, batch)?
            }
            IdentityCommand::CancelRules { workspace, epoch } => {
                self.serving_rules(at, workspace, batch, |serving_rules, batch| {
                    Ok(rules::cancel(serving_rules, epoch, batch))
                })?
            }
        };
        Ok(codec::encode(&outcome).into())
    }

    fn is_brief(&self, command: &[u8]) -> bool {
        IdentityCommand::is_observe(command)
    }

    fn refresh(&self) -> Result<(), Error> {
        self.feed.publish();
        Ok(())
    }

    fn restored(&self) -> Result<(), Error> {
        self.feed.restored();
        self.left_over.lock().clear();
        let raised = |(number, watermark)| Raised { number, watermark, ahead: BTreeMap::new() };
        *self.raised.lock() = self.stored_watermarks()?.into_iter().map(raised).collect();
        Ok(())
    }

    /// Publishes the watermarks after the applied index, so that a waiter also finds the index that
    /// covers its watermark.
    fn published(&self, _index: u64) {
        for Raised { number, watermark, ahead } in std::mem::take(&mut *self.raised.lock()) {
            let Some(published) = self.watermarks.get(usize::from(number)) else { continue };
            published.raise(watermark);
            for (workspace, position) in ahead {
                published.raise_workspace(workspace, position);
            }
        }
    }
}

type Decision = Result<Result<Effects, Refusal>, Error>;

impl IdentityMachine {
    /// Runs `act` with the serving rules of a workspace, which must be defined.
    fn serving_rules<'a>(
        &self,
        at: At,
        workspace: WorkspaceId,
        batch: &mut Batch<'a>,
        act: impl FnOnce(ServingRules, &mut Batch<'a>) -> Result<IdentityOutcome, Error>,
    ) -> Result<IdentityOutcome, Error> {
        match self.epochs.serving_rules(batch, at.group, workspace)? {
            Some(serving_rules) => act(serving_rules, batch),
            None => Ok(IdentityOutcome::UnknownWorkspace),
        }
    }

    /// Makes the rules of another epoch serve.
    fn switch(
        &self,
        at: At,
        workspace: WorkspaceId,
        epoch: u32,
        causes: Causes,
        batch: &mut Batch<'_>,
    ) -> Result<IdentityOutcome, Error> {
        let outcome = self.serving_rules(at, workspace, batch, |serving_rules, batch| {
            rules::switch(serving_rules, epoch, &self.epochs, batch)
        })?;
        if outcome == IdentityOutcome::Settled {
            let change = FeedChange::All(AllChanged::Rules(epoch));
            self.feed.put_caused(at.index, [(workspace, change, causes.into())], batch)?;
        }
        Ok(outcome)
    }

    /// Applies the evidence after the watermark. A row of an undefined workspace rejects the whole
    /// command, so that no row is skipped; the delivery repeats it.
    ///
    /// The new watermark is `through`, or that of the last row. The order of evidence does not
    /// matter, and a row that comes twice changes nothing. Rows with different causes are resolved
    /// apart, so that each change of a profile has its own.
    fn observe(
        &self,
        at: At,
        from: GroupId,
        rows: Vec<ObserveRow>,
        through: Option<FeedPosition>,
        batch: &mut Batch<'_>,
    ) -> Result<IdentityOutcome, Error> {
        let key = Key::Watermark { identity: at.group, from };
        let known = batch.get::<WatermarkRow>(&key)?.unwrap_or_default().position;
        let last = || rows.iter().map(|row| row.position).max().unwrap_or_default();
        let watermark = through.unwrap_or_else(last).max(known);
        let mut ahead = BTreeMap::new();
        let mut by_workspace: BTreeMap<WorkspaceId, BTreeMap<Causes, Vec<Evidence>>> =
            BTreeMap::new();
        for row in rows.into_iter().filter(|row| row.position > known) {
            if row.position > watermark {
                let last = ahead.entry(row.workspace).or_insert(row.position);
                *last = row.position.max(*last);
            }
            let by_causes = by_workspace.entry(row.workspace).or_default();
            by_causes.entry(row.causes).or_default().push(row.evidence);
        }
        let mut defined = Vec::with_capacity(by_workspace.len());
        for (workspace, by_causes) in by_workspace {
            let Some(serving_rules) = self.epochs.serving_rules(batch, at.group, workspace)? else {
                return Ok(IdentityOutcome::UnknownWorkspace);
            };
            defined.push((serving_rules, by_causes));
        }
        let (mut writing, mut pending) = (Writing::new(at), false);
        for (serving_rules, by_causes) in defined {
            for (causes, evidence) in by_causes {
                let effects = {
                    let graph = Graph::new(&*batch, serving_rules.partition);
                    Resolver::new(&graph, &serving_rules.rules).observe(&evidence)?
                };
                writing.causes = causes;
                pending |= self.write(effects, &serving_rules, &mut writing, batch)?;
            }
        }
        writing.finish(&self.feed, batch)?;
        batch.put(&key, &WatermarkRow { position: watermark });
        if let GroupId::Anchors(number) = from {
            self.raised.lock().push(Raised { number, watermark, ahead });
        }
        Ok(IdentityOutcome::Observed { watermark, pending })
    }

    /// Writes the effects on the serving partition. Returns whether work is left for steps.
    fn write(
        &self,
        effects: Effects,
        serving_rules: &ServingRules,
        writing: &mut Writing,
        batch: &mut Batch<'_>,
    ) -> Result<bool, Error> {
        let (workspace, is_settled) = (serving_rules.partition.workspace, !effects.pending);
        let decided = follow(effects, serving_rules, &self.epochs, batch)?;
        if is_settled {
            self.left_over.lock().remove(&workspace);
        } else if decided.has_left_work() {
            self.left_over.lock().entry(workspace).or_default().add(writing.causes);
        }
        let pending = decided.is_pending();
        writing.write(decided, batch);
        Ok(pending)
    }

    /// Applies a fact or its withdrawal.
    fn with_rules(
        &self,
        at: At,
        workspace: WorkspaceId,
        causes: Causes,
        batch: &mut Batch<'_>,
        fact: impl FnOnce(&Resolver<'_, Graph<'_, Batch<'_>>>) -> Decision,
    ) -> Result<IdentityOutcome, Error> {
        self.serving_rules(at, workspace, batch, |serving_rules, batch| {
            let decision = {
                let graph = Graph::new(&*batch, serving_rules.partition);
                fact(&Resolver::new(&graph, &serving_rules.rules))?
            };
            let effects = match decision {
                Ok(effects) => effects,
                Err(refusal) => return Ok(IdentityOutcome::Refused(refusal)),
            };
            let mut writing = Writing::new(at);
            writing.causes = causes;
            let pending = self.write(effects, &serving_rules, &mut writing, batch)?;
            writing.finish(&self.feed, batch)?;
            Ok(IdentityOutcome::Taken { pending })
        })
    }

    /// Undoes a fact and blanks it. Its id stays taken, so that an import cannot state it again.
    fn erase_fact(
        &self,
        at: At,
        workspace: WorkspaceId,
        id: FactId,
        causes: Causes,
        batch: &mut Batch<'_>,
    ) -> Result<IdentityOutcome, Error> {
        let undo = Undo { author: String::new(), reason: String::new(), at_ms: 0 };
        let outcome =
            self.with_rules(at, workspace, causes, batch, |resolver| resolver.undo(id, &undo))?;
        if !matches!(outcome, IdentityOutcome::Taken { .. }) {
            return Ok(outcome);
        }
        let statement = Statement::Revoke(Source(String::new()));
        let fact = Fact { id, statement, author: String::new(), reason: String::new(), at_ms: 0 };
        self.serving_rules(at, workspace, batch, |serving_rules, batch| {
            let blank = FactRow { fact, undone: Some(undo) };
            batch.put(
                &serving_rules.partition.key(RowKey::Fact { fact: id }),
                &IdentityRow(blank.into()),
            );
            Ok(outcome)
        })
    }

    /// Does a bounded part of the deferred work: of the serving partition, of the one that is being
    /// built, or of the removal of an old one. The rows hold the progress.
    fn step(
        &self,
        at: At,
        workspace: WorkspaceId,
        causes: Causes,
        batch: &mut Batch<'_>,
    ) -> Result<IdentityOutcome, Error> {
        self.serving_rules(at, workspace, batch, |serving_rules, batch| {
            let mut writing = Writing::new(at);
            let effects = {
                let graph = Graph::new(&*batch, serving_rules.partition);
                Resolver::new(&graph, &serving_rules.rules).step()?
            };
            let left_over = self.left_over.lock().get(&workspace).copied();
            writing.causes = left_over.unwrap_or(causes);
            self.write(effects, &serving_rules, &mut writing, batch)?;
            writing.causes = causes;
            rules::advance(&serving_rules, &self.epochs, &mut writing, batch)?;
            writing.finish(&self.feed, batch)?;
            let left = rules::left(batch, &self.epochs, at.group, workspace, 1)?;
            Ok(IdentityOutcome::Stepped { pending: !left.is_empty() })
        })
    }
}
