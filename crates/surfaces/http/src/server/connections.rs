//! The accept loop, with limits that `axum::serve` does not have.
//!
//! ```text
//! accepted ─► first bytes? ─┬─ GET /health/… ─► answered here, by a thread of its own
//!                           └─ other ─────────► threads for requests, or for large batches
//! ```
//!
//! - Health checks share no thread with requests, so their number and size cannot delay them. With
//!   TLS that holds for the address of their own only, since the first bytes do not show the path.
//!   Nor do requests share a thread with consensus, which runs on the threads of the caller.
//! - A large batch of messages takes milliseconds to parse and check. It does so on threads with a
//!   lower priority, so that no lookup waits behind it.
//! - The number of connections in each state is limited: without a first byte, with health checks,
//!   with requests. If there are more, see [`Clients`].
//! - A connection that loses its place before its first byte moves to those with requests. A burst
//!   fills these places in milliseconds, which is no reason to close a connection.
//! - The head of the first request must arrive within `head_time_max`. This applies to every
//!   protocol, so a client that sends nothing, or sends it slowly, cannot hold a connection.
//! - The head of each later request must arrive within `idle_time_max`.
//!
//! Bodies have their own time limit, see `request::body`.

use std::io::{self, ErrorKind};
use std::sync::{Arc, Mutex};
use std::time::Duration;

use acquaint_priority::Priority;
use acquaint_tls::ServerTls;
use axum::body::{Body, HttpBody};
use axum::http::Request;
use axum::http::header::CONTENT_ENCODING;
use hyper::body::Incoming;
use hyper::service::service_fn;
use hyper_util::rt::{TokioExecutor, TokioIo, TokioTimer};
use hyper_util::server::conn::auto::Builder;
use hyper_util::server::graceful::GracefulShutdown;
use tokio::net::{TcpListener, TcpStream};
use tokio::runtime::{self, Handle, Runtime};
use tokio::sync::{Notify, OwnedSemaphorePermit, Semaphore};
use tokio::task::JoinHandle;
use tokio_util::task::AbortOnDropHandle;

use super::idle_timer::IdleTimer;
use super::router_switch::RouterSwitch;
use super::tls::encrypt;
use crate::clients::{Client, Clients, Place, lock};
use crate::options::Options;
use crate::places::Places;
use crate::routes::tracking;

/// The pause after a system error in `accept`, such as too many open files.
const ACCEPT_PAUSE: Duration = Duration::from_secs(1);
/// The start of a health check.
const HEALTH_CHECK: &[u8] = b"GET /health/";
/// Concurrent requests on one HTTP/2 connection.
const STREAMS_MAX: u32 = 64;
/// The length of the timer in [`tick`], which is below the time limits of a request.
const TICK_INTERVAL: Duration = Duration::from_secs(1);
/// The longest delay of other requests when the disk stops responding.
const SPARE_INTERVAL: Duration = Duration::from_millis(100);
/// The largest body of messages that stays on the threads for requests: about twenty of them.
const SMALL_BODY_BYTES_MAX: u64 = 4 << 10;
/// The usual ratio of gzip for a few messages.
const COMPRESSION_RATIO: u64 = 4;

/// The connections of one server.
pub(crate) struct Connections {
    shared: Arc<Shared>,
    /// Accepts connections and answers health checks.
    front: Threads,
    requests: Threads,
    batches: Threads,
}

struct Shared {
    router: RouterSwitch,
    builder: Builder<TokioExecutor>,
    silent: Arc<Clients>,
    health: Arc<Clients>,
    open: Arc<Clients>,
    /// A connection that loses its place keeps its socket until its task has run.
    sockets: Arc<Semaphore>,
    head_time_max: Duration,
    idle_time_max: Duration,
    tls: Option<ServerTls>,
    /// `None` once the server stops.
    graceful: Mutex<Option<GracefulShutdown>>,
    requests: Handle,
    batches: Handle,
}

