//! The search for customers, and the index that it reads.
//!
//! ```text
//! local feed ─► Indexing ─► documents ─► search index ◄─ Node::search
//!                  ▲
//!                  └─ whole workspaces: for a new index, and after a change of their rules
//! ```
//!
//! - The index is derived data. Its directory can be deleted, which only costs a new build.
//! - Lookups never read it.

pub(crate) mod directory;
mod document;
pub(crate) mod indexer;
mod indexing;
mod progress;
mod story;
mod story_cache;

use std::collections::BTreeMap;
use std::sync::Arc;

use acquaint_access::{Action, Caller, Disclosure, Trail, now};
use acquaint_api::search::{SearchBody, SearchRequest};
use acquaint_api::{ErrorCode, Position, ProfileKey};
use acquaint_feed::FeedCursor;
use acquaint_replica::{Error, ReadGuarantee};
use prometheus::IntGauge;

use crate::Derived;

pub(crate) use document::person_document;
pub(crate) use indexing::Indexing;

impl Derived {
    /// Finds customers by a query: see `docs/guides/search.md`.
    pub async fn search(
        self: &Arc<Self>,
        caller: &Caller,
        request: SearchRequest,
    ) -> Result<SearchBody, Error> {
        self.require_search()?;
        let workspace = self.local.workspace(caller.workspace)?;
        self.local.check_lookup_quota(&workspace, 1)?;
        let visibility =
            Disclosure::to(caller, &workspace)?.visibility(&workspace.story.aliases)?;
        let (derived, searched) = (Arc::clone(self), Arc::clone(&workspace));
        // The read stays in its thread until it ends. It is short, and its memory is bounded.
        let search = move |trail: Option<Trail>| {
            // The position first: the search then includes at least that.
            let position = derived.indexed_position();
            let (_, serving) = derived.local.serving(&searched)?;
            let names = &serving.rules.rules.names;
            let found =
                derived.search_index().search(searched.id, visibility, names, &request, now());
            if matches!(found, Err(acquaint_search::Error::Damaged)) {
                derived.local.wake_followers();
            }
            let found = found?;
            if let Some(trail) = trail {
                let ids = found.customers.iter().map(|customer| customer.id.clone());
                ids.for_each(|id| trail.note_key(&searched, &ProfileKey::Profile(id)));
            }
            Ok(SearchBody { position, ..found })
        };
        let read = |trail| self.query.reads().run(caller.workspace, move |_| search(trail));
        self.local.recorded_read(caller, &workspace, Action::Search, read).await
    }

    /// Fails on a node without an index.
    pub(crate) fn require_search(&self) -> Result<(), Error> {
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
    pub(crate) async fn wait_indexed(&self) -> Result<(), Error> {
        let position = self.local.position();
        let mut indexed = self.indexed().subscribe();
        self.local.wake_followers();
        let covers = |cursor: &FeedCursor| cursor.covers(&position.groups);
        match tokio::time::timeout(self.local.wait_max(), indexed.wait_for(covers)).await {
            Ok(Ok(_)) => Ok(()),
            _ => Err(Error::Unavailable {
                message: "the search index does not include the position in `after` yet".to_owned(),
            }),
        }
    }

    /// Whether this node has a complete index that follows its changes.
    pub fn has_search_index(&self) -> bool {
        self.indexed_position().is_some()
    }

    /// Sets the gauges of the index.
    pub fn read_search_metrics(&self) {
        let (size, metrics) = (self.search_index().size(), self.local.counters());
        let gauge =
            |gauge: &IntGauge, value: u64| gauge.set(i64::try_from(value).unwrap_or(i64::MAX));
        gauge(&metrics.search_profiles, size.profiles);
        gauge(&metrics.search_segments, size.segments as u64);
        gauge(&metrics.search_amendments, size.amendments as u64);
        gauge(&metrics.search_bytes, size.bytes);
        let indexed = self.indexed().borrow().clone();
        let lag =
            self.local.groups().map(|group| group.applied().saturating_sub(indexed.at(group.id())));
        gauge(&metrics.search_lag_entries, lag.sum());
    }

    /// The position that searches on this node include. None before the index is complete.
    fn indexed_position(&self) -> Option<Position> {
        let indexed = self.indexed().borrow();
        let groups = indexed.groups().map(|(group, index)| (group.number(), index));
        let groups: BTreeMap<u16, u64> = groups.collect();
        (!groups.is_empty()).then(|| Position { groups, ..self.local.start_of_position() })
    }
}
