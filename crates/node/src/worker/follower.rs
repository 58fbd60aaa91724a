//! Follows the local feed, for data that this node derives from its state, such as an index.
//!
//! ```text
//! Follower::next ─► changed profiles ─► fold them ─► commit them with the cursor ─► stored ─► next
//!      └─ lost ─► build everything again, store it with the cursor ─► stored ─► next
//! ```
//!
//! - Changes come at least once. After a crash they continue after the cursor that was stored with
//!   the derived data.
//! - Interactions that identity does not know yet have no profile. The feed of the identity group
//!   reports the profile when it has them.

use std::collections::{BTreeMap, BTreeSet};
use std::sync::Arc;

use acquaint_feed::{Feed, FeedCursor, FeedHolds, FeedPage};
use acquaint_profile::{IdentifierId, ProfileId, WorkspaceId};
use acquaint_storage::View;
use acquaint_storage::row::{AddedInteractions, FeedChange};
use tokio::sync::watch;

use crate::privacy::Disclosure;
use crate::read::ReadContext;
use crate::read::fold::attribution::{Attribution, current_profile};
use crate::{Error, Node};

/// The changed anchors and profiles after which no further page of the feed is read.
const CHANGES_ENOUGH: usize = 2_048;
/// The changed profiles after which no further part of the feed is added to a result.
const PROFILES_ENOUGH: usize = 1_024;
/// The limit of the parts in one result. Messages of a few customers can arrive without end.
const PARTS_MAX: usize = 8;

/// A reader of the local feed.
pub(crate) struct Follower {
    name: &'static str,
    /// The end of the last returned changes. None if everything must be built first.
    cursor: Option<FeedCursor>,
    news: watch::Receiver<u64>,
    holds: Arc<FeedHolds>,
}

/// The next part of the feed.
#[derive(Debug)]
pub(crate) enum Followed {
    /// Changed profiles.
    Changes(ChangedProfiles),
    /// There is no cursor yet, or the rows after it are gone. The derived data of all workspaces
    /// must be built again, from views that are opened after this result. It belongs to this
    /// cursor.
    Lost(FeedCursor),
}

/// The changed profiles of a part of the feed.
#[derive(Debug, Default)]
pub(crate) struct ChangedProfiles {
    /// The workspaces with changes.
    pub(crate) workspaces: BTreeMap<WorkspaceId, WorkspaceChanges>,
    /// The end of this part. It is stored together with the effect of the changes.
    pub(crate) cursor: FeedCursor,
    /// Whether there are more changes.
    pub(crate) more: bool,
}

impl ChangedProfiles {
    /// The number of profiles.
    fn count(&self) -> usize {
        self.workspaces.values().map(|one| one.changed.len() + one.ended.len()).sum()
    }

    /// Adds the next part of the feed, which decides whether a profile exists.
    fn append(&mut self, next: Self) {
        (self.cursor, self.more) = (next.cursor, next.more);
        for (workspace, next) in next.workspaces {
            let known = self.workspaces.entry(workspace).or_default();
            known.all |= next.all;
            known.changed.retain(|id| !next.ended.contains(id));
            known.ended.retain(|id| !next.changed.contains(id));
            known.changed.extend(next.changed);
            known.ended.extend(next.ended);
        }
    }
}

/// The changed profiles of a workspace.
#[derive(Debug, Default, PartialEq, Eq)]
pub(crate) struct WorkspaceChanges {
    /// Whether every profile may have changed.
    pub(crate) all: bool,
    /// The profiles that exist and changed.
    pub(crate) changed: BTreeSet<ProfileId>,
    /// The ids that are no profile any more.
    pub(crate) ended: BTreeSet<ProfileId>,
}

/// The rows of a workspace in a part of the feed.
#[derive(Default)]
struct Rows {
    all: bool,
    ids: BTreeSet<acquaint_identity::IdentifierId>,
    added: BTreeSet<AddedInteractions>,
}

impl Follower {
    /// Registers a reader. From now on, the feed is kept after `stored`: the cursor that was stored
    /// with the derived data.
    pub(crate) fn new(node: &Node, name: &'static str, stored: Option<FeedCursor>) -> Self {
        let replica = node.replica();
        let holds = Arc::clone(&replica.feed_holds);
        holds.hold(name, stored.clone().unwrap_or_default());
        Self { name, cursor: stored, news: replica.feed_news.subscribe(), holds }
    }

    /// The changes after the last returned ones. It reads the store, for milliseconds.
    ///
    /// After an error, the caller must [rewind](Self::rewind).
    pub(crate) fn next(&mut self, node: &Node) -> Result<Followed, Error> {
        // Before the rows are read: later news end the next wait.
        self.news.mark_unchanged();
        let mut all = ChangedProfiles::default();
        for _ in 0..PARTS_MAX {
            match self.next_part(node)? {
                Followed::Changes(part) => all.append(part),
                lost @ Followed::Lost(_) => return Ok(lost),
            }
            if !all.more || all.count() >= PROFILES_ENOUGH {
                break;
            }
        }
        Ok(Followed::Changes(all))
    }

