//! The positions in tokens: their origin, and the wait until this node has applied them.

use std::time::Duration;

use acquaint_api::{ErrorCode, Position, TokenOrigin};
use acquaint_error::Error;
use acquaint_profile::WorkspaceId;
use acquaint_storage::GroupId;
use acquaint_storage::row::FeedPosition;
use futures::future::BoxFuture;

use crate::LocalReplica;

impl LocalReplica {
    /// The origin of the tokens in responses.
    pub fn origin(&self) -> TokenOrigin {
        TokenOrigin::new(&self.row.cluster, self.row.generation)
    }

    /// Refuses a token that refers to other data. Its log positions have no meaning here.
    pub fn check_origin(&self, name: &str, origin: TokenOrigin) -> Result<(), Error> {
        let own = self.origin();
        let other = if origin.cluster != own.cluster {
            "another cluster"
        } else if origin.generation != own.generation {
            "data from before or after a restore"
        } else {
            return Ok(());
        };
        let message = format!("cannot use `{name}`: it belongs to {other}");
        Err(Error::refused(ErrorCode::TokenMismatch, message))
    }

    fn check_position(&self, position: &Position) -> Result<(), Error> {
        self.check_origin("after", position.origin)?;
        let version = self.slot_map().version;
        if position.slot_map == version {
            return Ok(());
        }
        let message = format!(
            "cannot use `after`: it belongs to version {} of the slot map, and this node has version {version}",
            position.slot_map
        );
        Err(Error::refused(ErrorCode::TokenMismatch, message))
    }

    /// Waits until this node can read everything in `position`. A position of other data is refused
    /// at once.
    #[inline(never)]
    pub fn wait_position<'a>(&'a self, position: &'a Position) -> BoxFuture<'a, Result<(), Error>> {
        Box::pin(async move {
            self.check_position(position)?;
            let wait = self.wait_max();
            let waited = async {
                for (&number, &index) in &position.groups {
                    self.wait_group(number, index, position.identified, wait).await?;
                }
                Ok(())
            };
            match tokio::time::timeout(wait, waited).await {
                Ok(waited) => waited,
                Err(_) => Err(Error::Unavailable {
                    message: "this node has not applied the position in `after` yet".to_owned(),
                }),
            }
        })
    }

    async fn wait_group(
        &self,
        number: u16,
        index: u64,
        identified: bool,
        wait: Duration,
    ) -> Result<(), Error> {
        let group = GroupId::from_number(number)
            .and_then(|id| self.replica.consensus.group(id))
            .ok_or_else(|| {
                let message = "unknown group in the position";
                Error::refused(ErrorCode::InvalidToken, message)
            })?;
        group.wait_applied(index, wait).await?;
        // The position does not include identity yet: wait for the last outbox row that the write
        // can have created. A missing row was delivered.
        if let (GroupId::Anchors(anchors), false) = (group.id(), identified) {
            match self.replica.last_evidence(anchors, Some(index)).await? {
                Some(position) => self.replica.watermarks.wait(anchors, position).await,
                // The identity group has applied the row, but this node may not have.
                None => self.barrier().await.map(drop)?,
            }
        }
        Ok(())
    }

    /// Waits until the identity group has applied an outbox row of a workspace.
    pub async fn wait_evidence(
        &self,
        workspace: WorkspaceId,
        number: u16,
        position: FeedPosition,
    ) -> Result<(), Error> {
        let taken = self.replica.watermarks.wait_workspace(number, workspace, position);
        let waited = tokio::time::timeout(self.wait_max(), taken);
        waited.await.map_err(|_| Error::Unavailable {
            message: "the identity group did not apply the evidence in time".to_owned(),
        })
    }
}
