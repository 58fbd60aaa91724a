//! The keys of rows. Their encoding is frozen.
//!
//! ```text
//! section (2)                         kind (1)            fields
//! 0x0000..=0x0FFF  a slot             h head              workspace anchor
//!                                     i interaction       workspace anchor time row
//!                                     m message seen      workspace anchor message strand
//!                                     q notable           workspace anchor shelf time row
//!                                     r rollup            workspace anchor day
//!                                     s strand            workspace anchor strand
//!                                     x of a strand       workspace anchor strand time row
//!                                     z rollup overflow   workspace anchor day
//! 0x1000 | k       identity-k         g identity graph    workspace epoch row, or vertex
//!                                     w watermark         group
//! 0x2000 | k       anchors-k          b stored bytes      workspace
//!                                     e fence
//!                                     f refolds
//!                                     k of a thing        workspace thing tie anchor time row
//!                                     l slots
//!                                     n refold sums
//!                                     o outbox            index, seq of the last row
//!                                     t aliases           workspace
//! 0x3000           registry           a audit record      workspace class time id
//!                                     d node              id
//!                                     e erasure           workspace id
//!                                     h audit extent      workspace class
//!                                     j audited customer  workspace customer time id class
//!                                     k access key        digest
//!                                     m standings         workspace profile
//!                                     n workspace name    hash
//!                                     p attempts          workspace webhook
//!                                     q quotas            workspace
//!                                     r subscription      workspace webhook
//!                                     t setting           name
//!                                     u source            workspace source node
//!                                     v delivery          workspace webhook
//!                                     w webhook           workspace id
//!                                     x dead letter       workspace webhook number
//!                                     y workspace         id
//!                                     z transitions       workspace number
//! 0x4000           this node          a feed entry        group index
//!                                     h feed change       workspace group index
//!                                     v feed mark         time
//! ```
//!
//! - Numbers are big endian, so that keys sort by value. A time is an `i64` with its sign bit
//!   flipped.
//! - The kinds `m`, `q`, `r`, `s` and `x` of a slot are the rows that do not fit into their head.
//! - Keys contain hashes, never a plain identifier, name or access key.
//! - The rows of section 0x4000 belong to no group: snapshots, installs and digests leave them out.

use acquaint_identity::{KeyId, RowKey, SourceId};
use acquaint_profile::reading::{Shelf, Tie};
use acquaint_profile::{Day, IdentifierId, StrandId, Timestamp, WorkspaceId};

use super::{
    AuditClass, InteractionId, KeyDigest, MessageHash, NameHash, ShortKey, identity_key,
    key_bytes::KeyWriter,
};
use crate::{GroupId, Slot};

