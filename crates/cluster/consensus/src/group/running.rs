//! The replica of a group on this node, from its start until the node stops or drops the group.

use std::sync::Arc;

use acquaint_storage::LogMeta;
use acquaint_transport::NodeId;
use openraft::{Config, Raft};

use crate::error::Error;
use crate::failure::Report;
use crate::log::encoding;
use crate::log::store::{LogStore, Replication};
use crate::log::writer::LogWriter;
use crate::options::Threading;
use crate::rpc::raft_network::NetworkFactory;
use crate::runtime::{Runtime, WatchReceiverOf};
use crate::state::worker::Worker;
use crate::state::{State, StateMachine};
use crate::type_config::{LogId, Types};

pub(crate) type GroupRaft<R> = Raft<Types<R>, StateMachine<R>>;

/// A replica. It is empty on a node that does not hold the group.
pub(crate) struct Running<R: Runtime> {
    pub(crate) raft: GroupRaft<R>,
    pub(crate) log: LogStore,
    pub(crate) applied: WatchReceiverOf<R, u64>,
    /// The end of the last log that this node has dropped.
    pub(crate) dropped: Option<LogId>,
}

/// The settings with which a replica starts.
pub(crate) struct Starter {
    pub(crate) node_id: NodeId,
    pub(crate) config: Arc<Config>,
    pub(crate) network: NetworkFactory,
    pub(crate) writer: Arc<LogWriter>,
    pub(crate) replication: Replication,
    pub(crate) threading: Threading,
    pub(crate) tail_bytes_max: u64,
    pub(crate) log_keep_bytes_max: u64,
    pub(crate) apply_batch_bytes_max: u64,
    pub(crate) report: Report,
}

impl Starter {
    /// Starts a replica from the store.
    pub(crate) async fn start<R: Runtime>(&self, state: &Arc<State>) -> Result<Running<R>, Error> {
        let group = state.group;
        let damaged = |error: std::io::Error| Error::Damaged { group, reason: error.to_string() };
        let applied = state.applied().map_err(damaged)?;
        let dropped = state.store.log_meta(group, LogMeta::Dropped)?;
        let dropped =
            dropped.as_deref().map(encoding::decode_log_id).transpose().map_err(damaged)?;
        let worker =
            Worker::start(self.threading, format!("apply {group}")).map_err(Error::Thread)?;
        let log = LogStore::open(
            group,
            state.store.clone(),
            self.writer.clone(),
            applied,
            self.tail_bytes_max,
            self.log_keep_bytes_max,
            self.replication.clone(),
        )
        .map_err(damaged)?;
        let (bytes_max, report) = (self.apply_batch_bytes_max, self.report.clone());
        let (machine, applied) =
            StateMachine::new(state.clone(), applied, worker, bytes_max, report);
        // See `Group::may_campaign`.
        let config = Config { enable_elect: log.last() >= dropped, ..Config::clone(&self.config) };
        let (config, network) = (Arc::new(config), self.network.clone());
        let raft = Raft::new(self.node_id, config, network, log.clone(), machine).await;
        let raft = raft.map_err(|fatal| Error::Damaged { group, reason: fatal.to_string() })?;
        Ok(Running { raft, log, applied, dropped })
    }
}
