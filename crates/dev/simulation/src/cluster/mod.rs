//! The nodes of the cluster with their hosts and disks.
//!
//! - A node has a host, a store in its own directory, and the groups. A crash drops all of its
//!   tasks immediately and closes the store. Written data survives, because the operating system
//!   keeps running. A start opens the directory again.
//! - Node ids are never reused. After the loss of a disk, a new node replaces the old one.

pub(crate) mod layouts;
pub(crate) mod members;
mod observed;
mod pump;
mod running;
mod views;

use std::collections::{BTreeMap, BTreeSet};
use std::sync::Arc;
use std::sync::atomic::AtomicBool;
use std::time::Duration;

use acquaint_consensus::{At, Group, Machine, NodeId, Options, Role, Threading, Topic};
use acquaint_storage::{Error, GroupId, Store, StoreOptions};
use parking_lot::Mutex;
use rand::RngExt;
use rand::rngs::ChaCha8Rng;
use tempfile::TempDir;

use self::layouts::Layouts;
use self::observed::Voters;
use self::running::Engine;
use self::views::{Borrowed, Held, Lender};
use crate::audit::{Audit, Event};
use crate::fault_counts::Faults;
use crate::machines::{Board, Collector};
use crate::network::Network;
use crate::runtime::{Host, HostClock, HostJoinError, HostRuntime};
use crate::scenario::Scenario;
use crate::settings::{COLLECTOR, Settings};
use crate::trace::Trace;

pub(crate) use self::running::Running;

/// A cluster. Clones share their state.
#[derive(Clone)]
pub(crate) struct Cluster {
    pub(crate) settings: Arc<Settings>,
    pub(crate) network: Network,
    pub(crate) audit: Audit,
    pub(crate) trace: Trace,
    pub(crate) faults: Faults,
    pub(crate) layouts: Arc<Mutex<Layouts>>,
    held: Arc<Mutex<Held>>,
    inner: Arc<Mutex<Inner>>,
}

struct Inner {
    rng: ChaCha8Rng,
    nodes: BTreeMap<NodeId, Node>,
    next_node: u64,
    /// The desired members of every group.
    desired: BTreeSet<NodeId>,
    voters: BTreeMap<GroupId, Voters>,
}

/// A node, running or not.
struct Node {
    /// `None` once the disk was lost.
    directory: Option<TempDir>,
    clock: HostClock,
    running: Option<Running>,
    /// Whether it is starting.
    is_starting: bool,
    /// The last index in the log or state of each group when the node stopped.
    held: BTreeMap<GroupId, u64>,
}

impl Cluster {
    /// Creates nodes and forms a cluster.
    pub(crate) async fn form(
        settings: Settings,
        network: Network,
        audit: Audit,
        trace: Trace,
        rng: ChaCha8Rng,
    ) -> Self {
        let members: BTreeSet<NodeId> = (1..=settings.nodes).map(NodeId).collect();
        let cluster = Cluster {
            inner: Arc::new(Mutex::new(Inner {
                rng,
                nodes: BTreeMap::new(),
                next_node: settings.nodes + 1,
                desired: members.clone(),
                voters: BTreeMap::new(),
            })),
            settings: Arc::new(settings),
            network,
            audit,
            trace,
            faults: Faults::default(),
            layouts: Arc::default(),
            held: Arc::default(),
        };
        for &node in &members {
            cluster.seat(node);
        }
        for &node in &members {
            cluster.start_as(node, Some(&members)).await;
        }
        cluster
    }

    /// Creates and starts a new node. It is not a member of any group yet.
    pub(crate) async fn add(&self) -> NodeId {
        let node = {
            let mut inner = self.inner.lock();
            inner.next_node += 1;
            NodeId(inner.next_node - 1)
        };
        self.seat(node);
        self.start(node).await;
        node
    }

    /// Creates a node with an empty disk.
    pub(crate) fn seat(&self, node: NodeId) {
        let directory = match tempfile::tempdir() {
            Ok(directory) => Some(directory),
            Err(error) => {
                self.fail(format!("cannot create a directory for node {node}: {error}"));
                None
            }
        };
        let mut inner = self.inner.lock();
        let error_ppm = self.settings.clock_error_ppm;
        let rate_ppm = inner.rng.random_range(1_000_000 - error_ppm..=1_000_000 + error_ppm);
        let ahead = inner.rng.random_range(Duration::ZERO..Duration::from_secs(3_600));
        let seat = Node {
            directory,
            clock: HostClock { ahead, rate_ppm },
            running: None,
            is_starting: false,
            held: BTreeMap::new(),
        };
        inner.nodes.insert(node, seat);
    }

    /// Starts a stopped node.
    pub(crate) async fn start(&self, node: NodeId) {
        self.start_as(node, None).await;
    }

