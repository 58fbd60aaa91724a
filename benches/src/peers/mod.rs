//! Peers: other stores with the same work, on the same machine and in the same run.
//!
//! - A peer is a child process on free loopback ports, with data and log in a temporary directory.
//!   Dropping it removes both. Services of the system are not used.
//! - Each peer is configured for speed at the compared durability. The settings are constants, and
//!   reports print them.
//! - A session is one connection with one request at a time. The caller generates the load.
//! - Nothing here panics: [`PeerError::Missing`] means that the program is not installed.

pub mod etcd;
pub mod postgres;
mod process;
pub mod redis;
mod rocks;

pub use etcd::{Etcd, EtcdSession};
pub use postgres::{PeerProfile, Postgres, PostgresSearch, PostgresSession, Written};
pub use redis::{Redis, RedisSession};
pub use rocks::{RocksFloor, synced_writes};

/// An interaction in the form that every peer accepts.
#[derive(Clone, Debug, Default, PartialEq, Eq)]
pub struct PeerMessage {
    /// The unique id. A repeated message is not counted again.
    pub message_id: String,
    /// Pairs of namespace and value, which belong to one person.
    pub identifiers: Vec<(String, String)>,
    /// Milliseconds since 1970.
    pub time_millis: i64,
    /// `web`, `email`, …
    pub channel: String,
    /// `identify`, `track`, `page`, …
    pub kind: String,
    /// `Order Completed`, …; empty for messages that are not events.
    pub event: String,
    /// A JSON object, or empty.
    pub traits: String,
    /// A JSON object, or empty.
    pub properties: String,
}

/// The reason why a peer cannot be measured.
#[derive(Debug, thiserror::Error)]
pub enum PeerError {
    /// The program is not installed.
    #[error("{program} is not installed: run `sh deploy/install-tools.sh bench`")]
    Missing {
        /// The name of the program.
        program: &'static str,
    },
    /// The peer is installed and does not work.
    #[error("{peer}: cannot {action}: {reason}")]
    Failed {
        /// The name of the peer.
        peer: &'static str,
        /// The attempted action.
        action: &'static str,
        /// The error of the peer or of the system.
        reason: String,
    },
}

impl PeerError {
    /// A constructor for `map_err`.
    fn failed<E: std::fmt::Display>(
        peer: &'static str,
        action: &'static str,
    ) -> impl Fn(E) -> Self {
        move |reason| Self::Failed { peer, action, reason: reason.to_string() }
    }
}
