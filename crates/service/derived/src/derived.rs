//! The state of the readers of the feed.

use std::sync::Arc;

use acquaint_feed::FeedCursor;
use acquaint_query::Query;
use acquaint_replica::{Error, LocalReplica};
use acquaint_search::SearchIndex;
use tokio::sync::watch;

use crate::duplicates::Matcher;
use crate::experience::Results;
use crate::experience::metrics::Gauges;
use crate::search::directory;

/// The data that a node derives from its feed, and the sender of its webhooks.
pub struct Derived {
    pub(crate) local: Arc<LocalReplica>,
    pub(crate) query: Arc<Query>,
    /// The search index.
    search_index: SearchIndex,
    /// The records and the duplicates of the workspaces that have asked for them.
    pub(crate) matcher: Matcher,
    /// The changes that searches include.
    indexed: watch::Sender<FeedCursor>,
    /// The sender of webhooks.
    webhooks: acquaint_webhook::Sender,
    /// The members of segments, and the parts of customers in measures.
    pub(crate) results: Results,
    pub(crate) gauges: Gauges,
}

impl Derived {
    /// Opens the search index.
    pub fn open(local: &Arc<LocalReplica>, query: &Arc<Query>) -> Result<Self, Error> {
        let config = local.config();
        Ok(Self {
            local: Arc::clone(local),
            query: Arc::clone(query),
            search_index: directory::open(&config)?,
            matcher: Matcher::new(local.counters().registry())?,
            indexed: watch::Sender::new(FeedCursor::default()),
            webhooks: acquaint_webhook::Sender::new(config.changes.private_webhooks)
                .map_err(Error::Webhook)?,
            results: Results::default(),
            gauges: Gauges::new(local.counters().registry())?,
        })
    }

    pub(crate) fn search_index(&self) -> &SearchIndex {
        &self.search_index
    }

    /// The changes that searches include. Empty before the index is complete.
    pub(crate) fn indexed(&self) -> &watch::Sender<FeedCursor> {
        &self.indexed
    }

    /// The sender of webhooks.
    pub fn webhooks(&self) -> &acquaint_webhook::Sender {
        &self.webhooks
    }
}
