//! The open connections, with a limit on their number.
//!
//! ```text
//! new connection ─► is there room? ─► added
//!                       └ no ─► close the one whose client has kept the server waiting longest
//! ```
//!
//! - A connection whose request is being answered is never closed to make room.
//! - Clients without a valid credential are closed first, then those with a public write key. Idle
//!   connections can thus not keep callers out.

use std::collections::BTreeMap;
use std::sync::atomic::{AtomicU8, AtomicU32, AtomicU64, Ordering};
use std::sync::{Arc, Mutex, MutexGuard, PoisonError};
use std::time::{Duration, Instant};

use tokio::sync::Notify;

/// The pause between two attempts to find an idle connection.
const BUSY_PAUSE: Duration = Duration::from_millis(20);

/// The credential of a client, lowest first.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord)]
pub(crate) enum Rank {
    /// No valid credential.
    Unknown,
    /// A public write key, which anyone can read in a page, or a token for one customer.
    Public,
    /// A token or the key of a server.
    Trusted,
}

/// One connection, as the requests on it see it.
#[derive(Debug)]
pub(crate) struct Client {
    began: Instant,
    /// The requests that the server works on.
    working: AtomicU32,
    /// The time since which the client keeps the server waiting, in milliseconds after `began`.
    waiting_since_ms: AtomicU64,
    rank: AtomicU8,
    closed: Notify,
}

impl Client {
    pub(crate) fn new() -> Self {
        Self {
            began: Instant::now(),
            working: AtomicU32::new(0),
            waiting_since_ms: AtomicU64::new(0),
            rank: AtomicU8::new(Rank::Unknown as u8),
            closed: Notify::new(),
        }
    }

    /// Marks the time in which the server works on a request, until the result is dropped.
    pub(crate) fn work(&self) -> Work<'_> {
        self.working.fetch_add(1, Ordering::Relaxed);
        Work(self)
    }

    /// Records a credential that the client has shown.
    pub(crate) fn raise(&self, rank: Rank) {
        if self.rank.load(Ordering::Relaxed) < rank as u8 {
            self.rank.fetch_max(rank as u8, Ordering::Relaxed);
        }
    }

    /// Completes when the connection must be closed to make room for another.
    pub(crate) async fn closed(&self) {
        self.closed.notified().await;
    }

    /// The order in which connections are closed. None while the server works on a request.
    fn waiting(&self) -> Option<(u8, Instant)> {
        let since = Duration::from_millis(self.waiting_since_ms.load(Ordering::Relaxed));
        let is_waiting = self.working.load(Ordering::Relaxed) == 0;
        is_waiting.then(|| (self.rank.load(Ordering::Relaxed), self.began + since))
    }
}

/// The time in which the server works on a request.
pub(crate) struct Work<'a>(&'a Client);

impl Work<'_> {
    /// Marks a time in which the client keeps the server waiting, such as for a body.
    pub(crate) async fn pause<T>(&self, waiting: impl Future<Output = T>) -> T {
        let client = self.0;
        client.end_work();
        // Counts again also if the future is dropped, since the drop of `self` ends it once more.
        let _resumed = Resume(client);
        waiting.await
    }
}

struct Resume<'a>(&'a Client);

impl Drop for Resume<'_> {
    fn drop(&mut self) {
        self.0.working.fetch_add(1, Ordering::Relaxed);
    }
}

impl Drop for Work<'_> {
    fn drop(&mut self) {
        self.0.end_work();
    }
}

impl Client {
    fn end_work(&self) {
        let now = u64::try_from(self.began.elapsed().as_millis()).unwrap_or(u64::MAX);
        self.waiting_since_ms.store(now, Ordering::Relaxed);
        self.working.fetch_sub(1, Ordering::Relaxed);
    }
}

/// Locks data that is valid at any time, so also after a panic.
pub(crate) fn lock<T>(mutex: &Mutex<T>) -> MutexGuard<'_, T> {
    mutex.lock().unwrap_or_else(PoisonError::into_inner)
}

