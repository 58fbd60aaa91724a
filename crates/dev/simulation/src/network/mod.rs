//! The network between the hosts: delays, lost messages, broken connections and refusals.
//!
//! ```text
//! request ─► refused, lost or delayed ─► connection ─► handler, on the receiving host
//!                                                          │
//! response ◄─ lost or delayed ◄────────────────────────────┘
//! ```
//!
//! - It keeps the contract of [`Transport`](acquaint_transport::Transport): each lane from one node
//!   to another has one ordered [`Connection`].
//! - On a cut link, requests have no response and time out. A stopped host refuses immediately.
//! - A message is lost if its link is cut when it is sent or when it arrives. A message never
//!   arrives at a later run of its host.

mod connection;
mod link;
mod transport;

use std::collections::BTreeMap;
use std::sync::Arc;
use std::time::Duration;

use acquaint_consensus::NodeId;
use acquaint_transport::{CallError, Handler, Lane};
use bytes::Bytes;
use futures::channel::oneshot;
use parking_lot::Mutex;
use rand::RngExt;
use rand::rngs::ChaCha8Rng;

use self::connection::{Answer, Connection, Request, Route};
use crate::runtime::{self, Host, virtual_time};
use crate::trace::Trace;

pub(crate) use link::Link;
pub(crate) use transport::SimTransport;

/// The usual delay of a message.
const DELAY: std::ops::Range<Duration> = Duration::from_micros(200)..Duration::from_micros(1_500);
/// The share of messages with a much longer delay, in thousandths.
const STRAGGLER_PERMILLE: u32 = 20;
const STRAGGLER_DELAY: std::ops::Range<Duration> =
    Duration::from_millis(2)..Duration::from_millis(40);
/// The bandwidth of a link, in bytes per microsecond.
const BYTES_PER_MICROSECOND: u64 = 100;

/// The network of a cluster. Clones share their state.
#[derive(Clone)]
pub(crate) struct Network {
    inner: Arc<Mutex<Inner>>,
}

struct Inner {
    rng: ChaCha8Rng,
    trace: Trace,
    endpoints: BTreeMap<NodeId, Endpoint>,
    links: BTreeMap<(NodeId, NodeId), Link>,
    connections: BTreeMap<Route, Connection>,
    next_serial: u64,
    conditions: Conditions,
    counts: Counts,
}

/// The receiver of messages for one run of a host.
struct Endpoint {
    host: Host,
    /// `None` until the node serves.
    handler: Option<Arc<dyn Handler>>,
}

/// Conditions for all messages.
#[derive(Clone, Copy, Debug, Default)]
pub(crate) struct Conditions {
    /// The share of messages that break their connection, in thousandths.
    pub broken_permille: u32,
    /// The share of requests that are refused because of a full queue, in thousandths.
    pub full_permille: u32,
}

/// Statistics of messages.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq)]
pub struct Counts {
    /// Sent requests and responses.
    pub sent: u64,
    /// Lost messages.
    pub lost: u64,
    /// Broken connections.
    pub broken: u64,
    /// Refused requests: the host was down or the queue was full.
    pub refused: u64,
}

/// The fate of a message.
enum Fate {
    /// It arrives after this delay, unless its connection ends until then.
    Arrives(Duration),
    /// It is lost on a cut link. Neither side is notified.
    Lost,
    /// It is lost together with its connection.
    Breaks,
}

impl Network {
    /// A network without faults.
    #[must_use]
    pub(crate) fn new(rng: ChaCha8Rng, trace: Trace) -> Self {
        let inner = Inner {
            rng,
            trace,
            endpoints: BTreeMap::new(),
            links: BTreeMap::new(),
            connections: BTreeMap::new(),
            next_serial: 0,
            conditions: Conditions::default(),
            counts: Counts::default(),
        };
        Network { inner: Arc::new(Mutex::new(inner)) }
    }

