//! Keeps operator facts from bringing an erased person back. A fact stores its identifiers, and
//! gives them a profile.
//!
//! A fact is checked before and after it is stored. The eraser reads the facts after the tombstones
//! are stored, so either it finds the fact, or the second check finds the tombstones.

use std::sync::Arc;
use std::time::Duration;

use acquaint_access::Workspace;
use acquaint_api::ErrorCode;
use acquaint_customer_view::ReadContext;
use acquaint_error::Error;
use acquaint_identity::{EvidenceIdentifier, Fact, FactId, Reader, RowKey, RowValue, Statement};
use acquaint_profile::{Identifier, Timestamp};
use acquaint_replica::LocalReplica;
use acquaint_storage::Graph;
use acquaint_storage::command::IdentityCommand;

use crate::Node;

/// The longest wait for erasures. A fact needs no leader in the anchors groups.
const BARRIER_WAIT: Duration = Duration::from_secs(1);

impl Node {
    /// Waits for the erasures that other nodes have acknowledged.
    pub(super) async fn learn_of_erasures(&self) {
        // The barrier covers all groups. After its failure, the tombstones of this node decide.
        let _ = tokio::time::timeout(BARRIER_WAIT, self.local.barrier()).await;
    }

    /// Refuses a fact of this time about an erased identifier. After `forget`, it is accepted once
    /// a later message has the identifier.
    pub(super) async fn check_unerased(
        &self,
        workspace: &Arc<Workspace>,
        named: &[&EvidenceIdentifier],
        at: Timestamp,
    ) -> Result<(), Error> {
        for one in named {
            let Some(spec) = workspace.namespaces.iter().nth(one.rank.0.into()) else { continue };
            let one = Identifier { namespace: spec.name.clone(), value: one.canonical.clone() };
            let is_barred = self.local.workspaces().erasures().read(workspace.id, |own| {
                let tombstone = own.tombstones.get(&workspace.common_id(&one))?;
                Some(tombstone.rejects(at, false) || own.is_pending(tombstone))
            });
            let Some(is_barred) = is_barred.flatten() else { continue };
            if is_barred || !self.has_evidence(Arc::clone(workspace), one).await? {
                let name = &spec.name;
                return Err(refused(&format!("the `{name}` of the fact names an erased person")));
            }
        }
        Ok(())
    }

    /// Erases and refuses those of some new facts that an erasure has overtaken.
    pub(super) async fn confirm_unerased(
        &self,
        workspace: &Arc<Workspace>,
        facts: &[Fact],
    ) -> Result<(), Error> {
        self.learn_of_erasures().await;
        let mut result = Ok(());
        for fact in facts {
            let named = match &fact.statement {
                Statement::RevokeMessage(message) => vec![&message.identifier],
                other => other.ends(),
            };
            let checked = self.check_unerased(workspace, &named, Timestamp(fact.at_ms)).await;
            if let Err(Error::Refused { code: ErrorCode::IdentifierBlocked, .. }) = checked {
                let erase = IdentityCommand::EraseFact { workspace: workspace.id, fact: fact.id };
                self.decide(workspace, &erase).await?;
            }
            result = result.and(checked);
        }
        result
    }

    /// Refuses the fact of an export, if an erasure has left only its id.
    pub(super) fn check_id_unerased(&self, workspace: &Workspace, id: FactId) -> Result<(), Error> {
        let (view, serving) = self.local.serving(workspace)?;
        match Graph::new(&view, serving.rules.partition).get(&RowKey::Fact { fact: id })? {
            // Every other withdrawn fact has an author.
            Some(RowValue::Fact(row)) if row.undone.is_some() && row.fact.author.is_empty() => {
                Err(refused("the fact names an erased person"))
            }
            _ => Ok(()),
        }
    }

    async fn has_evidence(
        &self,
        workspace: Arc<Workspace>,
        one: Identifier,
    ) -> Result<bool, Error> {
        let read = move |local: &Arc<LocalReplica>| {
            ReadContext::for_derived_data(local, &workspace)?.has_evidence(&one)
        };
        self.local.run_blocking(&self.local, read).await?
    }
}

fn refused(why: &str) -> Error {
    Error::refused(ErrorCode::IdentifierBlocked, format!("{why}: nothing is stored"))
}
