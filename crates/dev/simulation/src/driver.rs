//! The use cases of a replica without configuration and HTTP, for a simulation.
//!
//! - They use the same conditions and the same reads as those of a node.
//! - Everything nondeterministic comes from the caller.

use std::sync::Arc;
use std::time::Duration;

use acquaint_access::{Disclosure, Workspace};
use acquaint_api::profiles::TimelinePage;
use acquaint_api::{ErrorCode, ProfileKeyError};
use acquaint_consensus::Runtime;
use acquaint_customer_view::{ReadContext, TimelineOptions};
use acquaint_error::Error;
use acquaint_identity::{Fact, FactId, IdentifierId};
use acquaint_ingest::{Ack, ingest};
use acquaint_profile::{Profile, WorkspaceId};
use acquaint_query::{parsed, timeline_page};
use acquaint_replica::{LastEvidence, Replica};
use acquaint_storage::command::{IdentityCommand, IdentityOutcome, IngestBatch};
use acquaint_storage::{GroupId, Slot};

/// Facts that one list reads.
const FACTS_MAX: usize = 100_000;

/// The replica that a simulated client uses.
pub(crate) struct Driver<'a, R: Runtime>(pub(crate) &'a Replica<R>);

fn invalid_key(error: ProfileKeyError) -> Error {
    Error::refused(ErrorCode::InvalidKey, error.to_string())
}

impl<R: Runtime> Driver<'_, R> {
    /// Ingests messages for one anchors group, and returns the index of their command when the
    /// condition of the response is met.
    pub(crate) async fn ingest(
        &self,
        batch: IngestBatch,
        ack: Ack,
        within: Duration,
    ) -> Result<u64, Error> {
        let first = batch.messages.first();
        let group = first.map(|message| self.0.slot_map.group_of(Slot::of(&message.anchor)));
        let Some(group @ GroupId::Anchors(number)) = group else {
            return Err(Error::Inconsistent("a batch has no message".to_owned()));
        };
        let workspace = batch.workspace;
        let (index, outcomes) = ingest(&self.0.store, self.0.group(group)?, batch).await?;
        self.0.wait_applied(group, index, within).await?;
        if ack == Ack::Identified {
            let mut evidence = LastEvidence::new(workspace);
            evidence.add(number, &outcomes);
            let identified = R::timeout(within, self.0.wait_identified(evidence)).await;
            identified.map_err(|_| Error::Unavailable {
                message: "the messages did not become visible in time".to_owned(),
            })?;
        }
        Ok(index)
    }

    /// Waits until this node shows everything that any node has acknowledged before the call.
    pub(crate) async fn wait_strong(&self, within: Duration) -> Result<(), Error> {
        self.0.consensus.barrier().await.map_err(Error::Barrier)?;
        self.0.wait_all_identified(within).await
    }

    /// The message ids in the timeline of a customer, latest first. `None` if the customer is
    /// unknown.
    pub(crate) fn messages(
        &self,
        workspace: WorkspaceId,
        key: &str,
    ) -> Result<Option<Vec<String>>, Error> {
        let workspace = self.workspace(workspace)?;
        let context = ReadContext::of_replica(
            self.0,
            &workspace,
            Disclosure::everything(),
            None,
            usize::MAX,
        )?;
        let options = TimelineOptions { limit: usize::MAX, ..TimelineOptions::default() };
        let key = key.parse().map_err(invalid_key)?;
        match timeline_page::json(&context, &key, &options, <[u8]>::len) {
            Ok(json) => {
                let page: TimelinePage = parsed::body(&json)?;
                let interactions = page.interactions.into_iter();
                Ok(Some(interactions.map(|interaction| interaction.message_id).collect()))
            }
            Err(error) if error.code() == ErrorCode::ProfileNotFound => Ok(None),
            Err(error) => Err(error),
        }
    }

    /// The id and the profile of a customer. `None` if the customer is unknown.
    pub(crate) fn profile(
        &self,
        workspace: WorkspaceId,
        key: &str,
    ) -> Result<Option<(IdentifierId, Profile)>, Error> {
        let (workspace, all) = (self.workspace(workspace)?, Disclosure::everything());
        let context = ReadContext::of_replica(self.0, &workspace, all, None, usize::MAX)?;
        match context.profile(&key.parse().map_err(invalid_key)?) {
            Ok(view) => Ok(Some((view.canonical, context.fold(&view)?.profile))),
            Err(error) if error.code() == ErrorCode::ProfileNotFound => Ok(None),
            Err(error) => Err(error),
        }
    }

    /// States a fact, and returns once this node has applied it.
    pub(crate) async fn state_fact(
        &self,
        workspace: WorkspaceId,
        fact: Fact,
        within: Duration,
    ) -> Result<(), Error> {
        let group = self.workspace(workspace)?.identity_group;
        let command = IdentityCommand::State { workspace, fact };
        match self.0.decide(group, &command, within).await? {
            IdentityOutcome::Taken { .. } => Ok(()),
            other => Err(Error::Inconsistent(format!("unexpected outcome of a fact: {other:?}"))),
        }
    }

    /// The facts in force.
    pub(crate) fn facts(&self, workspace: WorkspaceId) -> Result<Vec<FactId>, Error> {
        let workspace = self.workspace(workspace)?;
        let context = ReadContext::of_replica(
            self.0,
            &workspace,
            Disclosure::everything(),
            None,
            usize::MAX,
        )?;
        let rows = context.resolve(|resolver| resolver.facts(None, FACTS_MAX))?;
        let in_force = rows.iter().filter(|row| row.undone.is_none());
        Ok(in_force.map(|row| row.fact.id).collect())
    }

    fn workspace(&self, id: WorkspaceId) -> Result<Arc<Workspace>, Error> {
        self.0.workspaces.get(id).ok_or_else(|| Error::Unavailable {
            message: format!("this node has not applied workspace {} yet", id.0),
        })
    }
}
