//! Ranges of rows, for scans and snapshots.

use std::cmp::Ordering;

use acquaint_identity::RowPrefix;
use acquaint_profile::reading::Shelf;
use acquaint_profile::{Day, IdentifierId, StrandId, Timestamp, WorkspaceId};

use super::{
    AuditClass, InteractionId, Key, MessageHash, identity_key,
    key::{INPUTS, LOCAL, kind},
    key_bytes::KeyWriter,
};
use crate::{GroupId, Slot};

/// The keys from `from` (inclusive) to `to` (exclusive).
#[derive(Clone, Debug, PartialEq, Eq, serde::Serialize, serde::Deserialize)]
pub struct KeyRange {
    pub(crate) from: Vec<u8>,
    pub(crate) to: Vec<u8>,
}

impl KeyRange {
    /// The interactions of a workspace in a slot.
    pub fn workspace_interactions(slot: Slot, workspace: WorkspaceId) -> Self {
        Self::prefix(KeyWriter::section(slot.number(), kind::INTERACTION).u32(workspace.0))
    }

    /// The interactions of an anchor.
    pub fn interactions(workspace: WorkspaceId, anchor: &IdentifierId) -> Self {
        Self::prefix(KeyWriter::anchor(Slot::of(anchor), kind::INTERACTION, workspace, anchor))
    }

    /// The interactions of an anchor from one time (inclusive) to another (exclusive).
    pub fn interactions_between(
        workspace: WorkspaceId,
        anchor: &IdentifierId,
        from: Option<Timestamp>,
        to: Option<Timestamp>,
    ) -> Self {
        let of_anchor =
            || KeyWriter::anchor(Slot::of(anchor), kind::INTERACTION, workspace, anchor);
        Self::between(of_anchor, from, to)
    }

    /// The loose index of the notable interactions of an anchor.
    pub(crate) fn notable(workspace: WorkspaceId, anchor: &IdentifierId) -> Self {
        Self::prefix(KeyWriter::anchor(Slot::of(anchor), kind::NOTABLE, workspace, anchor))
    }

    /// Its rows for the messages of servers.
    pub(crate) fn notable_of_servers(workspace: WorkspaceId, anchor: &IdentifierId) -> Self {
        let of_anchor = KeyWriter::anchor(Slot::of(anchor), kind::NOTABLE, workspace, anchor);
        Self::prefix(of_anchor.bytes(&[0]))
    }

    /// One shelf of it, from one time (inclusive) to another (exclusive).
    pub(crate) fn shelf_between(
        workspace: WorkspaceId,
        anchor: &IdentifierId,
        (public, shelf): (bool, Shelf),
        from: Option<Timestamp>,
        to: Option<Timestamp>,
    ) -> Self {
        let of_shelf = || {
            KeyWriter::anchor(Slot::of(anchor), kind::NOTABLE, workspace, anchor)
                .bytes(&[u8::from(public), shelf as u8])
        };
        Self::between(of_shelf, from, to)
    }

    /// The heads in a slot, of every workspace.
    pub fn slot_heads(slot: Slot) -> Self {
        Self::prefix(KeyWriter::section(slot.number(), kind::HEAD))
    }

    /// The heads of a workspace in a slot.
    pub fn heads(slot: Slot, workspace: WorkspaceId) -> Self {
        Self::prefix(KeyWriter::section(slot.number(), kind::HEAD).u32(workspace.0))
    }

    /// The index of the things of a workspace in a group.
    pub fn things(group: GroupId, workspace: WorkspaceId) -> Self {
        Self::prefix(KeyWriter::group(group, kind::OF_THING).u32(workspace.0))
    }

    /// Its rows for one thing. Both bounds have the prefix, so that a read uses the bloom filters.
    pub fn of_thing(group: GroupId, workspace: WorkspaceId, thing: &IdentifierId) -> Self {
        let of_thing = || KeyWriter::group(group, kind::OF_THING).u32(workspace.0).bytes(&thing.0);
        Self { from: of_thing().finish(), to: of_thing().bytes(&[u8::MAX]).finish() }
    }

    /// The loose dedup marks of an anchor.
    pub(crate) fn all_seen(workspace: WorkspaceId, anchor: &IdentifierId) -> Self {
        Self::prefix(KeyWriter::anchor(Slot::of(anchor), kind::SEEN, workspace, anchor))
    }

    /// Those of a message id, one for each strand.
    pub(crate) fn seen(
        workspace: WorkspaceId,
        anchor: &IdentifierId,
        message: MessageHash,
    ) -> Self {
        Self::prefix(
            KeyWriter::anchor(Slot::of(anchor), kind::SEEN, workspace, anchor).bytes(&message.0),
        )
    }

    /// The loose rollups of an anchor between two days (both inclusive).
    pub(crate) fn rollups_of_days(
        workspace: WorkspaceId,
        anchor: &IdentifierId,
        from: Day,
        through: Day,
    ) -> Self {
        let of_day = |day| {
            KeyWriter::anchor(Slot::of(anchor), kind::ROLLUP, workspace, anchor)
                .day(Some(day))
                .finish()
        };
        Self { from: of_day(from), to: successor(of_day(through)) }
    }