/// A connection that will be served.
struct Admitted {
    place: Place,
    client: Arc<Client>,
    is_health_check: bool,
}

/// A runtime. Its threads end in the background, since it can be dropped in an async task.
struct Threads(Option<Runtime>);

impl Threads {
    fn start(mut builder: runtime::Builder, name: &str) -> io::Result<(Self, Handle)> {
        let runtime = builder.thread_name(name).enable_all().build()?;
        let handle = runtime.handle().clone();
        Ok((Self(Some(runtime)), handle))
    }
}

impl Drop for Threads {
    fn drop(&mut self) {
        if let Some(runtime) = self.0.take() {
            runtime.shutdown_background();
        }
    }
}

impl Connections {
    /// Starts the threads.
    pub(crate) fn new(router: RouterSwitch, options: &Options) -> io::Result<Self> {
        let front = Threads::start(one_thread(), "http front")?;
        let requests = Threads::start(with_spare_thread(), "http request")?;
        front.1.spawn(wake_spare_thread(requests.1.clone()));
        requests.1.spawn(tick());
        let batches = Threads::start(for_batches(), "http batch")?;
        Ok(Self::on(front, requests, batches, router, options))
    }

    /// Starts one thread, for an address that serves health checks only.
    pub(crate) fn for_health_checks(router: RouterSwitch, options: &Options) -> io::Result<Self> {
        let front = Threads::start(one_thread(), "http health")?;
        let [requests, batches] = [(); 2].map(|()| (Threads(None), front.1.clone()));
        Ok(Self::on(front, requests, batches, router, options))
    }

    fn on(
        (front, _): (Threads, Handle),
        (requests, of_requests): (Threads, Handle),
        (batches, of_batches): (Threads, Handle),
        router: RouterSwitch,
        options: &Options,
    ) -> Self {
        let mut builder = Builder::new(TokioExecutor::new());
        builder.http1().header_read_timeout(options.idle_time_max);
        builder
            .http2()
            .timer(TokioTimer::new())
            .max_concurrent_streams(STREAMS_MAX)
            .keep_alive_interval(options.idle_time_max)
            .keep_alive_timeout(options.head_time_max);
        let places = Places { open: options.connections_max };
        let shared = Shared {
            router,
            builder,
            silent: Clients::new(places.silent()),
            health: Clients::new(places.health()),
            open: Clients::new(places.open),
            sockets: Arc::new(Semaphore::new(places.sockets())),
            head_time_max: options.head_time_max,
            idle_time_max: options.idle_time_max,
            tls: options.tls.clone(),
            graceful: Mutex::new(Some(GracefulShutdown::new())),
            requests: of_requests,
            batches: of_batches,
        };
        Self { shared: Arc::new(shared), front, requests, batches }
    }

    /// Accepts connections until the task is aborted.
    pub(crate) fn accept(&self, listener: TcpListener) -> io::Result<JoinHandle<()>> {
        let Some(front) = &self.front.0 else {
            return Err(io::Error::other("the server has stopped"));
        };
        let listener = listener.into_std()?;
        let listener = {
            let _front = front.enter();
            TcpListener::from_std(listener)?
        };
        let shared = Arc::clone(&self.shared);
        Ok(front.spawn(async move { shared.accept(&listener).await }))
    }

    /// Waits for the requests in progress.
    pub(crate) async fn finish(self) {
        let graceful = lock(&self.shared.graceful).take();
        if let Some(graceful) = graceful {
            graceful.shutdown().await;
        }
        drop((self.requests, self.batches));
    }
}

