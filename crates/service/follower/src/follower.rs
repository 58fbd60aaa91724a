//! Follows the local feed, for data that this node derives from its state, such as an index.
//!
//! ```text
//! Follower::next ─► changes ─► their profiles ─► folds ─► commit with the cursor ─► stored ─► next
//!      └─ lost ─► build everything again, store it with the cursor ─► stored ─► next
//! ```
//!
//! - Changes come at least once. After a crash they continue after the cursor that was stored with
//!   the derived data.
//! - A reader that is behind gets a profile once for all changes that were stored before it read
//!   the profile. The work for a backlog is therefore that of its customers, not of its messages.
//! - Interactions that identity does not know yet have no profile. The feed of the identity group
//!   reports the profile when it has them.

use std::collections::{BTreeMap, BTreeSet};
use std::sync::Arc;

use acquaint_error::Error;
use acquaint_feed::{FeedCursor, FeedHolds};
use acquaint_identity::Scope;
use acquaint_profile::{Day, IdentifierId, ProfileId, StrandId, WorkspaceId};
use acquaint_query::{Attribution, ReadContext};
use acquaint_replica::LocalReplica;
use acquaint_storage::row::{AddedInteractions, AllChanged, FactSections, FeedChange};
use parking_lot::Mutex;
use tokio::sync::watch;

use crate::Customer;

/// The different anchors and profile ids after which no further page of the feed is read.
const SUBJECTS_ENOUGH: usize = 4_096;
/// The same limit with repetitions. Messages of a few customers can arrive without end.
const CHANGES_ENOUGH: usize = 16_384;
/// The reported profiles that a reader remembers, and their anchors: about 48 MiB together.
const REPORTED_MAX: usize = 1 << 20;
const ANCHORS_MAX: usize = 1 << 19;

/// The reported profiles and anchors, which need no second report.
#[derive(Debug, Default)]
struct Known {
    profiles: BTreeSet<acquaint_identity::IdentifierId>,
    /// The anchors whose interactions all belong to one of these profiles.
    anchors: BTreeSet<IdentifierId>,
}

type Reported = Arc<Mutex<Known>>;

/// A reader of the local feed.
pub struct Follower {
    name: &'static str,
    /// The end of the last returned changes. None if everything must be built first.
    cursor: Option<FeedCursor>,
    news: watch::Receiver<u64>,
    holds: Arc<FeedHolds>,
    /// The profiles that were reported from views with all changes up to `current`.
    reported: BTreeMap<WorkspaceId, Reported>,
    current: FeedCursor,
}

/// The next part of the feed.
#[derive(Debug)]
pub enum Followed {
    /// Changes.
    Changes(FeedPart),
    /// There is no cursor yet, or the rows after it are gone. The derived data of all workspaces
    /// must be built again, from views that are opened after this result. It belongs to this
    /// cursor.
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

impl FeedPart {
    /// The number of profiles that it would not report, because earlier parts have.
    pub fn reported_before(&self) -> usize {
        self.workspaces.values().map(|changes| changes.reported.lock().profiles.len()).sum()
    }
}

/// The changes of a workspace.
#[derive(Debug, Default)]
pub struct WorkspaceChanges {
    /// Whether every profile may have changed.
    pub all: bool,
    /// Whether stored interactions may have changed, as by a revocation.
    pub revised: bool,
    /// Whether a `group` message is among the new interactions.
    pub has_groups: bool,
    /// The profile ids that identity has reported.
    ids: BTreeSet<acquaint_identity::IdentifierId>,
    /// The strands and days of the new interactions, by anchor.
    added: BTreeMap<IdentifierId, BTreeSet<(StrandId, Day)>>,
    /// The profiles that the reader has with these changes.
    reported: Reported,
}

/// The state of a profile after its changes.
pub enum ChangedProfile {
    /// It is a customer.
    Customer(Customer),
    /// This id names no customer.
    Ended(ProfileId),
}

impl Follower {
    /// Registers a reader. From now on, the feed is kept after `stored`: the cursor that was stored
    /// with the derived data.
    pub fn new(local: &LocalReplica, name: &'static str, stored: Option<FeedCursor>) -> Self {
        let replica = local.replica();
        let holds = Arc::clone(&replica.feed_holds);
        holds.hold(name, stored.clone().unwrap_or_default());
        Self {
            name,
            cursor: stored,
            news: replica.feed_news.subscribe(),
            holds,
            reported: BTreeMap::new(),
            current: FeedCursor::default(),
        }
    }

    /// The changes after the last returned ones. It reads the store, for milliseconds.
    ///
    /// After an error, the caller must [rewind](Self::rewind).
    pub fn next(&mut self, local: &LocalReplica) -> Result<Followed, Error> {
        // Before the rows are read: later news end the next wait.
        self.news.mark_unchanged();
        let (feed, view) = (&local.replica().feed, local.store().view());
        let mut workspaces: BTreeMap<WorkspaceId, WorkspaceChanges> = BTreeMap::new();
        let (mut subjects, mut changes) = (0, 0);
        let end = feed.end(&view)?;
        let until = self.end_of_backlog(&end);
        while let Some(cursor) = &self.cursor
            && let Some(page) = feed.between(cursor, until.as_ref(), &view)?
        {
            for (workspace, change) in page.changes {
                let known = workspaces.entry(workspace).or_default();
                let before = known.subjects();
                changes += known.add(change);
                subjects += known.subjects() - before;
            }
            let (cursor, more) = (page.cursor, page.more);
            self.cursor = Some(cursor.clone());
            if !more || subjects >= SUBJECTS_ENOUGH || changes >= CHANGES_ENOUGH {
                let more = more || until.is_some() && !cursor.includes(&end);
                self.add_reported(&mut workspaces, &cursor, end);
                return Ok(Followed::Changes(FeedPart { workspaces, cursor, more }));
            }
        }
        self.reported.clear();
        self.stored(&end);
        self.cursor = Some(end.clone());
        Ok(Followed::Lost(end))
    }

