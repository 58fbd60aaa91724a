//! The undo of an import.
//!
//! ```text
//! interactions with the mark ─► announcement ─► opt-outs stated again ─► revisions
//! ```
//!
//! - The marks are its only state, so any node can continue it, or begin it again.
//! - A message that another run has stated too only loses the mark of this one.
//! - An opt-out is stored again before its message goes.
//! - It states no safeguards: the graph becomes that of the remaining messages.

use std::collections::BTreeSet;
use std::ops::ControlFlow;

use acquaint_access::{Action, Caller, Scope, now};
use acquaint_api::imports::{
    ImportRun, ImportUndoBody, ImportUndoRequest, KeptRefusalsBody, KeptRefusalsQuery,
};
use acquaint_customer_view::ReadContext;
use acquaint_error::Error;
use acquaint_ingest::Ingest;
use acquaint_profile::{Interaction, WorkspaceId};
use acquaint_storage::command::{Edit, LifecycleCommand, StrandPlace};
use acquaint_storage::row::UndoRow;

use super::opt_outs;
use super::search::Search;
use crate::Lifecycle;
use crate::reviser::Revisions;

/// The statements at which a read ends.
const STATEMENTS_ENOUGH: usize = 256;

/// The changes that one read has found.
#[derive(Default)]
struct Withdrawal {
    revisions: Revisions,
    statements: Vec<Interaction>,
    messages: u64,
    refusing: u64,
    shared: u64,
}

impl Withdrawal {
    fn read(context: &ReadContext<'_>, run: ImportRun, search: &mut Search) -> Result<Self, Error> {
        let mut found = Self::default();
        let resumed = search.anchor();
        search.advance_in_run(context, run, |key, row| {
            let is_message = opt_outs::kept(&row.interaction).is_none();
            if is_message && row.interaction.import_runs().len() > 1 {
                found.shared += 1;
                found.revisions.push(key, row.strand, Edit::Unmark(run.number()));
            } else if is_message {
                let statements = opt_outs::statements(context, run, &row.interaction)?;
                found.messages += 1;
                found.refusing += u64::from(!statements.is_empty());
                found.statements.extend(statements);
                found.revisions.push(key, row.strand, Edit::Withdraw);
            }
            let is_full = found.revisions.is_full() || found.statements.len() >= STATEMENTS_ENOUGH;
            Ok(if is_full { ControlFlow::Break(()) } else { ControlFlow::Continue(()) })
        })?;
        found.revisions.moved_between(resumed, search.anchor());
        Ok(found)
    }
}

impl Lifecycle {
    /// Deletes or counts the next messages of a run. `ingest` stores their opt-outs.
    pub async fn undo_import(
        &self,
        ingest: &Ingest,
        caller: &Caller,
        run: ImportRun,
        request: &ImportUndoRequest,
    ) -> Result<ImportUndoBody, Error> {
        let (workspace, deletes) = (caller.workspace, !request.dry_run);
        let action = if deletes { Action::UndoImport } else { Action::PreviewImportUndo };
        let mut search = Search::new(workspace, &run.to_string(), action, request.page.as_deref())?;
        let step = Box::pin(async move {
            self.local.catch_up().await?;
            let (mut body, mut strands) = (ImportUndoBody::default(), BTreeSet::new());
            while search.continues() {
                let read = self.read(workspace, move |context| {
                    Ok((Withdrawal::read(context, run, &mut search)?, search))
                });
                let found;
                (found, search) = read.await?;
                body.messages += found.messages;
                body.refusing += found.refusing;
                body.shared += found.shared;
                if deletes && found.messages > 0 {
                    strands.extend(self.withdraw(ingest, workspace, found).await?);
                } else if deletes {
                    // The read can have found marks, or left an anchor that an earlier one holds.
                    strands.extend(self.revise(workspace, found.revisions).await?);
                }
            }
            if deletes {
                self.finish_revisions(workspace, strands).await?;
            }
            Ok(ImportUndoBody { next: search.next_page(), ..body })
        });
        let operation = action.on(&run.to_string());
        match deletes {
            true => self.audit.audited_change(caller, operation, step).await,
            false => self.audit.audited_read(caller, operation, step).await,
        }
    }

    /// Applies the changes of a read. Returns their strands.
    async fn withdraw(
        &self,
        ingest: &Ingest,
        id: WorkspaceId,
        found: Withdrawal,
    ) -> Result<BTreeSet<StrandPlace>, Error> {
        // An erasure finds its person and its safeguards by links that the undo can remove.
        if self.is_erasing(id) {
            let message = "cannot undo an import while an erasure is pending".to_owned();
            return Err(Error::Unavailable { message });
        }
        let (workspace, time) = (self.local.workspace(id)?, now());
        if workspace.undo.is_none_or(|row| row.is_due(time)) {
            self.register(LifecycleCommand::AnnounceUndo(id, UndoRow { time })).await?;
        }
        if !found.statements.is_empty() {
            ingest.store_accepted(&workspace, found.statements).await?;
        }
        self.revise(id, found.revisions).await
    }

    /// A page of the opt-outs that remain of an undone run.
    pub async fn kept_refusals(
        &self,
        caller: &Caller,
        run: ImportRun,
        query: &KeptRefusalsQuery,
    ) -> Result<KeptRefusalsBody, Error> {
        let action = Action::ListKeptRefusals;
        let mut search =
            Search::new(caller.workspace, &run.to_string(), action, query.page.as_deref())?;
        let may_read = caller.scopes.contains(&Scope::ProfilesRead) && caller.purposes.is_empty();
        let list = async move {
            self.local.catch_up().await?;
            let mut opt_outs = Vec::new();
            while search.continues() {
                let read = self.read(caller.workspace, move |context| {
                    search.advance_in_run(context, run, |_, row| {
                        opt_outs.extend(opt_outs::kept(&row.interaction));
                        Ok(ControlFlow::Continue(()))
                    })?;
                    Ok((opt_outs, search))
                });
                (opt_outs, search) = read.await?;
            }
            if !may_read {
                opt_outs.iter_mut().for_each(|opt_out| opt_out.key = None);
            }
            Ok(KeptRefusalsBody { refusals: opt_outs, next: search.next_page() })
        };
        self.audit.audited_read(caller, action.on(&run.to_string()), list).await
    }
}
