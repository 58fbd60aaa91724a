//! The work that only the data of release 25b63bb needs.
//!
//! - Its interactions have no trust class. They get that of the key which their source names, and
//!   with it another strand. The living normalizer computes their evidence and their flags.
//! - The facts that revoke messages follow these strands.
//! - It knew no sources of orders, so the configuration names them.

use std::collections::BTreeMap;
use std::sync::Arc;

use acquaint_access::Workspace;
use acquaint_config::TrustClass;
use acquaint_identity::{RowPrefix, RowValue, Statement};
use acquaint_ingest::accepted_message;
use acquaint_profile::{
    Flags, Identifier, IdentifierId, Interaction, StrandId, Trust, WorkspaceId, strand_id,
};
use acquaint_replica::{FIRST_EPOCH, Workspaces};
use acquaint_storage::command::{IngestMessage, RegistryCommand};
use acquaint_storage::row::{AccessRight, IdentityRow, InteractionRow, SeenRow, WorkspaceRow};
use acquaint_storage::{Anchor, GroupId, Key, KeyRange, MessageHash, Order, Read};
use serde::{Deserialize, Serialize};

use super::Build;
use super::group_build::{GroupBuild, Stage};
use super::identity::{for_workspaces, write_fact};
use crate::Error;
use crate::amend::SourceTrust;

/// The facts that are read together.
const PAGE_FACTS: usize = 500;

/// The trust in the sources of each workspace.
pub(super) struct FirstRelease(BTreeMap<WorkspaceId, SourceTrust>);

/// The interactions of a workspace that have another effect than before.
#[derive(Clone, Debug, Default, Serialize, Deserialize)]
pub(super) struct Tally {
    has_server_order: bool,
    /// Those with an identifier that a new message could not have.
    unusual: u64,
    /// Those that came through a public key and now count as a server's, by source.
    promoted: BTreeMap<String, u64>,
}

impl FirstRelease {
    /// The configured keys count before the stored ones, as at each start of the release.
    pub(super) fn new(build: &Build<'_>) -> Result<Self, Error> {
        let registry = Workspaces::open(build.store.clone())?;
        let sources = build.workspaces.values().map(|workspace| {
            let stored = registry.access_keys(workspace.id).into_iter().map(|(_, key)| {
                let is_public = key.right == AccessRight::Write(acquaint_identity::Trust::Public);
                (key.id, if is_public { Trust::Public } else { Trust::Server })
            });
            let own = build.config.workspaces.iter().filter(|one| one.name == workspace.name);
            let configured = own.flat_map(|one| &one.write_keys).map(|key| match key.trust {
                TrustClass::Public => (key.name.clone(), Trust::Public),
                TrustClass::Server => (key.name.clone(), Trust::Server),
            });
            (workspace.id, SourceTrust::new(stored.chain(configured)))
        });
        Ok(Self(sources.collect()))
    }

    /// The message with an interaction, as if it arrived today.
    pub(super) fn message(
        &self,
        workspace: &Workspace,
        mut interaction: Interaction,
        tally: &mut Tally,
    ) -> Result<IngestMessage, Error> {
        let before = interaction.trust;
        if let Some(sources) = self.0.get(&workspace.id) {
            interaction.trust = sources.of(&interaction.source)?;
        }
        if interaction.trust == Trust::Server {
            let is_imported = interaction.flags.contains(Flags::ORDER_SOURCE);
            tally.has_server_order |= interaction.is_order() && !is_imported;
            if before == Trust::Public {
                *tally.promoted.entry(interaction.source.clone()).or_default() += 1;
            }
        }
        let is_usual = interaction.identifiers.iter().all(|one| is_canonical(workspace, one));
        tally.unusual += u64::from(!is_usual);
        Ok(accepted_message(workspace, interaction))
    }

    /// Completes the facts and the registry, once all interactions are stored.
    pub(super) fn finish(&self, build: &Build<'_>) -> Result<(), Error> {
        for identity in build.slot_map.identities() {
            build.group(identity)?.stage(Stage::FirstRelease, |group| {
                for_workspaces(build, group, |group, workspace| {
                    rename_strands(build, group, workspace)
                })
            })?;
        }
        let mut tallies = BTreeMap::<WorkspaceId, Tally>::new();
        for group in (0..build.slot_map.anchors_groups).map(GroupId::Anchors) {
            for (workspace, tally) in build.checkpoint(group)?.tallies {
                tallies.entry(workspace).or_default().add(tally);
            }
        }
        let mut registry = build.group(GroupId::Registry)?;
        for (workspace, tally) in tallies {
            let known = build.workspace(workspace)?;
            tally.report(&known.name);
            if tally.has_server_order && !known.order_sources.server_seen {
                registry.apply(&RegistryCommand::SeeServerOrder { workspace })?;
            }
        }
        registry.save()
    }
}

