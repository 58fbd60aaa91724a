//! Interactions of release 25b63bb, from its store or from its export.
//!
//! They have no trust class. They get that of the key which their source names, and an unknown
//! source counts as a server.

use std::collections::BTreeMap;
use std::sync::Arc;

use acquaint_access::Workspace;
use acquaint_api::tracking::Message;
use acquaint_error::Error;
use acquaint_identity::Trust;
use acquaint_profile::{Interaction, Timestamp};
use acquaint_replica::rollups;
use acquaint_storage::row::Causes;
use acquaint_storage::row::{AccessKeyRow, AccessRight};

use crate::Ingest;
use crate::batcher::entries::{Entries, entry_bytes_max};
use crate::ingest::Messages;
use crate::normalize::message_id::Delivery;
use crate::normalize::{Normalizer, Origin, of_interaction, order_sources};

/// The trust in the sources of a workspace.
pub struct SourceTrust {
    workspace: String,
    known: BTreeMap<String, Trust>,
}

impl SourceTrust {
    /// Of two keys with one id, the later one counts.
    pub fn new(workspace: &Workspace, keys: impl Iterator<Item = AccessKeyRow>) -> Self {
        let known = keys.filter(|key| key.workspace == workspace.id).map(|key| match key.right {
            AccessRight::Write(trust) => (key.id, trust),
            AccessRight::Token(_) => (key.id, Trust::Server),
            AccessRight::VerifyLogins(_) => (key.id, Trust::Public),
        });
        Self { workspace: workspace.name.clone(), known: known.collect() }
    }

    /// The trust in a source. An unknown one is reported once.
    pub fn of(&mut self, source: &str) -> acquaint_profile::Trust {
        of_interaction(*self.known.entry(source.to_owned()).or_insert_with(|| {
            tracing::warn!(
                workspace = %self.workspace,
                source,
                "unknown source: no key has this name, so its interactions count as those of a server"
            );
            Trust::Server
        }))
    }
}

impl Ingest {
    /// Completes the messages of an export that have no trust.
    pub(crate) fn with_trust(&self, workspace: &Arc<Workspace>, messages: Messages) -> Messages {
        let (local, workspace, mut sources) = (self.local.clone(), workspace.clone(), None);
        Box::new(messages.map(move |mut message| {
            if let Ok(Message { recorded: Some(recorded), timestamp, .. }) = &mut message
                && recorded.trust.is_empty()
            {
                let sources = sources.get_or_insert_with(|| {
                    let keys = local.workspaces().access_keys(workspace.id);
                    SourceTrust::new(&workspace, keys.into_iter().map(|(_, key)| key))
                });
                sources.of(&recorded.source).as_str().clone_into(&mut recorded.trust);
                // The export has no day of receipt either.
                let day = timestamp.as_deref().and_then(|time| time.get(..10));
                recorded.received_on = recorded.received_on.take().or(day.map(str::to_owned));
            }
            message
        }))
    }

    /// Stores interactions that were accepted before, so that no quota or rate applies. Those of
    /// erased people are left out. Returns when their evidence is resolved.
    pub async fn store_accepted(
        &self,
        workspace: &Workspace,
        interactions: Vec<Interaction>,
    ) -> Result<(), Error> {
        let local = &self.local;
        let normalizer = Normalizer {
            workspace,
            source: "",
            trust: Trust::Server,
            origin: Origin::Api,
            may_restore: true,
            email_in_properties: false,
            received: Timestamp::MIN,
            delivery: &Delivery::new(None),
            import_run: None,
            history_ms: local.config().experience.history_ms(),
            rollup_version: rollups::version_of_new(local.store())?,
        };
        let bytes_max = entry_bytes_max(local.workspaces());
        let mut entries = Entries::new(workspace.id, *local.slot_map(), usize::MAX, bytes_max);
        for (index, mut one) in interactions.into_iter().enumerate() {
            one.flags = one.flags.with_rollup_version(normalizer.rollup_version);
            one.flags |= order_sources::flags(&workspace.order_sources, &one);
            let is_server = one.trust == acquaint_profile::Trust::Server;
            let trust = if is_server { Trust::Server } else { Trust::Public };
            let mut message = normalizer.command(one, trust).message;
            message.causes = Causes::MAINTENANCE;
            if !normalizer.is_erased(local.workspaces().erasures(), &message) {
                entries.push(index, message);
            }
        }
        let entries = entries.finish();
        self.see_firsts(workspace, &entries).await?;
        for entry in entries {
            let group = local.group(entry.group)?;
            let (index, _) = crate::ingest(local.store(), group, entry.batch.messages).await?;
            local.wait_applied(entry.group, index).await?;
        }
        local.replica().wait_all_identified(local.wait_max()).await
    }
}
