//! Receiving snapshots from a leader.
//!
//! - [`stream_step`] receives a stream. [`Receiver`] receives the files of release e4eb9d30.
//! - Each page or part is verified by its checksum and written at once.
//! - The position and the membership come from the manifest of the files.
//! - openraft decides about the installation, and drops snapshots that are older than the local
//!   state.

use std::collections::BTreeMap;
use std::sync::Arc;
use std::time::Duration;

use acquaint_storage::row::VoteRow;
use acquaint_storage::{GroupId, Incoming, Manifest, SnapshotFiles, Store};
use parking_lot::Mutex;

use crate::error::Error;
use crate::group::Group;
use crate::log::encoding;
use crate::options::Threading;
use crate::rpc::protocol::{Answer, Piece, Refusal, StreamStep};
use crate::runtime::Runtime;
use crate::state::snapshot::arrival::{Stage, StreamId};
use crate::state::snapshot::{Snapshot, SnapshotData, meta_of};
use crate::state::worker::blocking;

/// The longest wait for an install before its sender is told to ask again.
const INSTALL_WAIT_MAX: Duration = Duration::from_secs(5);

/// Carries out a step of a stream.
pub(crate) async fn stream_step<R: Runtime>(
    group: &Group<R>,
    vote: VoteRow,
    serial: u64,
    step: StreamStep,
) -> Answer {
    let (state, id) =
        (Arc::clone(group.state()), StreamId { term: vote.term, leader: vote.node, serial });
    let done = match step {
        StreamStep::Begin { manifest, .. } => {
            if (manifest.group, manifest.slot_map) != (state.group, state.slot_map) {
                return not_now(&mismatch(state.group, "it has another group or slot map"));
            }
            group.blocking(move || state.arrival.begin(id, &state.store, *manifest)).await
        }
        StreamStep::Page(page) => group.blocking(move || state.arrival.write(id, &page)).await,
        StreamStep::Install => {
            // Runs in its own task: it must finish even if the leader stops waiting.
            let installing = R::spawn(install_stream(group.clone(), vote, id));
            return match R::timeout(INSTALL_WAIT_MAX, installing).await {
                Ok(Ok(answer)) => answer,
                Ok(Err(gone)) => Answer::Refused(Refusal::Stopped { reason: gone.to_string() }),
                Err(_elapsed) => Answer::Done,
            };
        }
    };
    match done {
        Ok(Ok(())) => Answer::Done,
        Ok(Err(reason)) => Answer::Refused(Refusal::Rejected { reason }),
        Err(error) => not_now(&error),
    }
}

async fn install_stream<R: Runtime>(group: Group<R>, vote: VoteRow, id: StreamId) -> Answer {
    // The replica is not dropped while this task has its state.
    let (state, shared) = (Arc::clone(group.state()), Arc::clone(group.state()));
    let stream = match group.blocking(move || shared.arrival.begin_install(id)).await {
        Ok(Ok(Stage::Receiving { stream, .. })) => stream,
        Ok(Ok(Stage::Installed(vote))) => return Answer::Installed { vote },
        Ok(Ok(_)) => return Answer::Done,
        Ok(Err(reason)) => return Answer::Refused(Refusal::Rejected { reason }),
        Err(error) => return not_now(&error),
    };
    let finished = group.blocking(move || stream.finish()).await;
    let answer = match finished.and_then(|files| Ok(files?)) {
        Ok(files) => install(&group, vote, files).await,
        Err(error) => not_now(&error),
    };
    state.arrival.end_install(match answer {
        Answer::Installed { vote } => Some(vote),
        _ => None,
    });
    answer
}

