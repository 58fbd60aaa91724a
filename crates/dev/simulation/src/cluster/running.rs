//! A running node.

use std::sync::Arc;
use std::sync::atomic::{AtomicBool, Ordering};
use std::time::Duration;

use acquaint_consensus::{Consensus, Group, NodeId, Options, Runtime};
use acquaint_replica::Replica;
use acquaint_storage::command::{RegistryCommand, RegistryOutcome};
use acquaint_storage::row::PositionRow;
use acquaint_storage::{Error, GroupId, StateMeta, Store, codec};

use super::Cluster;
use super::observed::Observed;
use super::views::Borrowed;
use crate::runtime::{Host, HostRuntime};
use crate::scenario::Scenario;

/// The time of one attempt to recover a group, and the pause after it.
const RECOVERY_WAIT: Duration = Duration::from_secs(5);
const RECOVERY_PAUSE: Duration = Duration::from_millis(200);

/// A running node. Every clone keeps its store open.
#[derive(Clone)]
pub(crate) struct Running {
    pub(crate) node: NodeId,
    pub(crate) host: Host,
    pub(crate) store: Store,
    pub(super) engine: Arc<Engine>,
    pub(super) is_ready: Arc<AtomicBool>,
    pub(super) borrowed: Borrowed,
}

/// The groups of a node and their background loops.
pub(super) enum Engine {
    Boards(Consensus<HostRuntime>),
    Profiles(Replica<HostRuntime>),
}

impl Engine {
    pub(super) async fn start(
        cluster: Cluster,
        mut options: Options,
    ) -> Result<Self, Box<dyn std::error::Error + Send + Sync>> {
        if cluster.settings.scenario == Scenario::Boards {
            observe(&cluster, &mut options);
            return Ok(Engine::Boards(Consensus::start(options).await?));
        }
        let (node, store, map) = (options.node_id, options.store.clone(), options.slot_map);
        let adjust = |defaults: &mut Options| {
            options.groups = std::mem::take(&mut defaults.groups);
            options.goal = defaults.goal.take();
            observe(&cluster, &mut options);
            *defaults = options;
        };
        let replica = Replica::start(node, store, map, adjust).await?;
        Ok(Engine::Profiles(replica))
    }

    fn consensus(&self) -> &Consensus<HostRuntime> {
        match self {
            Engine::Boards(consensus) => consensus,
            Engine::Profiles(replica) => replica.consensus(),
        }
    }

    pub(super) async fn shutdown(&self) {
        match self {
            Engine::Boards(consensus) => consensus.shutdown().await,
            Engine::Profiles(replica) => replica.shutdown().await,
        }
    }
}

fn observe(cluster: &Cluster, options: &mut Options) {
    for (group, machine) in &mut options.groups {
        *machine = Arc::new(Observed {
            machine: machine.clone(),
            cluster: cluster.clone(),
            node: options.node_id,
            group: *group,
            store: options.store.clone(),
        });
    }
}

impl Running {
    pub(crate) fn consensus(&self) -> &Consensus<HostRuntime> {
        self.engine.consensus()
    }

    /// The replica of the product, if the scenario has one.
    pub(crate) fn replica(&self) -> Option<&Replica<HostRuntime>> {
        match &*self.engine {
            Engine::Boards(_) => None,
            Engine::Profiles(replica) => Some(replica),
        }
    }

    /// Waits until the node has applied everything that it had before its start, as a node of the
    /// product does before it serves.
    pub(super) async fn recover(&self, has_layouts: bool) {
        for group in self.consensus().groups() {
            while group.recovered(RECOVERY_WAIT).await.is_err() {
                HostRuntime::sleep(RECOVERY_PAUSE).await;
            }
        }
        // The disk does not tell what the node has shown of remote groups.
        while has_layouts && self.consensus().barrier().await.is_err() {
            HostRuntime::sleep(RECOVERY_PAUSE).await;
        }
        self.is_ready.store(true, Ordering::Relaxed);
    }

    /// Proposes a command to the registry.
    pub(crate) async fn register(
        &self,
        command: RegistryCommand,
    ) -> Result<RegistryOutcome, String> {
        let registry = self.group(GroupId::Registry).ok_or("the node has no registry")?;
        let applied = registry.propose(codec::encode(&command).into()).await;
        let outcome = applied.map_err(|error| error.to_string())?.outcome;
        codec::decode(&outcome).map_err(|error| error.to_string())
    }

    /// Whether the node serves clients.
    pub(crate) fn is_ready(&self) -> bool {
        self.is_ready.load(Ordering::Relaxed)
    }

    pub(crate) fn group(&self, id: GroupId) -> Option<Group<HostRuntime>> {
        self.consensus().group(id).cloned()
    }

    /// The last applied index in the store.
    pub(crate) fn applied(&self, group: GroupId) -> Result<u64, Error> {
        let bytes = self.store.state_meta(group, StateMeta::Applied)?;
        let row: Option<PositionRow> = bytes.map(|bytes| codec::decode(&bytes)).transpose()?;
        Ok(row.map_or(0, |row| row.index))
    }

    /// The index after a restart: the last one in the log or in the state.
    pub(super) fn held(&self, group: GroupId) -> Result<u64, Error> {
        let last_log = self.store.last_log(group)?.map_or(0, |(index, _)| index);
        Ok(self.applied(group)?.max(last_log))
    }
}
