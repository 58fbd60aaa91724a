//! openraft's network interface over a [`Transport`].
//!
//! ```text
//! replication ─► stream_append ─► up to APPENDS_IN_FLIGHT requests, answered in order ─┐
//! heartbeat   ─► stream_append ─► one request on the control lane ─────────────────────┤
//! election    ─► vote, pre_vote, transfer_leader ──────────────────────────────────────┼─► Transport
//! snapshot    ─► full_snapshot: see `snapshot::send` ──────────────────────────────────┘
//! ```
//!
//! - Entries use the log lane and heartbeats the control lane, so that a heartbeat never waits
//!   behind entries. Once a stream has carried entries, all its requests stay on the log lane,
//!   because they must not overtake them.
//! - A silent peer gets no appends. The lease of a leader that only sends would otherwise be
//!   renewed on its followers, and prevent their election.
//! - Every method is implemented here, because openraft's defaults do not fit: its `pre_vote`
//!   always *grants*, its `stream_append` sends one request at a time, and its `transfer_leader`
//!   fails.

use std::collections::BTreeSet;
use std::future::Future;
use std::sync::Arc;
use std::time::Duration;

use acquaint_storage::GroupId;
use acquaint_transport::{CallError, Lane, NodeId, Transport};
use futures::{Stream, StreamExt};
use openraft::base::{BoxFuture, BoxStream};
use openraft::errors::{NetworkError, RPCError, ReplicationClosed, StreamingError, Unreachable};
use openraft::network::{RPCOption, RaftNetworkFactory, RaftNetworkV2};
use openraft::raft::{
    AppendEntriesRequest, AppendError, AppendResult, SnapshotResponse, TransferLeaderError,
    TransferLeaderRequest, TransferLeaderResponse, VoteRequest, VoteResponse,
};
use openraft::{BasicNode, OptionalSend};
use parking_lot::Mutex;

use crate::links::Links;
use crate::log::encoding;
use crate::rpc::client::ask;
use crate::rpc::confirmations::Confirmations;
use crate::rpc::protocol::{Answer, NotTransferred, Refusal, Request};
use crate::runtime::Runtime;
use crate::state::snapshot::{Sender, Snapshot, SnapshotData};
use crate::type_config::{LogId, Types, Vote};

/// Append requests of one group to one peer that may be unanswered at the same time.
const APPENDS_IN_FLIGHT: usize = 8;

/// The factory for the network clients of one group.
#[derive(Clone)]
pub(crate) struct NetworkFactory {
    group: GroupId,
    transport: Arc<dyn Transport>,
    append_timeout: Duration,
    snapshots: Sender,
    confirmations: Arc<Confirmations>,
    links: Arc<Links>,
    /// The peers whose next entries are not sent.
    interrupted: Arc<Mutex<BTreeSet<NodeId>>>,
}

/// The network client of one group for one peer.
#[derive(Clone)]
pub(crate) struct PeerNetwork {
    target: NodeId,
    peers: NetworkFactory,
}

impl NetworkFactory {
    pub(crate) fn new(
        group: GroupId,
        transport: Arc<dyn Transport>,
        append_timeout: Duration,
        snapshots: Sender,
        confirmations: Arc<Confirmations>,
        links: Arc<Links>,
    ) -> Self {
        let interrupted = Arc::default();
        Self { group, transport, append_timeout, snapshots, confirmations, links, interrupted }
    }

    /// Ends the stream of entries to a peer, so that openraft can purge what it has not sent.
    pub(crate) fn interrupt(&self, node: NodeId) {
        self.interrupted.lock().insert(node);
    }
}

impl<R: Runtime> RaftNetworkFactory<Types<R>> for NetworkFactory {
    type Network = PeerNetwork;

    async fn new_client(&mut self, target: NodeId, _node: &BasicNode) -> PeerNetwork {
        let peers = self.clone();
        PeerNetwork { target, peers }
    }
}

impl PeerNetwork {
    fn ask(
        &self,
        lane: Lane,
        request: &Request,
        within: Duration,
    ) -> impl Future<Output = Result<Answer, CallError>> + Send + use<> {
        ask(&*self.peers.transport, self.target, lane, request, within)
    }

