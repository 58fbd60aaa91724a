//! Holds concurrent requests of a workspace, and releases them together as a *cohort*.
//!
//! ```text
//! cohort 1   released ────── in progress ──────► answered
//! cohort 2        held ─────────────────────────────┴─ grace ─► released
//! ```
//!
//! - The next cohort waits for the responses of the previous one. It then waits a short *grace*
//!   for their clients to send again. Without it, the clients would alternate in two halves.
//! - A cohort is released at once if it has as many requests as were recently concurrent.
//! - A workspace with few concurrent requests is never held, and none waits for another workspace.
//! - Every item is released once, within the time limit, even if its request has ended.
//!
//! `docs/internals/write-path.md` has the reasons.

use std::collections::BTreeMap;
use std::sync::Arc;
use std::time::Duration;

use acquaint_profile::WorkspaceId;
use parking_lot::{Mutex, MutexGuard};
use tokio::sync::Notify;
use tokio::time::{Instant, timeout_at};

/// The number of concurrent requests from which on they are held.
const REQUESTS_MIN: usize = 8;
/// The size of a cohort, at most. A larger one would save little more.
const REQUESTS_MAX: usize = 128;
/// The grace is the duration of the previous cohort, divided by this number.
const GRACE_DIVISOR: u32 = 3;

/// The cohorts of all workspaces. Each request has one item.
pub(crate) struct Cohorts<T> {
    lines: Mutex<BTreeMap<WorkspaceId, Arc<Line<T>>>>,
    release: fn(Vec<T>),
}

/// The cohorts of one workspace.
struct Line<T> {
    state: Mutex<State<T>>,
    /// Notified when a cohort is released or answered.
    changed: Notify,
    release: fn(Vec<T>),
}

struct State<T> {
    /// The number of the cohort that is held.
    number: u64,
    held: Vec<T>,
    /// The requests without a response, by the number of their cohort. No count is zero.
    unanswered: BTreeMap<u64, usize>,
    /// The highest number of concurrent requests since the last release.
    expected: usize,
    released: Instant,
    /// `None` until the previous cohort is answered.
    grace_end: Option<Instant>,
}

/// A request in a cohort. It counts as answered when this is dropped.
pub(crate) struct Member<T> {
    line: Arc<Line<T>>,
    number: u64,
}

/// The timer of a held cohort. It releases the cohort when it is dropped, for whatever reason.
struct Timer<T> {
    line: Arc<Line<T>>,
    number: u64,
}

impl<T: Send + 'static> Cohorts<T> {
    /// Cohorts that pass their items to `release`, which must not block.
    pub(crate) fn new(release: fn(Vec<T>)) -> Self {
        Self { lines: Mutex::default(), release }
    }

    /// Adds a request to the next cohort. The first request sets its time limit.
    pub(crate) fn join(&self, workspace: WorkspaceId, item: T, wait_max: Duration) -> Member<T> {
        let (line, now) = (self.line(workspace), Instant::now());
        let mut state = line.state.lock();
        let number = state.add(item);
        let is_first = state.held.len() == 1;
        if state.is_due(now) {
            line.release(state);
        } else {
            // A runtime that shuts down drops the timer at once, which takes the lock.
            drop(state);
            if is_first {
                tokio::spawn(Timer { line: Arc::clone(&line), number }.run(now + wait_max));
            }
        }
        Member { line, number }
    }

    fn line(&self, workspace: WorkspaceId) -> Arc<Line<T>> {
        let new = || {
            let state = Mutex::new(State::new());
            Arc::new(Line { state, changed: Notify::new(), release: self.release })
        };
        Arc::clone(self.lines.lock().entry(workspace).or_insert_with(new))
    }
}

impl<T> Line<T> {
    fn release(&self, mut state: MutexGuard<'_, State<T>>) {
        let items = state.take(Instant::now());
        drop(state);
        self.changed.notify_waiters();
        (self.release)(items);
    }
}

