//! Opens the store, binds the transport, and applies the configuration to the options of the
//! groups.

use std::collections::{BTreeMap, BTreeSet};
use std::sync::Arc;
use std::time::Duration;

use acquaint_annotation::Annotator;
use acquaint_audit::{AuditPruner, AuditWriter};
use acquaint_backup::{Archiver, BaseWriter, Inspector};
use acquaint_config::Config;
use acquaint_consensus::Options;
use acquaint_duplicates::MatcherKeeper;
use acquaint_error::Error;
use acquaint_experience::{MeasureGauges, SegmentEvaluator};
use acquaint_feed_reader::IndexFeeder;
use acquaint_indexer::SearchIndexer;
use acquaint_lifecycle::{Eraser, ErasureTracker, RetentionSweeper, Scrubber};
use acquaint_replica::version::PROGRAM;
use acquaint_replica::{ClockWatcher, FeedTrimmer, Refolder, Replica};
use acquaint_storage::row::NodeRow;
use acquaint_storage::{Error as StorageError, GroupId, Store};
use acquaint_transport::{ClusterId, NodeId, TcpOptions, TcpTransport};
use acquaint_usage::SourceWriter;
use acquaint_webhooks::WebhookSender;
use futures::future::BoxFuture;

use super::bootstrap::{node_row, open_store};
use super::provision::{provision, slot_map};
use crate::admin::admission::RegistryAdmission;
use crate::worker::automatic_merges::AutomaticMerges;
use crate::worker::comparison::Comparison;
use crate::worker::disk_watcher::DiskWatcher;
use crate::worker::issuer_keys::IssuerKeys;
use crate::worker::membership::{MembershipReconciler, allow_commands, announce};
use crate::worker::startup::Startup;
use crate::worker::story_rules::{StoryRulesWriter, configure_stories, index_stories};
use crate::worker::verifier::Verifier;
use crate::{Node, StartupError};

/// Applied entries that a single node keeps in the log of a group. No follower needs them. They
/// help to investigate incidents.
const ALONE_LOG_KEEP_ENTRIES: u64 = 10_000;
/// The same limit in bytes. An entry has up to one megabyte.
const ALONE_LOG_KEEP_BYTES_MAX: u64 = 32 << 20;

/// The timeout of one attempt to write the configuration to the registry.
const PROVISION_TIMEOUT: Duration = Duration::from_secs(5);

/// The pages of refolds that each group completes before a single node is ready.
const START_REFOLD_PAGES_MAX: usize = 16;