    /// Connects a host that has started.
    #[must_use]
    pub(crate) fn attach(&self, host: Host) -> Arc<SimTransport> {
        let node = host.node();
        let endpoint = Endpoint { host, handler: None };
        self.inner.lock().endpoints.insert(node, endpoint);
        Arc::new(SimTransport::new(self.clone(), node))
    }

    /// Disconnects a host that is about to crash.
    pub(crate) fn detach(&self, node: NodeId) {
        let endpoint = {
            let mut inner = self.inner.lock();
            let ended =
                inner.connections.keys().filter(|(from, to, _)| *from == node || *to == node);
            for route in ended.copied().collect::<Vec<_>>() {
                inner.end(route);
            }
            inner.endpoints.remove(&node)
        };
        // Dropped without the lock, because the handler holds the groups of the node.
        drop(endpoint);
    }

    /// Changes the link from one node to another, in this direction only.
    pub(crate) fn set_link(&self, from: NodeId, to: NodeId, change: impl FnOnce(&mut Link)) {
        change(self.inner.lock().links.entry((from, to)).or_default());
    }

    /// Removes the faults of all links.
    pub(crate) fn heal(&self) {
        self.inner.lock().links.clear();
    }

    /// Sets the conditions for all messages.
    pub(crate) fn set_weather(&self, conditions: Conditions) {
        self.inner.lock().conditions = conditions;
    }

    /// The statistics so far.
    #[must_use]
    pub(crate) fn counts(&self) -> Counts {
        self.inner.lock().counts
    }

    fn serve(&self, node: NodeId, handler: Arc<dyn Handler>) {
        if let Some(endpoint) = self.inner.lock().endpoints.get_mut(&node) {
            endpoint.handler = Some(handler);
        }
    }

    /// Sends a request. Its order among the requests of its lane is fixed when this returns. If
    /// `answer` is dropped, the caller waits until its timeout.
    fn carry(&self, route: Route, bytes: Bytes, within: Duration, answer: oneshot::Sender<Answer>) {
        let (from, to, lane) = route;
        let mut inner = self.inner.lock();
        let full = inner.conditions.full_permille;
        if inner.rng.random_ratio(full, 1_000) {
            inner.counts.refused += 1;
            let refusal = CallError::Full { to, lane, bytes: 1, bytes_max: 1 };
            // The caller may have given up.
            let _ = answer.send(Err(refusal));
            return;
        }
        let fate = inner.send(from, to, lane, bytes.len());
        if matches!(fate, Fate::Lost) {
            inner.stick(route);
            return;
        }
        let Some(connection) = inner.connection(route, self) else {
            inner.counts.refused += 1;
            refuse(to, answer);
            return;
        };
        let (serial, call) = (connection.serial, connection.call(answer));
        let Fate::Arrives(delay) = fate else {
            inner.end(route);
            return;
        };
        connection.requests_until = connection.requests_until.max(virtual_time() + delay);
        // Create the timer here: of two messages with the same arrival time, the first one sent
        // arrives first.
        let arrival = runtime::wait(connection.requests_until - virtual_time());
        drop(inner);
        let network = self.clone();
        runtime::spawn_outside(async move {
            arrival.await;
            let mut inner = network.inner.lock();
            if let Some(connection) = inner.receive(route, serial, (from, to)) {
                connection.arrive(Request { call, bytes, within });
            }
        });
    }

    /// Sends the answer to a call of a connection.
    fn answer(&self, route: Route, serial: u64, call: u64, bytes: Bytes) {
        let (from, to, lane) = route;
        let mut inner = self.inner.lock();
        if inner.connections.get(&route).is_none_or(|known| known.serial != serial) {
            return;
        }
        let delay = match inner.send(to, from, lane, bytes.len()) {
            Fate::Arrives(delay) => delay,
            Fate::Lost => return inner.stick(route),
            Fate::Breaks => return inner.end(route),
        };
        let Some(connection) = inner.receive(route, serial, (to, from)) else {
            return;
        };
        connection.answers_until = connection.answers_until.max(virtual_time() + delay);
        let arrival = runtime::wait(connection.answers_until - virtual_time());
        drop(inner);
        let network = self.clone();
        runtime::spawn_outside(async move {
            arrival.await;
            let mut inner = network.inner.lock();
            if let Some(connection) = inner.receive(route, serial, (to, from)) {
                connection.finish(call, Ok(bytes));
            }
        });
    }
}