impl<T> State<T> {
    fn new() -> Self {
        let now = Instant::now();
        Self {
            number: 0,
            held: Vec::new(),
            unanswered: BTreeMap::new(),
            expected: 0,
            released: now,
            grace_end: Some(now),
        }
    }

    /// Holds an item, and returns the number of its cohort.
    fn add(&mut self, item: T) -> u64 {
        self.held.push(item);
        *self.unanswered.entry(self.number).or_default() += 1;
        self.expected = self.expected.max(self.concurrent());
        self.number
    }

    fn concurrent(&self) -> usize {
        self.unanswered.values().sum()
    }

    fn is_due(&self, now: Instant) -> bool {
        self.expected < REQUESTS_MIN
            || self.held.len() >= self.expected.min(REQUESTS_MAX)
            || self.grace_end.is_some_and(|end| end <= now)
    }

    /// Takes the held items, and begins the next cohort.
    fn take(&mut self, now: Instant) -> Vec<T> {
        // All of their requests can have ended already.
        self.grace_end = (!self.unanswered.contains_key(&self.number)).then_some(now);
        self.expected = self.concurrent();
        self.released = now;
        self.number += 1;
        std::mem::take(&mut self.held)
    }

    /// Counts a response. Returns whether it begins the grace.
    fn answer(&mut self, number: u64) -> bool {
        if let Some(count @ 2..) = self.unanswered.get_mut(&number) {
            *count -= 1;
            return false;
        }
        self.unanswered.remove(&number);
        let is_previous = number + 1 == self.number;
        if is_previous {
            self.grace_end = Some(Instant::now() + self.released.elapsed() / GRACE_DIVISOR);
        }
        is_previous
    }
}

impl<T> Drop for Member<T> {
    fn drop(&mut self) {
        if self.line.state.lock().answer(self.number) {
            self.line.changed.notify_waiters();
        }
    }
}

impl<T> Timer<T> {
    /// Ends with the grace, at the deadline, or after another release of the cohort.
    async fn run(self, deadline: Instant) {
        loop {
            // Before the state is read: a later change ends the wait.
            let changed = self.line.changed.notified();
            let Some(grace_end) = self.state_if_held().map(|state| state.grace_end) else {
                return;
            };
            if timeout_at(grace_end.unwrap_or(deadline).min(deadline), changed).await.is_err() {
                return;
            }
        }
    }

    fn state_if_held(&self) -> Option<MutexGuard<'_, State<T>>> {
        Some(self.line.state.lock()).filter(|state| state.number == self.number)
    }
}

impl<T> Drop for Timer<T> {
    fn drop(&mut self) {
        if let Some(state) = self.state_if_held() {
            self.line.release(state);
        }
    }
}

#[cfg(test)]
mod tests {
    #![allow(clippy::unwrap_used)]

    use futures::future::join_all;
    use proptest::prelude::*;
    use tokio::runtime::{Builder, Runtime};
    use tokio::sync::oneshot::{Receiver, Sender, channel};
    use tokio::time::{sleep, timeout};

    use super::*;

    const SHOP: WorkspaceId = WorkspaceId(1);
    const WAIT_MAX: Duration = millis(50);

    /// An item receives the size of its cohort.
    type Item = Sender<usize>;

    const fn millis(count: u64) -> Duration {
        Duration::from_millis(count)
    }

    fn cohorts() -> Cohorts<Item> {
        Cohorts::new(|items: Vec<Item>| {
            let size = items.len();
            for item in items {
                // Some tests do not wait for every release.
                let _ = item.send(size);
            }
        })
    }

    fn join(cohorts: &Cohorts<Item>, workspace: WorkspaceId) -> (Member<Item>, Receiver<usize>) {
        let (item, released) = channel();
        (cohorts.join(workspace, item, WAIT_MAX), released)
    }

