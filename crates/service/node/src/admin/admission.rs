//! One-time tokens that admit new nodes.
//!
//! ```text
//! administrator ── admit ──► member: node id, token ─► registry: key of the token
//! administrator ── join ───► new node ── claim ──► member ─► registry: certificate of the node
//! ```
//!
//! - The registry has the digest of a token, and a claim proves the knowledge of the digest without
//!   sending it.
//! - Until its claim, connections in the name of the new node are refused.

use std::collections::BTreeMap;
use std::sync::{Arc, Weak};

use acquaint_access::now;
use acquaint_api::cluster::AdmissionBody;
use acquaint_config::Config;
use acquaint_consensus::NodeId;
use acquaint_error::Error;
use acquaint_replica::members::{FIRST_NODE, members, too_old};
use acquaint_replica::proof_of;
use acquaint_replica::proposals::accepted;
use acquaint_storage::command::{COMMANDS, RegistryCommand, RegistryOutcome};
use acquaint_storage::row::{MemberRow, NodeRow, PeerProofRow};
use acquaint_storage::{KeyDigest, SlotMap};
use acquaint_transport::{Admission, AdmissionClaim, ClaimError, ClusterId};
use data_encoding::HEXLOWER;
use futures::FutureExt;
use futures::future::BoxFuture;
use rand::RngExt;

use crate::{Node, StartupError};

/// The time in which a new node must use its token.
const TOKEN_VALID_MS: i64 = 60 * 60 * 1_000;

/// A new token, and the key and the expiry that the registry stores.
pub(super) fn new_token() -> (String, [u8; 32], i64) {
    let secret: [u8; 32] = rand::rng().random();
    let token = HEXLOWER.encode(&secret);
    let key = KeyDigest::of(&token).0;
    (token, key, now().0 + TOKEN_VALID_MS)
}

/// Decides about the claims of new nodes with the registry.
pub(crate) struct RegistryAdmission(Weak<Node>);

impl RegistryAdmission {
    pub(crate) fn new(node: &Arc<Node>) -> Self {
        Self(Arc::downgrade(node))
    }
}

impl Admission for RegistryAdmission {
    fn key(&self, node: NodeId) -> Option<[u8; 32]> {
        let me = self.0.upgrade()?;
        match proof_of(node, &me.local.store().view()) {
            Ok(Some(PeerProofRow::Token { key, expires_ms })) if now().0 < expires_ms => Some(key),
            Ok(_) => None,
            Err(error) => {
                tracing::error!(%error, "cannot read the admission tokens");
                None
            }
        }
    }

    fn admit(
        &self,
        node: NodeId,
        key: [u8; 32],
        name: Option<String>,
    ) -> BoxFuture<'static, Result<(), String>> {
        let me = self.0.upgrade();
        async move {
            let me = me.ok_or("this node is stopping")?;
            let name = name.unwrap_or_default();
            let bind = RegistryCommand::BindCertificate { node: node.0, name, token: Some(key) };
            match me.local.register(bind).await {
                Ok(RegistryOutcome::Done) => {
                    // The new node connects at once. The other members follow within a second.
                    let known =
                        members(&me.local.store().view()).map_err(|error| error.to_string())?;
                    let known = known.into_iter().collect();
                    me.reach(&known).map_err(|error| error.to_string())
                }
                Ok(RegistryOutcome::Refused { reason }) => Err(reason),
                Ok(other) => Err(format!("unexpected outcome of the registry: {other:?}")),
                Err(error) => Err(error.to_string()),
            }
        }
        .boxed()
    }
}

impl Node {
    /// Sets the addresses of the other nodes, and the ids and certificates that may connect.
    pub(crate) fn reach(&self, known: &BTreeMap<NodeId, MemberRow>) -> Result<(), Error> {
        let Some(transport) = self.transport() else {
            return Ok(());
        };
        let (mut allowed, mut names) = (known.clone(), BTreeMap::new());
        for node in known.keys() {
            match proof_of(*node, &self.local.store().view())? {
                Some(PeerProofRow::Token { .. }) => drop(allowed.remove(node)),
                Some(PeerProofRow::Certificate(name)) if !name.is_empty() => {
                    names.insert(*node, name);
                }
                _ => {}
            }
        }
        transport.set_names(names);
        transport.set_peers(self.addresses()?);
        // Without the registry, a new node knows only the peers in its admission. It accepts
        // connections from every node of the cluster then.
        let is_known = known.contains_key(&self.local.id());
        transport.allow(is_known.then(|| allowed.into_keys().collect()));
        Ok(())
    }