/// The key of a row.
#[derive(Clone, Debug, PartialEq, Eq, PartialOrd, Ord)]
#[allow(missing_docs, reason = "the fields are what their types name")]
pub enum Key {
    /// The head of an anchor.
    Head { slot: Slot, workspace: WorkspaceId, anchor: IdentifierId },
    /// An interaction, in the timeline of its anchor.
    Interaction {
        slot: Slot,
        workspace: WorkspaceId,
        anchor: IdentifierId,
        time: Timestamp,
        row: InteractionId,
    },
    /// The dedup mark of a message in an anchor. `strand` is `None` for the smallest strand that
    /// the message id arrived with.
    Seen {
        slot: Slot,
        workspace: WorkspaceId,
        anchor: IdentifierId,
        message: MessageHash,
        strand: Option<StrandId>,
    },
    /// An index entry from a shelf to a notable interaction. Public keys have shelves of their own.
    Notable {
        slot: Slot,
        workspace: WorkspaceId,
        anchor: IdentifierId,
        public: bool,
        shelf: Shelf,
        time: Timestamp,
        row: InteractionId,
    },
    /// An index entry from a thing to an interaction that names it. It is in the group of the
    /// interaction, so that both are written together.
    OfThing {
        group: GroupId,
        workspace: WorkspaceId,
        thing: IdentifierId,
        tie: Tie,
        anchor: IdentifierId,
        time: Timestamp,
        row: InteractionId,
    },
    /// The rollup of an anchor: the total, or one UTC day.
    Rollup { slot: Slot, workspace: WorkspaceId, anchor: IdentifierId, day: Option<Day> },
    /// The evidence of a strand.
    Strand { slot: Slot, workspace: WorkspaceId, anchor: IdentifierId, strand: StrandId },
    /// An index entry from a strand to one of its interactions.
    StrandInteraction {
        slot: Slot,
        workspace: WorkspaceId,
        anchor: IdentifierId,
        strand: StrandId,
        time: Timestamp,
        row: InteractionId,
    },
    /// The second row of a large rollup.
    RollupOverflow { slot: Slot, workspace: WorkspaceId, anchor: IdentifierId, day: Option<Day> },
    /// Evidence to be delivered to the identity group, by the position of its last row.
    Outbox { group: GroupId, index: u64, seq: u32 },
    /// The last outbox row of an anchors group that an identity group has applied.
    Watermark { identity: GroupId, from: GroupId },
    /// The record of a vertex in a workspace's identity graph.
    Vertex { group: GroupId, workspace: WorkspaceId, epoch: u32, vertex: KeyId },
    /// A loose row of this graph. Inputs are the same under all rules and have epoch 0;
    /// [`Key::identity`] chooses the epoch.
    Identity { group: GroupId, workspace: WorkspaceId, epoch: u32, row: RowKey },
    /// A workspace.
    Workspace { id: WorkspaceId },
    /// The index entry from a name to its workspace.
    WorkspaceName { name: NameHash },
    /// A write key or an API token.
    AccessKey { digest: KeyDigest },
    /// A setting of the cluster.
    Setting { name: String },
    /// A node of the cluster.
    Node { node: u64 },
    /// The messages of a source that a node has counted.
    Source { workspace: WorkspaceId, source: SourceId, node: u64 },
    /// The slot map that an anchors group has applied.
    Slots { group: GroupId },
    /// The quotas of a workspace.
    Quotas { workspace: WorkspaceId },
    /// The size of a workspace's interactions in an anchors group.
    StoredBytes { group: GroupId, workspace: WorkspaceId },
    /// The revoked sources and the remaining refolds of an anchors group.
    Refolds { group: GroupId },
    /// The sums of the anchor that a group is refolding.
    RefoldSums { group: GroupId },
    /// The rules by which a group reads a workspace. Without this row it has no index.
    Aliases { group: GroupId, workspace: WorkspaceId },
    /// A log entry that changed something, in the local feed of this node.
    FeedEntry { group: GroupId, index: u64 },
    /// The changes of a log entry in one workspace.
    FeedChange { workspace: WorkspaceId, group: GroupId, index: u64 },
    /// The end of the local feed at a time.
    FeedMark { time: Timestamp },
    /// A request in the audit log. The id is random.
    AuditRecord { workspace: WorkspaceId, class: AuditClass, time: Timestamp, id: u64 },
    /// An index entry from a customer to an audit record.
    AuditedCustomer {
        workspace: WorkspaceId,
        customer: IdentifierId,
        time: Timestamp,
        id: u64,
        class: AuditClass,
    },
    /// The size and the age of the audit records of a class.
    AuditExtent { workspace: WorkspaceId, class: AuditClass },
    /// A webhook. The id is random.
    Webhook { workspace: WorkspaceId, id: u64 },
    /// The state of the deliveries to a webhook.
    Delivery { workspace: WorkspaceId, webhook: u64 },
    /// The latest attempts to send to a webhook.
    Attempts { workspace: WorkspaceId, webhook: u64 },
    /// A message that a webhook did not deliver in time.
    DeadLetter { workspace: WorkspaceId, webhook: u64, number: u64 },
    /// The recorded segments of a profile id.
    Standings { workspace: WorkspaceId, profile: IdentifierId },
    /// The segments whose triggers a webhook receives.
    Subscription { workspace: WorkspaceId, webhook: u64 },
    /// Transitions of segments. Numbers begin with 1 and have no gaps.
    Transitions { workspace: WorkspaceId, number: u64 },
    /// An erasure, by the hash of its id.
    Erasure { workspace: WorkspaceId, id: NameHash },
    /// The latest marks of erased identifiers in an anchors group.
    Fence { group: GroupId },
}

