//! Proposals from any node: to the local leader, or forwarded in one hop.
//!
//! - A refused proposal has changed nothing. It is retried at the current leader until
//!   `propose_timeout`.
//! - A proposal with an unknown outcome is retried only if the caller declares the command
//!   repeatable.
//! - Nothing is sent to a silent leader. A request that it has not answered ends once it has a
//!   successor, with an unknown outcome.
//! - A forwarded request is never forwarded again.

use std::time::Duration;

use acquaint_telemetry::Trace;
use acquaint_transport::{CallError, Lane, NodeId};
use backon::{BackoffBuilder, ExponentialBuilder};
use bytes::Bytes;
use futures::future::BoxFuture;
use openraft::errors::Fatal;
use openraft::raft::ClientWriteResult;

use crate::error::Error;
use crate::group::reply::Reply;
use crate::group::{Applied, Group};
use crate::rpc::client::ask;
use crate::rpc::protocol::{Answer, Refusal, Request};
use crate::runtime::{Instant, Runtime, Select2, WatchReceiver};
use crate::type_config::{Command, Types};

/// The pause before a retry. It doubles from the first to the second value, and ends early if the
/// leader changes.
const PAUSE_MIN: Duration = Duration::from_millis(10);
const PAUSE_MAX: Duration = Duration::from_millis(200);

/// The errors after which a request is retried.
#[derive(Clone, Copy, PartialEq, Eq)]
pub(crate) enum RetryPolicy {
    /// Errors that prove that nothing has changed.
    Unchanged,
    /// These, and errors with an unknown outcome.
    Repeatable,
}

