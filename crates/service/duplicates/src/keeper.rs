//! Keeps the tables of the matcher up to date between requests, so that they forget erased people.

use std::sync::{Arc, Weak};
use std::time::Duration;

use acquaint_error::Error;
use acquaint_replica::{Progress, Worker};

use crate::Duplicates;

/// The pause between two rounds.
const INTERVAL: Duration = Duration::from_secs(2);
/// The time without a request after which a table is dropped.
const IDLE_MAX: Duration = Duration::from_secs(24 * 60 * 60);

/// The worker that refreshes and drops the tables.
pub struct MatcherKeeper(Weak<Duplicates>);

impl MatcherKeeper {
    /// The worker of a node.
    pub fn new(duplicates: &Arc<Duplicates>) -> Self {
        Self(Arc::downgrade(duplicates))
    }
}

impl Worker for MatcherKeeper {
    fn name(&self) -> String {
        "matcher".to_owned()
    }

    async fn work(&mut self) -> Result<Progress, Error> {
        let Some(duplicates) = self.0.upgrade() else {
            return Ok(Progress::Finished);
        };
        let tables: Vec<_> = duplicates.tables.lock().values().cloned().collect();
        let mut profiles = 0;
        for table in tables {
            if table.used.lock().elapsed() > IDLE_MAX {
                duplicates.drop_table(&table);
                continue;
            }
            match duplicates.refresh_table(&table).await {
                Ok(()) => profiles += table.records.read().people.count(),
                Err(error) => {
                    tracing::warn!(%error, "the matcher has dropped the profiles of a workspace")
                }
            }
        }
        duplicates.metrics.profiles.set(i64::try_from(profiles).unwrap_or(i64::MAX));
        Ok(Progress::Idle)
    }

    async fn wait(&mut self) {
        tokio::time::sleep(INTERVAL).await;
    }
}
