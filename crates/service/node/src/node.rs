//! A running node: the assembly of its parts.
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

use acquaint_annotation::Annotations;
use acquaint_api::cluster::WorkersBody;
use acquaint_audit::Audit;
use acquaint_backup::Backup;
use acquaint_changes::Changes;
use acquaint_config::{Config, Reloads};
use acquaint_consensus::TokioRuntime;
use acquaint_customer_view::Reads;
use acquaint_duplicates::Duplicates;
use acquaint_error::Error;
use acquaint_experience::Segments;
use acquaint_indexer::Search;
use acquaint_ingest::{Ingest, PreferenceLookup};
use acquaint_lifecycle::Lifecycle;
use acquaint_oauth::Issuer;
use acquaint_query::{LookupOptions, Query};
use acquaint_replica::{LocalReplica, Replica, RunningWorker, Worker, registered};
use acquaint_reports::Reports;
use acquaint_storage::row::NodeRow;
use acquaint_transport::TcpTransport;
use acquaint_usage::Usage;
use acquaint_webhooks::Webhooks;
use parking_lot::Mutex;
use prometheus::{IntGauge, IntGaugeVec, Opts};

use crate::admin::kept_opt_outs::PausedSearches;
use crate::connectors::Connectors;
use crate::customer_tokens::TokenKeys;

/// The name of the workspace that exists if none is configured.
pub(crate) const DEFAULT_WORKSPACE: &str = "default";

/// The time of a stopping node to write the latest counts of its sources, and its audit records.
const LAST_WRITES_TIMEOUT: Duration = Duration::from_secs(1);
/// The longest wait of a stop for the logs to shrink.
const SHRINK_TIMEOUT: Duration = Duration::from_secs(5);

