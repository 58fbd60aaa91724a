//! One run of a host, from start to crash, with all of its tasks.

use std::cell::RefCell;
use std::collections::BTreeMap;
use std::sync::Arc;

use acquaint_consensus::NodeId;
use parking_lot::Mutex;

use super::clock::HostClock;
use super::join::HostJoin;
use super::task::{self, Slot};

thread_local! {
    static CURRENT: RefCell<Option<Host>> = const { RefCell::new(None) };
}

/// A run of a host. Clones share their state.
#[derive(Clone)]
pub(crate) struct Host {
    inner: Arc<Inner>,
}

struct Inner {
    node: NodeId,
    clock: HostClock,
    life: Mutex<Life>,
}

#[derive(Default)]
struct Life {
    tasks: BTreeMap<u64, Arc<Slot>>,
    next_task: u64,
    is_paused: bool,
    is_dead: bool,
    panics: Vec<String>,
}

impl Host {
    /// Starts a host.
    #[must_use]
    pub(crate) fn new(node: NodeId, clock: HostClock) -> Self {
        Host { inner: Arc::new(Inner { node, clock, life: Mutex::default() }) }
    }

    /// The host of the task that is being polled.
    #[must_use]
    pub(crate) fn current() -> Option<Host> {
        CURRENT.with_borrow(Clone::clone)
    }

    /// The id of the node on this host.
    #[must_use]
    pub(crate) fn node(&self) -> NodeId {
        self.inner.node
    }

    pub(super) fn clock(&self) -> HostClock {
        self.inner.clock
    }

    /// Spawns a task on this host, from any caller.
    pub(crate) fn spawn<T>(&self, future: T) -> HostJoin<T::Output>
    where
        T: Future + Send + 'static,
        T::Output: Send + 'static,
    {
        task::spawn(Some(self.clone()), future)
    }

    /// Crashes the host: all of its tasks are dropped immediately.
    pub(crate) fn kill(&self) {
        self.inner.life.lock().is_dead = true;
        // Dropped tasks may spawn others, which a crashed host refuses, or wake others, which are
        // already gone.
        self.within(|| {
            loop {
                let first = self.inner.life.lock().tasks.pop_first();
                let Some((_, slot)) = first else { break };
                slot.end();
            }
        });
    }

    /// Whether the host has crashed.
    #[must_use]
    pub(crate) fn is_dead(&self) -> bool {
        self.inner.life.lock().is_dead
    }

    /// Stops polling the tasks of this host, as SIGSTOP does.
    pub(crate) fn pause(&self) {
        self.inner.life.lock().is_paused = true;
    }

    /// Continues a paused host and polls the tasks that were woken meanwhile.
    pub(crate) fn resume(&self) {
        let slots: Vec<_> = {
            let mut life = self.inner.life.lock();
            life.is_paused = false;
            life.tasks.values().cloned().collect()
        };
        slots.iter().for_each(|slot| slot.catch_up());
    }

    /// Whether the host is paused.
    #[must_use]
    pub(crate) fn is_paused(&self) -> bool {
        self.inner.life.lock().is_paused
    }

    /// The messages of panicked tasks.
    #[must_use]
    pub(crate) fn panics(&self) -> Vec<String> {
        self.inner.life.lock().panics.clone()
    }

    pub(super) fn note_panic(&self, text: String) {
        self.inner.life.lock().panics.push(text);
    }

    /// Adds a task, unless the host has crashed.
    pub(super) fn take_in(&self, slot: &Arc<Slot>) -> Option<u64> {
        let mut life = self.inner.life.lock();
        if life.is_dead {
            return None;
        }
        let id = life.next_task;
        life.next_task += 1;
        life.tasks.insert(id, slot.clone());
        Some(id)
    }

    pub(super) fn let_go(&self, id: u64) {
        self.inner.life.lock().tasks.remove(&id);
    }

    /// Runs `work` as code of this host.
    pub(super) fn within<T>(&self, work: impl FnOnce() -> T) -> T {
        let before = CURRENT.replace(Some(self.clone()));
        let _restored = Restore(before);
        work()
    }
}

/// Restores the previous host, also after a panic.
struct Restore(Option<Host>);

impl Drop for Restore {
    fn drop(&mut self) {
        CURRENT.set(self.0.take());
    }
}
