//! Read barriers: a read on any node sees everything that was acknowledged before it began.
//!
//! ```text
//! reader ─┐              ┌─► leader of anchors-0, -3 ─► read index ─┐
//! reader ─┼─► next round ┼─► leader of anchors-1     ─► read index ─┼─► applied here ─► all readers
//! reader ─┘              └─► local groups            ─► read index ─┘
//! ```
//!
//! - One round serves all readers that arrived before it began. It covers every group with one
//!   message to each leader. Later readers wait for the next round.
//! - In each round, every leader confirms its leadership with a majority. Clocks are not involved.
//! - Without readers, a *beacon* does the same at regular intervals, relying on the leaders'
//!   leases. It gives an upper bound for the staleness of this node.

use std::collections::BTreeMap;
use std::sync::Arc;
use std::time::Duration;

use acquaint_storage::GroupId;
use acquaint_transport::{Lane, NodeId, Transport};
use futures::future::{join_all, try_join_all};
use openraft::errors::{LinearizableReadError, RaftError};
use openraft::raft::linearizable_read::LinearizerOption;
use parking_lot::Mutex;

use crate::counters::Counters;
use crate::error::Error;
use crate::group::Group;
use crate::links::Links;
use crate::options::Options;
use crate::rpc::client::ask;
use crate::rpc::protocol::{Answer, ReadIndex, Request};
use crate::runtime::{
    Instant, Oneshot, OneshotSender, OneshotSenderOf, Runtime, Select2, Watch, WatchReceiver,
    WatchReceiverOf, WatchSender, WatchSenderOf,
};

/// Readers waiting for a round, at most.
const READERS_MAX: usize = 100_000;
/// The pause before the next attempt when a leader is unknown.
const PAUSE: Duration = Duration::from_millis(20);

/// A confirmed lower bound of the applied indexes. They cover everything acknowledged before
/// `began`.
#[derive(Debug)]
pub struct ReadPoint<R: Runtime> {
    /// The start of the round.
    pub began: R::Instant,
    /// The applied index of every group.
    pub indexes: BTreeMap<GroupId, u64>,
}

type Outcome<R> = Result<Arc<ReadPoint<R>>, Arc<Error>>;

/// The queue of waiting readers, and the last result.
pub(crate) struct Barriers<R: Runtime> {
    waiting: Mutex<Vec<OneshotSenderOf<R, Outcome<R>>>>,
    /// The number of arrived readers, to wake the loop. The runtimes' senders are `Send` but need
    /// not be `Sync`.
    arrived: Mutex<WatchSenderOf<R, u64>>,
    last: Mutex<Option<Arc<ReadPoint<R>>>>,
    /// The last read index of each group, with the start of its round.
    confirmed: Mutex<BTreeMap<GroupId, (u64, R::Instant)>>,
    started: R::Instant,
    /// The start of the first of the last rounds whose indexes this node has not applied in time.
    behind_since: Mutex<Option<R::Instant>>,
    counters: Arc<Counters>,
}

/// The loop that runs the rounds.
pub(crate) struct Rounds<R: Runtime> {
    barriers: Arc<Barriers<R>>,
    groups: Vec<Group<R>>,
    transport: Arc<dyn Transport>,
    links: Arc<Links>,
    timeout: Duration,
    beacon_interval: Duration,
    arrived: WatchReceiverOf<R, u64>,
}

impl<R: Runtime> Barriers<R> {
    /// The queue, and the loop that serves it.
    pub(crate) fn new(
        options: &Options,
        groups: Vec<Group<R>>,
        links: Arc<Links>,
        counters: Arc<Counters>,
    ) -> (Arc<Self>, Rounds<R>) {
        let (sender, arrived) = <R::Watch as Watch>::channel(0);
        let barriers = Arc::new(Barriers {
            waiting: Mutex::default(),
            arrived: Mutex::new(sender),
            last: Mutex::default(),
            confirmed: Mutex::default(),
            started: R::Instant::now(),
            behind_since: Mutex::default(),
            counters,
        });
        let rounds = Rounds {
            barriers: barriers.clone(),
            groups,
            transport: options.transport.clone(),
            links,
            timeout: options.barrier_timeout,
            beacon_interval: options.beacon_interval,
            arrived,
        };
        (barriers, rounds)
    }