impl Shared {
    async fn accept(self: Arc<Self>, listener: &TcpListener) {
        while let Ok(socket) = Arc::clone(&self.sockets).acquire_owned().await {
            match listener.accept().await {
                Ok((stream, _)) => {
                    let client = Arc::new(Client::new());
                    let place = self.silent.admit(&client).await;
                    let shared = Arc::clone(&self);
                    tokio::spawn(async move {
                        shared.direct(stream, socket, &client).await;
                        drop(place);
                    });
                }
                Err(error) if concerns_one_connection(error.kind()) => {}
                Err(error) => {
                    tracing::error!(%error, "cannot accept connections");
                    tokio::time::sleep(ACCEPT_PAUSE).await;
                }
            }
        }
    }

    /// Finds the place of a connection that is among those without a first byte as `silent`. `None`
    /// if it must be closed.
    async fn admit(&self, stream: &TcpStream, silent: &Client) -> Option<Admitted> {
        let by_first_bytes = async {
            let began = tokio::time::timeout(self.head_time_max, begins_with_health_check(stream));
            // An error means that the client has gone.
            let is_health_check = began.await.ok()?.ok()?;
            let clients = if is_health_check { &self.health } else { &self.open };
            let client = Arc::new(Client::new());
            Some(Admitted { place: clients.admit(&client).await, client, is_health_check })
        };
        tokio::select! {
            biased;
            admitted = by_first_bytes => admitted,
            () = silent.closed() => {
                let client = Arc::new(Client::new());
                let place = self.open.try_admit(&client)?;
                Some(Admitted { place, client, is_health_check: false })
            }
        }
    }

    /// Serves a connection on the threads for its first request.
    async fn direct(
        self: Arc<Self>,
        stream: TcpStream,
        socket: OwnedSemaphorePermit,
        silent: &Client,
    ) {
        let admitted = self.admit(&stream, silent).await;
        let Some(Admitted { place, client, is_health_check }) = admitted else { return };
        if is_health_check {
            tokio::spawn(async move {
                self.serve(stream, client, true).await;
                drop((place, socket));
            });
            return;
        }
        let requests = self.requests.clone();
        requests.spawn(async move {
            // Registers the socket with the threads for requests.
            match stream.into_std().and_then(TcpStream::from_std) {
                Ok(stream) => self.serve(stream, client, false).await,
                Err(error) => tracing::error!(%error, "cannot serve a connection"),
            }
            drop((place, socket));
        });
    }

    /// The threads for a request, unless they are those of its connection.
    fn other_threads(&self, request: &Request<Incoming>, is_front: bool) -> Option<&Handle> {
        if is_large_batch(request) {
            return Some(&self.batches);
        }
        // A later request on the connection of a health check.
        (is_front && !request.uri().path().starts_with("/health/")).then_some(&self.requests)
    }

    async fn serve(self: Arc<Self>, stream: TcpStream, client: Arc<Client>, is_front: bool) {
        // Best effort: without TCP_NODELAY, responses are only slower.
        let _ = stream.set_nodelay(true);
        let Some(watcher) = lock(&self.graceful).as_ref().map(GracefulShutdown::watcher) else {
            return;
        };
        let mut builder = self.builder.clone();
        builder.http1().timer(IdleTimer::new(self.idle_time_max));
        let begun = Arc::new(Notify::new());
        let (notify, shared, own) = (Arc::clone(&begun), Arc::clone(&self), Arc::clone(&client));
        let service = service_fn(move |request: Request<Incoming>| {
            notify.notify_one();
            let (router, client) = (shared.router.clone(), Arc::clone(&own));
            let elsewhere = shared.other_threads(&request, is_front).cloned();
            let answer = async move { router.answer(request.map(Body::new), &client).await };
            async move {
                let Some(threads) = elsewhere else { return Ok(answer.await) };
                // As on this thread, the request ends with its connection.
                AbortOnDropHandle::new(threads.spawn(answer)).await.map_err(io::Error::other)
            }
        });
        // The time limit of the first request includes the TLS handshake.
        let served = async {
            let stream = encrypt(stream, self.tls.as_ref()).await?;
            watcher.watch(builder.serve_connection(TokioIo::new(stream), service)).await
        };
        tokio::select! {
            ended = served => {
                if let Err(error) = ended {
                    tracing::debug!(%error, "connection failed");
                }
            }
            () = no_request(&begun, self.head_time_max) => {}
            () = client.closed() => {}
        }
    }
}