/// Gives received files to openraft, and removes them afterwards.
async fn install<R: Runtime>(group: &Group<R>, vote: VoteRow, files: SnapshotFiles) -> Answer {
    let raft = group.raft();
    let answer = match snapshot(&files) {
        Ok(snapshot) => match raft.install_full_snapshot(encoding::vote(vote), snapshot).await {
            Ok(response) => Answer::Installed { vote: encoding::vote_row(&response.vote) },
            // The install may have begun, and then the next start needs the files.
            Err(error) => return Answer::Refused(Refusal::Stopped { reason: error.to_string() }),
        },
        Err(error) => not_now(&error),
    };
    let store = group.state().store.clone();
    let removed = group.blocking(move || store.remove_snapshot(&files)).await;
    if let Err(error) = removed.and_then(|removed| Ok(removed?)) {
        tracing::warn!(group = %group.id(), %error, "cannot remove the files of an installed snapshot");
    }
    if matches!(answer, Answer::Installed { .. }) {
        group.counters().snapshots_installed.add();
    }
    answer
}

/// The snapshots that arrive as files, at most one per group.
pub(crate) struct Receiver {
    store: Store,
    threading: Threading,
    incoming: Mutex<BTreeMap<GroupId, Arc<Mutex<Option<Incoming>>>>>,
}

impl Receiver {
    pub(crate) fn new(store: Store, threading: Threading) -> Self {
        Receiver { store, threading, incoming: Mutex::default() }
    }

    pub(crate) async fn offer<R: Runtime>(&self, manifest: Manifest) -> Answer {
        let slot = self.slot(manifest.group);
        let store = self.store.clone();
        let received = blocking::<R, _>(self.threading, move || {
            let mut slot = slot.lock();
            store.check_disk_space()?;
            let incoming = store.receive(manifest)?;
            let bytes = incoming.bytes()?;
            *slot = Some(incoming);
            Ok(bytes)
        });
        match received.await {
            Ok(bytes) => Answer::Offered { bytes },
            Err(error) => not_now(&error),
        }
    }

    pub(crate) async fn piece<R: Runtime>(&self, piece: Piece) -> Answer {
        let slot = self.slot(piece.group);
        let written = blocking::<R, _>(self.threading, move || {
            let slot = slot.lock();
            let incoming = of(slot.as_ref(), piece.group, piece.manifest_digest)?;
            if crc32fast::hash(&piece.bytes) != piece.crc32 {
                return Err(mismatch(piece.group, "damaged part of a file"));
            }
            let file = usize::try_from(piece.file).unwrap_or(usize::MAX);
            incoming.write(file, piece.offset, &piece.bytes)?;
            Ok(())
        });
        match written.await {
            Ok(()) => Answer::Done,
            Err(error) => not_now(&error),
        }
    }

    /// Installs a completely received snapshot.
    pub(crate) async fn install<R: Runtime>(
        &self,
        group: &Group<R>,
        vote: VoteRow,
        manifest_digest: u64,
    ) -> Answer {
        let (slot, id) = (self.slot(group.id()), group.id());
        let finished = blocking::<R, _>(self.threading, move || {
            let mut slot = slot.lock();
            of(slot.as_ref(), id, manifest_digest)?;
            match slot.take() {
                Some(incoming) => Ok(incoming.finish()?),
                None => Err(mismatch(id, "no snapshot was announced")),
            }
        });
        match finished.await {
            Ok(files) => install(group, vote, files).await,
            Err(error) => not_now(&error),
        }
    }

    fn slot(&self, group: GroupId) -> Arc<Mutex<Option<Incoming>>> {
        self.incoming.lock().entry(group).or_default().clone()
    }
}

fn of(slot: Option<&Incoming>, group: GroupId, digest: u64) -> Result<&Incoming, Error> {
    slot.filter(|incoming| incoming.manifest().digest() == digest)
        .ok_or_else(|| mismatch(group, "it was not announced, or another one has replaced it"))
}

fn mismatch(group: GroupId, reason: &str) -> Error {
    Error::Snapshot { group, reason: reason.to_string() }
}

fn not_now(error: &Error) -> Answer {
    Answer::Refused(Refusal::Rejected { reason: error.to_string() })
}

/// The received files as a snapshot for openraft.
fn snapshot(files: &SnapshotFiles) -> Result<Snapshot, Error> {
    let manifest = files.manifest();
    let meta = meta_of(manifest)
        .map_err(|error| Error::Damaged { group: manifest.group, reason: error.to_string() })?;
    Ok(Snapshot { meta, snapshot: SnapshotData::Files(files.dir().to_path_buf()) })
}
