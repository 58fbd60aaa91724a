//! The accept loop: handshake, admission, and one task per connection.
//!
//! - Unknown callers are cheap: the number of concurrent handshakes and their duration are bounded.

use std::io;
use std::sync::Arc;
use std::time::Duration;

use parking_lot::Mutex;
use tokio::net::{TcpListener, TcpStream};
use tokio::sync::{OwnedMutexGuard, OwnedSemaphorePermit, Semaphore};
use tokio::time::{Instant, sleep, timeout};
use tracing::{debug, info, warn};

use crate::admission::CLAIM_TIMEOUT;
use crate::incoming::callers::Caller;
use crate::incoming::connection::{IncomingConnection, Limits};
use crate::tcp_transport::Shared;
use crate::transport::Handler;
use crate::wire::claim::{Claim, Proven, Role, write_verdict};
use crate::wire::handshake::{
    HandshakeError, Hello, Opening, Refusal, Welcome, read_opening, write_reply,
};
use crate::wire::stream::{self, Connected, Side, Stream};

/// Concurrent handshakes, at most.
const HANDSHAKES_MAX: usize = 64;

/// The pause after a failed accept, for example when the process has no free file descriptors.
const ACCEPT_PAUSE: Duration = Duration::from_millis(100);

/// The interval between two warnings of refused callers.
const WARNING_INTERVAL: Duration = Duration::from_secs(60);

/// The result of a handshake.
enum Opened {
    Admitted(Box<AdmittedCaller>),
    Claimed(Claim, Connected),
    Refused(Refusal, Stream),
}

/// An admitted caller and its connection.
struct AdmittedCaller {
    caller: Caller,
    /// Held until the connection ends: a newer connection of the same caller waits for it.
    turn: OwnedMutexGuard<()>,
    hello: Hello,
    stream: Stream,
}

/// Accepts connections until the transport shuts down.
pub(crate) async fn accept(shared: Arc<Shared>, listener: TcpListener, handler: Arc<dyn Handler>) {
    tokio::select! {
        () = shared.shutdown.cancelled() => {}
        () = accept_all(&shared, &listener, &handler) => {}
    }
}

async fn accept_all(shared: &Arc<Shared>, listener: &TcpListener, handler: &Arc<dyn Handler>) {
    let handshakes = Arc::new(Semaphore::new(HANDSHAKES_MAX));
    let mut failing = false;
    loop {
        // The semaphore is never closed.
        let Ok(permit) = handshakes.clone().acquire_owned().await else {
            return;
        };
        match listener.accept().await {
            Ok((socket, _)) => {
                failing = false;
                let handled = handle_connection(shared.clone(), socket, permit, handler.clone());
                shared.tasks.spawn(handled);
            }
            Err(error) => {
                if !failing {
                    warn!(%error, "cannot accept peer connections");
                }
                failing = true;
                sleep(ACCEPT_PAUSE).await;
            }
        }
    }
}

/// Handles one connection from the handshake to its end.
async fn handle_connection(
    shared: Arc<Shared>,
    socket: TcpStream,
    permit: OwnedSemaphorePermit,
    handler: Arc<dyn Handler>,
) {
    let address = socket.peer_addr().map_or_else(|error| error.to_string(), |it| it.to_string());
    let outcome = tokio::select! {
        () = shared.shutdown.cancelled() => return,
        outcome = timeout(shared.options.dial_timeout, handshake(&shared, socket)) => outcome,
    };
    drop(permit);
    match outcome {
        Ok(Ok(Opened::Admitted(admitted))) => answer_requests(&shared, *admitted, handler).await,
        Ok(Ok(Opened::Claimed(claim, connected))) => {
            let answered = answer_claim(&shared, &address, claim, connected);
            tokio::select! {
                () = shared.shutdown.cancelled() => {}
                answered = timeout(CLAIM_TIMEOUT, answered) => {
                    if answered.is_err() {
                        refused(&shared, &address, "the admission timed out");
                    }
                }
            }
        }
        Ok(Ok(Opened::Refused(refusal, mut stream))) => {
            refused(&shared, &address, &refusal.reason);
            let refusal = Err(refusal);
            let reply = write_reply(&mut stream, &refusal);
            // The caller may be gone.
            let _ = timeout(shared.options.dial_timeout, reply).await;
        }
        // The caller has only checked that the port is open.
        Ok(Err(HandshakeError::Io(error))) if has_left(&error) => {
            debug!(address, %error, "a caller left during the handshake");
        }
        // A caller without a certificate of the cluster, or one that is no node.
        Ok(Err(error)) => refused(&shared, &address, &error.to_string()),
        Err(_) => debug!(address, "handshake with a caller timed out"),
    }
}