impl<R: Runtime> Group<R> {
    /// Proposes a command, and waits until a majority has it on disk and the leader has applied it.
    ///
    /// Every node accepts proposals. Proposals made during an append are batched into the next one.
    ///
    /// ```
    /// # use std::sync::Arc;
    /// # use acquaint_consensus::{At, Consensus, Machine, NodeId, Options, Runtime, TokioRuntime};
    /// # use acquaint_storage::{Batch, Error, GroupId, SlotMap, Store, StoreOptions};
    /// # use bytes::Bytes;
    /// struct Echo;
    ///
    /// impl Machine for Echo {
    ///     fn apply(&self, _: At, command: &[u8], _: &mut Batch<'_>) -> Result<Bytes, Error> {
    ///         Ok(Bytes::copy_from_slice(command))
    ///     }
    /// }
    ///
    /// # fn main() -> Result<(), Box<dyn std::error::Error + Send + Sync>> {
    /// # let directory = tempfile::tempdir()?;
    /// # TokioRuntime::run(async {
    /// let store = Store::open(&StoreOptions::new(directory.path()))?;
    /// let groups = vec![(GroupId::Registry, Arc::new(Echo) as Arc<dyn Machine>)];
    /// let options = Options::new(NodeId(1), store, SlotMap::new(1), groups);
    /// let consensus = Consensus::start_on_tokio(options).await?;
    ///
    /// let group = consensus.group(GroupId::Registry).ok_or("no such group")?;
    /// let applied = group.propose("hello".into()).await?;
    /// assert_eq!(applied.outcome, "hello");
    /// # consensus.shutdown().await;
    /// # Ok(())
    /// # })
    /// # }
    /// ```
    #[inline(never)]
    pub fn propose(&self, command: Bytes) -> BoxFuture<'_, Result<Applied, Error>> {
        Box::pin(self.propose_until(command, RetryPolicy::Unchanged))
    }

    /// Like [`propose`](Self::propose), for commands that may be applied twice without harm. The
    /// proposal is also retried if its outcome is unknown.
    #[inline(never)]
    pub fn propose_repeatable(&self, command: Bytes) -> BoxFuture<'_, Result<Applied, Error>> {
        Box::pin(self.propose_until(command, RetryPolicy::Repeatable))
    }

    async fn propose_until(&self, command: Bytes, policy: RetryPolicy) -> Result<Applied, Error> {
        if command.is_empty() {
            return Err(Error::EmptyCommand);
        }
        let attempt = |within| self.propose_once(command.clone(), within);
        let applied = self.with_retry(attempt, policy).await?;
        self.raise_floor(applied.index);
        Ok(applied)
    }

    async fn propose_once(&self, command: Bytes, within: Duration) -> Result<Applied, Error> {
        let Some(leader) = self.remote_leader()? else {
            return self.propose_here(command, within).await;
        };
        // Forwarded commands count against the local limit as well.
        let _reservation = self.reserve(command.len() as u64)?;
        let group = self.id();
        let requests = Trace::current().ids().map(|id| id.0).collect();
        let request = Request::Propose { group, command, requests };
        match self.forward(leader, &request, within).await? {
            Answer::Applied { index, outcome } => Ok(Applied { index, outcome }),
            other => Err(self.unexpected_answer(other)),
        }
    }

    /// Proposes a command at this node. Fails if it is not the leader.
    pub(crate) async fn propose_here(
        &self,
        command: Bytes,
        within: Duration,
    ) -> Result<Applied, Error> {
        if self.is_disk_stalled() {
            // The other nodes elect another leader, which the retry finds.
            return Err(Error::NotLeader { group: self.id(), leader: None });
        }
        let reservation = self.reserve(command.len() as u64)?;
        let began = R::Instant::now();
        let (reply, outcome) = Reply::<R, ClientWriteResult<Types<R>>>::new(reservation);
        self.raft()
            .client_write_ff(Command(command), Some(reply))
            .await
            .map_err(|fatal| self.stopped(&fatal))?;
        match R::timeout(within, outcome).await {
            Ok(Ok(Ok(response))) => {
                self.counters().proposals.add();
                self.counters().proposals_micros.add_micros(began.elapsed());
                Ok(Applied { index: response.log_id.index, outcome: response.data.0 })
            }
            Ok(Ok(Err(refusal))) => Err(self.refused(refusal)),
            Ok(Err(_dropped)) => Err(self.stopped(&Fatal::Stopped)),
            Err(_elapsed) => Err(self.timed_out(within)),
        }
    }

    /// Repeats an attempt until it succeeds, fails with an error that `policy` does not cover, or
    /// the time for a proposal is over.
    pub(crate) async fn with_retry<T, F>(
        &self,
        attempt: impl Fn(Duration) -> F,
        policy: RetryPolicy,
    ) -> Result<T, Error>
    where
        F: Future<Output = Result<T, Error>>,
    {
        let began = R::Instant::now();
        let mut pauses = ExponentialBuilder::new()
            .with_min_delay(PAUSE_MIN)
            .with_max_delay(PAUSE_MAX)
            .without_max_times()
            .build();
        loop {
            let left = self.limits().propose_timeout.saturating_sub(began.elapsed());
            let tried = self.leader();
            let error = match attempt(left).await {
                Ok(done) => return Ok(done),
                Err(error) => error,
            };
            let again = error.changed_nothing()
                || (policy == RetryPolicy::Repeatable
                    && error.outcome_unknown()
                    && !error.is_stopped());
            let left = self.limits().propose_timeout.saturating_sub(began.elapsed());
            let pause = pauses.next().unwrap_or(PAUSE_MAX);
            if !again || left < pause {
                return Err(error);
            }
            self.counters().proposals_repeated.add();
            if !self.wait_other_leader(tried, pause).await {
                return Err(error);
            }
        }
    }

    /// Waits for a change of the leader, or for a pause. False if a retry would fail at once,
    /// because the replica has ended.
    async fn wait_other_leader(&self, tried: Option<NodeId>, pause: Duration) -> bool {
        if !self.is_local() {
            self.relocate().await;
            if self.leader() == tried {
                R::sleep(pause).await;
            }
            return true;
        }
        let mut metrics = self.raft().metrics();
        let changed = metrics.wait_until(|metrics| metrics.current_leader != tried);
        !matches!(R::timeout(pause, changed).await, Ok(Err(_))) || !self.is_local()
    }

    /// The leader, if it is another node. Fails if no leader is known.
    pub(crate) fn remote_leader(&self) -> Result<Option<NodeId>, Error> {
        let leader = self.leader().ok_or_else(|| self.not_leader(None))?;
        Ok((leader != self.node_id()).then_some(leader))
    }

    /// Sends a request to another node on the control lane.
    pub(crate) async fn ask(
        &self,
        to: NodeId,
        request: &Request,
        within: Duration,
    ) -> Result<Answer, CallError> {
        ask(&**self.transport(), to, Lane::Control, request, within).await
    }

    /// Sends a request to the leader of the group on the lane for forwarded requests.
    pub(crate) async fn forward(
        &self,
        leader: NodeId,
        request: &Request,
        within: Duration,
    ) -> Result<Answer, Error> {
        self.links().check(leader).map_err(|error| self.unanswered(error))?;
        self.counters().forwarded.add();
        let answer = ask(&**self.transport(), leader, Lane::Forward, request, within);
        let answer = match R::select2(answer, self.wait_replaced(leader)).await {
            Select2::First(answer) => answer.map_err(|error| self.unanswered(error)),
            Select2::Second(()) => Err(Error::LeaderLost { group: self.id() }),
        };
        if matches!(answer, Err(_) | Ok(Answer::Refused(_))) {
            self.counters().forwards_failed.add();
        }
        answer
    }

    /// Waits until a leader is silent and no longer leads. One that is only slow still answers.
    async fn wait_replaced(&self, leader: NodeId) {
        loop {
            self.links().wait_silent::<R>(leader).await;
            self.relocate().await;
            if self.leader() != Some(leader) {
                return;
            }
        }
    }

    fn unanswered(&self, error: CallError) -> Error {
        let group = self.id();
        match error {
            CallError::TimedOut { after, .. } => Error::Timeout { group, after },
            CallError::Broken { .. } => Error::LeaderLost { group },
            CallError::Unreachable { .. } | CallError::Full { .. } => {
                Error::Unreachable { group, reason: error.to_string() }
            }
        }
    }

    /// The error for an answer that is not the expected one.
    pub(crate) fn unexpected_answer(&self, answer: Answer) -> Error {
        let group = self.id();
        match answer {
            Answer::Refused(Refusal::NotLeader { leader }) => self.not_leader(leader),
            Answer::Refused(Refusal::QueueFull { in_flight_bytes, in_flight_bytes_max }) => {
                Error::QueueFull { group, in_flight_bytes, in_flight_bytes_max }
            }
            Answer::Refused(Refusal::CommandTooLarge { bytes, bytes_max }) => {
                Error::CommandTooLarge { bytes, bytes_max }
            }
            Answer::Refused(Refusal::Rejected { reason }) => self.rejected(reason),
            Answer::Refused(Refusal::Unknown { .. }) => Error::LeaderLost { group },
            Answer::Refused(Refusal::NoGroup) => self.not_leader(None),
            other => Error::Unreachable {
                group,
                reason: format!("unexpected answer from the leader: {other:?}"),
            },
        }
    }

    pub(crate) fn not_leader(&self, leader: Option<NodeId>) -> Error {
        Error::NotLeader { group: self.id(), leader }
    }

    pub(crate) fn rejected(&self, reason: String) -> Error {
        Error::Rejected { group: self.id(), reason }
    }
}

/// The refusal sent to a node whose forwarded request failed.
pub(crate) fn refusal(error: Error) -> Refusal {
    match error {
        Error::NotLeader { leader, .. } => Refusal::NotLeader { leader },
        Error::QueueFull { in_flight_bytes, in_flight_bytes_max, .. } => {
            Refusal::QueueFull { in_flight_bytes, in_flight_bytes_max }
        }
        Error::CommandTooLarge { bytes, bytes_max } => {
            Refusal::CommandTooLarge { bytes, bytes_max }
        }
        Error::Rejected { reason, .. } => Refusal::Rejected { reason },
        error => Refusal::Unknown { reason: error.to_string() },
    }
}
