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
mod indexing;
mod progress;

use std::collections::BTreeMap;
use std::sync::Arc;

use acquaint_api::search::{SearchBody, SearchRequest};
use acquaint_api::{ErrorCode, Position, ProfileKey};
use acquaint_feed::FeedCursor;
use prometheus::IntGauge;

pub(crate) use indexing::Indexing;

use crate::audit::Trail;
use crate::clock::now;
use crate::privacy::Disclosure;
use crate::{Action, Caller, Error, Node, ReadGuarantee};

impl Node {
    /// Finds customers by a query: see `docs/guides/search.md`.
    pub async fn search(
        self: &Arc<Self>,
        caller: &Caller,
        request: SearchRequest,
    ) -> Result<SearchBody, Error> {
        if !self.config().search.enabled {
            let message = "this node has no search index (`search.enabled`): use another node";
            return Err(Error::refused(ErrorCode::Unavailable, message));
        }
        let workspace = self.workspace(caller.workspace)?;
        self.check_lookup_quota(&workspace, 1)?;
        let visibility = Disclosure::to(caller, &workspace)?.visibility()?;
        let (node, searched) = (Arc::clone(self), Arc::clone(&workspace));
        // The read stays in its thread until it ends. It is short, and its memory is bounded.
        let search = move |trail: Option<Trail>| {
            // The position first: the search then includes at least that.
            let position = node.indexed_position();
            let (_, serving) = node.serving(&searched)?;
            let names = &serving.rules.rules.names;
            let found = node.search_index().search(searched.id, visibility, names, &request, now());
            if matches!(found, Err(acquaint_search::Error::Damaged)) {
                node.wake_followers();
            }
            let found = found?;
            if let Some(trail) = trail {
                let ids = found.customers.iter().map(|customer| customer.id.clone());
                ids.for_each(|id| trail.note_key(&searched, &ProfileKey::Profile(id)));
            }
            Ok(SearchBody { position, ..found })
        };
        let read = |trail| self.reads().run(caller.workspace, move |_| search(trail));
        self.recorded_read(caller, &workspace, Action::Search, read).await
    }

    /// Waits until searches on this node give the guarantee too. Call it after
    /// [`Node::ensure_fresh`].
    pub async fn ensure_indexed(&self, at: &ReadGuarantee) -> Result<(), Error> {
        if *at == ReadGuarantee::default() {
            return Ok(());
        }
        // The node has applied everything that the guarantee includes.
        let position = self.position();
        let mut indexed = self.indexed().subscribe();
        self.wake_followers();
        let covers = |cursor: &FeedCursor| cursor.covers(&position.groups);
        match tokio::time::timeout(self.wait_max(), indexed.wait_for(covers)).await {
            Ok(Ok(_)) => Ok(()),
            _ => Err(Error::Unavailable {
                message: "the search index does not include the position in `after` yet".to_owned(),
            }),
        }
    }

    /// Sets the gauges of the index.
    pub(crate) fn read_search_metrics(&self) {
        let (size, metrics) = (self.search_index().size(), self.counters());
        let gauge =
            |gauge: &IntGauge, value: u64| gauge.set(i64::try_from(value).unwrap_or(i64::MAX));
        gauge(&metrics.search_profiles, size.profiles);
        gauge(&metrics.search_segments, size.segments as u64);
        gauge(&metrics.search_amendments, size.amendments as u64);
        gauge(&metrics.search_bytes, size.bytes);
        let indexed = self.indexed().borrow().clone();
        let lag = self.groups().map(|group| group.applied().saturating_sub(indexed.at(group.id())));
        gauge(&metrics.search_lag_entries, lag.sum());
    }

    /// The position that searches on this node include. None before the index is complete.
    fn indexed_position(&self) -> Option<Position> {
        let indexed = self.indexed().borrow();
        let groups = indexed.groups().map(|(group, index)| (group.number(), index));
        let groups: BTreeMap<u16, u64> = groups.collect();
        (!groups.is_empty()).then(|| Position { groups, ..self.start_of_position() })
    }
}

impl From<acquaint_search::Error> for Error {
    fn from(error: acquaint_search::Error) -> Self {
        use acquaint_search::Error as Search;
        match error {
            Search::Query(_) => Self::refused(ErrorCode::InvalidQuery, error.to_string()),
            Search::Invalid(_) => Self::refused(ErrorCode::InvalidRequest, error.to_string()),
            Search::Page(_) | Search::OtherPage => {
                Self::refused(ErrorCode::InvalidToken, error.to_string())
            }
            Search::Building | Search::Damaged => Self::Unavailable { message: error.to_string() },
            error => Self::Search(error),
        }
    }
}
