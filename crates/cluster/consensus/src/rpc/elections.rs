//! Tests of votes: a granted vote is on disk before the candidate learns of it.
//!
//! A voter that forgets a vote in a crash may grant another one in the same term. Then two leaders
//! share the term, and one of them overwrites what the other has acknowledged.

#![allow(clippy::unwrap_used)]

use std::fs;
use std::path::Path;
use std::sync::{Arc, OnceLock};
use std::time::Duration;

use acquaint_storage::row::{PositionRow, VoteRow};
use acquaint_storage::{GroupId, SlotMap, Store, StoreOptions, codec};
use acquaint_transport::{CallError, Handler, Lane, NodeId, Transport};
use bytes::Bytes;
use futures::future::BoxFuture;

use crate::machine::{Machine, Nothing};
use crate::rpc::protocol::{Answer, Request};
use crate::{Consensus, Options, TokioRuntime};

const GROUP: GroupId = GroupId::Anchors(0);
const VOTER: NodeId = NodeId(1);

/// A transport that reaches no other node. The test calls its handler.
#[derive(Default)]
struct Unconnected(OnceLock<Arc<dyn Handler>>);

impl Transport for Unconnected {
    fn serve(&self, handler: Arc<dyn Handler>) {
        assert!(self.0.set(handler).is_ok());
    }

    fn call(
        &self,
        to: NodeId,
        _lane: Lane,
        _request: Bytes,
        _within: Duration,
    ) -> BoxFuture<'static, Result<Bytes, CallError>> {
        let reason = "the test has one node".to_owned();
        Box::pin(std::future::ready(Err(CallError::Unreachable { to, reason })))
    }
}

/// One voter of three.
struct Voter {
    consensus: Consensus<TokioRuntime>,
    transport: Arc<Unconnected>,
    store: Store,
}

impl Voter {
    async fn start(directory: &Path) -> Self {
        let mut options = StoreOptions::new(directory);
        options.free_bytes_min = 0;
        let store = Store::open(&options).unwrap();
        let machine: Arc<dyn Machine> = Arc::new(Nothing);
        let groups = vec![(GROUP, machine)];
        let mut options = Options::new(VOTER, store.clone(), SlotMap::new(1), groups);
        let transport = Arc::new(Unconnected::default());
        options.transport = transport.clone();
        options.form = Some((1..=3).map(|node| (NodeId(node), format!("node-{node}"))).collect());
        // The voter itself is no candidate during the test.
        options.election_timeout_min = Duration::from_secs(600);
        options.election_timeout_max = Duration::from_secs(1_200);
        let consensus = Consensus::start(options).await.unwrap();
        Voter { consensus, transport, store }
    }

    /// Whether the voter grants its vote to a candidate with a longer log.
    async fn votes(&self, term: u64, candidate: u64) -> bool {
        let request = Request::Vote {
            group: GROUP,
            vote: VoteRow { term, node: candidate, committed: false },
            last: Some(PositionRow { term: term - 1, node: candidate, index: 100 }),
            transfer_from: None,
            is_pre_vote: false,
        };
        self.grants(candidate, request).await
    }

    async fn answer(&self, from: u64, request: Request) -> Answer {
        let handler = self.transport.0.get().unwrap();
        codec::decode(&handler.handle(NodeId(from), Lane::Control, request.encode()).await).unwrap()
    }

    async fn grants(&self, candidate: u64, request: Request) -> bool {
        match self.answer(candidate, request).await {
            Answer::Voted { granted, .. } => granted,
            other => panic!("unexpected answer: {other:?}"),
        }
    }
}

/// Copies the files of a running store, as a crash would leave them.
fn copy(from: &Path, to: &Path) {
    fs::create_dir_all(to).unwrap();
    for entry in fs::read_dir(from).unwrap() {
        let entry = entry.unwrap();
        let to = to.join(entry.file_name());
        match entry.file_type().unwrap().is_dir() {
            true => copy(&entry.path(), &to),
            false => drop(fs::copy(entry.path(), to).unwrap()),
        }
    }
}

#[tokio::test(flavor = "multi_thread")]
async fn a_granted_vote_is_remembered_after_a_crash() {
    let (directory, crashed) = (tempfile::tempdir().unwrap(), tempfile::tempdir().unwrap());
    let voter = Voter::start(directory.path()).await;
    let syncs = voter.store.syncs();
    assert!(voter.votes(9, 3).await);
    assert!(voter.store.syncs() > syncs, "the vote is not synced");
    copy(directory.path(), crashed.path());
    voter.consensus.shutdown().await;

    let voter = Voter::start(crashed.path()).await;
    assert!(!voter.votes(9, 2).await, "two candidates have its vote in one term");
    assert!(voter.votes(10, 2).await);
    voter.consensus.shutdown().await;
}

#[tokio::test(flavor = "multi_thread")]
async fn only_a_transfer_by_the_present_leader_ends_its_lease() {
    let (group, last) = (GROUP, Some(PositionRow { term: 9, node: 3, index: 100 }));
    let leader = |term, node| VoteRow { term, node, committed: true };
    let vote = VoteRow { term: 10, node: 2, committed: false };
    for (transfer_from, is_granted) in
        [(Some(leader(9, 3)), true), (Some(leader(9, 2)), false), (None, false)]
    {
        let request = Request::Vote { group, vote, last, transfer_from, is_pre_vote: false };
        let directory = tempfile::tempdir().unwrap();
        let voter = Voter::start(directory.path()).await;
        let (vote, entries) = (leader(9, 3), Vec::new());
        let heartbeat = Request::Append { group, vote, previous: None, entries, committed: None };
        assert_eq!(voter.answer(3, heartbeat).await, Answer::Appended);
        assert_eq!(voter.grants(2, request.clone()).await, is_granted, "{request:?}");
        voter.consensus.shutdown().await;
    }
}
