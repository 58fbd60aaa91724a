//! The rows of the registry.

use std::collections::{BTreeMap, BTreeSet};

use acquaint_identity::Trust;
use acquaint_profile::{IdentitySecret, Namespaces, Region, WorkspaceId, WorkspaceSecret};
use serde::{Deserialize, Serialize};

use super::{StoryRules, stored};
use crate::SlotMap;
use crate::codec::Stored;

/// A workspace. All properties except the order sources are fixed at its creation.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct WorkspaceRow {
    /// Its number.
    pub id: WorkspaceId,
    /// Its name.
    pub name: String,
    /// The HMAC key for its identifiers.
    pub secret: WorkspaceSecret,
    /// The default country for phone numbers without a country code.
    pub region: Region,
    /// Its namespaces in frozen order.
    pub namespaces: Namespaces,
    /// The number of the identity group that stores its identity graph.
    pub identity_group: u16,
    /// The sources whose orders count.
    pub order_sources: OrderSources,
}

/// The sources whose orders count in the profiles of a workspace.
#[derive(Clone, Debug, Default, PartialEq, Eq, Hash, Serialize, Deserialize)]
pub struct OrderSources {
    /// The configured names. Without any, servers are the sources, as soon as one has sent an
    /// order.
    pub names: BTreeSet<String>,
    /// Whether a server has sent an order.
    pub server_seen: bool,
}

/// The quotas of a workspace in the whole cluster. 0 is no limit.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq, Serialize, Deserialize)]
pub struct QuotasRow {
    /// Average number of messages per second.
    pub messages_per_second: u32,
    /// Average number of looked-up customers per second.
    pub lookups_per_second: u32,
    /// The size of all interactions.
    pub stored_bytes: u64,
}

/// The index entry from a name to its workspace.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct WorkspaceNameRow {
    /// Its number.
    pub id: WorkspaceId,
}

/// A secret of an access key, which is a write key, an API token or an identity secret. Of write
/// keys and tokens, the store holds only a digest.
///
/// A key that was replaced has several secrets for a time. Their rows have the same id. The row of
/// a revoked key stays, so that its id is never used again.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct AccessKeyRow {
    /// The workspace to which it gives access.
    pub workspace: WorkspaceId,
    /// The id of the key, which is the source of messages sent with it. It is unique in the
    /// workspace.
    pub id: String,
    /// The label of the key.
    pub name: String,
    /// The permissions.
    pub right: AccessRight,
    /// The purposes for which a token may read. Without any, it reads for every purpose.
    pub purposes: BTreeSet<String>,
    /// The average number of messages per second on each node. 0 is the limit of the configuration.
    pub messages_per_second: u32,
    /// The time of creation, in milliseconds since 1970. None if a configuration file has the
    /// secret, or had it.
    pub created_ms: Option<i64>,
    /// The time from which the secret is refused, in milliseconds since 1970.
    pub expires_ms: Option<i64>,
    /// The time at which the key was revoked, in milliseconds since 1970.
    pub revoked_ms: Option<i64>,
    /// The hour of the latest use, in milliseconds since 1970.
    pub used_ms: Option<i64>,
}

impl AccessKeyRow {
    /// The expiry of a secret that was removed from the configuration file. It is the only end
    /// that the file can take back.
    pub const REMOVED_MS: i64 = 0;
    /// The workspace of an ended secret whose key is newer than the point of a restore.
    pub const NO_WORKSPACE: WorkspaceId = WorkspaceId(0);

    /// A key without an expiry, with its id as the label.
    #[must_use]
    pub fn new(workspace: WorkspaceId, id: impl Into<String>, right: AccessRight) -> Self {
        let id = id.into();
        Self {
            workspace,
            name: id.clone(),
            id,
            right,
            purposes: BTreeSet::new(),
            messages_per_second: 0,
            created_ms: None,
            expires_ms: None,
            revoked_ms: None,
            used_ms: None,
        }
    }

    /// Whether the secret is accepted at this time, in milliseconds since 1970.
    #[must_use]
    pub fn is_valid(&self, at_ms: i64) -> bool {
        self.revoked_ms.is_none() && self.expires_ms.is_none_or(|expires| at_ms < expires)
    }

    /// Whether a configuration file has the secret, or had it. Its key then follows the file.
    #[must_use]
    pub fn is_configured(&self) -> bool {
        self.created_ms.is_none()
    }

    /// Whether the secret has ended only because the configuration file no longer has it.
    #[must_use]
    pub fn is_removed(&self) -> bool {
        self.revoked_ms.is_none() && self.expires_ms == Some(Self::REMOVED_MS)
    }

    /// The row that describes a key, among those of its secrets. It has the rights and the expiry
    /// of the key. The others have the end of their rotation.
    pub fn present<'a>(rows: impl IntoIterator<Item = &'a Self>) -> Option<&'a Self> {
        rows.into_iter().max_by_key(|row| {
            (row.revoked_ms.is_none(), row.expires_ms.is_none(), row.created_ms, row.expires_ms)
        })
    }

    /// The same row after a revocation. An earlier one keeps its time.
    #[must_use]
    pub fn revoked(mut self, at_ms: i64) -> Self {
        self.revoked_ms.get_or_insert(at_ms);
        if let AccessRight::VerifyLogins(secret) = &mut self.right {
            *secret = IdentitySecret::new("");
        }
        self
    }
}

