//! The store and the groups of a node, on any runtime.

use std::sync::Arc;
use std::sync::atomic::{AtomicU64, Ordering};

use acquaint_access::Workspace;
use acquaint_consensus::{
    Consensus, Group, Machine, NodeId, Options, Runtime, TokioRuntime, Topic,
};
use acquaint_error::Error;
use acquaint_feed::{Backlog, Feed, FeedHolds, FeedNews, FeedWriter, Outbox, Watermarks};
use acquaint_storage::row::FeedPosition;
use acquaint_storage::{GroupId, ReadBudget, SlotMap, Store, View};
use futures::future::BoxFuture;
use tokio::sync::{Notify, watch};

use crate::machine::{AnchorsMachine, IdentityMachine, RegistryMachine};
use crate::metrics::Metrics;
use crate::remote::feed_copier::FeedCopier;
use crate::remote::host::Host;
use crate::remote::layout_reader::{LayoutReader, goal};
use crate::resolve::evidence_delivery::{self, EvidenceDelivery};
use crate::resolve::identity_steps::{self, IdentitySteps};
use crate::serving_rules::{Epochs, ServingState};
use crate::worker::RunningWorker;
use crate::workspaces::Workspaces;

/// The replicated state of a node.
pub struct Replica<R: Runtime> {
    /// The store.
    pub store: Store,
    /// The groups of the slots.
    pub slot_map: SlotMap,
    /// The groups.
    pub consensus: Arc<Consensus<R>>,
    /// The workspaces with their access keys.
    pub workspaces: Arc<Workspaces>,
    /// The serving rules of the workspaces.
    pub epochs: Arc<Epochs>,
    /// The evidence that identity has applied.
    pub watermarks: Arc<Watermarks>,
    /// The outbox backlog of each anchors group.
    backlogs: Vec<Arc<Backlog>>,
    /// The size of each backlog, as another node has last reported it.
    reported_rows: Vec<Arc<AtomicU64>>,
    /// What each log entry changed, on this node.
    pub feed: Feed,
    /// The hints that the feed has grown.
    pub feed_news: Arc<FeedNews>,
    /// The positions of the readers of the feed.
    pub feed_holds: Arc<FeedHolds>,
    /// The metrics.
    pub metrics: Arc<Metrics>,
    /// Notified when the identity group with that number has deferred work.
    steps: Vec<Arc<Notify>>,
    /// The applied index of the registry at the last change of its copies in memory.
    registered: watch::Receiver<u64>,
    workers: Vec<RunningWorker<R>>,
}

/// The state machines of the groups.
struct Machines {
    registry: Arc<RegistryMachine>,
    identities: Vec<Arc<IdentityMachine>>,
    anchors: Vec<Arc<AnchorsMachine>>,
}

impl Machines {
    fn groups(&self) -> Vec<(GroupId, Arc<dyn Machine>)> {
        let mut groups: Vec<(GroupId, Arc<dyn Machine>)> =
            vec![(GroupId::Registry, Arc::clone(&self.registry) as _)];
        for (number, machine) in (0..).zip(&self.identities) {
            groups.push((GroupId::Identity(number), Arc::clone(machine) as _));
        }
        for (number, machine) in (0..).zip(&self.anchors) {
            groups.push((GroupId::Anchors(number), Arc::clone(machine) as _));
        }
        groups
    }
}

/// The outbox of an anchors group, with its latest rows in memory.
fn outbox(store: &Store, number: u16, machine: &AnchorsMachine) -> Outbox {
    Outbox::with_recent(store.clone(), GroupId::Anchors(number), machine.recent())
}

impl Replica<TokioRuntime> {
    /// [`start`](Self::start) on tokio. It is not generic, so the workers are compiled here.
    pub fn start_on_tokio<'a>(
        node_id: NodeId,
        store: Store,
        slot_map: SlotMap,
        adjust: &'a (dyn Fn(&mut Options) + Sync),
    ) -> BoxFuture<'a, Result<Self, Error>> {
        Box::pin(Self::start(node_id, store, slot_map, adjust))
    }
}

