//! A running node: its replica, its configuration, and the resources of all use cases.
//!
//! ```text
//! open:  store ─► groups, workers ─► configuration written to the registry ─► ready
//! ```
//!
//! - Every change of state goes through the log of a group. No code here writes rows.
//! - A fatal error of one group ends [`Node::failed`], and then the process.
//! - A single node is a cluster of one. Use cases do not distinguish them.

use std::sync::Arc;
use std::sync::atomic::{AtomicBool, Ordering};
use std::time::Duration;

use acquaint_api::cluster::WorkersBody;
use acquaint_api::{ErrorCode, Position, TokenOrigin};
use acquaint_consensus::{Group, NodeId, TokioRuntime};
use acquaint_feed::{FeedCursor, Outbox};
use acquaint_oauth::Issuer;
use acquaint_profile::WorkspaceId;
use acquaint_search::SearchIndex;
use acquaint_storage::row::{FeedPosition, NodeRow};
use acquaint_storage::{GroupId, SlotMap, Store, View};
use acquaint_transport::TcpTransport;
use arc_swap::ArcSwap;
use parking_lot::Mutex;
use tokio::sync::watch;
use tokio_util::task::TaskTracker;

use crate::audit::Audit;
use crate::config::Reloads;
use crate::ingest::{Cohorts, Gather, Held, QuotaRates, Rates, Shares, SourceCounts};
use crate::metrics::Metrics;
use crate::read::answer_cache::AnswerCache;
use crate::read::pool::ReadPool;
use crate::replica::Replica;
use crate::replica::serving_rules::{Epochs, ServingState};
use crate::replica::workspaces::{Workspace, Workspaces};
use crate::search::directory;
use crate::worker::{RunningWorker, Worker};
use crate::{Config, Error};

/// The name of the workspace that exists if none is configured.
pub(crate) const DEFAULT_WORKSPACE: &str = "default";

/// The reason of a stopping node to refuse leaderships.
pub(crate) const STOPPING: &str = "it is about to stop";

/// The time of a stopping node to write the latest counts of its sources, and its audit records.
const LAST_WRITES_TIMEOUT: Duration = Duration::from_secs(1);

/// A running node.
pub struct Node {
    config: ArcSwap<Config>,
    pub(crate) reloads: Mutex<Reloads>,
    row: NodeRow,
    replica: Arc<Replica<TokioRuntime>>,
    /// The queues of messages, one for each anchors group.
    pub(crate) gathers: Vec<Gather>,
    /// The single messages that wait to be proposed together.
    pub(crate) cohorts: Cohorts<Held>,
    /// Whether the last measurement of the load found no idle cores.
    pub(crate) is_saturated: AtomicBool,
    /// The rate limits of access keys.
    pub(crate) rates: ArcSwap<Rates>,
    /// The used parts of the quotas of workspaces.
    pub(crate) quota_rates: QuotaRates,
    /// The messages in progress by workspace.
    pub(crate) shares: Shares,
    /// The messages of each source that this node has received.
    pub(crate) source_counts: SourceCounts,
    /// The authorization server, if there is one.
    pub(crate) issuer: Option<Arc<Issuer>>,
    /// The cache of lookup responses.
    answers: AnswerCache,
    /// The threads for large reads.
    reads: ReadPool,
    /// The search index.
    search_index: SearchIndex,
    /// The changes that searches include.
    indexed: watch::Sender<FeedCursor>,
    /// The audit log.
    audit: Audit,
    /// The connections to other nodes. A single node has none.
    transport: Option<Arc<TcpTransport>>,
    /// Whether the node has caught up with its state before the start, and has written its
    /// configuration to the registry.
    ready: AtomicBool,
    /// Whether the node is about to stop, and refuses leaderships.
    stopping: AtomicBool,
    /// The sender of webhooks.
    webhooks: acquaint_webhook::Sender,
    /// The background work that a shutdown waits for.
    background: TaskTracker,
    /// The workers that need the whole node. The replica has those of the groups.
    workers: Mutex<Vec<RunningWorker<TokioRuntime>>>,
}

impl Node {
    /// A node that is not ready yet, and has no workers beside those of its groups.
    pub(crate) fn new(
        config: Config,
        row: NodeRow,
        replica: Replica<TokioRuntime>,
        transport: Option<Arc<TcpTransport>>,
    ) -> Result<Self, Error> {
        let oauth = &config.oauth;
        Ok(Self {
            issuer: oauth
                .is_enabled()
                .then(|| Arc::new(Issuer::new(&oauth.issuer, &oauth.resource))),
            gathers: Gather::of_groups(&replica, config.ingest.entry_messages_max)?,
            cohorts: Cohorts::new(Held::release),
            is_saturated: AtomicBool::new(false),
            rates: ArcSwap::from_pointee(Rates::new(&config.ingest)),
            quota_rates: QuotaRates::new(),
            shares: Shares::default(),
            source_counts: SourceCounts::default(),
            answers: AnswerCache::new(config.answers_bytes_max),
            reads: ReadPool::start(config.read.waiting_max).map_err(Error::Thread)?,
            search_index: directory::open(&config)?,
            webhooks: acquaint_webhook::Sender::new(config.changes.private_webhooks)
                .map_err(Error::Webhook)?,
            indexed: watch::Sender::new(FeedCursor::default()),
            audit: Audit::new(&config.audit, &config.workspaces),
            reloads: Mutex::new(Reloads::new(&config)),
            config: ArcSwap::from_pointee(config),
            row,
            replica: Arc::new(replica),
            transport,
            ready: AtomicBool::new(false),
            stopping: AtomicBool::new(false),
            background: TaskTracker::new(),
            workers: Mutex::default(),
        })
    }

