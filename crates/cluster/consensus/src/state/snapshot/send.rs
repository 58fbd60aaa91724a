//! Sending snapshots to peers.
//!
//! ```text
//! view ─► Begin ─► Page, Page, … ─► Install, until it is done ─► vote
//! ```
//!
//! - An attempt owns its view and its hold on the log, so neither outlasts it.
//! - A step without an answer is repeated. The pages have no time limit while they arrive.
//! - The number of parallel transfers and the bandwidth of each are limited, so that a snapshot
//!   does not slow down the node.
//! - The view may be newer than the position that openraft assumes for the peer, but never older.

use std::sync::Arc;
use std::time::Duration;

use acquaint_storage::{FORMAT, OutgoingStream, StreamPage};
use acquaint_transport::{CallError, Lane, NodeId, Transport};
use futures::future::try_join;
use openraft::errors::{NetworkError, StreamingError, Unreachable};
use tokio::sync::Semaphore;

use crate::counters::Counters;
use crate::error::Error;
use crate::log::encoding;
use crate::options::{Options, Threading};
use crate::placement::Placement;
use crate::rpc::client::ask;
use crate::rpc::protocol::{Answer, Refusal, Request, StreamStep};
use crate::runtime::{Instant, Runtime};
use crate::state::State;
use crate::state::snapshot::transfers::Registration;
use crate::state::snapshot::{Snapshot, SnapshotData, meta_of};
use crate::state::worker::blocking;
use crate::type_config::{Types, Vote};

/// Pages shrink with the rate, so that a slow transfer follows a new limit or a scrub as soon.
const PAGES_PER_SECOND_MIN: u64 = 4;
/// The time limit for the answer to a step.
const STEP_TIMEOUT: Duration = Duration::from_secs(20);
/// The time for which a step is repeated, and the pause before each repetition.
const REPEAT_FOR: Duration = Duration::from_secs(30);
const REPEAT_PAUSE: Duration = Duration::from_millis(200);
/// The slowest disk for which the time limit of an install allows. An install reads all files.
const INSTALL_BYTES_PER_SECOND_MIN: u64 = 4 << 20;
/// The longest wait for other transfers. The next attempt holds the log from a later entry on.
const TURN_TIMEOUT: Duration = Duration::from_secs(1);
/// The pause before a snapshot is offered again to a peer that has refused it.
const REFUSAL_PAUSE: Duration = Duration::from_secs(2);

/// Sends snapshots for all groups of the node.
#[derive(Clone)]
pub(crate) struct Sender {
    /// One permit per parallel transfer.
    permits: Arc<Semaphore>,
    bytes_per_second_max: u64,
    placement: Arc<Placement>,
    threading: Threading,
    counters: Arc<Counters>,
}

/// The reason for a failed transfer.
enum Failure {
    Call(CallError),
    Answer(Answer),
    Own(Error),
}

/// A transfer to a peer.
struct Transfer<'a> {
    sender: &'a Sender,
    transport: &'a dyn Transport,
    to: NodeId,
    vote: Vote,
    state: &'a Arc<State>,
    registration: Registration<'a>,
}

/// The source of the pages. A read can outlast a cancelled transfer.
struct Source {
    stream: OutgoingStream,
    /// Makes a stopping group wait until the stream has released the store.
    _state: Arc<State>,
}

impl Sender {
    pub(crate) fn new(
        options: &Options,
        counters: Arc<Counters>,
        placement: Arc<Placement>,
    ) -> Self {
        Sender {
            permits: Arc::new(Semaphore::new(options.snapshots_at_once_max)),
            bytes_per_second_max: options.snapshot_bytes_per_second_max,
            placement,
            threading: options.threading,
            counters,
        }
    }

    /// Sends a snapshot, has it installed, and returns the peer's vote.
    pub(crate) async fn send<R: Runtime>(
        &self,
        transport: &Arc<dyn Transport>,
        to: NodeId,
        vote: Vote,
        snapshot: Snapshot,
        install_timeout: Duration,
    ) -> Result<Vote, StreamingError<Types<R>>> {
        let SnapshotData::Own(state) = &snapshot.snapshot else {
            return Err(Unreachable::from_string("only the local state can be sent").into());
        };
        let index = snapshot.meta.last_log_id.map_or(0, |id| id.index);
        let registration = state.transfers.begin(to, index);
        let Ok(Ok(permit)) = R::timeout(TURN_TIMEOUT, self.permits.acquire()).await else {
            return Err(Unreachable::from_string("this node is sending other snapshots").into());
        };
        let transfer =
            Transfer { sender: self, transport: &**transport, to, vote, state, registration };
        let sent = transfer.run::<R>(install_timeout).await;
        drop((transfer, permit));
        let failure = match sent {
            Ok(vote) => {
                self.counters.snapshots_sent.add();
                return Ok(vote);
            }
            Err(failure) => failure,
        };
        self.counters.snapshots_failed.add();
        if let Some(warning) = failure.warning(to) {
            tracing::warn!(group = %state.group, "{warning}");
            R::sleep(REFUSAL_PAUSE).await;
        }
        Err(streaming_error(to, failure))
    }

    /// The present limit of one transfer, in bytes per second.
    fn rate(&self) -> u64 {
        let goal = self.placement.goal.read();
        let of_layout = goal.as_ref().map(|goal| goal.layout.bytes_per_second_max);
        of_layout.filter(|rate| *rate > 0).unwrap_or(self.bytes_per_second_max).max(1)
    }
}