    async fn start_as(&self, node: NodeId, form: Option<&BTreeSet<NodeId>>) {
        let host = {
            let mut inner = self.inner.lock();
            let Some(seat) = inner.nodes.get_mut(&node) else {
                return;
            };
            if seat.running.is_some() || seat.is_starting || seat.directory.is_none() {
                return;
            }
            seat.is_starting = true;
            Host::new(node, seat.clock)
        };
        self.trace.say(&format!("start node {node}"));
        let running = self.run(&host, form).await;
        let mut inner = self.inner.lock();
        let Some(seat) = inner.nodes.get_mut(&node) else {
            return;
        };
        seat.is_starting = false;
        match running {
            Ok(running) => seat.running = Some(running),
            Err(error) => {
                drop(inner);
                self.fail(format!("cannot start node {node}: {error}"));
            }
        }
    }

    async fn run(&self, host: &Host, form: Option<&BTreeSet<NodeId>>) -> Result<Running, String> {
        let node = host.node();
        let store = self.open(node).map_err(|error| error.to_string())?;
        let mut options = self.options(node, &store);
        let address = |node: &NodeId| (*node, format!("node-{node}"));
        options.form = form.map(|members| members.iter().map(address).collect());
        options.transport = self.network.attach(host.clone());
        let (scenario, has_layouts) = (self.settings.scenario, self.settings.has_layouts);
        let started = host.spawn(Engine::start(self.clone(), options));
        let engine = started.await.map_err(|error| error.to_string())?;
        let running = Running {
            node,
            host: host.clone(),
            store,
            engine: Arc::new(engine.map_err(|error| error.to_string())?),
            // The state machines of the simulation answer at once from their own disk.
            is_ready: Arc::new(AtomicBool::new(scenario == Scenario::Boards && !has_layouts)),
            borrowed: Borrowed::default(),
        };
        if has_layouts {
            running.store.read_remote_with(Box::new(running.borrowed.clone()));
            running.consensus().serve(Topic::Index, Arc::new(Lender(self.clone(), node)));
            host.spawn(layouts::deliver(self.clone(), running.clone()));
        }
        // Replicas of the product deliver their outbox themselves.
        if scenario == Scenario::Boards {
            for board in self.settings.boards() {
                host.spawn(pump::run(running.clone(), board, self.audit.clone()));
            }
        }
        if !running.is_ready() {
            let recovering = running.clone();
            host.spawn(async move { recovering.recover(has_layouts).await });
        }
        Ok(running)
    }

    fn open(&self, node: NodeId) -> Result<Store, Error> {
        let path = {
            let inner = self.inner.lock();
            let seat = inner.nodes.get(&node);
            let directory = seat.and_then(|seat| seat.directory.as_ref());
            directory.map(|directory| directory.path().to_path_buf())
        };
        let mut options = StoreOptions::new(path.unwrap_or_default());
        options.cache_bytes = 1 << 20;
        options.free_bytes_min = 0;
        options.sync = false;
        Store::open(&options)
    }

    fn options(&self, node: NodeId, store: &Store) -> Options {
        let machine = |group| -> (GroupId, Arc<dyn Machine>) {
            let audit = self.audit.clone();
            match group == COLLECTOR {
                true => (group, Collector::machine(node, audit)),
                false => (group, Board::machine(node, audit)),
            }
        };
        // Replicas of the product register their own machines.
        let own = (self.settings.groups()).filter(|_| self.settings.scenario == Scenario::Boards);
        let groups = own.map(machine).collect();
        let mut options = Options::new(node, store.clone(), self.settings.slot_map(), groups);
        options.goal = self.layouts.lock().goal(node);
        options.threading = Threading::Inline;
        options.log_keep_entries = self.settings.log_keep_entries;
        options.purge_interval = self.settings.purge_interval;
        options
    }

    /// Crashes a node.
    pub(crate) fn crash(&self, node: NodeId) {
        let running = {
            let mut inner = self.inner.lock();
            let seat = inner.nodes.get_mut(&node);
            seat.and_then(|seat| seat.running.take())
        };
        let Some(running) = running else { return };
        self.trace.say(&format!("kill node {node}"));
        let held = self.settings.groups().map(|group| {
            let held = running.held(group);
            held.map(|index| (group, index))
        });
        match held.collect() {
            Ok(held) => {
                if let Some(seat) = self.inner.lock().nodes.get_mut(&node) {
                    seat.held = held;
                }
            }
            Err(error) => self.fail(format!("cannot read the store of node {node}: {error}")),
        }
        self.check_health(&running);
        self.held.lock().end(node);
        self.network.detach(node);
        running.host.kill();
    }

    /// Shuts a node down.
    pub(crate) async fn stop(&self, node: NodeId) {
        if let Some(running) = self.running(node) {
            let engine = running.engine.clone();
            let stopped = running.host.spawn(async move { engine.shutdown().await });
            drop(running);
            // It may have crashed in the meantime.
            let _ = stopped.await;
        }
        self.crash(node);
    }

