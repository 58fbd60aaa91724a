//! The index that serves, and the one that is being built.

use std::path::PathBuf;
use std::sync::Arc;
use std::sync::atomic::{AtomicU64, Ordering};

use acquaint_api::ShownPages;
use acquaint_api::search::{SearchBody, SearchRequest};
use acquaint_identity::NameRules;
use acquaint_profile::{ProfileId, Timestamp, WorkspaceId};
use arc_swap::ArcSwapOption;
use parking_lot::Mutex;
use tantivy::Executor;

use super::index_directory::{self, IndexDirectory};
use super::locator::Locator;
use super::mirror::Mirror;
use super::schema::Schema;
use super::scrub::{IndexScrub, sync};
use crate::searcher::Searcher;
use crate::{Activity, Error, ProfileDocument, Visibility};

/// The place and the resources of the index.
#[derive(Clone, Debug)]
pub struct Options {
    /// The directory. Its content is deleted if it cannot be read.
    pub directory: PathBuf,
    /// The memory for documents that are not written yet. It also limits the amendments of an
    /// index, which take up to half as much again.
    pub memory_bytes_max: usize,
    /// The threads that write documents.
    pub threads: usize,
    /// The threads that search. Together they answer one search after the other.
    pub search_threads: usize,
}

/// Changes of the index. All of them become visible together.
#[derive(Clone, Debug, Default)]
pub struct Update {
    /// The profiles that no longer exist.
    pub removed: Vec<(WorkspaceId, ProfileId)>,
    /// The new state of profiles. It replaces the documents with the same ids.
    pub documents: Vec<ProfileDocument>,
    /// The new activity of profiles whose documents are [amendable](SearchIndex::amendable).
    pub activities: Vec<Activity>,
    /// Editions of workspaces that end. A writer that indexes a whole workspace again gives its
    /// documents the next edition. In the end it removes those that are left of the previous one.
    pub expired: Vec<(WorkspaceId, u32)>,
    /// The position of the writer after these changes, in a form of its own.
    pub cursor: Vec<u8>,
}

/// The size of an index.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq)]
pub struct IndexSize {
    /// The profiles of all workspaces.
    pub profiles: u64,
    /// The segments. Each search reads all of them, and merges reduce their number.
    pub segments: usize,
    /// The profiles whose newest measures are outside their document.
    pub amendments: usize,
    /// The size of the files.
    pub bytes: u64,
}

/// The search index of a node, for all workspaces.
///
/// One writer updates it, and any number of searches read it.
pub struct SearchIndex {
    options: Options,
    searching: Executor,
    schema: Schema,
    serving: ArcSwapOption<IndexDirectory>,
    building: Mutex<Option<Arc<IndexDirectory>>>,
    /// The number of the last directory. None is used twice, since a merge can outlive its index.
    last_number: AtomicU64,
    pages: Arc<ShownPages>,
}

impl SearchIndex {
    /// Opens the index. A directory that is missing, damaged or of another version leaves an index
    /// that serves nothing until a build is complete. The threads that search get the priority of
    /// the caller.
    pub fn open(options: Options) -> Result<Self, Error> {
        let schema = Schema::new();
        let searching = Executor::multi_thread(options.search_threads, "search ")?;
        let (mut serving, mut building) = (None, None);
        let numbers = numbers(&options)?;
        let last_number = AtomicU64::new(numbers.last().copied().unwrap_or(0));
        // Latest first: it replaces all others.
        for number in numbers.into_iter().rev() {
            let path = options.directory.join(number.to_string());
            let opened = match serving {
                None => Error::catch(|| IndexDirectory::open(&path, &schema, &options, &searching))
                    .unwrap_or_else(|error| {
                        index_directory::log_damage(&path, &error);
                        None
                    }),
                Some(_) => None,
            };
            match opened.map(Arc::new) {
                Some(index) if index.is_complete() => serving = Some(index),
                Some(index) if building.is_none() => building = Some(index),
                _ => index_directory::delete(&path),
            }
        }
        let (serving, building) = (serving.into(), Mutex::new(building));
        Ok(Self {
            options,
            searching,
            schema,
            serving,
            building,
            last_number,
            pages: Arc::default(),
        })
    }

    /// The cursor of the last update. None if no index serves, and one must be built.
    pub fn cursor(&self) -> Option<Vec<u8>> {
        self.serving.load().as_ref().map(|serving| serving.cursor())
    }

    /// Divides activities into those that can amend a document of the index that serves, and those
    /// that need a new document. During a build, all do.
    pub fn amendable(&self, activities: Vec<Activity>) -> Result<[Vec<Activity>; 2], Error> {
        let serving = self.serving.load_full().filter(|_| self.building.lock().is_none());
        let Some(serving) = serving.filter(|_| !activities.is_empty()) else {
            return Ok([Vec::new(), activities]);
        };
        serving.guarded(|| {
            let snapshot = serving.snapshot();
            let (locator, mut divided) = (Locator::new(&snapshot)?, [Vec::new(), Vec::new()]);
            for activity in activities {
                divided[usize::from(locator.find_amendable(&activity)?.is_none())].push(activity);
            }
            Ok(divided)
        })
    }

    /// Updates the index that serves. When this returns, searches see the changes.
    pub fn update(&self, update: Update) -> Result<(), Error> {
        let serving = self.serving.load_full().ok_or(Error::Building)?;
        serving.update(update, true)
    }

