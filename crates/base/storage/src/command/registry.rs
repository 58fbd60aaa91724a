//! The commands of the registry, and their outcomes.

use std::collections::BTreeSet;

use acquaint_profile::{IdentifierId, IdentitySecret, Timestamp, WorkspaceId};
use serde::{Deserialize, Serialize};

use super::Command;
use crate::{
    AuditClass, KeyDigest, SlotMap,
    codec::Stored,
    row::{
        AccessKeyRow, AuditRow, DeadLetterRow, ExperienceRow, FeedCursor, MemberRow,
        PendingMessage, QuotasRow, SourceRow, StandingsRow, StoryRules, SubscriptionRow,
        TransitionsRow, WebhookAttempt, WebhookFailure, WebhookRow, WebhookSecret, WorkspaceRow,
        stored,
    },
};

/// A command of the registry.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub enum RegistryCommand {
    /// Adds a workspace. An existing workspace must be identical.
    DefineWorkspace(WorkspaceRow),
    /// Sets the slot map. An existing one must be identical or have a smaller version.
    SetSlotMap(SlotMap),
    /// Admits a node that will join the cluster, with a one-time token that it must present. The
    /// log index of this command becomes the node's id.
    Admit {
        /// The address for other nodes.
        peer_address: String,
        /// The address for clients.
        http_address: String,
        /// The key of the token.
        key: [u8; 32],
        /// The time after which the token is refused, in milliseconds since 1970.
        expires_ms: i64,
    },
    /// Reports the start of a node with its addresses and program version. Also adds the first node
    /// of a cluster.
    Announce {
        /// The node.
        node: u64,
        /// The node's description. The command does not change whether the node is draining.
        member: MemberRow,
    },
    /// Starts or stops draining a node. A draining node leads no group.
    SetDraining {
        /// The node.
        node: u64,
        /// Whether the node is draining.
        draining: bool,
    },
    /// Removes a node that has left every group.
    Forget {
        /// The node.
        node: u64,
    },
    /// Allows commands up to this version to be proposed. The version never decreases.
    AllowCommands(u16),
    /// Replaces the configured order sources of a workspace.
    SetOrderSources {
        /// The workspace.
        workspace: WorkspaceId,
        /// The names of the sources.
        names: BTreeSet<String>,
    },
    /// Records that a server has sent an order of a workspace.
    SeeServerOrder {
        /// The workspace.
        workspace: WorkspaceId,
    },
    /// Replaces the counts of some sources of a node. Counts only grow, so a repeated or late
    /// command changes nothing.
    CountMessages {
        /// The node that has received the messages.
        node: u64,
        /// The totals of the node, by workspace.
        sources: Vec<(WorkspaceId, SourceRow)>,
    },
    /// Replaces the quotas of a workspace.
    SetQuotas {
        /// The workspace.
        workspace: WorkspaceId,
        /// The new quotas.
        quotas: QuotasRow,
    },
    /// Binds a node to the name in its certificate. A new node uses its token up with this.
    BindCertificate {
        /// The node.
        node: u64,
        /// The name. Empty without TLS.
        name: String,
        /// The key of the unused token of a new node.
        token: Option<[u8; 32]>,
    },
    /// Adds the first access keys of workspaces. One that has a key, or had one, keeps its own.
    ImportAccessKeys(Vec<(KeyDigest, AccessKeyRow)>),
    /// Adds an access key. Its id must be new in the workspace.
    CreateAccessKey {
        /// The digest of its secret.
        secret: KeyDigest,
        /// The key.
        key: AccessKeyRow,
    },
    /// Adds a secret to an access key, and ends the validity of its others.
    RotateAccessKey {
        /// The workspace of the key.
        workspace: WorkspaceId,
        /// The id of the key.
        id: String,
        /// The digest of the new secret.
        secret: KeyDigest,
        /// The value of the new secret, if the key is an identity secret.
        identity_secret: Option<IdentitySecret>,
        /// The time of the command, in milliseconds since 1970.
        at_ms: i64,
        /// The time from which the other secrets are refused, in milliseconds since 1970.
        until_ms: i64,
    },
    /// Revokes an access key with all its secrets.
    RevokeAccessKey {
        /// The workspace of the key.
        workspace: WorkspaceId,
        /// The id of the key.
        id: String,
        /// The time of the command, in milliseconds since 1970.
        at_ms: i64,
    },
    /// Records the hours in which access keys were used, in milliseconds since 1970.
    UseAccessKeys(Vec<(KeyDigest, i64)>),
    /// Adds audit records, or the outcome to one without. Also deletes the oldest records of the
    /// same workspaces beyond the limits. A repeated or late command changes nothing.
    RecordAudit {
        /// The records.
        records: Vec<AuditRecord>,
        /// The limits of each class of records.
        limits: AuditLimits,
    },
    /// Deletes the oldest audit records of a workspace beyond the limits.
    PruneAudit {
        /// The workspace.
        workspace: WorkspaceId,
        /// The limits of each class of records.
        limits: AuditLimits,
    },
    /// Replaces the privacy policy of a workspace. The same text changes nothing.
    SetPrivacyPolicy {
        /// The workspace.
        workspace: WorkspaceId,
        /// The text of the file.
        text: String,
    },
    /// Adds a webhook.
    CreateWebhook {
        /// The workspace.
        workspace: WorkspaceId,
        /// The id, which is random.
        id: u64,
        /// The webhook.
        webhook: WebhookRow,
    },
    /// Deletes a webhook with its dead letters.
    DeleteWebhook {
        /// The workspace.
        workspace: WorkspaceId,
        /// The id.
        id: u64,
    },
    /// Marks the dead letters of a webhook to be sent again, and enables a disabled one.
    ReplayWebhook {
        /// The workspace.
        workspace: WorkspaceId,
        /// The id.
        id: u64,
    },
    /// Records the progress of a webhook. A late or repeated report never takes back progress.
    ReportWebhook {
        /// The workspace.
        workspace: WorkspaceId,
        /// The id.
        id: u64,
        /// The progress.
        report: WebhookReport,
    },
    /// Changes the state of the deliveries to a webhook. A repeated command changes nothing.
    ChangeDelivery {
        /// The workspace.
        workspace: WorkspaceId,
        /// The id of the webhook.
        id: u64,
        /// The change.
        change: DeliveryChange,
    },
    /// Replaces the rules of a workspace for its stories.
    SetStoryRules {
        /// The workspace.
        workspace: WorkspaceId,
        /// The rules.
        rules: StoryRules,
    },
    /// Replaces the segments and settings of a workspace with their next revision.
    SetExperience {
        /// The workspace.
        workspace: WorkspaceId,
        /// The definitions.
        row: ExperienceRow,
    },
    /// Adds transitions of segments, and deletes some old ones.
    RecordTransitions {
        /// The workspace.
        workspace: WorkspaceId,
        /// The number that the last transitions must have.
        after: u64,
        /// The transitions.
        rows: Vec<TransitionsRow>,
        /// The new standings by profile id.
        standings: Vec<(IdentifierId, StandingsRow)>,
    },
    /// Adds a webhook for the triggers of segments.
    SubscribeWebhook {
        /// The workspace.
        workspace: WorkspaceId,
        /// The id, which is random.
        id: u64,
        /// The webhook.
        webhook: WebhookRow,
        /// Its segments.
        subscription: SubscriptionRow,
    },
    /// A command of erasure, scrub or retention.
    Lifecycle(super::LifecycleCommand),
    /// Replaces the layout with the version before this one.
    SetLayout(crate::row::LayoutRow),
    /// Replaces the plan for the next layout.
    PlanLayout(crate::row::LayoutPlanRow),
    /// Reports the zone, the capacity and the role of a node.
    SetSite {
        /// The node.
        node: u64,
        /// Its site.
        site: crate::row::SiteRow,
    },
    /// Replaces the purposes that the opt-outs of a workspace refuse.
    SetOptOuts {
        /// The workspace.
        workspace: WorkspaceId,
        /// The purposes.
        opt_outs: acquaint_profile::reading::OptOuts,
    },
    /// Records the backup of the cluster, or that it has none any more.
    SetBackup(Option<crate::row::BackupRow>),
    /// Replaces a workspace's rules for traits.
    SetTraitRules {
        /// The workspace.
        workspace: WorkspaceId,
        /// The rules.
        rules: acquaint_profile::rollup::TraitRules,
    },
    /// Changes the state of a workspace's annotator.
    ChangeAnnotator {
        /// The workspace.
        workspace: WorkspaceId,
        /// The change.
        change: super::AnnotatorChange,
    },
    /// Records that a workspace has messages that are stored under the ids of things.
    SeeThing {
        /// The workspace.
        workspace: WorkspaceId,
    },
    /// Gives access keys the secrets and rights that a configuration file has for them.
    ConfigureAccessKeys(super::ConfiguredKeys),
    /// Replaces the consent purposes of a workspace.
    SetConsentPurposes {
        /// The workspace.
        workspace: WorkspaceId,
        /// The purposes.
        purposes: acquaint_profile::ConsentPurposes,
    },
}

