//! Options of the TCP transport. Every limit has its unit last in its name.

use std::io;
use std::net::SocketAddr;
use std::time::Duration;

use acquaint_tls::PeerTls;

use crate::cluster_id::ClusterId;
use crate::node_id::NodeId;
use crate::wire::frame::HEADER_BYTES;
use crate::wire::handshake::TEXT_BYTES_MAX;

/// The overhead that each request adds to its payload in byte limits.
pub(crate) const REQUEST_BYTES: u64 = 256;

/// Identity, addresses and limits of a node's transport.
#[derive(Clone, Debug)]
pub struct TcpOptions {
    /// The address to listen on. Port 0 selects any free port.
    pub listen: SocketAddr,
    /// The cluster of this node. Nodes of other clusters are refused.
    pub cluster: ClusterId,
    /// The id of this node. A caller with the same id is refused.
    pub node: NodeId,
    /// The address (`host:port`) that this node reports to its peers, for operators. It is not used
    /// for dialling.
    pub advertise: String,
    /// The version of this program, reported to peers and shown in the cluster status.
    pub program: String,
    /// Mutual TLS with the other nodes. `None`: connections are neither encrypted nor
    /// authenticated.
    pub tls: Option<PeerTls>,
    /// The largest request and the largest answer.
    pub frame_bytes_max: u32,
    /// Bytes of queued and unanswered requests to one peer on one lane, at most.
    pub lane_bytes_max: u64,
    /// Requests of one connection that are handled at the same time. Beyond this, reading is
    /// paused.
    pub unanswered_requests_max: usize,
    /// Bytes of requests of one connection that are handled at the same time, likewise.
    pub unanswered_bytes_max: u64,
    /// Incoming connections, at most.
    pub connections_max: usize,
    /// The time limit for name lookup, connection and handshake together.
    pub dial_timeout: Duration,
    /// The longest silence of a peer that owes an answer, and the longest time that a caller may
    /// leave answers unread. The connection is closed after that.
    pub silence_max: Duration,
    /// The pause before the second attempt to connect.
    pub redial_wait_min: Duration,
    /// The longest pause between two attempts.
    pub redial_wait_max: Duration,
}

impl TcpOptions {
    /// Options with defaults for everything but the identity of the node.
    #[must_use]
    pub fn new(listen: SocketAddr, cluster: ClusterId, node: NodeId) -> TcpOptions {
        TcpOptions {
            listen,
            cluster,
            node,
            advertise: String::new(),
            program: env!("CARGO_PKG_VERSION").to_string(),
            tls: None,
            frame_bytes_max: 40 << 20,
            lane_bytes_max: 64 << 20,
            unanswered_requests_max: 1_024,
            unanswered_bytes_max: 64 << 20,
            connections_max: 256,
            dial_timeout: Duration::from_secs(2),
            silence_max: Duration::from_secs(5),
            redial_wait_min: Duration::from_millis(50),
            redial_wait_max: Duration::from_secs(2),
        }
    }

    /// The longest time without a frame that this node asks of a peer that owes it an answer.
    pub(crate) fn alive_interval(&self) -> Duration {
        self.silence_max / 4
    }

    pub(crate) fn check(&self) -> io::Result<()> {
        let invalid = |reason: String| Err(io::Error::new(io::ErrorKind::InvalidInput, reason));
        for text in [&self.advertise, &self.program] {
            if text.len() > TEXT_BYTES_MAX {
                return invalid(format!(
                    "{text:?} exceeds the limit of {TEXT_BYTES_MAX} bytes for texts in a handshake"
                ));
            }
        }
        if self.frame_bytes_max > u32::MAX - HEADER_BYTES as u32 {
            return invalid(format!("frame_bytes_max is too large: {}", self.frame_bytes_max));
        }
        if self.unanswered_requests_max == 0 || self.connections_max == 0 {
            return invalid(
                "unanswered_requests_max and connections_max must be positive".to_string(),
            );
        }
        if self.silence_max < Duration::from_millis(40) {
            return invalid(format!(
                "silence_max must be at least 40 ms, not {:?}",
                self.silence_max
            ));
        }
        Ok(())
    }
}
