//! Admission of callers, and the register of their connections.
//!
//! - Each caller has one connection per lane. A newer connection replaces the older one: requests
//!   of the newer are handled only after the older has ended.

use std::collections::{BTreeMap, BTreeSet};
use std::sync::Arc;

use parking_lot::Mutex;
use tokio::sync::{Mutex as Turn, OwnedMutexGuard};
use tokio_util::sync::CancellationToken;

use crate::cancellation::Cancellation;
use crate::node_id::NodeId;
use crate::peer_names::PeerNames;
use crate::transport::Lane;
use crate::wire::handshake::{AllowedNodes, Hello, LocalNode, Refusal, RefusalCode, admit};

pub(crate) struct Callers {
    me: LocalNode,
    names: PeerNames,
    connections_max: usize,
    shutdown: CancellationToken,
    state: Mutex<State>,
}

#[derive(Default)]
struct State {
    members: AllowedNodes,
    next_serial: u64,
    connections: BTreeMap<(NodeId, Lane), Connection>,
    /// A lock per caller and lane, held while its connection is served. Removed when unused.
    turns: BTreeMap<(NodeId, Lane), Arc<Turn<()>>>,
}

struct Connection {
    serial: u64,
    stop: Cancellation,
    program: String,
    advertise: String,
}

/// An admitted caller. Its entry in the register is removed on drop.
pub(crate) struct Caller {
    pub(crate) node: NodeId,
    pub(crate) lane: Lane,
    pub(crate) version: u16,
    pub(crate) stop: Cancellation,
    callers: Arc<Callers>,
    serial: u64,
    turn: Arc<Turn<()>>,
}

/// The incoming connections of one node.
#[derive(Default)]
pub(crate) struct Calling {
    pub(crate) lanes: Vec<Lane>,
    pub(crate) program: String,
    pub(crate) advertise: String,
}

impl Callers {
    pub(crate) fn new(
        me: LocalNode,
        names: PeerNames,
        connections_max: usize,
        shutdown: CancellationToken,
    ) -> Callers {
        Callers { me, names, connections_max, shutdown, state: Mutex::default() }
    }

    /// Admits a caller, or refuses it with a reason. `name` is that in its certificate.
    pub(crate) fn admit(
        self: &Arc<Self>,
        hello: &Hello,
        name: Option<&str>,
    ) -> Result<Caller, Refusal> {
        let mut state = self.state.lock();
        let (lane, version) = admit(hello, &self.me, &state.members)?;
        let other = |reason| Refusal { code: RefusalCode::OtherCertificate, reason };
        self.names.check(hello.from, name).map_err(other)?;
        let key = (hello.from, lane);
        let count = state.connections.len();
        if count >= self.connections_max && !state.connections.contains_key(&key) {
            return Err(Refusal {
                code: RefusalCode::Busy,
                reason: format!(
                    "node {} has reached its limit of {} peer connections",
                    self.me.node, self.connections_max
                ),
            });
        }
        state.next_serial += 1;
        let serial = state.next_serial;
        let stop = Cancellation::new(&self.shutdown);
        let connection = Connection {
            serial,
            stop: stop.clone(),
            program: hello.program.clone(),
            advertise: hello.advertise.clone(),
        };
        if let Some(older) = state.connections.insert(key, connection) {
            let reason = "replaced by a newer connection of the same peer";
            older.stop.stop(reason);
        }
        Ok(Caller {
            node: hello.from,
            lane,
            version,
            stop,
            callers: self.clone(),
            serial,
            turn: state.turn(key),
        })
    }

    /// Admits only these nodes from now on. `None` admits every node that is not forgotten.
    pub(crate) fn allow(&self, nodes: Option<BTreeSet<NodeId>>) {
        let mut state = self.state.lock();
        state.members.allowed = nodes;
        state.disconnect_removed();
    }

    /// Refuses this node from now on, and closes its connections.
    pub(crate) fn forget(&self, node: NodeId) {
        let mut state = self.state.lock();
        state.members.forgotten.insert(node);
        state.disconnect_removed();
    }

    /// Admits these nodes again if they were forgotten.
    pub(crate) fn remember(&self, nodes: impl Iterator<Item = NodeId>) {
        let mut state = self.state.lock();
        for node in nodes {
            state.members.forgotten.remove(&node);
        }
    }

    pub(crate) fn calling(&self) -> BTreeMap<NodeId, Calling> {
        let mut callers: BTreeMap<NodeId, Calling> = BTreeMap::new();
        for ((node, lane), connection) in &self.state.lock().connections {
            let calling = callers.entry(*node).or_default();
            calling.lanes.push(*lane);
            calling.program.clone_from(&connection.program);
            calling.advertise.clone_from(&connection.advertise);
        }
        callers
    }
}

impl State {
    fn turn(&mut self, key: (NodeId, Lane)) -> Arc<Turn<()>> {
        self.turns.retain(|_, turn| Arc::strong_count(turn) > 1);
        self.turns.entry(key).or_default().clone()
    }

    fn disconnect_removed(&self) {
        for ((node, _), connection) in &self.connections {
            if !self.members.admit(*node) {
                connection.stop.stop("the caller was removed from the cluster");
            }
        }
    }
}

impl Caller {
    /// Waits until every older connection of this caller and lane has ended.
    pub(crate) async fn turn(&self) -> OwnedMutexGuard<()> {
        self.turn.clone().lock_owned().await
    }
}

impl Drop for Caller {
    fn drop(&mut self) {
        let mut state = self.callers.state.lock();
        let key = (self.node, self.lane);
        if state.connections.get(&key).map(|now| now.serial) == Some(self.serial) {
            state.connections.remove(&key);
        }
    }
}