    /// Waits until this node has applied everything that was acknowledged before the call.
    pub(crate) async fn wait(&self) -> Outcome<R> {
        let (sender, receiver) = <R::Oneshot as Oneshot>::channel();
        {
            let mut waiting = self.waiting.lock();
            if waiting.len() >= READERS_MAX {
                let readers_max = READERS_MAX;
                return Err(Arc::new(Error::TooManyReaders { readers_max }));
            }
            waiting.push(sender);
        }
        self.counters.barrier_readers.add();
        self.arrived.lock().send_if_modified(|count| {
            *count += 1;
            true
        });
        receiver.await.unwrap_or_else(|_gone| {
            Err(Arc::new(Error::Stopped {
                group: GroupId::Registry,
                reason: "the node is stopping".to_string(),
            }))
        })
    }

    /// The last successful result, if any.
    pub(crate) fn last(&self) -> Option<Arc<ReadPoint<R>>> {
        self.last.lock().clone()
    }

    pub(crate) fn unconfirmed_for(&self, group: GroupId) -> Duration {
        self.confirmed.lock().get(&group).map_or(self.started, |(_, began)| *began).elapsed()
    }

    pub(crate) fn last_read_index(&self, group: GroupId) -> Option<u64> {
        self.confirmed.lock().get(&group).map(|(index, _)| *index)
    }

    pub(crate) fn behind_for(&self) -> Option<Duration> {
        self.behind_since.lock().as_ref().map(Instant::elapsed)
    }
}

impl<R: Runtime> Rounds<R> {
    /// Runs rounds until the node stops.
    pub(crate) async fn run(mut self, mut stopped: WatchReceiverOf<R, bool>) {
        loop {
            let arrived = R::timeout(self.beacon_interval, self.arrived.changed());
            if let Select2::First(_) = R::select2(stopped.changed(), arrived).await {
                // Dropping the senders wakes the waiting readers with an error.
                self.barriers.waiting.lock().clear();
                return;
            }
            let readers = std::mem::take(&mut *self.barriers.waiting.lock());
            let is_beacon = readers.is_empty();
            let began = R::Instant::now();
            let outcome = self.round(began, is_beacon).await.map_err(Arc::new);
            self.note(began, is_beacon, &outcome);
            for reader in readers {
                // The reader may have given up.
                let _ = reader.send(outcome.clone());
            }
        }
    }

    fn note(&self, began: R::Instant, is_beacon: bool, outcome: &Outcome<R>) {
        let is_behind = matches!(outcome, Err(error) if matches!(**error, Error::Timeout { .. }));
        let mut behind_since = self.barriers.behind_since.lock();
        *behind_since = is_behind.then(|| behind_since.unwrap_or(began));
        match outcome {
            Ok(reached) => {
                *self.barriers.last.lock() = Some(reached.clone());
                if !is_beacon {
                    self.barriers.counters.barrier_rounds.add();
                }
            }
            // A failed beacon shows in the age of the last result.
            Err(_) if is_beacon => {}
            Err(_) => self.barriers.counters.barriers_failed.add(),
        }
    }

    async fn round(&self, began: R::Instant, is_beacon: bool) -> Result<Arc<ReadPoint<R>>, Error> {
        let indexes = self.ask_all(began, is_beacon).await?;
        let left = self.timeout.saturating_sub(began.elapsed());
        let waits = self.groups.iter().map(|group| async {
            let index = indexes.get(&group.id()).copied().unwrap_or(0);
            group.reach(index, left).await
        });
        try_join_all(waits).await?;
        Ok(Arc::new(ReadPoint { began, indexes }))
    }