impl<R: Runtime> Replica<R> {
    /// Starts the groups of a store and their workers. `adjust` changes the default options:
    /// transport, first members, times and limits.
    pub async fn start(
        node_id: NodeId,
        store: Store,
        slot_map: SlotMap,
        adjust: impl FnOnce(&mut Options),
    ) -> Result<Self, Error> {
        let workspaces = Arc::new(Workspaces::open(store.clone())?);
        let known = Arc::clone(&workspaces);
        let watermarks = Arc::new(Watermarks::new(slot_map, move |id| known.identity_group(id)));
        let epochs = Arc::new(Epochs::default());
        let feed_news = Arc::new(FeedNews::default());
        let feed = |group| FeedWriter::new(group, Arc::clone(&feed_news));
        let identity = |number| {
            let (group, own) = (GroupId::Identity(number), watermarks.of_identity(number));
            IdentityMachine::new(group, store.clone(), own, Arc::clone(&epochs), feed(group))
        };
        let anchors = |number| {
            let mut machine = AnchorsMachine::new(feed(GroupId::Anchors(number)));
            if slot_map.identity_groups > 1 {
                machine.note_gaps(number, store.clone(), Arc::clone(&watermarks));
            }
            machine
        };
        let machines = Machines {
            registry: Arc::new(RegistryMachine::new(
                Arc::clone(&workspaces),
                feed(GroupId::Registry),
            )),
            identities: (0..slot_map.identity_groups).map(identity).map(Arc::new).collect(),
            anchors: (0..slot_map.anchors_groups).map(anchors).map(Arc::new).collect(),
        };
        let groups = machines.groups();
        let feed = Feed::new(groups.iter().map(|(group, _)| *group).collect());
        let mut options = Options::new(node_id, store.clone(), slot_map, groups);
        options.goal = goal(&store)?;
        adjust(&mut options);
        let has_peers = !options.transport.is_alone();
        let outboxes = (0..).zip(&machines.anchors);
        let outboxes = outboxes.map(|(number, machine)| outbox(&store, number, machine));
        let mut replica = Self {
            backlogs: outboxes.map(Backlog::new).map(Arc::new).collect(),
            reported_rows: machines.anchors.iter().map(|_| Arc::default()).collect(),
            store,
            slot_map,
            consensus: Arc::new(Consensus::start(options).await?),
            workspaces,
            epochs,
            watermarks,
            feed,
            feed_news,
            feed_holds: Arc::default(),
            metrics: Arc::new(Metrics::new()?),
            steps: slot_map.identities().map(|_| Arc::default()).collect(),
            registered: machines.registry.hints(),
            workers: Vec::new(),
        };
        let started = (0..slot_map.identity_groups)
            .try_for_each(|number| replica.start_workers(number, &machines));
        if let Err(error) = started {
            replica.shutdown().await;
            return Err(error);
        }
        if has_peers {
            replica.follow_layout();
        }
        Ok(replica)
    }

    /// Starts the work for groups on other nodes, and for other nodes on the groups of this one.
    fn follow_layout(&mut self) {
        let host = Arc::new(Host {
            store: self.store.clone(),
            slot_map: self.slot_map,
            groups: self.consensus.groups().map(|group| (group.id(), group.clone())).collect(),
            backlogs: self.backlogs.clone(),
            watermarks: Arc::clone(&self.watermarks),
            views: Default::default(),
        });
        self.consensus.serve(Topic::Rows, Arc::clone(&host) as _);
        let anchors = host.groups.range(GroupId::Anchors(0)..);
        for ((_, group), rows) in anchors.zip(&self.reported_rows) {
            let (store, news) = (self.store.clone(), Arc::clone(&self.feed_news));
            let (group, waiting_rows) = (group.clone(), Arc::clone(rows));
            let copier = FeedCopier { store, group, news, waiting_rows };
            self.workers.push(RunningWorker::start(copier, &self.metrics));
        }
        let (consensus, registered) = (Arc::downgrade(&self.consensus), self.registered());
        let reader = LayoutReader { consensus, host, registered };
        self.workers.push(RunningWorker::start(reader, &self.metrics));
    }

