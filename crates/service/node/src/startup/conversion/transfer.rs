//! Proposes the primary data of an old store to a new node: workspaces, rules, keys, facts, and
//! interactions.
//!
//! The configuration is compared before the long part. The log reports what has another effect
//! than before.

use std::collections::BTreeMap;
use std::time::{Duration, Instant};

use acquaint_access::Workspace;
use acquaint_error::Error;
use acquaint_identity::{FactRow, Statement};
use acquaint_ingest::SourceTrust;
use acquaint_profile::{
    Identifier, IdentifierId, Interaction, StrandId, Trust, WorkspaceId, strand_id,
};
use acquaint_storage::command::{IdentityCommand, IdentityOutcome, RegistryCommand};
use acquaint_storage::legacy::{LegacyStore, PageCursor};

use super::{rules, unexpected};
use crate::Node;
use crate::startup::provision::register;

const PROGRESS_INTERVAL: Duration = Duration::from_secs(10);

pub(super) async fn everything(old: &mut LegacyStore, node: &Node) -> Result<(), Error> {
    registry(old, node).await?;
    let mut transfers = BTreeMap::new();
    for workspace in node.local.workspaces().all() {
        let keys =
            old.keys.iter().cloned().chain(node.local.workspaces().access_keys(workspace.id));
        let mut transfer = Transfer {
            node,
            workspace: workspace.id,
            sources: SourceTrust::new(&workspace, keys.map(|(_, key)| key)),
            interactions: 0,
            unusual: 0,
            promoted: BTreeMap::new(),
        };
        let facts = old.identities.remove(&workspace.id).unwrap_or_default().facts;
        let mut facts: Vec<FactRow> = facts.into_values().collect();
        // Undone facts come first, while their identifiers have room for them.
        facts.sort_by_key(|row| row.undone.is_none());
        for row in facts {
            transfer.fact(old, row).await?;
        }
        transfers.insert(workspace.id, transfer);
    }
    interactions(old, &mut transfers).await?;
    for transfer in transfers.into_values() {
        rules::finish_work(node, transfer.workspace).await?;
        transfer.report()?;
    }
    Ok(())
}

async fn registry(old: &LegacyStore, node: &Node) -> Result<(), Error> {
    for group in node.local.groups() {
        group.recovered(node.local.wait_max()).await?;
    }
    for workspace in &old.workspaces {
        register(node, RegistryCommand::DefineWorkspace(workspace.clone())).await?;
    }
    for (workspace, identity) in &old.identities {
        rules::repeat(node, *workspace, identity).await?;
    }
    // The configured keys replace the stored ones, as at each start of the release. A missing
    // configuration must not open the data to everybody.
    if node.local.config().is_open() {
        register(node, RegistryCommand::ImportAccessKeys(old.keys.clone())).await?;
    }
    node.provision().await
}

async fn interactions(
    old: &mut LegacyStore,
    transfers: &mut BTreeMap<WorkspaceId, Transfer<'_>>,
) -> Result<(), Error> {
    let (mut cursor, mut reported) = (PageCursor::default(), Instant::now());
    loop {
        let mut page: BTreeMap<WorkspaceId, Vec<Interaction>> = BTreeMap::new();
        for (workspace, interaction) in old.next_page(&mut cursor)? {
            page.entry(workspace).or_default().push(interaction);
        }
        if page.is_empty() {
            return Ok(());
        }
        for (workspace, interactions) in page {
            let missing = || {
                Error::Inconsistent(format!("interactions refer to missing workspace {workspace}"))
            };
            transfers.get_mut(&workspace).ok_or_else(missing)?.store(interactions).await?;
        }
        if reported.elapsed() >= PROGRESS_INTERVAL {
            tracing::info!(percent = cursor.percent(), "converting interactions");
            reported = Instant::now();
        }
    }
}

