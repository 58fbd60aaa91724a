//! The positions of the readers on this node, which keep the feed behind them.

use std::collections::BTreeMap;

use acquaint_storage::row::FeedCursor;
use parking_lot::Mutex;

/// The readers by name, each with the position that it has stored.
#[derive(Debug, Default)]
pub struct FeedHolds(Mutex<BTreeMap<&'static str, FeedCursor>>);

impl FeedHolds {
    /// Keeps the feed after this position for a reader.
    pub fn hold(&self, reader: &'static str, cursor: FeedCursor) {
        self.0.lock().insert(reader, cursor);
    }

    /// The number of log entries between each reader and `end`.
    pub fn lags(&self, end: &FeedCursor) -> Vec<(&'static str, u64)> {
        let lag = |cursor: &FeedCursor| {
            end.groups().map(|(group, index)| index.saturating_sub(cursor.at(group))).sum()
        };
        self.0.lock().iter().map(|(reader, cursor)| (*reader, lag(cursor))).collect()
    }

    /// The position that all readers have passed, `end` at most.
    pub fn passed_by_all(&self, mut end: FeedCursor) -> FeedCursor {
        self.0.lock().values().for_each(|cursor| end.limit(cursor));
        end
    }
}
