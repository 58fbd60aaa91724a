//! The proofs by which the nodes of a cluster recognize each other, as rows of the registry.
//!
//! ```text
//! admitted ─► token, unused ── claim ─► certificate name ─► removed with the node
//! first node ─────────────────────────────────┘
//! ```
//!
//! - A token is used once. Of several claims with it, the first one in the log succeeds.
//! - A node keeps the name of its certificate, and two nodes never have the same.

use acquaint_consensus::NodeId;
use acquaint_storage::command::RegistryOutcome;
use acquaint_storage::row::{PeerProofRow, SettingRow};
use acquaint_storage::{Batch, Error, Key, Read};

use super::members::members;
use super::registry::refused;

fn key(node: u64) -> Key {
    Key::Setting { name: PeerProofRow::setting(node) }
}

/// The proof of a node. `None` if it never had to prove itself.
pub fn proof_of(node: NodeId, rows: &impl Read) -> Result<Option<PeerProofRow>, Error> {
    Ok(match rows.get(&key(node.0))? {
        Some(SettingRow::PeerProof(proof)) => Some(proof),
        _ => None,
    })
}

pub(super) fn issue_token(
    admitted: &RegistryOutcome,
    token: [u8; 32],
    expires_ms: i64,
    batch: &mut Batch<'_>,
) {
    if let RegistryOutcome::Admitted { node } = admitted {
        let proof = PeerProofRow::Token { key: token, expires_ms };
        batch.put(&key(*node), &SettingRow::PeerProof(proof));
    }
}

pub(super) fn bind(
    node: u64,
    name: String,
    token: Option<[u8; 32]>,
    batch: &mut Batch<'_>,
) -> Result<RegistryOutcome, Error> {
    let members = members(batch)?;
    if !members.iter().any(|(member, _)| member.0 == node) {
        return Ok(RegistryOutcome::UnknownNode);
    }
    match (proof_of(NodeId(node), batch)?, token) {
        (Some(PeerProofRow::Token { key, .. }), Some(token)) if key == token => {}
        (_, Some(_)) => return Ok(refused("the admission token has been used")),
        (Some(PeerProofRow::Token { .. }), None) => {
            return Ok(refused(format!("node {node} has not used its admission token yet")));
        }
        (Some(PeerProofRow::Certificate(known)), None) if known == name => {
            return Ok(RegistryOutcome::Done);
        }
        (Some(PeerProofRow::Certificate(known)), None) if !known.is_empty() => {
            return Ok(refused(format!(
                "node {node} has the name `{known}` in its certificate, not `{name}`"
            )));
        }
        (Some(PeerProofRow::Certificate(_)) | None, None) => {}
    }
    for (other, _) in members.into_iter().filter(|(other, _)| other.0 != node) {
        let named = PeerProofRow::Certificate(name.clone());
        if !name.is_empty() && proof_of(other, batch)? == Some(named) {
            return Ok(refused(format!(
                "the certificate `{name}` belongs to node {other}: issue one with another name, or \
                 remove that node first, if it is gone"
            )));
        }
    }
    batch.put(&key(node), &SettingRow::PeerProof(PeerProofRow::Certificate(name)));
    Ok(RegistryOutcome::Done)
}

pub(super) fn remove(node: u64, batch: &mut Batch<'_>) {
    batch.delete(&key(node));
}