    /// The point that all groups reach before one goes on. A newer change ends the memory of the
    /// reported profiles, and the slower groups would report them again.
    fn end_of_backlog(&self, end: &FeedCursor) -> Option<FeedCursor> {
        let mut until = self.current.clone();
        until.limit(end);
        (!self.reported.is_empty() && !self.cursor.as_ref()?.includes(&until)).then_some(until)
    }

    /// Tells changes up to `cursor` which profiles were read after them.
    fn add_reported(
        &mut self,
        workspaces: &mut BTreeMap<WorkspaceId, WorkspaceChanges>,
        cursor: &FeedCursor,
        end: FeedCursor,
    ) {
        let is_newer = !self.current.includes(cursor);
        // A reader drops its own caches for these, which it has used for the reported profiles.
        let is_revised = workspaces.values().any(|changes| changes.all || changes.revised);
        let known = || self.reported.values().map(|known| known.lock());
        if known().map(|known| known.anchors.len()).sum::<usize>() > ANCHORS_MAX {
            known().for_each(|mut known| known.anchors.clear());
        }
        let count: usize = known().map(|known| known.profiles.len()).sum();
        if is_newer || is_revised || count > REPORTED_MAX {
            self.reported.clear();
            self.current = end;
        }
        for (workspace, changes) in workspaces {
            changes.reported = Arc::clone(self.reported.entry(*workspace).or_default());
        }
    }

    /// The derived data of this cursor is durable: the feed before it is not needed any more.
    pub fn stored(&self, cursor: &FeedCursor) {
        self.holds.hold(self.name, cursor.clone());
    }

    /// Whether it has no further changes. Only later ones end the next wait.
    pub fn is_at_end(&mut self, local: &LocalReplica) -> Result<bool, Error> {
        self.news.mark_unchanged();
        let end = local.replica().feed.end(&local.store().view())?;
        Ok(self.cursor.as_ref().is_some_and(|cursor| cursor.includes(&end)))
    }

    /// Makes the last part and later ones report all their profiles.
    pub fn forget_reported(&self) {
        self.reported.values().for_each(|known| *known.lock() = Known::default());
    }

    /// Continues after another cursor.
    pub fn rewind(&mut self, to: FeedCursor) {
        self.reported.clear();
        self.cursor = Some(to);
    }

    /// Waits until there may be changes.
    pub async fn wait(&mut self) {
        if self.news.changed().await.is_err() {
            // The node is gone, and stops this reader.
            std::future::pending::<()>().await;
        }
    }
}

impl WorkspaceChanges {
    /// Whether no single profile has changed.
    pub fn is_empty(&self) -> bool {
        self.subjects() == 0
    }

    /// The number of different anchors and profile ids.
    fn subjects(&self) -> usize {
        self.ids.len() + self.added.len()
    }

    /// Adds a row of the feed. Returns the number of its changes.
    fn add(&mut self, change: FeedChange) -> usize {
        match change {
            FeedChange::Interactions(added) => {
                for &AddedInteractions { anchor, strand, day, facts } in &added {
                    self.revised |= facts == FactSections::ALL;
                    self.has_groups |= facts.contains(FactSections::GROUPS);
                    self.added.entry(anchor).or_default().insert((strand, day));
                }
                added.len()
            }
            FeedChange::Profiles { changes, members } => {
                self.ids.extend(changes.iter().flat_map(|one| one.old.iter().chain(&one.new)));
                self.ids.extend(&members);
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

    /// Calls `changed` once with each profile that the changes belong to now. The context must be
    /// opened after they were read. With [`all`](Self::all), it reports none.
    pub fn for_each_profile(
        self,
        context: &ReadContext<'_>,
        mut changed: impl FnMut(ChangedProfile) -> Result<(), Error>,
    ) -> Result<(), Error> {
        if self.all {
            return Ok(());
        }
        let mut known = self.reported.lock();
        let mut report = |id, known: &mut Known| {
            if !known.profiles.insert(id) {
                return Ok(());
            }
            let Some(view) = context.customer(id)? else {
                return changed(ChangedProfile::Ended(ProfileId(IdentifierId(id.0))));
            };
            // Everything under these anchors is a part of this profile.
            let whole = view.members.iter().filter(|member| member.scope == Scope::All);
            for identifier in whole.flat_map(|member| &member.identifiers) {
                known.anchors.insert(IdentifierId(identifier.id.0));
            }
            changed(ChangedProfile::Customer(Customer::new(view)))
        };
        for id in self.ids {
            report(id, &mut known)?;
        }
        let mut owners = Attribution::default();
        for (anchor, interactions) in self.added {
            for (strand, day) in interactions {
                if !known.anchors.contains(&anchor)
                    && let Some(id) = owners.of(context, anchor, strand, day)?
                {
                    report(id, &mut known)?;
                }
            }
        }
        Ok(())
    }
}
