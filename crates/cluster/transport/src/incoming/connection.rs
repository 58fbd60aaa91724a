//! A connection opened by a peer: it carries the peer's requests, and the answers of this node.
//!
//! ```text
//! read ─► handlers, in order of arrival ─► answers, in order of completion ─► packed ─► write
//!   └─ paused while too many are pending ─┘    └─ paused while too many bytes wait ─┘
//! ```
//!
//! - One task runs the whole connection, so handlers are first polled in the order in which their
//!   requests arrived: `FuturesUnordered` polls new futures first in, first out.
//! - Every request gets an answer frame or a `NoAnswer` frame with the reason.
//! - While a request is pending the caller receives `Alive` frames. They distinguish a slow node
//!   from a dead one.

use std::io;
use std::pin::Pin;
use std::sync::Arc;
use std::time::Duration;

use bytes::Bytes;
use futures::StreamExt;
use futures::future::BoxFuture;
use futures::stream::FuturesUnordered;
use tokio::io::{AsyncRead, AsyncWrite, ReadHalf, WriteHalf};
use tokio::time::{Instant, Sleep, sleep, timeout};

use crate::incoming::callers::Caller;
use crate::node_id::NodeId;
use crate::options::REQUEST_BYTES;
use crate::stats::LaneStats;
use crate::transport::{Handler, Lane};
use crate::wire::frame::too_large;
use crate::wire::frame::{Frame, FrameReader, FrameWriter, Kind};

/// Answer bytes waiting to be written, above which no further handler is polled.
const WRITE_BYTES: usize = 256 << 10;

/// Extra time for a handler after its caller's timeout, so that the caller times out first.
const LATE: Duration = Duration::from_millis(100);

/// The time limit for writing the `Close` frame.
const CLOSE_TIMEOUT: Duration = Duration::from_millis(100);

/// The limits of one connection.
pub(crate) struct Limits {
    /// The largest request that this node accepts.
    pub(crate) request_bytes_max: u32,
    /// The largest answer that the caller accepts.
    pub(crate) answer_bytes_max: u32,
    /// Requests handled at the same time, at most.
    pub(crate) unanswered_requests_max: usize,
    /// The bytes of these requests, at most.
    pub(crate) unanswered_bytes_max: u64,
    /// The longest time without a frame while the caller waits.
    pub(crate) alive_interval: Duration,
    /// The longest time that the caller may leave written data unread.
    pub(crate) stall_max: Duration,
}

pub(crate) struct IncomingConnection<'a, S> {
    caller: &'a Caller,
    handler: Arc<dyn Handler>,
    stats: &'a LaneStats,
    limits: Limits,
    reader: FrameReader<ReadHalf<S>>,
    writer: FrameWriter<WriteHalf<S>>,
    working: FuturesUnordered<BoxFuture<'static, Finished>>,
    working_bytes: u64,
    /// Fires when an `Alive` frame is due.
    alive: Pin<Box<Sleep>>,
    /// The last time that the caller read some of the written data.
    stalled: Instant,
}

/// The result of one request.
struct Finished {
    id: u64,
    cost: u64,
    answer: Result<Bytes, String>,
}

/// The reason for the end of a connection.
enum End {
    /// Closed by the peer, or by a network error.
    Theirs(String),
    /// Closed by this node, which sends the reason to the peer.
    Ours(String),
}

impl<'a, S: AsyncRead + AsyncWrite> IncomingConnection<'a, S> {
    pub(crate) fn new(
        caller: &'a Caller,
        stream: S,
        handler: Arc<dyn Handler>,
        stats: &'a LaneStats,
        limits: Limits,
    ) -> Self {
        let (read, write) = tokio::io::split(stream);
        IncomingConnection {
            caller,
            handler,
            stats,
            reader: FrameReader::new(read, limits.request_bytes_max),
            writer: FrameWriter::new(write),
            working: FuturesUnordered::new(),
            working_bytes: 0,
            alive: Box::pin(sleep(limits.alive_interval)),
            stalled: Instant::now(),
            limits,
        }
    }

    /// Answers requests until the connection ends, and returns the reason.
    pub(crate) async fn run(mut self) -> String {
        match self.answer().await {
            End::Theirs(reason) => reason,
            End::Ours(reason) => {
                self.working.clear();
                // If the frame is lost, the caller still sees the connection end.
                let _ = timeout(CLOSE_TIMEOUT, self.send_close(&reason)).await;
                reason
            }
        }
    }

    async fn answer(&mut self) -> End {
        loop {
            let step = match self.start_requests() {
                Ok(()) => self.step().await,
                Err(end) => Err(end),
            };
            if let Err(end) = step {
                return end;
            }
        }
    }

