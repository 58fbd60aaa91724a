//! A task of a host, as the executor sees it.

use std::future::Future;
use std::panic::AssertUnwindSafe;
use std::pin::Pin;
use std::sync::Arc;
use std::task::{Context, Poll, Waker};

use acquaint_consensus::Runtime;
use acquaint_virtual_time::SimRuntime;
use futures::FutureExt;
use futures::channel::oneshot;
use futures::future::BoxFuture;
use parking_lot::Mutex;

use super::host::Host;
use super::join::{HostJoin, HostJoinError};

/// The future of a task. The host shares it, so that a crash can drop it.
#[derive(Default)]
pub(super) struct Slot {
    future: Mutex<Option<BoxFuture<'static, ()>>>,
    /// Set when the task was woken while its host was paused.
    missed: Mutex<Option<Waker>>,
    /// Notifies the executor when the task is dropped.
    waker: Mutex<Option<Waker>>,
}

/// The executor's handle of the task, which remains when the host has dropped the future.
struct Task {
    host: Host,
    id: u64,
    slot: Arc<Slot>,
}

/// Spawns a task, on a host or without one.
pub(super) fn spawn<T>(host: Option<Host>, future: T) -> HostJoin<T::Output>
where
    T: Future + Send + 'static,
    T::Output: Send + 'static,
{
    let (sender, receiver) = oneshot::channel();
    let reporter = host.clone();
    let future = async move {
        let ended = AssertUnwindSafe(future).catch_unwind().await;
        let result = ended.map_err(|payload| HostJoinError::of_panic(&*payload));
        if let (Some(host), Err(error)) = (reporter, &result) {
            host.note_panic(error.to_string());
        }
        // The output of a detached task is not used.
        let _ = sender.send(result);
    };
    let Some(host) = host else {
        drop(SimRuntime::spawn(future));
        return HostJoin::new(receiver);
    };
    let slot = Arc::new(Slot { future: Mutex::new(Some(future.boxed())), ..Slot::default() });
    if let Some(id) = host.take_in(&slot) {
        drop(SimRuntime::spawn(Task { host, id, slot }));
    }
    HostJoin::new(receiver)
}

impl Slot {
    /// Drops the future and notifies the executor.
    pub(super) fn end(&self) {
        let future = self.future.lock().take();
        drop(future);
        if let Some(waker) = self.waker.lock().take() {
            waker.wake();
        }
    }

    /// Wakes the task if it was woken while its host was paused.
    pub(super) fn catch_up(&self) {
        if let Some(waker) = self.missed.lock().take() {
            waker.wake();
        }
    }
}

impl Future for Task {
    type Output = ();

    fn poll(self: Pin<&mut Self>, context: &mut Context<'_>) -> Poll<()> {
        if self.host.is_paused() && !self.host.is_dead() {
            *self.slot.missed.lock() = Some(context.waker().clone());
            return Poll::Pending;
        }
        // Do not hold the lock while polling: the task may end itself.
        let Some(mut future) = self.slot.future.lock().take() else {
            return Poll::Ready(());
        };
        *self.slot.waker.lock() = Some(context.waker().clone());
        let polled = self.host.within(|| future.as_mut().poll(context));
        if polled.is_ready() || self.host.is_dead() {
            self.host.let_go(self.id);
            self.host.within(|| drop(future));
            return Poll::Ready(());
        }
        *self.slot.future.lock() = Some(future);
        Poll::Pending
    }
}
