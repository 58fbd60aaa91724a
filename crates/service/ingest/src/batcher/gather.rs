//! Combines the messages of concurrent requests into one command.
//!
//! ```text
//! request ─► no command in flight ─► a command of its own ─► its outcomes
//!        └─► queue of its workspace ─► the next turn, as one command ─► outcomes by request
//! ```
//!
//! - A request without company is proposed at once, by its own task.
//! - While a command of a group is in flight, further messages for the group are queued. A task
//!   proposes them next, within the limits of an entry. Workspaces take turns, and share a command
//!   if their messages fit into it.
//! - A command is proposed on the threads of its largest request. Single messages thus do not stay
//!   at the low priority of an earlier batch, and a batch is not encoded on the threads of lookups.
//! - If the queue is full, the workspace with the most bytes in it gives way: its newest request is
//!   refused. A workspace within its share is therefore never refused because of another.
//! - If a command fails, all requests in it fail with the same error, because the fate of all
//!   messages is equally unknown.
//! - A request that stops waiting cancels nothing: its messages are still proposed.
//! - The evidence that identity has not taken is known by workspace, for the messages that this
//!   node has proposed.

use std::collections::{BTreeMap, BTreeSet};
use std::sync::Arc;
use std::time::Instant;

use acquaint_consensus::Group;
use acquaint_consensus::runtime::{Runtime, TokioRuntime};
use acquaint_error::Error;
use acquaint_feed::Watermarks;
use acquaint_profile::WorkspaceId;
use acquaint_replica::proposals::propose_repeatable;
use acquaint_replica::{FairQueue, Replica, Workspaces};
use acquaint_storage::command::{
    AnchorsCommand, AnchorsOutcome, IngestBatch, JoinedBatches, MessageOutcome,
};
use acquaint_storage::row::FeedPosition;
use acquaint_storage::{GroupId, Store};
use acquaint_telemetry::{RequestId, Trace};
use parking_lot::Mutex;
use tokio::runtime::Handle;
use tokio::sync::oneshot;

use super::entries::entry_bytes_max;
use super::waiting_evidence::WaitingEvidence;
use crate::metrics::Metrics;

/// The outcomes of messages, with the log index of their command.
pub(crate) type Outcomes = (u64, Vec<MessageOutcome>);

/// The approximate limit of queued bytes for one group.
const WAITING_BYTES_MAX: usize = 32 << 20;

type Answer = Result<Outcomes, Arc<Error>>;

/// The messages of a request for one group.
#[derive(Debug)]
pub(crate) struct Batch {
    pub(crate) messages: IngestBatch,
    /// Their approximate size.
    pub(crate) bytes: usize,
}

/// Proposes the messages for one anchors group.
#[derive(Clone)]
pub(crate) struct Gather {
    shared: Arc<Shared>,
}

struct Shared {
    store: Store,
    group: Group<TokioRuntime>,
    /// Messages of one command, at most.
    messages_max: usize,
    metrics: Arc<Metrics>,
    queue: Mutex<Queue>,
    watermarks: Arc<Watermarks>,
    workspaces: Arc<Workspaces>,
    /// The number of the group.
    number: u16,
    evidence: Mutex<BTreeMap<WorkspaceId, WaitingEvidence>>,
}

#[derive(Default)]
struct Queue {
    /// Whether a command is in flight. Its task then also proposes the queued messages.
    is_busy: bool,
    /// The queued messages, by their approximate size.
    waiting: FairQueue<Waiting>,
}

struct Waiting {
    batch: Batch,
    request: Option<RequestId>,
    runtime: Handle,
    answer: oneshot::Sender<Answer>,
}

impl Waiting {
    /// The messages of the current request, and the wait for their outcomes.
    fn new(batch: Batch) -> (Self, impl Future<Output = Result<Outcomes, Error>>) {
        let (answer, answered) = oneshot::channel::<Answer>();
        let outcomes = async {
            let gone = |_| Error::Unavailable { message: "the node is stopping".to_owned() };
            answered.await.map_err(gone)?.map_err(Error::Together)
        };
        let (request, runtime) = (Trace::current().id(), Handle::current());
        (Self { batch, request, runtime, answer }, outcomes)
    }
}

/// The right to propose. When it ends, for whatever reason, a new task proposes the queued
/// messages.
struct Turn {
    gather: Gather,
    /// False until its task runs. A runtime that shuts down drops new tasks at once.
    has_begun: bool,
}

