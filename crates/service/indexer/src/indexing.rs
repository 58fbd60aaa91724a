//! Brings the index up to date, step by step.
//!
//! ```text
//!            ┌─ changed profiles of the feed ─┐
//! step ──────┤                                ├─► documents ─► one commit with the progress
//!            └─ a page of a whole workspace ──┘
//! ```
//!
//! - Every step reads the feed, so an index that is being built does not delay changes.
//! - Between scans, the evaluator of segments usually reads the feed, and hands the documents over.
//! - During a build, both indexes receive the changes. The old one serves, although changes from
//!   before the build can be missing in it.
//! - A step can be repeated. After a crash it begins with the progress of the last commit.
//! - Documents beyond a share of `search.memory_bytes_max` are committed before the step ends.
//! - A damaged index is deleted and built again.
//! - An index whose updates keep failing is built again, if the disk accepts a new one.
//! - A profile is read from a view that is newer than its change, so the index never goes back.

use std::sync::Arc;
use std::time::{Duration, Instant};

use acquaint_access::Workspace;
use acquaint_error::Error;
use acquaint_feed::FeedCursor;
use acquaint_follower::{ChangedProfile, Companion, Customer, FeedPart, Followed, Follower};
use acquaint_profile::WorkspaceId;
use acquaint_query::ReadContext;
use acquaint_search::{ProfileDocument, SearchIndex, Update};

use crate::Search;
use crate::document::document;
use crate::error::{IndexFailure, index_error};
use crate::handover::Task;
use crate::progress::{IndexProgress, WorkspaceScan};

/// The name of this reader of the feed.
const READER: &str = "search";
/// Profiles of a whole workspace in one step. The next step can wait for them, and a commit for
/// fewer profiles would take most of the time.
const SCAN_PROFILES: usize = 1_000;

/// The longest time without a commit. Until then, progress without documents is only in memory.
const COMMIT_INTERVAL: Duration = Duration::from_secs(60);

/// The failed updates in a row after which an index counts as damaged. With the pauses of the
/// worker, they take about five seconds.
const FAILURES_MAX: u32 = 12;

/// The state of the indexer.
pub(crate) struct Indexing {
    follower: Follower,
    /// The time from which it has waited for the handover.
    waiting: Option<Instant>,
    /// Whether its last own read has left changes in the feed.
    is_behind: bool,
    /// Whether no step has ended yet. After a panic, the handover can be ahead of the index.
    is_new: bool,
    /// None until the feed has given a cursor to begin with.
    progress: Option<IndexProgress>,
    /// The end of the last commit.
    pub(crate) committed: Instant,
    /// The steps that the index has failed since the last successful one.
    failures: u32,
}

/// The result of a step.
pub(crate) struct Step {
    /// Whether there is more to do.
    pub(crate) more: bool,
    /// The changes that searches include. None while whole workspaces are indexed.
    pub(crate) indexed: Option<FeedCursor>,
}

impl Step {
    const MORE: Self = Self { more: true, indexed: None };
}

impl Indexing {
    /// Registers the indexer as a reader of the feed. It continues where the index ends.
    pub(crate) fn new(search: &Search) -> Self {
        let index = search.index();
        // During a build, the index that serves can be one step ahead. That step is repeated.
        let cursor = index.build_cursor().or_else(|| index.cursor());
        let progress = cursor.and_then(|cursor| match IndexProgress::read(&cursor) {
            Ok(progress) => Some(progress),
            Err(error) => {
                tracing::warn!(%error, "the search index is built again");
                None
            }
        });
        let stored = progress.as_ref().map(|progress| progress.feed.clone());
        let follower = Follower::new(&search.local, READER, stored);
        Self {
            follower,
            waiting: None,
            is_behind: false,
            is_new: true,
            progress,
            committed: Instant::now(),
            failures: 0,
        }
    }

    /// Whether it knows of changes that the handover does not have yet.
    pub(crate) fn is_waiting(&self) -> bool {
        self.waiting.is_some()
    }

    /// Waits until there may be changes.
    pub(crate) async fn wait(&mut self) {
        self.follower.wait().await;
    }

    /// Reads a part of the feed and a part of a workspace, and commits them. It blocks.
    pub(crate) fn step(&mut self, search: &Search) -> Result<Step, Error> {
        if search.index().discard_damaged()
            && let Some(progress) = &mut self.progress
        {
            progress.has_gap = true;
        }
        if std::mem::take(&mut self.is_new) {
            search.handover.lock().close();
        }
        let before = self.progress.clone();
        let done = self.try_step(search);
        if done.is_err() {
            search.handover.lock().close();
            self.follower
                .rewind(before.as_ref().map(|before| before.feed.clone()).unwrap_or_default());
            self.progress = before;
        }
        match &done {
            Ok(_) => self.failures = 0,
            Err(error) if error.of_part::<IndexFailure>().is_some() => {
                self.replace_if_damaged(search)?
            }
            Err(_) => {}
        }
        done
    }