/// The permissions of an access key.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub enum AccessRight {
    /// Send interactions, with this trust class.
    Write(Trust),
    /// Use the API with these scopes.
    Token(BTreeSet<String>),
    /// Verify the logins of public messages. Their hashes need the secret itself.
    VerifyLogins(IdentitySecret),
}

/// A setting of the cluster.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub enum SettingRow {
    /// The slot map.
    SlotMap(SlotMap),
    /// The command version: commands up to this version may be proposed.
    Commands(u16),
    /// The proof by which the others recognize a node. The setting has the name
    /// [`PeerProofRow::setting`].
    PeerProof(PeerProofRow),
    /// The privacy policy of a workspace. The setting has the name
    /// [`PrivacyPolicyRow::setting`].
    PrivacyPolicy(PrivacyPolicyRow),
    /// The rules of a workspace for its stories. The setting has the name [`StoryRules::setting`].
    StoryRules(StoryRules),
    /// The segments of a workspace. The setting has the name [`super::ExperienceRow::setting`].
    Experience(super::ExperienceRow),
    /// The scrubs. The setting has the name [`super::ScrubRow::SETTING`].
    Scrub(super::ScrubRow),
    /// The retention of a workspace. The setting has the name [`super::RetentionRow::setting`].
    Retention(super::RetentionRow),
    /// The time up to which the samples of a workspace's sources are blank.
    BlankSamples(acquaint_profile::Timestamp),
    /// The layout. The setting has the name [`super::LayoutRow::SETTING`].
    Layout(super::LayoutRow),
    /// The plan. The setting has the name [`super::LayoutPlanRow::SETTING`].
    LayoutPlan(super::LayoutPlanRow),
    /// The site of a node. The setting has the name [`super::SiteRow::setting`].
    Site(super::SiteRow),
    /// The purposes of a workspace's opt-outs. The setting has the name
    /// [`super::opt_outs_setting`].
    OptOuts(acquaint_profile::reading::OptOuts),
    /// The backup. The setting has the key [`super::BackupRow::key`].
    Backup(super::BackupRow),
    /// The latest undo of an import. The setting has the name [`super::UndoRow::setting`].
    Undo(super::UndoRow),
    /// A workspace's rules for traits. The setting has the name [`super::trait_rules_setting`].
    TraitRules(acquaint_profile::rollup::TraitRules),
    /// The annotator of a workspace. The setting has the key [`crate::command::AnnotatorRow::key`].
    Annotator(crate::command::AnnotatorRow),
    /// A workspace with messages under the ids of things. The setting has the name
    /// [`super::things_setting`].
    Things(WorkspaceId),
    /// The consent purposes of a workspace. The setting has the name
    /// [`super::consent_purposes_setting`].
    ConsentPurposes(acquaint_profile::ConsentPurposes),
}

/// The privacy policy of a workspace.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct PrivacyPolicyRow {
    /// The number of policies that the workspace has had, this one included.
    pub version: u32,
    /// The text of the file.
    pub text: String,
}

impl PrivacyPolicyRow {
    /// The name of the setting with the policy of a workspace.
    #[must_use]
    pub fn setting(workspace: WorkspaceId) -> String {
        format!("privacy-policy-{workspace}")
    }
}

/// The proof by which the nodes of a cluster recognize another one.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub enum PeerProofRow {
    /// An admission token that the node has not used yet.
    Token {
        /// The key of the token, a digest of its secret.
        key: [u8; 32],
        /// The time after which the token is refused, in milliseconds since 1970.
        expires_ms: i64,
    },
    /// The name of the node in its certificate. Empty if it has connected without TLS.
    Certificate(String),
}

impl PeerProofRow {
    /// The name of the setting with the proof of a node.
    #[must_use]
    pub fn setting(node: u64) -> String {
        format!("peer-proof-{node}")
    }
}

/// A node of the cluster, from admission to removal.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct MemberRow {
    /// The address for other nodes, as `host:port`.
    pub peer_address: String,
    /// The address for clients, as a URL.
    pub http_address: String,
    /// The program version. Empty until the node has started.
    pub program: String,
    /// The newest command version that the program can apply. 0 until the node has started.
    pub commands: u16,
    /// Whether the node is draining and should lead no group.
    pub draining: bool,
}

/// The identity of a data directory: its node and its cluster. It belongs to no group's state and
/// is written before the first group starts.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct NodeRow {
    /// The cluster id: 16 random bytes.
    pub cluster: [u8; 16],
    /// The node id, which is never reused.
    pub node: u64,
    /// The slot map at the creation of the node, with the current number of identity groups.
    pub slot_map: SlotMap,
    /// The peer addresses at the creation of the node. The registry has current ones.
    pub peers: BTreeMap<u64, String>,
    /// Whether the node forms the cluster. Any other node waits until it is added.
    pub is_first: bool,
    /// The generation of the data. A restore from a backup begins the next one, because the log
    /// positions of the earlier data have no meaning in the restored one.
    pub generation: u32,
}

stored!(WorkspaceRow, WorkspaceNameRow, SettingRow, MemberRow, QuotasRow);

impl Stored for AccessKeyRow {
    const NAME: &'static str = "AccessKeyRow";
    const VERSION: u8 = 2;
}

impl Stored for NodeRow {
    const NAME: &'static str = "NodeRow";
    const VERSION: u8 = 2;
}
