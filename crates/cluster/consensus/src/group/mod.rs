//! [`Group`]: a handle to one replicated group on this node.

pub(crate) mod comparison;
mod damage;
mod departure;
pub(crate) mod failover;
mod handover;
pub(crate) mod log_hold;
pub(crate) mod lost_entries;
pub(crate) mod membership;
pub(crate) mod moves;
pub(crate) mod propose;
pub(crate) mod purges;
pub(crate) mod read_barrier;
mod receivers;
pub(crate) mod reconfigure;
pub(crate) mod reply;
pub(crate) mod route;
pub(crate) mod running;
mod scrub;
mod state_check;
pub(crate) mod status;
mod visibility;

use std::sync::Arc;
use std::sync::atomic::AtomicBool;
use std::time::Duration;

use acquaint_storage::GroupId;
use acquaint_transport::{NodeId, Transport};
use bytes::Bytes;
use futures::future::BoxFuture;
use openraft::async_runtime::watch::RecvError;
use openraft::errors::{ClientWriteError, Fatal};
use openraft::metrics::{RaftMetrics, WaitError};
use parking_lot::{Mutex, RwLock};

use crate::counters::Counters;
use crate::error::Error;
use crate::failure::Report;
use crate::group::log_hold::LogHold;
use crate::group::membership::Members;
use crate::group::reply::InFlight;
use crate::group::route::Route;
use crate::group::running::{GroupRaft, Running, Starter};
use crate::group::status::{Follower, Role, Status};
use crate::group::visibility::Visibility;
use crate::links::Links;
use crate::log::store::LogStore;
use crate::log::watchdog::DiskState;
use crate::options::{Options, Threading};
use crate::placement::Placement;
use crate::rpc::confirmations::Confirmations;
use crate::runtime::{Instant, Runtime, Select2, WatchReceiver};
use crate::state::State;
use crate::state::worker::blocking;
use crate::type_config::{Types, Vote};

/// One group on this node. Clones refer to the same group.
pub struct Group<R: Runtime> {
    inner: Arc<Inner<R>>,
}

struct Inner<R: Runtime> {
    group: GroupId,
    node_id: NodeId,
    running: RwLock<Running<R>>,
    starter: Starter,
    is_closed: AtomicBool,
    visibility: Visibility<R>,
    route: Mutex<Route<R>>,
    placement: Arc<Placement>,
    state: Arc<State>,
    log_hold: Mutex<Option<LogHold>>,
    in_flight: Arc<InFlight>,
    confirmations: Arc<Confirmations>,
    limits: Limits,
    transport: Arc<dyn Transport>,
    counters: Arc<Counters>,
    report: Report,
    leadership_refusal: Arc<Mutex<Option<String>>>,
    disk: Arc<DiskState>,
    links: Arc<Links>,
}

/// State shared by all groups of a node.
#[derive(Clone)]
pub(crate) struct Shared {
    pub(crate) node_id: NodeId,
    pub(crate) limits: Limits,
    pub(crate) transport: Arc<dyn Transport>,
    pub(crate) counters: Arc<Counters>,
    pub(crate) report: Report,
    /// The reason why this node must not become a leader, if any.
    pub(crate) leadership_refusal: Arc<Mutex<Option<String>>>,
    pub(crate) disk: Arc<DiskState>,
    pub(crate) links: Arc<Links>,
    pub(crate) placement: Arc<Placement>,
}

/// The limits of a single group.
#[derive(Clone, Copy)]
pub(crate) struct Limits {
    pub(crate) propose_timeout: Duration,
    pub(crate) read_index_timeout: Duration,
    pub(crate) transfer_timeout: Duration,
    pub(crate) digest_timeout: Duration,
    command_bytes_max: u64,
    in_flight_bytes_max: u64,
    log_keep_entries: u64,
    receiver_log_bytes_max: u64,
    threading: Threading,
}

