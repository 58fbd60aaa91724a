//! The snapshots of a group that this node is sending.
//!
//! The log after their position is not purged, because the peers need it next. The module
//! `group::receivers` bounds it.

use std::collections::BTreeMap;
use std::sync::atomic::{AtomicU64, Ordering};

use acquaint_transport::NodeId;
use parking_lot::Mutex;

/// The running transfers, by serial number.
#[derive(Default)]
pub(crate) struct Transfers {
    running: Mutex<BTreeMap<u64, Progress>>,
    begun: AtomicU64,
}

struct Progress {
    to: NodeId,
    index: u64,
    /// `None` until the peer has accepted the snapshot.
    bytes: Option<u64>,
}

/// The entry of one transfer, until it is dropped.
pub(crate) struct Registration<'a> {
    transfers: &'a Transfers,
    pub(crate) serial: u64,
}

impl Transfers {
    /// Registers a transfer after which the peer gets the entries that follow `index`.
    pub(crate) fn begin(&self, to: NodeId, index: u64) -> Registration<'_> {
        let serial = self.begun.fetch_add(1, Ordering::Relaxed);
        self.running.lock().insert(serial, Progress { to, index, bytes: None });
        Registration { transfers: self, serial }
    }

    /// Ends the transfers from before the entry at this index.
    pub(crate) fn end_before(&self, index: u64) {
        self.running.lock().retain(|_, transfer| transfer.index >= index);
    }

    /// The highest index that may be purged.
    pub(crate) fn purge_limit(&self) -> Option<u64> {
        self.running.lock().values().map(|transfer| transfer.index).min()
    }

    /// The bytes that a peer has received.
    pub(crate) fn bytes_to(&self, node: NodeId) -> Option<u64> {
        self.running.lock().values().rfind(|transfer| transfer.to == node)?.bytes
    }
}

impl Registration<'_> {
    pub(crate) fn set_bytes(&self, bytes: u64) {
        if let Some(transfer) = self.transfers.running.lock().get_mut(&self.serial) {
            transfer.bytes = Some(bytes);
        }
    }

    pub(crate) fn is_ended(&self) -> bool {
        !self.transfers.running.lock().contains_key(&self.serial)
    }
}

impl Drop for Registration<'_> {
    fn drop(&mut self) {
        self.transfers.running.lock().remove(&self.serial);
    }
}
