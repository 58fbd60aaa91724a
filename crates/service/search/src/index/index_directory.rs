//! One directory with an index, its writer and its reader.

use std::path::{Path, PathBuf};
use std::sync::Arc;
use std::sync::atomic::{AtomicBool, Ordering};
use std::time::{Duration, Instant};

use arc_swap::ArcSwap;
use data_encoding::BASE64;
use parking_lot::Mutex;
use serde::{Deserialize, Serialize};
use tantivy::indexer::{IndexWriterOptions, LogMergePolicy};
use tantivy::{Executor, Index, IndexReader, IndexWriter, ReloadPolicy};

use super::amendments::Amendments;
use super::changes::Changes;
use super::checked_files::CheckedFiles;
use super::journal::Journal;
use super::schema::{Schema, VERSION};
use super::scrub::{IndexScrub, StaleFiles, sync};
use super::{IndexSize, Options, Snapshot, Update};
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
/// The bytes of `memory_bytes_max` for each amendment. One takes 72 bytes, in up to three states of
/// the index at a time.
const BYTES_PER_AMENDMENT: usize = 512;
/// The shortest time between two verifications of all files. A full disk fails every update.
const VERIFY_INTERVAL: Duration = Duration::from_secs(10);

/// The state that a commit holds beside its documents.
#[derive(Clone, Debug, Default, Serialize, Deserialize)]
struct CommitPayload {
    version: u32,
    /// Whether the index has every profile. Only then it serves.
    complete: bool,
    /// The cursor of the writer, in base64.
    cursor: String,
    /// The CRC-32 of the cursor, since `meta.json` has none.
    cursor_checksum: u32,
    /// The amendments of this commit.
    journal: Journal,
}

impl CommitPayload {
    /// The mark of the last commit. None if there is none, or it has another form.
    fn read(index: &Index) -> Result<Option<Self>, Error> {
        Ok(index.load_metas()?.payload.and_then(|mark| serde_json::from_str(&mark).ok()))
    }
}

/// An index in its directory.
pub(super) struct IndexDirectory {
    path: PathBuf,
    index: Index,
    reader: IndexReader,
    writer: Mutex<Writer>,
    options: IndexWriterOptions,
    amendments_max: usize,
    last: ArcSwap<Commit>,
    files: CheckedFiles,
    /// The last verification after a failure.
    verified: Mutex<Option<Instant>>,
    is_damaged: AtomicBool,
}

/// The writer of an index.
#[derive(Default)]
enum Writer {
    /// The first update opens it.
    #[default]
    Closed,
    Open(Box<IndexWriter>),
    /// An update has failed, possibly after its commit.
    Failed,
}

/// A commit, as searches see it.
struct Commit {
    mark: CommitPayload,
    snapshot: Snapshot,
}

impl Commit {
    /// The commit with this mark, which the reader has loaded.
    fn read(
        path: &Path,
        schema: &Schema,
        reader: &IndexReader,
        mark: CommitPayload,
    ) -> Result<Self, Error> {
        let snapshot = Snapshot {
            searcher: reader.searcher(),
            schema: schema.clone(),
            amendments: Amendments::default(),
            cursor: BASE64.decode(mark.cursor.as_bytes()).unwrap_or_default(),
        };
        let mut is_intact = mark.cursor_checksum == crc32fast::hash(&snapshot.cursor);
        for segment in snapshot.searcher.segment_readers() {
            is_intact &=
                segment.fast_fields().u64(schema.tie_column())?.num_docs() == segment.max_doc();
        }
        if !is_intact {
            return Err(Error::Checksum(path.join("meta.json")));
        }
        let amendments = Amendments::default().place(mark.journal.read(path)?, &snapshot)?;
        Ok(Self { mark, snapshot: Snapshot { amendments, ..snapshot } })
    }
}

impl IndexDirectory {
    /// Creates an empty index in a new directory.
    pub(super) fn create(
        path: &Path,
        schema: &Schema,
        options: &Options,
        searching: &Executor,
    ) -> Result<Self, Error> {
        std::fs::create_dir_all(path).map_err(Error::directory(path))?;
        let index = Index::create_in_dir(path, schema.tantivy())?;
        let mark = CommitPayload { version: VERSION, ..CommitPayload::default() };
        Self::with(path, schema, index, mark, options, searching)
    }

