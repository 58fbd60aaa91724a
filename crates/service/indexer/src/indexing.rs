//! Brings the index up to date, step by step.
//!
//! ```text
//!            ┌─ the changes in the queue ─────┐
//! step ──────┤                                ├─► documents ─► one commit with the progress
//!            └─ a page of a whole workspace ──┘
//! ```
//!
//! - Every step takes the queue, so an index that is being built does not delay changes.
//! - During a build, both indexes receive the changes. The old one serves, although changes from
//!   before the build can be missing in it.
//! - A step can be repeated. After a crash it begins with the progress of the last commit.
//! - Documents beyond a share of `search.memory_bytes_max` are committed before the step ends.
//! - A damaged index is deleted and built again.
//! - An index whose updates keep failing is built again, if the disk accepts a new one.
//! - A profile is read from a view that is newer than its change. A queued document can be older
//!   than one of a scan, but then the changes between them are still to come.

use std::sync::Arc;
use std::sync::atomic::Ordering;
use std::time::{Duration, Instant};

use acquaint_access::Workspace;
use acquaint_customer_view::ReadContext;
use acquaint_error::Error;
use acquaint_feed::FeedCursor;
use acquaint_feed_reader::Customer;
use acquaint_identity::IdentifierId;
use acquaint_profile::{ProfileId, WorkspaceId};
use acquaint_search::{Activity, ProfileDocument, SearchIndex, Update};

use crate::Search;
use crate::document::document;
use crate::error::{IndexFailure, index_error};
use crate::progress::{IndexProgress, WorkspaceScan};
use crate::queue::{Delivery, State};
use crate::story_cache::Stories;

/// The name under which the index holds the feed.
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
    /// None until the first build has begun.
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
    /// Holds the feed from where the index ends, and continues there.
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
        hold(search, progress.as_ref().map(|progress| progress.feed.clone()).unwrap_or_default());
        // After a panic, the queue can be ahead of the index.
        search.queue.lock().close();
        Self { progress, committed: Instant::now(), failures: 0 }
    }

    /// Takes the queue, reads a part of a workspace, and commits both. It blocks.
    pub(crate) fn step(&mut self, search: &Search) -> Result<Step, Error> {
        if search.index().discard_damaged()
            && let Some(progress) = &mut self.progress
        {
            progress.has_gap = true;
        }
        let before = self.progress.clone();
        let done = self.try_step(search);
        if done.is_err() {
            search.queue.lock().close();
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
        let Some(mut progress) = self.progress.clone() else {
            let end = search.local.replica().feed.end(&search.local.store().view())?;
            return self.begin_build(search, end, true).map(|()| Step::MORE);
        };
        if !is_building && (progress.has_gap || index.cursor().is_none()) {
            return self.begin_build(search, progress.feed, progress.has_gap).map(|()| Step::MORE);
        }
        let (delivery, cursor) = take_queue(search, &progress.feed);
        if delivery.is_lost {
            return self.begin_build(search, cursor, true).map(|()| Step::MORE);
        }
        let mut update = Update::default();
        add_changes(search, delivery, &mut progress, &mut update)?;
        progress.feed = cursor;
        add_scan(search, &mut progress, &mut update)?;
        self.end_step(search, update, progress, is_building)
    }

    fn end_step(
        &mut self,
        search: &Search,
        update: Update,
        mut progress: IndexProgress,
        is_building: bool,
    ) -> Result<Step, Error> {
        let has_documents = !(update.documents.is_empty()
            && update.activities.is_empty()
            && update.removed.is_empty()
            && update.expired.is_empty());
        // After a failure the queue is empty, and only a commit shows whether the index works.
        let is_due = self.failures > 0 || self.committed.elapsed() > COMMIT_INTERVAL;
        if is_building || has_documents || is_due {
            commit(search.index(), update, &mut progress, is_building)?;
            hold(search, progress.feed.clone());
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
        search.queue.lock().close();
        search.stories.clear();
        let workspaces = search.local.workspaces().all();
        let workspaces = workspaces.iter().map(|workspace| workspace.id);
        let progress = IndexProgress { has_gap, ..IndexProgress::of_build(feed, workspaces) };
        search.index().begin_build(progress.write()?).map_err(index_error)?;
        hold(search, progress.feed.clone());
        self.progress = Some(progress);
        tracing::info!("a new search index is being built");
        Ok(())
    }
}

/// Keeps the feed after the cursor of the last commit.
fn hold(search: &Search, cursor: FeedCursor) {
    search.local.replica().feed_holds.hold(READER, cursor);
}

/// Empties the queue, or opens it at a cursor.
fn take_queue(search: &Search, cursor: &FeedCursor) -> (Delivery, FeedCursor) {
    let mut queue = search.queue.lock();
    let was_closed = queue.next_part().is_none();
    let taken = queue.take(cursor);
    // The reader has passed the index over, and may have no other reason for a step.
    if search.is_stalled.swap(false, Ordering::Relaxed) || was_closed {
        search.local.wake_feed_readers();
    }
    taken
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

/// Adds the changes of the queue.
fn add_changes(
    search: &Search,
    delivery: Delivery,
    progress: &mut IndexProgress,
    update: &mut Update,
) -> Result<(), Error> {
    delivery.whole.into_iter().for_each(|workspace| progress.scan_again(workspace));
    let (mut activities, mut unknown) = (Vec::new(), Vec::new());
    for (profile, state) in delivery.profiles {
        let edition = progress.edition(profile.0);
        match state {
            State::Ended => update.removed.push(profile),
            State::Document(one) => update.documents.push(ProfileDocument { edition, ..*one }),
            State::Activity(one) => activities.push(Activity { edition, ..one }),
            State::Unknown => unknown.push(profile),
        }
    }
    let [amending, others] = search.index().amendable(activities).map_err(index_error)?;
    update.activities = amending;
    unknown.extend(others.into_iter().map(|one| (one.workspace, one.id)));
    unknown.sort_unstable();
    for profiles in unknown.chunk_by(|one, next| one.0 == next.0) {
        add_documents(search, profiles, progress, update)?;
    }
    Ok(())
}

/// Reads profiles of one workspace whose activity is not enough, such as the first event of a name.
fn add_documents(
    search: &Search,
    profiles: &[(WorkspaceId, ProfileId)],
    progress: &mut IndexProgress,
    update: &mut Update,
) -> Result<(), Error> {
    let (workspace, mut bytes) = (workspace(search, profiles[0].0)?, 0);
    let context = ReadContext::for_derived_data(&search.local, &workspace)?;
    let (edition, at) = (progress.edition(workspace.id), search.local.clock().steady());
    for &(_, id) in profiles {
        if bytes >= search.documents_bytes_max {
            // The progress is still that before these changes.
            let is_building = search.index().build_cursor().is_some();
            commit_part(search.index(), std::mem::take(update), progress, is_building)?;
            bytes = 0;
        }
        let Some(view) = context.customer(IdentifierId(id.0.0))? else {
            update.removed.push((workspace.id, id));
            continue;
        };
        search.metrics.documents.inc();
        let document =
            document(&context, &Customer::new(view), Stories::Read(&search.stories), at)?;
        bytes += document.memory_bytes();
        update.documents.push(ProfileDocument { edition, ..document });
    }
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
            let document =
                document(&context, &Customer::new(view), Stories::Read(&search.stories), at)?;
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