    pub(crate) fn start_worker(&self, worker: impl Worker) {
        self.workers.lock().push(RunningWorker::start(worker, self.counters()));
    }

    /// Runs a piece of background work that reads or writes files. The work is not dropped with the
    /// worker that awaits it, so a shutdown waits for it.
    pub(crate) async fn run_blocking<T: Send + 'static>(
        self: Arc<Self>,
        work: impl FnOnce(&Arc<Self>) -> T + Send + 'static,
    ) -> Result<T, Error> {
        let background = self.background.clone();
        // The thread drops the node before the work counts as done: a shutdown releases the store.
        let running = background.spawn_blocking(move || work(&self));
        running
            .await
            .map_err(|error| Error::Inconsistent(format!("background work panicked: {error}")))
    }

    /// The background work of this node.
    pub fn workers(&self) -> WorkersBody {
        let of_groups = self.replica.workers().iter();
        let own = self.workers.lock();
        WorkersBody { workers: of_groups.chain(own.iter()).map(RunningWorker::status).collect() }
    }

    /// Whether the node has caught up with its state before the start, and has written its
    /// configuration to the registry. Until then it serves no requests.
    pub fn is_ready(&self) -> bool {
        self.ready.load(Ordering::Acquire)
    }

    pub(crate) fn set_ready(&self) {
        self.ready.store(true, Ordering::Release);
    }

    pub(crate) fn set_stopping(&self) {
        self.stopping.store(true, Ordering::Release);
        // Requests that wait for changes end.
        self.wake_followers();
        let consensus = &self.replica.consensus;
        consensus.set_leadership_refusal(Some(STOPPING));
    }

    /// Whether the node is about to stop. Streams end then, so that their clients continue
    /// elsewhere.
    pub fn is_stopping(&self) -> bool {
        self.stopping.load(Ordering::Acquire)
    }

    /// Stops the workers, then the groups. All acknowledged writes are already on disk. Only the
    /// latest counts of the sources and audit records are written now, if the registry responds.
    pub async fn shutdown(&self) {
        let counts = tokio::time::timeout(LAST_WRITES_TIMEOUT, self.write_source_counts());
        let records = tokio::time::timeout(LAST_WRITES_TIMEOUT, self.audit.buffer.flush());
        // Either may fail, as after a crash.
        let _ = tokio::join!(counts, records);
        self.stop_workers().await;
        self.background.close();
        self.background.wait().await;
        self.replica.shutdown().await;
        if let Some(transport) = &self.transport {
            transport.shutdown().await;
        }
    }

    pub(crate) async fn stop_workers(&self) {
        let workers = std::mem::take(&mut *self.workers.lock());
        for worker in workers {
            worker.stop().await;
        }
    }

    /// Returns the reason when a group cannot continue. The node must then be stopped.
    pub async fn failed(&self) -> String {
        self.replica.consensus.failed().await
    }

    /// The origin of the tokens in responses.
    pub(crate) fn origin(&self) -> TokenOrigin {
        TokenOrigin::new(&self.row.cluster, self.row.generation)
    }

    /// Refuses a token that refers to other data. Its log positions have no meaning here.
    pub(crate) fn check_origin(&self, name: &str, origin: TokenOrigin) -> Result<(), Error> {
        let own = self.origin();
        let other = if origin.cluster != own.cluster {
            "another cluster"
        } else if origin.generation != own.generation {
            "data from before or after a restore"
        } else {
            return Ok(());
        };
        let message = format!("cannot use `{name}`: it belongs to {other}");
        Err(Error::refused(ErrorCode::TokenMismatch, message))
    }

    fn check_position(&self, position: &Position) -> Result<(), Error> {
        self.check_origin("after", position.origin)?;
        let version = self.slot_map().version;
        if position.slot_map == version {
            return Ok(());
        }
        let message = format!(
            "cannot use `after`: it belongs to version {} of the slot map, and this node has version {version}",
            position.slot_map
        );
        Err(Error::refused(ErrorCode::TokenMismatch, message))
    }

    /// Waits until this node can read everything in `position`. A position of other data is refused
    /// at once.
    pub(crate) async fn wait_position(&self, position: &Position) -> Result<(), Error> {
        self.check_position(position)?;
        let wait = self.wait_max();
        let waited = async {
            for (&number, &index) in &position.groups {
                self.wait_group(number, index, position.identified, wait).await?;
            }
            Ok(())
        };
        match tokio::time::timeout(wait, waited).await {
            Ok(waited) => waited,
            Err(_) => Err(Error::Unavailable {
                message: "this node has not applied the position in `after` yet".to_owned(),
            }),
        }
    }

    async fn wait_group(
        &self,
        number: u16,
        index: u64,
        identified: bool,
        wait: Duration,
    ) -> Result<(), Error> {
        let group = GroupId::from_number(number)
            .and_then(|id| self.replica.consensus.group(id))
            .ok_or_else(|| {
                let message = "unknown group in the position";
                Error::refused(ErrorCode::InvalidToken, message)
            })?;
        group.wait_applied(index, wait).await?;
        // The position does not include identity yet: wait for the last outbox row that the write
        // can have created. A missing row was delivered.
        if let (GroupId::Anchors(anchors), false) = (group.id(), identified) {
            let outbox = Outbox::new(self.replica.store.clone(), group.id());
            match outbox.last_until(index)? {
                Some(position) => self.replica.watermarks.wait(anchors, position).await,
                // The identity group has applied the row, but this node may not have.
                None => self.barrier().await.map(drop)?,
            }
        }
        Ok(())
    }

    /// Waits until the identity group has applied an outbox row of a workspace.
    pub(crate) async fn wait_evidence(
        &self,
        workspace: WorkspaceId,
        number: u16,
        position: FeedPosition,
    ) -> Result<(), Error> {
        let taken = self.replica.watermarks.wait_workspace(number, workspace, position);
        let waited = tokio::time::timeout(self.wait_max(), taken);
        waited.await.map_err(|_| Error::Unavailable {
            message: "the identity group did not apply the evidence in time".to_owned(),
        })
    }

    /// The id of this node.
    pub(crate) fn id(&self) -> NodeId {
        NodeId(self.row.node)
    }

    /// The identity of this node: its id and its cluster.
    pub(crate) fn row(&self) -> &NodeRow {
        &self.row
    }

    /// The connections to other nodes, if it is no single node.
    pub(crate) fn transport(&self) -> Option<&TcpTransport> {
        self.transport.as_deref()
    }

    pub(crate) fn replica(&self) -> &Arc<Replica<TokioRuntime>> {
        &self.replica
    }

    /// The replicas of all groups on this node.
    pub(crate) fn groups(&self) -> impl Iterator<Item = &Group<TokioRuntime>> {
        self.replica.consensus.groups()
    }

    /// The configuration in force.
    pub fn config(&self) -> Arc<Config> {
        self.config.load_full()
    }

    pub(crate) fn set_config(&self, config: Config) {
        self.config.store(Arc::new(config));
    }

    pub(crate) fn store(&self) -> &Store {
        &self.replica.store
    }

    pub(crate) fn slot_map(&self) -> &SlotMap {
        &self.replica.slot_map
    }

    pub(crate) fn workspaces(&self) -> &Workspaces {
        &self.replica.workspaces
    }

    /// A view of the store, with the serving rules of a workspace.
    pub(crate) fn serving(
        &self,
        workspace: &Workspace,
    ) -> Result<(View<'_>, Arc<ServingState>), Error> {
        self.replica.serving(workspace, None)
    }

    pub(crate) fn answers(&self) -> &AnswerCache {
        &self.answers
    }

    pub(crate) fn reads(&self) -> &ReadPool {
        &self.reads
    }

    pub(crate) fn search_index(&self) -> &SearchIndex {
        &self.search_index
    }

    /// The changes that searches include. Empty before the index is complete.
    pub(crate) fn indexed(&self) -> &watch::Sender<FeedCursor> {
        &self.indexed
    }

    pub(crate) fn webhooks(&self) -> &acquaint_webhook::Sender {
        &self.webhooks
    }

    pub(crate) fn background(&self) -> &TaskTracker {
        &self.background
    }

    pub(crate) fn audit(&self) -> &Audit {
        &self.audit
    }

    pub(crate) fn epochs(&self) -> &Epochs {
        &self.replica.epochs
    }

    /// Wakes the worker for deferred identity work.
    pub(crate) fn wake_identity_steps(&self) {
        self.replica.steps.notify_one();
    }

    pub(crate) fn counters(&self) -> &Metrics {
        &self.replica.metrics
    }

    /// The longest wait of a request.
    pub(crate) fn wait_max(&self) -> Duration {
        Duration::from_millis(self.config.load().ingest.wait_ms_max)
    }

    /// The workspace of a caller.
    pub(crate) fn workspace(&self, id: WorkspaceId) -> Result<Arc<Workspace>, Error> {
        self.replica.workspaces.get(id).ok_or_else(|| {
            Error::Inconsistent(format!("access key refers to missing workspace {}", id.0))
        })
    }

    /// The replica of a group on this node.
    pub(crate) fn group(&self, id: GroupId) -> Result<&Group<TokioRuntime>, Error> {
        self.replica.group(id)
    }
}
