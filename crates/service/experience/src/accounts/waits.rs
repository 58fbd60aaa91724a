//! The waits of reads for the accounts.

use std::time::Duration;

use acquaint_changes::DerivedProgress;
use acquaint_error::Error;
use acquaint_experience_rows::HasExperience;
use acquaint_experience_rows::customers::WorkspaceProgress;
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

    /// The progress of the accounts, for a reader of changes. It waits a moment for the present, if
    /// the workspace has any.
    pub async fn progress_for_changes(&self, id: WorkspaceId) -> Result<DerivedProgress, Error> {
        let workspace = self.local.workspace(id)?;
        let reads_others = !workspace.experience().definitions.account_traits().is_empty();
        if !self.local.config().experience.enabled && !reads_others {
            return Ok(DerivedProgress { complete: None, is_current: true });
        }
        self.require_evaluator()?;
        let has_accounts = {
            let evaluated = self.results.evaluated.borrow();
            evaluated.workspaces.get(&id).is_none_or(|progress| progress.accounts.accounts > 0)
        };
        let is_current = !(reads_others || has_accounts) || self.catch_up_accounts(id).await?;
        let done = self.results.evaluated.borrow();
        let is_complete = done.workspaces.get(&id).is_some_and(|own| is_complete(own));
        Ok(DerivedProgress { complete: is_complete.then(|| done.cursor.clone()), is_current })
    }

    async fn wait_for_accounts(&self, id: WorkspaceId, wait_max: Duration) -> Result<bool, Error> {
        let end = self.end_of_feed().await?;
        let includes_end = |done: &Evaluated| {
            done.cursor.covers(&end.groups)
                && done.workspaces.get(&id).is_some_and(|own| is_complete(own))
        };
        let mut evaluated = self.results.evaluated.subscribe();
        if !includes_end(&evaluated.borrow()) {
            self.local.wake_feed_readers();
        }
        let waited = tokio::time::timeout(wait_max, evaluated.wait_for(includes_end)).await;
        Ok(matches!(waited, Ok(Ok(_))))
    }
}

/// Whether the rows have all changes up to the cursor of the evaluator.
fn is_complete(progress: &WorkspaceProgress) -> bool {
    !progress.is_stale && progress.backlog.is_none()
}
