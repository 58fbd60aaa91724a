//! The search on a node, and the state of its index.

mod claims;
mod erased;

use std::collections::BTreeMap;
use std::sync::Arc;
use std::sync::atomic::AtomicBool;

use acquaint_access::{Action, Caller, Disclosure, Trail, now};
use acquaint_api::search::{SearchBody, SearchRequest};
use acquaint_api::{ErrorCode, Position};
use acquaint_audit::Audit;
use acquaint_customer_view::{ReadContext, Reads};
use acquaint_error::Error;
use acquaint_feed::FeedCursor;
use acquaint_identity::IdentifierId;
use acquaint_profile::{ProfileId, Zone};
use acquaint_replica::{LocalReplica, ReadGuarantee};
use acquaint_search::{IndexScrub, SearchIndex};
use acquaint_storage::ScrubStep;
use acquaint_usage::Usage;
use parking_lot::Mutex;
use prometheus::IntGauge;
use tokio::sync::{Notify, watch};

use self::claims::remove_claims;
use self::erased::remove_erased;
use crate::directory;
use crate::error::index_error;
use crate::metrics::Metrics;
use crate::queue::Queue;
use crate::story_cache::StoryCache;
use crate::visibility::visibility;

/// The share of `search.memory_bytes_max` for the documents of one commit, again for those that
/// wait, and again for stories.
const DOCUMENTS_SHARE: u64 = 4;

/// The search for customers on a node.
pub struct Search {
    pub(crate) local: Arc<LocalReplica>,
    pub(crate) audit: Arc<Audit>,
    pub(crate) usage: Arc<Usage>,
    pub(crate) reads: Arc<Reads>,
    index: SearchIndex,
    /// The changes that searches include.
    indexed: watch::Sender<FeedCursor>,
    pub(crate) queue: Mutex<Queue>,
    /// Notified when the writer has work.
    pub(crate) queued: Arc<Notify>,
    /// Whether the reader has given up waiting for room in the queue.
    pub(crate) is_stalled: AtomicBool,
    pub(crate) stories: StoryCache,
    pub(crate) documents_bytes_max: usize,
    pub(crate) metrics: Metrics,
}

impl Search {
    /// Opens the index.
    pub fn open(
        local: &Arc<LocalReplica>,
        audit: &Arc<Audit>,
        usage: &Arc<Usage>,
        reads: &Arc<Reads>,
    ) -> Result<Self, Error> {
        let documents_bytes_max = local.config().search.memory_bytes_max / DOCUMENTS_SHARE;
        let documents_bytes_max = usize::try_from(documents_bytes_max).unwrap_or(usize::MAX);
        Ok(Self {
            local: Arc::clone(local),
            audit: Arc::clone(audit),
            usage: Arc::clone(usage),
            reads: Arc::clone(reads),
            index: directory::open(&local.config())?,
            indexed: watch::Sender::new(FeedCursor::default()),
            queue: Mutex::default(),
            queued: Arc::default(),
            is_stalled: AtomicBool::new(false),
            stories: StoryCache::new(documents_bytes_max),
            documents_bytes_max,
            metrics: Metrics::new(local.counters().registry())?,
        })
    }

    /// The index.
    pub fn index(&self) -> &SearchIndex {
        &self.index
    }

    /// The changes that searches include. Empty before the index is complete.
    pub(crate) fn indexed(&self) -> &watch::Sender<FeedCursor> {
        &self.indexed
    }

