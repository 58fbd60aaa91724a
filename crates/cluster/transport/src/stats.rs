//! Counters of the transport, and the status of each peer.

use std::sync::atomic::{AtomicU64, Ordering};
use std::time::Duration;

use crate::node_id::NodeId;
use crate::transport::Lane;
use crate::wire::handshake::RefusalCode;

/// Counters of one lane, summed over all peers and both directions.
#[derive(Debug, Default)]
pub struct LaneStats {
    pub(crate) frames_sent: Counter,
    pub(crate) frames_received: Counter,
    pub(crate) bytes_sent: Counter,
    pub(crate) bytes_received: Counter,
    pub(crate) writes: Counter,
    pub(crate) connects: Counter,
    pub(crate) accepts: Counter,
    pub(crate) dials_failed: Counter,
    pub(crate) dials_refused: Counter,
    pub(crate) full: Counter,
}

impl LaneStats {
    /// Frames sent: requests, answers, and `Alive` frames.
    pub fn frames_sent(&self) -> u64 {
        self.frames_sent.get()
    }

    /// Frames received.
    pub fn frames_received(&self) -> u64 {
        self.frames_received.get()
    }

    /// Bytes sent, headers included.
    pub fn bytes_sent(&self) -> u64 {
        self.bytes_sent.get()
    }

    /// Bytes received.
    pub fn bytes_received(&self) -> u64 {
        self.bytes_received.get()
    }

    /// System calls for writing. Several frames share one call.
    pub fn writes(&self) -> u64 {
        self.writes.get()
    }

    /// Connections opened to peers.
    pub fn connects(&self) -> u64 {
        self.connects.get()
    }

    /// Connections accepted from peers.
    pub fn accepts(&self) -> u64 {
        self.accepts.get()
    }

    /// Failed attempts to connect, including refused ones.
    pub fn dials_failed(&self) -> u64 {
        self.dials_failed.get()
    }

    /// Attempts to connect that the peer refused.
    pub fn dials_refused(&self) -> u64 {
        self.dials_refused.get()
    }

    /// Requests refused because the queue of the lane was full.
    pub fn full(&self) -> u64 {
        self.full.get()
    }

    /// Counts a write. A write of zero bytes was only a flush.
    pub(crate) fn wrote(&self, bytes: usize) {
        self.writes.add(u64::from(bytes > 0));
        self.bytes_sent.add(bytes as u64);
    }
}

/// A counter.
#[derive(Debug, Default)]
pub(crate) struct Counter(AtomicU64);

impl Counter {
    pub(crate) fn add(&self, count: u64) {
        self.0.fetch_add(count, Ordering::Relaxed);
    }

    pub(crate) fn get(&self) -> u64 {
        self.0.load(Ordering::Relaxed)
    }
}

/// The status of a peer, as this node sees it.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct PeerStatus {
    /// The id of the peer.
    pub node: NodeId,
    /// The address that is dialled. `None` for a caller that is not in the address book.
    pub address: Option<String>,
    /// The address that the peer reports for itself, if it has called.
    pub advertised: Option<String>,
    /// The version of the peer's program, known after the first handshake.
    pub program: Option<String>,
    /// Lanes on which this node is connected to the peer.
    pub connected: Vec<Lane>,
    /// Lanes on which the peer is connected to this node.
    pub calling: Vec<Lane>,
    /// Bytes of queued and unanswered requests to the peer, over all lanes.
    pub waiting_bytes: u64,
    /// The most recent error among the lanes that are not connected.
    pub last_error: Option<PeerError>,
    /// The moving average of the response time on the control lane, including the peer's work.
    pub round_trip: Option<Duration>,
}

impl PeerStatus {
    /// The status of a node of which only the id is known.
    pub(crate) fn new(node: NodeId) -> PeerStatus {
        PeerStatus {
            node,
            address: None,
            advertised: None,
            program: None,
            connected: Vec::new(),
            calling: Vec::new(),
            waiting_bytes: 0,
            last_error: None,
            round_trip: None,
        }
    }
}

/// The reason why a lane to a peer is not connected.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct PeerError {
    /// The lane.
    pub lane: Lane,
    /// The reason as text.
    pub reason: String,
    /// The refusal code, if the peer refused the connection.
    pub refusal: Option<RefusalCode>,
    /// The time since the first failure with this reason.
    pub since: Duration,
}
