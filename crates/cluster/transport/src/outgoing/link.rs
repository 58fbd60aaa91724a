//! The requests to one peer on one lane: queued, or sent and unanswered.
//!
//! ```text
//!  call ─► queued ── sent ─► unanswered ─► answer
//!            └───────┬───────────┘
//!                  bytes ≤ lane_bytes_max
//! ```
//!
//! - A request is in the queue when `call` returns. Ids are assigned under the lock, and requests
//!   are sent in the order of their ids.
//! - A cancelled request is removed at once and releases its bytes, so `lane_bytes_max` bounds the
//!   memory. Requests without a payload count too.
//! - When the connection ends, every pending request fails. The error says whether the request may
//!   have arrived.

use std::collections::{BTreeMap, HashMap};
use std::sync::Arc;
use std::time::Duration;

use bytes::Bytes;
use parking_lot::Mutex;
use tokio::sync::{Notify, oneshot};
use tokio::time::Instant;

use crate::cancellation::Cancellation;
use crate::node_id::NodeId;
use crate::options::REQUEST_BYTES;
use crate::stats::{LaneStats, PeerError};
use crate::transport::{CallError, Lane};
use crate::wire::frame::{Frame, Kind, too_large};
use crate::wire::handshake::RefusalCode;

pub(crate) type Answer = Result<Bytes, CallError>;

pub(crate) struct Link {
    pub(crate) to: NodeId,
    pub(crate) lane: Lane,
    /// The peer's address. A new address means a new link.
    pub(crate) address: String,
    pub(crate) stop: Cancellation,
    pub(crate) stats: Arc<[LaneStats; 4]>,
    /// Notified when there is a request to send.
    pub(crate) queued: Notify,
    /// Notified when the peer may be reachable again.
    pub(crate) reachable: Notify,
    bytes_max: u64,
    state: Mutex<State>,
}

struct State {
    phase: Phase,
    next_id: u64,
    queued: BTreeMap<u64, Queued>,
    unanswered: HashMap<u64, Unanswered>,
    bytes: u64,
    program: Option<String>,
    round_trip: Option<Duration>,
}

enum Phase {
    /// The first attempt to connect is under way. Requests wait for its result.
    Dialling,
    Connected,
    /// The last attempt failed, or the connection ended.
    Down(Outage),
    /// The link has ended for good.
    Closed(&'static str),
}

/// The reason for a missing connection.
#[derive(Clone, Debug, PartialEq, Eq)]
pub(crate) struct Outage {
    pub(crate) reason: String,
    pub(crate) refusal: Option<RefusalCode>,
    pub(crate) since: Instant,
}

struct Queued {
    payload: Bytes,
    /// `None` means no deadline.
    deadline: Option<Instant>,
}

struct Unanswered {
    bytes: u64,
    sent: Option<Instant>,
    answer: oneshot::Sender<Answer>,
}

/// A request in the queue or in flight. Dropping the ticket cancels it.
pub(crate) struct Ticket {
    link: Arc<Link>,
    id: u64,
    answer: oneshot::Receiver<Answer>,
}

impl Link {
    pub(crate) fn new(
        (to, lane): (NodeId, Lane),
        address: String,
        bytes_max: u64,
        stop: Cancellation,
        stats: Arc<[LaneStats; 4]>,
    ) -> Arc<Link> {
        let state = State {
            phase: Phase::Dialling,
            next_id: 1,
            queued: BTreeMap::new(),
            unanswered: HashMap::new(),
            bytes: 0,
            program: None,
            round_trip: None,
        };
        Arc::new(Link {
            to,
            lane,
            address,
            stop,
            stats,
            queued: Notify::new(),
            reachable: Notify::new(),
            bytes_max,
            state: Mutex::new(state),
        })
    }

    pub(crate) fn stats(&self) -> &LaneStats {
        &self.stats[self.lane as usize]
    }

    /// Adds a request to the queue.
    pub(crate) fn enqueue(
        self: &Arc<Self>,
        payload: Bytes,
        within: Duration,
    ) -> Result<Ticket, CallError> {
        let cost = payload.len() as u64 + REQUEST_BYTES;
        let (sender, answer) = oneshot::channel();
        let id = {
            let mut state = self.state.lock();
            match &state.phase {
                Phase::Dialling | Phase::Connected => {}
                Phase::Down(outage) => return Err(self.unreachable(&outage.reason)),
                Phase::Closed(reason) => return Err(self.unreachable(reason)),
            }
            if state.bytes > 0 && state.bytes + cost > self.bytes_max {
                self.stats().full.add(1);
                return Err(CallError::Full {
                    to: self.to,
                    lane: self.lane,
                    bytes: state.bytes,
                    bytes_max: self.bytes_max,
                });
            }
            let id = state.next_id;
            state.next_id += 1;
            state.bytes += cost;
            let deadline = Instant::now().checked_add(within);
            state.queued.insert(id, Queued { payload, deadline });
            let unanswered = Unanswered { bytes: cost, sent: None, answer: sender };
            state.unanswered.insert(id, unanswered);
            id
        };
        self.queued.notify_one();
        Ok(Ticket { link: self.clone(), id, answer })
    }

