//! The admission of a new node with a one-time token.
//!
//! ```text
//! member: token issued, its key is in the registry
//! new node ── claim, proof of the key ──► any member ─► token used up, node id bound to certificate
//! new node ◄─ proof of the key ────────── member
//! ```
//!
//! The new node learns that it has reached the cluster that issued the token, and the cluster that
//! the caller is the node that was meant. [`wire::claim`](crate::wire::claim) has the messages.

use std::io;
use std::time::Duration;

use acquaint_tls::PeerTls;
use futures::future::BoxFuture;
use tokio::io::AsyncReadExt;
use tokio::net::TcpStream;
use tokio::time::timeout;

use crate::cluster_id::ClusterId;
use crate::node_id::NodeId;
use crate::options::TcpOptions;
use crate::wire::claim::{Claim, Proven, Role, read_verdict};
use crate::wire::handshake::HandshakeError;
use crate::wire::stream::{Connected, Side, secure};

/// The time limit of a claim. The cluster must commit it.
pub(crate) const CLAIM_TIMEOUT: Duration = Duration::from_secs(15);

/// The time limit for the connection of a claim.
const CONNECT_TIMEOUT: Duration = Duration::from_secs(3);

/// The first byte of the alert with which a TLS server answers anything else than TLS.
const TLS_ALERT: u8 = 21;

/// Decides about the claims of new nodes. A member implements it with its registry.
pub trait Admission: Send + Sync + 'static {
    /// The key of the token of this node, if the token is unused.
    fn key(&self, node: NodeId) -> Option<[u8; 32]>;

    /// Uses the token up, and binds the node id to the name in the certificate of the caller, if
    /// the connection has TLS. Of several claims with one token only one succeeds.
    fn admit(
        &self,
        node: NodeId,
        key: [u8; 32],
        name: Option<String>,
    ) -> BoxFuture<'static, Result<(), String>>;
}

/// The claim of a new node.
#[derive(Clone)]
pub struct AdmissionClaim {
    /// The cluster that issued the token.
    pub cluster: ClusterId,
    /// The id of the new node.
    pub node: NodeId,
    /// The key of the token.
    pub key: [u8; 32],
}

/// The reason for a failed claim.
#[derive(Debug, thiserror::Error)]
#[non_exhaustive]
pub enum ClaimError {
    /// The member cannot be reached, or is no node of the cluster.
    #[error("{0}")]
    Connection(String),
    /// The member refused the token.
    #[error("the admission token is unknown, has expired or has been used")]
    Refused,
    /// The other end does not know the token.
    #[error("the node at this address does not belong to the cluster that issued the token")]
    OtherCluster,
    /// The member has answered with TLS, and this node has no certificate.
    #[error(
        "the cluster needs TLS, and this node has no certificate for it: set \
         tls.certificate_file, tls.key_file and tls.ca_file, and restart this node"
    )]
    NeedsTls,
    /// This node has a certificate, and the member did not answer with TLS.
    #[error("the member ended the TLS handshake: either all nodes use TLS (tls.ca_file), or none")]
    NoTls,
    /// No answer came in time.
    #[error("no answer within {0:?}")]
    TimedOut(Duration),
}

impl From<HandshakeError> for ClaimError {
    fn from(error: HandshakeError) -> Self {
        Self::Connection(error.to_string())
    }
}

impl AdmissionClaim {
    /// Presents the claim to the member at this address (`host:port`).
    ///
    /// # Errors
    /// The member cannot be reached, refuses the token, or does not know it.
    pub async fn present(&self, address: &str, tls: Option<&PeerTls>) -> Result<(), ClaimError> {
        let outcome = timeout(CLAIM_TIMEOUT, self.exchange(address, tls)).await;
        outcome.unwrap_or(Err(ClaimError::TimedOut(CLAIM_TIMEOUT)))
    }

    async fn connect(&self, address: &str, tls: Option<&PeerTls>) -> io::Result<Connected> {
        let socket = TcpStream::connect(address).await?;
        let mut options = TcpOptions::new(socket.local_addr()?, self.cluster, self.node);
        options.tls = tls.cloned();
        secure(socket, Side::Dialled, &options).await
    }

    async fn exchange(&self, address: &str, tls: Option<&PeerTls>) -> Result<(), ClaimError> {
        let connected = timeout(CONNECT_TIMEOUT, self.connect(address, tls)).await;
        let connected = connected.map_err(|_| ClaimError::TimedOut(CONNECT_TIMEOUT))?;
        let Connected { mut stream, channel, .. } =
            connected.map_err(|error| match error.kind() {
                io::ErrorKind::UnexpectedEof | io::ErrorKind::ConnectionReset if tls.is_some() => {
                    ClaimError::NoTls
                }
                _ => HandshakeError::Io(error).into(),
            })?;
        let proven = Proven { cluster: self.cluster, node: self.node, channel: &channel };
        let proof = proven.prove(&self.key, Role::NewNode);
        Claim { cluster: self.cluster, node: self.node, proof }.write(&mut stream).await?;
        let first = [stream.read_u8().await.map_err(HandshakeError::Io)?];
        if tls.is_none() && first == [TLS_ALERT] {
            return Err(ClaimError::NeedsTls);
        }
        match read_verdict(&mut first.as_slice().chain(stream)).await? {
            None => Err(ClaimError::Refused),
            Some(proof) if proven.is_proven(&self.key, Role::Member, &proof) => Ok(()),
            Some(_) => Err(ClaimError::OtherCluster),
        }
    }
}