/// A running node.
pub struct Node {
    /// The replicated state, and the configuration in force.
    pub local: Arc<LocalReplica>,
    /// The audit log.
    pub audit: Arc<Audit>,
    /// The quotas, and the counts of sources.
    pub usage: Arc<Usage>,
    /// The write path.
    pub ingest: Arc<Ingest>,
    /// The threads of all reads.
    pub reads: Arc<Reads>,
    /// The reads of single customers.
    pub query: Arc<Query>,
    /// The feed of changes.
    pub changes: Arc<Changes>,
    /// The reports and exports.
    pub reports: Arc<Reports>,
    /// The search and its index.
    pub search: Arc<Search>,
    /// The matcher.
    pub duplicates: Arc<Duplicates>,
    /// Segments and measures.
    pub segments: Arc<Segments>,
    /// The webhooks.
    pub webhooks: Arc<Webhooks>,
    /// The language models.
    pub annotations: Arc<Annotations>,
    /// The continuous backup.
    pub backup: Arc<Backup>,
    /// Erasure and retention.
    pub lifecycle: Arc<Lifecycle>,
    pub(crate) connectors: Connectors,
    pub(crate) reloads: Mutex<Reloads>,
    pub(crate) paused_searches: PausedSearches,
    /// Whether the start has applied the keys of the file. It is locked while a file is read and
    /// applied, so that an older one never follows a newer.
    pub(crate) is_following: tokio::sync::Mutex<bool>,
    /// The reason why a member of a cluster cannot start with its configuration.
    pub(crate) unfit_configuration: Mutex<Option<String>>,
    /// 1 if the last reload found an invalid configuration, else 0.
    pub(crate) reload_failed: IntGauge,
    /// 1 for each member that has a name. The command line reads the names from it.
    pub(crate) member_info: IntGaugeVec,
    /// The room for groups under a layout.
    pub(crate) capacity_bytes: u64,
    /// The authorization server, if there is one.
    pub(crate) issuer: Option<Arc<Issuer>>,
    pub(crate) token_keys: TokenKeys,
    /// The connections to other nodes. A single node has none.
    transport: Option<Arc<TcpTransport>>,
    /// Whether the node has caught up with its cluster since its start, and has written its
    /// configuration to the registry.
    ready: AtomicBool,
    /// Whether another node had room on its disk when that of this one was last low.
    pub(crate) peer_has_room: AtomicBool,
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
        let issuer =
            oauth.is_enabled().then(|| Arc::new(Issuer::new(&oauth.issuer, oauth.token_form())));
        let capacity_bytes = capacity_bytes(&config)?;
        let reloads = Mutex::new(Reloads::new(&config));
        let trusting = config.workspaces.iter().filter(|one| one.trust_pages);
        let trusting = trusting.map(|one| one.name.clone()).collect();
        let local = Arc::new(LocalReplica::new(config, row, replica));
        local.workspaces().trust_pages_of(trusting)?;
        let audit = Arc::new(Audit::new(&local)?);
        let usage = Arc::new(Usage::new(&local)?);
        let reads = Arc::new(Reads::start(&local, &audit)?);
        let query = Arc::new(Query::new(&local, &audit, &usage, &reads)?);
        let changes = Arc::new(Changes::new(&local, &audit, &reads));
        let reports = Arc::new(Reports::new(&local, &audit, &usage, &reads));
        let ingest =
            Arc::new(Ingest::new(&local, &audit, &usage, &reads, preference_lookup(&query))?);
        let search = Arc::new(Search::open(&local, &audit, &usage, &reads)?);
        let segments = Arc::new(Segments::new(&local, &audit, &usage, &reads)?);
        let backup = Arc::new(Backup::open(&local)?);
        let lifecycle = Lifecycle::new(&local, &audit, &reads, &search, &segments, &backup)?;
        let reload_failed = IntGauge::new(
            "acquaint_config_reload_failed",
            "1 if the last reload found an invalid configuration, else 0.",
        )?;
        let member_info = Opts::new(
            "acquaint_member_info",
            "Always 1; the name is that in the certificate of a member of the cluster.",
        );
        let member_info = IntGaugeVec::new(member_info, &["node", "name"])?;
        Ok(Self {
            annotations: Arc::new(Annotations::new(&local, &audit, &reads, &ingest)?),
            duplicates: Arc::new(Duplicates::new(&local, &usage, &reads, &search)?),
            webhooks: Arc::new(Webhooks::new(&local, &audit, &changes, &segments)?),
            lifecycle: Arc::new(lifecycle),
            connectors: Connectors::new(&local.config(), local.counters().registry())?,
            reload_failed: registered(local.counters().registry(), reload_failed)?,
            member_info: registered(local.counters().registry(), member_info)?,
            local,
            audit,
            usage,
            ingest,
            reports,
            reads,
            query,
            changes,
            search,
            segments,
            backup,
            reloads,
            is_following: tokio::sync::Mutex::default(),
            paused_searches: PausedSearches::default(),
            unfit_configuration: Mutex::default(),
            capacity_bytes,
            issuer,
            token_keys: TokenKeys::default(),
            transport,
            ready: AtomicBool::new(false),
            peer_has_room: AtomicBool::new(false),
            workers: Mutex::default(),
        })
    }

    pub(crate) fn start_worker(&self, worker: impl Worker) {
        self.workers.lock().push(RunningWorker::start(worker, self.local.counters()));
    }

    /// The background work of this node.
    pub fn workers(&self) -> WorkersBody {
        let of_groups = self.local.replica().workers().iter();
        let own = self.workers.lock();
        WorkersBody { workers: of_groups.chain(own.iter()).map(RunningWorker::status).collect() }
    }

    /// Whether the node has caught up with its cluster since its start, and has written its
    /// configuration to the registry. Until then it serves no requests.
    pub fn is_ready(&self) -> bool {
        self.ready.load(Ordering::Acquire)
    }

    pub(crate) fn set_ready(&self) {
        self.ready.store(true, Ordering::Release);
    }

    /// Stops the workers, then the groups. All acknowledged writes are already on disk. Only the
    /// latest counts of the sources and audit records are written now, if the registry responds.
    pub async fn shutdown(&self) {
        let counts = tokio::time::timeout(LAST_WRITES_TIMEOUT, self.usage.write_source_counts());
        let records = tokio::time::timeout(LAST_WRITES_TIMEOUT, self.audit.flush());
        // Either may fail, as after a crash.
        let _ = tokio::join!(counts, records);
        self.stop_workers().await;
        self.backup.close().await;
        self.local.background().close();
        self.local.background().wait().await;
        let consensus = &self.local.replica().consensus;
        if consensus.failure().is_none() {
            // It only frees disk space.
            let _ = tokio::time::timeout(SHRINK_TIMEOUT, consensus.shrink()).await;
        }
        self.local.replica().shutdown().await;
        if let Some(transport) = &self.transport {
            transport.shutdown().await;
        }
    }

    /// Stops the workers that need the whole node. The groups continue.
    pub async fn stop_workers(&self) {
        let workers = std::mem::take(&mut *self.workers.lock());
        for worker in workers {
            worker.stop().await;
        }
    }

    /// Returns the reason when a group cannot continue. The node must then be stopped.
    pub async fn failed(&self) -> String {
        self.local.replica().consensus.failed().await
    }

    /// The connections to other nodes, if it is no single node.
    pub fn transport(&self) -> Option<&TcpTransport> {
        self.transport.as_deref()
    }
}

/// The configured capacity, or else the size of the file system.
fn capacity_bytes(config: &Config) -> Result<u64, Error> {
    if config.cluster.capacity_bytes > 0 {
        return Ok(config.cluster.capacity_bytes);
    }
    let disk = rustix::fs::statvfs(config.data_dir.as_path()).map_err(|error| {
        Error::Configuration(format!(
            "cannot read the size of the disk: {error}; set cluster.capacity_bytes"
        ))
    })?;
    Ok(disk.f_blocks.saturating_mul(disk.f_frsize))
}

/// The lookup by which a statement finds the preferences that it replaces.
fn preference_lookup(query: &Arc<Query>) -> PreferenceLookup {
    let query = Arc::clone(query);
    Box::new(move |caller, key| {
        let query = Arc::clone(&query);
        Box::pin(async move {
            let options = LookupOptions::new(Some(["preferences", "consents"]), false, 0)?;
            let profile = query.lookup_body(caller, key, &options).await?;
            Ok(profile.preferences.unwrap_or_default())
        })
    })
}