    /// Opens an index. None if it has another version or schema, or was never committed.
    pub(super) fn open(
        path: &Path,
        schema: &Schema,
        options: &Options,
        searching: &Executor,
    ) -> Result<Option<Self>, Error> {
        let index = Index::open_in_dir(path)?;
        match CommitPayload::read(&index)?.filter(|mark| mark.version == VERSION) {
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
        mark: CommitPayload,
        options: &Options,
        searching: &Executor,
    ) -> Result<Self, Error> {
        schema.register(&index);
        index.set_executor(searching.clone());
        let files = CheckedFiles::of(path, &index)?;
        let reader = index.reader_builder().reload_policy(ReloadPolicy::Manual).try_into()?;
        Ok(Self {
            last: ArcSwap::from_pointee(Commit::read(path, schema, &reader, mark)?),
            path: path.to_owned(),
            index,
            reader,
            writer: Mutex::default(),
            options: writer_options(options),
            amendments_max: options.memory_bytes_max / BYTES_PER_AMENDMENT,
            files,
            verified: Mutex::default(),
            is_damaged: AtomicBool::new(false),
        })
    }

    /// Whether the index has every profile.
    pub(super) fn is_complete(&self) -> bool {
        self.last.load().mark.complete
    }

    /// The cursor of the last commit.
    pub(super) fn cursor(&self) -> Vec<u8> {
        self.last.load().snapshot.cursor.clone()
    }

    /// The state after the last commit.
    pub(super) fn snapshot(&self) -> Snapshot {
        self.last.load().snapshot.clone()
    }

    /// The size after the last commit.
    pub(super) fn size(&self) -> IndexSize {
        let Snapshot { searcher, amendments, .. } = self.snapshot();
        let files = std::fs::read_dir(&self.path).into_iter().flatten().flatten();
        IndexSize {
            profiles: searcher.num_docs(),
            segments: searcher.segment_readers().len(),
            amendments: amendments.len(),
            bytes: files.filter_map(|file| file.metadata().ok()).map(|file| file.len()).sum(),
        }
    }

    /// Whether a read or a write has found damage.
    pub(super) fn is_damaged(&self) -> bool {
        self.is_damaged.load(Ordering::Relaxed)
    }

    /// Reads or writes the index, unless it is damaged. A failure alone does not prove damage, so
    /// that no query can cause a build.
    pub(super) fn guarded<T>(&self, work: impl FnOnce() -> Result<T, Error>) -> Result<T, Error> {
        self.require(|| self.files.verify_changed())?;
        let done = Error::catch(work);
        if done.as_ref().is_err_and(|error| !error.is_of_request()) {
            self.require(|| self.verify_all())?;
        }
        done
    }

    /// Marks the index as damaged if a check fails.
    fn require(&self, check: impl FnOnce() -> Result<(), Error>) -> Result<(), Error> {
        if self.is_damaged() {
            return Err(Error::Damaged);
        }
        Error::catch(check).map_err(|error| {
            if error.is_of_system() {
                return error;
            }
            log_damage(&self.path, &error);
            self.is_damaged.store(true, Ordering::Relaxed);
            Error::Damaged
        })
    }

    fn verify_all(&self) -> Result<(), Error> {
        let mut verified = self.verified.lock();
        if verified.is_some_and(|verified| verified.elapsed() < VERIFY_INTERVAL) {
            return Ok(());
        }
        CheckedFiles::of(&self.path, &self.index)?;
        // An update in progress can replace the journal.
        if let Some(_no_update) = self.writer.try_lock()
            && let Some(mark) = CommitPayload::read(&self.index)?
        {
            mark.journal.read(&self.path)?;
        }
        *verified = Some(Instant::now());
        Ok(())
    }

    /// Applies an update in one commit. After an error, the index has all of it or nothing.
    pub(super) fn update(&self, update: Update, complete: bool) -> Result<(), Error> {
        self.guarded(|| {
            self.write(&mut self.writer.lock(), |own| self.commit(own, update, complete, false))
        })
    }

    pub(super) fn path(&self) -> &Path {
        &self.path
    }

    /// Does a step of a scrub, and returns whether it is complete.
    pub(super) fn scrub(&self, scrub: &mut IndexScrub) -> Result<bool, Error> {
        let mut writer = self.writer.lock();
        let Some(stale) = &scrub.0 else {
            // A running merge can copy documents that were deleted after it began.
            if let Writer::Open(own) = std::mem::replace(&mut *writer, Writer::Failed) {
                own.wait_merging_threads()?;
            }
            scrub.0 = Some(StaleFiles::of(&self.path, &self.index)?);
            return Ok(false);
        };
        if let Some(segment) = stale.segment(&self.index)? {
            let merge = self.write(&mut writer, |own| Ok(own.merge(&[segment])))?;
            // Updates continue. One of their merges can come first, which is as good.
            drop(writer);
            return match merge.wait() {
                Err(error) if stale.segment(&self.index)? == Some(segment) => Err(error.into()),
                _ => Ok(false),
            };
        }
        self.write(&mut writer, |own| {
            self.commit(own, Update { cursor: self.cursor(), ..Update::default() }, true, true)
        })?;
        stale.delete(&self.path)?;
        self.last.load().mark.journal.delete_unused(&self.path)?;
        sync(&self.path).map(|()| true)
    }

    fn write<T>(
        &self,
        writer: &mut Writer,
        work: impl FnOnce(&mut IndexWriter) -> Result<T, Error>,
    ) -> Result<T, Error> {
        let mut own = match std::mem::replace(writer, Writer::Failed) {
            Writer::Open(own) => own,
            Writer::Closed => self.open_writer()?,
            Writer::Failed => {
                self.reload()?;
                self.open_writer()?
            }
        };
        // A writer is dropped with its error, which takes back what it has not committed.
        let done = work(&mut own)?;
        *writer = Writer::Open(own);
        Ok(done)
    }

    fn open_writer(&self) -> Result<Box<IndexWriter>, Error> {
        let writer: IndexWriter = self.index.writer_with_options(self.options.clone())?;
        // A file of deletions is named after the number of its commit. An interrupted commit can
        // leave one, and its repetition has the same number and cannot create the file again.
        writer.garbage_collect_files().wait()?;
        // Tantivy 0.27 gives the first operation the number of the last commit. A merge takes a
        // deletion with that number for committed, and can lose it. This uses up the number.
        writer.run([])?;
        let mut merges = LogMergePolicy::default();
        merges.set_min_layer_size(SMALL_SEGMENT_DOCUMENTS);
        merges.set_level_log_size(LEVEL_SIZE_LOG2);
        writer.set_merge_policy(Box::new(merges));
        Ok(Box::new(writer))
    }

    /// Reads the last commit again.
    fn reload(&self) -> Result<(), Error> {
        if let Some(mark) = CommitPayload::read(&self.index)? {
            self.reader.reload()?;
            let commit = Commit::read(&self.path, &self.snapshot().schema, &self.reader, mark)?;
            self.last.store(Arc::new(commit));
        }
        Ok(())
    }

    fn commit(
        &self,
        writer: &mut IndexWriter,
        update: Update,
        complete: bool,
        new_journal: bool,
    ) -> Result<(), Error> {
        let last = self.last.load_full();
        let schema = &last.snapshot.schema;
        let Update { removed, documents, activities, expired, cursor } = update;
        let mut changes = Changes::new(&last.snapshot, writer)?;
        changes.apply(removed, documents, activities, self.amendments_max)?;
        let (amendments, records) = changes.finish(&expired);
        let mark = CommitPayload {
            version: VERSION,
            complete,
            cursor: BASE64.encode(&cursor),
            cursor_checksum: crc32fast::hash(&cursor),
            journal: match new_journal {
                true => last.mark.journal.rewrite(&self.path, &amendments)?,
                false => last.mark.journal.write(&self.path, &records, &amendments)?,
            },
        };
        let mut commit = writer.prepare_commit()?;
        commit.set_payload(&serde_json::to_string(&mark).map_err(Error::Document)?);
        commit.commit()?;
        last.mark.journal.delete_if_replaced(&self.path, &mark.journal)?;

        self.files.follow(&self.index)?;
        self.reader.reload()?;
        let searcher = self.reader.searcher();
        let mut snapshot = Snapshot { searcher, schema: schema.clone(), amendments, cursor };
        snapshot.amendments = snapshot.amendments.after_merges(&snapshot)?;
        self.last.store(Arc::new(Commit { mark, snapshot }));
        Ok(())
    }

    /// Stops the writer, and deletes the directory. Searches in progress can still read the files.
    pub(super) fn delete(&self) {
        *self.writer.lock() = Writer::Closed;
        delete(&self.path);
    }
}

pub(super) fn log_damage(path: &Path, error: &Error) {
    let cause = std::error::Error::source(error).map(tracing::field::display);
    tracing::warn!(path = %path.display(), %error, cause, "the search index is damaged");
}

/// Deletes a directory. If this fails, the next start tries again.
pub(super) fn delete(path: &Path) {
    if let Err(error) = std::fs::remove_dir_all(path)
        && error.kind() != std::io::ErrorKind::NotFound
    {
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
