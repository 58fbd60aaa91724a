//! One key of every kind. Their bytes are frozen.

use acquaint_identity as identity;
use acquaint_profile::reading::{Shelf, Tie};
use acquaint_profile::{Day, IdentifierId, Timestamp};
use acquaint_storage::{AuditClass, GroupId, Key, KeyDigest, MessageHash, NameHash, Slot};

use super::{ROW, STRAND, TIME, WORKSPACE};

fn graph() -> Vec<(&'static str, identity::RowKey)> {
    use identity::{FactId, KeyId, Rank, RowKey, SourceId, Stage, StrandId, TraitKind, ValueId};
    let (vertex, other) = (KeyId([0x11; 16]), KeyId([0x22; 16]));
    let (strand, source, id) =
        (StrandId([0x33; 16]), SourceId([0x44; 16]), identity::IdentifierId([0x55; 16]));
    let (value, rank) = (ValueId([0x66; 16]), Rank(7));
    vec![
        ("graph.evidence", RowKey::Evidence { anchor: vertex, strand, source }),
        ("graph.withheld", RowKey::Withheld { source, strand }),
        (
            "graph.vertex-evidence",
            RowKey::VertexEvidence {
                vertex,
                trust: identity::Trust::Server,
                strand,
                source,
                anchor: other,
            },
        ),
        ("graph.node", RowKey::Vertex { vertex }),
        ("graph.link", RowKey::Link { vertex, rank, neighbour: other }),
        ("graph.first-name", RowKey::Trait { vertex, kind: TraitKind::FirstName, value }),
        ("graph.birth-date", RowKey::Trait { vertex, kind: TraitKind::BirthDate, value }),
        ("graph.identifier", RowKey::Identifier { vertex, id }),
        ("graph.spelling", RowKey::Spelling { id }),
        ("graph.profile", RowKey::Profile { root: vertex }),
        ("graph.member", RowKey::Member { holder: vertex, vertex: other, id, strand }),
        ("graph.candidate", RowKey::Candidate { vertex, other }),
        ("graph.fact", RowKey::Fact { fact: FactId([0x77; 16]) }),
        ("graph.pending", RowKey::Pending { of: vertex.0, stage: Stage::STRAND }),
        ("graph.rules", RowKey::Rules { epoch: 0x0102_0304 }),
        ("graph.via", RowKey::CoOccurrence { vertex, other }),
        ("graph.attribution", RowKey::Attribution { strand }),
        ("graph.revoked", RowKey::Revoked { source }),
        ("graph.epochs", RowKey::Epochs),
        ("graph.extent", RowKey::Extent { root: vertex }),
        ("graph.pending-count", RowKey::PendingCount),
        ("graph.claim", RowKey::Claim { vertex, rank: Rank(1), neighbour: KeyId([9; 16]) }),
        ("graph.mail", RowKey::Mail { vertex, rank: Rank(1), neighbour: KeyId([9; 16]) }),
        ("graph.safeguard-count", RowKey::SafeguardCount),
        ("graph.safeguards", RowKey::Safeguards { vertex }),
        ("graph.seen", RowKey::Trait { vertex, kind: TraitKind::Seen, value }),
    ]
}

