//! The requests that a task works for, and what it has read for them.

use std::sync::atomic::{AtomicU64, Ordering};
use std::sync::{Arc, OnceLock};

use crate::RequestId;

/// The ids in the trace of a command that combines requests. Further ones are left out.
const REQUESTS_MAX: usize = 64;

tokio::task_local! {
    static CURRENT: Trace;
}

/// The trace of a request, or of a command that combines several. Clones share it.
///
/// The default is that of background work, which has no request and records nothing.
#[derive(Clone, Debug, Default)]
pub struct Trace(Option<Arc<Record>>);

#[derive(Debug)]
struct Record {
    first: RequestId,
    others: Vec<RequestId>,
    read_bytes: AtomicU64,
    read_profiles: AtomicU64,
    first_profile: OnceLock<String>,
}

impl Trace {
    /// A trace for these requests.
    pub fn of(ids: impl IntoIterator<Item = RequestId>) -> Self {
        let mut ids = ids.into_iter().take(REQUESTS_MAX);
        Self(ids.next().map(|first| {
            Arc::new(Record {
                first,
                others: ids.collect(),
                read_bytes: AtomicU64::new(0),
                read_profiles: AtomicU64::new(0),
                first_profile: OnceLock::new(),
            })
        }))
    }

    /// The trace of the running task.
    pub fn current() -> Self {
        CURRENT.try_with(Self::clone).unwrap_or_default()
    }

    /// Runs a future with this as the current trace.
    pub fn scope<F: Future>(self, work: F) -> impl Future<Output = F::Output> {
        CURRENT.scope(self, work)
    }

    /// The same for a function, on any thread.
    pub fn enter<T>(self, work: impl FnOnce() -> T) -> T {
        CURRENT.sync_scope(self, work)
    }

    /// The id of the first request.
    pub fn id(&self) -> Option<RequestId> {
        self.ids().next()
    }

    /// The ids of all requests.
    pub fn ids(&self) -> impl Iterator<Item = RequestId> {
        self.0
            .iter()
            .flat_map(|record| std::iter::once(&record.first).chain(&record.others))
            .copied()
    }

    /// Counts bytes of rows and of the response.
    pub fn count_bytes(&self, bytes: u64) {
        if let Some(record) = &self.0 {
            record.read_bytes.fetch_add(bytes, Ordering::Relaxed);
        }
    }

    /// Counts a profile that was read, and keeps the id of the first one.
    pub fn count_profile(&self, id: impl FnOnce() -> String) {
        if let Some(record) = &self.0 {
            record.read_profiles.fetch_add(1, Ordering::Relaxed);
            record.first_profile.get_or_init(id);
        }
    }

    /// The counted bytes.
    pub fn read_bytes(&self) -> u64 {
        self.0.as_ref().map_or(0, |record| record.read_bytes.load(Ordering::Relaxed))
    }

    /// The number of counted profiles.
    pub fn read_profiles(&self) -> u64 {
        self.0.as_ref().map_or(0, |record| record.read_profiles.load(Ordering::Relaxed))
    }

    /// The id of the first counted profile.
    pub fn first_profile(&self) -> Option<&str> {
        self.0.as_ref()?.first_profile.get().map(String::as_str)
    }
}