    /// One step of the connection. Collecting answers comes before writing, and writing before
    /// reading.
    async fn step(&mut self) -> Result<(), End> {
        let may_work = self.writer.bytes() < WRITE_BYTES;
        let (may_read, busy) = (self.has_room(), self.is_busy());
        tokio::select! {
            biased;
            reason = self.caller.stop.stopped() => Err(End::Ours(reason.to_string())),
            Some(finished) = self.working.next(), if may_work => {
                self.give(finished);
                Ok(())
            }
            written = self.writer.write_some(), if !self.writer.is_empty() => self.wrote(written),
            read = self.reader.fill(), if may_read => self.read(read, busy),
            () = &mut self.alive, if busy => self.send_alive(),
        }
    }

    fn has_room(&self) -> bool {
        self.working.len() < self.limits.unanswered_requests_max
            && self.working_bytes < self.limits.unanswered_bytes_max
    }

    /// Whether the caller may be waiting for an answer.
    fn is_busy(&self) -> bool {
        !self.working.is_empty() || !self.writer.is_empty() || self.reader.is_within_a_frame()
    }

    fn postpone_alive(&mut self) {
        let later = Instant::now() + self.limits.alive_interval;
        self.alive.as_mut().reset(later);
    }

    fn read(&mut self, read: io::Result<usize>, was_busy: bool) -> Result<(), End> {
        let bytes = read.map_err(|error| End::Theirs(error.to_string()))?;
        if bytes == 0 {
            return Err(End::Theirs("closed by the peer".to_string()));
        }
        self.stats.bytes_received.add(bytes as u64);
        if !was_busy {
            self.postpone_alive();
        }
        Ok(())
    }

    /// Starts handlers for the requests that were read, within the limits.
    fn start_requests(&mut self) -> Result<(), End> {
        while self.has_room() {
            let frame = self.reader.next();
            let Some(frame) = frame.map_err(|error| End::Ours(error.to_string()))? else {
                break;
            };
            self.stats.frames_received.add(1);
            if frame.kind != Kind::Request {
                let reason = format!("unexpected {:?} frame from the caller", frame.kind);
                return Err(End::Ours(reason));
            }
            let handler = self.handler.clone();
            let work = work(handler, self.caller.node, self.caller.lane, frame);
            self.working_bytes += work.0;
            self.working.push(Box::pin(work.1));
        }
        Ok(())
    }

    fn give(&mut self, finished: Finished) {
        let Finished { id, cost, answer } = finished;
        self.working_bytes -= cost;
        let bytes_max = self.limits.answer_bytes_max;
        let answer = answer.and_then(|answer| {
            let fits = answer.len() as u64 <= bytes_max.into();
            let bytes = answer.len();
            fits.then_some(answer).ok_or_else(|| too_large("answer", bytes, bytes_max))
        });
        self.send(match answer {
            Ok(answer) => Frame::new(Kind::Answer, id, answer),
            Err(reason) => Frame::new(Kind::NoAnswer, id, reason.into()),
        });
    }

    /// Sends an `Alive` frame to a waiting caller, unless other data is on its way.
    fn send_alive(&mut self) -> Result<(), End> {
        if self.writer.is_empty() {
            self.send(Frame::new(Kind::Alive, 0, Bytes::new()));
        } else if self.stalled.elapsed() > self.limits.stall_max {
            // A live caller always reads its answers.
            let reason = format!("the caller has not read for {:?}", self.limits.stall_max);
            return Err(End::Theirs(reason));
        }
        self.postpone_alive();
        Ok(())
    }

    fn send(&mut self, frame: Frame) {
        if self.writer.is_empty() {
            self.stalled = Instant::now();
        }
        self.stats.frames_sent.add(1);
        self.writer.push(frame);
    }

    fn wrote(&mut self, written: io::Result<usize>) -> Result<(), End> {
        let bytes = written.map_err(|error| End::Theirs(error.to_string()))?;
        self.stats.wrote(bytes);
        if bytes > 0 {
            self.stalled = Instant::now();
            self.postpone_alive();
        }
        Ok(())
    }

    async fn send_close(&mut self, reason: &str) -> io::Result<()> {
        let reason = Bytes::copy_from_slice(reason.as_bytes());
        self.send(Frame::new(Kind::Close, 0, reason));
        while !self.writer.is_empty() {
            self.writer.write_some().await?;
        }
        Ok(())
    }
}

/// The cost of a pending request in bytes, and the future that handles it.
fn work(
    handler: Arc<dyn Handler>,
    from: NodeId,
    lane: Lane,
    request: Frame,
) -> (u64, impl Future<Output = Finished>) {
    let Frame { id, within_ms, payload, .. } = request;
    let cost = payload.len() as u64 + REQUEST_BYTES;
    let within = Duration::from_millis(within_ms.into());
    let work = async move {
        // The handler is called on the first poll, so requests are handed over in order.
        let handled = async { handler.handle(from, lane, payload).await };
        let answer = timeout(within + LATE, handled).await;
        let answer =
            answer.map_err(|_| format!("no answer within the caller's timeout of {within:?}"));
        Finished { id, cost, answer }
    };
    (cost, work)
}
