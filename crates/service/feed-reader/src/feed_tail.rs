//! Follows the local feed, for data that this node derives from its state, such as an index.
//!
//! ```text
//! FeedTail::next ─► changes ─► their profiles ─► folds ─► commit with the cursor ─► next
//!      └─ lost ─► build everything again, store it with the cursor ─► next
//! ```
//!
//! - Changes come at least once. After a crash they continue after the cursor that was stored with
//!   the derived data.
//! - A reader that is behind gets a profile once for all changes of one kind that were stored
//!   before it read the profile. The work for a backlog is therefore that of its customers.
//! - Interactions that identity does not know yet have no profile. The feed of the identity group
//!   reports the profile when it has them.

use std::collections::BTreeMap;
use std::sync::Arc;

use acquaint_error::Error;
use acquaint_feed::FeedCursor;
use acquaint_profile::{IdentifierId, WorkspaceId};
use acquaint_replica::LocalReplica;
use acquaint_storage::row::{AllChanged, FactSections, FeedChange};
use parking_lot::Mutex;
use tokio::sync::watch;

use crate::Workers;
use crate::change::{Change, Changed, Owners, Places, Profiles, through_things};

/// The different anchors and profile ids after which no further page of the feed is read.
const SUBJECTS_ENOUGH: usize = 4_096;
/// The same limit with repetitions. Messages of a few customers can arrive without end.
const CHANGES_ENOUGH: usize = 16_384;
/// The reported profiles that a reader remembers: about 32 MiB.
const REPORTED_MAX: usize = 1 << 20;

/// A reader of the local feed.
pub struct FeedTail {
    /// The end of the last returned changes.
    cursor: FeedCursor,
    news: watch::Receiver<u64>,
    /// The profiles that were reported from views with all changes up to `current`.
    reported: BTreeMap<WorkspaceId, Arc<Mutex<Profiles>>>,
    current: FeedCursor,
    /// Whether it has not reached the end of the feed since the part of its last revision.
    is_after_revision: bool,
}

/// The next part of the feed.
#[derive(Debug)]
pub enum FeedRead {
    /// Changes.
    Changes(FeedPart),
    /// The rows after the cursor are gone. The derived data of all workspaces must be built again,
    /// from views that are opened after this result. It belongs to this cursor.
    Lost(FeedCursor),
}

/// The changes of several pages of the feed.
#[derive(Debug)]
pub struct FeedPart {
    /// The workspaces with changes.
    pub workspaces: BTreeMap<WorkspaceId, WorkspaceChanges>,
    /// The end of this part. It is stored together with the effect of the changes.
    pub cursor: FeedCursor,
    /// Whether there are more changes.
    pub more: bool,
}

/// The changes of a workspace.
#[derive(Debug, Default)]
pub struct WorkspaceChanges {
    /// Whether every profile may have changed.
    pub all: bool,
    /// Whether a refold, an erasure or the like has changed stored interactions.
    pub revised: bool,
    /// The profile ids that identity has reported.
    ids: Profiles,
    /// The new and the revised interactions, by anchor.
    added: BTreeMap<IdentifierId, Places>,
    /// The profiles that the reader has with these changes.
    reported: Arc<Mutex<Profiles>>,
}

impl FeedTail {
    /// A reader after this cursor. Its caller must hold the feed from there on.
    pub fn new(local: &LocalReplica, cursor: FeedCursor) -> Self {
        Self {
            cursor,
            news: local.replica().feed_news.subscribe(),
            reported: BTreeMap::new(),
            current: FeedCursor::default(),
            is_after_revision: true,
        }
    }

    /// The end of the last returned changes.
    pub fn cursor(&self) -> &FeedCursor {
        &self.cursor
    }

    /// The changes after the last returned ones. It reads the store, for milliseconds.
    ///
    /// After an error, the caller must [rewind](Self::rewind).
    pub fn next(&mut self, local: &LocalReplica) -> Result<FeedRead, Error> {
        self.next_until(local, None)
    }

    /// The same without changes after `last`, if that is given.
    pub(crate) fn next_until(
        &mut self,
        local: &LocalReplica,
        last: Option<&FeedCursor>,
    ) -> Result<FeedRead, Error> {
        // Before the rows are read: later news end the next wait.
        self.news.mark_unchanged();
        let feed = &local.replica().feed;
        let view = local.store().view();
        let mut workspaces: BTreeMap<WorkspaceId, WorkspaceChanges> = BTreeMap::new();
        let mut subjects = 0;
        let mut changes = 0;
        let end = feed.end(&view)?;
        let until = last.cloned().or_else(|| self.end_of_backlog(&end));
        while let Some(page) = feed.between(&self.cursor, until.as_ref(), &view)? {
            for (workspace, change) in page.changes {
                let known = workspaces.entry(workspace).or_default();
                let before = known.subjects();
                changes += known.add(change);
                subjects += known.subjects() - before;
            }
            self.cursor = page.cursor;
            if !page.more || subjects >= SUBJECTS_ENOUGH || changes >= CHANGES_ENOUGH {
                let more = page.more || until.is_some() && !self.cursor.includes(&end);
                self.follow_revisions(&mut workspaces, more);
                self.add_reported(&mut workspaces, end);
                return Ok(FeedRead::Changes(FeedPart {
                    workspaces,
                    cursor: self.cursor.clone(),
                    more,
                }));
            }
        }
        self.rewind(end.clone());
        Ok(FeedRead::Lost(end))
    }

