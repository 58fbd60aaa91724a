//! Stores interactions that no sender waits for, such as the copies of stored opt-outs.

use acquaint_access::Workspace;
use acquaint_error::Error;
use acquaint_identity::Trust;
use acquaint_profile::{Interaction, Timestamp};
use acquaint_storage::command::IngestMessage;
use acquaint_storage::row::Causes;

use crate::Ingest;
use crate::batcher::entries::{Entries, entry_bytes_max};
use crate::normalize::message_id::Delivery;
use crate::normalize::{Normalizer, Origin, order_sources};

/// The message with an interaction that was accepted before. Its cause is maintenance.
pub fn accepted_message(workspace: &Workspace, mut interaction: Interaction) -> IngestMessage {
    interaction.flags |= order_sources::flags(&workspace.order_sources, &interaction);
    let trust = match interaction.trust {
        acquaint_profile::Trust::Public => Trust::Public,
        acquaint_profile::Trust::Verified => Trust::Verified,
        acquaint_profile::Trust::Server => Trust::Server,
    };
    let normalized = normalizer(workspace, &Delivery::new(None)).command(interaction, trust);
    IngestMessage { causes: Causes::MAINTENANCE, ..normalized.message }
}

/// A normalizer without a request. The interactions have their source and their times.
fn normalizer<'a>(workspace: &'a Workspace, delivery: &'a Delivery) -> Normalizer<'a> {
    Normalizer {
        workspace,
        source: "",
        trust: Trust::Server,
        origin: Origin::Api,
        may_restore: true,
        email_in_properties: false,
        received: Timestamp::MIN,
        first_receipt: 0,
        delivery,
        import_run: None,
        history_ms: 0,
    }
}

impl Ingest {
    /// Stores interactions that were accepted before, so that no quota or rate applies. Those of
    /// erased people are left out. Returns when their evidence is resolved.
    pub async fn store_accepted(
        &self,
        workspace: &Workspace,
        interactions: Vec<Interaction>,
    ) -> Result<(), Error> {
        let local = &self.local;
        let delivery = Delivery::new(None);
        let normalizer = normalizer(workspace, &delivery);
        let bytes_max = entry_bytes_max(local.workspaces());
        let mut entries = Entries::new(workspace.id, *local.slot_map(), usize::MAX, bytes_max);
        for (index, one) in interactions.into_iter().enumerate() {
            let message = accepted_message(workspace, one);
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
