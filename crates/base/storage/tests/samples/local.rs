//! The values that belong to a node: its identity, its logs, its feed and its snapshots.

use std::collections::{BTreeMap, BTreeSet};

use acquaint_identity as identity;
use acquaint_profile::IdentifierId;
use acquaint_storage::row::*;
use acquaint_storage::{GroupId, Manifest, SlotMap, SnapshotFile};

use super::{STRAND, TIME, WORKSPACE};
use crate::frozen::Frozen;

pub(crate) fn add_to(frozen: &mut Frozen) {
    let slot_map = SlotMap { version: 300, ..SlotMap::new(16).with_identity_groups(3) };
    frozen.add([("slot-map", slot_map)]);
    let peers = BTreeMap::from([(1, "node-1:7000".to_owned())]);
    let node =
        NodeRow { cluster: [0xC1; 16], node: 300, slot_map, peers, is_first: false, generation: 7 };
    frozen.add([("node", node)]);
    let name = "current-000000.sst".to_owned();
    let manifest = Manifest {
        group: GroupId::Anchors(2),
        slot_map,
        applied: Some(vec![1, 2, 3]),
        membership: None,
        files: vec![SnapshotFile { name, bytes: 1000, crc32: 0xDEAD_BEEF, rows: 12 }],
    };
    frozen.add([("manifest", manifest)]);
    add_log(frozen);
    add_feed(frozen);
}

fn add_log(frozen: &mut Frozen) {
    let position = PositionRow { term: 300, node: 1, index: 70_000 };
    let members = MembersRow {
        voters: vec![BTreeSet::from([1, 2]), BTreeSet::from([1])],
        addresses: BTreeMap::from([(1, "127.0.0.1:7000".to_owned())]),
    };
    let entry = |payload| EntryRow { position, payload };
    frozen.add([("position", position)]);
    frozen.add([
        ("blank", entry(PayloadRow::Blank)),
        ("command", entry(PayloadRow::Command(vec![1, 0, 2].into()))),
        ("members", entry(PayloadRow::Members(members.clone()))),
    ]);
    frozen.add([("membership", MembershipRow { position: Some(position), members })]);
    frozen.add([("vote", VoteRow { term: 300, node: 1, committed: true })]);
}

fn add_feed(frozen: &mut Frozen) {
    let causes = || CauseList::from_iter(Causes::EACH);
    let row = |change| FeedChangeRow { number: 300, previous: 70_000, change, causes: causes() };
    let added = AddedInteractions {
        anchor: IdentifierId([0xA1; 16]),
        strand: STRAND,
        day: TIME.day(),
        facts: FactSections::SENTIMENT.with(FactSections::TRAITS),
        effects: acquaint_storage::row::ValueEffects {
            traits: Some(acquaint_profile::rollup::Effect::NONE),
            groups: None,
        },
    };
    let id = identity::IdentifierId([1; 16]);
    let changes = [
        identity::Cause::Strand(id, identity::StrandId(STRAND.0)),
        identity::Cause::Undo(identity::FactId([0xFA; 16])),
        identity::Cause::Step,
        identity::Cause::Rules(300),
    ]
    .map(|cause| identity::ProfileChange { old: [].into(), new: [id].into(), cause });
    frozen.add([("entry", FeedEntryRow { previous: 300, workspaces: vec![WORKSPACE] })]);
    frozen.add([
        ("interactions", row(FeedChange::Interactions(vec![added]))),
        ("profiles", row(FeedChange::Profiles { changes: changes.into(), members: vec![id] })),
        ("rules", row(FeedChange::All(AllChanged::Rules(300)))),
        ("order-sources", row(FeedChange::All(AllChanged::OrderSources))),
        ("too-many", row(FeedChange::All(AllChanged::TooMany))),
        ("policy", row(FeedChange::All(AllChanged::Policy))),
        ("consent-purposes", row(FeedChange::All(AllChanged::ConsentPurposes))),
    ]);
    let groups = [(GroupId::Registry, 12), (GroupId::Anchors(2), 300)];
    frozen.add([("cursor", FeedCursor::from_iter(groups))]);
    frozen.add([("span", FeedSpan { after: 5, through: 300 })]);
}
