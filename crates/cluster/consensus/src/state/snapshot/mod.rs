//! Snapshots of a group.
//!
//! The state of a group on disk is durable through the same write-ahead log as the group's Raft
//! log. So the state itself is the snapshot that allows a purge, and building one only records the
//! applied position. Rows are read only when a peer needs them.
//!
//! - `send` streams the rows from a view, and `receive` writes them to files and installs these.
//! - The position is read from the same view. So no entry is applied twice after an installation.
//! - An installation fails if the files are not at the position announced by the leader.

mod arrival;
mod receive;
mod send;
mod transfers;

use std::io;
use std::sync::Arc;

use acquaint_storage::{GroupId, Manifest, SnapshotFiles};
use openraft::RaftSnapshotBuilder;

use crate::error::Error;
use crate::log::encoding;
use crate::runtime::Runtime;
use crate::state::State;
use crate::type_config::{LeaderId, Membership, SnapshotMeta, Types};

pub(crate) use arrival::Arrival;
pub(crate) use receive::stream_step;
pub(crate) use send::Sender;
pub(crate) use transfers::Transfers;

pub(crate) type Snapshot = openraft::Snapshot<LeaderId, Membership, SnapshotData>;

/// The location of a snapshot's data.
pub(crate) enum SnapshotData {
    /// The live state of this node, read on demand.
    Own(Arc<State>),
    /// The files received from a peer.
    Files(SnapshotFiles),
}

/// Records the applied position as a snapshot.
pub(crate) struct Marker {
    state: Arc<State>,
    meta: Option<io::Result<SnapshotMeta>>,
}

impl Marker {
    /// `meta` is read between two applies, so that position and membership are consistent.
    pub(crate) fn new(state: Arc<State>, meta: io::Result<SnapshotMeta>) -> Self {
        Marker { state, meta: Some(meta) }
    }
}

impl<R: Runtime> RaftSnapshotBuilder<Types<R>> for Marker {
    type SnapshotData = SnapshotData;

    async fn build_snapshot(&mut self) -> io::Result<Snapshot> {
        let meta = self.meta.take().unwrap_or_else(|| self.state.meta())?;
        Ok(Snapshot { meta, snapshot: SnapshotData::Own(self.state.clone()) })
    }
}

impl SnapshotData {
    /// Replaces the state of a group with this snapshot, which must be at the position in `meta`.
    pub(crate) fn install(self, state: &State, meta: &SnapshotMeta) -> Result<(), Error> {
        let mismatch = |reason| Err(mismatch(state.group, reason));
        let files = match self {
            SnapshotData::Files(files) => files,
            // openraft's tests hand the snapshot of one store to another without a network.
            SnapshotData::Own(from) => {
                state.store.receive_from(&from.store, from.group, &from.slot_map)?
            }
        };
        let manifest = files.manifest();
        if (manifest.group, manifest.slot_map) != (state.group, state.slot_map) {
            return mismatch("it has another group or slot map");
        }
        // If the files were newer, the entries in between would be applied twice.
        if manifest.applied != meta.last_log_id.map(encoding::encode_log_id) {
            return mismatch("its position differs from the leader's announcement");
        }
        Ok(state.store.install(&files)?)
    }
}

impl State {
    /// Ends the transfers from before an applied entry, and deletes the snapshots that are
    /// incomplete or from before it. Returns false while an install needs its files.
    pub(crate) fn discard_snapshots_before(
        &self,
        index: u64,
    ) -> Result<bool, acquaint_storage::Error> {
        self.transfers.end_before(index);
        if !self.arrival.discard() {
            return Ok(false);
        }
        self.store.remove_snapshots_before(self.group, index)?;
        Ok(true)
    }
}

/// The position and the membership of a snapshot.
fn meta_of(manifest: &Manifest) -> io::Result<SnapshotMeta> {
    let applied = manifest.applied.as_deref().map(encoding::decode_log_id);
    let membership = manifest.membership.as_deref().map(encoding::decode_membership);
    Ok(SnapshotMeta {
        last_log_id: applied.transpose()?,
        last_membership: membership.transpose()?.unwrap_or_default(),
    })
}

fn mismatch(group: GroupId, reason: &str) -> Error {
    Error::Snapshot { group, reason: reason.to_string() }
}

#[cfg(test)]
mod tests {
    #![allow(clippy::unwrap_used)]

    use std::path::Path;

    use acquaint_storage::{SlotMap, StateMeta, Store, StoreOptions};
    use acquaint_transport::NodeId;
    use openraft::vote::RaftLeaderId;

    use super::*;
    use crate::machine::Nothing;
    use crate::options::Threading;
    use crate::type_config::{LogId, StoredMembership};

    fn state(directory: &Path, slot_map: SlotMap) -> State {
        let mut options = StoreOptions::new(directory);
        options.sync = false;
        let store = Store::open(&options).unwrap();
        State::new(GroupId::Anchors(0), store, slot_map, Arc::new(Nothing), Threading::Inline)
    }

    fn id(index: u64) -> LogId {
        LogId::new(LeaderId::new(3, NodeId(1)), index)
    }

    fn meta(index: u64) -> SnapshotMeta {
        SnapshotMeta { last_log_id: Some(id(index)), last_membership: StoredMembership::default() }
    }

    #[test]
    fn files_are_installed_only_at_the_position_that_the_leader_names() {
        let directories = [(); 3].map(|()| tempfile::tempdir().unwrap());
        let from = state(directories[0].path(), SlotMap::new(2));
        let mut batch = from.store.batch(from.group);
        batch.put_meta(StateMeta::Applied, encoding::encode_log_id(id(9)));
        batch.commit().unwrap();

        let to = state(directories[1].path(), SlotMap::new(2));
        let files = to.store.receive_from(&from.store, from.group, &from.slot_map).unwrap();
        let install = |meta| SnapshotData::Files(files.clone()).install(&to, &meta);
        for other in [8, 10] {
            assert!(matches!(install(meta(other)), Err(Error::Snapshot { .. })));
        }
        assert_eq!(to.applied().unwrap(), None);
        install(meta(9)).unwrap();
        assert_eq!(to.applied().unwrap(), Some(id(9)));

        let divided = state(directories[2].path(), SlotMap::new(3));
        let mismatch = SnapshotData::Files(files.clone()).install(&divided, &meta(9));
        assert!(matches!(mismatch, Err(Error::Snapshot { .. })));
    }
}
