//! Wakes the readers of the local feed.
//!
//! - A group hands its news over after the rows are written, and before its applied index covers
//!   them. A reader that has waited for an index therefore finds everything up to it in the table.
//! - News are hints. They name no rows, because readers need those of one view anyway.

use std::collections::{BTreeMap, BTreeSet};

use acquaint_profile::WorkspaceId;
use parking_lot::Mutex;
use tokio::sync::watch;

use crate::Revisions;

/// The news of all groups of a node.
#[derive(Debug)]
pub struct FeedNews {
    /// Changes with every news.
    all: watch::Sender<u64>,
    /// The workspaces that somebody waits for.
    workspaces: Mutex<BTreeMap<WorkspaceId, watch::Sender<u64>>>,
    /// The latest revisions.
    pub revisions: Revisions,
}

impl Default for FeedNews {
    fn default() -> Self {
        Self {
            all: watch::Sender::new(0),
            workspaces: Mutex::default(),
            revisions: Revisions::default(),
        }
    }
}

impl FeedNews {
    /// Changes when any workspace may have changed.
    pub fn subscribe(&self) -> watch::Receiver<u64> {
        self.all.subscribe()
    }

    /// Changes when a workspace may have changed.
    pub fn subscribe_to(&self, workspace: WorkspaceId) -> watch::Receiver<u64> {
        let mut workspaces = self.workspaces.lock();
        workspaces.retain(|_, waiting| waiting.receiver_count() > 0);
        workspaces.entry(workspace).or_insert_with(|| watch::Sender::new(0)).subscribe()
    }

    /// Wakes the readers of these workspaces.
    pub(crate) fn publish(&self, changed: &BTreeSet<WorkspaceId>) {
        self.all.send_modify(|count| *count += 1);
        let workspaces = self.workspaces.lock();
        for waiting in changed.iter().filter_map(|workspace| workspaces.get(workspace)) {
            waiting.send_modify(|count| *count += 1);
        }
    }

    /// Wakes every reader: the rows were replaced, or somebody needs an index without changes.
    pub fn wake_all(&self) {
        self.all.send_modify(|count| *count += 1);
        self.workspaces
            .lock()
            .values()
            .for_each(|waiting| waiting.send_modify(|count| *count += 1));
    }
}