impl Tally {
    fn add(&mut self, other: Self) {
        self.has_server_order |= other.has_server_order;
        self.unusual += other.unusual;
        for (source, interactions) in other.promoted {
            *self.promoted.entry(source).or_default() += interactions;
        }
    }

    fn report(&self, workspace: &str) {
        for (source, interactions) in &self.promoted {
            tracing::warn!(
                %workspace, source, interactions,
                "interactions that came through a public key now count as those of a server: \
                 revoke the source if you do not trust them"
            );
        }
        if self.unusual > 0 {
            tracing::warn!(
                %workspace, interactions = self.unusual,
                "interactions have an identifier that is now a placeholder or spelled differently: \
                 find them by their other identifiers or their profile id"
            );
        }
    }
}

fn is_canonical(workspace: &Workspace, identifier: &Identifier) -> bool {
    workspace.namespaces.get(identifier.namespace.as_str()).is_some_and(|(_, spec)| {
        Identifier::parse(spec, &identifier.value).is_ok_and(|parsed| parsed == *identifier)
    })
}

/// Gives the workspaces their configured sources of orders, on which the flags of orders depend.
pub(super) fn set_order_sources(
    build: &Build<'_>,
    registry: &mut GroupBuild<'_>,
) -> Result<(), Error> {
    let all = KeyRange::workspaces();
    for (_, row) in registry.batch.scan::<WorkspaceRow>(&all, Order::Ascending, usize::MAX)? {
        if let Some(configured) = build.config.workspaces.iter().find(|one| one.name == row.name) {
            let names = configured.orders.sources.clone();
            registry.apply(&RegistryCommand::SetOrderSources { workspace: row.id, names })?;
        }
    }
    Ok(())
}

/// The strand under which a message is stored now, if it is.
pub(super) fn new_strand(
    rows: &impl Read,
    workspace: &Workspace,
    anchor: IdentifierId,
    old: StrandId,
    message: MessageHash,
) -> Result<Option<StrandId>, Error> {
    let anchor = Anchor::new(workspace.id, anchor);
    for SeenRow { strand, time, row, .. } in anchor.marks(message, usize::MAX, rows)? {
        let key = anchor.interaction_key((time, row));
        let Some(InteractionRow { interaction, .. }) = rows.get(&key)? else { continue };
        let ids =
            Vec::from_iter(interaction.identifiers.iter().map(|one| one.id(&workspace.secret)));
        // Every strand of the release had the id that one of a server has now.
        if strand_id(&ids, Trust::Server, false) == old {
            return Ok(Some(strand));
        }
    }
    Ok(None)
}

/// Gives the facts that revoke messages the new ids of their strands.
fn rename_strands(
    build: &Build<'_>,
    group: &mut GroupBuild<'_>,
    workspace: &Workspace,
) -> Result<(), Error> {
    loop {
        let view = build.store.view();
        let mut facts = KeyRange::identity(group.id, workspace.id, FIRST_EPOCH, &RowPrefix::Facts);
        if !group.at.after.is_empty() {
            facts = facts.after(&Key::decode(&group.at.after)?);
        }
        let page = view.scan::<IdentityRow>(&facts, Order::Ascending, PAGE_FACTS)?;
        let Some((last, _)) = page.last() else { return Ok(()) };
        group.at.after = last.encode();
        for (_, IdentityRow(row)) in page {
            let RowValue::Fact(row) = row else { continue };
            let mut row = Arc::unwrap_or_clone(row);
            let Statement::RevokeMessage(revoked) = &mut row.fact.statement else { continue };
            let id = MessageHash::of(&revoked.message_id);
            for (anchor, old) in std::mem::take(&mut revoked.strands) {
                let new =
                    new_strand(&view, workspace, IdentifierId(anchor.0), StrandId(old.0), id)?;
                revoked.strands.extend(new.map(|new| (anchor, acquaint_identity::StrandId(new.0))));
            }
            write_fact(group, workspace.id, row);
        }
        group.save_if_full()?;
    }
}
