//! Stops a node when committed entries are lost, which takes a disk that went back in time.
//!
//! | evidence | who has lost entries |
//! |---|---|
//! | a peer names a committed entry that this node has confirmed and lacks | this node |
//! | the log of the leader contradicts an entry that is committed here | a majority |
//!
//! The first leaves a file that prevents further starts. The peer forgets its evidence at its own
//! restart, and this node could then help to elect a leader that lacks the entries.

use std::fs::File;
use std::io::{self, Write};

use acquaint_storage::Store;
use acquaint_transport::NodeId;
use openraft::raft::AppendEntriesRequest;

use crate::error::Error;
use crate::group::Group;
use crate::runtime::Runtime;
use crate::type_config::{LogId, Types};

/// The file in a data directory that has lost entries. It contains the reason.
const MARKER: &str = "outdated";

/// Fails if an earlier run has found that this store has lost entries.
pub(crate) fn check_marker(store: &Store, node: NodeId) -> Result<(), Error> {
    match store.path().join(MARKER).exists() {
        true => Err(Error::Outdated { node }),
        false => Ok(()),
    }
}

fn write_marker(store: &Store, reason: &str) -> io::Result<()> {
    let mut file = File::create(store.path().join(MARKER))?;
    writeln!(file, "{reason}")?;
    file.sync_all()?;
    File::open(store.path())?.sync_all()
}

impl<R: Runtime> Group<R> {
    /// Stops this node if it lacks a committed entry that it has confirmed to a peer.
    pub(crate) async fn check_confirmed(&self, peer: NodeId, entry: LogId) {
        let last = self.raft().with_raft_state(|state| state.log_ids.last().copied()).await;
        if !last.is_ok_and(|last| last < Some(entry)) {
            return;
        }
        let reason = format!(
            "entry {} of {} was confirmed to node {peer} and is missing: {}",
            entry.index,
            self.id(),
            Error::Outdated { node: self.node_id() }
        );
        if let Err(error) = write_marker(&self.state().store, &reason) {
            tracing::error!(%error, "cannot mark the data directory as outdated");
        }
        self.report(reason);
    }

    /// Stops this node if the leader has other entries in the place of committed ones. openraft
    /// would take them for equal, and the states would differ from then on.
    pub(crate) fn check_leader(
        &self,
        request: &AppendEntriesRequest<Types<R>>,
    ) -> Result<(), Error> {
        // A deposed leader may have other entries, and is refused for its vote.
        let Some(committed) = self.log().committed_for(request.vote) else { return Ok(()) };
        let entries = request.entries.iter().map(|entry| entry.log_id);
        let mut ids = request.prev_log_id.into_iter().chain(entries);
        // Within one log, the order of ids is that of their indexes.
        if ids.all(|id| id.cmp(&committed) == id.index.cmp(&committed.index)) {
            return Ok(());
        }
        let reason = format!(
            "the leader of {}, node {}, lacks the committed entry {}: a member was restored from an \
             older disk, and the cluster has lost acknowledged writes; keep a copy of this data \
             directory, which has them, and replace this node",
            self.id(),
            request.vote.leader_id.node_id,
            committed.index
        );
        self.report(reason.clone());
        Err(self.stopped_because(reason))
    }
}
