//! The replica of a running node, with the state that all its use cases share.
//!
//! Every change of state goes through the log of a group. No code here writes rows.

pub(crate) mod derived;
pub(crate) mod disk;
pub(crate) mod freshness;
mod positions;
mod propose;
mod rows;

use std::collections::BTreeMap;
use std::sync::Arc;
use std::sync::atomic::{AtomicBool, Ordering};
use std::time::Duration;

use acquaint_access::Workspace;
use acquaint_config::Config;
use acquaint_consensus::{Group, NodeId, TokioRuntime};
use acquaint_error::Error;
use acquaint_priority::Priority;
use acquaint_profile::WorkspaceId;
use acquaint_storage::row::NodeRow;
use acquaint_storage::{GroupId, SlotMap, Store, View};
use arc_swap::ArcSwap;
use serde_json::Value;
use tokio::sync::oneshot;
use tokio::task::JoinHandle;
use tokio_util::task::TaskTracker;

use self::derived::DerivedRows;
use crate::any_value::AnyValue;
use crate::clock::Clock;
use crate::metrics::Metrics;
use crate::remote::views::Views;
use crate::replica::Replica;
use crate::serving_rules::{Epochs, ServingState};
use crate::workspaces::Workspaces;

/// The reason of a stopping node to refuse leaderships.
pub const STOPPING: &str = "it is about to stop";

/// The replica on this node, with the configuration in force.
pub struct LocalReplica {
    config: ArcSwap<Config>,
    row: NodeRow,
    replica: Arc<Replica<TokioRuntime>>,
    /// Whether the node is about to stop, and refuses leaderships.
    stopping: AtomicBool,
    /// The background work that a shutdown waits for.
    background: TaskTracker,
    derived: DerivedRows,
    clock: Clock,
}

impl LocalReplica {
    /// The replica of a node with this identity.
    pub fn new(config: Config, row: NodeRow, replica: Replica<TokioRuntime>) -> Self {
        let replica = Arc::new(replica);
        Views::connect(&replica);
        Self {
            clock: Clock::open(&config.data_dir),
            config: ArcSwap::from_pointee(config),
            row,
            replica,
            stopping: AtomicBool::new(false),
            background: TaskTracker::new(),
            derived: DerivedRows::default(),
        }
    }

    /// Runs a piece of background work that reads or writes files. The work is not dropped with the
    /// worker that awaits it, so a shutdown waits for it.
    pub async fn run_blocking<P: Send + Sync + 'static, T: Send + 'static>(
        &self,
        part: &Arc<P>,
        work: impl FnOnce(&Arc<P>) -> T + Send + 'static,
    ) -> Result<T, Error> {
        let part = Arc::clone(part);
        // The thread drops the part before the work counts as done: a shutdown releases the store.
        let running = self.spawn_blocking(Box::new(move || AnyValue::new(work(&part))));
        running
            .await
            .map_err(|error| Error::Inconsistent(format!("background work panicked: {error}")))?
            .take()
    }

    /// Starts work of any type, so that the code of a task is compiled once.
    fn spawn_blocking(&self, work: Box<dyn FnOnce() -> AnyValue + Send>) -> JoinHandle<AnyValue> {
        self.background.spawn_blocking(work)
    }

    /// The same as [`run_blocking`](Self::run_blocking) with a low priority. The work has a thread
    /// of its own, because a thread cannot raise its priority again.
    pub async fn run_at<P: Send + Sync + 'static, T: Send + 'static>(
        &self,
        priority: Priority,
        part: &Arc<P>,
        work: impl FnOnce(&Arc<P>) -> T + Send + 'static,
    ) -> Result<T, Error> {
        let part = Arc::clone(part);
        let running = self.start_thread(priority, Box::new(move || AnyValue::new(work(&part))))?;
        running.await.map_err(|_| Error::Inconsistent("background work panicked".into()))?.take()
    }

