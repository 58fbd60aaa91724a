//! Bulk merges of duplicates.
//!
//! A run is a set of ordinary `must_link` facts whose ids have one prefix. It has no state of its
//! own, so what an interrupted run has merged is listed and undone like a whole one.

use std::collections::BTreeMap;
use std::sync::Arc;

use acquaint_access::{Action, Caller, Disclosure, Scope, Workspace, now};
use acquaint_api::ErrorCode;
use acquaint_api::review::duplicates::{
    BulkMergeBody, BulkMergeRequest, DuplicateBody, MergeRunBody, MergeRunsBody,
};
use acquaint_customer_view::ReadContext;
use acquaint_duplicates::{MergePlan, MergeStep};
use acquaint_error::Error;
use acquaint_identity::{Fact, FactId, FactRow, Statement};
use acquaint_profile::{ProfileId, Timestamp};
use acquaint_storage::command::IdentityCommand;
use acquaint_storage::row::ALL_CUSTOMERS;
use futures::{TryStreamExt, stream};

use super::facts::{customers, new_fact_id};
use crate::Node;

/// The bytes after the time in the id of a fact of a run.
const MARK: [u8; 2] = [0xd0, 0x0b];
/// The facts that are proposed at one time, and share a write of the log.
const IN_FLIGHT: usize = 32;
/// The limit of the facts that one request undoes.
const UNDONE_MAX: usize = 5_000;
/// The limit of the listed runs.
const RUNS_MAX: usize = 1_000;
/// The facts in one read.
const PAGE_ROWS: usize = 500;

/// A bulk merge, named by its start.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord)]
pub(crate) struct Run(pub(crate) Timestamp);

impl Run {
    fn parse(text: &str) -> Option<Self> {
        let run = Self(Timestamp(i64::from_str_radix(text, 16).ok()?));
        (run.id() == text).then_some(run)
    }

    fn of(fact: &Fact) -> Option<Self> {
        let (time, rest) = fact.id.0.split_first_chunk()?;
        let is_own = rest.starts_with(&MARK) && matches!(fact.statement, Statement::MustLink(..));
        is_own.then(|| Self(Timestamp(i64::from_be_bytes(*time))))
    }

    fn id(self) -> String {
        format!("{:016x}", self.0.0)
    }

    /// The first or the last id of a fact of its millisecond.
    fn bound(self, fill: u8) -> FactId {
        let mut id = [fill; 16];
        id[..8].copy_from_slice(&self.0.0.to_be_bytes());
        FactId(id)
    }

    fn fact(self, caller: &Caller, statement: Statement, pair: &DuplicateBody, at_ms: i64) -> Fact {
        let mut id = new_fact_id(self.0);
        id.0[8..10].copy_from_slice(&MARK);
        let mut reason = format!("duplicates, run {}: score {}", self.id(), pair.score);
        if !pair.reasons.is_empty() {
            reason.push_str(&format!(", accepted {}", pair.reasons.join(", ")));
        }
        Fact { id, statement, author: caller.source.clone(), reason, at_ms }
    }

    /// Counts a fact in the body of its run.
    fn count(self, row: &FactRow, body: &mut Option<MergeRunBody>) {
        let body = body.get_or_insert_with(|| MergeRunBody {
            id: self.id(),
            time: self.0.to_string(),
            author: row.fact.author.clone(),
            links: 0,
            undone: 0,
        });
        body.links += u64::from(row.undone.is_none());
        body.undone += u64::from(row.undone.is_some());
    }

    fn response(self, plan: MergePlan, is_stated: bool) -> BulkMergeBody {
        BulkMergeBody {
            run: (is_stated && !plan.links.is_empty()).then(|| self.id()),
            merged: plan.links.into_iter().map(|(_, pair)| pair).collect(),
            held: plan.held,
            next: plan.next.map(|next| format!("{}-{next}", self.id())),
        }
    }
}

impl Node {
    /// The plan for a step of a bulk merge.
    pub async fn preview_duplicates(
        &self,
        caller: &Caller,
        request: &BulkMergeRequest,
    ) -> Result<BulkMergeBody, Error> {
        let (run, step) = step(request)?;
        Ok(run.response(self.duplicates.plan_merges(caller, step).await?, false))
    }

    /// Does a step of a bulk merge.
    pub async fn merge_duplicates(
        &self,
        caller: &Caller,
        request: &BulkMergeRequest,
    ) -> Result<BulkMergeBody, Error> {
        caller.require(Scope::FactsRead)?;
        let (run, step) = step(request)?;
        let plan = self.duplicates.plan_merges(caller, step).await?;
        self.state_links(caller, run, &plan).await?;
        Ok(run.response(plan, true))
    }

    pub(crate) async fn state_links(
        &self,
        caller: &Caller,
        run: Run,
        plan: &MergePlan,
    ) -> Result<(), Error> {
        self.local.check_space()?;
        let workspace = self.local.workspace(caller.workspace)?;
        // The plan can be from before an erasure.
        let named = Vec::from_iter(plan.links.iter().flat_map(|(link, _)| link.ends()));
        self.check_unerased(&workspace, &named, Timestamp(plan.at_ms)).await?;
        let fact = |(link, pair): &(Statement, DuplicateBody)| {
            run.fact(caller, link.clone(), pair, plan.at_ms)
        };
        let facts: Vec<_> = plan.links.iter().map(fact).collect();
        let command = |fact| Ok(IdentityCommand::State { workspace: workspace.id, fact });
        let commands: Vec<_> = facts.iter().cloned().map(command).collect();
        if !commands.is_empty() {
            let workspace = &workspace;
            let state = |command| async move { self.decide(workspace, &command).await };
            let merged: Vec<_> = plan.links.iter().flat_map(|(link, _)| customers(link)).collect();
            let operation = Action::MergeDuplicates.on(&run.id()).about(merged);
            let stated = stream::iter(commands).try_for_each_concurrent(IN_FLIGHT, state);
            let stated = self.audit.audited_change(caller, operation, stated).await;
            // A step that has failed can have stored some facts.
            stated.and(self.confirm_unerased(workspace, &facts).await)?;
            self.duplicates.count_merges(plan.links.len());
        }
        Ok(())
    }