    /// Begins to build a new index beside the one that serves, and commits its first cursor. After
    /// an error there is no build.
    pub fn begin_build(&self, cursor: Vec<u8>) -> Result<(), Error> {
        let mut building = self.building.lock();
        if let Some(unfinished) = building.take() {
            unfinished.delete();
        }
        let number = self.last_number.fetch_add(1, Ordering::Relaxed) + 1;
        let path = self.options.directory.join(number.to_string());
        let index = IndexDirectory::create(&path, &self.schema, &self.options, &self.searching);
        let first = Update { cursor, ..Update::default() };
        let index = index.and_then(|index| index.update(first, false).map(|()| index));
        // Each further attempt has a new number, and would leave another directory.
        *building = Some(Arc::new(index.inspect_err(|_| index_directory::delete(&path))?));
        Ok(())
    }

    /// The cursor of the last update of an unfinished build.
    pub fn build_cursor(&self) -> Option<Vec<u8>> {
        self.building.lock().as_ref().map(|building| building.cursor())
    }

    /// Updates the index that is being built.
    pub fn update_build(&self, update: Update) -> Result<(), Error> {
        let building = self.building.lock().clone();
        building.ok_or(Error::Building)?.update(update, false)
    }

    /// Ends a build with its last update. The new index serves from now on, and the old one is
    /// deleted.
    pub fn finish_build(&self, update: Update) -> Result<(), Error> {
        let mut building = self.building.lock();
        let Some(complete) = building.as_ref() else {
            return Err(Error::Building);
        };
        complete.update(update, true)?;
        let old = self.serving.swap(Some(Arc::clone(complete)));
        *building = None;
        drop(building);
        if let Some(old) = old {
            old.delete();
        }
        Ok(())
    }

    /// Deletes the indexes in which a search or an update has found damage, and returns whether
    /// there were any. The writer calls it between its updates.
    pub fn discard_damaged(&self) -> bool {
        let building = self.building.lock().take_if(|building| building.is_damaged());
        let serving = self.serving.load_full().filter(|serving| serving.is_damaged());
        if serving.is_some() {
            self.serving.store(None);
        }
        building.iter().chain(&serving).for_each(|damaged| damaged.delete());
        building.is_some() || serving.is_some()
    }

    /// Deletes all indexes.
    pub fn discard(&self) {
        let indexes = [self.building.lock().take(), self.serving.swap(None)];
        indexes.iter().flatten().for_each(|index| index.delete());
    }

    /// Does a step of a scrub, and returns whether it is complete. It blocks for up to one merge.
    /// A build from before the deletions must have ended.
    pub fn scrub(&self, scrub: &mut IndexScrub) -> Result<bool, Error> {
        if let Some(serving) = self.serving.load_full()
            && !serving.guarded(|| serving.scrub(scrub))?
        {
            return Ok(false);
        }
        // The deletion of a replaced index can have failed.
        let (building, serving) = (self.building.lock(), self.serving.load_full());
        for number in numbers(&self.options)? {
            let path = self.options.directory.join(number.to_string());
            if building.iter().chain(&serving).all(|index| index.path() != path) {
                std::fs::remove_dir_all(&path).map_err(Error::directory(&path))?;
            }
        }
        sync(&self.options.directory).map(|()| true)
    }

    /// Searches once, as a [`searcher`](Self::searcher) does, and looks for damage.
    pub fn search(
        &self,
        workspace: WorkspaceId,
        visibility: Visibility,
        names: &NameRules,
        request: &SearchRequest,
        now: Timestamp,
    ) -> Result<SearchBody, Error> {
        let serving = self.serving.load_full().ok_or(Error::Building)?;
        let searcher = Searcher::new(
            serving.snapshot(),
            workspace,
            visibility,
            names,
            Arc::clone(&self.pages),
        );
        serving.guarded(|| searcher.search(request, now))
    }

    /// Whether a mirror has seen all documents of the index that serves.
    pub fn is_mirrored(&self, mirror: &Mirror) -> bool {
        let serving = self.serving.load();
        serving.as_ref().is_some_and(|index| mirror.is_current(&index.snapshot()))
    }

    /// Calls `changed` with each new document and each removed profile, as long as it returns true.
    /// Returns whether that was all. Otherwise, and after an error, the mirror is useless.
    pub fn follow(
        &self,
        mirror: &mut Mirror,
        workspace: WorkspaceId,
        changed: impl FnMut(ProfileId, Option<&ProfileDocument>) -> bool,
    ) -> Result<bool, Error> {
        let serving = self.serving.load_full().ok_or(Error::Building)?;
        serving.guarded(|| mirror.follow(&serving.snapshot(), workspace, changed))
    }

    /// The size of the index that serves.
    pub fn size(&self) -> IndexSize {
        self.serving.load().as_ref().map_or_else(IndexSize::default, |serving| serving.size())
    }

    /// A searcher for the customers of one workspace. There is none for several. `names` are the
    /// rules that have its nicknames.
    pub fn searcher<'n>(
        &self,
        workspace: WorkspaceId,
        visibility: Visibility,
        names: &'n NameRules,
    ) -> Result<Searcher<'n>, Error> {
        let serving = self.serving.load_full().ok_or(Error::Building)?;
        Ok(Searcher::new(serving.snapshot(), workspace, visibility, names, Arc::clone(&self.pages)))
    }
}

/// The numbers of the directories, in order. Creates the parent directory if it is missing.
fn numbers(options: &Options) -> Result<Vec<u64>, Error> {
    let read = || {
        std::fs::create_dir_all(&options.directory)?;
        let mut numbers = Vec::new();
        for entry in std::fs::read_dir(&options.directory)? {
            numbers.extend(entry?.file_name().to_str().and_then(|name| name.parse::<u64>().ok()));
        }
        numbers.sort_unstable();
        Ok(numbers)
    };
    read().map_err(Error::directory(&options.directory))
}