/// The connections in one state.
#[derive(Debug)]
pub(crate) struct Clients {
    max: usize,
    open: Mutex<Open>,
    ended: Notify,
}

#[derive(Debug, Default)]
struct Open {
    next: u64,
    clients: BTreeMap<u64, Arc<Client>>,
}

/// The place of a connection, which ends when this is dropped.
pub(crate) struct Place {
    clients: Arc<Clients>,
    number: u64,
}

impl Clients {
    pub(crate) fn new(max: usize) -> Arc<Self> {
        Arc::new(Self { max: max.max(1), open: Mutex::default(), ended: Notify::new() })
    }

    /// Adds a connection, and closes another one if there is no room. Waits while the server works
    /// on requests of all of them.
    pub(crate) async fn admit(self: &Arc<Self>, client: &Arc<Client>) -> Place {
        loop {
            if let Some(place) = self.try_admit(client) {
                return place;
            }
            // The end of a request is not reported, to keep requests fast.
            let _ = tokio::time::timeout(BUSY_PAUSE, self.ended.notified()).await;
        }
    }

    /// Like [`Clients::admit`], but returns `None` instead of waiting.
    pub(crate) fn try_admit(self: &Arc<Self>, client: &Arc<Client>) -> Option<Place> {
        let mut open = lock(&self.open);
        if open.clients.len() >= self.max {
            let waiting = open.clients.iter();
            let waiting = waiting.filter_map(|(number, client)| Some((client.waiting()?, *number)));
            let (_, number) = waiting.min()?;
            if let Some(client) = open.clients.remove(&number) {
                client.closed.notify_one();
            }
        }
        let number = open.next;
        open.next += 1;
        open.clients.insert(number, Arc::clone(client));
        Some(Place { clients: Arc::clone(self), number })
    }
}

impl Drop for Place {
    fn drop(&mut self) {
        lock(&self.clients.open).clients.remove(&self.number);
        self.clients.ended.notify_one();
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    const MOMENT: Duration = Duration::from_millis(5);

    async fn is_closed(client: &Client) -> bool {
        tokio::time::timeout(MOMENT, client.closed()).await.is_ok()
    }

    #[tokio::test]
    async fn the_client_that_keeps_the_server_waiting_makes_room() {
        let clients = Clients::new(3);
        let [busy, trusted, first, second, third] = [(); 5].map(|()| Arc::new(Client::new()));
        trusted.raise(Rank::Trusted);
        let work = busy.work();
        let mut places = Vec::new();
        for client in [&busy, &trusted, &first, &second, &third] {
            places.push(clients.admit(client).await);
            tokio::time::sleep(MOMENT).await;
        }
        let mut closed = Vec::new();
        for client in [&busy, &trusted, &first, &second, &third] {
            closed.push(is_closed(client).await);
        }
        assert_eq!(closed, [false, false, true, true, false]);
        // A slow body keeps the server waiting, too.
        third.raise(Rank::Public);
        let body = std::future::pending::<()>();
        let paused = tokio::time::timeout(MOMENT, work.pause(body));
        let admitted = async {
            let fourth = Arc::new(Client::new());
            clients.admit(&fourth).await
        };
        let (_, _place) = tokio::join!(paused, admitted);
        assert_eq!((is_closed(&third).await, is_closed(&busy).await), (false, true));
    }

    #[tokio::test]
    async fn a_connection_waits_while_all_others_are_answered() {
        let clients = Clients::new(1);
        let (busy, next) = (Arc::new(Client::new()), Arc::new(Client::new()));
        let place = clients.admit(&busy).await;
        let work = busy.work();
        assert!(tokio::time::timeout(10 * MOMENT, clients.admit(&next)).await.is_err());
        drop(work);
        clients.admit(&next).await;
        assert!(is_closed(&busy).await);
        drop(place);
    }
}