impl Drop for Turn {
    fn drop(&mut self) {
        let shared = &self.gather.shared;
        if !self.has_begun {
            // A further task would be dropped, too. The queued requests fail as unavailable.
            *shared.queue.lock() = Queue::default();
            return;
        }
        while !shared.is_done() {
            let requests = shared.next();
            if let Some(largest) = requests.iter().max_by_key(|waiting| waiting.batch.bytes) {
                let next = Self { gather: self.gather.clone(), has_begun: false };
                largest.runtime.clone().spawn(next.propose(requests));
                return;
            }
        }
    }
}

impl Turn {
    async fn propose(mut self, requests: Vec<Waiting>) {
        self.has_begun = true;
        let trace = Trace::of(requests.iter().filter_map(|waiting| waiting.request));
        trace.scope(self.gather.shared.propose_together(requests)).await;
    }
}

impl Gather {
    /// One for each anchors group, in the order of their numbers.
    pub(crate) fn of_groups(
        replica: &Replica<TokioRuntime>,
        messages_max: usize,
        metrics: &Arc<Metrics>,
    ) -> Result<Vec<Self>, Error> {
        let of_group = |number| {
            let shared = Shared {
                store: replica.store.clone(),
                group: replica.group(GroupId::Anchors(number))?.clone(),
                messages_max,
                metrics: Arc::clone(metrics),
                queue: Mutex::default(),
                watermarks: Arc::clone(&replica.watermarks),
                workspaces: Arc::clone(&replica.workspaces),
                number,
                evidence: Mutex::default(),
            };
            Ok(Self { shared: Arc::new(shared) })
        };
        (0..replica.slot_map.anchors_groups).map(of_group).collect()
    }

    /// Proposes messages, alone or together with those of other requests, and waits until they are
    /// applied.
    pub(crate) async fn propose(&self, batch: Batch) -> Result<Outcomes, Error> {
        let waiting = {
            let mut queue = self.shared.queue.lock();
            if queue.is_busy {
                let (waiting, outcomes) = Waiting::new(batch);
                self.shared.push(&mut queue.waiting, waiting);
                Ok(outcomes)
            } else {
                queue.is_busy = true;
                Err(batch)
            }
        };
        match waiting {
            Err(batch) => {
                let _turn = Turn { gather: self.clone(), has_begun: true };
                self.shared.propose(batch.messages).await
            }
            Ok(outcomes) => outcomes.await,
        }
    }

    /// The time since which evidence of a workspace waits for identity. `None` if none does.
    pub(crate) fn evidence_waits_since(&self, workspace: WorkspaceId) -> Option<Instant> {
        self.shared.read_evidence(workspace, WaitingEvidence::since)
    }

    /// The outbox row up to which identity must apply the evidence of a workspace, so that about
    /// `rows_max` rows are left. `None` if no more wait.
    pub(crate) fn excess_evidence(
        &self,
        workspace: WorkspaceId,
        rows_max: u64,
    ) -> Option<FeedPosition> {
        self.shared.read_evidence(workspace, |waiting| waiting.excess(rows_max))
    }
}

impl Shared {
    async fn propose(&self, messages: IngestBatch) -> Result<Outcomes, Error> {
        self.metrics.entries.inc();
        let workspace = messages.workspace;
        let (index, outcomes) = ingest(&self.store, &self.group, messages).await?;
        self.note_evidence(workspace, &outcomes);
        Ok((index, outcomes))
    }

    /// Proposes the messages of several requests as one command, and answers each.
    async fn propose_together(&self, requests: Vec<Waiting>) {
        let (mut joined, mut answers) = (JoinedBatches::default(), Vec::new());
        for Waiting { batch, answer, .. } in requests {
            answers.push(answer);
            joined.push(batch.messages);
        }
        let (command, places) = joined.finish();
        self.metrics.entries.inc();
        let done = propose_messages(&self.store, &self.group, &command).await.map_err(Arc::new);
        if let Ok((_, all)) = &done {
            for (workspace, place) in places.of_workspaces {
                self.note_evidence(workspace, &all[place]);
            }
        }
        for (answer, place) in answers.into_iter().zip(places.of_batches) {
            let own = done.as_ref().map(|(index, all)| (*index, all[place].to_vec()));
            // A request that has stopped waiting needs no answer.
            let _ = answer.send(own.map_err(Arc::clone));
        }
    }

