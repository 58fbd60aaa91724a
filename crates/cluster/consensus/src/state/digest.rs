//! Digests of the state, to detect replicas that have diverged.
//!
//! ```text
//! leader: mark ─► log ─► every replica: apply, snapshot of the rows ─► digest, in the background
//!   └────────────────── asks every replica for its digest at the mark ◄──┘
//!                       replicas that differ from the majority stop
//! ```
//!
//! - A mark is an empty command. It is not passed to the machine, and changes nothing but the
//!   applied position.
//! - A digest reads every row of the group, so it is computed in the background, one at a time. A
//!   mark that arrives meanwhile gets no digest.
//! - A diverged replica is not repaired, because its damage is unknown. It stops, and a new node
//!   replaces it.

use std::collections::VecDeque;
use std::sync::Arc;
use std::sync::mpsc;
use std::thread;

use acquaint_priority::Priority;
use acquaint_storage::StateDigest;
use parking_lot::Mutex;

use crate::options::Threading;
use crate::state::State;
use crate::type_config::{LogEntry, Payload};

/// The number of digests that a replica keeps.
const REMEMBERED: usize = 4;

/// Whether an entry is a mark for a digest.
pub(crate) fn is_mark(entry: &LogEntry) -> bool {
    matches!(&entry.payload, Payload::Normal(command) if command.0.is_empty())
}

/// The digests at the last marks.
pub(crate) struct Digests {
    threading: Threading,
    known: Arc<Mutex<Known>>,
}

#[derive(Default)]
struct Known {
    last: VecDeque<(u64, StateDigest)>,
    /// Whether a digest is being computed.
    is_busy: bool,
}

impl Digests {
    pub(crate) fn new(threading: Threading) -> Self {
        Digests { threading, known: Arc::default() }
    }

    /// The digest at the mark with this index, if known.
    pub(crate) fn at(&self, index: u64) -> Option<StateDigest> {
        let known = self.known.lock();
        let mut last = known.last.iter();
        last.find(|(at, _)| *at == index).map(|(_, digest)| *digest)
    }

    /// The latest digest with the index of its mark, if any.
    pub(crate) fn last(&self) -> Option<(u64, StateDigest)> {
        self.known.lock().last.back().copied()
    }

    /// Computes a digest of the current state, right after the mark with this index.
    pub(crate) fn take(&self, state: &State, index: u64) {
        if std::mem::replace(&mut self.known.lock().is_busy, true) {
            return;
        }
        let (store, group, map) = (state.store.clone(), state.group, state.slot_map);
        let known = self.known.clone();
        let (viewed, is_viewed) = mpsc::channel();
        let has_own_thread = self.threading == Threading::Threads;
        let compute = move || {
            let view = store.own_view();
            // The group continues with the next entry once the snapshot exists.
            let _ = viewed.send(());
            if has_own_thread {
                Priority::Background.lower_this_thread();
            }
            let digest = view.digest(group, &map);
            let mut known = known.lock();
            known.is_busy = false;
            match digest {
                Ok(digest) => {
                    known.last.push_back((index, digest));
                    if known.last.len() > REMEMBERED {
                        known.last.pop_front();
                    }
                }
                Err(error) => {
                    tracing::error!(%group, %error, "cannot read the state for its digest")
                }
            }
        };
        if !has_own_thread {
            compute();
            return;
        }
        let name = format!("digest {group}");
        match thread::Builder::new().name(name).spawn(compute) {
            Ok(_detached) => {
                // An error means that the thread has ended, and the snapshot was taken before.
                let _ = is_viewed.recv();
            }
            Err(error) => {
                self.known.lock().is_busy = false;
                tracing::warn!(%group, %error, "cannot start a digest of the state");
            }
        }
    }
}
