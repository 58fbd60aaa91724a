//! The entries of a group that reads on this node show, from its own replica or from another one.
//!
//! ```text
//! Local ──leaves──► Remote ──has caught up──► Arriving ──has applied the floor──► Local
//! ```
//!
//! - The *floor* is the last entry that this node has acknowledged or shown without applying it.
//!   A remote read waits for it on the other node, so no read goes back in time.
//! - Only `Remote` raises the floor. `Arriving` reads remotely and waits for its own replica, which
//!   thus reaches the floor under any load.

use std::sync::atomic::{AtomicU64, Ordering};
use std::time::Duration;

use bytes::Bytes;
use futures::future::BoxFuture;
use openraft::errors::Fatal;
use parking_lot::Mutex;

use super::Group;
use crate::error::Error;
use crate::placement::Topic;
use crate::runtime::{
    Runtime, Select2, Watch, WatchReceiver, WatchReceiverOf, WatchSender, WatchSenderOf,
};

/// The source of the reads of a group.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(crate) enum Source {
    Local,
    Arriving,
    Remote,
}

pub(super) struct Visibility<R: Runtime> {
    floor: AtomicU64,
    source: WatchReceiverOf<R, Source>,
    /// Locked for each change of the source or the floor.
    changes: Mutex<WatchSenderOf<R, Source>>,
}

impl<R: Runtime> Visibility<R> {
    pub(super) fn new(floor: u64) -> Self {
        let (changes, source) = <R::Watch as Watch>::channel(Source::Local);
        Self { floor: floor.into(), source, changes: Mutex::new(changes) }
    }
}

impl<R: Runtime> Group<R> {
    /// Whether reads on this node use its own replica.
    #[must_use]
    pub fn is_local(&self) -> bool {
        self.source() == Source::Local
    }

    /// The index up to which every entry is applied and readable.
    #[must_use]
    pub fn applied(&self) -> u64 {
        self.own_applied().max(self.inner.visibility.floor.load(Ordering::Acquire))
    }

    /// The applied index of this node's replica. It is 0 if the node has no state of the group.
    #[must_use]
    pub fn own_applied(&self) -> u64 {
        *self.inner.running.read().applied.borrow_watched()
    }

    /// The last entry that a read on this node may have shown. Its rows become visible a moment
    /// before the applied index, so a position that must cover a read uses this index.
    #[must_use]
    pub fn shown(&self) -> u64 {
        self.applied().max(self.inner.state.shown())
    }

    /// Waits until the entry at `index` is applied and readable. Returns the applied index.
    #[inline(never)]
    pub fn wait_applied(&self, index: u64, timeout: Duration) -> BoxFuture<'_, Result<u64, Error>> {
        Box::pin(async move {
            if !self.wait_unless_remote(index, timeout).await? {
                // The index may come from a client, so a replica has to confirm it.
                let asked = Box::pin(self.ask_host(index, Topic::Index, Bytes::new()));
                R::timeout(timeout, asked).await.map_err(|_| self.timed_out(timeout))??;
            }
            Ok(self.applied())
        })
    }

    /// Like [`wait_applied`](Self::wait_applied), for an index that a replica has reported.
    #[inline(never)]
    pub fn reach(&self, index: u64, timeout: Duration) -> BoxFuture<'_, Result<(), Error>> {
        Box::pin(async move {
            loop {
                self.raise_floor(index);
                if self.wait_unless_remote(index, timeout).await? {
                    return Ok(());
                }
            }
        })
    }

    /// Waits until this node's replica has applied the entry at `index`.
    #[inline(never)]
    pub fn wait_own(&self, index: u64, timeout: Duration) -> BoxFuture<'_, Result<(), Error>> {
        Box::pin(async move {
            let mut applied = self.inner.running.read().applied.clone();
            match R::timeout(timeout, applied.wait_until_ge(&index)).await {
                Ok(Ok(_reached)) => Ok(()),
                Ok(Err(_closed)) => Err(self.stopped(&Fatal::Stopped)),
                Err(_elapsed) => Err(self.timed_out(timeout)),
            }
        })
    }

    /// Waits until this node does not rely on its own replica.
    pub async fn wait_remote(&self) {
        let mut source = self.inner.visibility.source.clone();
        // This group has the sender.
        let _ = source.wait_until(|source| *source == Source::Remote).await;
    }

    /// Returns whether the entry is readable.
    async fn wait_unless_remote(&self, index: u64, timeout: Duration) -> Result<bool, Error> {
        if self.applied() < index
            && let Select2::Second(waited) =
                R::select2(self.wait_remote(), self.wait_own(index, timeout)).await
            && self.source() != Source::Remote
        {
            waited?;
        }
        Ok(self.applied() >= index)
    }

    /// Lets later remote reads include a committed entry.
    pub(super) fn raise_floor(&self, index: u64) {
        let _unchanged = self.inner.visibility.changes.lock();
        if self.source() == Source::Remote {
            self.inner.visibility.floor.fetch_max(index, Ordering::AcqRel);
        }
    }

    fn source(&self) -> Source {
        *self.inner.visibility.source.borrow_watched()
    }

    pub(crate) fn set_source(&self, source: Source) {
        let (changes, state) = (self.inner.visibility.changes.lock(), self.state());
        if self.is_local() != (source == Source::Local) {
            state.store.set_remote(self.id(), &state.slot_map, source != Source::Local);
        }
        changes.send_if_different(source);
    }
}
