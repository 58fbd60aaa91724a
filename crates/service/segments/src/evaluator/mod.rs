//! The worker that keeps the local results up to date, and records their transitions.

mod backlog;
mod cause;
mod differences;
mod evaluation;
mod maintenance;
mod recorder;
mod standing;

use std::collections::BTreeMap;
use std::sync::atomic::Ordering;
use std::sync::{Arc, Weak};
use std::time::{Duration, Instant};

use acquaint_cx::Measure;
use acquaint_error::Error;
use acquaint_feed::FeedCursor;
use acquaint_follower::{ChangedProfile, Companion, Followed, Follower, with_niceness};
use acquaint_profile::WorkspaceId;
use acquaint_query::ReadContext;
use acquaint_replica::{Progress, Worker};
use acquaint_storage::{DerivedStore, Error as StorageError};

use crate::Segments;
use crate::evaluator::maintenance::Maintenance;
use crate::evaluator::recorder::Recorder;
use crate::rows::{FOLDER, FORMAT, HEAD, Head, WorkspaceProgress, damaged, decode, encode};

/// The name of this reader of the feed.
const READER: &str = "experience";
/// The pause in which changes gather, so that several messages of a customer cost one evaluation.
const GATHER_TIME: Duration = Duration::from_millis(100);
/// The time between the starts of two steps with changes while no workspace has a segment: with a
/// companion or an account, and without.
const INTERVAL_SHARED: Duration = Duration::from_millis(500);
const INTERVAL_UNWATCHED: Duration = Duration::from_secs(2);
/// The time after which a pause ends if a request waits.
const GATHER_SLICE: Duration = Duration::from_millis(20);
/// The longest wait for news while there is a segment. Timers and leaderships send none.
const IDLE_TIME: Duration = Duration::from_millis(250);
/// The increment of the `nice` value, as for the search index.
pub(crate) const NICENESS: i32 = 10;

/// The worker that evaluates customers.
pub struct SegmentEvaluator {
    segments: Weak<Segments>,
    /// None before the first step, and after a failure of the store.
    state: Option<State>,
    /// The reader that gets the changed customers too.
    companion: Option<Weak<dyn Companion>>,
}

struct State {
    store: Arc<DerivedStore>,
    follower: Follower,
    /// The start of the last step with changes.
    changed: Option<Instant>,
    /// The end of the evaluated changes.
    cursor: Option<FeedCursor>,
    workspaces: BTreeMap<WorkspaceId, Arc<WorkspaceProgress>>,
    maintenance: BTreeMap<WorkspaceId, Maintenance>,
    /// Those of the workspaces that this node leads.
    recorders: BTreeMap<WorkspaceId, Recorder>,
}

impl SegmentEvaluator {
    /// Registers the worker as a reader of the feed.
    pub fn new(segments: &Arc<Segments>, companion: Option<Arc<dyn Companion>>) -> Self {
        segments.local.replica().feed_holds.hold(READER, FeedCursor::default());
        segments.results.evaluated.send_modify(|done| done.caught_up = Some(Instant::now()));
        let companion = companion.as_ref().map(Arc::downgrade);
        Self { segments: Arc::downgrade(segments), state: None, companion }
    }

    fn companion(&self) -> Option<Arc<dyn Companion>> {
        self.companion.as_ref()?.upgrade()
    }

    /// Whether a request waits for the next step.
    fn is_awaited(&self) -> bool {
        self.segments.upgrade().is_none_or(|own| own.results.evaluated.receiver_count() > 0)
    }

    fn has_segments(&self) -> bool {
        let Some(segments) = self.segments.upgrade() else { return false };
        let workspaces = segments.local.workspaces().all();
        workspaces.iter().any(|workspace| workspace.experience.enabled().next().is_some())
    }

    fn has_accounts(&self) -> bool {
        let mut workspaces = self.state.iter().flat_map(|state| state.workspaces.values());
        workspaces.any(|progress| progress.accounts.accounts > 0)
    }

