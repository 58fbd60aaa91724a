//! The zone, the capacity and the role that a node reports to the registry.

use std::time::{Duration, Instant};

use acquaint_consensus::NodeId;
use acquaint_error::Error;
use acquaint_replica::site;
use acquaint_storage::command::RegistryCommand;
use acquaint_storage::row::SiteRow;

use crate::Node;

const PAUSE: Duration = Duration::from_millis(20);

impl Node {
    /// Registers the site of this node, if the registry has another one.
    pub(crate) async fn announce_site(&self) -> Result<(), Error> {
        let (node, config) = (self.local.id().0, self.local.config());
        let row = SiteRow {
            zone: config.cluster.zone.clone(),
            capacity_bytes: self.capacity_bytes,
            is_read_replica: config.cluster.read_replica,
        };
        let known = site(&self.local.store().view(), node)?;
        if known.as_ref() != Some(&row) {
            // Only a removed node is refused, and its announcement reports that.
            self.local.register(RegistryCommand::SetSite { node, site: row }).await?;
        }
        Ok(())
    }

    /// The site of a node, which may have started a moment ago.
    pub(super) async fn site_of(&self, node: NodeId) -> Result<SiteRow, Error> {
        let begun = Instant::now();
        loop {
            if let Some(site) = site(&self.local.store().view(), node.0)? {
                return Ok(site);
            }
            if begun.elapsed() > self.local.wait_max() {
                return Err(Error::conflict(format!(
                    "node {node} has not reported its zone and role yet: wait until it is ready, or remove it"
                )));
            }
            tokio::time::sleep(PAUSE).await;
        }
    }

    /// Checks that the configuration of a node lets it vote.
    pub(crate) async fn check_may_vote(&self, node: NodeId) -> Result<(), Error> {
        if self.site_of(node).await?.is_read_replica {
            return Err(Error::conflict(format!(
                "node {node} is a read replica: to let it vote, restart it with cluster.read_replica = false"
            )));
        }
        Ok(())
    }
}