/// The transfer of one workspace.
struct Transfer<'a> {
    node: &'a Node,
    workspace: WorkspaceId,
    sources: SourceTrust,
    interactions: u64,
    /// Interactions with an identifier that a new message could not have.
    unusual: u64,
    /// Interactions that came through a public key and now count as a server's, by source.
    promoted: BTreeMap<String, u64>,
}

impl Transfer<'_> {
    async fn store(&mut self, mut interactions: Vec<Interaction>) -> Result<(), Error> {
        self.node.local.check_space()?;
        let workspace = self.node.local.workspace(self.workspace)?;
        for one in &mut interactions {
            let before = std::mem::replace(&mut one.trust, self.sources.of(&one.source));
            if (before, one.trust) == (Trust::Public, Trust::Server) {
                *self.promoted.entry(one.source.clone()).or_default() += 1;
            }
            self.interactions += 1;
            self.unusual +=
                u64::from(!one.identifiers.iter().all(|id| is_canonical(&workspace, id)));
        }
        self.node.ingest.store_accepted(&workspace, interactions).await
    }

    async fn fact(&mut self, old: &LegacyStore, row: FactRow) -> Result<(), Error> {
        let (FactRow { mut fact, undone }, node) = (row, self.node);
        let (id, workspace) = (fact.id, node.local.workspace(self.workspace)?);
        if let Statement::RevokeMessage(message) = &mut fact.statement {
            // The id of a strand now depends on the trust.
            for (anchor, strand) in std::mem::take(&mut message.strands) {
                let (at, strand) = (IdentifierId(anchor.0), StrandId(strand.0));
                let found = old.interaction(workspace.id, at, strand, &message.message_id)?;
                let Some(mut one) = found else { continue };
                one.trust = self.sources.of(&one.source);
                let ids: Vec<_> =
                    one.identifiers.iter().map(|id| id.id(&workspace.secret)).collect();
                let strand = strand_id(&ids, one.trust, one.is_from_mail());
                let location = (anchor, acquaint_identity::StrandId(strand.0));
                message.strands.insert(location);
                if undone.is_none() {
                    // Before the others: the strand may have outgrown the limit of a revocation.
                    node.ingest.store_accepted(&workspace, vec![one]).await?;
                    node.revoke_message(&workspace, location, &message.message_id, id, true)
                        .await?;
                }
            }
        }
        let state = IdentityCommand::State { workspace: workspace.id, fact };
        let undo = undone.map(|undo| IdentityCommand::UndoFact {
            workspace: workspace.id,
            fact: id,
            undo,
        });
        for command in std::iter::once(state).chain(undo) {
            match node.local.propose(workspace.identity_group, &command).await? {
                IdentityOutcome::Taken { .. } => {}
                IdentityOutcome::Refused(reason) => {
                    tracing::warn!(workspace = %workspace.name, %id, %reason, "a fact is left out");
                    break;
                }
                other => return Err(unexpected(&other)),
            }
        }
        Ok(())
    }

    fn report(&self) -> Result<(), Error> {
        let workspace = self.node.local.workspace(self.workspace)?.name.clone();
        tracing::info!(%workspace, interactions = self.interactions, "converted a workspace");
        for (source, interactions) in &self.promoted {
            tracing::warn!(
                %workspace,
                source,
                interactions,
                "interactions that came through a public key now count as those of a server: \
                 revoke the source if you do not trust them"
            );
        }
        if self.unusual > 0 {
            tracing::warn!(
                %workspace,
                interactions = self.unusual,
                "interactions have an identifier that is now a placeholder or spelled differently: \
                 find them by their other identifiers or their profile id"
            );
        }
        Ok(())
    }
}

fn is_canonical(workspace: &Workspace, identifier: &Identifier) -> bool {
    workspace.namespaces.get(identifier.namespace.as_str()).is_some_and(|(_, spec)| {
        Identifier::parse(spec, &identifier.value).is_ok_and(|parsed| parsed == *identifier)
    })
}