    /// Released requests without a response, so many that the next one is held.
    fn in_progress(cohorts: &Cohorts<Item>) -> Vec<Member<Item>> {
        let at_once = |_| {
            let (member, mut released) = join(cohorts, SHOP);
            assert_eq!(released.try_recv(), Ok(1));
            member
        };
        (1..REQUESTS_MIN).map(at_once).collect()
    }

    fn runtime() -> Runtime {
        Builder::new_current_thread().enable_time().start_paused(true).build().unwrap()
    }

    #[tokio::test(start_paused = true)]
    async fn clients_that_begin_apart_end_in_one_cohort() {
        let cohorts = &cohorts();
        let client = |number| async move {
            sleep(millis(number)).await;
            let mut sizes = Vec::new();
            for _ in 0..10 {
                let (member, released) = join(cohorts, SHOP);
                sizes.push(released.await.unwrap());
                sleep(millis(30)).await;
                drop(member);
                sleep(millis(number % 3)).await;
            }
            assert_eq!(sizes[2..8], [20; 6]);
        };
        let begun = Instant::now();
        join_all((0..20).map(client)).await;
        assert!(begun.elapsed() < millis(12 * 32), "a complete cohort has no further grace");
    }

    #[tokio::test(start_paused = true)]
    async fn clients_that_leave_cost_one_grace() {
        let (cohorts, begun) = (cohorts(), Instant::now());
        let (leaving, (member, released)) = (in_progress(&cohorts), join(&cohorts, SHOP));
        sleep(millis(12)).await;
        drop(leaving);
        released.await.unwrap();
        assert_eq!(begun.elapsed(), millis(12) + millis(12) / GRACE_DIVISOR);
        drop(member);
        assert_eq!(join(&cohorts, SHOP).1.try_recv(), Ok(1));
    }

    #[tokio::test(start_paused = true)]
    async fn requests_that_hang_delay_only_their_workspace_until_the_limit() {
        let (cohorts, begun) = (cohorts(), Instant::now());
        let (_hanging, (_member, released)) = (in_progress(&cohorts), join(&cohorts, SHOP));
        assert_eq!(join(&cohorts, WorkspaceId(2)).1.try_recv(), Ok(1));
        released.await.unwrap();
        assert_eq!(begun.elapsed(), WAIT_MAX);
    }

    #[tokio::test(start_paused = true)]
    async fn a_full_cohort_does_not_wait() {
        let cohorts = cohorts();
        let _hanging = in_progress(&cohorts);
        let mut held: Vec<_> = (0..REQUESTS_MAX).map(|_| join(&cohorts, SHOP)).collect();
        assert_eq!(held[0].1.try_recv(), Ok(REQUESTS_MAX));
    }

    #[test]
    fn the_end_of_the_runtime_releases_every_item() {
        let (cohorts, runtime) = (cohorts(), runtime());
        let handle = runtime.handle().clone();
        let _entered = handle.enter();
        let (_hanging, (_member, mut released)) = (in_progress(&cohorts), join(&cohorts, SHOP));
        runtime.shutdown_background();
        assert_eq!(released.try_recv(), Ok(1));
        assert_eq!(join(&cohorts, SHOP).1.try_recv(), Ok(1));
    }

    proptest! {
        /// A request ends at any time, also while it is held.
        #[test]
        fn every_item_is_released_in_time_and_no_request_stays_counted(
            requests in prop::collection::vec((0..300_u64, 0..120_u64), 1..300),
        ) {
            let cohorts = &cohorts();
            let request = |(start, duration)| async move {
                sleep(millis(start)).await;
                let (member, released) = join(cohorts, SHOP);
                let end = async move {
                    sleep(millis(duration)).await;
                    drop(member);
                };
                let (released, ()) = tokio::join!(timeout(WAIT_MAX + millis(1), released), end);
                assert!(released.unwrap().unwrap() <= REQUESTS_MAX);
            };
            runtime().block_on(join_all(requests.into_iter().map(request)));
            prop_assert!(cohorts.line(SHOP).state.lock().unanswered.is_empty());
        }
    }
}
