//! The tasks and the timers of a runtime, and the loop that runs them.

use std::cell::RefCell;
use std::collections::{BTreeMap, VecDeque};
use std::future::Future;
use std::pin::pin;
use std::sync::atomic::{AtomicBool, Ordering};
use std::sync::{Arc, Weak};
use std::task::{Context, Poll, Wake, Waker};

use futures::future::BoxFuture;
use parking_lot::Mutex;
use rand::SeedableRng;
use rand::rngs::SmallRng;

use crate::time::SimInstant;

thread_local! {
    static CURRENT: RefCell<Option<Arc<Executor>>> = const { RefCell::new(None) };
}

/// No task is polled, woken or dropped under the lock, because each of these can take it.
pub(crate) struct Executor {
    pub(crate) state: Mutex<State>,
}

pub(crate) struct State {
    pub(crate) now: SimInstant,
    pub(crate) rng: SmallRng,
    pub(crate) trace: u64,
    /// By deadline, and then by number.
    pub(crate) timers: BTreeMap<(SimInstant, u64), Waker>,
    tasks: BTreeMap<u64, BoxFuture<'static, ()>>,
    ready: VecDeque<Arc<Task>>,
    last_number: u64,
}

/// The waker of a task.
struct Task {
    number: u64,
    is_ready: AtomicBool,
    executor: Weak<Executor>,
}

/// The time in which an executor is that of the thread.
struct Entered(Option<Arc<Executor>>);

impl Drop for Entered {
    fn drop(&mut self) {
        CURRENT.set(self.0.take());
    }
}

impl Wake for Task {
    fn wake(self: Arc<Self>) {
        if !self.is_ready.swap(true, Ordering::Relaxed)
            && let Some(executor) = self.executor.upgrade()
        {
            executor.state.lock().ready.push_back(self);
        }
    }
}

impl State {
    /// A new number for a task or a timer.
    pub(crate) fn number(&mut self) -> u64 {
        self.last_number += 1;
        self.last_number
    }
}

impl Executor {
    pub(crate) fn new(seed: u64) -> Arc<Self> {
        let state = State {
            now: SimInstant::START,
            rng: SmallRng::seed_from_u64(seed),
            trace: 0,
            timers: BTreeMap::new(),
            tasks: BTreeMap::new(),
            ready: VecDeque::new(),
            last_number: 0,
        };
        Arc::new(Self { state: Mutex::new(state) })
    }

    pub(crate) fn current() -> Arc<Self> {
        CURRENT.with_borrow(Clone::clone).expect("the simulated runtime runs on this thread")
    }

    fn enter(self: &Arc<Self>) -> Entered {
        Entered(CURRENT.replace(Some(Arc::clone(self))))
    }

    pub(crate) fn spawn(self: &Arc<Self>, future: BoxFuture<'static, ()>) {
        let number = self.add_ready();
        self.state.lock().tasks.insert(number, future);
    }

    /// Queues a new task, and returns its number.
    fn add_ready(self: &Arc<Self>) -> u64 {
        let mut state = self.state.lock();
        let (number, executor) = (state.number(), Arc::downgrade(self));
        state.ready.push_back(Arc::new(Task { number, is_ready: true.into(), executor }));
        number
    }

    /// Runs all tasks until a future ends.
    pub(crate) fn run<T>(self: &Arc<Self>, future: impl Future<Output = T>) -> T {
        let _entered = self.enter();
        let (mut future, main) = (pin!(future), self.add_ready());
        loop {
            let task = self.next_ready();
            let (number, waker) = (task.number, Waker::from(task));
            let mut context = Context::from_waker(&waker);
            if number != main {
                self.poll(number, &mut context);
            } else if let Poll::Ready(output) = future.as_mut().poll(&mut context) {
                return output;
            }
        }
    }

    fn poll(&self, number: u64, context: &mut Context<'_>) {
        // A waker can outlive its task.
        let Some(mut future) = self.state.lock().tasks.remove(&number) else { return };
        if future.as_mut().poll(context).is_pending() {
            self.state.lock().tasks.insert(number, future);
        }
    }

    /// The next task to run. Time passes until there is one.
    fn next_ready(&self) -> Arc<Task> {
        const ODD: u64 = 0x9e37_79b9_7f4a_7c15;
        loop {
            let mut state = self.state.lock();
            if let Some(task) = state.ready.pop_front() {
                task.is_ready.store(false, Ordering::Relaxed);
                for part in [task.number, state.now.nanos()] {
                    state.trace = (state.trace.rotate_left(5) ^ part).wrapping_mul(ODD);
                }
                return task;
            }
            let first = state.timers.first_key_value().map(|((deadline, _), _)| *deadline);
            let now = first.expect("no task is ready, and no timer is set");
            state.now = now;
            let later = state.timers.split_off(&(now, u64::MAX));
            let due = std::mem::replace(&mut state.timers, later);
            drop(state);
            due.into_values().for_each(Waker::wake);
        }
    }

    /// Drops all tasks, also those that the drop of another one spawns.
    pub(crate) fn drop_tasks(self: &Arc<Self>) {
        let _entered = self.enter();
        loop {
            let Some(task) = self.state.lock().tasks.pop_first() else { return };
            drop(task);
        }
    }
}
