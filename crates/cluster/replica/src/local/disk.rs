//! The refusal of writes on a disk that is full or stalls.

use std::time::Duration;

use acquaint_error::Error;

use crate::LocalReplica;

impl LocalReplica {
    /// Rejects writes while the disk is nearly full or does not respond. Called before a proposal.
    pub fn check_space(&self) -> Result<(), Error> {
        if let Some(stalled) = self.replica().consensus().disk_stalled() {
            return Err(Error::Unavailable { message: stalled_disk(Some(stalled)) });
        }
        self.store().check_disk_space().map_err(|error| match error {
            acquaint_storage::Error::DiskLow { free_bytes, free_bytes_min } => {
                self.counters().disk_refusals.inc();
                low(free_bytes, free_bytes_min)
            }
            // Nothing was proposed, so the sender can repeat the request at another node.
            // The store logs the cause.
            _ => Error::Unavailable { message: stalled_disk(None) },
        })
    }
}

/// The problem of a disk that stalls, in words.
pub fn stalled_disk(stalled: Option<Duration>) -> String {
    match stalled {
        Some(time) => format!(
            "the disk of this node has not completed a write for {} s; other nodes lead its groups",
            time.as_secs()
        ),
        None => "the disk of this node does not respond".to_owned(),
    }
}

/// The error of a disk that is nearly full.
pub fn low(free_bytes: u64, free_bytes_min: u64) -> Error {
    Error::DiskLow { free_bytes, free_bytes_min }
}