/// One key of every kind.
pub(crate) fn all() -> Vec<(&'static str, Key)> {
    let (slot, workspace, anchor) =
        (Slot::new(0x0ABC).unwrap(), WORKSPACE, IdentifierId([0xA1; 16]));
    let (group, identity, index, seq) =
        (GroupId::Anchors(0x12), GroupId::Identity(3), 0x0102_0304_0506_0708, 0x0A0B_0C0D);
    let vertex = identity::KeyId([0x11; 16]);
    let mut keys = vec![
        ("head", Key::Head { slot, workspace, anchor }),
        ("vertex", Key::Vertex { group: identity, workspace, epoch: 0x0A0B_0C0D, vertex }),
        ("interaction", Key::Interaction { slot, workspace, anchor, time: TIME, row: ROW }),
        (
            "interaction.before-1970",
            Key::Interaction { slot, workspace, anchor, time: Timestamp(-1), row: ROW },
        ),
        (
            "seen",
            Key::Seen { slot, workspace, anchor, message: MessageHash([0xB2; 16]), strand: None },
        ),
        (
            "seen.otherwise",
            Key::Seen {
                slot,
                workspace,
                anchor,
                message: MessageHash([0xB2; 16]),
                strand: Some(STRAND),
            },
        ),
        ("rollup.whole", Key::Rollup { slot, workspace, anchor, day: None }),
        ("rollup.day", Key::Rollup { slot, workspace, anchor, day: Some(Day(20_119)) }),
        ("rollup.overflow", Key::RollupOverflow { slot, workspace, anchor, day: None }),
        ("strand", Key::Strand { slot, workspace, anchor, strand: STRAND }),
        (
            "strand-interaction",
            Key::StrandInteraction {
                slot,
                workspace,
                anchor,
                strand: STRAND,
                time: TIME,
                row: ROW,
            },
        ),
        ("outbox", Key::Outbox { group, index, seq }),
        ("watermark", Key::Watermark { identity, from: group }),
        ("workspace", Key::Workspace { id: workspace }),
        ("workspace-name", Key::WorkspaceName { name: NameHash([0xD3; 16]) }),
        ("access-key", Key::AccessKey { digest: KeyDigest([0xE4; 32]) }),
        ("setting", Key::Setting { name: "slot_map".to_owned() }),
        ("node", Key::Node { node: 0x0102_0304 }),
        ("source", Key::Source { workspace, source: identity::SourceId([0xF5; 16]), node: 300 }),
        ("slots", Key::Slots { group: GroupId::Anchors(0x12) }),
        ("quotas", Key::Quotas { workspace }),
        ("stored-bytes", Key::StoredBytes { group, workspace }),
        ("feed-entry", Key::FeedEntry { group, index }),
        ("feed-change", Key::FeedChange { workspace, group: identity, index }),
        ("feed-mark", Key::FeedMark { time: TIME }),
        (
            "audit-record",
            Key::AuditRecord { workspace, class: AuditClass::Changes, time: TIME, id: index },
        ),
        (
            "audited-customer",
            Key::AuditedCustomer {
                workspace,
                customer: anchor,
                time: TIME,
                id: index,
                class: AuditClass::Lookups,
            },
        ),
        ("audit-extent", Key::AuditExtent { workspace, class: AuditClass::Lookups }),
        ("webhook", Key::Webhook { workspace, id: index }),
        ("delivery", Key::Delivery { workspace, webhook: index }),
        ("attempts", Key::Attempts { workspace, webhook: index }),
        ("subscription", Key::Subscription { workspace, webhook: index }),
        ("standings", Key::Standings { workspace, profile: anchor }),
        ("transitions", Key::Transitions { workspace, number: 301 }),
        ("erasure", Key::Erasure { workspace, id: NameHash([0xD3; 16]) }),
        ("fence", Key::Fence { group }),
        ("refolds", Key::Refolds { group }),
        ("refold-sums", Key::RefoldSums { group }),
        ("aliases", Key::Aliases { group, workspace }),
        (
            "notable",
            Key::Notable {
                slot,
                workspace,
                anchor,
                public: true,
                shelf: Shelf::Contacts,
                time: TIME,
                row: ROW,
            },
        ),
        (
            "of-thing",
            Key::OfThing {
                group,
                workspace,
                thing: IdentifierId([0xE4; 16]),
                tie: Tie::Joins,
                anchor,
                time: TIME,
                row: ROW,
            },
        ),
        ("dead-letter", Key::DeadLetter { workspace, webhook: index, number: 300 }),
    ];
    let graph = graph().into_iter();
    keys.extend(
        graph.map(|(name, row)| (name, Key::identity(identity, workspace, 0x0A0B_0C0D, row))),
    );
    keys
}