/// The kind bytes.
pub(crate) mod kind {
    pub(crate) const HEAD: u8 = b'h';
    pub(crate) const INTERACTION: u8 = b'i';
    pub(crate) const SEEN: u8 = b'm';
    pub(crate) const NOTABLE: u8 = b'q';
    pub(crate) const OF_THING: u8 = b'k';
    pub(crate) const ALIASES: u8 = b't';
    pub(crate) const ROLLUP: u8 = b'r';
    pub(crate) const STRAND: u8 = b's';
    pub(crate) const STRAND_INTERACTION: u8 = b'x';
    pub(crate) const ROLLUP_OVERFLOW: u8 = b'z';
    pub(crate) const IDENTITY: u8 = b'g';
    pub(crate) const WATERMARK: u8 = b'w';
    pub(crate) const OUTBOX: u8 = b'o';
    pub(crate) const ACCESS_KEY: u8 = b'k';
    pub(crate) const WORKSPACE_NAME: u8 = b'n';
    pub(crate) const SETTING: u8 = b't';
    pub(crate) const WORKSPACE: u8 = b'y';
    pub(crate) const NODE: u8 = b'd';
    pub(crate) const SOURCE: u8 = b'u';
    pub(crate) const SLOTS: u8 = b'l';
    pub(crate) const QUOTAS: u8 = b'q';
    pub(crate) const STORED_BYTES: u8 = b'b';
    pub(crate) const REFOLDS: u8 = b'f';
    pub(crate) const REFOLD_SUMS: u8 = b'n';
    pub(crate) const FEED_ENTRY: u8 = b'a';
    pub(crate) const FEED_CHANGE: u8 = b'h';
    pub(crate) const FEED_MARK: u8 = b'v';
    pub(crate) const AUDIT_RECORD: u8 = b'a';
    pub(crate) const AUDITED_CUSTOMER: u8 = b'j';
    pub(crate) const AUDIT_EXTENT: u8 = b'h';
    pub(crate) const DELIVERY: u8 = b'v';
    pub(crate) const ATTEMPTS: u8 = b'p';
    pub(crate) const WEBHOOK: u8 = b'w';
    pub(crate) const DEAD_LETTER: u8 = b'x';
    pub(crate) const STANDINGS: u8 = b'm';
    pub(crate) const SUBSCRIPTION: u8 = b'r';
    pub(crate) const TRANSITIONS: u8 = b'z';
    pub(crate) const ERASURE: u8 = b'e';
    pub(crate) const FENCE: u8 = b'e';
}

/// The section of the rows that belong to this node and to no group.
pub(crate) const LOCAL: u16 = 0x4000;

/// The encoding of `strand: None` in [`Key::Seen`].
pub(super) const FIRST_STRAND: [u8; 16] = [0; 16];

/// The epoch in the keys of inputs. Epochs of rules begin with 1.
pub(crate) const INPUTS: u32 = 0;

impl Key {
    /// The key of an identity graph row: inputs get epoch 0, all other rows their own epoch.
    pub fn identity(group: GroupId, workspace: WorkspaceId, epoch: u32, row: RowKey) -> Self {
        Self::Identity { group, workspace, epoch: if row.is_input() { INPUTS } else { epoch }, row }
    }

