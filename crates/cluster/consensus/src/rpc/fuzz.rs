//! Fuzz targets: requests and answers of other nodes.

use std::collections::{BTreeMap, BTreeSet};
use std::fmt::Debug;

use acquaint_fuzz::Target;
use acquaint_storage::codec::{self, Stored};
use acquaint_storage::row::{EntryRow, MembersRow, PayloadRow, PositionRow, VoteRow};
use acquaint_storage::{GroupId, Manifest, SlotMap, SnapshotFile, StateDigest, StreamPage};
use acquaint_transport::NodeId;
use bytes::Bytes;

use crate::group::membership::Change;
use crate::links::{Link, LinkReport};
use crate::log::encoding;
use crate::rpc::protocol::{Answer, NotTransferred, ReadIndex, Refusal, Request, StreamStep};

const GROUP: GroupId = GroupId::Anchors(2);
const VOTE: VoteRow = VoteRow { term: 300, node: 1, committed: true };
const LAST: Option<PositionRow> = Some(PositionRow { term: 300, node: 1, index: 70_000 });

/// The memory for a message with a damaged length, and for the message in its place.
const BYTES_MAX: u64 = 2 * codec::VALUE_BYTES_MAX as u64;

/// Decodes a message. What decodes must survive another encoding.
fn decoded<T: Stored + PartialEq + Debug>(bytes: &[u8]) -> Option<T> {
    let message = codec::decode::<T>(bytes).ok()?;
    let again = codec::decode::<T>(&codec::encode(&message));
    assert_eq!(again.ok().as_ref(), Some(&message));
    Some(message)
}

fn entries() -> Vec<EntryRow> {
    let members = MembersRow {
        voters: vec![BTreeSet::from([1, 2]), BTreeSet::from([1])],
        addresses: BTreeMap::from([(1, "a:1".to_owned()), (2, "b:1".to_owned())]),
    };
    let payloads = [
        PayloadRow::Blank,
        PayloadRow::Command(Bytes::from_static(b"command")),
        PayloadRow::Members(members),
    ];
    let entry = |(index, payload)| EntryRow {
        position: PositionRow { term: 300, node: 1, index },
        payload,
    };
    (70_001..).zip(payloads).map(entry).collect()
}

fn requests() -> Vec<Request> {
    let (group, vote, last, to) = (GROUP, VOTE, LAST, NodeId(2));
    let command = Bytes::from_static(b"command");
    let file = SnapshotFile { name: "000000.sst".to_owned(), bytes: 1_000, crc32: 7, rows: 12 };
    let manifest = Manifest {
        group,
        slot_map: SlotMap::new(16),
        applied: Some(vec![1, 2, 3]),
        membership: None,
        files: vec![file],
    };
    let page = StreamPage { number: 300, is_last: true, crc32: 7, bytes: command.clone() };
    let stream = |step| Request::Stream { group, vote, serial: 3, step };
    vec![
        stream(StreamStep::Begin { format: 4, manifest: Box::new(manifest) }),
        stream(StreamStep::Page(page)),
        Request::Append { group, vote, previous: last, entries: entries(), committed: last },
        Request::Vote { group, vote, last, transfer_from: Some(vote), is_pre_vote: true },
        Request::TransferLeader { group, from: vote, to, last },
        Request::Propose { group, command, requests: vec![u128::MAX] },
        Request::Change { group, change: Change::AddLearner { node: to, address: "b:1".into() } },
        Request::Change { group, change: Change::Promote { nodes: BTreeSet::from([to]) } },
        Request::ReadIndexes { groups: vec![GroupId::Registry, group], lease: true },
        Request::Digest { group, index: 300 },
        Request::Progress { group },
        Request::WouldLead { group },
        Request::Probe,
        Request::Confirmed { group, entry: PositionRow { term: 2, node: 1, index: 7 } },
    ]
}

fn answers() -> Vec<Answer> {
    let reason = "the group stops".to_owned();
    let not_leader = ReadIndex::NotLeader { leader: Some(NodeId(2)) };
    vec![
        Answer::Appended,
        Answer::HigherVote(VOTE),
        Answer::Voted { vote: VOTE, last: LAST, granted: true },
        Answer::Transferred(Err(NotTransferred::LogNotFlushed { expected: LAST, actual: None })),
        Answer::Applied { index: 300, outcome: Bytes::from_static(b"outcome") },
        Answer::ReadIndexes(vec![(GROUP, ReadIndex::At(300)), (GroupId::Registry, not_leader)]),
        Answer::Digest(Some(StateDigest { hash: u128::MAX, rows: 300 })),
        Answer::Probed(LinkReport {
            links: [(NodeId(2), Link::OneWay)].into(),
            refuses_to_lead: true,
        }),
        Answer::Refused(Refusal::CommandTooLarge { bytes: 300, bytes_max: 200 }),
        Answer::Refused(Refusal::Stopped { reason }),
    ]
}

#[test]
fn peer_requests() {
    let corpus: Vec<Bytes> = requests().iter().map(Request::encode).collect();
    Target::new("peer requests", corpus, 10_000).bytes_max(BYTES_MAX).test(|input| {
        let request = decoded::<Request>(input);
        if let Some(Request::Append { entries, .. }) = &request {
            for entry in entries.iter().cloned().filter_map(|row| encoding::entry(row).ok()) {
                let row = encoding::entry_row(&entry);
                assert_eq!(encoding::entry(row).expect("it has been one"), entry);
            }
        }
        request.is_some()
    });
}

#[test]
fn peer_answers() {
    let corpus: Vec<Bytes> = answers().iter().map(Answer::encode).collect();
    let target = Target::new("peer answers", corpus, 10_000).bytes_max(BYTES_MAX);
    target.test(|input| decoded::<Answer>(input).is_some());
}