/// An applied command.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Applied {
    /// The index in the log of the group.
    pub index: u64,
    /// The outcome of the machine.
    pub outcome: Bytes,
}

impl Limits {
    pub(crate) fn of(options: &Options) -> Self {
        Limits {
            propose_timeout: options.propose_timeout,
            read_index_timeout: options.read_index_timeout,
            transfer_timeout: options.transfer_timeout,
            digest_timeout: options.digest_timeout,
            command_bytes_max: options.command_bytes_max,
            in_flight_bytes_max: options.in_flight_bytes_max,
            log_keep_entries: options.log_keep_entries,
            receiver_log_bytes_max: options.receiver_log_bytes_max,
            threading: options.threading,
        }
    }
}

impl<R: Runtime> Clone for Group<R> {
    fn clone(&self) -> Self {
        Group { inner: self.inner.clone() }
    }
}

impl<R: Runtime> Group<R> {
    pub(crate) async fn start(
        starter: Starter,
        state: Arc<State>,
        confirmations: Arc<Confirmations>,
        shared: Shared,
    ) -> Result<Self, Error> {
        // Readers of the feed may have seen more than this node has applied.
        let floor = state.store.view().feed_span(state.group)?.through;
        let running = starter.start(&state).await?;
        let inner = Inner {
            group: state.group,
            node_id: shared.node_id,
            running: RwLock::new(running),
            starter,
            is_closed: AtomicBool::new(false),
            visibility: Visibility::new(floor),
            route: Mutex::new(Route::new()),
            placement: shared.placement,
            state,
            log_hold: Mutex::default(),
            in_flight: Arc::default(),
            confirmations,
            limits: shared.limits,
            transport: shared.transport,
            counters: shared.counters,
            report: shared.report,
            leadership_refusal: shared.leadership_refusal,
            disk: shared.disk,
            links: shared.links,
        };
        Ok(Group { inner: Arc::new(inner) })
    }

    /// The id of the group.
    #[must_use]
    pub fn id(&self) -> GroupId {
        self.inner.group
    }

    /// The id of this node.
    #[must_use]
    pub fn node_id(&self) -> NodeId {
        self.inner.node_id
    }

    /// The leader of the group, as far as this node knows.
    #[must_use]
    pub fn leader(&self) -> Option<NodeId> {
        if self.knows_group() { self.own_leader() } else { self.inner.route.lock().leader() }
    }

    fn own_leader(&self) -> Option<NodeId> {
        self.raft().metrics().borrow_watched().current_leader
    }

    /// Whether this node's replica is informed of the leader and the members.
    fn knows_group(&self) -> bool {
        self.is_local() || self.is_leader()
    }

    /// Whether this node leads the group, as far as it knows.
    #[must_use]
    pub fn is_leader(&self) -> bool {
        self.own_leader() == Some(self.inner.node_id)
    }