    /// Encodes the key.
    pub fn encode(&self) -> Vec<u8> {
        let writer = match self {
            Self::Head { slot, workspace, anchor } => {
                return ShortKey::of_head(*slot, *workspace, anchor).to_vec();
            }
            Self::Vertex { group, workspace, epoch, vertex } => {
                return ShortKey::of_vertex(*group, *workspace, *epoch, *vertex).to_vec();
            }
            Self::Interaction { slot, workspace, anchor, time, row } => {
                KeyWriter::anchor(*slot, kind::INTERACTION, *workspace, anchor)
                    .time(*time)
                    .bytes(&row.0)
            }
            Self::Seen { slot, workspace, anchor, message, strand } => {
                KeyWriter::anchor(*slot, kind::SEEN, *workspace, anchor)
                    .bytes(&message.0)
                    .bytes(&strand.map_or(FIRST_STRAND, |strand| strand.0))
            }
            Self::Notable { slot, workspace, anchor, public, shelf, time, row } => {
                let of_anchor = KeyWriter::anchor(*slot, kind::NOTABLE, *workspace, anchor);
                of_anchor.bytes(&[u8::from(*public), *shelf as u8]).time(*time).bytes(&row.0)
            }
            Self::OfThing { group, workspace, thing, tie, anchor, time, row } => {
                let of_thing = KeyWriter::group(*group, kind::OF_THING).u32(workspace.0);
                let of_tie = of_thing.bytes(&thing.0).bytes(&[*tie as u8]);
                of_tie.bytes(&anchor.0).time(*time).bytes(&row.0)
            }
            Self::Aliases { group, workspace } => {
                KeyWriter::group(*group, kind::ALIASES).u32(workspace.0)
            }
            Self::Rollup { slot, workspace, anchor, day } => {
                KeyWriter::anchor(*slot, kind::ROLLUP, *workspace, anchor).day(*day)
            }
            Self::RollupOverflow { slot, workspace, anchor, day } => {
                KeyWriter::anchor(*slot, kind::ROLLUP_OVERFLOW, *workspace, anchor).day(*day)
            }
            Self::Strand { slot, workspace, anchor, strand } => {
                KeyWriter::anchor(*slot, kind::STRAND, *workspace, anchor).bytes(&strand.0)
            }
            Self::StrandInteraction { slot, workspace, anchor, strand, time, row } => {
                KeyWriter::anchor(*slot, kind::STRAND_INTERACTION, *workspace, anchor)
                    .bytes(&strand.0)
                    .time(*time)
                    .bytes(&row.0)
            }
            Self::Outbox { group, index, seq } => {
                KeyWriter::group(*group, kind::OUTBOX).u64(*index).u32(*seq)
            }
            Self::Watermark { identity, from } => {
                KeyWriter::group(*identity, kind::WATERMARK).u16(from.number())
            }
            Self::Identity { group, workspace, epoch, row } => {
                let writer = KeyWriter::group(*group, kind::IDENTITY).u32(workspace.0).u32(*epoch);
                identity_key::write(row, writer)
            }
            Self::Workspace { id } => {
                KeyWriter::group(GroupId::Registry, kind::WORKSPACE).u32(id.0)
            }
            Self::WorkspaceName { name } => {
                KeyWriter::group(GroupId::Registry, kind::WORKSPACE_NAME).bytes(&name.0)
            }
            Self::AccessKey { digest } => {
                KeyWriter::group(GroupId::Registry, kind::ACCESS_KEY).bytes(&digest.0)
            }
            Self::Setting { name } => {
                KeyWriter::group(GroupId::Registry, kind::SETTING).bytes(name.as_bytes())
            }
            Self::Node { node } => KeyWriter::group(GroupId::Registry, kind::NODE).u64(*node),
            Self::Source { workspace, source, node } => {
                KeyWriter::group(GroupId::Registry, kind::SOURCE)
                    .u32(workspace.0)
                    .bytes(&source.0)
                    .u64(*node)
            }
            Self::Erasure { workspace, id } => {
                KeyWriter::group(GroupId::Registry, kind::ERASURE).u32(workspace.0).bytes(&id.0)
            }
            Self::Fence { group } => KeyWriter::group(*group, kind::FENCE),
            Self::Refolds { group } => KeyWriter::group(*group, kind::REFOLDS),
            Self::RefoldSums { group } => KeyWriter::group(*group, kind::REFOLD_SUMS),
            Self::Slots { group } => KeyWriter::group(*group, kind::SLOTS),
            Self::Quotas { workspace } => {
                KeyWriter::group(GroupId::Registry, kind::QUOTAS).u32(workspace.0)
            }
            Self::StoredBytes { group, workspace } => {
                KeyWriter::group(*group, kind::STORED_BYTES).u32(workspace.0)
            }
            Self::FeedEntry { group, index } => {
                KeyWriter::section(LOCAL, kind::FEED_ENTRY).u16(group.number()).u64(*index)
            }
            Self::FeedChange { workspace, group, index } => {
                KeyWriter::section(LOCAL, kind::FEED_CHANGE)
                    .u32(workspace.0)
                    .u16(group.number())
                    .u64(*index)
            }
            Self::FeedMark { time } => KeyWriter::section(LOCAL, kind::FEED_MARK).time(*time),
            Self::AuditRecord { workspace, class, time, id } => {
                let of_class = KeyWriter::group(GroupId::Registry, kind::AUDIT_RECORD)
                    .u32(workspace.0)
                    .bytes(&[class.byte()]);
                of_class.time(*time).u64(*id)
            }
            Self::AuditedCustomer { workspace, customer, time, id, class } => {
                let of_customer = KeyWriter::group(GroupId::Registry, kind::AUDITED_CUSTOMER)
                    .u32(workspace.0)
                    .bytes(&customer.0);
                of_customer.time(*time).u64(*id).bytes(&[class.byte()])
            }
            Self::AuditExtent { workspace, class } => {
                KeyWriter::group(GroupId::Registry, kind::AUDIT_EXTENT)
                    .u32(workspace.0)
                    .bytes(&[class.byte()])
            }
            Self::Webhook { workspace, id } => {
                KeyWriter::group(GroupId::Registry, kind::WEBHOOK).u32(workspace.0).u64(*id)
            }
            Self::Transitions { workspace, number } => {
                KeyWriter::group(GroupId::Registry, kind::TRANSITIONS).u32(workspace.0).u64(*number)
            }
            Self::Subscription { workspace, webhook } => {
                KeyWriter::group(GroupId::Registry, kind::SUBSCRIPTION)
                    .u32(workspace.0)
                    .u64(*webhook)
            }
            Self::Standings { workspace, profile } => {
                KeyWriter::group(GroupId::Registry, kind::STANDINGS)
                    .u32(workspace.0)
                    .bytes(&profile.0)
            }
            Self::Attempts { workspace, webhook } => {
                KeyWriter::group(GroupId::Registry, kind::ATTEMPTS).u32(workspace.0).u64(*webhook)
            }
            Self::Delivery { workspace, webhook } => {
                KeyWriter::group(GroupId::Registry, kind::DELIVERY).u32(workspace.0).u64(*webhook)
            }
            Self::DeadLetter { workspace, webhook, number } => {
                let of_webhook = KeyWriter::group(GroupId::Registry, kind::DEAD_LETTER)
                    .u32(workspace.0)
                    .u64(*webhook);
                of_webhook.u64(*number)
            }
        };
        writer.finish()
    }
}