    /// Whether all keys in the range share their first `bytes` bytes.
    pub(crate) fn is_within(&self, bytes: usize) -> bool {
        let Some(prefix) = self.from.get(..bytes) else {
            return false;
        };
        self.to.starts_with(prefix) || self.to <= successor(prefix.to_vec())
    }

    /// Whether the upper bound shares them, too.
    pub(crate) fn ends_within(&self, bytes: usize) -> bool {
        self.from.get(..bytes).is_some_and(|prefix| self.to.starts_with(prefix))
    }

    /// The loose strands of an anchor.
    pub(crate) fn strands(workspace: WorkspaceId, anchor: &IdentifierId) -> Self {
        Self::prefix(KeyWriter::anchor(Slot::of(anchor), kind::STRAND, workspace, anchor))
    }

    /// The loose index of a strand from one time (inclusive) to another (exclusive).
    pub fn strand_interactions_between(
        workspace: WorkspaceId,
        anchor: &IdentifierId,
        strand: &StrandId,
        from: Option<Timestamp>,
        to: Option<Timestamp>,
    ) -> Self {
        let of_strand = || {
            let slot = Slot::of(anchor);
            KeyWriter::anchor(slot, kind::STRAND_INTERACTION, workspace, anchor).bytes(&strand.0)
        };
        Self::between(of_strand, from, to)
    }

    /// The outbox of an anchors group.
    pub fn outbox(group: GroupId) -> Self {
        Self::prefix(KeyWriter::group(group, kind::OUTBOX))
    }

    /// The watermarks of an identity group.
    pub fn watermarks(identity: GroupId) -> Self {
        Self::prefix(KeyWriter::group(identity, kind::WATERMARK))
    }

    /// Loose rows of a workspace's identity graph in an epoch, or inputs, which all epochs share.
    pub fn identity(
        group: GroupId,
        workspace: WorkspaceId,
        epoch: u32,
        prefix: &RowPrefix,
    ) -> Self {
        let epoch = if prefix.is_input() { INPUTS } else { epoch };
        let writer = KeyWriter::group(group, kind::IDENTITY).u32(workspace.0).u32(epoch);
        Self::prefix(writer.bytes(&identity_key::prefix(prefix)))
    }

    /// All rows derived under the rules of an epoch.
    pub fn identity_epoch(group: GroupId, workspace: WorkspaceId, epoch: u32) -> Self {
        let writer = KeyWriter::group(group, kind::IDENTITY);
        Self::prefix(writer.u32(workspace.0).u32(epoch))
    }

    /// The records of the vertices of an epoch.
    pub(crate) fn vertices(group: GroupId, workspace: WorkspaceId, epoch: u32) -> Self {
        let writer = KeyWriter::group(group, kind::IDENTITY).u32(workspace.0).u32(epoch);
        Self::prefix(writer.bytes(&[identity_key::RECORD]))
    }

    /// All workspaces.
    pub fn workspaces() -> Self {
        Self::prefix(KeyWriter::group(GroupId::Registry, kind::WORKSPACE))
    }

    /// All access keys.
    pub fn access_keys() -> Self {
        Self::prefix(KeyWriter::group(GroupId::Registry, kind::ACCESS_KEY))
    }

    /// All nodes of the cluster.
    pub fn nodes() -> Self {
        Self::prefix(KeyWriter::group(GroupId::Registry, kind::NODE))
    }

    /// The sources of a workspace, with a row for each node.
    pub fn sources(workspace: WorkspaceId) -> Self {
        Self::prefix(KeyWriter::group(GroupId::Registry, kind::SOURCE).u32(workspace.0))
    }

    /// The quotas of all workspaces.
    pub fn quotas() -> Self {
        Self::prefix(KeyWriter::group(GroupId::Registry, kind::QUOTAS))
    }

    /// The sizes of all workspaces in an anchors group.
    pub fn stored_bytes(group: GroupId) -> Self {
        Self::prefix(KeyWriter::group(group, kind::STORED_BYTES))
    }

    /// The audit records of a class, oldest first.
    pub fn audit_records(workspace: WorkspaceId, class: AuditClass) -> Self {
        let writer = KeyWriter::group(GroupId::Registry, kind::AUDIT_RECORD).u32(workspace.0);
        Self::prefix(writer.bytes(&[class.byte()]))
    }

    /// The index entries from a customer to the audit records, oldest first.
    pub fn audited_customer(workspace: WorkspaceId, customer: &IdentifierId) -> Self {
        let writer = KeyWriter::group(GroupId::Registry, kind::AUDITED_CUSTOMER).u32(workspace.0);
        Self::prefix(writer.bytes(&customer.0))
    }

    /// All webhooks.
    pub fn all_webhooks() -> Self {
        Self::prefix(KeyWriter::group(GroupId::Registry, kind::WEBHOOK))
    }

    /// The webhooks of a workspace.
    pub fn webhooks(workspace: WorkspaceId) -> Self {
        Self::prefix(KeyWriter::group(GroupId::Registry, kind::WEBHOOK).u32(workspace.0))
    }

