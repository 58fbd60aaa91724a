//! The health of a node: whether it can serve requests, and the reasons if it cannot.

use std::time::Duration;

use acquaint_api::profiles::{DiskBody, GroupBody, HealthBody};
use acquaint_consensus::runtime::Instant as _;
use acquaint_replica::{low, stalled_disk};
use acquaint_transport::{PeerStatus, RefusalCode};

use crate::Node;

/// The problem of a node that is still starting.
const NOT_READY: &str =
    "the node is starting: it waits for a majority of the nodes, and catches up";
/// The problem of a node that is about to stop.
const STOPPING: &str = "the node is about to stop: send requests to another one";

/// The problem of a node that the others refuse.
const REMOVED: &str = "this node was removed from the cluster: stop it; it can join again \
                       with an empty data_dir";
/// The age of the last read index at which a node counts as separated from the majority. It is
/// longer than an election and the failed attempt before it.
const SEPARATED_AFTER: Duration = Duration::from_secs(15);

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
        let works = problems.is_empty();
        let mut groups = Vec::new();
        let mut led = true;
        for group in self.local.replica().consensus().groups() {
            let status = group.status();
            led &= status.leader.is_some();
            if status.leader.is_none() {
                problems.push(format!("{} has no leader", status.group));
            }
            groups.push(GroupBody {
                group: status.group.to_string(),
                leader: status.leader.map(|node| node.0),
                applied: group.applied(),
            });
        }
        if !self.is_ready() {
            problems.push(NOT_READY.to_owned());
        }
        let separation = self.separation();
        let serves = works && led && self.is_ready() && separation.is_none();
        problems.extend(separation);
        if self.local.is_stopping() {
            problems.push(STOPPING.to_owned());
        }
        let (free_bytes, free_bytes_min) =
            space.map_or((0, 0), |space| (space.free_bytes, space.free_bytes_min));
        let is_low = space.is_some_and(|space| !space.is_enough());
        if is_low {
            problems.push(low(free_bytes, free_bytes_min).to_string());
        }
        HealthBody {
            ready: serves && !self.local.is_stopping(),
            writable: serves && !is_low,
            node_id: self.local.id().0,
            problems,
            groups,
            disk: DiskBody { free_bytes, free_bytes_min },
        }
    }

    /// The reason why this node is separated from the majority, if it is.
    fn separation(&self) -> Option<String> {
        let transport = self.transport()?;
        let peers = transport.peers();
        let refused = |peer: &PeerStatus| {
            let error = peer.last_error.as_ref();
            error.and_then(|error| error.refusal) == Some(RefusalCode::NotMember)
        };
        if peers.iter().any(refused) && peers.iter().all(|peer| peer.connected.is_empty()) {
            return Some(REMOVED.to_owned());
        }
        let reached = self.local.replica().consensus().last_read_point()?;
        let age = reached.began.elapsed();
        (age > SEPARATED_AFTER).then(|| {
            format!(
                "no read index for {} s: a majority of the nodes is down or unreachable; local reads \
                 continue with increasingly stale data",
                age.as_secs()
            )
        })
    }
}