    /// Requests the read index of every group from its leader. Retries groups whose leader has
    /// changed.
    async fn ask_all(
        &self,
        began: R::Instant,
        is_beacon: bool,
    ) -> Result<BTreeMap<GroupId, u64>, Error> {
        let mut indexes = BTreeMap::new();
        let mut unknown: BTreeMap<GroupId, Option<NodeId>> = BTreeMap::new();
        for group in &self.groups {
            unknown.insert(group.id(), group.leader());
        }
        loop {
            let mut failure = None;
            for (id, index) in self.ask_leaders(&unknown, is_beacon).await {
                match index {
                    ReadIndex::At(index) => {
                        self.barriers.confirmed.lock().insert(id, (index, began));
                        indexes.insert(id, index);
                        unknown.remove(&id);
                    }
                    ReadIndex::NotLeader { leader } => {
                        failure = Some(Error::NotLeader { group: id, leader });
                        unknown.insert(id, leader);
                    }
                    ReadIndex::Unavailable { reason } => {
                        failure = Some(Error::ReadIndexUnavailable { group: id, reason });
                    }
                }
            }
            let Some(failure) = failure else {
                return Ok(indexes);
            };
            if is_beacon || began.elapsed() + PAUSE > self.timeout {
                return Err(failure);
            }
            R::sleep(PAUSE).await;
            let missing = self.groups.iter().filter(|group| unknown.contains_key(&group.id()));
            join_all(missing.map(Group::relocate).collect::<Vec<_>>()).await;
            for group in &self.groups {
                if let Some(leader) = unknown.get_mut(&group.id()) {
                    *leader = group.leader().or(*leader);
                }
            }
        }
    }

    /// Sends one message to each leader.
    async fn ask_leaders(
        &self,
        unknown: &BTreeMap<GroupId, Option<NodeId>>,
        lease: bool,
    ) -> Vec<(GroupId, ReadIndex)> {
        let mut by_leader: BTreeMap<Option<NodeId>, Vec<GroupId>> = BTreeMap::new();
        for (id, leader) in unknown {
            by_leader.entry(*leader).or_default().push(*id);
        }
        let asked =
            by_leader.into_iter().map(|(leader, groups)| self.ask_leader(leader, groups, lease));
        join_all(asked).await.into_iter().flatten().collect()
    }

    async fn ask_leader(
        &self,
        leader: Option<NodeId>,
        groups: Vec<GroupId>,
        lease: bool,
    ) -> Vec<(GroupId, ReadIndex)> {
        let me = self.groups.first().map(Group::node_id);
        let Some(leader) = leader else {
            let nobody = |id| (id, ReadIndex::NotLeader { leader: None });
            return groups.into_iter().map(nobody).collect();
        };
        if Some(leader) == me {
            let own = self.groups.iter().filter(|group| groups.contains(&group.id()));
            let asked = own.map(|group| async { (group.id(), group.read_index(lease).await) });
            return join_all(asked).await;
        }
        let request = Request::ReadIndexes { groups: groups.clone(), lease };
        let answer = async {
            ask(&*self.transport, leader, Lane::Control, &request, self.timeout / 2).await
        };
        match self.links.unless_silent::<R>(leader, answer).await {
            Ok(Answer::ReadIndexes(indexes)) if indexes.len() == groups.len() => indexes,
            other => {
                let reason = match other {
                    Ok(answer) => format!("unexpected answer from node {leader}: {answer:?}"),
                    Err(error) => error.to_string(),
                };
                let unavailable = |id| {
                    let reason = reason.clone();
                    (id, ReadIndex::Unavailable { reason })
                };
                groups.into_iter().map(unavailable).collect()
            }
        }
    }
}

impl<R: Runtime> Group<R> {
    /// The read index of the group: everything acknowledged before the call is at or before it.
    /// Fails if this node is not the leader.
    pub(crate) async fn read_index(&self, lease: bool) -> ReadIndex {
        let option = if lease {
            LinearizerOption::new(None, false).with_wait_timeout(Duration::ZERO)
        } else {
            LinearizerOption::new(Some(Duration::ZERO), true)
                .with_wait_timeout(self.limits().read_index_timeout)
        };
        match self.raft().get_read_linearizer(option).await {
            Ok(linearizer) => ReadIndex::At(linearizer.read_log_id().index()),
            Err(RaftError::APIError(LinearizableReadError::ForwardToLeader(forward))) => {
                ReadIndex::NotLeader {
                    leader: forward.leader_id.filter(|leader| *leader != self.node_id()),
                }
            }
            Err(error) => ReadIndex::Unavailable { reason: error.to_string() },
        }
    }
}