    /// Starts the workers of the identity group with this number.
    fn start_workers(&mut self, destination: u16, machines: &Machines) -> Result<(), Error> {
        machines.identities[usize::from(destination)].reload()?;
        let identity = self.group(GroupId::Identity(destination))?.clone();
        let wake = &self.steps[usize::from(destination)];
        let steps = IdentitySteps::new(identity_steps::Parts {
            identity: identity.clone(),
            store: self.store.clone(),
            workspaces: Arc::clone(&self.workspaces),
            epochs: Arc::clone(&self.epochs),
            wake: Arc::clone(wake),
        });
        self.workers.push(RunningWorker::start(steps, &self.metrics));
        let watermarks = self.watermarks.of_identity(destination);
        for ((number, machine), watermark) in (0..).zip(&machines.anchors).zip(watermarks) {
            let group = GroupId::Anchors(number);
            let delivery = EvidenceDelivery::new(evidence_delivery::Parts {
                store: self.store.clone(),
                outbox: outbox(&self.store, number, machine),
                number,
                slot_map: self.slot_map,
                anchors: self.group(group)?.clone(),
                identity: identity.clone(),
                watermark,
                watermarks: Arc::clone(&self.watermarks),
                workspaces: Arc::clone(&self.workspaces),
                hints: machine.hints(),
                steps: Arc::clone(wake),
                metrics: Arc::clone(&self.metrics),
            });
            self.workers.push(RunningWorker::start(delivery, &self.metrics));
        }
        Ok(())
    }

    /// Stops the workers, then the groups. All acknowledged writes are already on disk.
    #[inline(never)]
    pub fn shutdown(&self) -> BoxFuture<'_, ()> {
        Box::pin(async move {
            for worker in &self.workers {
                worker.stop().await;
            }
            self.consensus.shutdown().await;
        })
    }

    /// The store of the node.
    pub fn store(&self) -> &Store {
        &self.store
    }

    /// The workers of the groups.
    pub fn workers(&self) -> &[RunningWorker<R>] {
        &self.workers
    }

    /// The groups of the node.
    pub fn consensus(&self) -> &Consensus<R> {
        &self.consensus
    }

    /// Wakes the worker for the deferred work of an identity group.
    pub fn wake_steps(&self, group: GroupId) {
        if let GroupId::Identity(number) = group
            && let Some(steps) = self.steps.get(usize::from(number))
        {
            steps.notify_one();
        }
    }

    /// The watermarks of the identity groups, as this node has applied them.
    pub fn watermarks(&self) -> &Watermarks {
        &self.watermarks
    }

    /// Undelivered rows in the outbox of anchors group `number`, if other nodes hold it.
    pub fn remote_waiting_rows(&self, number: u16) -> Option<u64> {
        self.consensus.group(GroupId::Anchors(number)).filter(|group| !group.is_local())?;
        Some(self.reported_rows.get(usize::from(number))?.load(Ordering::Relaxed))
    }

    /// Undelivered rows in the outbox of anchors group `number`, as this node has applied them.
    pub fn waiting_rows(&self, number: u16) -> Result<u64, Error> {
        let (backlog, delivered) = self.backlog(number)?;
        Ok(self.remote_waiting_rows(number).map_or_else(|| backlog.rows(delivered), Ok)?)
    }

    /// The backlog of anchors group `number`, with the position of the last delivered row.
    pub fn backlog(&self, number: u16) -> Result<(&Arc<Backlog>, FeedPosition), Error> {
        let missing = || Error::Inconsistent(format!("anchors group {number} is not on this node"));
        let backlog = self.backlogs.get(usize::from(number)).ok_or_else(missing)?;
        Ok((backlog, self.watermarks.at(number)))
    }

    /// Changes after each write of the registry that changes workspaces, access keys or nodes.
    pub fn registered(&self) -> watch::Receiver<u64> {
        self.registered.clone()
    }

    /// A view of the store, with the serving rules of a workspace. `budget` limits all reads
    /// through the view.
    pub fn serving(
        &self,
        workspace: &Workspace,
        budget: Option<ReadBudget>,
    ) -> Result<(View<'_>, Arc<ServingState>), Error> {
        let group = workspace.identity_group;
        let (view, serving) = self.epochs.serving(&self.store, group, workspace.id, budget)?;
        let serving = serving.ok_or_else(|| Error::Unavailable {
            message: "this node has not applied the identity rules of the workspace yet".to_owned(),
        })?;
        Ok((view, serving))
    }

    /// The replica of a group on this node.
    pub fn group(&self, id: GroupId) -> Result<&Group<R>, Error> {
        self.consensus
            .group(id)
            .ok_or_else(|| Error::Inconsistent(format!("{id} is not on this node")))
    }
}
