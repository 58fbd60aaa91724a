//! One directory with an index, its writer and its reader.

use std::path::{Path, PathBuf};
use std::sync::Arc;

use arc_swap::ArcSwap;
use data_encoding::BASE64;
use parking_lot::Mutex;
use serde::{Deserialize, Serialize};
use tantivy::indexer::{IndexWriterOptions, LogMergePolicy};
use tantivy::{Executor, Index, IndexReader, IndexWriter, ReloadPolicy, Searcher, Term};

use super::schema::{READABLE_VERSION_MIN, Schema, VERSION};
use super::terms::{Class, Terms};
use super::{IndexSize, Options, Update};
use crate::Error;

/// The minimum of the memory of one thread that writes.
const THREAD_BYTES_MIN: usize = 16_000_000;
/// Directories that can be written at the same time: one that serves, and one that is being built.
const WRITTEN_MAX: usize = 2;
/// Threads that merge segments. Merges are work in the background, so one is enough.
const MERGE_THREADS: usize = 1;
/// Segments with fewer documents count as equally large. With the default of 10,000, the result of
/// a merge is merged again with the next ones, which took half a processor at 2,000 changes a
/// second.
const SMALL_SEGMENT_DOCUMENTS: u32 = 200;
/// Segments are merged with those of at least a quarter of their size. With the default of 0.75,
/// there would be more than twice as many levels, each with up to seven segments to search.
const LEVEL_SIZE_LOG2: f64 = 2.0;

/// The state that a commit holds beside its documents.
#[derive(Clone, Debug, Serialize, Deserialize)]
struct Mark {
    version: u32,
    /// Whether the index has every profile. Only then it serves.
    complete: bool,
    /// The cursor of the writer, in base64.
    cursor: String,
}

/// An index in its directory.
pub(super) struct IndexDirectory {
    path: PathBuf,
    schema: Schema,
    index: Index,
    reader: IndexReader,
    /// None before the first update, and after an error.
    writer: Mutex<Option<IndexWriter>>,
    options: IndexWriterOptions,
    mark: ArcSwap<Mark>,
}

/// The state of an index after one commit.
pub(crate) struct Snapshot {
    pub(crate) searcher: Searcher,
    pub(crate) schema: Schema,
    /// The cursor of this commit, or of an earlier one.
    pub(crate) cursor: Vec<u8>,
}

impl IndexDirectory {
    /// Creates an empty index in a new directory.
    pub(super) fn create(
        path: &Path,
        schema: &Schema,
        options: &Options,
        searching: &Executor,
    ) -> Result<Self, Error> {
        std::fs::create_dir_all(path)
            .map_err(|source| Error::Directory { path: path.to_owned(), source })?;
        let index = Index::create_in_dir(path, schema.tantivy())?;
        let mark = Mark { version: VERSION, complete: false, cursor: String::new() };
        Self::with(path, schema, index, mark, options, searching)
    }

    /// Opens an index. None if it has another schema, or was never committed.
    pub(super) fn open(
        path: &Path,
        schema: &Schema,
        options: &Options,
        searching: &Executor,
    ) -> Result<Option<Self>, Error> {
        let index = Index::open_in_dir(path)?;
        let mark = index.load_metas()?.payload;
        let mark: Option<Mark> = mark.and_then(|mark| serde_json::from_str(&mark).ok());
        let is_readable = |mark: &Mark| (READABLE_VERSION_MIN..=VERSION).contains(&mark.version);
        match mark.filter(is_readable) {
            Some(mark) if index.schema() == schema.tantivy() => {
                Self::with(path, schema, index, mark, options, searching).map(Some)
            }
            _ => Ok(None),
        }
    }

    fn with(
        path: &Path,
        schema: &Schema,
        mut index: Index,
        mark: Mark,
        options: &Options,
        searching: &Executor,
    ) -> Result<Self, Error> {
        schema.register(&index);
        index.set_executor(searching.clone());
        let reader = index.reader_builder().reload_policy(ReloadPolicy::Manual).try_into()?;
        Ok(Self {
            path: path.to_owned(),
            schema: schema.clone(),
            index,
            reader,
            writer: Mutex::default(),
            options: writer_options(options),
            mark: ArcSwap::from_pointee(mark),
        })
    }

