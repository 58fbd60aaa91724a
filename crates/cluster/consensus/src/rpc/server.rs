//! The server for requests of peers, for all groups of the node.

use std::collections::BTreeMap;
use std::sync::Arc;

use acquaint_storage::row::{EntryRow, PositionRow, VoteRow};
use acquaint_storage::{GroupId, codec};
use acquaint_telemetry::{RequestId, Trace};
use acquaint_transport::{Handler, Lane, NodeId};
use bytes::Bytes;
use futures::future::{BoxFuture, join_all};
use openraft::raft::{
    AppendEntriesRequest, AppendError, TransferLeaderError, TransferLeaderRequest, VoteRequest,
};
use parking_lot::RwLock;

use crate::counters::Counters;
use crate::group::Group;
use crate::group::membership::Change;
use crate::group::propose::refusal;
use crate::log::encoding;
use crate::rpc::authorization::refusal_of;
use crate::rpc::protocol::{Answer, NotTransferred, ReadIndex, Refusal, Request};
use crate::runtime::Runtime;
use crate::state::snapshot::stream_step;

/// Answers the requests of peers. Groups are added as they start, and removed when the node stops.
pub(crate) struct Server<R: Runtime> {
    inner: Arc<Inner<R>>,
}

struct Inner<R: Runtime> {
    groups: RwLock<BTreeMap<GroupId, Group<R>>>,
    counters: Arc<Counters>,
}

impl<R: Runtime> Clone for Server<R> {
    fn clone(&self) -> Self {
        Server { inner: self.inner.clone() }
    }
}

impl<R: Runtime> Server<R> {
    pub(crate) fn new(counters: Arc<Counters>) -> Self {
        let inner = Inner { groups: RwLock::default(), counters };
        Server { inner: Arc::new(inner) }
    }

    pub(crate) fn add(&self, group: Group<R>) {
        self.inner.groups.write().insert(group.id(), group);
    }

    /// Releases all groups, and with them the store. Later requests are refused with `NoGroup`.
    pub(crate) fn clear(&self) {
        self.inner.groups.write().clear();
    }
}

impl<R: Runtime> Handler for Server<R> {
    fn handle(&self, from: NodeId, _lane: Lane, request: Bytes) -> BoxFuture<'static, Bytes> {
        let inner = self.inner.clone();
        Box::pin(async move {
            let answer = match codec::decode(&request) {
                Ok(request) => inner.answer(from, request).await,
                Err(error) => Answer::Refused(Refusal::Malformed { reason: error.to_string() }),
            };
            answer.encode()
        })
    }
}

impl<R: Runtime> Inner<R> {
    async fn answer(&self, from: NodeId, request: Request) -> Answer {
        match request {
            Request::ReadIndexes { groups, lease } => self.read_indexes(groups, lease).await,
            Request::Probe => self.probed(),
            // Views that were taken before a replica closed stay readable.
            Request::Call { group, .. } => match self.any_group(group) {
                Some(group) => self.answer_of(&group, from, request).await,
                None => Answer::Refused(Refusal::NoGroup),
            },
            Request::Append { group, .. }
            | Request::Vote { group, .. }
            | Request::TransferLeader { group, .. }
            | Request::Propose { group, .. }
            | Request::Change { group, .. }
            | Request::Compare { group }
            | Request::Digest { group, .. }
            | Request::Diverged { group, .. }
            | Request::Progress { group }
            | Request::WouldLead { group }
            | Request::Describe { group }
            | Request::Leave { group }
            | Request::Confirmed { group, .. }
            | Request::Stream { group, .. } => match self.group(group) {
                Some(group) => self.answer_of(&group, from, request).await,
                None => Answer::Refused(Refusal::NoGroup),
            },
        }
    }

    fn group(&self, id: GroupId) -> Option<Group<R>> {
        self.any_group(id).filter(|group| !group.is_closed())
    }

    fn any_group(&self, id: GroupId) -> Option<Group<R>> {
        self.groups.read().get(&id).cloned()
    }

    /// A node that cannot lead at all reports no links, so that no leader hands over to it.
    fn probed(&self) -> Answer {
        let groups = self.groups.read();
        match groups.values().next().filter(|group| !group.is_disk_stalled()) {
            Some(any) => Answer::Probed(any.links().report(any.leadership_refusal().is_some())),
            None => Answer::Refused(Refusal::NoGroup),
        }
    }

