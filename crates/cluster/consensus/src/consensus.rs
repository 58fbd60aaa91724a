//! The groups of a node. They are started together, and stop together on the first fatal error.

use std::collections::{BTreeMap, BTreeSet};
use std::sync::Arc;
use std::time::Duration;

use acquaint_storage::GroupId;
use acquaint_transport::NodeId;
use futures::future::{BoxFuture, join_all};
use openraft::errors::{InitializeError, RaftError};
use openraft::{BasicNode, Config, ServerState};
use parking_lot::Mutex;

use crate::counters::Counters;
use crate::error::Error;
use crate::failure::{Failure, Report};
use crate::group::read_barrier::{Barriers, ReadPoint};
use crate::group::running::Starter;
use crate::group::{Group, Limits, Shared, failover, lost_entries, moves, purges};
use crate::links::{Connectivity, Links};
use crate::log::store::Replication;
use crate::log::watchdog::{DiskState, StallLimits, Watchdog};
use crate::log::writer::LogWriter;
use crate::machine::Machine;
use crate::options::{Options, Threading};
use crate::placement::{Goal, Placement, Service, Topic};
use crate::rpc::confirmations::Confirmations;
use crate::rpc::gate::Gate;
use crate::rpc::raft_network::NetworkFactory;
use crate::rpc::server::Server;
use crate::runtime::{
    Runtime, Select2, TokioRuntime, Watch, WatchReceiver, WatchReceiverOf, WatchSender,
    WatchSenderOf,
};
use crate::state::State;
use crate::state::snapshot::Sender;

/// The running groups of a node.
pub struct Consensus<R: Runtime> {
    groups: BTreeMap<GroupId, Group<R>>,
    barriers: Option<Arc<Barriers<R>>>,
    server: Server<R>,
    sender: Sender,
    counters: Arc<Counters>,
    writer: Arc<LogWriter>,
    disk: Arc<DiskState>,
    links: Arc<Links>,
    /// `None` without threads.
    watchdog: Option<Watchdog>,
    failure: Failure<R>,
    /// The reason why this node must not become a leader, if any.
    leadership_refusal: Arc<Mutex<Option<String>>>,
    stop: Mutex<WatchSenderOf<R, bool>>,
    tasks: Mutex<Vec<R::JoinHandle<()>>>,
    placement: Arc<Placement>,
    /// The tasks that move groups. They end before the groups.
    movers: Mutex<Vec<R::JoinHandle<()>>>,
}

impl Consensus<TokioRuntime> {
    /// [`start`](Self::start) on tokio. It is not generic, so openraft is compiled for this runtime
    /// here, and other crates link that code.
    pub fn start_on_tokio(options: Options) -> BoxFuture<'static, Result<Self, Error>> {
        Self::start(options)
    }
}