impl Node {
    /// Starts a node. A single node is ready when this returns. A member of a cluster becomes ready
    /// later, when it has contact to a majority ([`Node::is_ready`]).
    // The compiler copies the body of an `async fn` into each module that awaits it. A boxed future
    // from a function that is not inlined is compiled once.
    #[inline(never)]
    pub fn open(config: Config) -> BoxFuture<'static, Result<Arc<Self>, Error>> {
        Box::pin(Self::open_unboxed(config))
    }

    async fn open_unboxed(config: Config) -> Result<Arc<Self>, Error> {
        let store = open_store(&config)?;
        let opened = Self::open_on(store.clone(), config).await;
        match (opened, store.damage()) {
            // A group that has met the damage reports only that it has ended.
            (Err(error @ Error::Consensus(_)), Some(cause)) => {
                let (path, message) = (store.path().to_owned(), format!("{cause}; {error}"));
                Err(StorageError::Corrupt { path, message }.into())
            }
            (opened, _) => opened,
        }
    }

    async fn open_on(store: Store, config: Config) -> Result<Arc<Self>, Error> {
        let row = node_row(&store, &config)?;
        let slot_map = slot_map(&store, &row)?;
        let transport = bind(&config, &row).await?;
        let configure = |options: &mut Options| adjust(options, &config, &row, transport.clone());
        let started = Replica::start_on_tokio(NodeId(row.node), store, slot_map, &configure).await;
        let replica = match started {
            Ok(replica) => replica,
            Err(error) => {
                if let Some(transport) = &transport {
                    transport.shutdown().await;
                }
                return Err(error);
            }
        };
        let node = Arc::new(Self::new(config, row, replica, transport)?);
        if let Some(transport) = node.transport() {
            transport.admit_with(Arc::new(RegistryAdmission::new(&node)));
        }
        if let Err(error) = Self::start(&node).await {
            // Releases the data directory, so that the caller can open it with another
            // configuration.
            node.shutdown().await;
            return Err(error);
        }
        Ok(node)
    }

    async fn start(node: &Arc<Self>) -> Result<(), Error> {
        node.start_worker(ClockWatcher::new(&node.local)?);
        if let Some(problem) = node.damage() {
            tracing::error!("{problem}");
        }
        node.start_worker(Verifier::new(&node.local));
        if node.is_only_voter() {
            node.provision().await?;
        } else {
            node.start_worker(Startup::new(node));
        }
        node.start_worker(Refolder::new(node.local.replica()));
        node.start_worker(SourceWriter::new(&node.usage));
        node.start_worker(AuditWriter::new(&node.audit));
        node.start_worker(AuditPruner::new(&node.audit)?);
        if node.transport().is_some() {
            node.start_worker(MembershipReconciler::new(node));
            node.start_worker(StoryRulesWriter::new(node));
            node.start_worker(DiskWatcher::new(node));
            if let Some(comparison) = Comparison::new(node)? {
                node.start_worker(comparison);
            }
        }
        if let Some(issuer) = &node.issuer {
            node.start_worker(IssuerKeys(Arc::clone(issuer)));
        }
        if node.local.config().search.enabled {
            node.start_worker(SearchIndexer::new(&node.search));
            node.start_worker(MatcherKeeper::new(&node.duplicates));
        }
        AutomaticMerges::start(node);
        // One of these two runs the reader of the feed.
        let index = node.local.config().search.enabled.then(|| Arc::clone(&node.search) as _);
        if node.local.config().experience.enabled {
            node.start_worker(SegmentEvaluator::new(&node.segments, index.as_ref()));
            node.start_worker(MeasureGauges::new(&node.segments));
        } else if let Some(index) = &index {
            node.start_worker(IndexFeeder::new(&node.local, index));
        }
        node.start_worker(WebhookSender::new(&node.webhooks));
        node.start_worker(Annotator::new(&node.annotations));
        node.start_worker(Eraser::new(&node.lifecycle));
        node.start_worker(ErasureTracker::new(&node.lifecycle));
        node.start_worker(RetentionSweeper::new(&node.lifecycle));
        node.start_worker(Scrubber::new(&node.lifecycle));
        // After the readers of the feed are registered: it deletes what all of them have passed.
        node.start_worker(FeedTrimmer::new(&node.local));
        Ok(())
    }

    /// Whether this node is the only voter of every group.
    pub(crate) fn is_only_voter(&self) -> bool {
        let me = BTreeSet::from([self.local.id()]);
        self.local.groups().all(|group| group.members().voters == me)
    }

    /// Writes the configuration to the registry, after which the node is ready.
    pub(crate) async fn provision(&self) -> Result<(), Error> {
        self.provision_without(&BTreeSet::new()).await
    }

    /// The same beside groups that have no majority.
    pub(crate) async fn provision_without(&self, lost: &BTreeSet<GroupId>) -> Result<(), Error> {
        for group in self.local.groups().filter(|group| !lost.contains(&group.id())) {
            group.recovered(PROVISION_TIMEOUT).await?;
        }
        self.local.workspaces().reload()?;
        provision(self, lost).await?;
        if self.local.workspaces().are_open() {
            self.local.config().check_open().map_err(Error::Configuration)?;
        }
        if self.transport().is_some() {
            // Before it is ready: a new member finds this node in the registry, and accepts its
            // connections.
            announce(self).await?;
        }
        if self.is_only_voter() {
            self.begin_current_rules().await?;
        } else if lost.is_empty() {
            // The first barrier covers what the node has missed, the second what was written
            // meanwhile. A rolling update stops the next node as soon as this one is ready.
            self.local.barrier().await?;
            self.local.barrier().await?;
        } else {
            self.catch_up_without(lost).await?;
        }
        match lost.is_empty() {
            true => self.lifecycle.catch_up_with_erasures(self.is_only_voter()).await?,
            false => self.lifecycle.check_erasures_applied()?,
        }
        if self.local.config().backup.is_enabled() {
            self.start_worker(Archiver::new(&self.backup));
            self.start_worker(BaseWriter::new(&self.backup));
            self.start_worker(Inspector::new(&self.backup));
        }
        // Only now does the node know the keys that were rotated while it was away.
        self.warn_of_secrets();
        self.set_ready();
        Ok(())
    }

    /// Applies the last read index of each other group. A barrier would need all groups.
    async fn catch_up_without(&self, lost: &BTreeSet<GroupId>) -> Result<(), Error> {
        let consensus = self.local.replica().consensus();
        for group in consensus.groups().filter(|group| !lost.contains(&group.id())) {
            let index =
                consensus.last_read_index(group.id()).ok_or_else(|| Error::Unavailable {
                    message: format!(
                        "cannot catch up with {}: it has given no read index",
                        group.id()
                    ),
                })?;
            group.reach(index, PROVISION_TIMEOUT).await?;
        }
        Ok(())
    }

    /// Lets a node without peers use the configured rules from its first request on. The
    /// refolds of a large store continue in the background.
    async fn begin_current_rules(&self) -> Result<(), Error> {
        allow_commands(self).await?;
        configure_stories(self).await?;
        index_stories(self).await?;
        for group in self.local.replica().anchors_groups() {
            for _ in 0..START_REFOLD_PAGES_MAX {
                if self.local.replica().has_refolds(group)? {
                    self.local.replica().refold(group, None, PROVISION_TIMEOUT).await?;
                }
            }
        }
        Ok(())
    }
}