/// Refuses a request after a usual delay, because its receiver is down.
fn refuse(to: NodeId, answer: oneshot::Sender<Answer>) {
    let arrival = runtime::wait(DELAY.start);
    runtime::spawn_outside(async move {
        arrival.await;
        let refusal = CallError::Unreachable { to, reason: "the node is down".to_owned() };
        // The caller may have given up or crashed.
        let _ = answer.send(Err(refusal));
    });
}

impl Inner {
    fn link(&self, from: NodeId, to: NodeId) -> Link {
        self.links.get(&(from, to)).copied().unwrap_or_default()
    }

    /// Decides the fate of a message and records it.
    fn send(&mut self, from: NodeId, to: NodeId, lane: Lane, bytes: usize) -> Fate {
        self.counts.sent += 1;
        let link = self.link(from, to);
        let delay = self.delay(link, bytes);
        let broken_permille = self.conditions.broken_permille.max(link.lost_permille);
        let breaks = self.rng.random_ratio(broken_permille, 1_000);
        let is_lost = link.is_cut || breaks;
        self.trace.note("send", &[from.0, to.0, lane as u64, bytes as u64, u64::from(is_lost)]);
        self.counts.lost += u64::from(is_lost);
        match (link.is_cut, breaks) {
            (true, _) => Fate::Lost,
            (false, true) => Fate::Breaks,
            (false, false) => Fate::Arrives(delay),
        }
    }

    fn delay(&mut self, link: Link, bytes: usize) -> Duration {
        let range = match self.rng.random_ratio(STRAGGLER_PERMILLE, 1_000) {
            true => STRAGGLER_DELAY,
            false => DELAY,
        };
        let carried = Duration::from_micros(bytes as u64 / BYTES_PER_MICROSECOND);
        self.rng.random_range(range) + self.rng.random_range(Duration::ZERO..=link.slow) + carried
    }

    /// The connection of a route, new if there is none that works. `None` if the receiver is down.
    fn connection(&mut self, route: Route, network: &Network) -> Option<&mut Connection> {
        if self.connections.get(&route).is_some_and(|connection| connection.is_stuck) {
            self.end(route);
        }
        let endpoint = self.endpoints.get(&route.1)?;
        let handler = endpoint.handler.as_ref()?;
        let connection = self.connections.entry(route).or_insert_with(|| {
            self.next_serial += 1;
            let (host, handler) = (&endpoint.host, Arc::clone(handler));
            Connection::open(self.next_serial, route, network.clone(), host, handler)
        });
        Some(connection)
    }

    /// The connection of an arriving message, if nothing before it was lost.
    fn receive(
        &mut self,
        route: Route,
        serial: u64,
        (from, to): (NodeId, NodeId),
    ) -> Option<&mut Connection> {
        let is_cut = self.link(from, to).is_cut;
        let connection = self.connections.get_mut(&route);
        let connection = connection.filter(|connection| connection.serial == serial);
        let arrives = connection.is_some_and(|connection| {
            connection.is_stuck |= is_cut;
            !connection.is_stuck
        });
        if !arrives {
            self.counts.lost += 1;
            return None;
        }
        self.connections.get_mut(&route)
    }

    /// Marks the connection of a route after the loss of a message.
    fn stick(&mut self, route: Route) {
        if let Some(connection) = self.connections.get_mut(&route) {
            connection.is_stuck = true;
        }
    }

    /// Ends the connection of a route. The callers are notified, unless the link is cut.
    fn end(&mut self, route: Route) {
        let (from, to, _) = route;
        let is_cut = self.link(from, to).is_cut || self.link(to, from).is_cut;
        if let Some(connection) = self.connections.remove(&route)
            && !is_cut
        {
            self.counts.broken += 1;
            connection.break_off(to);
        }
    }
}
