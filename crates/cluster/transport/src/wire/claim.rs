//! The message with which a new node claims its admission, and the reply of the member.
//!
//! ```text
//! new node ── claim: cluster, node id, proof ──► member
//! new node ◄─ proof │ refusal ────────────────── member
//! ```
//!
//! - Both sides prove that they know the key of the admission token, without sending it. A proof is
//!   an HMAC over the role, the cluster, the node id and the connection, so it is worthless on any
//!   other connection and in the other direction.
//! - A refusal has no reason: a stranger does not learn which node ids or tokens exist.

use hmac::{Hmac, KeyInit, Mac};
use sha2::Sha256;
use tokio::io::{AsyncRead, AsyncWrite};

use crate::cluster_id::ClusterId;
use crate::node_id::NodeId;
use crate::wire::handshake::{HandshakeError, read, write};

pub(crate) const CLAIM: [u8; 8] = *b"acqclaim";
const VERDICT: [u8; 8] = *b"acqadmit";

/// The role of the side that makes a proof.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(crate) enum Role {
    NewNode,
    Member,
}

/// The claim of a new node.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(crate) struct Claim {
    pub(crate) cluster: ClusterId,
    pub(crate) node: NodeId,
    pub(crate) proof: [u8; 32],
}

/// The content of both proofs.
#[derive(Clone, Copy)]
pub(crate) struct Proven<'a> {
    pub(crate) cluster: ClusterId,
    pub(crate) node: NodeId,
    pub(crate) channel: &'a [u8; 32],
}

impl Proven<'_> {
    pub(crate) fn prove(self, key: &[u8; 32], role: Role) -> [u8; 32] {
        self.mac(key, role).finalize().into_bytes().into()
    }

    /// Compares in constant time.
    pub(crate) fn is_proven(self, key: &[u8; 32], role: Role, proof: &[u8; 32]) -> bool {
        self.mac(key, role).verify_slice(proof).is_ok()
    }

    fn mac(self, key: &[u8; 32], role: Role) -> Hmac<Sha256> {
        let mut mac = Hmac::new_from_slice(key).expect("HMAC takes keys of any length");
        mac.update(match role {
            Role::NewNode => b"acquaint admission: new node",
            Role::Member => b"acquaint admission: member..",
        });
        mac.update(&self.cluster.0);
        mac.update(&self.node.0.to_be_bytes());
        mac.update(self.channel);
        mac
    }
}

impl Claim {
    pub(crate) async fn write(
        &self,
        stream: &mut (impl AsyncWrite + Unpin),
    ) -> Result<(), HandshakeError> {
        let node = self.node.0.to_be_bytes();
        let body = [&self.cluster.0[..], &node, &self.proof].concat();
        write(stream, CLAIM, &body).await
    }

    pub(crate) fn parse(body: &[u8]) -> Result<Self, HandshakeError> {
        let damaged = |_| HandshakeError::Damaged;
        let (cluster, rest) = body.split_at_checked(16).ok_or(HandshakeError::Damaged)?;
        let (node, proof) = rest.split_at_checked(8).ok_or(HandshakeError::Damaged)?;
        let node = u64::from_be_bytes(node.try_into().map_err(damaged)?);
        Ok(Self {
            cluster: ClusterId(cluster.try_into().map_err(damaged)?),
            node: NodeId(node),
            proof: proof.try_into().map_err(damaged)?,
        })
    }
}

/// Writes the proof of the member, or a refusal.
pub(crate) async fn write_verdict(
    stream: &mut (impl AsyncWrite + Unpin),
    proof: Option<&[u8; 32]>,
) -> Result<(), HandshakeError> {
    write(stream, VERDICT, proof.map_or(&[], <[u8; 32]>::as_slice)).await
}

/// Reads the proof of the member. `None` is a refusal.
pub(crate) async fn read_verdict(
    stream: &mut (impl AsyncRead + Unpin),
) -> Result<Option<[u8; 32]>, HandshakeError> {
    let body = read(stream, VERDICT).await?;
    if body.is_empty() {
        return Ok(None);
    }
    body.try_into().map(Some).map_err(|_| HandshakeError::Damaged)
}

#[cfg(test)]
mod tests {
    #![allow(clippy::unwrap_used)]

    use futures::FutureExt;

    use super::*;

    const KEY: [u8; 32] = [7; 32];

    fn proven(node: u64, channel: &[u8; 32]) -> Proven<'_> {
        Proven { cluster: ClusterId([1; 16]), node: NodeId(node), channel }
    }

    #[test]
    fn a_proof_is_worthless_elsewhere() {
        let proof = proven(2, &[3; 32]).prove(&KEY, Role::NewNode);
        let holds = |key, proven: Proven<'_>, role| proven.is_proven(key, role, &proof);
        assert!(holds(&KEY, proven(2, &[3; 32]), Role::NewNode));
        assert!(!holds(&KEY, proven(2, &[3; 32]), Role::Member), "in the other direction");
        assert!(!holds(&KEY, proven(2, &[4; 32]), Role::NewNode), "on another connection");
        assert!(!holds(&KEY, proven(9, &[3; 32]), Role::NewNode), "for another node");
        assert!(!holds(&[8; 32], proven(2, &[3; 32]), Role::NewNode), "with another key");
    }

    #[test]
    fn messages_are_read_as_written() {
        let claim = Claim { cluster: ClusterId([1; 16]), node: NodeId(2), proof: [3; 32] };
        let mut bytes = Vec::new();
        claim.write(&mut bytes).now_or_never().unwrap().unwrap();
        let body = read(&mut &bytes[..], CLAIM).now_or_never().unwrap().unwrap();
        assert_eq!(Claim::parse(&body).unwrap(), claim);
        assert!(Claim::parse(&body[1..]).is_err());
        for verdict in [None, Some([9; 32])] {
            let mut bytes = Vec::new();
            write_verdict(&mut bytes, verdict.as_ref()).now_or_never().unwrap().unwrap();
            assert_eq!(read_verdict(&mut &bytes[..]).now_or_never().unwrap().unwrap(), verdict);
        }
    }
}