    /// The reason to send no append now.
    fn obstacle(&self, lane: Lane) -> Option<CallError> {
        let (to, peers) = (self.target, &self.peers);
        if lane == Lane::Log && peers.interrupted.lock().remove(&to) {
            return Some(CallError::Unreachable { to, reason: "it is too far behind".to_owned() });
        }
        peers.links.check(to).err()
    }

    /// Sends an append request or a heartbeat, and waits for the result.
    fn append<R: Runtime>(
        &self,
        lane: Lane,
        request: AppendEntriesRequest<Types<R>>,
    ) -> impl Future<Output = Result<AppendResult<Types<R>>, RPCError<Types<R>>>> + Send + use<R>
    {
        let previous = request.prev_log_id;
        let last = request.entries.last().map_or(previous, |entry| Some(entry.log_id));
        let (confirmations, target, vote) =
            (self.peers.confirmations.clone(), self.target, request.vote);
        let expected = confirmations.expect(target, vote, request.leader_commit);
        let request = Request::Append {
            group: self.peers.group,
            vote: encoding::vote_row(&request.vote),
            previous: previous.map(encoding::position),
            entries: request.entries.iter().map(encoding::entry_row).collect(),
            committed: request.leader_commit.map(encoding::position),
        };
        let answer = match self.obstacle(lane) {
            None => Ok(self.ask(lane, &request, self.peers.append_timeout)),
            Some(error) => Err(error),
        };
        async move {
            let answer = answer.map_err(failed)?.await.map_err(failed)?;
            match answer {
                Answer::Appended => confirmations.confirm(target, vote, last),
                Answer::Conflict if previous <= expected => {
                    confirmations.note_loss::<R>(target);
                    let reason = "the peer has lost entries that it had confirmed";
                    return Err(RPCError::Unreachable(Unreachable::from_string(reason)));
                }
                _ => {}
            }
            appended(answer, previous, last)
        }
    }

    async fn request_vote<R: Runtime>(
        &self,
        request: VoteRequest<Types<R>>,
        option: &RPCOption,
        is_pre_vote: bool,
    ) -> Result<VoteResponse<Types<R>>, RPCError<Types<R>>> {
        let request = Request::Vote {
            group: self.peers.group,
            vote: encoding::vote_row(&request.vote),
            last: request.last_log_id.map(encoding::position),
            transfer_from: request.leadership_transfer_from.as_ref().map(encoding::vote_row),
            is_pre_vote,
        };
        match self.ask(Lane::Control, &request, option.soft_ttl()).await.map_err(failed)? {
            Answer::Voted { vote, last, granted } => {
                // A new leader can fill the log of a voter without ever meeting a conflict.
                let last = last.map(encoding::log_id);
                self.peers.confirmations.check_log_end::<R>(self.target, last);
                Ok(VoteResponse::new(encoding::vote(vote), last, granted))
            }
            other => Err(unexpected(&other)),
        }
    }
}

fn appended<R: Runtime>(
    answer: Answer,
    previous: Option<LogId>,
    last: Option<LogId>,
) -> Result<AppendResult<Types<R>>, RPCError<Types<R>>> {
    match (answer, previous) {
        (Answer::Appended, _) => Ok(Ok(last)),
        (Answer::Conflict, Some(previous)) => {
            Ok(Err(AppendError::Conflict { log_id: previous, hint: None }))
        }
        (Answer::HigherVote(vote), _) => Ok(Err(AppendError::HigherVote(encoding::vote(vote)))),
        (other, _) => Err(unexpected(&other)),
    }
}

/// openraft retries `Network` errors at once and `Unreachable` errors after a pause.
fn failed<R: Runtime>(error: CallError) -> RPCError<Types<R>> {
    if error.may_have_arrived() {
        RPCError::Network(NetworkError::new(&error))
    } else {
        RPCError::Unreachable(Unreachable::new(&error))
    }
}

/// A peer without a running replica of the group counts as unreachable.
fn unexpected<R: Runtime>(answer: &Answer) -> RPCError<Types<R>> {
    let reason = match answer {
        Answer::Refused(Refusal::NoGroup) => "the peer does not have the group".to_string(),
        Answer::Refused(Refusal::Stopped { reason }) => {
            format!("the replica of the peer has stopped: {reason}")
        }
        other => format!("unexpected answer: {other:?}"),
    };
    RPCError::Unreachable(Unreachable::from_string(reason))
}