impl<R: Runtime> Consensus<R> {
    /// Starts every group.
    ///
    /// An empty node forms the cluster in `options.form`, if set. If this node is the only voter of
    /// its groups, it elects itself at once and has applied every committed entry when this
    /// returns. In a larger cluster this returns as soon as the groups run; see
    /// [`Group::recovered`].
    #[inline(never)]
    pub fn start(options: Options) -> BoxFuture<'static, Result<Self, Error>> {
        Box::pin(Self::start_unboxed(options))
    }

    async fn start_unboxed(mut options: Options) -> Result<Self, Error> {
        lost_entries::check_marker(&options.store, options.node_id)?;
        let failure = Failure::new();
        let disk = Arc::<DiskState>::default();
        let links = Arc::new(Links::new(&options));
        options.transport = Arc::new(Gate::new(options.transport, disk.clone()));
        let watchdog = match options.threading {
            Threading::Inline => None,
            Threading::Threads => {
                let (stall_max, exit_after) = (options.disk_stall_max, options.disk_stall_exit);
                let limits = StallLimits { stall_max, exit_after };
                let (store, report) = (options.store.clone(), failure.report());
                let started = Watchdog::start(store, disk.clone(), limits, report);
                Some(started.map_err(Error::Thread)?)
            }
        };
        let counters = Arc::<Counters>::default();
        let server = Server::new(counters.clone());
        options.transport.serve(Arc::new(server.clone()));
        let writer = LogWriter::start(options.store.clone(), options.threading, failure.report());
        let (stop, stopped) = <R::Watch as Watch>::channel(false);
        let placement = Arc::<Placement>::default();
        let mut consensus = Consensus {
            groups: BTreeMap::new(),
            barriers: None,
            server,
            sender: Sender::new(&options, counters.clone(), placement.clone()),
            counters,
            writer: Arc::new(writer.map_err(Error::Thread)?),
            disk,
            links,
            watchdog,
            failure,
            leadership_refusal: Arc::default(),
            stop: Mutex::new(stop),
            tasks: Mutex::default(),
            placement,
            movers: Mutex::default(),
        };
        *consensus.placement.goal.write() = options.goal.clone().map(Arc::new);
        if options.threading == Threading::Threads {
            consensus.tasks.lock().push(R::spawn(consensus.writer.task()));
        }
        if let Err(error) = consensus.start_groups(&options, &stopped).await {
            consensus.shutdown().await;
            return Err(error);
        }
        let (barriers, rounds) = Barriers::new(
            &options,
            consensus.groups.values().cloned().collect(),
            consensus.links.clone(),
            consensus.counters.clone(),
        );
        consensus.barriers = Some(barriers);
        let rounds = R::spawn(rounds.run(stopped.clone()));
        consensus.tasks.lock().push(rounds);
        if !options.transport.is_alone() {
            let groups: Vec<_> = consensus.groups.values().cloned().collect();
            let probes =
                consensus.links.clone().run::<R>(move || peers_of(&groups), stopped.clone());
            consensus.tasks.lock().push(R::spawn(probes));
        }
        if let Some(goal) = options.goal.take() {
            consensus.set_goal(goal);
        }
        if !options.purge_interval.is_zero() {
            let groups = consensus.groups.values().cloned().collect();
            let purge = purges::run::<R>(groups, options.purge_interval, stopped);
            consensus.tasks.lock().push(R::spawn(purge));
        }
        Ok(consensus)
    }

    /// The group with this id.
    #[must_use]
    pub fn group(&self, id: GroupId) -> Option<&Group<R>> {
        self.groups.get(&id)
    }

    /// The groups of this node, ordered by id.
    pub fn groups(&self) -> impl Iterator<Item = &Group<R>> {
        self.groups.values()
    }

    /// Waits until this node has applied everything that any group acknowledged before the call.
    /// Concurrent callers share one round of messages.
    #[inline(never)]
    pub fn barrier(&self) -> BoxFuture<'_, Result<Arc<ReadPoint<R>>, Arc<Error>>> {
        Box::pin(async move {
            match &self.barriers {
                Some(barriers) => barriers.wait().await,
                None => Err(Arc::new(Error::Config("the node has not started".to_string()))),
            }
        })
    }

    /// Sets the layout, to which the groups then move.
    pub fn set_goal(&self, goal: Goal) {
        *self.placement.goal.write() = Some(Arc::new(goal));
        let (mut movers, stopped) = (self.movers.lock(), self.stop.lock().subscribe());
        if movers.is_empty() && !*stopped.borrow_watched() {
            for group in self.groups() {
                group.check_source();
                movers.push(R::spawn(moves::run(group.clone(), stopped.clone())));
            }
        }
    }

    /// Answers the questions of other nodes on a topic, until this node stops.
    pub fn serve(&self, topic: Topic, service: Arc<dyn Service>) {
        self.placement.services.write().insert(topic, service);
    }

    /// Sets the reason why this node refuses to become a leader. `None` allows it again.
    pub fn set_leadership_refusal(&self, reason: Option<&str>) {
        *self.leadership_refusal.lock() = reason.map(str::to_owned);
    }

    /// The result of the last successful read barrier or beacon.
    pub fn last_read_point(&self) -> Option<Arc<ReadPoint<R>>> {
        self.barriers.as_ref()?.last()
    }

    /// The time since a leader with a majority last gave this node the read index of a group.
    /// Before the first one, it is the time since the start.
    pub fn unconfirmed_for(&self, group: GroupId) -> Option<Duration> {
        Some(self.barriers.as_ref()?.unconfirmed_for(group))
    }

    /// The last read index of a group, also from a round in which another group gave none.
    pub fn last_read_index(&self, group: GroupId) -> Option<u64> {
        self.barriers.as_ref()?.last_read_index(group)
    }

    /// The time for which this node has received read indexes, and not applied them in time.
    pub fn behind_for(&self) -> Option<Duration> {
        self.barriers.as_ref()?.behind_for()
    }

    /// The links among the nodes, as far as this node knows them.
    #[must_use]
    pub fn connectivity(&self) -> Connectivity {
        self.links.connectivity()
    }

    /// The event counters since the start.
    #[must_use]
    pub fn counters(&self) -> &Counters {
        &self.counters
    }

    /// The duration of a write that the disk does not complete, once it exceeds
    /// [`Options::disk_stall_max`]. This node leads no group then.
    #[must_use]
    pub fn disk_stalled(&self) -> Option<Duration> {
        self.disk.stalled()
    }

    /// Waits for the first fatal error. The node must stop then, because its answers are no longer
    /// reliable.
    pub async fn failed(&self) -> String {
        self.failure.wait().await
    }

    /// The first fatal error, if any.
    #[must_use]
    pub fn failure(&self) -> Option<String> {
        self.failure.get()
    }

    /// Frees the disk space of the write-ahead log, and of the entries that every member has.
    #[inline(never)]
    pub fn shrink(&self) -> BoxFuture<'_, ()> {
        Box::pin(async move {
            purges::shrink(&self.groups.values().cloned().collect::<Vec<_>>()).await;
        })
    }

    /// Stops every group, and returns when all queued log writes are on disk.
    #[inline(never)]
    pub fn shutdown(&self) -> BoxFuture<'_, ()> {
        Box::pin(async move {
            // There is no receiver if the start failed early.
            let _ = self.stop.lock().send(true);
            self.server.clear();
            self.placement.services.write().clear();
            let movers = std::mem::take(&mut *self.movers.lock());
            join_all(movers).await;
            join_all(self.groups.values().map(Group::shutdown)).await;
            // This ends the task of the writer, which the groups need until now.
            self.writer.close();
            let tasks = std::mem::take(&mut *self.tasks.lock());
            for task in join_all(tasks).await {
                if let Err(error) = task {
                    tracing::warn!(%error, "consensus task did not stop cleanly");
                }
            }
            if let Some(watchdog) = &self.watchdog {
                watchdog.stop();
            }
        })
    }

    async fn start_groups(
        &mut self,
        options: &Options,
        stopped: &WatchReceiverOf<R, bool>,
    ) -> Result<(), Error> {
        let config = options.raft_config()?;
        for (id, machine) in &options.groups {
            if self.groups.contains_key(id) {
                return Err(Error::DuplicateGroup(*id));
            }
            let group = self.open_group(options, &config, *id, machine).await?;
            let watch = report_fatal(group.clone(), self.failure.report(), stopped.clone());
            self.tasks.lock().push(R::spawn(watch));
            if !options.transport.is_alone() {
                self.tasks.lock().push(R::spawn(failover::run(group.clone(), stopped.clone())));
            }
            group.check_source();
            self.server.add(group.clone());
            self.groups.insert(*id, group);
        }
        let recoveries = (self.groups.values())
            .map(|group| recover(group, options.form.as_ref(), options.start_timeout));
        for recovered in join_all(recoveries).await {
            recovered?;
        }
        Ok(())
    }

    async fn open_group(
        &self,
        options: &Options,
        config: &Arc<Config>,
        id: GroupId,
        machine: &Arc<dyn Machine>,
    ) -> Result<Group<R>, Error> {
        let store = options.store.clone();
        let mut state = State::new(id, store, options.slot_map, machine.clone(), options.threading);
        state.counters = self.counters.clone();
        state.log_writer = (!options.transport.is_alone()).then(|| self.writer.clone());
        let confirmations = Arc::new(Confirmations::new(id, options.transport.clone()));
        let starter = Starter {
            node_id: options.node_id,
            config: config.clone(),
            network: NetworkFactory::new(
                id,
                options.transport.clone(),
                options.append_timeout,
                self.sender.clone(),
                confirmations.clone(),
                self.links.clone(),
            ),
            writer: self.writer.clone(),
            replication: match options.transport.is_alone() {
                true => Replication::Alone,
                false => Replication::Cluster(options.node_id),
            },
            threading: options.threading,
            tail_bytes_max: options.tail_bytes_max,
            log_keep_bytes_max: options.log_keep_bytes_max,
            apply_batch_bytes_max: options.apply_batch_bytes_max,
            report: self.failure.report(),
        };
        let shared = Shared {
            node_id: options.node_id,
            limits: Limits::of(options),
            transport: options.transport.clone(),
            counters: self.counters.clone(),
            report: self.failure.report(),
            leadership_refusal: self.leadership_refusal.clone(),
            disk: self.disk.clone(),
            links: self.links.clone(),
            placement: self.placement.clone(),
        };
        Group::start(starter, Arc::new(state), confirmations, shared).await
    }
}

