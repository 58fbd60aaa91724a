//! The links between the nodes of a cluster.
//!
//! ```text
//! each heartbeat interval:  probe ─► every peer ─► the state of that peer's links
//!
//! a peer is silent        ─► it gets no request that would only wait, and no heartbeat
//! the leader is silent    ─► its voters campaign at the end of its lease: see `group::failover`
//! a voter reaches more    ─► the leader hands over to it: see `group::handover`
//! ```
//!
//! - Raft needs only a majority of each group. A write also needs the links from its node to the
//!   leaders, and those among the leaders.
//! - All of this is a hint. A wrong one costs a retry or a transfer, and never safety.
//! - A node that starts, or whose disk stalls, refuses a probe. That shows that it runs, and
//!   nothing about its links.

mod table;

use std::collections::BTreeSet;
use std::pin::pin;
use std::sync::Arc;
use std::time::Duration;

use acquaint_transport::{CallError, Lane, NodeId, Transport};
use futures::StreamExt;
use futures::stream::FuturesUnordered;
use parking_lot::RwLock;

use self::table::{Table, Thresholds};
use crate::options::Options;
use crate::rpc::client::ask;
use crate::rpc::protocol::{Answer, Request};
use crate::runtime::{Runtime, Select2, WatchReceiver, WatchReceiverOf};

pub use table::Connectivity;
pub(crate) use table::{Link, LinkReport};

/// The time after a cut for which its nodes count as unsteady. Their other connections return
/// within it, and a link that comes and goes stays marked.
const STEADY_AFTER: Duration = Duration::from_secs(10);
/// The interval at which a waiting request checks whether its answer can still come.
const CHECK_INTERVAL: Duration = Duration::from_millis(100);

/// The links of this node.
pub(crate) struct Links {
    table: RwLock<Table>,
    /// The transport before the [`Gate`](crate::rpc::gate::Gate): a hung disk cuts no link.
    transport: Arc<dyn Transport>,
    interval: Duration,
    probe_timeout: Duration,
}

impl Links {
    pub(crate) fn new(options: &Options) -> Self {
        let interval = options.heartbeat_interval;
        let rounds = |time: Duration| {
            let rounds = time.as_millis().div_ceil(interval.as_millis().max(1));
            u32::try_from(rounds).unwrap_or(u32::MAX).max(3)
        };
        let thresholds = Thresholds {
            silent: rounds(options.election_timeout_min * 3 / 4),
            settled: rounds(options.election_timeout_min),
            steady: rounds(STEADY_AFTER),
        };
        Self {
            table: RwLock::new(Table::new(options.node_id, thresholds)),
            transport: options.transport.clone(),
            interval,
            probe_timeout: options.append_timeout.max(options.election_timeout_max),
        }
    }

    /// Whether a peer has answered no probe lately.
    pub(crate) fn is_silent(&self, node: NodeId) -> bool {
        self.table.read().link(node) == Some(Link::Silent)
    }

    /// Fails for a silent peer, in place of a request that would wait for its timeout.
    pub(crate) fn check(&self, to: NodeId) -> Result<(), CallError> {
        if self.is_silent(to) { Err(silence(to)) } else { Ok(()) }
    }

    /// Whether the requests to a peer, or those from it, get no answer.
    pub(crate) fn is_broken(&self, node: NodeId) -> bool {
        self.table.read().link(node).is_some_and(|link| link != Link::Works)
    }

    /// Waits until a peer is silent. The first check is after a pause.
    pub(crate) async fn wait_silent<R: Runtime>(&self, node: NodeId) {
        R::sleep(CHECK_INTERVAL).await;
        while !self.is_silent(node) {
            R::sleep(CHECK_INTERVAL).await;
        }
    }

    /// Waits for an answer while its peer is not silent. For requests that change nothing.
    pub(crate) async fn unless_silent<R: Runtime>(
        &self,
        to: NodeId,
        answer: impl Future<Output = Result<Answer, CallError>> + Send,
    ) -> Result<Answer, CallError> {
        self.check(to)?;
        match R::select2(answer, self.wait_silent::<R>(to)).await {
            Select2::First(answer) => answer,
            Select2::Second(()) => Err(silence(to)),
        }
    }

    /// The voters that reach more nodes than this one, with their reports.
    pub(crate) fn better_leaders(&self, voters: &BTreeSet<NodeId>) -> Vec<(NodeId, LinkReport)> {
        self.table.read().better_leaders(voters)
    }

    pub(crate) fn report(&self, refuses_to_lead: bool) -> LinkReport {
        LinkReport { links: self.table.read().links(), refuses_to_lead }
    }

    pub(crate) fn connectivity(&self) -> Connectivity {
        self.table.read().connectivity()
    }

    /// Probes the peers until the node stops.
    pub(crate) async fn run<R: Runtime>(
        self: Arc<Self>,
        peers: impl Fn() -> BTreeSet<NodeId> + Send,
        mut stopped: WatchReceiverOf<R, bool>,
    ) {
        R::select2(stopped.changed(), Box::pin(self.probe::<R>(peers))).await;
    }

    /// A round does not wait for the answers of earlier ones, so a slow link is not silent.
    async fn probe<R: Runtime>(&self, peers: impl Fn() -> BTreeSet<NodeId> + Send) {
        let mut unanswered = FuturesUnordered::new();
        loop {
            let peers = peers();
            self.table.write().begin_round(&peers);
            unanswered.extend(peers.into_iter().map(|node| self.probe_peer(node)));
            let mut pause = pin!(R::sleep(self.interval));
            loop {
                match R::select2(pause.as_mut(), unanswered.next()).await {
                    Select2::First(()) => break,
                    Select2::Second(Some(())) => {}
                    Select2::Second(None) => break pause.await,
                }
            }
        }
    }

    async fn probe_peer(&self, node: NodeId) {
        let asked = ask(&*self.transport, node, Lane::Control, &Request::Probe, self.probe_timeout);
        match asked.await {
            Ok(Answer::Probed(report)) => self.table.write().answered(node, Some(report)),
            Ok(_) => self.table.write().answered(node, None),
            Err(_) => {}
        }
    }
}

fn silence(to: NodeId) -> CallError {
    CallError::Unreachable { to, reason: "it is down, or the link to it is cut".to_owned() }
}
