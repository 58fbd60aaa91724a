//! [`TcpTransport`]: requests between nodes over TCP.
//!
//! ```text
//!  call ─► Link: queue of (peer, lane) ─► OutgoingConnection ═══► IncomingConnection ─► Handler
//!                └─ dial: handshake, retry          accept: handshake ─┘
//! ```
//!
//! - **The caller dials.** A connection carries requests one way and answers the other. Each pair
//!   of nodes has one connection per direction and [`Lane`], shared by all groups, and queued
//!   frames are written together. A slow peer or a lane full of snapshots delays nothing else.
//! - **A handshake opens every connection**: cluster, both node ids, lane, versions. A peer with
//!   another cluster or node id is rejected with a reason, which the rejected node logs once.
//! - **Every queue is bounded.** Requests to a peer are bounded in bytes, and refused beyond that.
//!   Requests of a peer are bounded in number and bytes; beyond that the connection is not read. If
//!   answers are not read, no further request is handled.
//! - **No request is sent twice.** If its connection ends, a request fails, and the error says
//!   whether it may have arrived. The caller decides whether to retry.
//! - **Slow is distinguished from dead.** A node with pending requests sends `Alive` frames, and a
//!   peer that owes an answer and is silent is disconnected. Idle connections send nothing and rely
//!   on TCP keepalive.
//! - Every connection passes through `wire::stream::secure`. With TLS, both nodes have
//!   authenticated each other before the handshake, which compares their names with their ids.

use std::collections::{BTreeMap, BTreeSet};
use std::io;
use std::net::SocketAddr;
use std::sync::{Arc, OnceLock};
use std::time::Duration;

use acquaint_tls::PeerTls;
use bytes::Bytes;
use futures::FutureExt;
use futures::future::{BoxFuture, ready};
use parking_lot::Mutex;
use tokio::net::TcpListener;
use tokio::runtime::Handle;
use tokio_util::sync::CancellationToken;
use tokio_util::task::TaskTracker;
use tracing::error;

use crate::admission::Admission;
use crate::incoming::accept::{self, Warning};
use crate::incoming::callers::Callers;
use crate::node_id::NodeId;
use crate::options::TcpOptions;
use crate::outgoing::address_book::AddressBook;
use crate::outgoing::link::Ticket;
use crate::peer_names::PeerNames;
use crate::stats::{Counter, LaneStats, PeerStatus};
use crate::transport::{CallError, Handler, Lane, Transport};
use crate::wire::frame::too_large;
use crate::wire::handshake::{LocalNode, VERSIONS};

/// Carries requests to other nodes over TCP. It ends with [`shutdown`](Self::shutdown) or on drop.
pub struct TcpTransport {
    shared: Arc<Shared>,
    local_addr: SocketAddr,
    /// Taken by [`serve`](Transport::serve).
    listener: Mutex<Option<TcpListener>>,
}

/// State shared by the tasks of a transport.
pub(crate) struct Shared {
    pub(crate) options: Arc<TcpOptions>,
    pub(crate) book: AddressBook,
    pub(crate) callers: Arc<Callers>,
    pub(crate) callers_refused: Counter,
    pub(crate) refusal_warning: Warning,
    /// Set once the node can admit others.
    pub(crate) admission: OnceLock<Arc<dyn Admission>>,
    names: PeerNames,
    pub(crate) stats: Arc<[LaneStats; 4]>,
    pub(crate) shutdown: CancellationToken,
    pub(crate) tasks: TaskTracker,
    runtime: Handle,
}

impl TcpTransport {
    /// Starts to listen. Callers wait until [`serve`](Transport::serve) sets a handler.
    ///
    /// # Errors
    /// The address is not available, or the options are not valid.
    pub async fn bind(options: TcpOptions) -> io::Result<Arc<TcpTransport>> {
        options.check()?;
        let listener = TcpListener::bind(options.listen).await?;
        let local_addr = listener.local_addr()?;
        let shutdown = CancellationToken::new();
        let me = LocalNode { versions: VERSIONS, cluster: options.cluster, node: options.node };
        let names = PeerNames::default();
        let callers = Callers::new(me, names.clone(), options.connections_max, shutdown.clone());
        let options = Arc::new(options);
        let (stats, tasks, runtime) = (Arc::default(), TaskTracker::new(), Handle::current());
        let book = AddressBook {
            options: options.clone(),
            names: names.clone(),
            stats: Arc::clone(&stats),
            shutdown: shutdown.clone(),
            tasks: tasks.clone(),
            runtime: runtime.clone(),
            entries: Mutex::default(),
        };
        let shared = Shared {
            options,
            book,
            callers: Arc::new(callers),
            callers_refused: Counter::default(),
            refusal_warning: Warning::default(),
            admission: OnceLock::new(),
            names,
            stats,
            shutdown,
            tasks,
            runtime,
        };
        Ok(Arc::new(TcpTransport {
            shared: Arc::new(shared),
            local_addr,
            listener: Mutex::new(Some(listener)),
        }))
    }