    /// Queues a request. Then refuses the newest requests of the workspace with the most bytes,
    /// until the queue is within its limit. They were not proposed.
    fn push(&self, waiting: &mut FairQueue<Waiting>, request: Waiting) {
        let (workspace, bytes) = (request.batch.messages.workspace, request.batch.bytes);
        waiting.push(workspace, request, bytes);
        while waiting.weight() > WAITING_BYTES_MAX {
            let Some((workspace, refused)) = waiting.pop_heaviest() else {
                return;
            };
            let (group, bytes) = (self.group.id(), waiting.weight_of(workspace));
            let message = format!(
                "queue of {group} exceeds the limit of {WAITING_BYTES_MAX} bytes, and this workspace has \
                 the largest share of it ({bytes} bytes)"
            );
            // A request that has stopped waiting needs no answer.
            let _ = refused.answer.send(Err(Arc::new(Error::Overloaded { message })));
        }
    }

    /// Remembers the last outbox row of applied messages until identity has taken it.
    fn note_evidence(&self, workspace: WorkspaceId, outcomes: &[MessageOutcome]) {
        let last = outcomes.iter().filter_map(|outcome| outcome.outbox).max();
        let taken = self.watermarks.at_workspace(self.number, workspace);
        if let Some(last) = last.filter(|last| *last > taken) {
            // The entry can have rows of other nodes and workspaces too.
            let own = outcomes.iter().filter_map(|outcome| outcome.outbox);
            let rows = BTreeSet::from_iter(own.filter(|row| row.index == last.index)).len();
            let mut evidence = self.evidence.lock();
            let waiting = evidence.entry(workspace).or_default();
            waiting.remove_through(taken);
            waiting.add(last, rows as u64, Instant::now());
        }
    }

    /// Reads the evidence of a workspace that still waits.
    fn read_evidence<T>(
        &self,
        workspace: WorkspaceId,
        read: impl FnOnce(&WaitingEvidence) -> Option<T>,
    ) -> Option<T> {
        let taken = self.watermarks.at_workspace(self.number, workspace);
        let mut evidence = self.evidence.lock();
        let waiting = evidence.get_mut(&workspace)?;
        waiting.remove_through(taken);
        if waiting.since().is_none() {
            evidence.remove(&workspace);
            return None;
        }
        read(waiting)
    }

    /// Ends the right to propose if the queue is empty.
    fn is_done(&self) -> bool {
        let mut queue = self.queue.lock();
        queue.is_busy = !queue.waiting.is_empty();
        !queue.is_busy
    }

    /// The requests of the next command: a turn of each workspace, as long as all fit.
    fn next(&self) -> Vec<Waiting> {
        let bytes_max = entry_bytes_max(&self.workspaces);
        let can_mix = self.workspaces.are_several();
        let waiting = &mut self.queue.lock().waiting;
        let (mut count, mut bytes) = (0_usize, 0_usize);
        let mut fits = |waiting: &Waiting, weight: usize| {
            count = count.saturating_add(waiting.batch.messages.messages.len());
            bytes = bytes.saturating_add(weight);
            count <= self.messages_max && bytes <= bytes_max
        };
        let mut next = waiting.turn(bytes_max, &mut fits);
        while can_mix && let Some(more) = waiting.whole_turn(bytes_max, &mut fits) {
            next.extend(more);
        }
        next
    }
}

/// Proposes messages of one group. Their ids make a repeated proposal safe.
pub async fn ingest<R: Runtime>(
    store: &Store,
    group: &Group<R>,
    messages: IngestBatch,
) -> Result<Outcomes, Error> {
    propose_messages(store, group, &AnchorsCommand::Ingest(vec![messages])).await
}

async fn propose_messages<R: Runtime>(
    store: &Store,
    group: &Group<R>,
    command: &AnchorsCommand,
) -> Result<Outcomes, Error> {
    let committed = propose_repeatable(store, group, command).await?;
    let group = group.id();
    match committed.outcome {
        AnchorsOutcome::Ingested(outcomes) => Ok((committed.index, outcomes)),
        AnchorsOutcome::NotOwner { version } => Err(Error::Unavailable {
            message: format!(
                "{group} has version {version} of the slot map, and this node another one"
            ),
        }),
        other => Err(Error::Inconsistent(format!(
            "unexpected outcome of messages for {group}: {other:?}"
        ))),
    }
}
