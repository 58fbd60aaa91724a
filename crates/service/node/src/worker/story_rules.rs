//! Brings the rules for stories, consents and traits from the configuration to the registry, and
//! from there to the anchors groups.

use std::sync::{Arc, Weak};
use std::time::Duration;

use acquaint_error::Error;
use acquaint_replica::{Progress, Worker};
use acquaint_storage::command::RegistryCommand;
use tokio::sync::watch;

use crate::Node;

/// The longest pause between two rounds. A new leader of a group waits for it.
const INTERVAL: Duration = Duration::from_secs(2);
/// The longest wait for one command.
const COMMAND_TIMEOUT: Duration = Duration::from_secs(10);

/// The worker that spreads the rules.
pub(crate) struct StoryRulesWriter {
    node: Weak<Node>,
    registered: watch::Receiver<u64>,
    /// Whether the configuration was written. Each start does so once, so that nodes with
    /// different files do not take turns.
    is_configured: bool,
}

impl StoryRulesWriter {
    pub(crate) fn new(node: &Arc<Node>) -> Self {
        let registered = node.local.replica().registered();
        Self { node: Arc::downgrade(node), registered, is_configured: false }
    }
}

impl Worker for StoryRulesWriter {
    fn name(&self) -> String {
        "story-rules".to_owned()
    }

    async fn work(&mut self) -> Result<Progress, Error> {
        let Some(node) = self.node.upgrade() else {
            return Ok(Progress::Finished);
        };
        if node.is_ready() {
            if !self.is_configured {
                configure_stories(&node).await?;
                self.is_configured = true;
            }
            index_stories(&node).await?;
        }
        Ok(Progress::Idle)
    }

    async fn wait(&mut self) {
        // Either end of the wait begins the next round.
        let _ = tokio::time::timeout(INTERVAL, self.registered.changed()).await;
    }
}

/// Writes the configured rules that differ from the registry.
pub(crate) async fn configure_stories(node: &Node) -> Result<(), Error> {
    let config = node.local.config();
    for configured in &config.workspaces {
        let Some(known) = node.local.workspaces().by_name(&configured.name) else { continue };
        let (workspace, rules) = (known.id, configured.story_rules());
        let opt_outs = configured.opt_outs.rules();
        let purposes = configured.all_consent_purposes();
        let commands = [
            (*known.consent_purposes != purposes)
                .then_some(RegistryCommand::SetConsentPurposes { workspace, purposes }),
            (known.story != rules).then_some(RegistryCommand::SetStoryRules { workspace, rules }),
            (known.opt_outs != opt_outs)
                .then_some(RegistryCommand::SetOptOuts { workspace, opt_outs }),
            (known.trait_rules != configured.trait_rules).then(|| RegistryCommand::SetTraitRules {
                workspace,
                rules: configured.trait_rules.clone(),
            }),
        ];
        for command in commands.into_iter().flatten() {
            node.local.register(command).await?;
        }
    }
    Ok(())
}

/// Gives the rules in the registry to the anchors groups that this node leads.
pub(crate) async fn index_stories(node: &Node) -> Result<(), Error> {
    let replica = node.local.replica();
    for group in replica.anchors_groups() {
        if node.local.group(group)?.is_leader() {
            for workspace in node.local.workspaces().all() {
                replica.set_reading(group, &workspace, COMMAND_TIMEOUT).await?;
            }
        }
    }
    Ok(())
}