    /// Waits until this node leads the group.
    #[inline(never)]
    pub fn wait_for_leadership(&self) -> BoxFuture<'_, ()> {
        Box::pin(async move {
            // The replica has ended: another one follows, or the caller is being stopped too.
            while self.follow_votes_until_leader().await.is_err() {
                R::sleep(Duration::from_millis(100)).await;
            }
        })
    }

    /// Waits for a vote of this node first, because all metrics change with each entry.
    async fn follow_votes_until_leader(&self) -> Result<(), RecvError> {
        let me = self.inner.node_id;
        let is_own = move |vote: &Option<Vote>| {
            vote.is_some_and(|vote| vote.committed && vote.leader_id.node_id == me)
        };
        let (mut votes, mut metrics) = (self.raft().watch_vote_progress(), self.raft().metrics());
        loop {
            votes.wait_until(is_own).await?;
            // After a restart the vote is its own, and still another node may win the election.
            let led = metrics.wait_until(|metrics| metrics.current_leader == Some(me));
            match R::select2(led, votes.wait_until(|vote| !is_own(vote))).await {
                Select2::First(led) => return led.map(drop),
                Select2::Second(replaced) => replaced?,
            };
        }
    }

    /// The members of the group, as far as this node knows.
    #[must_use]
    pub fn members(&self) -> Members {
        match self.knows_group() {
            true => self.own_members(),
            false => self.description().map(|found| found.members.clone()).unwrap_or_default(),
        }
    }

    fn own_members(&self) -> Members {
        Members::of(&self.raft().metrics().borrow_watched().membership_config)
    }

    /// Waits until the members and the status of this replica include the entry at `index`. They
    /// are updated after the log.
    #[inline(never)]
    pub fn wait_members(&self, index: u64, timeout: Duration) -> BoxFuture<'_, Result<(), Error>> {
        Box::pin(async move {
            if !self.knows_group() {
                self.relocate().await;
                return Ok(());
            }
            let mut metrics = self.raft().metrics();
            let included = metrics.wait_until(|metrics| {
                let applied = metrics.last_applied.as_ref();
                index == 0 || applied.is_some_and(|id| id.index >= index)
            });
            match R::timeout(timeout, included).await {
                Ok(Ok(_)) => Ok(()),
                Ok(Err(_closed)) => Err(self.stopped(&Fatal::Stopped)),
                Err(_elapsed) => Err(self.timed_out(timeout)),
            }
        })
    }

    /// The status of the group on this node.
    #[must_use]
    pub fn status(&self) -> Status {
        let mut status = self.own_status();
        if !self.knows_group() {
            status.leader = self.leader();
            status.term = status.term.max(self.description().map_or(0, |found| found.term));
            if !self.members().contains(self.node_id()) {
                status.role = Role::Remote;
            }
        }
        status
    }

    fn own_status(&self) -> Status {
        let metrics = self.raft().metrics();
        let metrics = metrics.borrow_watched();
        Status {
            group: self.inner.group,
            role: Role::of(metrics.state),
            leader: metrics.current_leader,
            term: metrics.current_term,
            last_log: metrics.last_log_index,
            committed: metrics.local_committed.map(|id| id.index),
            applied: metrics.last_applied.map(|id| id.index),
            snapshot: metrics.snapshot.map(|id| id.index),
            purged: metrics.purged.map(|id| id.index),
            in_flight_bytes: self.inner.in_flight.bytes(),
            followers: followers(&metrics, self.confirmations(), self.state()),
            digest: self.inner.state.digests.last(),
        }
    }

    /// Runs work that may wait for the disk.
    pub async fn blocking<T: Send + 'static>(
        &self,
        work: impl FnOnce() -> T + Send + 'static,
    ) -> Result<T, Error> {
        blocking::<R, _>(self.inner.limits.threading, move || Ok(work())).await
    }

    pub(crate) fn raft(&self) -> GroupRaft<R> {
        self.inner.running.read().raft.clone()
    }

    fn log(&self) -> LogStore {
        self.inner.running.read().log.clone()
    }

    pub(crate) fn state(&self) -> &Arc<State> {
        &self.inner.state
    }

    pub(crate) fn confirmations(&self) -> &Confirmations {
        &self.inner.confirmations
    }

    pub(crate) fn limits(&self) -> &Limits {
        &self.inner.limits
    }

    pub(crate) fn links(&self) -> &Links {
        &self.inner.links
    }

    pub(crate) fn transport(&self) -> &Arc<dyn Transport> {
        &self.inner.transport
    }

    /// The reason why this node must not become a leader, if any.
    pub(crate) fn leadership_refusal(&self) -> Option<String> {
        if self.is_disk_stalled() {
            return Some("its disk does not complete writes".to_string());
        }
        if self.is_damaged() {
            return Some(damage::DAMAGED.to_string());
        }
        self.inner.leadership_refusal.lock().clone()
    }

    /// Whether the disk does not complete writes, so that this node confirms nothing.
    pub(crate) fn is_disk_stalled(&self) -> bool {
        self.inner.disk.stalled().is_some()
    }

    /// Reports a fatal error, which stops the node.
    pub(crate) fn report(&self, reason: String) {
        (self.inner.report)(reason);
    }

    pub(crate) fn counters(&self) -> &Counters {
        &self.inner.counters
    }

    /// Stops the group, and waits until openraft has released the store. Its tasks end some time
    /// after the shutdown. Returns whether they have.
    pub(crate) async fn shutdown(&self) -> bool {
        const PAUSE: Duration = Duration::from_millis(1);
        const PAUSES_MAX: u32 = 5_000;
        if let Err(error) = self.raft().shutdown().await {
            tracing::warn!(group = %self.inner.group, %error, "group did not stop cleanly");
        }
        for _ in 0..PAUSES_MAX {
            if Arc::strong_count(&self.inner.state) == 1
                && self.inner.running.read().log.is_unshared()
            {
                return true;
            }
            R::sleep(PAUSE).await;
        }
        tracing::warn!(group = %self.inner.group, "the store of the group was not released");
        false
    }

    pub(crate) fn reserve(&self, bytes: u64) -> Result<crate::group::reply::Reservation, Error> {
        let Limits { command_bytes_max: bytes_max, in_flight_bytes_max, .. } = self.inner.limits;
        if bytes > bytes_max {
            return Err(Error::CommandTooLarge { bytes, bytes_max });
        }
        let in_flight = &self.inner.in_flight;
        in_flight.take(bytes, in_flight_bytes_max).ok_or_else(|| Error::QueueFull {
            group: self.inner.group,
            in_flight_bytes: in_flight.bytes(),
            in_flight_bytes_max,
        })
    }

    pub(crate) fn refused(&self, refusal: ClientWriteError<Types<R>>) -> Error {
        let group = self.inner.group;
        match refusal {
            ClientWriteError::ForwardToLeader(forward) => {
                Error::NotLeader { group, leader: forward.leader_id }
            }
            ClientWriteError::LogEntryDiscarded(_) => Error::LeaderLost { group },
            other => self.stopped_because(other.to_string()),
        }
    }

    pub(crate) fn stopped(&self, fatal: &Fatal<Types<R>>) -> Error {
        self.stopped_because(fatal.to_string())
    }

    pub(crate) fn stopped_because(&self, reason: String) -> Error {
        Error::Stopped { group: self.inner.group, reason }
    }

    pub(crate) fn unrecovered(&self, error: &WaitError, after: Duration) -> Error {
        Error::NotRecovered { group: self.inner.group, after, reason: error.to_string() }
    }

    pub(crate) fn timed_out(&self, after: Duration) -> Error {
        Error::Timeout { group: self.inner.group, after }
    }
}

/// The progress of the followers. Only the leader knows it.
fn followers<R: Runtime>(
    metrics: &RaftMetrics<Types<R>>,
    confirmations: &Confirmations,
    state: &State,
) -> Vec<Follower> {
    let Some(replication) = &metrics.replication else {
        return Vec::new();
    };
    let heartbeats = metrics.heartbeat.as_ref();
    let last = metrics.last_log_index.unwrap_or(0);
    let followers = replication.iter().filter(|(node, _)| **node != metrics.id);
    let follower = |(&node, matched): (&NodeId, &Option<crate::type_config::LogId>)| {
        let matched = matched.filter(|_| !confirmations.has_lost(node)).map(|id| id.index);
        let heard = heartbeats.and_then(|heartbeats| heartbeats.get(&node).copied().flatten());
        Follower {
            node,
            matched,
            lag_entries: last.saturating_sub(matched.unwrap_or(0)),
            silence: heard.map(|at| at.elapsed()),
            snapshot_bytes: state.transfers.bytes_to(node),
        }
    };
    followers.map(follower).collect()
}