    /// Whether the index has every profile.
    pub(super) fn is_complete(&self) -> bool {
        self.mark.load().complete
    }

    /// Whether the documents have an earlier form than new ones.
    pub(super) fn is_outdated(&self) -> bool {
        self.mark.load().version < VERSION
    }

    /// The cursor of the last commit.
    pub(super) fn cursor(&self) -> Vec<u8> {
        BASE64.decode(self.mark.load().cursor.as_bytes()).unwrap_or_default()
    }

    /// The state after the last commit.
    pub(super) fn snapshot(&self) -> Snapshot {
        // The cursor first: the documents then include everything that it covers.
        let cursor = self.cursor();
        Snapshot { searcher: self.reader.searcher(), schema: self.schema.clone(), cursor }
    }

    /// The size after the last commit.
    pub(super) fn size(&self) -> IndexSize {
        let searcher = self.reader.searcher();
        let files = std::fs::read_dir(&self.path).into_iter().flatten().flatten();
        let bytes = files.filter_map(|file| file.metadata().ok()).map(|file| file.len()).sum();
        let segments = searcher.segment_readers().len();
        IndexSize { profiles: searcher.num_docs(), segments, bytes }
    }

    /// Applies an update in one commit. After an error, the index is as it was before.
    pub(super) fn update(&self, update: Update, complete: bool) -> Result<(), Error> {
        let mark = Mark {
            // Old documents remain until the next build.
            version: self.mark.load().version,
            complete,
            cursor: BASE64.encode(&update.cursor),
        };
        let mut writer = self.writer.lock();
        let mut own = match writer.take() {
            Some(own) => own,
            None => self.writer()?,
        };
        // A writer is dropped with its error, which takes back what it has not committed.
        self.write(&mut own, update, &mark)?;
        *writer = Some(own);
        drop(writer);
        self.reader.reload()?;
        self.mark.store(Arc::new(mark));
        Ok(())
    }

    fn writer(&self) -> Result<IndexWriter, Error> {
        let writer = self.index.writer_with_options(self.options.clone())?;
        let mut merges = LogMergePolicy::default();
        merges.set_min_layer_size(SMALL_SEGMENT_DOCUMENTS);
        merges.set_level_log_size(LEVEL_SIZE_LOG2);
        writer.set_merge_policy(Box::new(merges));
        Ok(writer)
    }

    fn write(&self, writer: &mut IndexWriter, update: Update, mark: &Mark) -> Result<(), Error> {
        let delete = |term: String| {
            writer.delete_term(Term::from_field_text(self.schema.keys, &term));
        };
        for (workspace, id) in &update.removed {
            delete(Terms(*workspace).profile(*id));
        }
        for document in update.documents {
            delete(Terms(document.workspace).profile(document.id));
            writer.add_document(self.schema.document(document)?)?;
        }
        for (workspace, edition) in &update.expired {
            delete(Terms(*workspace).start(Class::Edition, &edition.to_string()));
        }
        let mut commit = writer.prepare_commit()?;
        commit.set_payload(&serde_json::to_string(mark).map_err(Error::Document)?);
        commit.commit()?;
        Ok(())
    }

    /// Stops the writer, and deletes the directory. Searches in progress can still read the files.
    pub(super) fn delete(&self) {
        drop(self.writer.lock().take());
        delete(&self.path);
    }
}

/// Deletes a directory. If this fails, the next start tries again.
pub(super) fn delete(path: &Path) {
    if let Err(error) = std::fs::remove_dir_all(path) {
        tracing::warn!(path = %path.display(), %error, "cannot delete an old search index");
    }
}

/// Each of the two writers has half of the memory, divided between its threads.
fn writer_options(options: &Options) -> IndexWriterOptions {
    let bytes = options.memory_bytes_max / WRITTEN_MAX;
    let threads = options.threads.clamp(1, (bytes / THREAD_BYTES_MIN).max(1));
    IndexWriterOptions::builder()
        .memory_budget_per_thread((bytes / threads).max(THREAD_BYTES_MIN))
        .num_worker_threads(threads)
        .num_merge_threads(MERGE_THREADS)
        .build()
}
