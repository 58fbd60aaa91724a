//! The progress of the indexer, which each commit of the index contains.

use std::collections::{BTreeMap, VecDeque};

use acquaint_error::Error;
use acquaint_feed::FeedCursor;
use acquaint_identity::KeyId;
use acquaint_profile::WorkspaceId;
use serde::{Deserialize, Serialize};

/// The changes and the profiles that the index includes.
#[derive(Clone, Debug, Default, PartialEq, Eq, Serialize, Deserialize)]
pub(crate) struct IndexProgress {
    /// The index includes the changes up to this cursor.
    #[serde(with = "cursor_text")]
    pub(crate) feed: FeedCursor,
    /// The workspaces that are indexed as a whole, in this order.
    pub(crate) scans: VecDeque<WorkspaceScan>,
    /// The number of times that a workspace was indexed again. Documents of earlier times are
    /// deleted at the end of its scan.
    pub(crate) editions: BTreeMap<WorkspaceId, u32>,
    /// Whether changes are missing, so that a new index must be built.
    pub(crate) has_gap: bool,
}

/// The progress in one workspace.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub(crate) struct WorkspaceScan {
    pub(crate) workspace: WorkspaceId,
    /// The last profile that is indexed.
    pub(crate) after: Option<KeyId>,
}

impl IndexProgress {
    /// The progress of a new index of these workspaces, with the changes up to a cursor.
    pub(crate) fn of_build(
        feed: FeedCursor,
        workspaces: impl IntoIterator<Item = WorkspaceId>,
    ) -> Self {
        let scan = |workspace| WorkspaceScan { workspace, after: None };
        Self { feed, scans: workspaces.into_iter().map(scan).collect(), ..Self::default() }
    }

    /// Reads the cursor of an index.
    pub(crate) fn read(cursor: &[u8]) -> Result<Self, Error> {
        serde_json::from_slice(cursor)
            .map_err(|error| Error::Inconsistent(format!("invalid cursor of the index: {error}")))
    }

    /// The cursor for an index.
    pub(crate) fn write(&self) -> Result<Vec<u8>, Error> {
        serde_json::to_vec(self)
            .map_err(|error| Error::Inconsistent(format!("cannot write a cursor: {error}")))
    }

    /// The number of times that a workspace was indexed again.
    pub(crate) fn edition(&self, workspace: WorkspaceId) -> u32 {
        self.editions.get(&workspace).copied().unwrap_or(0)
    }

    /// Indexes a workspace again, from its first profile on.
    pub(crate) fn scan_again(&mut self, workspace: WorkspaceId) {
        self.scans.retain(|scan| scan.workspace != workspace);
        self.scans.push_back(WorkspaceScan { workspace, after: None });
        *self.editions.entry(workspace).or_default() += 1;
    }
}

/// The cursor as text, because a JSON object has no numbers of groups as names.
mod cursor_text {
    use acquaint_feed::FeedCursor;
    use serde::{Deserialize, Deserializer, Serializer, de::Error};

    pub(crate) fn serialize<S: Serializer>(cursor: &FeedCursor, to: S) -> Result<S::Ok, S::Error> {
        to.collect_str(cursor)
    }

    pub(crate) fn deserialize<'de, D: Deserializer<'de>>(from: D) -> Result<FeedCursor, D::Error> {
        String::deserialize(from)?.parse().map_err(D::Error::custom)
    }
}

#[cfg(test)]
mod tests {
    #![allow(clippy::unwrap_used)]

    use acquaint_storage::GroupId;

    use super::*;

    #[test]
    fn progress_survives_as_a_cursor() {
        let feed: FeedCursor = [(GroupId::Identity(0), 7)].into_iter().collect();
        let mut progress = IndexProgress::of_build(feed, [WorkspaceId(1), WorkspaceId(2)]);
        progress.scans[0].after = Some(KeyId([3; 16]));
        progress.scan_again(WorkspaceId(1));
        assert_eq!(progress.edition(WorkspaceId(1)), 1);
        assert_eq!(progress.edition(WorkspaceId(2)), 0);
        let scans: Vec<_> =
            progress.scans.iter().map(|scan| (scan.workspace.0, scan.after)).collect();
        assert_eq!(scans, [(2, None), (1, None)]);
        assert_eq!(IndexProgress::read(&progress.write().unwrap()).unwrap(), progress);
        assert!(IndexProgress::read(b"").is_err());
    }
}
