//! The first order of a server in a workspace without configured sources of orders.
//!
//! The registry records it before the order itself is proposed. Then the profiles of all customers
//! count only the orders of servers.

use acquaint_access::Workspace;
use acquaint_error::Error;
use acquaint_profile::{Interaction, Trust};
use acquaint_storage::command::{RegistryCommand, RegistryOutcome};

use crate::Ingest;
use crate::batcher::entries::Entry;

impl Ingest {
    /// Records the first order of a server, if one of these entries has it.
    pub(crate) async fn see_server_order(
        &self,
        workspace: &Workspace,
        entries: &[Entry],
    ) -> Result<(), Error> {
        if workspace.order_sources.server_seen {
            return Ok(());
        }
        let mut messages = entries.iter().flat_map(|entry| &entry.batch.messages.messages);
        let is_server_order = |interaction: &Interaction| {
            interaction.trust == Trust::Server && interaction.is_order()
        };
        if !messages.any(|message| is_server_order(&message.interaction)) {
            return Ok(());
        }
        let command = RegistryCommand::SeeServerOrder { workspace: workspace.id };
        match self.local.register(command).await? {
            RegistryOutcome::Done => Ok(()),
            other => Err(Error::Inconsistent(format!(
                "unexpected outcome of recording a server's order: {other:?}"
            ))),
        }
    }
}
