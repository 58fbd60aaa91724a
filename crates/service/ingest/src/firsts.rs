//! The first messages of a kind, which the registry records before they are proposed.
//!
//! - From the first order of a server on, the profiles of a workspace without configured sources
//!   of orders count only the orders of servers. An imported order is no such first one.
//! - From the first message that names nobody on, or the first order that can move, reads look
//!   for the things of a customer.

use acquaint_access::Workspace;
use acquaint_error::Error;
use acquaint_profile::{Flags, Interaction, Trust};
use acquaint_storage::command::{RegistryCommand, RegistryOutcome};

use crate::Ingest;
use crate::batcher::entries::Entry;

impl Ingest {
    /// Records what these entries are the first to have in their workspace.
    pub(crate) async fn see_firsts(
        &self,
        workspace: &Workspace,
        entries: &[Entry],
    ) -> Result<(), Error> {
        let has = |is_of_kind: fn(&Interaction) -> bool| {
            let mut messages = entries.iter().flat_map(|entry| &entry.batch.messages.messages);
            messages.any(|message| is_of_kind(&message.interaction))
        };
        let sources = &workspace.order_sources;
        // The flag of an imported order has another meaning where sources are configured.
        let switches: fn(&Interaction) -> bool =
            if sources.names.is_empty() { is_new_order_of_server } else { is_order_of_server };
        if !sources.server_seen && has(switches) {
            self.record(RegistryCommand::SeeServerOrder { workspace: workspace.id }).await?;
        }
        if !workspace.has_things() && has(|one| one.is_by_id() || one.may_move_order()) {
            self.record(RegistryCommand::SeeThing { workspace: workspace.id }).await?;
        }
        Ok(())
    }

    async fn record(&self, first: RegistryCommand) -> Result<(), Error> {
        match self.local.register(first).await? {
            RegistryOutcome::Done => Ok(()),
            other => Err(Error::Inconsistent(format!(
                "unexpected outcome of recording the first message of a kind: {other:?}"
            ))),
        }
    }
}

fn is_new_order_of_server(interaction: &Interaction) -> bool {
    is_order_of_server(interaction) && !interaction.flags.contains(Flags::ORDER_SOURCE)
}

fn is_order_of_server(interaction: &Interaction) -> bool {
    interaction.trust == Trust::Server && interaction.is_order()
}