    /// Counts a failure of the index, and begins a new one after many. A build is not begun again,
    /// and none begins on a full disk: both would only repeat the failure.
    fn replace_if_damaged(&mut self, search: &Search) -> Result<(), Error> {
        self.failures = self.failures.saturating_add(1);
        if let Some(progress) = &self.progress
            && self.failures >= FAILURES_MAX
            && search.index().build_cursor().is_none()
            && search.local.store().check_disk_space().is_ok()
        {
            self.begin_build(search, progress.feed.clone(), progress.has_gap)?;
        }
        Ok(())
    }

    fn try_step(&mut self, search: &Search) -> Result<Step, Error> {
        let index = search.index();
        let is_building = index.build_cursor().is_some();
        if let Some(progress) = &self.progress
            && !is_building
            && (progress.has_gap || index.is_outdated())
        {
            let (feed, has_gap) = (progress.feed.clone(), progress.has_gap);
            self.begin_build(search, feed, has_gap)?;
            return Ok(Step::MORE);
        }
        let since = self.waiting.take().unwrap_or_else(Instant::now);
        let is_prompt = !self.is_behind || search.is_awaited();
        let task = search.handover.lock().next_task(since, is_prompt, Instant::now());
        match (task, self.progress.clone()) {
            (Task::Commit(update, feed), Some(progress)) => {
                self.commit_handed(search, update, IndexProgress { feed, ..progress })
            }
            (Task::Wait, _) => {
                self.waiting = (!self.follower.is_at_end(&search.local)?).then_some(since);
                Ok(Step { more: false, indexed: None })
            }
            _ => self.read_feed(search, is_building),
        }
    }

    /// Commits the documents of the handover.
    fn commit_handed(
        &mut self,
        search: &Search,
        mut update: Update,
        progress: IndexProgress,
    ) -> Result<Step, Error> {
        for document in &mut update.documents {
            document.edition = progress.edition(document.workspace);
        }
        self.follower.rewind(progress.feed.clone());
        if !self.follower.is_at_end(&search.local)? {
            self.waiting = Some(Instant::now());
        }
        self.end_step(search.index(), update, progress, false)
    }

    /// Reads and commits a part of the feed and a part of a workspace.
    fn read_feed(&mut self, search: &Search, is_building: bool) -> Result<Step, Error> {
        let (changes, mut progress) =
            match (self.follower.next(&search.local)?, self.progress.take()) {
                (Followed::Changes(changes), Some(progress)) => (changes, progress),
                (Followed::Changes(FeedPart { cursor, .. }) | Followed::Lost(cursor), _) => {
                    self.begin_build(search, cursor, true)?;
                    return Ok(Step::MORE);
                }
            };
        let (mut update, more) = (Update::default(), changes.more);
        self.is_behind = more;
        add_changes(search, changes, &mut progress, &mut update)?;
        add_scan(search, &mut progress, &mut update)?;
        if progress.scans.is_empty() {
            search.handover.lock().open(progress.feed.clone());
        }
        let step = self.end_step(search.index(), update, progress, is_building)?;
        Ok(Step { more: more || step.more, ..step })
    }

    fn end_step(
        &mut self,
        index: &SearchIndex,
        update: Update,
        mut progress: IndexProgress,
        is_building: bool,
    ) -> Result<Step, Error> {
        let has_documents = !(update.documents.is_empty()
            && update.removed.is_empty()
            && update.expired.is_empty());
        if is_building || has_documents || self.committed.elapsed() > COMMIT_INTERVAL {
            commit(index, update, &mut progress, is_building)?;
            self.follower.stored(&progress.feed);
            self.committed = Instant::now();
        }
        let is_scanning = !progress.scans.is_empty();
        let is_complete = !is_scanning && !progress.has_gap;
        let indexed = is_complete.then(|| progress.feed.clone());
        self.progress = Some(progress);
        Ok(Step { more: is_scanning, indexed })
    }

    /// Begins a new index of all workspaces. It includes the changes up to `feed`, because its
    /// profiles are read from now on.
    fn begin_build(
        &mut self,
        search: &Search,
        feed: FeedCursor,
        has_gap: bool,
    ) -> Result<(), Error> {
        search.handover.lock().close();
        search.stories.clear();
        let workspaces = search.local.workspaces().all();
        let workspaces = workspaces.iter().map(|workspace| workspace.id);
        let progress = IndexProgress { has_gap, ..IndexProgress::of_build(feed, workspaces) };
        search.index().begin_build(progress.write()?).map_err(index_error)?;
        self.follower.stored(&progress.feed);
        self.progress = Some(progress);
        tracing::info!("a new search index is being built");
        Ok(())
    }
}

