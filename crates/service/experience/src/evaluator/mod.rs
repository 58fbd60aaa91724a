//! The worker that runs the reader of the feed, keeps the local results up to date, and records
//! their transitions.

mod backlog;
mod cause;
mod customer;
mod differences;
mod erased;
mod evaluation;
mod named;
mod recorder;
mod standing;
mod turn;

use std::collections::BTreeMap;
use std::sync::atomic::Ordering;
use std::sync::{Arc, Weak};
use std::time::{Duration, Instant};

use acquaint_access::Workspace;
use acquaint_error::Error;
use acquaint_experience_model::Measure;
use acquaint_experience_rows::customers::{HEAD, Head, WorkspaceProgress};
use acquaint_experience_rows::{FOLDER, FORMAT, HasExperience, damaged, decode, encode};
use acquaint_feed::FeedCursor;
use acquaint_feed_reader::{Index, Part, Reader};
use acquaint_priority::Priority;
use acquaint_profile::{Timestamp, WorkspaceId};
use acquaint_replica::{Progress, Worker};
use acquaint_storage::{DerivedStore, Error as StorageError};

use crate::Segments;
use crate::evaluator::evaluation::Stepped;
use crate::evaluator::named::NamedCauses;
use crate::evaluator::recorder::Recorder;

/// The name under which the rows hold the feed.
const READER: &str = "experience";
/// The pause in which changes gather, so that several messages of a customer cost one evaluation.
const GATHER_TIME: Duration = Duration::from_millis(100);
/// The time between the starts of two steps with changes while no workspace has a segment: with a
/// search index or an account, and without.
const INTERVAL_SHARED: Duration = Duration::from_millis(500);
const INTERVAL_UNWATCHED: Duration = Duration::from_secs(2);
/// The time after which a pause ends if a request waits.
const GATHER_SLICE: Duration = Duration::from_millis(20);
/// The longest wait for news while there is a segment. Timers and leaderships send none.
const IDLE_TIME: Duration = Duration::from_millis(250);
/// The wait for the registry after which the search index gets a step of its own.
const RECORDING_WAIT_MAX: Duration = Duration::from_millis(500);

/// The worker that evaluates customers.
pub struct SegmentEvaluator {
    segments: Weak<Segments>,
    index: Option<Weak<dyn Index>>,
    /// None before the first step, and after a panic.
    reader: Option<Reader>,
    /// None before the first step, and after a failure of the store.
    state: Option<State>,
}

struct State {
    store: Arc<DerivedStore>,
    /// The start of the last step with changes.
    changed: Option<Instant>,
    /// The end of the evaluated changes.
    cursor: Option<FeedCursor>,
    workspaces: BTreeMap<WorkspaceId, Arc<WorkspaceProgress>>,
    named: BTreeMap<WorkspaceId, NamedCauses>,
    /// Those of the workspaces that this node leads.
    recorders: BTreeMap<WorkspaceId, Recorder>,
}

/// What a step has left.
#[derive(Clone, Copy)]
struct Left {
    /// Whether changes or timers wait for the evaluator.
    is_behind: bool,
    /// Whether the feed has more for it or for the index.
    more: bool,
}

impl SegmentEvaluator {
    /// Holds the feed for the rows. The index, if there is one, gets the changed customers too.
    pub fn new(segments: &Arc<Segments>, index: Option<&Arc<dyn Index>>) -> Self {
        hold(segments, FeedCursor::default());
        segments.results.evaluated.send_modify(|done| done.caught_up = Some(Instant::now()));
        let index = index.map(Arc::downgrade);
        Self { segments: Arc::downgrade(segments), index, reader: None, state: None }
    }

    /// Whether a request waits for the next step.
    fn is_awaited(&self) -> bool {
        self.segments.upgrade().is_none_or(|own| own.results.evaluated.receiver_count() > 0)
    }

    fn has_segments(&self) -> bool {
        let Some(segments) = self.segments.upgrade() else { return false };
        let workspaces = segments.local.workspaces().all();
        workspaces.iter().any(|workspace| workspace.experience().enabled().next().is_some())
    }

    fn has_accounts(&self) -> bool {
        let mut workspaces = self.state.iter().flat_map(|state| state.workspaces.values());
        workspaces.any(|progress| progress.accounts.accounts > 0)
    }

    /// Whether the changes since a time have gathered for long enough.
    fn has_gathered(&self, since: Instant) -> bool {
        let interval = match self.index.as_ref().and_then(Weak::upgrade) {
            _ if self.has_segments() => Duration::ZERO,
            Some(index) if index.is_awaited() => Duration::ZERO,
            Some(_) => INTERVAL_SHARED,
            None if self.has_accounts() => INTERVAL_SHARED,
            None => INTERVAL_UNWATCHED,
        };
        let changed = self.state.as_ref().and_then(|state| state.changed);
        since.elapsed() >= GATHER_TIME
            && changed.is_none_or(|changed| changed.elapsed() >= interval)
    }
}