    /// Takes queued requests to send, in order, until they add up to `bytes_goal` bytes. Requests
    /// that exceed the peer's limit fail.
    pub(crate) fn take(&self, bytes_goal: usize, payload_bytes_max: u32) -> Vec<Frame> {
        let mut frames = Vec::new();
        let mut bytes = 0;
        let now = Instant::now();
        let mut state = self.state.lock();
        while bytes < bytes_goal
            && let Some((id, queued)) = state.queued.pop_first()
        {
            let length = queued.payload.len();
            if length as u64 > payload_bytes_max.into() {
                let reason = too_large("request", length, payload_bytes_max);
                state.finish(id, Err(self.unreachable(&reason)));
                continue;
            }
            if let Some(unanswered) = state.unanswered.get_mut(&id) {
                unanswered.sent = Some(now);
            }
            let left = queued.deadline.map(|deadline| deadline - now);
            bytes += length;
            frames.push(Frame {
                kind: Kind::Request,
                id,
                within_ms: left.map_or(u32::MAX, millis),
                payload: queued.payload,
            });
        }
        frames
    }

    /// Completes a request with the peer's answer. The caller may be gone.
    pub(crate) fn answered(&self, id: u64, answer: Result<Bytes, String>) {
        let mut state = self.state.lock();
        let sent = state.unanswered.get(&id).and_then(|request| request.sent);
        if let Some(sent) = sent {
            let took = sent.elapsed();
            let before = state.round_trip.unwrap_or(took);
            state.round_trip = Some((before * 7 + took) / 8);
        }
        state.finish(id, answer.map_err(|reason| self.broken(&reason)));
    }

    pub(crate) fn connected(&self, program: String) {
        let mut state = self.state.lock();
        state.program = Some(program);
        if !matches!(state.phase, Phase::Closed(_)) {
            state.phase = Phase::Connected;
        }
    }

    /// Marks the connection as lost and fails all pending requests. Returns whether the reason is
    /// new.
    pub(crate) fn down(&self, outage: Outage) -> bool {
        let mut state = self.state.lock();
        self.fail_all(&mut state, &outage.reason);
        match &mut state.phase {
            Phase::Closed(_) => false,
            // Keep the time of the first failure.
            Phase::Down(old) if old.reason == outage.reason => false,
            phase => {
                *phase = Phase::Down(outage);
                true
            }
        }
    }

    /// Ends the link. All pending and later requests fail.
    pub(crate) fn close(&self, reason: &'static str) {
        let mut state = self.state.lock();
        self.fail_all(&mut state, reason);
        state.phase = Phase::Closed(reason);
    }

    fn fail_all(&self, state: &mut State, reason: &str) {
        let ids: Vec<u64> = state.unanswered.keys().copied().collect();
        for id in ids {
            let error = match state.queued.remove(&id) {
                Some(_) => self.unreachable(reason),
                None => self.broken(reason),
            };
            state.finish(id, Err(error));
        }
    }

    /// Cancels a request. Returns whether it was still in the queue.
    fn give_up(&self, id: u64) -> bool {
        let mut state = self.state.lock();
        let was_queued = state.queued.remove(&id).is_some();
        if let Some(unanswered) = state.unanswered.remove(&id) {
            state.bytes -= unanswered.bytes;
        }
        was_queued
    }

    pub(crate) fn unreachable(&self, reason: &str) -> CallError {
        CallError::Unreachable { to: self.to, reason: reason.to_string() }
    }

    fn broken(&self, reason: &str) -> CallError {
        CallError::Broken { to: self.to, reason: reason.to_string() }
    }

    pub(crate) fn is_connected(&self) -> bool {
        matches!(self.state.lock().phase, Phase::Connected)
    }

    pub(crate) fn bytes(&self) -> u64 {
        self.state.lock().bytes
    }

    pub(crate) fn program(&self) -> Option<String> {
        self.state.lock().program.clone()
    }

    pub(crate) fn round_trip(&self) -> Option<Duration> {
        self.state.lock().round_trip
    }

    pub(crate) fn error(&self) -> Option<PeerError> {
        match &self.state.lock().phase {
            Phase::Down(outage) => Some(PeerError {
                lane: self.lane,
                reason: outage.reason.clone(),
                refusal: outage.refusal,
                since: outage.since.elapsed(),
            }),
            _ => None,
        }
    }
}

impl State {
    fn finish(&mut self, id: u64, answer: Answer) {
        if let Some(unanswered) = self.unanswered.remove(&id) {
            self.bytes -= unanswered.bytes;
            // The caller may be gone.
            let _ = unanswered.answer.send(answer);
        }
    }
}

impl Ticket {
    /// Waits for the answer.
    pub(crate) async fn answer(&mut self) -> Answer {
        let closed = |_| Err(self.link.broken("the request was cancelled"));
        (&mut self.answer).await.unwrap_or_else(closed)
    }

    /// Cancels the request after a timeout, and returns the error for it.
    pub(crate) fn timed_out(&self, after: Duration) -> CallError {
        if self.link.give_up(self.id) {
            let reason = format!("the request was not sent within {after:?}");
            return self.link.unreachable(&reason);
        }
        CallError::TimedOut { to: self.link.to, after }
    }
}

impl Drop for Ticket {
    fn drop(&mut self) {
        self.link.give_up(self.id);
    }
}

/// The remaining time of a request in milliseconds, at least one.
fn millis(duration: Duration) -> u32 {
    let millis = duration.as_millis().clamp(1, u32::MAX.into());
    millis as u32
}