    fn start_thread(
        &self,
        priority: Priority,
        work: Box<dyn FnOnce() -> AnyValue + Send>,
    ) -> Result<oneshot::Receiver<AnyValue>, Error> {
        let (token, (sender, result)) = (self.background.token(), oneshot::channel());
        let run = move || {
            // A shutdown waits for the token, so it ends after all that the work holds.
            let _token = token;
            priority.lower_this_thread();
            // This fails only if the worker is gone.
            let _ = sender.send(work());
        };
        let thread = std::thread::Builder::new().name("background".to_owned());
        thread.spawn(run).map(|_| result).map_err(Error::Thread)
    }

    /// Ends the waits of all followers, for a request that needs an index without changes.
    pub fn wake_feed_readers(&self) {
        self.replica().feed_news.wake_all();
    }

    /// Ends streams, and refuses leaderships from now on.
    pub fn set_stopping(&self) {
        self.stopping.store(true, Ordering::Release);
        // Requests that wait for changes end.
        self.wake_feed_readers();
        let consensus = &self.replica.consensus;
        consensus.set_leadership_refusal(Some(STOPPING));
    }

    /// Whether the node is about to stop. Streams end then, so that their clients continue
    /// elsewhere.
    pub fn is_stopping(&self) -> bool {
        self.stopping.load(Ordering::Acquire)
    }

    /// The id of this node.
    pub fn id(&self) -> NodeId {
        NodeId(self.row.node)
    }

    /// The identity of this node: its id and its cluster.
    pub fn row(&self) -> &NodeRow {
        &self.row
    }

    /// The store and the groups.
    pub fn replica(&self) -> &Arc<Replica<TokioRuntime>> {
        &self.replica
    }

    /// The time, guarded against a wrong wall clock.
    pub fn clock(&self) -> &Clock {
        &self.clock
    }

    /// The rows of accounts, which this node derives.
    pub fn derived(&self) -> &DerivedRows {
        &self.derived
    }

    /// The replicas of all groups on this node.
    pub fn groups(&self) -> impl Iterator<Item = &Group<TokioRuntime>> {
        self.replica.consensus.groups()
    }

    /// The preferences of customers who have none, from the configuration.
    pub fn default_preferences(&self, workspace: WorkspaceId) -> BTreeMap<String, Value> {
        let Some(workspace) = self.workspaces().get(workspace) else {
            return BTreeMap::new();
        };
        let config = self.config();
        let configured = config.workspaces.iter().find(|one| one.name == workspace.name);
        configured.map(|one| one.default_preferences.clone()).unwrap_or_default()
    }

    /// The configuration in force.
    pub fn config(&self) -> Arc<Config> {
        self.config.load_full()
    }

    /// Replaces the configuration in force.
    pub fn set_config(&self, config: Config) {
        self.config.store(Arc::new(config));
    }

    /// The store.
    pub fn store(&self) -> &Store {
        &self.replica.store
    }

    /// The groups of the slots.
    pub fn slot_map(&self) -> &SlotMap {
        &self.replica.slot_map
    }

    /// The workspaces with their access keys.
    pub fn workspaces(&self) -> &Workspaces {
        &self.replica.workspaces
    }

    /// A view of the store, with the serving rules of a workspace.
    pub fn serving(&self, workspace: &Workspace) -> Result<(View<'_>, Arc<ServingState>), Error> {
        self.replica.serving(workspace, None)
    }

    /// The background work that a shutdown waits for.
    pub fn background(&self) -> &TaskTracker {
        &self.background
    }

    /// The serving rules of the workspaces.
    pub fn epochs(&self) -> &Epochs {
        &self.replica.epochs
    }

    /// The metrics.
    pub fn counters(&self) -> &Metrics {
        &self.replica.metrics
    }

    /// The longest wait of a request.
    pub fn wait_max(&self) -> Duration {
        Duration::from_millis(self.config.load().ingest.wait_ms_max)
    }

    /// The workspace of a caller.
    pub fn workspace(&self, id: WorkspaceId) -> Result<Arc<Workspace>, Error> {
        self.replica.workspaces.get(id).ok_or_else(|| {
            Error::Inconsistent(format!("access key refers to missing workspace {}", id.0))
        })
    }

    /// The replica of a group on this node.
    pub fn group(&self, id: GroupId) -> Result<&Group<TokioRuntime>, Error> {
        self.replica.group(id)
    }
}
