//! Requests between the nodes of a cluster: the [`Transport`] trait and its TCP implementation.
//!
//! ```text
//!  call ─► outgoing: queue of (peer, lane) ══ one connection ══► incoming: handler ─► answer
//!                    dials, reconnects                           accepts, limits
//! ```
//!
//! - A request is bytes, and so is its answer. Their meaning belongs to the caller: this crate
//!   depends on no other crate of the workspace.
//! - [`TcpTransport`] connects the nodes of a real cluster. A simulation implements [`Transport`]
//!   itself and carries the same bytes.
//! - With TLS, every peer proves by its certificate that it is the node that it claims to be.
//!   [`AdmissionClaim`] admits a new one.
//! - `wire` holds what two versions of the program must agree on: frames and the handshake.

mod admission;
mod cancellation;
mod cluster_id;
mod incoming;
mod node_id;
mod options;
mod outgoing;
mod peer_names;
mod stats;
mod tcp_transport;
mod transport;
mod wire;

pub use crate::admission::{Admission, AdmissionClaim, ClaimError};
pub use crate::cluster_id::ClusterId;
pub use crate::node_id::NodeId;
pub use crate::options::TcpOptions;
pub use crate::stats::{LaneStats, PeerError, PeerStatus};
pub use crate::tcp_transport::TcpTransport;
pub use crate::transport::{Alone, CallError, Handler, Lane, Transport};
pub use crate::wire::handshake::RefusalCode;