    /// Registers the name in the certificate of this node, if the registry has another one.
    pub(crate) async fn announce_certificate(&self) -> Result<(), Error> {
        let Some(name) = self.transport().and_then(|transport| transport.name()) else {
            return Ok(());
        };
        let known = proof_of(self.local.id(), &self.local.store().view())?;
        if known == Some(PeerProofRow::Certificate(name.clone())) {
            return Ok(());
        }
        let bind =
            RegistryCommand::BindCertificate { node: self.local.row().node, name, token: None };
        accepted(self.local.register(bind).await?)
    }
}

/// The identity of a new node whose claim a member has accepted.
#[derive(Debug)]
pub struct AdmittedNode(pub(crate) NodeRow);

impl AdmittedNode {
    /// Uses the token of an admission at one of the members that it names.
    pub async fn claim(config: &Config, admission: &AdmissionBody) -> Result<Self, Error> {
        let row = checked(config, admission)?;
        let tls = config.peer_tls().map_err(StartupError::from)?;
        let claim = AdmissionClaim {
            cluster: ClusterId(row.cluster),
            node: NodeId(row.node),
            key: KeyDigest::of(&admission.token).0,
        };
        let mut problems = Vec::new();
        for (member, address) in &row.peers {
            match claim.present(address, tls.as_ref()).await {
                Ok(()) => return Ok(Self(row)),
                Err(error @ (ClaimError::Refused | ClaimError::NeedsTls)) => {
                    return Err(Error::conflict(error.to_string()));
                }
                Err(error) => problems.push(format!("node {member} at {address}: {error}")),
            }
        }
        let problems = problems.join("; ");
        Err(Error::conflict(format!("cannot claim the admission at any member: {problems}")))
    }
}

/// The row of a new node, if the admission fits its configuration.
pub fn checked(config: &Config, admission: &AdmissionBody) -> Result<NodeRow, Error> {
    let refused = |message: String| Err(Error::conflict(message));
    let cluster = HEXLOWER.decode(admission.cluster.as_bytes());
    let Some(cluster) = cluster.ok().and_then(|bytes| bytes.try_into().ok()) else {
        return refused("invalid cluster id: expected 32 hexadecimal digits".to_owned());
    };
    if admission.anchors_groups != config.anchors_groups {
        return refused(format!(
            "anchors_groups differs: the cluster has {}, this node {}; set the same value and restart this node",
            admission.anchors_groups, config.anchors_groups
        ));
    }
    let identity_groups = admission.identity_groups.unwrap_or(1);
    if config.identity_groups > identity_groups {
        return refused(format!(
            "identity_groups differs: the cluster has {identity_groups}, this node {}; set the same value and restart this node",
            config.identity_groups
        ));
    }
    if let Some(reason) = too_old(COMMANDS, admission.commands) {
        return refused(reason);
    }
    match (admission.open, config.is_open()) {
        (false, true) => {
            return refused(
                "the cluster has access keys, and this node has none: declare a token with the scope \
                 `cluster:admin` in its configuration, and restart it"
                    .to_owned(),
            );
        }
        (true, false) => {
            return refused(
                "this node has access keys, and the cluster has none: create its first key with \
                 `acquaint key create`"
                    .to_owned(),
            );
        }
        _ => {}
    }
    if admission.node == FIRST_NODE || admission.peers.is_empty() {
        return refused("invalid admission: request one from a member of the cluster".to_owned());
    }
    Ok(NodeRow {
        cluster,
        node: admission.node,
        slot_map: SlotMap::new(admission.anchors_groups).with_identity_groups(identity_groups),
        peers: admission.peers.clone(),
        is_first: false,
        generation: admission.generation,
    })
}