    /// The dead letters of a webhook, oldest first.
    pub fn dead_letters(workspace: WorkspaceId, webhook: u64) -> Self {
        let writer = KeyWriter::group(GroupId::Registry, kind::DEAD_LETTER).u32(workspace.0);
        Self::prefix(writer.u64(webhook))
    }

    /// The transitions of the segments of a workspace.
    pub fn transitions(workspace: WorkspaceId) -> Self {
        Self::prefix(KeyWriter::group(GroupId::Registry, kind::TRANSITIONS).u32(workspace.0))
    }

    /// The standings of the segments of a workspace.
    pub fn standings(workspace: WorkspaceId) -> Self {
        Self::prefix(KeyWriter::group(GroupId::Registry, kind::STANDINGS).u32(workspace.0))
    }

    /// The erasures of all workspaces.
    pub fn erasures() -> Self {
        Self::prefix(KeyWriter::group(GroupId::Registry, kind::ERASURE))
    }

    /// All settings.
    pub fn settings() -> Self {
        Self::prefix(KeyWriter::group(GroupId::Registry, kind::SETTING))
    }

    /// The local feed of a group.
    pub fn feed_entries(group: GroupId) -> Self {
        Self::prefix(KeyWriter::section(LOCAL, kind::FEED_ENTRY).u16(group.number()))
    }

    /// The changes of all workspaces in the local feeds.
    pub fn all_feed_changes() -> Self {
        Self::prefix(KeyWriter::section(LOCAL, kind::FEED_CHANGE))
    }

    /// The changes of a workspace in the local feed of a group.
    pub fn feed_changes(workspace: WorkspaceId, group: GroupId) -> Self {
        let writer = KeyWriter::section(LOCAL, kind::FEED_CHANGE);
        Self::prefix(writer.u32(workspace.0).u16(group.number()))
    }

    /// The ends of the local feeds at earlier times.
    pub fn feed_marks() -> Self {
        Self::prefix(KeyWriter::section(LOCAL, kind::FEED_MARK))
    }

    /// The rows of all groups.
    pub fn replicated() -> Self {
        Self::sections(0, LOCAL)
    }

    /// The rows that belong to this node and to no group.
    pub fn local() -> Self {
        Self::sections(LOCAL, u16::MAX)
    }

    /// The rows of a group that belong to no slot.
    pub fn own_rows(group: GroupId) -> Self {
        Self::sections(group.section(), group.section() + 1)
    }

    /// Whether an encoded key is before the range, in it, or after it.
    pub fn place_of(&self, key: &[u8]) -> Ordering {
        match (key < self.from.as_slice(), key < self.to.as_slice()) {
            (true, _) => Ordering::Less,
            (false, true) => Ordering::Equal,
            (false, false) => Ordering::Greater,
        }
    }

    /// Restricts the range to keys after this one.
    pub fn after(mut self, key: &Key) -> Self {
        let mut from = key.encode();
        // The smallest greater byte string.
        from.push(0);
        self.from = self.from.max(from);
        self
    }

    /// Restricts the range to keys before this one.
    pub fn before(mut self, key: &Key) -> Self {
        self.to = self.to.min(key.encode());
        self
    }

    /// Restricts the range to this key and those after it.
    pub fn starting_at(mut self, key: &Key) -> Self {
        self.from = self.from.max(key.encode());
        self
    }

    /// The rows of the sections from `from` (inclusive) to `to` (exclusive).
    pub(crate) fn sections(from: u16, to: u16) -> Self {
        Self { from: from.to_be_bytes().to_vec(), to: to.to_be_bytes().to_vec() }
    }

    /// Whether the range is empty.
    pub(crate) fn is_empty(&self) -> bool {
        self.from >= self.to
    }

    /// The keys that consist of a prefix, a time and an [`InteractionId`]. Both bounds have the
    /// prefix, so that a read in either order can use the bloom filters.
    fn between(
        prefix: impl Fn() -> KeyWriter,
        from: Option<Timestamp>,
        to: Option<Timestamp>,
    ) -> Self {
        const AFTER_ALL: &[u8] = &[u8::MAX; size_of::<(Timestamp, InteractionId)>() + 1];
        Self {
            from: from.map_or_else(&prefix, |from| prefix().time(from)).finish(),
            to: to.map_or_else(|| prefix().bytes(AFTER_ALL), |to| prefix().time(to)).finish(),
        }
    }

    fn prefix(writer: KeyWriter) -> Self {
        Self::with_prefix(writer.finish())
    }

    /// The keys that begin with these bytes.
    pub(crate) fn with_prefix(from: Vec<u8>) -> Self {
        Self { to: successor(from.clone()), from }
    }
}

/// The smallest byte string that is greater than every string with this prefix.
fn successor(mut prefix: Vec<u8>) -> Vec<u8> {
    while let Some(last) = prefix.pop() {
        if last < u8::MAX {
            prefix.push(last + 1);
            return prefix;
        }
    }
    // No section starts with 0xFF, so a prefix never consists of 0xFF bytes only.
    vec![u8::MAX; 3]
}