impl Worker for SegmentEvaluator {
    fn name(&self) -> String {
        "segment-evaluator".to_owned()
    }

    async fn work(&mut self) -> Result<Progress, Error> {
        let Some(segments) = self.segments.upgrade() else {
            return Ok(Progress::Finished);
        };
        let (began, mut state) = (Instant::now(), self.state.take());
        let new = || Reader::new(&segments.local, self.index.clone());
        let mut reader = self.reader.take().unwrap_or_else(new);
        let step = segments.local.run_at(Priority::Background, &segments, move |segments| {
            (step(segments, &mut reader, &mut state), reader, state)
        });
        let (left, reader, state) = step.await?;
        (self.reader, self.state) = (Some(reader), state);
        let (Left { is_behind, more }, Some(state)) = (left?, &mut self.state) else {
            return Ok(Progress::More);
        };
        let recorded = record_beside_index(&segments, state, &mut self.reader).await;
        segments.results.evaluated.send_modify(|done| {
            done.cursor = state.cursor.clone().unwrap_or_default();
            done.workspaces.clone_from(&state.workspaces);
            let unrecorded = state.recorders.iter().filter(|(_, recorder)| !recorder.is_current());
            done.unrecorded = unrecorded.map(|(workspace, _)| *workspace).collect();
            done.caught_up = if is_behind { done.caught_up } else { Some(began) };
        });
        let is_scanning = state.workspaces.values().any(|progress| progress.scan.is_some());
        Ok(if recorded? || is_behind || more || is_scanning {
            Progress::More
        } else {
            Progress::Idle
        })
    }

    async fn wait(&mut self) {
        let began = Instant::now();
        let is_watched = self.has_segments() || self.is_awaited();
        let idle_time = if is_watched { IDLE_TIME } else { INTERVAL_UNWATCHED };
        if let Some(reader) = &mut self.reader {
            let _ = tokio::time::timeout(idle_time, reader.wait()).await;
        }
        // Only a segment needs a message before its evidence has arrived too.
        let since = if is_watched { began } else { Instant::now() };
        while !self.is_awaited() && !self.has_gathered(since) {
            tokio::time::sleep(GATHER_SLICE).await;
        }
    }
}

/// Does a step, and opens the store if it must.
fn step(segments: &Segments, reader: &mut Reader, slot: &mut Option<State>) -> Result<Left, Error> {
    let is_damaged = &segments.local.derived().is_damaged;
    let known = slot.take().filter(|_| !is_damaged.load(Ordering::Relaxed));
    let state = known.map_or_else(|| State::open(segments), Ok);
    let left = state.and_then(|state| slot.insert(state).step(segments, reader));
    let Err(error) = &left else { return left };
    reader.forget();
    if matches!(error, Error::Storage(StorageError::Derived { .. })) {
        // After a failed write, RocksDB accepts no other until it is opened again.
        *slot = None;
        segments.local.derived().note(error);
    }
    if slot.is_none() {
        // The search does not depend on these rows. The first error is the one to report.
        let _ = reader.feed_index(&segments.local);
    }
    left
}

/// Records transitions. A registry without a leader can take seconds, in which the index goes on.
async fn record_beside_index(
    segments: &Arc<Segments>,
    state: &mut State,
    slot: &mut Option<Reader>,
) -> Result<bool, Error> {
    let mut recording = std::pin::pin!(state.record(segments));
    loop {
        if let Ok(recorded) = tokio::time::timeout(RECORDING_WAIT_MAX, &mut recording).await {
            return recorded;
        }
        let Some(mut reader) = slot.take_if(|reader| reader.index().is_some()) else { continue };
        let step = segments.local.run_at(Priority::Background, segments, move |segments| {
            // The next step meets the same error, and reports it.
            let _ = reader.feed_index(&segments.local);
            reader
        });
        *slot = step.await.ok();
        // That step has taken the news, which the evaluator still needs.
        segments.local.wake_feed_readers();
    }
}

/// Keeps the feed after the cursor of the rows.
fn hold(segments: &Segments, cursor: FeedCursor) {
    segments.local.replica().feed_holds.hold(READER, cursor);
}

fn origin(segments: &Segments) -> String {
    let row = segments.local.row();
    // The outline of a customer refers to the measures by their order.
    let measures = Vec::from_iter(Measure::all().map(Measure::name)).join(",");
    format!("{FORMAT} {measures} {:?} {}", row.cluster, row.generation)
}

