//! The waits of reads for the accounts.

use std::time::Duration;

use acquaint_error::Error;
use acquaint_profile::WorkspaceId;

use crate::Segments;
use crate::population::WAIT_MAX;
use crate::segments::Evaluated;

impl Segments {
    /// Waits a moment until the accounts include all that this node has applied. Returns whether
    /// they do.
    pub async fn catch_up_accounts(&self, workspace: WorkspaceId) -> Result<bool, Error> {
        self.wait_for_accounts(workspace, WAIT_MAX).await
    }

    /// The same for a read with a guarantee, which fails otherwise.
    pub async fn ensure_accounts(&self, workspace: WorkspaceId) -> Result<(), Error> {
        if self.wait_for_accounts(workspace, self.local.wait_max()).await? {
            return Ok(());
        }
        let message = "the accounts of this node do not include the requested position yet";
        Err(Error::Unavailable { message: message.to_owned() })
    }

    async fn wait_for_accounts(&self, id: WorkspaceId, wait_max: Duration) -> Result<bool, Error> {
        let end = self.end_of_feed().await?;
        let includes_end = |done: &Evaluated| {
            done.cursor.covers(&end.groups)
                && done
                    .workspaces
                    .get(&id)
                    .is_some_and(|progress| !progress.is_stale && progress.backlog.is_none())
        };
        let mut evaluated = self.results.evaluated.subscribe();
        if !includes_end(&evaluated.borrow()) {
            self.local.wake_followers();
        }
        let waited = tokio::time::timeout(wait_max, evaluated.wait_for(includes_end)).await;
        Ok(matches!(waited, Ok(Ok(_))))
    }
}