    /// The address that the transport listens on.
    #[must_use]
    pub fn local_addr(&self) -> SocketAddr {
        self.local_addr
    }

    /// The name of this node in its certificate. `None` without TLS.
    #[must_use]
    pub fn name(&self) -> Option<String> {
        self.shared.options.tls.as_ref().map(|tls| tls.name().node)
    }

    /// The time after which the certificate of this node is not valid, in seconds since 1970.
    #[must_use]
    pub fn certificate_expires_at(&self) -> Option<i64> {
        self.shared.options.tls.as_ref().map(PeerTls::expires_at)
    }

    /// Replaces the address book: `host:port` by node id, resolved at every attempt to connect.
    /// Peers that are missing or have a new address are disconnected. The local node may be
    /// included. Forgotten nodes in the new book are admitted again.
    pub fn set_peers(&self, addresses: BTreeMap<NodeId, String>) {
        self.shared.callers.remember(addresses.keys().copied());
        self.shared.book.set(addresses);
    }

    /// Admits only these nodes as callers. `None` admits every node that is not forgotten.
    pub fn allow(&self, nodes: Option<BTreeSet<NodeId>>) {
        self.shared.callers.allow(nodes);
    }

    /// Replaces the names of the nodes in their certificates. Other certificates are refused for
    /// these nodes, and these names for other nodes.
    pub fn set_names(&self, names: BTreeMap<NodeId, String>) {
        self.shared.names.set(names);
    }

    /// Answers the claims of new nodes from now on. Without it, all are refused.
    pub fn admit_with(&self, admission: Arc<dyn Admission>) {
        // A node has one registry, so a second call changes nothing.
        let _ = self.shared.admission.set(admission);
    }

    /// Disconnects a removed node and refuses its calls from now on.
    pub fn forget(&self, node: NodeId) {
        self.shared.callers.forget(node);
        self.shared.book.forget(node);
    }

    /// The status of every node in the address book, and of every other caller.
    #[must_use]
    pub fn peers(&self) -> Vec<PeerStatus> {
        let mut statuses = self.shared.book.statuses();
        for (node, calling) in self.shared.callers.calling() {
            let status = statuses.entry(node).or_insert_with(|| PeerStatus::new(node));
            status.calling = calling.lanes;
            status.program.get_or_insert(calling.program);
            status.advertised = Some(calling.advertise).filter(|address| !address.is_empty());
        }
        statuses.into_values().collect()
    }

    /// The counters of a lane.
    #[must_use]
    pub fn stats(&self, lane: Lane) -> &LaneStats {
        &self.shared.stats[lane as usize]
    }

    /// The number of refused callers.
    #[must_use]
    pub fn callers_refused(&self) -> u64 {
        self.shared.callers_refused.get()
    }

    /// Closes every connection and waits for all tasks. Pending and later requests fail.
    pub async fn shutdown(&self) {
        self.shared.book.close();
        self.listener.lock().take();
        self.shared.shutdown.cancel();
        self.shared.tasks.close();
        self.shared.tasks.wait().await;
    }

    fn enqueue(
        &self,
        (to, lane): (NodeId, Lane),
        request: Bytes,
        within: Duration,
    ) -> Result<Ticket, CallError> {
        let bytes_max = self.shared.options.frame_bytes_max;
        if request.len() as u64 > bytes_max.into() {
            let reason = too_large("request", request.len(), bytes_max);
            return Err(CallError::Unreachable { to, reason });
        }
        self.shared.book.link(to, lane)?.enqueue(request, within)
    }
}

impl Transport for TcpTransport {
    fn serve(&self, handler: Arc<dyn Handler>) {
        match self.listener.lock().take() {
            Some(listener) => {
                let accepted = accept::accept(self.shared.clone(), listener, handler);
                self.shared.tasks.spawn_on(accepted, &self.shared.runtime);
            }
            None => error!("cannot serve: a handler is already set, or the node has shut down"),
        }
    }

    fn call(
        &self,
        to: NodeId,
        lane: Lane,
        request: Bytes,
        within: Duration,
    ) -> BoxFuture<'static, Result<Bytes, CallError>> {
        let mut ticket = match self.enqueue((to, lane), request, within) {
            Ok(ticket) => ticket,
            Err(error) => return ready(Err(error)).boxed(),
        };
        let timer = {
            // The caller may poll outside the runtime, but the timer needs it.
            let _runtime = self.shared.runtime.enter();
            tokio::time::sleep(within)
        };
        async move {
            tokio::select! {
                biased;
                answer = ticket.answer() => answer,
                () = timer => Err(ticket.timed_out(within)),
            }
        }
        .boxed()
    }

    fn is_connected(&self, to: NodeId) -> bool {
        self.shared.book.link(to, Lane::Control).is_ok_and(|link| link.is_connected())
    }
}

impl Drop for TcpTransport {
    fn drop(&mut self) {
        self.shared.shutdown.cancel();
    }
}