impl<R: Runtime> RaftNetworkV2<Types<R>> for PeerNetwork {
    type SnapshotData = SnapshotData;

    async fn append_entries(
        &mut self,
        request: AppendEntriesRequest<Types<R>>,
        _option: RPCOption,
    ) -> Result<AppendResult<Types<R>>, RPCError<Types<R>>> {
        self.append(lane_of(&request), request).await
    }

    fn stream_append<'s, S>(
        &'s mut self,
        input: S,
        _option: RPCOption,
    ) -> BoxFuture<
        's,
        Result<
            BoxStream<'s, Result<AppendResult<Types<R>>, RPCError<Types<R>>>>,
            RPCError<Types<R>>,
        >,
    >
    where
        S: Stream<Item = AppendEntriesRequest<Types<R>>> + OptionalSend + Unpin + 'static,
    {
        let peer = self.clone();
        let mut lane = Lane::Control;
        let answers = input
            .map(move |request| {
                lane = lane.max(lane_of(&request));
                peer.append(lane, request)
            })
            .buffered(APPENDS_IN_FLIGHT);
        // Requests after a failed one assumed its success, so their results are dropped.
        let until_failure = answers.scan(false, |failed, answer| {
            let before = std::mem::replace(failed, !matches!(answer, Ok(Ok(_))));
            std::future::ready((!before).then_some(answer))
        });
        let answers: BoxStream<'s, _> = Box::pin(until_failure);
        Box::pin(std::future::ready(Ok(answers)))
    }

    async fn vote(
        &mut self,
        request: VoteRequest<Types<R>>,
        option: RPCOption,
    ) -> Result<VoteResponse<Types<R>>, RPCError<Types<R>>> {
        self.request_vote(request, &option, false).await
    }

    async fn pre_vote(
        &mut self,
        request: VoteRequest<Types<R>>,
        option: RPCOption,
    ) -> Result<VoteResponse<Types<R>>, RPCError<Types<R>>> {
        self.request_vote(request, &option, true).await
    }

    async fn full_snapshot(
        &mut self,
        vote: Vote,
        snapshot: Snapshot,
        cancel: impl Future<Output = ReplicationClosed> + OptionalSend + 'static,
        option: RPCOption,
    ) -> Result<SnapshotResponse<Types<R>>, StreamingError<Types<R>>> {
        let last = snapshot.meta.last_log_id;
        let sent = self.peers.snapshots.send::<R>(
            &self.peers.transport,
            self.target,
            vote,
            snapshot,
            option.hard_ttl(),
        );
        match futures::future::select(std::pin::pin!(cancel), std::pin::pin!(sent)).await {
            futures::future::Either::Left((closed, _)) => Err(closed.into()),
            futures::future::Either::Right((sent, _)) => {
                let theirs = sent?;
                if theirs == vote {
                    self.peers.confirmations.confirm(self.target, vote, last);
                }
                Ok(SnapshotResponse::new(theirs))
            }
        }
    }

    async fn transfer_leader(
        &mut self,
        request: TransferLeaderRequest<Types<R>>,
        option: RPCOption,
    ) -> Result<TransferLeaderResponse<Types<R>>, RPCError<Types<R>>> {
        let request = Request::TransferLeader {
            group: self.peers.group,
            from: encoding::vote_row(request.from_leader()),
            to: *request.to_node_id(),
            last: request.last_log_id().copied().map(encoding::position),
        };
        let answer = self.ask(Lane::Control, &request, option.soft_ttl());
        match answer.await.map_err(failed)? {
            Answer::Transferred(result) => Ok(result.map_err(not_transferred)),
            other => Err(unexpected(&other)),
        }
    }
}

fn lane_of<R: Runtime>(request: &AppendEntriesRequest<Types<R>>) -> Lane {
    if request.entries.is_empty() { Lane::Control } else { Lane::Log }
}

fn not_transferred<R: Runtime>(reason: NotTransferred) -> TransferLeaderError<Types<R>> {
    match reason {
        NotTransferred::VoteChanged { expected, actual } => TransferLeaderError::VoteChanged {
            expected: encoding::vote(expected),
            actual: encoding::vote(actual),
        },
        NotTransferred::LogNotFlushed { expected, actual } => TransferLeaderError::LogNotFlushed {
            expected: expected.map(encoding::log_id),
            actual: actual.map(encoding::log_id),
        },
    }
}
