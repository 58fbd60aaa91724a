//! The target of a backup: sealed objects in a directory or a bucket.

pub(crate) mod backoff;
pub(crate) mod key;
mod s3;

use std::collections::BTreeMap;
use std::sync::Arc;
use std::sync::atomic::{AtomicBool, Ordering};
use std::{fs, io};

use acquaint_config::{BackupConfig, BackupUrl};
use acquaint_priority::Priority;
use acquaint_storage::codec::{self, Stored, VALUE_BYTES_MAX};
use acquaint_storage::row::ErasureRow;
use bytes::Bytes;
use futures::{StreamExt, TryStreamExt, future};
use object_store::local::LocalFileSystem;
use object_store::path::Path;
use object_store::prefix::PrefixStore;
use object_store::{ObjectMeta, ObjectStore, ObjectStoreExt, PutMode, PutResult};
use tokio::task::spawn_blocking;

use self::backoff::Backoff;
use crate::archive::objects::Erasures;
use crate::{BackupKey, Error};

/// The attempts to create an object while the target reports a conflict and has no such object.
const CONFLICTS_MAX: usize = 4;

/// A place for the backups of clusters, with their key.
#[derive(Clone)]
pub struct Target {
    store: Arc<dyn ObjectStore>,
    pub(crate) url: BackupUrl,
    pub(crate) key: BackupKey,
    backoff: Backoff,
    has_versions: Arc<AtomicBool>,
    foreign_erasures: ForeignErasures,
}

/// A function that decodes an object with erasures of another format. `None` if it does not know
/// that format either.
pub type ForeignErasures = fn(&[u8]) -> Result<Option<Vec<ErasureRow>>, acquaint_storage::Error>;

/// The entry of an object in a listing.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord)]
pub(crate) struct Listed {
    pub(crate) bytes: u64,
    /// The time of its last change, by the clock of the target.
    pub(crate) changed_us: i64,
}

