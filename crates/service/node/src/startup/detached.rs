//! A node for a tool that works on a store while no program serves it.

use std::time::Duration;

use acquaint_config::Config;
use acquaint_consensus::Options;
use acquaint_error::Error;
use acquaint_replica::Replica;
use acquaint_storage::Store;
use acquaint_transport::NodeId;

use super::open::adjust;
use super::provision::slot_map;
use crate::Node;

/// The timeout of one step. No client waits, and a failure would repeat the work of the tool.
const STEP_TIMEOUT: Duration = Duration::from_secs(300);

impl Node {
    /// Starts the groups of a store whose node is their only voter.
    ///
    /// The node has no connections, no index and no backup. It runs only the workers of its groups,
    /// and writes nothing of its configuration to the registry.
    pub async fn detached(mut config: Config, store: Store) -> Result<Self, Error> {
        config.ingest.wait_ms_max = STEP_TIMEOUT.as_secs() * 1_000;
        config.search.enabled = false;
        config.backup.url.clear();
        let missing = || Error::Inconsistent("the store belongs to no node".to_owned());
        let row = store.node()?.ok_or_else(missing)?;
        let slot_map = slot_map(&store, &row)?;
        let configure = |options: &mut Options| {
            adjust(options, &config, &row, None);
            options.propose_timeout = STEP_TIMEOUT;
            options.disk_stall_max = STEP_TIMEOUT;
            options.disk_stall_exit = STEP_TIMEOUT * 2;
        };
        let replica =
            Replica::start_on_tokio(NodeId(row.node), store, slot_map, &configure).await?;
        let node = Self::new(config, row, replica, None)?;
        if let Err(error) = node.recover().await {
            node.shutdown().await;
            return Err(error);
        }
        Ok(node)
    }

    async fn recover(&self) -> Result<(), Error> {
        for group in self.local.groups() {
            group.recovered(STEP_TIMEOUT).await?;
        }
        self.local.workspaces().reload()?;
        Ok(())
    }
}
