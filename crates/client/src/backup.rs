//! The calls for the backup of a cluster.

use acquaint_api::cluster::BackupBody;
use reqwest::Method;

use crate::{Client, ClientError};

impl Client {
    /// Returns the state of the backup.
    pub async fn backup(&self) -> Result<BackupBody, ClientError> {
        self.read(self.authorized(Method::GET, &["v1", "cluster", "backup"])).await
    }

    /// Requests a base from the node. [`Client::backup`] shows its progress.
    pub async fn create_backup(&self) -> Result<BackupBody, ClientError> {
        self.read(self.authorized(Method::POST, &["v1", "cluster", "backup"])).await
    }

    /// Declares that the backups which no node writes any more are deleted.
    pub async fn forget_backup(&self) -> Result<BackupBody, ClientError> {
        self.read(self.authorized(Method::DELETE, &["v1", "cluster", "backup"])).await
    }
}
