//! The target of a backup: sealed objects in a directory or a bucket.

pub(crate) mod key;
mod s3;

use std::sync::Arc;

use acquaint_config::BackupUrl;
use acquaint_storage::codec::{self, Stored, VALUE_BYTES_MAX};
use futures::{StreamExt, TryStreamExt, future};
use object_store::local::LocalFileSystem;
use object_store::path::Path;
use object_store::prefix::PrefixStore;
use object_store::{ObjectStore, ObjectStoreExt, PutMode};
use tokio::task::spawn_blocking;

use crate::{BackupKey, Error};

/// A place for the backups of clusters, with their key.
#[derive(Clone)]
pub struct Target {
    store: Arc<dyn ObjectStore>,
    pub(crate) url: BackupUrl,
    pub(crate) key: BackupKey,
}

impl Target {
    /// The target at a URL. It need not exist or respond yet.
    pub fn new(url: BackupUrl, key: BackupKey) -> Result<Self, Error> {
        let invalid = |error| Error::Refused(format!("invalid path in {url}: {error}"));
        let store: Arc<dyn ObjectStore> = match &url {
            BackupUrl::Directory(path) => {
                let prefix = Path::from_absolute_path(path).map_err(invalid)?;
                Arc::new(PrefixStore::new(LocalFileSystem::new().with_fsync(true), prefix))
            }
            BackupUrl::S3 { bucket, prefix } => {
                let prefix = Path::parse(prefix).map_err(invalid)?;
                Arc::new(PrefixStore::new(s3::bucket(bucket)?, prefix))
            }
        };
        Ok(Self { store, url, key })
    }

    /// Writes an object, and returns its size.
    pub(crate) async fn put<T: Stored + Send + 'static>(
        &self,
        name: &str,
        value: T,
    ) -> Result<u64, Error> {
        let sealed = self.seal(name, value).await?;
        let bytes = sealed.len() as u64;
        self.store.put(&name.into(), sealed.into()).await?;
        Ok(bytes)
    }

    /// Writes an object unless there is one with this name. Returns whether it did.
    pub(crate) async fn create<T: Stored + Send + 'static>(
        &self,
        name: &str,
        value: T,
    ) -> Result<bool, Error> {
        let sealed = self.seal(name, value).await?;
        match self.store.put_opts(&name.into(), sealed.into(), PutMode::Create.into()).await {
            Ok(_) => Ok(true),
            Err(object_store::Error::AlreadyExists { .. }) => Ok(false),
            Err(error) => Err(error.into()),
        }
    }

    async fn seal<T: Stored + Send + 'static>(
        &self,
        name: &str,
        value: T,
    ) -> Result<Vec<u8>, Error> {
        let (key, name) = (self.key.clone(), name.to_owned());
        Ok(spawn_blocking(move || key.seal(&name, &codec::encode(&value))).await?)
    }

    /// Reads an object.
    pub(crate) async fn get<T: Stored + Send + 'static>(&self, name: String) -> Result<T, Error> {
        let found = match self.store.get(&name.as_str().into()).await {
            Err(object_store::Error::NotFound { .. }) => return Err(Error::Missing(name)),
            found => found?,
        };
        if found.meta.size > VALUE_BYTES_MAX as u64 {
            return Err(Error::Damaged { name, reason: "it is too large" });
        }
        let (key, sealed) = (self.key.clone(), found.bytes().await?);
        spawn_blocking(move || Ok(codec::decode(&key.open(&name, &sealed)?)?)).await?
    }

    /// The folders at the top.
    pub(crate) async fn folders(&self) -> Result<Vec<String>, Error> {
        let listed = self.store.list_with_delimiter(None).await?;
        Ok(listed.common_prefixes.iter().map(Path::to_string).collect())
    }

    /// The parsed names in a folder, sorted.
    pub(crate) async fn list<T: Ord>(
        &self,
        folder: &str,
        parse: fn(&str) -> Option<T>,
    ) -> Result<Vec<T>, Error> {
        let (mut objects, mut found) = (self.store.list(Some(&folder.into())), Vec::new());
        while let Some(object) = objects.try_next().await? {
            found.extend(object.location.filename().and_then(parse));
        }
        found.sort();
        Ok(found)
    }

    /// Deletes the objects of a folder whose names are selected.
    pub(crate) async fn delete(
        &self,
        folder: &str,
        is_selected: impl Fn(&str) -> bool + Send + 'static,
    ) -> Result<(), Error> {
        let all = self.store.list(Some(&folder.into())).map_ok(|object| object.location);
        let selected =
            all.try_filter(move |path| future::ready(path.filename().is_some_and(&is_selected)));
        let mut deleted = self.store.delete_stream(selected.boxed());
        while let Some(result) = deleted.next().await {
            match result {
                // Another node can delete them at the same time.
                Ok(_) | Err(object_store::Error::NotFound { .. }) => {}
                Err(error) => return Err(error.into()),
            }
        }
        Ok(())
    }
}