fn has_left(error: &io::Error) -> bool {
    use io::ErrorKind::{BrokenPipe, ConnectionReset, UnexpectedEof};
    matches!(error.kind(), BrokenPipe | ConnectionReset | UnexpectedEof)
}

/// Counts a refused caller. The log has at most one warning per interval, because strangers can
/// call as often as they like.
fn refused(shared: &Shared, address: &str, problem: &str) {
    shared.callers_refused.add(1);
    if shared.refusal_warning.is_due() {
        let total = shared.callers_refused.get();
        warn!(address, problem, total, "refused a connection to the peer port");
    } else {
        debug!(address, problem, "refused a connection to the peer port");
    }
}

/// Limits the rate of a warning.
#[derive(Default)]
pub(crate) struct Warning(Mutex<Option<Instant>>);

impl Warning {
    fn is_due(&self) -> bool {
        let mut last = self.0.lock();
        let is_due = last.is_none_or(|last| last.elapsed() >= WARNING_INTERVAL);
        if is_due {
            *last = Some(Instant::now());
        }
        is_due
    }
}

async fn handshake(shared: &Arc<Shared>, socket: TcpStream) -> Result<Opened, HandshakeError> {
    let options = &shared.options;
    let mut connected = stream::secure(socket, Side::Accepted, options).await?;
    let hello = match read_opening(&mut connected.stream).await? {
        Opening::Hello(hello) => hello,
        Opening::Claim(claim) => return Ok(Opened::Claimed(claim, connected)),
    };
    let Connected { mut stream, name, .. } = connected;
    let caller = match shared.callers.admit(&hello, name.as_deref()) {
        Ok(caller) => caller,
        Err(refusal) => return Ok(Opened::Refused(refusal, stream)),
    };
    let turn = caller.turn().await;
    shared.book.reachable(caller.node);
    let welcome = Welcome {
        version: caller.version,
        node: options.node,
        frame_bytes_max: options.frame_bytes_max,
        program: options.program.clone(),
    };
    write_reply(&mut stream, &Ok(welcome)).await?;
    Ok(Opened::Admitted(Box::new(AdmittedCaller { caller, turn, hello, stream })))
}

/// Admits a new node that knows the key of an unused token.
async fn answer_claim(shared: &Shared, address: &str, claim: Claim, connected: Connected) {
    let Connected { mut stream, name, channel } = connected;
    let proven = Proven { cluster: claim.cluster, node: claim.node, channel: &channel };
    let verdict = match shared.admission.get() {
        Some(admission) if claim.cluster == shared.options.cluster => {
            let key = admission.key(claim.node);
            match key.filter(|key| proven.is_proven(key, Role::NewNode, &claim.proof)) {
                Some(key) => admission.admit(claim.node, key, name).await.map(|()| key),
                None => Err("the caller has no unused admission token".to_owned()),
            }
        }
        _ => Err("the admission token is that of another cluster".to_owned()),
    };
    let proof = match verdict {
        Ok(key) => {
            info!(peer = claim.node.0, address, "a new node was admitted");
            Some(proven.prove(&key, Role::Member))
        }
        Err(problem) => {
            refused(shared, address, &problem);
            None
        }
    };
    if let Err(error) = write_verdict(&mut stream, proof.as_ref()).await {
        debug!(address, %error, "cannot answer a new node");
    }
}

async fn answer_requests(shared: &Shared, admitted: AdmittedCaller, handler: Arc<dyn Handler>) {
    let AdmittedCaller { caller, turn, hello, stream } = admitted;
    let (peer, lane) = (caller.node.0, caller.lane);
    info!(peer, %lane, version = caller.version, program = hello.program, "peer connected");
    let stats = &shared.stats[lane as usize];
    stats.accepts.add(1);
    let options = &shared.options;
    let limits = Limits {
        request_bytes_max: options.frame_bytes_max,
        answer_bytes_max: hello.frame_bytes_max.min(options.frame_bytes_max),
        unanswered_requests_max: options.unanswered_requests_max,
        unanswered_bytes_max: options.unanswered_bytes_max,
        alive_interval: Duration::from_millis(hello.alive_ms.max(1).into()),
        stall_max: options.silence_max,
    };
    let reason = IncomingConnection::new(&caller, stream, handler, stats, limits).run().await;
    drop(turn);
    info!(peer, %lane, reason, "connection from a peer closed");
}