impl<R: Runtime> Drop for Consensus<R> {
    fn drop(&mut self) {
        // Services and groups refer to each other, and would keep the store open.
        self.placement.services.write().clear();
    }
}

/// The other members of any group, and the other nodes of the layout.
fn peers_of<R: Runtime>(groups: &[Group<R>]) -> BTreeSet<NodeId> {
    let Some(first) = groups.first() else { return BTreeSet::new() };
    let goal = first.goal();
    let mut peers: BTreeSet<NodeId> =
        goal.iter().flat_map(|goal| goal.nodes.keys()).copied().collect();
    for members in groups.iter().map(Group::members) {
        peers.extend(members.voters.into_iter().chain(members.learners));
    }
    peers.remove(&first.node_id());
    peers
}

/// Restores a group after a start. If this node is the only voter, it becomes leader and applies
/// every committed entry.
async fn recover<R: Runtime>(
    group: &Group<R>,
    form: Option<&BTreeMap<NodeId, String>>,
    timeout: Duration,
) -> Result<(), Error> {
    let raft = group.raft();
    let fatal = |fatal| group.stopped(&fatal);
    if !raft.is_initialized().await.map_err(fatal)? {
        let Some(members) = form.filter(|_| group.dropped().is_none()) else {
            return Ok(());
        };
        let node = |(id, address): (&NodeId, &String)| (*id, BasicNode::new(address));
        let members: BTreeMap<_, _> = members.iter().map(node).collect();
        match raft.initialize(members).await {
            // Another member has formed the cluster already.
            Err(RaftError::APIError(InitializeError::NotAllowed(_))) => return Ok(()),
            formed => formed.map_err(|error| group.stopped_because(error.to_string()))?,
        }
    }
    // Read from the Raft state, because the metrics are updated later.
    let voters = raft.with_raft_state(|state| {
        let voters = state.membership_state.effective().voter_ids();
        voters.collect::<BTreeSet<NodeId>>()
    });
    if voters.await.map_err(fatal)? != BTreeSet::from([group.node_id()]) || !group.may_campaign() {
        return Ok(());
    }
    // With a single voter there is no other leader to respect, so the election starts at once.
    raft.trigger().elect(false).await.map_err(fatal)?;
    raft.wait(Some(timeout))
        .state(ServerState::Leader, "lead")
        .await
        .map_err(|error| group.unrecovered(&error, timeout))?;
    group.recovered(timeout).await
}