    async fn answer_of(&self, group: &Group<R>, from: NodeId, request: Request) -> Answer {
        if let Some(reason) = refusal_of(group, from, &request) {
            self.counters.requests_refused.add();
            tracing::warn!(group = %group.id(), peer = from.0, reason, "refused a request of a peer");
            return Answer::Refused(Refusal::Rejected { reason });
        }
        match request {
            Request::Append { vote, previous, entries, committed, .. } => {
                append(group, vote, previous, entries, committed).await
            }
            Request::Vote { vote, last, transfer_from, is_pre_vote, .. } => {
                request_vote(group, vote, last, transfer_from, is_pre_vote).await
            }
            Request::TransferLeader { from, to, last, .. } => transfer(group, from, to, last).await,
            Request::Propose { command, requests, .. } => {
                let trace = Trace::of(requests.into_iter().map(RequestId));
                trace.scope(self.propose(group, command)).await
            }
            Request::Change { change, .. } => self.change(group, change).await,
            Request::Digest { index, .. } => Answer::Digest(group.state().digests.at(index)),
            Request::Progress { .. } => Answer::Progress { applied: group.own_applied() },
            Request::Describe { .. } => group.describe().await,
            Request::Leave { .. } => match Box::pin(group.let_leave(from)).await {
                Ok(()) => Answer::Done,
                Err(error) => Answer::Refused(refusal(error)),
            },
            Request::Call { index, topic, question, .. } => {
                group.serve(from, index, topic, question).await
            }
            Request::Compare { .. } => match group.compare_here().await {
                Ok(comparison) => Answer::Compared(comparison),
                Err(error) => Answer::Refused(refusal(error)),
            },
            Request::WouldLead { .. } => match group.transfer_refusal() {
                None => Answer::Done,
                Some(reason) => Answer::Refused(Refusal::Rejected { reason }),
            },
            Request::Diverged { index, .. } => {
                group.report_diverged(from, index);
                Answer::Done
            }
            Request::Confirmed { entry, .. }
                if Some(encoding::log_id(entry)) <= group.dropped() =>
            {
                Answer::Dropped
            }
            Request::Confirmed { entry, .. } => {
                group.check_confirmed(from, encoding::log_id(entry)).await;
                Answer::Done
            }
            Request::Stream { vote, serial, step, .. } => {
                Box::pin(stream_step(group, vote, serial, step)).await
            }
            Request::ReadIndexes { .. } | Request::Probe => Answer::Refused(Refusal::Malformed {
                reason: "the request does not name a single group".to_string(),
            }),
        }
    }

    async fn propose(&self, group: &Group<R>, command: Bytes) -> Answer {
        self.counters.forwards_received.add();
        let within = group.limits().propose_timeout;
        match group.propose_here(command, within).await {
            Ok(applied) => {
                tracing::debug!(group = %group.id(), index = applied.index, "applied a forwarded command");
                Answer::Applied { index: applied.index, outcome: applied.outcome }
            }
            Err(error) => {
                tracing::debug!(group = %group.id(), %error, "refused a forwarded command");
                Answer::Refused(refusal(error))
            }
        }
    }

    async fn change(&self, group: &Group<R>, change: Change) -> Answer {
        self.counters.forwards_received.add();
        match group.change_here(change).await {
            Ok(index) => Answer::Changed { index },
            Err(error) => Answer::Refused(refusal(error)),
        }
    }

    async fn read_indexes(&self, groups: Vec<GroupId>, lease: bool) -> Answer {
        let indexes = groups.into_iter().map(|id| async move {
            let index = match self.group(id) {
                Some(group) => group.read_index(lease).await,
                None => ReadIndex::NotLeader { leader: None },
            };
            (id, index)
        });
        Answer::ReadIndexes(join_all(indexes).await)
    }
}

async fn append<R: Runtime>(
    group: &Group<R>,
    vote: VoteRow,
    previous: Option<PositionRow>,
    entries: Vec<EntryRow>,
    committed: Option<PositionRow>,
) -> Answer {
    let entries = entries.into_iter().map(encoding::entry).collect();
    let entries = match entries {
        Ok(entries) => entries,
        Err(error) => {
            let reason = std::io::Error::to_string(&error);
            return Answer::Refused(Refusal::Malformed { reason });
        }
    };
    let request = AppendEntriesRequest {
        vote: encoding::vote(vote),
        prev_log_id: previous.map(encoding::log_id),
        entries,
        leader_commit: committed.map(encoding::log_id),
    };
    if let Err(error) = group.check_leader(&request) {
        return stopped(&error);
    }
    match group.raft().append_entries(request).await {
        Ok(Ok(_)) => Answer::Appended,
        Ok(Err(AppendError::Conflict { .. })) => Answer::Conflict,
        Ok(Err(AppendError::HigherVote(vote))) => Answer::HigherVote(encoding::vote_row(&vote)),
        Err(error) => stopped(&error),
    }
}

async fn request_vote<R: Runtime>(
    group: &Group<R>,
    vote: VoteRow,
    last: Option<PositionRow>,
    transfer_from: Option<VoteRow>,
    is_pre_vote: bool,
) -> Answer {
    let last = last.map(encoding::log_id);
    if last < group.dropped() {
        return Answer::Refused(Refusal::NoGroup);
    }
    group.confirmations().check_log_end::<R>(NodeId(vote.node), last);
    let mut request = VoteRequest::new(encoding::vote(vote), last);
    request.leadership_transfer_from = transfer_from.map(encoding::vote);
    let answer = if is_pre_vote {
        group.raft().pre_vote(request).await
    } else {
        group.raft().vote(request).await
    };
    match answer {
        Ok(response) => Answer::Voted {
            vote: encoding::vote_row(&response.vote),
            last: response.last_log_id.map(encoding::position),
            granted: response.vote_granted,
        },
        Err(error) => stopped(&error),
    }
}

async fn transfer<R: Runtime>(
    group: &Group<R>,
    from: VoteRow,
    to: NodeId,
    last: Option<PositionRow>,
) -> Answer {
    let request = TransferLeaderRequest::new(encoding::vote(from), to, last.map(encoding::log_id));
    match group.raft().handle_transfer_leader(request).await {
        Ok(result) => Answer::Transferred(result.map_err(|error| match error {
            TransferLeaderError::VoteChanged { expected, actual } => NotTransferred::VoteChanged {
                expected: encoding::vote_row(&expected),
                actual: encoding::vote_row(&actual),
            },
            TransferLeaderError::LogNotFlushed { expected, actual } => {
                NotTransferred::LogNotFlushed {
                    expected: expected.map(encoding::position),
                    actual: actual.map(encoding::position),
                }
            }
        })),
        Err(error) => stopped(&error),
    }
}

fn stopped(error: &dyn std::error::Error) -> Answer {
    Answer::Refused(Refusal::Stopped { reason: error.to_string() })
}