    /// The latest bulk merges.
    pub async fn merge_runs(&self, caller: &Caller) -> Result<MergeRunsBody, Error> {
        let workspace = self.local.workspace(caller.workspace)?;
        let disclosure = Disclosure::to(caller, &workspace)?;
        let count = |runs: &mut BTreeMap<Run, Option<MergeRunBody>>, row: FactRow| {
            if let Some(run) = Run::of(&row.fact) {
                run.count(&row, runs.entry(run).or_default());
            }
            if runs.len() > RUNS_MAX + 1 {
                runs.pop_first();
            }
        };
        let read = |_| self.fold_facts(&workspace, None, count);
        let runs =
            self.audit.recorded_read(caller, &workspace, Action::ListMergeRuns, read).await?;
        let (truncated, disclosed) =
            (runs.len() > RUNS_MAX, disclosure.of_customer(&workspace, [], true));
        let shown = |run: MergeRunBody| MergeRunBody {
            author: disclosed.text(&run.author).into_owned(),
            ..run
        };
        Ok(MergeRunsBody {
            runs: runs.into_values().flatten().rev().take(RUNS_MAX).map(shown).collect(),
            truncated,
        })
    }

    /// Undoes facts of a bulk merge. It is repeated until the run has no links.
    pub async fn undo_merge_run(&self, caller: &Caller, id: &str) -> Result<MergeRunBody, Error> {
        let operation = Action::UndoMergeRun.on(id).about([ALL_CUSTOMERS]);
        self.audit.audited_change(caller, operation, self.withdraw_run(caller, id)).await
    }

    async fn withdraw_run(&self, caller: &Caller, id: &str) -> Result<MergeRunBody, Error> {
        let unknown = || {
            Error::refused(
                ErrorCode::FactNotFound,
                "unknown run: GET /v1/duplicates/runs lists them",
            )
        };
        self.local.check_space()?;
        let (workspace, run) =
            (self.local.workspace(caller.workspace)?, Run::parse(id).ok_or_else(unknown)?);
        let disclosure = Disclosure::to(caller, &workspace)?;
        self.local.barrier().await?;
        let gather = move |(body, facts): &mut (Option<MergeRunBody>, Vec<FactId>),
                           row: FactRow| {
            if Run::of(&row.fact) == Some(run) {
                run.count(&row, body);
                facts.extend(
                    (row.undone.is_none() && facts.len() < UNDONE_MAX).then_some(row.fact.id),
                );
            }
        };
        let (body, facts) = self.fold_facts(&workspace, Some(run), gather).await?;
        let (body, count) = (body.ok_or_else(unknown)?, facts.len() as u64);
        let undo = |fact| self.withdraw(&workspace, fact, &caller.source, "undone with its run");
        let undone =
            stream::iter(facts.into_iter().map(Ok)).try_for_each_concurrent(IN_FLIGHT, undo);
        undone.await?;
        let author = disclosure.of_customer(&workspace, [], true).text(&body.author).into_owned();
        Ok(MergeRunBody { author, links: body.links - count, undone: body.undone + count, ..body })
    }

    /// Folds all facts, or those of the time of a run, page by page in the pool of reads.
    pub(crate) async fn fold_facts<T: Default + Send + 'static>(
        &self,
        workspace: &Arc<Workspace>,
        run: Option<Run>,
        add: impl Fn(&mut T, FactRow),
    ) -> Result<T, Error> {
        let (mut sum, mut after) = (T::default(), run.map(|run| run.bound(0)));
        loop {
            let (local, own) = (Arc::clone(&self.local), Arc::clone(workspace));
            let read = move |_| {
                ReadContext::for_derived_data(&local, &own)?
                    .resolve(|resolver| resolver.facts(after, PAGE_ROWS))
            };
            let mut rows = self.reads.pool().run(workspace.id, read).await?;
            rows.retain(|row| run.is_none_or(|run| row.fact.id <= run.bound(u8::MAX)));
            let Some(last) = rows.last() else { return Ok(sum) };
            after = Some(last.fact.id);
            rows.into_iter().for_each(|row| add(&mut sum, row));
        }
    }
}

/// The run and the step of a request. Without a token, a new run begins.
fn step(request: &BulkMergeRequest) -> Result<(Run, MergeStep<'_>), Error> {
    let parse = |token: &str| {
        let (run, start) = token.split_once('-')?;
        Some((Run::parse(run)?, Some(start.parse::<ProfileId>().ok()?)))
    };
    let parsed = request.page.as_deref().map_or(Some((Run(now()), None)), parse);
    let (run, start) = parsed.ok_or_else(Error::unknown_page)?;
    Ok((run, MergeStep { above: request.above, accept: &request.accept, start }))
}
