//! The streamed snapshot of a group that this node is receiving.
//!
//! - A newer stream replaces an older one, except during its install.
//! - The sender may repeat every step, because an answer can be lost.
//! - Every method but [`Arrival::is_receiving`] can wait for the disk.

use std::sync::atomic::{AtomicU64, Ordering};
use std::time::Duration;

use acquaint_storage::row::VoteRow;
use acquaint_storage::{IncomingStream, Manifest, Store, StreamPage};
use parking_lot::Mutex;

use crate::log::encoding;

/// The time without a page after which the files are removed. The sender has given up by then.
const IDLE_MAX: Duration = Duration::from_secs(120);

const UNKNOWN: &str = "the receiver has discarded the snapshot, or has restarted";

/// The name of a stream. Later streams have greater ones.
#[derive(Clone, Copy, Default, PartialEq, Eq, PartialOrd, Ord)]
pub(crate) struct StreamId {
    pub(crate) term: u64,
    pub(crate) leader: u64,
    pub(crate) serial: u64,
}

/// The latest stream. Errors are reasons for its sender.
#[derive(Default)]
pub(crate) struct Arrival {
    latest: Mutex<(StreamId, Stage)>,
    /// The entry that a snapshot must include, because older ones can have erased data.
    scrubbed: AtomicU64,
}

/// The state of a stream.
#[derive(Default)]
pub(crate) enum Stage {
    #[default]
    Unknown,
    Receiving {
        stream: Box<IncomingStream>,
        idle: Duration,
    },
    Installing,
    /// With the vote of this node after the install.
    Installed(VoteRow),
}

impl Arrival {
    pub(crate) fn begin(
        &self,
        id: StreamId,
        store: &Store,
        manifest: Manifest,
    ) -> Result<(), String> {
        let (known, stage) = &mut *self.latest.lock();
        let applied = manifest.applied.as_deref().map(encoding::decode_log_id).transpose();
        let index = applied.map_err(|error| error.to_string())?.map_or(0, |id| id.index);
        if index < self.scrubbed.load(Ordering::SeqCst) {
            return Err("it is from before the last scrub".to_string());
        }
        match stage {
            Stage::Installing => return Err("the receiver is installing a snapshot".to_string()),
            Stage::Receiving { .. } if id == *known => return Ok(()),
            Stage::Receiving { .. } if id < *known => {
                return Err("a newer snapshot has replaced it".to_string());
            }
            // This frees the disk space of an older stream before the new one checks it.
            _ => (*known, *stage) = (id, Stage::Unknown),
        }
        let name = format!("{}-{}-{}", id.term, id.leader, id.serial);
        let stream = IncomingStream::new(store, manifest, &name);
        let stream = Box::new(stream.map_err(|error| error.to_string())?);
        *stage = Stage::Receiving { stream, idle: Duration::ZERO };
        Ok(())
    }

    pub(crate) fn write(&self, id: StreamId, page: &StreamPage) -> Result<(), String> {
        let (known, stage) = &mut *self.latest.lock();
        let written = match stage {
            Stage::Receiving { stream, idle } if id == *known => {
                *idle = Duration::ZERO;
                stream.write(page)
            }
            _ => return Err(UNKNOWN.to_string()),
        };
        if written.is_err() {
            *stage = Stage::Unknown;
        }
        written.map_err(|error| error.to_string())
    }

    /// Returns the stage before the call. A caller that gets the stream must install it, and then
    /// call [`Arrival::end_install`].
    pub(crate) fn begin_install(&self, id: StreamId) -> Result<Stage, String> {
        let (known, stage) = &mut *self.latest.lock();
        match stage {
            Stage::Installed(vote) if id == *known => Ok(Stage::Installed(*vote)),
            Stage::Receiving { .. } | Stage::Installing if id == *known => {
                Ok(std::mem::replace(stage, Stage::Installing))
            }
            _ => Err(UNKNOWN.to_string()),
        }
    }

    /// Notes the vote after the install, or `None` after a failure.
    pub(crate) fn end_install(&self, vote: Option<VoteRow>) {
        self.latest.lock().1 = vote.map_or(Stage::Unknown, Stage::Installed);
    }

    /// Refuses later streams that lack the entry at this index.
    pub(crate) fn refuse_before(&self, index: u64) {
        self.scrubbed.fetch_max(index, Ordering::SeqCst);
    }

    /// Forgets the stream and removes its files. Returns false if they are being installed.
    pub(crate) fn discard(&self) -> bool {
        let (_, stage) = &mut *self.latest.lock();
        if matches!(stage, Stage::Installing) {
            return false;
        }
        *stage = Stage::Unknown;
        true
    }

    /// Whether a stream waits for its next page.
    pub(crate) fn is_receiving(&self) -> bool {
        self.latest.try_lock().is_some_and(|latest| matches!(latest.1, Stage::Receiving { .. }))
    }

    /// Notes that time has passed, and discards a stream that its sender has left.
    pub(crate) fn age(&self, by: Duration) {
        let (_, stage) = &mut *self.latest.lock();
        if let Stage::Receiving { idle, .. } = stage {
            *idle += by;
            if *idle > IDLE_MAX {
                *stage = Stage::Unknown;
            }
        }
    }
}

#[cfg(test)]
mod tests {
    #![allow(clippy::unwrap_used)]

    use acquaint_storage::{GroupId, OutgoingStream, SlotMap, StoreOptions};

    use super::*;

    #[test]
    fn only_the_latest_stream_has_files_and_only_while_pages_arrive() {
        let (directory, group) = (tempfile::tempdir().unwrap(), GroupId::Registry);
        let store = Store::open(&StoreOptions::new(directory.path())).unwrap();
        let mut sent = OutgoingStream::new(&store, group, SlotMap::new(1)).unwrap();
        let (page, arrival) = (sent.next_page(100).unwrap(), Arrival::default());
        let id = |term| StreamId { term, leader: 1, serial: 0 };
        let begin = |term| arrival.begin(id(term), &store, sent.manifest().clone());
        let folders = || store.snapshot_dir(group, "").read_dir().unwrap().count();

        begin(1).and_then(|()| begin(2)).unwrap();
        assert!(begin(1).is_err() && arrival.write(id(1), &page).is_err());
        for _ in 0..2 {
            arrival.write(id(2), &page).unwrap();
            arrival.age(IDLE_MAX);
            assert_eq!(folders(), 1);
        }
        arrival.age(IDLE_MAX);
        assert_eq!(folders(), 0);

        begin(3).unwrap();
        assert!(matches!(arrival.begin_install(id(3)), Ok(Stage::Receiving { .. })));
        assert!(matches!(arrival.begin_install(id(3)), Ok(Stage::Installing)));
        assert!(begin(4).is_err() && !arrival.discard());
        arrival.end_install(Some(VoteRow { term: 3, node: 1, committed: true }));
        assert!(matches!(arrival.begin_install(id(3)), Ok(Stage::Installed(_))));
        arrival.discard();
        assert!(arrival.begin_install(id(3)).is_err());
        arrival.refuse_before(1);
        assert!(begin(4).unwrap_err().contains("scrub"));
    }
}