impl Transfer<'_> {
    async fn run<R: Runtime>(&self, install_timeout: Duration) -> Result<Vote, Failure> {
        let source = self.begin::<R>().await?;
        let (group, to) = (self.state.group, self.to.0);
        tracing::info!(%group, to, "sending a snapshot");
        let bytes = self.send_pages::<R>(source).await?;
        tracing::info!(%group, to, bytes, "sent a snapshot");
        let within = install_timeout + Duration::from_secs(bytes / INSTALL_BYTES_PER_SECOND_MIN);
        let began = R::Instant::now();
        while began.elapsed() < within {
            match self.repeat::<R>(StreamStep::Install).await? {
                Answer::Installed { vote } => return Ok(encoding::vote(vote)),
                other => done(other)?,
            }
            R::sleep(REPEAT_PAUSE).await;
        }
        Err(self.unusable(format!("node {to} has not installed it within {within:?}")))
    }

    /// Takes the view and announces it. A peer that is down fails the attempt at once.
    async fn begin<R: Runtime>(&self) -> Result<Source, Failure> {
        let state = Arc::clone(self.state);
        let opened = blocking::<R, _>(self.sender.threading, move || {
            let stream = OutgoingStream::new(&state.store, state.group, state.slot_map)?;
            Ok(Source { stream, _state: state })
        });
        let source = opened.await.map_err(Failure::Own)?;
        let manifest = Box::new(source.stream.manifest().clone());
        let meta = meta_of(&manifest).map_err(|error| self.unusable(error.to_string()))?;
        if meta.last_log_id.is_some_and(|id| id.leader_id > self.vote.leader_id) {
            return Err(self.unusable("it has entries of a later leader".to_string()));
        }
        let answer = self.ask(StreamStep::Begin { format: FORMAT, manifest }).await;
        done(answer.map_err(Failure::Call)?)?;
        self.registration.set_bytes(0);
        Ok(source)
    }

    /// Returns the sent bytes. Each page is read while the peer writes the one before it.
    async fn send_pages<R: Runtime>(&self, source: Source) -> Result<u64, Failure> {
        let (mut next, mut bytes) = (self.read_page::<R>(Some(source)).await?, 0);
        while let Some((page, rest)) = next {
            bytes += page.bytes.len() as u64;
            let sent = self.repeat::<R>(StreamStep::Page(page));
            let (answer, read) = try_join(sent, self.read_page::<R>(rest)).await?;
            done(answer)?;
            self.registration.set_bytes(bytes);
            next = read;
        }
        Ok(bytes)
    }

    /// Returns a page once the rate allows it, and the source if it has more.
    async fn read_page<R: Runtime>(
        &self,
        source: Option<Source>,
    ) -> Result<Option<(StreamPage, Option<Source>)>, Failure> {
        let Some(mut source) = source else { return Ok(None) };
        let (began, rate) = (R::Instant::now(), self.sender.rate());
        let bytes_max = usize::try_from(rate / PAGES_PER_SECOND_MIN).unwrap_or(usize::MAX);
        let read = blocking::<R, _>(self.sender.threading, move || {
            let page = source.stream.next_page(bytes_max)?;
            let rest = (!page.is_last).then_some(source);
            Ok((page, rest))
        });
        let (page, rest) = read.await.map_err(Failure::Own)?;
        let due = Duration::from_micros(page.bytes.len() as u64 * 1_000_000 / rate);
        if let Some(left) = due.checked_sub(began.elapsed()) {
            R::sleep(left).await;
        }
        Ok(Some((page, rest)))
    }

    /// Sends a step until the peer answers.
    async fn repeat<R: Runtime>(&self, step: StreamStep) -> Result<Answer, Failure> {
        let began = R::Instant::now();
        while !self.registration.is_ended() {
            match self.ask(step.clone()).await {
                Err(_) if began.elapsed() < REPEAT_FOR => R::sleep(REPEAT_PAUSE).await,
                answer => return answer.map_err(Failure::Call),
            }
        }
        Err(self.unusable("the log after it is purged, for a scrub or for its size".to_string()))
    }

    async fn ask(&self, step: StreamStep) -> Result<Answer, CallError> {
        let (group, serial) = (self.state.group, self.registration.serial);
        let request = Request::Stream { group, vote: encoding::vote_row(&self.vote), serial, step };
        ask(self.transport, self.to, Lane::Snapshot, &request, STEP_TIMEOUT).await
    }

    fn unusable(&self, reason: String) -> Failure {
        Failure::Own(Error::Snapshot { group: self.state.group, reason })
    }
}

impl Failure {
    /// The line for the log, if the peer has refused the snapshot.
    fn warning(&self, to: NodeId) -> Option<String> {
        match self {
            Failure::Answer(Answer::Refused(Refusal::Rejected { reason })) => {
                Some(format!("node {to} has refused a snapshot: {reason}; retrying"))
            }
            _ => None,
        }
    }
}

fn done(answer: Answer) -> Result<(), Failure> {
    if answer == Answer::Done { Ok(()) } else { Err(Failure::Answer(answer)) }
}

fn streaming_error<R: Runtime>(to: NodeId, failure: Failure) -> StreamingError<Types<R>> {
    match failure {
        Failure::Call(error) if error.may_have_arrived() => NetworkError::new(&error).into(),
        Failure::Call(error) => Unreachable::new(&error).into(),
        Failure::Answer(answer) => {
            let reason = format!("unexpected answer from node {to}: {answer:?}");
            Unreachable::from_string(reason).into()
        }
        // Not a storage error, because openraft would then stop the group.
        Failure::Own(error) => {
            tracing::warn!(to = to.0, %error, "cannot send a snapshot; retrying");
            Unreachable::new(&error).into()
        }
    }
}