impl Listed {
    fn of(object: &ObjectMeta) -> Self {
        Self { bytes: object.size, changed_us: object.last_modified.timestamp_micros() }
    }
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
        Ok(Self {
            store,
            url,
            key,
            backoff: Backoff::none(),
            has_versions: Arc::default(),
            foreign_erasures: |_| Ok(None),
        })
    }

    /// The target of a configuration, if it has one.
    pub fn configured(config: &BackupConfig) -> Result<Option<Self>, Error> {
        if !config.is_enabled() {
            return Ok(None);
        }
        let url = config.url.parse().map_err(Error::Refused)?;
        Self::new(url, BackupKey::read(config.key_file.as_ref())?).map(Some)
    }

    /// The directory of a target that is one.
    pub(crate) fn directory(&self) -> Option<&std::path::Path> {
        match &self.url {
            BackupUrl::Directory(path) => Some(path),
            BackupUrl::S3 { .. } => None,
        }
    }

    /// The same target, whose reads and uploads outlast an outage.
    #[must_use]
    pub fn with_backoff(self, backoff: Backoff) -> Self {
        Self { backoff, ..self }
    }

    /// The same target, whose ledgers can have erasures in the formats of this function.
    #[must_use]
    pub fn with_foreign_erasures(self, foreign_erasures: ForeignErasures) -> Self {
        Self { foreign_erasures, ..self }
    }

    /// A function that decodes an object with erasures. `None` if its format is unknown.
    pub(crate) fn erasures_decoder(
        &self,
    ) -> impl Fn(&[u8]) -> Result<Option<Vec<ErasureRow>>, acquaint_storage::Error> + Copy + use<>
    {
        let foreign = self.foreign_erasures;
        move |object: &[u8]| match object.first() {
            Some(&version) if version != Erasures::VERSION => foreign(object),
            _ => Ok(Some(codec::decode::<Erasures>(object)?.0)),
        }
    }

    /// Whether the last write has shown that the bucket keeps replaced and deleted objects.
    pub(crate) fn has_versions(&self) -> bool {
        self.has_versions.load(Ordering::Relaxed)
    }

    /// Writes an object, and returns its size.
    pub(crate) async fn put<T: Stored + Send + 'static>(
        &self,
        name: &str,
        value: T,
    ) -> Result<u64, Error> {
        let (path, sealed) = (Path::from(name), Bytes::from(self.seal(name, value).await?));
        let put = || async { Ok(self.store.put(&path, sealed.clone().into()).await?) };
        self.note_version(&self.backoff.repeat(put).await?);
        Ok(sealed.len() as u64)
    }

    /// Writes an object unless there is one with this name. Returns whether it did.
    pub(crate) async fn create<T: Stored + Send + 'static>(
        &self,
        name: &str,
        value: T,
    ) -> Result<bool, Error> {
        let (path, sealed) = (Path::from(name), Bytes::from(self.seal(name, value).await?));
        for _ in 0..CONFLICTS_MAX {
            match self.store.put_opts(&path, sealed.clone().into(), PutMode::Create.into()).await {
                Ok(_) => return Ok(true),
                Err(object_store::Error::AlreadyExists { .. }) => {}
                Err(error) => return Err(error.into()),
            }
            // S3 also reports a conflict if nothing was written, or if a lost response was ours.
            match self.read(name).await {
                Ok(found) => return Ok(found == sealed),
                Err(Error::Missing(_)) => {}
                Err(Error::Damaged { .. }) => return Ok(false),
                Err(error) => return Err(error),
            }
        }
        Err(Error::Outage(format!("each attempt to write {name} has met a conflict")))
    }

    fn note_version(&self, written: &PutResult) {
        let has_version = written.version.as_ref().is_some_and(|id| !["", "null"].contains(&&**id));
        if !self.has_versions.swap(has_version, Ordering::Relaxed) && has_version {
            tracing::warn!(
                "the bucket of the backup keeps versions, also of pruned data: let noncurrent \
                 versions expire"
            );
        }
    }

    async fn seal<T: Stored + Send + 'static>(
        &self,
        name: &str,
        value: T,
    ) -> Result<Vec<u8>, Error> {
        let (key, name) = (self.key.clone(), name.to_owned());
        let seal = move || key.seal(&name, &codec::encode(&value));
        Ok(spawn_blocking(|| Priority::Background.run(seal)).await?)
    }

    /// Reads an object.
    pub(crate) async fn get<T: Stored + Send + 'static>(&self, name: String) -> Result<T, Error> {
        self.get_with(name, codec::decode::<T>).await
    }

    /// The same with a function that decodes it.
    pub(crate) async fn get_with<T: Send + 'static>(
        &self,
        name: String,
        decode: impl FnOnce(&[u8]) -> Result<T, acquaint_storage::Error> + Send + 'static,
    ) -> Result<T, Error> {
        let (key, sealed) = (self.key.clone(), self.backoff.repeat(|| self.read(&name)).await?);
        spawn_blocking(move || Ok(decode(&key.open(&name, &sealed)?)?)).await?
    }

    async fn read(&self, name: &str) -> Result<Bytes, Error> {
        let found = match self.store.get(&name.into()).await {
            Err(object_store::Error::NotFound { .. }) => return Err(Error::Missing(name.into())),
            found => found?,
        };
        if found.meta.size > VALUE_BYTES_MAX as u64 {
            return Err(Error::Damaged { name: name.to_owned(), reason: "it is too large" });
        }
        Ok(found.bytes().await?)
    }

    /// The names of the folders in a folder, or at the top.
    pub(crate) async fn folders(&self, within: Option<&str>) -> Result<Vec<String>, Error> {
        let within = within.map(Path::from);
        let list = || async { Ok(self.store.list_with_delimiter(within.as_ref()).await?) };
        let listed = self.backoff.repeat(list).await?.common_prefixes;
        Ok(listed.iter().filter_map(Path::filename).map(str::to_owned).collect())
    }

    /// The objects of a folder, by their parsed names.
    pub(crate) async fn list<T: Ord>(
        &self,
        folder: &str,
        parse: fn(&str) -> Option<T>,
    ) -> Result<BTreeMap<T, Listed>, Error> {
        let list = || async {
            let (mut objects, mut found) = (self.store.list(Some(&folder.into())), BTreeMap::new());
            while let Some(object) = objects.try_next().await? {
                let name = object.location.filename().and_then(parse);
                found.extend(name.map(|name| (name, Listed::of(&object))));
            }
            Ok(found)
        };
        self.backoff.repeat(list).await
    }

    /// Deletes the objects of a folder whose names are selected, and their interrupted uploads.
    pub(crate) async fn delete(
        &self,
        folder: &str,
        is_selected: impl Fn(&str) -> bool + Clone + Send + 'static,
    ) -> Result<(), Error> {
        if let BackupUrl::Directory(root) = &self.url {
            let (path, is_selected) = (root.join(folder), is_selected.clone());
            let delete = move || {
                delete_uploads(&path, is_selected).map_err(Error::io("delete uploads in", &path))
            };
            spawn_blocking(delete).await??;
        }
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

/// An upload to a directory is the file `NAME#1` until it is complete. The library neither lists
/// nor deletes such files, and a crash leaves them.
fn delete_uploads(folder: &std::path::Path, is_selected: impl Fn(&str) -> bool) -> io::Result<()> {
    let is_absent = |error: &io::Error| error.kind() == io::ErrorKind::NotFound;
    let files = match fs::read_dir(folder) {
        Err(error) if is_absent(&error) => return Ok(()),
        files => files?,
    };
    for file in files {
        let file = file?;
        if file
            .file_name()
            .to_string_lossy()
            .split_once('#')
            .is_some_and(|(name, _)| is_selected(name))
        {
            fs::remove_file(file.path())
                .or_else(|error| if is_absent(&error) { Ok(()) } else { Err(error) })?;
        }
    }
    Ok(())
}
