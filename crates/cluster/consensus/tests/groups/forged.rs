//! Requests of the wrong node are refused: commands of a node that is no member, votes in the name
//! of another node, and reports of divergence by any node but the leader.

use acquaint_consensus::{Runtime, TokioRuntime};
use acquaint_storage::codec::{self, Stored};
use acquaint_storage::row::VoteRow;
use acquaint_storage::{GroupId, StateDigest};
use acquaint_transport::NodeId;
use bytes::Bytes;
use serde::{Deserialize, Serialize};

use crate::ledger::{entries, group, propose};
use crate::wires::Cluster;

/// The requests between nodes, as an attacker writes them. The order of the variants is that of the
/// real ones.
#[derive(Serialize, Deserialize)]
enum Forged {
    Append,
    Vote { group: GroupId, vote: VoteRow, last: Option<()>, from: Option<VoteRow>, pre: bool },
    TransferLeader,
    Propose { group: GroupId, command: Bytes, requests: Vec<u128> },
    Change,
    ReadIndexes,
    Compare { group: GroupId },
    Digest { group: GroupId, index: u64 },
    Diverged { group: GroupId, index: u64 },
}

impl Stored for Forged {
    const NAME: &'static str = "Request";
    const VERSION: u8 = 1;
}

/// The answers, likewise.
#[derive(Debug, Serialize, Deserialize)]
enum Answer {
    Appended,
    Conflict,
    HigherVote,
    Voted,
    Transferred,
    Applied { index: u64, outcome: Bytes },
    Changed,
    ReadIndexes,
    Compared,
    Digest(Option<StateDigest>),
    Done,
    Installed,
    Refused(Refusal),
}

#[derive(Debug, Serialize, Deserialize)]
enum Refusal {
    NoGroup,
    NotLeader { leader: Option<NodeId> },
    QueueFull,
    CommandTooLarge,
    Unknown,
    Rejected { reason: String },
}

impl Stored for Answer {
    const NAME: &'static str = "Answer";
    const VERSION: u8 = 1;
}

async fn send(cluster: &Cluster, from: u64, to: NodeId, forged: Forged) -> Answer {
    let request = codec::encode(&forged).into();
    codec::decode(&cluster.wires.send(NodeId(from), to, request).await).unwrap()
}

fn reason(answer: Answer) -> String {
    match answer {
        Answer::Refused(Refusal::Rejected { reason }) => reason,
        other => panic!("{other:?}"),
    }
}

#[test]
fn forged_requests_change_nothing() {
    TokioRuntime::run(async {
        let cluster = Cluster::form(&[1, 2, 3].map(NodeId), 1).await;
        assert_eq!(propose(&cluster.group(NodeId(1), 0), b"command").await, 1);
        let leader = cluster.leader(NodeId(1), 0).await;
        let (group, stranger) = (group(0), 9);

        let command = Bytes::from_static(b"forged");
        let forged = Forged::Propose { group, command: command.clone(), requests: Vec::new() };
        let refused = reason(send(&cluster, stranger, leader, forged).await);
        assert!(refused.contains("node 9 is not a member"), "{refused}");
        let refused = reason(send(&cluster, stranger, leader, Forged::Compare { group }).await);
        assert!(refused.contains("node 9 is not a member"), "{refused}");

        let vote = VoteRow { term: 1_000, node: 1, committed: false };
        let forged = Forged::Vote { group, vote, last: None, from: None, pre: false };
        let refused = reason(send(&cluster, stranger, leader, forged).await);
        assert!(refused.contains("that of node 1, not of node 9"), "{refused}");

        let mut followers = [1, 2, 3].map(NodeId).into_iter().filter(|node| *node != leader);
        let (victim, other) = (followers.next().unwrap(), followers.next().unwrap());
        for from in [stranger, other.0, victim.0] {
            let answer = send(&cluster, from, victim, Forged::Diverged { group, index: 1 }).await;
            let refused = reason(answer);
            assert!(refused.contains("does not lead"), "{refused}");
        }
        assert_eq!(cluster.nodes[&victim].failure(), None, "it continues");
        assert_eq!(entries(&cluster.stores[&leader], group).count, 1, "nothing was applied");
        assert_eq!(cluster.nodes[&leader].counters().requests_refused.get(), 3);

        // The same command of a member is applied, so the forged requests are well-formed.
        let answer = send(
            &cluster,
            other.0,
            leader,
            Forged::Propose { group, command, requests: Vec::new() },
        )
        .await;
        assert!(matches!(answer, Answer::Applied { .. }), "{answer:?}");
        send(&cluster, leader.0, victim, Forged::Diverged { group, index: 1 }).await;
        assert!(cluster.nodes[&victim].failure().is_some(), "the leader is believed");
    });
}
