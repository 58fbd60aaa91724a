//! The addresses of the peers, and a link to each of them per lane.
//!
//! - The control lane of every known peer is connected at once, so that the status of a new node
//!   shows which peers it reaches. The other lanes are connected on first use.

use std::collections::BTreeMap;
use std::sync::Arc;

use parking_lot::Mutex;
use tokio::runtime::Handle;
use tokio_util::sync::CancellationToken;
use tokio_util::task::TaskTracker;

use crate::cancellation::Cancellation;
use crate::node_id::NodeId;
use crate::options::TcpOptions;
use crate::outgoing::dial;
use crate::outgoing::link::Link;
use crate::peer_names::PeerNames;
use crate::stats::{LaneStats, PeerStatus};
use crate::transport::{CallError, Lane};

pub(crate) struct AddressBook {
    pub(crate) options: Arc<TcpOptions>,
    pub(crate) names: PeerNames,
    pub(crate) stats: Arc<[LaneStats; 4]>,
    pub(crate) shutdown: CancellationToken,
    pub(crate) tasks: TaskTracker,
    pub(crate) runtime: Handle,
    pub(crate) entries: Mutex<Entries>,
}

#[derive(Default)]
pub(crate) struct Entries {
    peers: BTreeMap<NodeId, Peer>,
    closed: bool,
}

struct Peer {
    address: String,
    /// The links by lane, created on first use.
    links: [Option<Arc<Link>>; 4],
}

impl AddressBook {
    /// Replaces all addresses. Peers that are missing or have a new address are disconnected.
    pub(crate) fn set(&self, addresses: BTreeMap<NodeId, String>) {
        let mut entries = self.entries.lock();
        if entries.closed {
            return;
        }
        let mut before = std::mem::take(&mut entries.peers);
        for (node, address) in addresses {
            if node == self.options.node {
                continue;
            }
            let peer = match before.remove(&node) {
                Some(peer) if peer.address == address => peer,
                moved => {
                    if let Some(moved) = moved {
                        moved.disconnect("the peer's address has changed");
                    }
                    let links = Default::default();
                    let mut peer = Peer { address, links };
                    self.link_to(&mut peer, node, Lane::Control);
                    peer
                }
            };
            entries.peers.insert(node, peer);
        }
        before
            .values()
            .for_each(|peer| peer.disconnect("the peer was removed from the address book"));
    }

    /// Removes a peer and disconnects it.
    pub(crate) fn forget(&self, node: NodeId) {
        if let Some(peer) = self.entries.lock().peers.remove(&node) {
            peer.disconnect("the peer was removed from the cluster");
        }
    }

    /// Reports a sign of life of a peer, so that pending reconnects are tried at once.
    pub(crate) fn reachable(&self, node: NodeId) {
        let entries = self.entries.lock();
        let links = entries.peers.get(&node).into_iter();
        for link in links.flat_map(|peer| peer.links.iter().flatten()) {
            link.reachable.notify_waiters();
        }
    }

    /// The link to a peer on a lane, created if necessary.
    pub(crate) fn link(&self, to: NodeId, lane: Lane) -> Result<Arc<Link>, CallError> {
        let unreachable = |reason: &str| CallError::Unreachable { to, reason: reason.to_string() };
        if to == self.options.node {
            return Err(unreachable("it is the local node"));
        }
        let mut entries = self.entries.lock();
        if entries.closed {
            return Err(unreachable("this node has shut down"));
        }
        match entries.peers.get_mut(&to) {
            Some(peer) => Ok(self.link_to(peer, to, lane)),
            None => Err(unreachable("its address is unknown")),
        }
    }

    fn link_to(&self, peer: &mut Peer, node: NodeId, lane: Lane) -> Arc<Link> {
        let link = peer.links[lane as usize].get_or_insert_with(|| {
            let link = Link::new(
                (node, lane),
                peer.address.clone(),
                self.options.lane_bytes_max,
                Cancellation::new(&self.shutdown),
                self.stats.clone(),
            );
            let connected =
                dial::keep_connected(link.clone(), self.options.clone(), self.names.clone());
            self.tasks.spawn_on(connected, &self.runtime);
            link
        });
        link.clone()
    }

    /// The status of every peer in the address book.
    pub(crate) fn statuses(&self) -> BTreeMap<NodeId, PeerStatus> {
        let entries = self.entries.lock();
        let statuses = entries.peers.iter();
        statuses.map(|(node, peer)| (*node, peer.status(*node))).collect()
    }

    /// Refuses new links. Existing links end with the transport.
    pub(crate) fn close(&self) {
        self.entries.lock().closed = true;
    }
}

impl Peer {
    fn disconnect(&self, reason: &'static str) {
        for link in self.links.iter().flatten() {
            link.stop.stop(reason);
        }
    }

    fn status(&self, node: NodeId) -> PeerStatus {
        let links = || self.links.iter().flatten();
        let connected = links().filter(|link| link.is_connected());
        PeerStatus {
            address: Some(self.address.clone()),
            program: links().find_map(|link| link.program()),
            connected: connected.map(|link| link.lane).collect(),
            waiting_bytes: links().map(|link| link.bytes()).sum(),
            // The most recent error.
            last_error: links().filter_map(|link| link.error()).min_by_key(|error| error.since),
            round_trip: links()
                .find(|link| link.lane == Lane::Control)
                .and_then(|link| link.round_trip()),
            ..PeerStatus::new(node)
        }
    }
}