    /// Finds customers by a query: see `docs/guides/search.md`.
    pub async fn search(
        self: &Arc<Self>,
        caller: &Caller,
        request: SearchRequest,
        zone: Zone,
    ) -> Result<SearchBody, Error> {
        self.require_search()?;
        let workspace = self.local.workspace(caller.workspace)?;
        self.usage.check_lookup_quota(&workspace, 1)?;
        let disclosure = Disclosure::to(caller, &workspace)?;
        let visibility = visibility(&disclosure, &workspace.story.aliases)?.in_zone(zone);
        let (search, searched) = (Arc::clone(self), Arc::clone(&workspace));
        // The read stays in its thread until it ends. It is short, and its memory is bounded.
        let find = move |trail: Option<Trail>| {
            // The position first: the search then includes at least that.
            let position = search.indexed_position();
            let (_, serving) = search.local.serving(&searched)?;
            let names = &serving.rules.rules.names;
            let found = search.index().search(searched.id, visibility, names, &request, now());
            if matches!(found, Err(acquaint_search::Error::Damaged)) {
                search.queued.notify_one();
            }
            let mut found = found.map_err(index_error)?;
            let context = ReadContext::new(&search.local, &searched, disclosure, None)?;
            remove_erased(&search.local, &context, &mut found)?;
            remove_claims(&context, &mut found)?;
            let context = context.with_trail(trail);
            for id in found.customers.iter().filter_map(|one| one.id.parse::<ProfileId>().ok()) {
                context.noted(IdentifierId(id.0.0));
            }
            context.complete_trail();
            Ok(SearchBody { position, ..found })
        };
        let read = |trail| self.reads.pool().run(caller.workspace, move |_| find(trail));
        self.audit.recorded_read(caller, &workspace, Action::Search, read).await
    }

    /// Fails on a node without an index.
    pub fn require_search(&self) -> Result<(), Error> {
        if !self.local.config().search.enabled {
            let message = "this node has no search index (`search.enabled`): use another node";
            return Err(Error::refused(ErrorCode::Unavailable, message));
        }
        Ok(())
    }

    /// Waits until searches on this node give the guarantee too. Call it after
    /// [`acquaint_replica::LocalReplica::ensure_fresh`].
    pub async fn ensure_indexed(&self, at: &ReadGuarantee) -> Result<(), Error> {
        if *at == ReadGuarantee::default() {
            return Ok(());
        }
        // The node has applied everything that the guarantee includes.
        self.wait_indexed().await
    }

    /// Waits until the index includes all that this node has applied.
    pub async fn wait_indexed(&self) -> Result<(), Error> {
        let position = self.local.position();
        let mut indexed = self.indexed().subscribe();
        self.local.wake_feed_readers();
        let covers = |cursor: &FeedCursor| cursor.covers(&position.groups);
        match tokio::time::timeout(self.local.wait_max(), indexed.wait_for(covers)).await {
            Ok(Ok(_)) => Ok(()),
            _ => Err(Error::Unavailable {
                message: "the search index does not include the position in `after` yet".to_owned(),
            }),
        }
    }

    /// Whether this node has a complete index that follows its changes.
    pub fn has_index(&self) -> bool {
        self.indexed_position().is_some()
    }

    /// Whether searches on this node use an index from before these log indexes.
    pub fn is_behind(&self, indexes: &FeedCursor) -> bool {
        self.has_index()
            && indexes.groups().any(|(group, index)| self.indexed().borrow().at(group) < index)
    }

    /// Sets the gauges of the index.
    pub fn read_metrics(&self) {
        let (size, metrics) = (self.index().size(), &self.metrics);
        let gauge =
            |gauge: &IntGauge, value: u64| gauge.set(i64::try_from(value).unwrap_or(i64::MAX));
        gauge(&metrics.profiles, size.profiles);
        gauge(&metrics.segments, size.segments as u64);
        gauge(&metrics.amendments, size.amendments as u64);
        gauge(&metrics.bytes, size.bytes);
        let indexed = self.indexed().borrow().clone();
        let lag =
            self.local.groups().map(|group| group.applied().saturating_sub(indexed.at(group.id())));
        gauge(&metrics.lag_entries, lag.sum());
    }

    /// Does a step of the scrub, which removes what was erased up to a position. It blocks.
    pub fn scrub(&self, scrub: &mut IndexScrub, position: &Position) -> Result<ScrubStep, Error> {
        if !self.local.config().search.enabled {
            self.index.discard();
        } else if !self.indexed.borrow().covers(&position.groups) {
            return Ok(ScrubStep::Waits("the search index".to_owned()));
        }
        let is_done = self.index.scrub(scrub).map_err(index_error)?;
        Ok(if is_done { ScrubStep::Done } else { ScrubStep::More })
    }

    /// The position that searches on this node include. None before the index is complete.
    fn indexed_position(&self) -> Option<Position> {
        let indexed = self.indexed().borrow();
        let groups = indexed.groups().map(|(group, index)| (group.number(), index));
        let groups: BTreeMap<u16, u64> = groups.collect();
        (!groups.is_empty()).then(|| Position { groups, ..self.local.start_of_position() })
    }
}