/// Keeps a short timer running. Tokio wakes a parked thread for each new timer that is the
/// earliest, as all time limits of a request would be on a quiet node.
async fn tick() {
    loop {
        tokio::time::sleep(TICK_INTERVAL).await;
    }
}

/// Lets another thread take over the sockets, if the one that polled them waits for the disk. Tokio
/// wakes a parked thread only for a new task.
async fn wake_spare_thread(requests: Handle) {
    loop {
        tokio::time::sleep(SPARE_INTERVAL).await;
        requests.spawn(std::future::ready(()));
    }
}

/// A thread for each processor, and one more: small reads may use the disk on all but one.
fn with_spare_thread() -> runtime::Builder {
    let mut builder = runtime::Builder::new_multi_thread();
    builder.worker_threads(std::thread::available_parallelism().map_or(1, usize::from) + 1);
    builder
}

/// A thread for each processor, with a lower priority.
fn for_batches() -> runtime::Builder {
    let mut builder = runtime::Builder::new_multi_thread();
    builder.on_thread_start(|| Priority::Bulk.lower_this_thread());
    builder
}

/// Whether a request sends many messages, or may do so because its size is unknown.
fn is_large_batch<B: HttpBody>(request: &Request<B>) -> bool {
    let bytes_max = match request.headers().contains_key(CONTENT_ENCODING) {
        true => SMALL_BODY_BYTES_MAX / COMPRESSION_RATIO,
        false => SMALL_BODY_BYTES_MAX,
    };
    request.body().size_hint().upper().is_none_or(|bytes| bytes > bytes_max)
        && tracking::is_endpoint(request.uri().path())
}

fn one_thread() -> runtime::Builder {
    let mut builder = runtime::Builder::new_multi_thread();
    builder.worker_threads(1);
    builder
}

/// Waits for the first bytes of a connection, without taking them.
async fn begins_with_health_check(stream: &TcpStream) -> io::Result<bool> {
    let mut first = [0; HEALTH_CHECK.len()];
    let count = stream.peek(&mut first).await?;
    if count == 0 {
        return Err(ErrorKind::UnexpectedEof.into());
    }
    Ok(first == HEALTH_CHECK)
}

/// Returns if no request arrives in time. After a request, it never returns.
async fn no_request(begun: &Notify, time_max: Duration) {
    if tokio::time::timeout(time_max, begun.notified()).await.is_ok() {
        std::future::pending::<()>().await;
    }
}

/// Whether an error concerns only one connection, so that the next can succeed.
fn concerns_one_connection(kind: ErrorKind) -> bool {
    matches!(
        kind,
        ErrorKind::ConnectionRefused | ErrorKind::ConnectionAborted | ErrorKind::ConnectionReset
    )
}

#[cfg(test)]
mod tests {
    #![allow(clippy::unwrap_used)]

    use super::*;

    #[test]
    fn only_many_messages_leave_the_threads_of_lookups() {
        let of = |bytes| Body::from(vec![0; bytes]);
        let is_large = |path, body| is_large_batch(&Request::post(path).body(body).unwrap());
        assert!(!is_large("/v1/batch", of(4_096)) && is_large("/v1/batch", of(4_097)));
        assert!(!is_large("/v1/profiles/lookup", of(100_000)));
        let chunks = futures::stream::empty::<io::Result<Vec<u8>>>();
        assert!(is_large("/v1/batch", Body::from_stream(chunks)));
        let compressed = Request::post("/v1/batch").header(CONTENT_ENCODING, "gzip");
        assert!(is_large_batch(&compressed.body(of(2_000)).unwrap()));
    }
}