    /// Removes a node's disk permanently.
    pub(crate) fn wipe(&self, node: NodeId) {
        self.crash(node);
        self.trace.say(&format!("wipe node {node}"));
        if let Some(seat) = self.inner.lock().nodes.get_mut(&node) {
            seat.directory = None;
        }
        self.audit.check(&Event::Wiped { node });
    }

    /// A running node.
    pub(crate) fn running(&self, node: NodeId) -> Option<Running> {
        let inner = self.inner.lock();
        inner.nodes.get(&node)?.running.clone()
    }

    /// All running nodes.
    pub(crate) fn all_running(&self) -> Vec<Running> {
        let inner = self.inner.lock();
        let running = inner.nodes.values().filter_map(|seat| seat.running.clone());
        running.collect()
    }

    /// All nodes with a disk, running or not.
    pub(crate) fn nodes(&self) -> Vec<NodeId> {
        let inner = self.inner.lock();
        let seated = inner.nodes.iter().filter(|(_, seat)| seat.directory.is_some());
        seated.map(|(node, _)| *node).collect()
    }

    /// Stopped nodes with a disk.
    pub(crate) fn stopped(&self) -> Vec<NodeId> {
        let inner = self.inner.lock();
        let stopped = inner.nodes.iter().filter(|(_, seat)| {
            seat.directory.is_some() && seat.running.is_none() && !seat.is_starting
        });
        stopped.map(|(node, _)| *node).collect()
    }

    /// The desired members of every group.
    pub(crate) fn desired(&self) -> BTreeSet<NodeId> {
        self.inner.lock().desired.clone()
    }

    pub(crate) fn want(&self, change: impl FnOnce(&mut BTreeSet<NodeId>)) {
        change(&mut self.inner.lock().desired);
    }

    /// The leader of a group with the highest term among the running nodes.
    pub(crate) fn leader(&self, group: GroupId) -> Option<(Running, Group<HostRuntime>)> {
        let running = self.all_running().into_iter();
        let leading = running.filter_map(|running| {
            let group = running.group(group)?;
            let status = group.status();
            (status.role == Role::Leader).then_some((status.term, running, group))
        });
        let (_, running, group) = leading.max_by_key(|(term, ..)| *term)?;
        Some((running, group))
    }

    /// Runs code on a node. `None` if the node is down or crashes before the end.
    pub(crate) async fn at<T, F>(
        &self,
        node: NodeId,
        work: impl FnOnce(Running) -> F + Send,
    ) -> Option<T>
    where
        T: Send + 'static,
        F: Future<Output = T> + Send + 'static,
    {
        let running = self.running(node)?;
        let host = running.host.clone();
        match host.spawn(work(running)).await {
            Ok(done) => Some(done),
            Err(HostJoinError::Killed) => None,
            Err(HostJoinError::Panic(text)) => {
                self.fail(format!("node {node} panicked: {text}"));
                None
            }
        }
    }

    /// Inspects every replica.
    pub(crate) fn inspect(&self) {
        for running in self.all_running() {
            self.check_health(&running);
            for group in running.consensus().groups() {
                let status = group.status();
                let inspected = running.applied(status.group).and_then(|applied| {
                    self.audit.inspect(running.node, status, applied, &running.store)
                });
                if let Err(error) = inspected {
                    self.fail(format!("cannot read the store of node {}: {error}", running.node));
                }
            }
        }
    }

    fn voters(&self, group: GroupId) -> Voters {
        self.inner.lock().voters.get(&group).cloned().unwrap_or_default()
    }

    /// Reports to the audit how many of the newest committed voters have an acknowledged command.
    pub(crate) fn acknowledged(&self, at: At) {
        let voters = self.voters(at.group).sets.pop().unwrap_or_default();
        let held = |node: &&NodeId| match self.running(**node) {
            Some(running) => running.held(at.group).is_ok_and(|held| held >= at.index),
            None => {
                let inner = self.inner.lock();
                let seat = inner.nodes.get(node);
                let held = seat.and_then(|seat| seat.held.get(&at.group));
                held.is_some_and(|held| *held >= at.index)
            }
        };
        let event = Event::Acknowledged {
            at,
            held: voters.iter().filter(held).count(),
            voters: voters.len(),
        };
        self.audit.check(&event);
    }

    /// The status of all replicas, one per line.
    pub(crate) fn describe(&self) -> String {
        let mut lines = vec!["the replicas:".to_owned()];
        for running in self.all_running() {
            for group in running.consensus().groups() {
                let (status, members) = (group.status(), group.members());
                let node = running.node;
                lines.push(format!("  node {node}: {status:?} {members:?}"));
            }
        }
        lines.join("\n")
    }

    pub(crate) fn fail(&self, broken: String) {
        self.audit.fail(broken);
    }

    fn check_health(&self, running: &Running) {
        let node = running.node;
        if let Some(failure) = running.consensus().failure() {
            self.fail(format!("node {node} failed: {failure}"));
        }
        if let Some(panic) = running.host.panics().first() {
            self.fail(format!("node {node} panicked: {panic}"));
        }
    }
}