    /// Whether the changes since a time have gathered for long enough.
    fn has_gathered(&self, since: Instant) -> bool {
        let interval = match self.companion() {
            _ if self.has_segments() => Duration::ZERO,
            Some(companion) if companion.is_awaited() => Duration::ZERO,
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
        let companion = self.companion();
        let step = segments.local.run_blocking(&segments, move |segments| {
            let more = step(segments, companion.as_deref(), &mut state);
            (state, more)
        });
        let more;
        (self.state, more) = step.await?;
        let (is_behind, Some(state)) = (more?, &mut self.state) else { return Ok(Progress::More) };
        let recorded = state.record(&segments).await;
        segments.results.evaluated.send_modify(|done| {
            done.cursor = state.cursor.clone().unwrap_or_default();
            done.workspaces.clone_from(&state.workspaces);
            let unrecorded = state.recorders.iter().filter(|(_, recorder)| !recorder.is_current());
            done.unrecorded = unrecorded.map(|(workspace, _)| *workspace).collect();
            done.caught_up = if is_behind { done.caught_up } else { Some(began) };
        });
        let is_scanning = state.workspaces.values().any(|progress| progress.scan.is_some());
        Ok(if recorded? || is_behind || is_scanning { Progress::More } else { Progress::Idle })
    }

    async fn wait(&mut self) {
        let began = Instant::now();
        let is_watched = self.has_segments() || self.is_awaited();
        let idle_time = if is_watched { IDLE_TIME } else { INTERVAL_UNWATCHED };
        if let Some(state) = &mut self.state {
            let _ = tokio::time::timeout(idle_time, state.follower.wait()).await;
        }
        // Only a segment needs a message before its evidence has arrived too.
        let since = if is_watched { began } else { Instant::now() };
        while !self.is_awaited() && !self.has_gathered(since) {
            tokio::time::sleep(GATHER_SLICE).await;
        }
    }
}

/// Does a step, and opens the store if it must. Returns whether changes or timers are left.
fn step(
    segments: &Segments,
    companion: Option<&dyn Companion>,
    slot: &mut Option<State>,
) -> Result<bool, Error> {
    let is_damaged = &segments.local.derived().is_damaged;
    let known = slot.take().filter(|_| !is_damaged.load(Ordering::Relaxed));
    let more = known.map_or_else(|| State::open(segments), Ok).and_then(|state| {
        let state = slot.insert(state);
        let more = with_niceness(NICENESS, || state.step(segments, companion));
        if more.is_err() {
            state.follower = Follower::new(&segments.local, READER, state.cursor.clone());
        }
        more
    });
    if let Err(error @ Error::Storage(StorageError::Derived { .. })) = &more {
        // After a failed write, RocksDB accepts no other until it is opened again.
        *slot = None;
        segments.local.derived().note(error);
    }
    more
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
        let follower = Follower::new(&segments.local, READER, cursor.clone());
        Ok(Self {
            store,
            follower,
            changed: None,
            cursor,
            workspaces: BTreeMap::new(),
            maintenance: BTreeMap::new(),
            recorders: BTreeMap::new(),
        })
    }

    fn step(
        &mut self,
        segments: &Segments,
        companion: Option<&dyn Companion>,
    ) -> Result<bool, Error> {
        let began = segments.local.clock().likely();
        let mut shared = None;
        let (mut changed, cursor, more, is_lost) = match self.follower.next(&segments.local)? {
            Followed::Changes(part) => {
                shared = companion
                    .zip(self.cursor.as_ref())
                    .and_then(|(one, from)| one.join(from, &part));
                (part.workspaces, part.cursor, part.more, false)
            }
            Followed::Lost(cursor) => (BTreeMap::new(), cursor, false, true),
        };
        let (at, has_changes) = (segments.now(), is_lost || !changed.is_empty());
        if has_changes {
            self.changed = Some(Instant::now());
        }
        if shared.as_ref().is_some_and(|shared| shared.has_joined()) {
            self.follower.forget_reported();
        }
        let mut pass_on = |context: &ReadContext<'_>, profile: &ChangedProfile| {
            if let Some(shared) = &mut shared {
                shared.add(context, profile);
            }
        };
        // A workspace that the registry of this node does not have yet begins with a scan.
        for workspace in segments.local.workspaces().all() {
            let (changes, definitions) = (changed.remove(&workspace.id), &workspace.experience.row);
            if definitions.evaluated > 0
                && segments.local.group(workspace.identity_group)?.is_leader()
            {
                self.recorders.entry(workspace.id).or_default();
            } else {
                self.recorders.remove(&workspace.id);
            }
            let is_idle = self.workspaces.get(&workspace.id).is_some_and(|known| {
                known.scan.is_none()
                    && known.revision == definitions.evaluated
                    && !known.is_due(at)
                    && !known.is_ahead_of(at)
                    && known.postponed.is_empty()
            });
            let maintenance = self.maintenance.entry(workspace.id).or_default();
            if is_idle && changes.is_none() && !is_lost {
                maintenance.look(segments, workspace.id)?;
                if !more {
                    maintenance.catch_up(began);
                }
                continue;
            }
            let has_returned =
                self.workspaces.get(&workspace.id).is_some_and(|known| known.is_ahead_of(at));
            if let Some(recorder) = self.recorders.get_mut(&workspace.id).filter(|_| has_returned) {
                // A new one waits for the end of the scan.
                *recorder = Recorder::default();
            }
            let mut changes = changes.unwrap_or_default();
            changes.all |= is_lost;
            let (progress, ids) = evaluation::step(
                segments,
                &self.store,
                &workspace,
                changes,
                maintenance,
                !more,
                &mut pass_on,
            )?;
            self.workspaces.insert(workspace.id, Arc::new(progress));
            if let Some(recorder) = self.recorders.get_mut(&workspace.id) {
                recorder.add(ids);
            }
        }
        if let Some(shared) = shared.filter(|_| changed.is_empty()) {
            shared.finish();
        }
        if has_changes {
            let head = Head { origin: origin(segments), cursor: cursor.clone() };
            self.store.write(vec![(HEAD.to_vec(), Some(encode(&head)?))])?;
        }
        self.follower.stored(&cursor);
        self.cursor = Some(cursor);
        Ok(more || self.workspaces.values().any(|progress| progress.is_due(at)))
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