/// Commits an update together with the progress.
fn commit(
    index: &SearchIndex,
    mut update: Update,
    progress: &mut IndexProgress,
    is_building: bool,
) -> Result<(), Error> {
    if is_building && progress.scans.is_empty() {
        progress.has_gap = false;
        update.cursor = progress.write()?;
        index.finish_build(update).map_err(index_error)?;
        tracing::info!(profiles = index.size().profiles, "the new search index serves");
        return Ok(());
    }
    commit_part(index, update, progress, is_building)
}

/// The same for an update that ends no build.
fn commit_part(
    index: &SearchIndex,
    mut update: Update,
    progress: &mut IndexProgress,
    is_building: bool,
) -> Result<(), Error> {
    update.cursor = progress.write()?;
    if !is_building {
        return index.update(update).map_err(index_error);
    }
    // A failure of the old index must not stop the build that replaces it.
    if index.cursor().is_some()
        && let Err(error) = index.update(update.clone())
        && !progress.has_gap
    {
        let cause = std::error::Error::source(&error).map(tracing::field::display);
        tracing::warn!(%error, cause, "searches miss changes until the new index is complete");
        progress.has_gap = true;
        update.cursor = progress.write()?;
    }
    index.update_build(update).map_err(index_error)
}

/// Adds the changed profiles.
fn add_changes(
    search: &Search,
    changes: FeedPart,
    progress: &mut IndexProgress,
    update: &mut Update,
) -> Result<(), Error> {
    let (index, bytes_max, mut bytes) = (search.index(), search.documents_bytes_max, 0);
    for (id, changes) in changes.workspaces {
        if changes.all || changes.revised {
            search.stories.clear();
        }
        if changes.all {
            progress.scan_again(id);
        }
        let (workspace, edition) = (workspace(search, id)?, progress.edition(id));
        let context = ReadContext::for_derived_data(&search.local, &workspace)?;
        let at = search.local.clock().steady();
        changes.for_each_profile(&context, |profile| {
            match profile {
                ChangedProfile::Customer(customer) => {
                    if bytes >= bytes_max {
                        // The progress is still that before these changes.
                        let is_building = index.build_cursor().is_some();
                        commit_part(index, std::mem::take(update), progress, is_building)?;
                        bytes = 0;
                    }
                    let document = document(&context, &customer, &search.stories, at)?;
                    search.metrics.own_reads.inc();
                    bytes += document.memory_bytes();
                    update.documents.push(ProfileDocument { edition, ..document });
                }
                ChangedProfile::Ended(profile) => update.removed.push((id, profile)),
            }
            Ok(())
        })?;
    }
    progress.feed = changes.cursor;
    Ok(())
}

/// Adds the next profiles of the first workspace that is indexed as a whole.
fn add_scan(
    search: &Search,
    progress: &mut IndexProgress,
    update: &mut Update,
) -> Result<(), Error> {
    let Some(WorkspaceScan { workspace: id, after }) = progress.scans.front().copied() else {
        return Ok(());
    };
    let (workspace, edition) = (workspace(search, id)?, progress.edition(id));
    let context = ReadContext::for_derived_data(&search.local, &workspace)?;
    let page = context.resolve(|resolver| resolver.profiles(after, SCAN_PROFILES))?;
    let at = search.local.clock().steady();
    let mut bytes: usize = update.documents.iter().map(ProfileDocument::memory_bytes).sum();
    let (bytes_max, mut last) = (search.documents_bytes_max, None);
    for view in page {
        last = Some(view.root);
        if context.is_customer(&view)? {
            let document = document(&context, &Customer::new(view), &search.stories, at)?;
            bytes += document.memory_bytes();
            update.documents.push(ProfileDocument { edition, ..document });
        }
        if bytes >= bytes_max {
            break;
        }
    }
    match last {
        Some(last) => {
            progress.scans[0] = WorkspaceScan { workspace: id, after: Some(last) };
        }
        None => {
            progress.scans.pop_front();
            update.expired.extend((0..edition).map(|edition| (id, edition)));
        }
    }
    Ok(())
}

/// A workspace that the feed names. The registry of this node can be behind its other groups.
fn workspace(search: &Search, id: WorkspaceId) -> Result<Arc<Workspace>, Error> {
    search.local.workspaces().get(id).ok_or_else(|| Error::Unavailable {
        message: "this node has not applied the definition of a workspace yet".to_owned(),
    })
}