impl<R: Runtime> Group<R> {
    /// Waits until this node has applied every entry that it knew to be committed before its start.
    /// Until then its state may be older than its earlier answers. This needs a leader.
    #[inline(never)]
    pub fn recovered(&self, timeout: Duration) -> BoxFuture<'_, Result<(), Error>> {
        Box::pin(async move {
            if !self.is_local() {
                return Ok(());
            }
            let raft = self.raft();
            // The group may have moved away while this node was down.
            let waited = R::select2(self.wait_remote(), raft.wait_for_recovery(Some(timeout)));
            if let Select2::Second(recovered) = waited.await {
                recovered.map_err(|error| self.unrecovered(&error, timeout))?;
            }
            Ok(())
        })
    }
}

/// Reports a fatal error of openraft, unless the node is stopping.
async fn report_fatal<R: Runtime>(
    group: Group<R>,
    report: Report,
    stopped: WatchReceiverOf<R, bool>,
) {
    loop {
        // This channel closes when the replica ends. The reason is in the metrics, which
        // would wake this task several times for each entry.
        let mut votes = group.raft().watch_vote_progress();
        while votes.changed().await.is_ok() {}
        // A dropped replica has a successor when the group opens again.
        while group.is_closed() && !*stopped.borrow_watched() {
            R::sleep(Duration::from_millis(10)).await;
        }
        // Before the question: openraft logs an error for each call to a replica that has ended.
        if *stopped.borrow_watched() {
            return;
        }
        let has_ended = group.raft().is_initialized().await.is_err() && !group.is_closed();
        if *stopped.borrow_watched() {
            return;
        }
        if has_ended {
            break;
        }
    }
    let reason = group.raft().metrics().borrow_watched().running_state.clone().err();
    let reason = reason.map_or("the group has ended".to_string(), |fatal| fatal.to_string());
    report(format!("{} failed: {reason}", group.id()));
}

#[cfg(test)]
mod tests {
    #![allow(clippy::unwrap_used)]

    use acquaint_storage::{SlotMap, Store, StoreOptions};

    use super::*;
    use crate::machine::{Machine, Nothing};

    #[tokio::test(flavor = "multi_thread")]
    async fn the_end_of_a_replica_fails_the_node_with_its_reason() {
        let directory = tempfile::tempdir().unwrap();
        let store = Store::open(&StoreOptions::new(directory.path())).unwrap();
        let groups = vec![(GroupId::Registry, Arc::new(Nothing) as Arc<dyn Machine>)];
        let options = Options::new(NodeId(1), store, SlotMap::new(1), groups);
        let node = Consensus::start_on_tokio(options).await.unwrap();
        assert_eq!(node.failure(), None);
        node.group(GroupId::Registry).unwrap().raft().shutdown().await.unwrap();
        assert_eq!(node.failed().await, "registry failed: raft stopped");
        node.shutdown().await;
    }
}
