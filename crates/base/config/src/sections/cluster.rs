//! The configuration of a node in a cluster.

use std::net::SocketAddr;

use serde::{Deserialize, Serialize};

use crate::address::listen_address;
use crate::bounds::between;

/// The longest name of a zone, as of a label in Kubernetes.
const ZONE_BYTES_MAX: usize = 63;

/// The cluster settings of a node. Without `peer_listen` it is a single node.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
#[serde(default, deny_unknown_fields)]
pub struct ClusterConfig {
    /// The address or host name for other nodes, as `host:port`. Empty for a single node.
    pub peer_listen: String,
    /// The same address as other nodes see it, as `host:port`. By default `peer_listen`.
    pub peer_address: String,
    /// The URL of the HTTP API as others see it. By default it is derived from `listen`.
    pub http_address: String,
    /// The name of the nodes that can fail together. Without one, the node is a zone of its own.
    pub zone: String,
    /// The room for groups under a layout. 0 is the size of the file system.
    #[serde(deserialize_with = "between::<_, u64, 0, 1_125_899_906_842_624>")]
    pub capacity_bytes: u64,
    /// Whether the node joins with every group, and never gets a vote.
    pub read_replica: bool,
    /// The certificate for connections with other nodes, if it is not that of `[tls]`.
    pub certificate_file: String,
    /// The private key of this certificate.
    pub key_file: String,
    /// The interval of heartbeats.
    #[serde(deserialize_with = "between::<_, u64, 10, 10_000>")]
    pub heartbeat_ms: u64,
    /// The minimum election timeout. The lease of a leader lasts for twice this time. If its node
    /// still answers probes, followers then wait for one to two times this time.
    #[serde(deserialize_with = "between::<_, u64, 100, 100_000>")]
    pub election_ms_min: u64,
    /// The maximum rate of a snapshot transfer, in bytes per second.
    #[serde(deserialize_with = "between::<_, u64, 1_048_576, 1_099_511_627_776>")]
    pub snapshot_bytes_per_second_max: u64,
    /// The interval between two comparisons of the replicas. 0 disables them.
    #[serde(deserialize_with = "between::<_, u64, 0, 31_536_000>")]
    pub compare_interval_s: u64,
    /// The version of commands that the node announces in place of its own, so that a test can have
    /// nodes of several versions.
    #[serde(skip)]
    pub commands: Option<u16>,
}

impl Default for ClusterConfig {
    fn default() -> Self {
        Self {
            peer_listen: String::new(),
            peer_address: String::new(),
            http_address: String::new(),
            zone: String::new(),
            capacity_bytes: 0,
            read_replica: false,
            certificate_file: String::new(),
            key_file: String::new(),
            heartbeat_ms: 250,
            election_ms_min: 1_000,
            snapshot_bytes_per_second_max: 64 << 20,
            compare_interval_s: 3_600,
            commands: None,
        }
    }
}

impl ClusterConfig {
    /// Whether this is a single node without a cluster.
    pub fn is_alone(&self) -> bool {
        self.peer_listen.is_empty()
    }

    /// The listen address for other nodes, if there are any.
    pub fn peer_listen(&self) -> Option<SocketAddr> {
        self.peer_listen.parse().ok()
    }

    /// Sets the default addresses, resolves `peer_listen`, and checks the configured ones.
    pub fn complete(
        &mut self,
        listen: SocketAddr,
        scheme: &str,
    ) -> Result<(), (&'static str, String)> {
        if self.election_ms_min < self.heartbeat_ms.saturating_mul(4) {
            return Err((
                "cluster.election_ms_min",
                format!(
                    "{} is too short for a heartbeat interval of {} ms, because a late heartbeat would cause an election: set at least {}",
                    self.election_ms_min,
                    self.heartbeat_ms,
                    self.heartbeat_ms.saturating_mul(4)
                ),
            ));
        }
        let is_plain = |byte: u8| byte.is_ascii_alphanumeric() || b"-_.".contains(&byte);
        if self.zone.len() > ZONE_BYTES_MAX || !self.zone.bytes().all(is_plain) {
            let expected = format!("at most {ZONE_BYTES_MAX} letters, digits, `-`, `_` and `.`");
            return Err(("cluster.zone", format!("invalid name: expected {expected}")));
        }
        if self.is_alone() && self.read_replica {
            let message = "a read replica joins a cluster: set cluster.peer_listen";
            return Err(("cluster.read_replica", message.to_owned()));
        }
        if self.is_alone() {
            return Ok(());
        }
        let peer_listen = listen_address(&self.peer_listen)
            .map_err(|message| ("cluster.peer_listen", message))?;
        // Other nodes use the name, too, so that its address can change.
        let named = std::mem::replace(&mut self.peer_listen, peer_listen.to_string());
        for (key, given, seen, made) in [
            ("cluster.peer_address", &mut self.peer_address, peer_listen, named),
            (
                "cluster.http_address",
                &mut self.http_address,
                listen,
                format!("{scheme}://{listen}"),
            ),
        ] {
            if !given.is_empty() {
                continue;
            }
            if seen.ip().is_unspecified() || seen.port() == 0 {
                return Err((key, format!("must be set, because other nodes cannot reach {seen}")));
            }
            *given = made;
        }
        Ok(())
    }
}
