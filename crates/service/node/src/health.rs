//! The health of a node: whether it can serve requests, and the reasons if it cannot.

use std::sync::atomic::Ordering;

use acquaint_api::profiles::{DiskBody, GroupBody, HealthBody};
use acquaint_replica::{low, stalled_disk};
use acquaint_transport::{PeerStatus, RefusalCode};

use crate::Node;
use crate::reach::Reach;

/// The problem of a node that is still starting.
const NOT_READY: &str =
    "the node is starting: it waits for a majority of the nodes, and catches up";
/// The problem of a node that is about to stop.
const STOPPING: &str = "the node is about to stop: send requests to another one";

/// The problem of a node that the others refuse.
const REMOVED: &str = "this node was removed from the cluster: stop it; it can join again \
                       with an empty data_dir";

impl Node {
    /// The health of the node. This does not wait for the disk or for other nodes.
    pub fn health(&self) -> HealthBody {
        // The store logs the cause of an error.
        let space = self.local.store().disk_space().ok();
        let mut problems = Vec::new();
        let stalled = self.local.replica().consensus().disk_stalled();
        if space.is_none_or(|space| space.is_stale) || stalled.is_some() {
            problems.push(stalled_disk(stalled));
        }
        let stopped = self.local.store().stopped().map(str::to_owned);
        let failure = self.local.replica().consensus().failure().or(stopped);
        problems.extend(failure.map(|reason| format!("the node has failed and stops: {reason}")));
        problems.extend(self.damage());
        let works = problems.is_empty();
        let groups = self.local.groups().map(|group| GroupBody {
            group: group.id().to_string(),
            leader: group.leader().map(|node| node.0),
            applied: group.applied(),
        });
        let consensus = self.local.replica().consensus();
        let reach = Reach::of(consensus, self.local.id().0, self.transport().is_some());
        let is_removed = self.is_removed();
        match is_removed {
            true => problems.push(REMOVED.to_owned()),
            false => problems.extend(reach.problems()),
        }
        if !self.is_ready() {
            let unfit = self.unfit_configuration.lock().clone();
            problems.push(unfit.unwrap_or_else(|| NOT_READY.to_owned()));
        }
        let serves = works && self.is_ready() && reach.serves() && !is_removed;
        if self.local.is_stopping() {
            problems.push(STOPPING.to_owned());
        }
        let (free_bytes, free_bytes_min) =
            space.map_or((0, 0), |space| (space.free_bytes, space.free_bytes_min));
        let is_low = space.is_some_and(|space| !space.is_enough());
        if is_low {
            problems.push(low(free_bytes, free_bytes_min).to_string());
        }
        problems.extend(self.local.clock().problems());
        let others_serve_better = is_low && self.peer_has_room.load(Ordering::Relaxed);
        HealthBody {
            ready: serves && !self.local.is_stopping() && !others_serve_better,
            writable: serves && reach.takes_messages() && !is_low,
            node_id: self.local.id().0,
            problems,
            groups: groups.collect(),
            disk: DiskBody { free_bytes, free_bytes_min },
        }
    }

    /// The problem of a node whose store is damaged, with the steps that replace it.
    pub(crate) fn damage(&self) -> Option<String> {
        let cause = self.local.store().damage()?;
        let remedy = match self.is_only_voter() {
            true => "stop it, and replace its data_dir: restore a backup into an empty one \
                     (`acquaint restore`)"
                .to_owned(),
            false => format!(
                "replace it: join a node with an empty data_dir (`acquaint cluster join`), and \
                 remove this one (`acquaint cluster remove {}`)",
                self.local.id()
            ),
        };
        Some(format!("the data of this node is damaged ({cause}); {remedy}"))
    }

    /// Whether the other nodes refuse this one.
    fn is_removed(&self) -> bool {
        let peers = self.transport().map(|transport| transport.peers()).unwrap_or_default();
        let refused = |peer: &PeerStatus| {
            let error = peer.last_error.as_ref();
            error.and_then(|error| error.refusal) == Some(RefusalCode::NotMember)
        };
        peers.iter().any(refused) && peers.iter().all(|peer| peer.connected.is_empty())
    }
}
