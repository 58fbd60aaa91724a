//! Writes the counts of the sources to the registry, where every node finds them, and the hours in
//! which access keys were used.
//!
//! A command holds the totals of this node, and not the difference to the last ones. It can
//! therefore be repeated, and a failed one is made up for by the next.

use std::sync::{Arc, Weak};
use std::time::Duration;

use acquaint_error::Error;
use acquaint_replica::proposals::propose_repeatable;
use acquaint_replica::{Progress, Worker};
use acquaint_storage::GroupId;
use acquaint_storage::command::RegistryCommand;

use crate::Usage;

/// The pause between two writes. A crash loses the counts of this time.
const INTERVAL: Duration = Duration::from_secs(5);
/// Sources in one command, at most.
const SOURCES_PER_COMMAND_MAX: usize = 100;

/// Access keys in one command, at most.
const KEYS_PER_COMMAND_MAX: usize = 1_000;

/// The worker that writes the counts.
pub struct SourceWriter {
    usage: Weak<Usage>,
}

impl SourceWriter {
    /// Creates the worker.
    pub fn new(usage: &Arc<Usage>) -> Self {
        Self { usage: Arc::downgrade(usage) }
    }
}

impl Worker for SourceWriter {
    /// Counts can wait while the registry has no leader.
    const BACKOFF_MIN: Duration = Duration::from_secs(1);

    fn name(&self) -> String {
        "source-counts".to_owned()
    }

    async fn work(&mut self) -> Result<Progress, Error> {
        let Some(usage) = self.usage.upgrade() else {
            return Ok(Progress::Finished);
        };
        usage.write_source_counts().await?;
        usage.write_key_uses().await?;
        Ok(Progress::Idle)
    }

    async fn wait(&mut self) {
        tokio::time::sleep(INTERVAL).await;
    }
}

impl Usage {
    /// Writes the hours in which keys were used. Each key has at most one write an hour and node.
    async fn write_key_uses(&self) -> Result<(), Error> {
        let used = self.local.workspaces().unwritten_uses(KEYS_PER_COMMAND_MAX);
        if used.is_empty() {
            return Ok(());
        }
        let registry = self.local.group(GroupId::Registry)?;
        propose_repeatable(self.local.store(), registry, &RegistryCommand::UseAccessKeys(used))
            .await?;
        Ok(())
    }

    /// Writes all counts that the registry does not have yet.
    pub async fn write_source_counts(&self) -> Result<(), Error> {
        loop {
            self.blank_samples();
            let sources = self.source_counts.unwritten(SOURCES_PER_COMMAND_MAX);
            if sources.is_empty() {
                return Ok(());
            }
            let command = RegistryCommand::CountMessages { node: self.local.id().0, sources };
            let registry = self.local.group(GroupId::Registry)?;
            propose_repeatable(self.local.store(), registry, &command).await?;
            if let RegistryCommand::CountMessages { sources, .. } = command {
                self.source_counts.set_written(&sources);
            }
        }
    }
}