/// A change of the deliveries to a webhook.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub enum DeliveryChange {
    /// Sets the next message, unless there is one or the progress has changed.
    Prepare {
        /// The progress at which its changes begin.
        after: FeedCursor,
        /// The message.
        message: PendingMessage,
    },
    /// Stops the deliveries until [`RegistryCommand::ReplayWebhook`].
    Disable(WebhookFailure),
    /// Replaces the secret.
    Rotate {
        /// The new secret.
        secret: WebhookSecret,
        /// The time of the command.
        at: Timestamp,
        /// The time from which the other secrets sign no message.
        until: Timestamp,
    },
    /// Adds an attempt to the latest ones.
    Record(WebhookAttempt),
}

/// The progress of a webhook.
#[derive(Clone, Debug, Default, PartialEq, Eq, Serialize, Deserialize)]
pub struct WebhookReport {
    /// The end of the changes that need no further attempt.
    pub sent: FeedCursor,
    /// The failure of the last message. `None` after a success.
    pub failure: Option<WebhookFailure>,
    /// A message that was given up.
    pub dead_letter: Option<DeadLetterRow>,
    /// The dead letter that was sent again. After a failure, the others wait for the next request.
    pub replayed: Option<u64>,
}

/// An audit record with the parts of its key.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct AuditRecord {
    /// The workspace of the access key.
    pub workspace: WorkspaceId,
    /// The class.
    pub class: AuditClass,
    /// The time of the request.
    pub time: Timestamp,
    /// A random number.
    pub id: u64,
    /// The record. The state machine sets its index.
    pub row: AuditRow,
}

/// The limits of the audit records of one class in one workspace.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct AuditLimits {
    /// The time of the oldest record to keep.
    pub since: Timestamp,
    /// The size of all records.
    pub bytes_max: u64,
}

/// The maximum number of nodes in a cluster, including admitted nodes that never started.
pub const NODES_MAX: usize = 32;

/// The outcome of a command of the registry.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub enum RegistryOutcome {
    /// The command was applied, now or earlier.
    Done,
    /// The command contradicts the current state.
    Refused {
        /// The contradiction.
        reason: String,
    },
    /// The node was admitted.
    Admitted {
        /// The id of the node.
        node: u64,
    },
    /// No node has this id.
    UnknownNode,
}

stored!(RegistryOutcome);

impl Stored for RegistryCommand {
    const NAME: &'static str = "RegistryCommand";
    const VERSION: u8 = 3;
}

impl Command for RegistryCommand {
    type Outcome = RegistryOutcome;
}