    /// The point that all groups reach before one goes on. A newer change ends the memory of the
    /// reported profiles, and the slower groups would report them again.
    fn end_of_backlog(&self, end: &FeedCursor) -> Option<FeedCursor> {
        let mut until = self.current.clone();
        until.limit(end);
        (!self.reported.is_empty() && !self.cursor.includes(&until)).then_some(until)
    }

    /// A revision is reported for the present owner of its interaction. A former one can regain the
    /// interaction before it is read again, and would look unchanged. So until the reader has
    /// caught up with that view, every change of members counts as a revision.
    fn follow_revisions(
        &mut self,
        workspaces: &mut BTreeMap<WorkspaceId, WorkspaceChanges>,
        more: bool,
    ) {
        let has_revision = workspaces.values().any(WorkspaceChanges::has_revision);
        if has_revision || self.is_after_revision {
            let ids = workspaces.values_mut().flat_map(|changes| changes.ids.values_mut());
            ids.for_each(|change| *change = Change::Revision);
        }
        self.is_after_revision = has_revision || self.is_after_revision && more;
    }

    /// Tells the changes up to the cursor which profiles were read after them.
    fn add_reported(
        &mut self,
        workspaces: &mut BTreeMap<WorkspaceId, WorkspaceChanges>,
        end: FeedCursor,
    ) {
        let is_newer = !self.current.includes(&self.cursor);
        // A reader drops its own caches for these, which it has used for the reported profiles.
        let is_revised = workspaces.values().any(|changes| changes.all || changes.revised);
        let count: usize = self.reported.values().map(|known| known.lock().len()).sum();
        if is_newer || is_revised || count > REPORTED_MAX {
            self.reported.clear();
            self.current = end;
        }
        for (workspace, changes) in workspaces {
            changes.reported = Arc::clone(self.reported.entry(*workspace).or_default());
        }
    }

    /// Continues after another cursor, and reports all profiles again.
    pub fn rewind(&mut self, to: FeedCursor) {
        self.reported.clear();
        self.is_after_revision = true;
        self.cursor = to;
    }

    /// Waits until there may be changes.
    pub async fn wait(&mut self) {
        if self.news.changed().await.is_err() {
            // The node is gone, and stops this reader.
            std::future::pending::<()>().await;
        }
    }

    /// Lets only later changes end the next wait.
    pub(crate) fn ignore_news(&mut self) {
        self.news.mark_unchanged();
    }
}

impl WorkspaceChanges {
    /// The number of different anchors and profile ids.
    pub fn subjects(&self) -> usize {
        self.ids.len() + self.added.len()
    }

    fn has_revision(&self) -> bool {
        self.added.values().flat_map(Places::values).any(|change| *change == Change::Revision)
    }

    /// Adds a row of the feed. Returns the number of its changes.
    fn add(&mut self, change: FeedChange) -> usize {
        match change {
            FeedChange::Interactions(added) => {
                for one in &added {
                    self.revised |= one.facts == FactSections::ALL;
                    let places = self.added.entry(one.anchor).or_default();
                    Change::of(one).raise(places, (one.strand, one.day));
                }
                added.len()
            }
            FeedChange::Profiles { changes, members } => {
                let ids = changes.iter().flat_map(|one| one.old.iter().chain(&one.new));
                self.ids.extend(ids.chain(&members).map(|id| (*id, Change::Content)));
                changes.len() + members.len()
            }
            // Derived data is the same for all purposes.
            FeedChange::All(AllChanged::Policy) => 0,
            FeedChange::All(_) => {
                self.all = true;
                1
            }
        }
    }

    /// The profile ids that the changes belong to now. Some can have ended. The views must be
    /// opened after the changes were read.
    pub fn profiles(
        self,
        workers: &mut Workers<'_>,
    ) -> Result<BTreeMap<acquaint_identity::IdentifierId, Changed>, Error> {
        let owners = Owners::new(&self.reported);
        let anchors = Vec::from_iter(self.added);
        let found = workers
            .map(&anchors, |context, (anchor, places)| owners.of(context, *anchor, places))?;
        let mut profiles = self.ids;
        for (id, change) in found.into_iter().flatten().chain(through_things(workers, &anchors)?) {
            change.raise(&mut profiles, id);
        }
        let mut views = owners.into_views();
        let mut reported = self.reported.lock();
        profiles.retain(|id, change| change.raise(&mut reported, *id));
        let changed = |(id, change)| (id, Changed { change, view: views.remove(&id) });
        Ok(profiles.into_iter().map(changed).collect())
    }
}
