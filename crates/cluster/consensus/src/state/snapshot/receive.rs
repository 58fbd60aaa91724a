//! Receiving snapshots from a leader.
//!
//! - Each page is verified by its checksum and written at once.
//! - The position and the membership come from the manifest of the files.
//! - openraft decides about the installation, and drops snapshots that are older than the local
//!   state.

use std::sync::Arc;
use std::time::Duration;

use acquaint_storage::row::VoteRow;
use acquaint_storage::{FORMAT, SnapshotFiles};

use crate::error::Error;
use crate::group::Group;
use crate::log::encoding;
use crate::rpc::protocol::{Answer, Refusal, StreamStep};
use crate::runtime::Runtime;
use crate::state::snapshot::arrival::{Stage, StreamId};
use crate::state::snapshot::{Snapshot, SnapshotData, meta_of, mismatch};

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
        StreamStep::Begin { format, .. } if format != FORMAT => {
            let reason = format!("it has format {format}, and this node has format {FORMAT}");
            return not_now(&mismatch(state.group, &reason));
        }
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

fn not_now(error: &Error) -> Answer {
    Answer::Refused(Refusal::Rejected { reason: error.to_string() })
}

/// The received files as a snapshot for openraft.
fn snapshot(files: &SnapshotFiles) -> Result<Snapshot, Error> {
    let manifest = files.manifest();
    let meta = meta_of(manifest)
        .map_err(|error| Error::Damaged { group: manifest.group, reason: error.to_string() })?;
    Ok(Snapshot { meta, snapshot: SnapshotData::Files(files.clone()) })
}
