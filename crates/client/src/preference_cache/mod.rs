//! A bounded cache of preferences that follows the changes.
//!
//! ```text
//! get ─► entry holds? ─► read, until the deadline ─► the default
//!          ▲ evicts         │ goes on, and fills the cache
//! follower ┴── /v1/changes  ┘
//! ```
//!
//! - No answer lacks a change that was acknowledged more than `max_staleness` ago. While the store
//!   cannot be reached, a page therefore gets the default, and never an old consent.

mod entries;

use std::sync::atomic::{AtomicUsize, Ordering};
use std::sync::{Arc, Mutex, MutexGuard, PoisonError};
use std::time::{Duration, Instant, SystemTime};

use acquaint_api::changes::ChangesQuery;
use acquaint_api::limits::CHANGES_PAGE_MAX;
use acquaint_api::profiles::{PreferencesBody, PreferencesQuery};
use acquaint_api::{ErrorCode, Position};
use tokio::sync::Semaphore;
use tokio::task::JoinHandle;
use tokio::time::{sleep, timeout};

use self::entries::Entries;
use crate::calls::personalization::empty;
use crate::{Client, ClientError};

/// The lag that a node may have when it answers.
const NODE_LAG_MS: u64 = 500;
/// The least staleness that two polls and this lag leave room for.
const STALENESS_MIN: Duration = Duration::from_secs(3);
/// The pause between two polls, in which changes gather.
const POLL_PAUSE: Duration = Duration::from_millis(100);
/// The time after which a node counts as hung.
const REQUEST_TIME_MAX: Duration = Duration::from_secs(4);
/// The reads in progress, also those that have missed their deadline.
const READS_MAX: usize = 256;

/// The settings of a [`PreferenceCache`].
#[derive(Clone, Debug)]
#[non_exhaustive]
pub struct CacheOptions {
    /// The read of each key. Of its read options, only `purpose` and `proof` apply.
    pub query: PreferencesQuery,
    /// The most keys in the cache; by default 10,000.
    pub max_entries: usize,
    /// The age from which a change is in every answer; by default 5 seconds, and at least 3.
    pub max_staleness: Duration,
    /// The longest wait for the store; by default 200 milliseconds.
    pub deadline: Duration,
    /// The answer without the store; by default an empty one.
    pub default: Option<PreferencesBody>,
}

impl Default for CacheOptions {
    fn default() -> Self {
        Self {
            query: PreferencesQuery::default(),
            max_entries: 10_000,
            max_staleness: Duration::from_secs(5),
            deadline: Duration::from_millis(200),
            default: None,
        }
    }
}

/// The answer of a [`PreferenceCache`].
#[derive(Debug)]
#[non_exhaustive]
pub struct CachedPreferences {
    /// The preferences. Those of a first visit are empty.
    pub preferences: Arc<PreferencesBody>,
    /// The origin of the preferences.
    pub source: CacheSource,
    /// The reason for the default. None if the store has only been too slow.
    pub error: Option<ClientError>,
}

/// The origin of an answer.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
#[non_exhaustive]
pub enum CacheSource {
    /// The cache.
    Cache,
    /// A read of the store.
    Store,
    /// The default, because the store has failed or missed the deadline.
    Default,
}

/// A cache of preferences. Its token needs the scope `changes:read` beside one for profiles.
/// Dropping it ends its follower.
///
/// ```no_run
/// use acquaint_client::{CacheOptions, Client, PreferenceCache};
///
/// # async fn example(node: Client) {
/// let mut options = CacheOptions::default();
/// (options.query.segments, options.query.proof) = (true, true);
/// let cache = PreferenceCache::start(node, [], options);
/// let answer = cache.get("anonymous_id:b-7").await;
/// println!("{:?} from {:?}", answer.preferences.segments, answer.source);
/// # }
/// ```
pub struct PreferenceCache {
    shared: Arc<Shared>,
    default: Arc<PreferencesBody>,
    deadline: Duration,
    reads: Arc<Semaphore>,
    follower: JoinHandle<()>,
}

struct Shared {
    nodes: Vec<Client>,
    /// The index of the node that is asked first.
    preferred: AtomicUsize,
    query: PreferencesQuery,
    entries: Mutex<Entries>,
    feed_error: Mutex<Option<String>>,
}

impl PreferenceCache {
    /// Starts a cache on a node, which takes the others when this one fails.
    ///
    /// # Panics
    ///
    /// Outside a runtime of tokio.
    pub fn start(
        node: Client,
        others: impl IntoIterator<Item = Client>,
        options: CacheOptions,
    ) -> Self {
        let CacheOptions { mut query, max_entries, max_staleness, deadline, default } = options;
        (query.at.consistency, query.at.max_staleness_ms) = (None, Some(NODE_LAG_MS));
        query.at.after = None;
        let default = Arc::new(default.unwrap_or_else(|| empty(&query)));
        let shared = Arc::new(Shared {
            nodes: [node].into_iter().chain(others).collect(),
            preferred: AtomicUsize::new(0),
            query,
            entries: Mutex::new(Entries::new(max_entries, max_staleness.max(STALENESS_MIN))),
            feed_error: Mutex::default(),
        });
        let follower = tokio::spawn(Arc::clone(&shared).follow());
        Self { shared, default, deadline, reads: Arc::new(Semaphore::new(READS_MAX)), follower }
    }