    fn next_part(&mut self, node: &Node) -> Result<Followed, Error> {
        let feed = &node.replica().feed;
        let page = {
            let view = node.store().view();
            let page = match &self.cursor {
                Some(cursor) => pages_after(feed, cursor, &view)?,
                None => None,
            };
            match page {
                Some(page) => page,
                None => {
                    let end = feed.end(&view)?;
                    self.stored(&end);
                    self.cursor = Some(end.clone());
                    return Ok(Followed::Lost(end));
                }
            }
        };
        let changed = changed_profiles(node, page)?;
        self.cursor = Some(changed.cursor.clone());
        Ok(Followed::Changes(changed))
    }

    /// The derived data of this cursor is durable: the feed before it is not needed any more.
    pub(crate) fn stored(&self, cursor: &FeedCursor) {
        self.holds.hold(self.name, cursor.clone());
    }

    /// Continues after an earlier cursor.
    pub(crate) fn rewind(&mut self, to: FeedCursor) {
        self.cursor = Some(to);
    }

    /// Waits until there may be changes.
    pub(crate) async fn wait(&mut self) {
        if self.news.changed().await.is_err() {
            // The node is gone, and stops this reader.
            std::future::pending::<()>().await;
        }
    }
}

impl Node {
    /// Ends the waits of all followers, for a request that needs an index without changes.
    pub(crate) fn wake_followers(&self) {
        self.replica().feed_news.wake_all();
    }
}

/// The next pages of the feed, as one. A page of single messages has too few changes for a commit.
fn pages_after(
    feed: &Feed,
    cursor: &FeedCursor,
    view: &View<'_>,
) -> Result<Option<FeedPage>, Error> {
    let mut all = FeedPage { changes: Vec::new(), cursor: cursor.clone(), more: true };
    let mut count = 0;
    while all.more && count < CHANGES_ENOUGH {
        let Some(page) = feed.after(&all.cursor, view)? else {
            return Ok(None);
        };
        count += page.changes.iter().map(|(_, change)| size(change)).sum::<usize>();
        all.changes.extend(page.changes);
        (all.cursor, all.more) = (page.cursor, page.more);
    }
    Ok(Some(all))
}

/// The number of anchors or profiles in a change.
fn size(change: &FeedChange) -> usize {
    match change {
        FeedChange::Interactions(added) => added.len(),
        FeedChange::Profiles { changes, members } => changes.len() + members.len(),
        FeedChange::All(_) => 1,
    }
}

fn changed_profiles(node: &Node, page: FeedPage) -> Result<ChangedProfiles, Error> {
    let mut rows: BTreeMap<WorkspaceId, Rows> = BTreeMap::new();
    for (workspace, change) in page.changes {
        let rows = rows.entry(workspace).or_default();
        match change {
            FeedChange::Interactions(added) => rows.added.extend(added),
            FeedChange::Profiles { changes, members } => {
                let of_changes = changes.into_iter();
                rows.ids
                    .extend(of_changes.flat_map(|change| change.old.into_iter().chain(change.new)));
                rows.ids.extend(members);
            }
            FeedChange::All(_) => rows.all = true,
        }
    }
    let workspaces = rows.into_iter().map(|(id, rows)| Ok((id, rows.profiles(node, id)?)));
    let workspaces = workspaces.collect::<Result<_, Error>>()?;
    Ok(ChangedProfiles { workspaces, cursor: page.cursor, more: page.more })
}

impl Rows {
    /// The profiles that the changes belong to now.
    fn profiles(self, node: &Node, workspace: WorkspaceId) -> Result<WorkspaceChanges, Error> {
        if self.all {
            return Ok(WorkspaceChanges { all: true, ..WorkspaceChanges::default() });
        }
        // The registry of this node can be behind its other groups.
        let workspace = node.workspaces().get(workspace).ok_or_else(|| Error::Unavailable {
            message: "this node has not applied the definition of a workspace yet".to_owned(),
        })?;
        let context = ReadContext::new(node, &workspace, Disclosure::everything(), None)?;
        let mut profiles = WorkspaceChanges::default();
        for id in self.ids {
            let is_profile = current_profile(&context, id)? == Some(id);
            let list = if is_profile { &mut profiles.changed } else { &mut profiles.ended };
            list.insert(profile_id(id));
        }
        let mut owners = Attribution::default();
        for AddedInteractions { anchor, strand, day, .. } in self.added {
            let owner = owners.of(&context, anchor, strand, day)?;
            profiles.changed.extend(owner.map(profile_id));
        }
        Ok(profiles)
    }
}

fn profile_id(id: acquaint_identity::IdentifierId) -> ProfileId {
    ProfileId(IdentifierId(id.0))
}

#[cfg(test)]
mod tests {
    use super::*;

    fn part(all: bool, changed: &[u8], ended: &[u8]) -> ChangedProfiles {
        let ids = |of: &[u8]| of.iter().map(|byte| ProfileId(IdentifierId([*byte; 16]))).collect();
        let changes = WorkspaceChanges { all, changed: ids(changed), ended: ids(ended) };
        ChangedProfiles { workspaces: [(WorkspaceId(1), changes)].into(), ..Default::default() }
    }

    #[test]
    fn the_later_part_decides_whether_a_profile_exists() {
        let mut all = part(true, &[1, 2], &[3, 4]);
        all.append(part(false, &[3, 5], &[2]));
        assert_eq!(all.workspaces, part(true, &[1, 3, 5], &[2, 4]).workspaces);
    }
}