/// Binds the address for other nodes, if one is configured.
async fn bind(config: &Config, row: &NodeRow) -> Result<Option<Arc<TcpTransport>>, Error> {
    let Some(listen) = config.cluster.peer_listen() else {
        return Ok(None);
    };
    let mut options = TcpOptions::new(listen, ClusterId(row.cluster), NodeId(row.node));
    options.advertise.clone_from(&config.cluster.peer_address);
    PROGRAM.clone_into(&mut options.program);
    options.tls = config.peer_tls().map_err(StartupError::from)?;
    let bound = TcpTransport::bind(options).await;
    let transport = bound.map_err(|source| StartupError::PeerListen { listen, source })?;
    let peers = row.peers.iter();
    transport.set_peers(peers.map(|(id, address)| (NodeId(*id), address.clone())).collect());
    Ok(Some(transport))
}

/// Applies the configuration to the options of the groups.
pub(super) fn adjust(
    options: &mut Options,
    config: &Config,
    row: &NodeRow,
    transport: Option<Arc<TcpTransport>>,
) {
    let cluster = &config.cluster;
    options.heartbeat_interval = Duration::from_millis(cluster.heartbeat_ms);
    options.election_timeout_min = Duration::from_millis(cluster.election_ms_min);
    options.election_timeout_max = options.election_timeout_min * 2;
    options.snapshot_bytes_per_second_max = cluster.snapshot_bytes_per_second_max;
    options.disk_stall_max = Duration::from_secs(config.disk_stall_s_max);
    options.disk_stall_exit = Duration::from_secs(config.disk_stall_exit_s);
    let address = cluster.peer_address.clone();
    options.form = row.is_first.then(|| BTreeMap::from([(NodeId(row.node), address)]));
    match transport {
        Some(transport) => options.transport = transport,
        None => {
            options.log_keep_entries = ALONE_LOG_KEEP_ENTRIES;
            options.log_keep_bytes_max = ALONE_LOG_KEEP_BYTES_MAX;
        }
    }
}