    /// The preferences of a key, within the deadline.
    pub async fn get(&self, key: &str) -> CachedPreferences {
        let known = lock(&self.shared.entries).get(key, (Instant::now(), SystemTime::now()));
        if let Some(preferences) = known {
            return CachedPreferences { preferences, source: CacheSource::Cache, error: None };
        }
        let read = async {
            let permit = Arc::clone(&self.reads).acquire_owned().await.ok();
            let (shared, key) = (Arc::clone(&self.shared), key.to_owned());
            // A task of its own, so that it fills the cache also after the deadline.
            let task = tokio::spawn(async move { (shared.read(key).await, permit).0 });
            task.await.unwrap_or(Err(None))
        };
        match timeout(self.deadline, read).await.unwrap_or(Err(None)) {
            Ok(preferences) => {
                CachedPreferences { preferences, source: CacheSource::Store, error: None }
            }
            Err(error) => {
                let preferences = Arc::clone(&self.default);
                CachedPreferences { preferences, source: CacheSource::Default, error }
            }
        }
    }

    /// Makes the next [`get`](Self::get) of a key include the write with this position.
    pub fn forget(&self, key: &str, written: &Position) {
        lock(&self.shared.entries).forget(key, written);
    }

    /// The number of keys in the cache.
    pub fn entries(&self) -> usize {
        lock(&self.shared.entries).len()
    }

    /// The reason why the last request for changes has failed, if it has. Entries then end within
    /// `max_staleness`.
    pub fn feed_error(&self) -> Option<String> {
        lock(&self.shared.feed_error).clone()
    }
}

impl Drop for PreferenceCache {
    fn drop(&mut self) {
        self.follower.abort();
    }
}

impl Shared {
    /// Reads a key from the first node that answers. The error is none if the last one has hung.
    async fn read(&self, key: String) -> Result<Arc<PreferencesBody>, Option<ClientError>> {
        let mut last_error = None;
        for _ in &self.nodes {
            let (ticket, fresh) = (lock(&self.entries).begin_read(), fresh_until());
            let (index, mut query) = (self.preferred.load(Ordering::Relaxed), self.query.clone());
            query.at.after.clone_from(&ticket.after);
            match timeout(REQUEST_TIME_MAX, self.nodes[index].preferences(&key, &query)).await {
                Ok(Ok(answer)) => {
                    let answer = Arc::new(answer);
                    lock(&self.entries).keep(key, Arc::clone(&answer), &ticket, fresh);
                    return Ok(answer);
                }
                Ok(Err(error)) if !error.is_retryable() => return Err(Some(error)),
                failed => last_error = failed.ok().and_then(Result::err),
            }
            self.leave(index);
        }
        Err(last_error)
    }

    async fn follow(self: Arc<Self>) {
        let mut query = ChangesQuery {
            limit: Some(CHANGES_PAGE_MAX),
            wait_seconds: 1,
            at: self.query.at.clone(),
            ..ChangesQuery::default()
        };
        // Only a reader of derived sections hears of changed defaults, so it always is one.
        query.derived.segments = self.query.segments;
        query.derived.computed = true;
        loop {
            let (index, fresh) = (self.preferred.load(Ordering::Relaxed), fresh_until());
            let polled = timeout(REQUEST_TIME_MAX, self.nodes[index].changes(&query)).await;
            let (mut has_backlog, mut problem) = (false, None);
            match polled {
                Ok(Ok(page)) => {
                    has_backlog = page.more && !page.changes.is_empty();
                    query.cursor = Some(page.cursor.clone());
                    lock(&self.entries).apply(page, fresh);
                }
                // The changes after the cursor are deleted, or a restore has replaced the data.
                Ok(Err(error))
                    if matches!(
                        error.code(),
                        Some(
                            ErrorCode::CursorExpired
                                | ErrorCode::InvalidToken
                                | ErrorCode::TokenMismatch
                        )
                    ) =>
                {
                    query.cursor = None;
                    lock(&self.entries).restart();
                }
                Ok(Err(error)) => problem = Some(error.to_string()),
                Err(_) => {
                    problem = Some(format!("no response from {}", self.nodes[index].address()))
                }
            }
            if problem.is_some() {
                self.leave(index);
            }
            *lock(&self.feed_error) = problem;
            if !has_backlog {
                sleep(POLL_PAUSE).await;
            }
        }
    }

    /// Prefers the next node, unless another request has already left this one.
    fn leave(&self, index: usize) {
        let next = (index + 1) % self.nodes.len();
        let _ = self.preferred.compare_exchange(index, next, Ordering::Relaxed, Ordering::Relaxed);
    }
}

/// The instant before which a request that is sent now sees all changes.
fn fresh_until() -> Instant {
    let now = Instant::now();
    now.checked_sub(Duration::from_millis(NODE_LAG_MS)).unwrap_or(now)
}

fn lock<T>(mutex: &Mutex<T>) -> MutexGuard<'_, T> {
    mutex.lock().unwrap_or_else(PoisonError::into_inner)
}