impl State {
    fn open(segments: &Segments) -> Result<Self, Error> {
        let (config, results) = (segments.local.config(), &segments.results);
        let path = config.data_dir.join(FOLDER);
        results.store.lock().take();
        segments.local.derived().set_store(Weak::new());
        results.evaluated.send_modify(|done| done.workspaces.clear());
        if segments.local.derived().is_damaged.swap(false, Ordering::Relaxed) {
            tracing::info!("segments and measures are built again");
            std::fs::remove_dir_all(&path).map_err(|source| StorageError::Io {
                action: "delete",
                path: path.clone(),
                source,
            })?;
        }
        let memory = usize::try_from(config.experience.memory_bytes_max).unwrap_or(usize::MAX);
        let store = Arc::new(DerivedStore::open(&path, memory)?);
        let head: Option<Head> = store.view().get(HEAD)?.map(|bytes| decode(&bytes)).transpose()?;
        if head.as_ref().is_some_and(|head| head.origin != origin(segments)) {
            return Err(damaged("it belongs to another format, or to the data before a restore"));
        }
        *results.store.lock() = Some(Arc::clone(&store));
        segments.local.derived().set_store(Arc::downgrade(&store));
        let cursor = head.map(|head| head.cursor);
        hold(segments, cursor.clone().unwrap_or_default());
        Ok(Self {
            store,
            changed: None,
            cursor,
            workspaces: BTreeMap::new(),
            named: BTreeMap::new(),
            recorders: BTreeMap::new(),
        })
    }

    fn step(&mut self, segments: &Segments, reader: &mut Reader) -> Result<Left, Error> {
        let mut part = match &self.cursor {
            Some(cursor) => reader.next(&segments.local, cursor)?,
            None => Part::first(&segments.local)?,
        };
        let (at, has_changes) = (segments.now(), part.is_lost || !part.workspaces.is_empty());
        if has_changes {
            self.changed = Some(Instant::now());
        }
        // A workspace that the registry of this node does not have yet begins with a scan.
        for workspace in segments.local.workspaces().all() {
            self.step_in(segments, &workspace, &mut part, at)?;
        }
        part.finish();
        if has_changes {
            let head = Head { origin: origin(segments), cursor: part.cursor.clone() };
            self.store.write(vec![(HEAD.to_vec(), Some(encode(&head)?))])?;
        }
        hold(segments, part.cursor.clone());
        self.cursor = Some(part.cursor);
        let is_due = self.workspaces.values().any(|progress| progress.is_due(at));
        Ok(Left { is_behind: !part.is_end || is_due, more: part.more })
    }

    /// Does the step of one workspace, and takes its changes from the part.
    fn step_in(
        &mut self,
        segments: &Segments,
        workspace: &Workspace,
        part: &mut Part,
        at: Timestamp,
    ) -> Result<(), Error> {
        let (id, definitions) = (workspace.id, &workspace.experience().row);
        if definitions.evaluated > 0 && segments.local.group(workspace.identity_group)?.is_leader()
        {
            self.recorders.entry(id).or_default();
        } else {
            self.recorders.remove(&id);
        }
        let (changes, known) = (part.workspaces.remove(&id), self.workspaces.get(&id));
        let has_returned = known.is_some_and(|known| known.is_ahead_of(at));
        let is_idle = known.is_some_and(|known| {
            known.scan.is_none()
                && known.revision == definitions.evaluated
                && known.has_things == workspace.has_things()
                && !known.is_due(at)
        });
        let from = self.cursor.as_ref().filter(|_| !part.is_lost).unwrap_or(&part.cursor);
        let named = self.named.entry(id).or_default();
        named.pass(from);
        if is_idle && !has_returned && changes.is_none() && !part.is_lost {
            return Ok(());
        }
        let changes = changes.unwrap_or_default();
        let Stepped { progress, ids, has_deleted } =
            evaluation::step(segments, &self.store, workspace, part, changes, (named, from))?;
        self.workspaces.insert(id, Arc::new(progress));
        if let Some(recorder) = self.recorders.get_mut(&id) {
            // A new recorder waits for the end of the scan that a returned clock begins. It also
            // compares all customers, which ends their standings in a deleted segment.
            if has_returned || has_deleted {
                *recorder = Recorder::default();
            }
            recorder.add(ids);
        }
        Ok(())
    }

    /// Records the transitions of the last step. Returns whether there may be more.
    async fn record(&mut self, segments: &Arc<Segments>) -> Result<bool, Error> {
        let (cursor, mut more) = (self.cursor.clone().unwrap_or_default(), false);
        for (workspace, recorder) in &mut self.recorders {
            more |= recorder.record(segments, &self.store, *workspace, &cursor).await?;
        }
        Ok(more)
    }
}
