//! Sends lines of JSON to a receiver that may be slow or gone.
//!
//! - Lines are sent in chunks of whole lines, through a bounded channel.
//! - The view of the export keeps old rows on disk. The export therefore ends if the receiver stops
//!   reading or reads too slowly, and after a maximum duration.

use std::cell::Cell;
use std::time::{Duration, Instant};

use acquaint_error::Error;
use bytes::Bytes;
use serde::Serialize;
use tokio::sync::mpsc::Sender;
use tokio::sync::mpsc::error::TrySendError;

/// The approximate size of a chunk.
const CHUNK_BYTES: usize = 64 * 1024;

/// The pause before another attempt to send to a full channel.
const FULL_PAUSE: Duration = Duration::from_millis(1);

/// The time after which a search that has sent nothing begins to send spaces.
pub(crate) const SILENCE_MAX: Duration = Duration::from_secs(5);

/// The slowest receiver, in bytes per second of waiting for it.
const BYTES_PER_SECOND_MIN: f64 = 262_144.0;

/// The time limits of an export.
#[derive(Clone, Copy, Debug)]
pub struct ExportTimes {
    /// The longest time without a read by the receiver. Its speed is measured after this time.
    pub stall_max: Duration,
    /// The longest duration.
    pub duration_max: Duration,
}

/// The lines of the next chunk, and the receiver.
pub(crate) struct Chunks<'a> {
    chunk: Vec<u8>,
    sender: &'a Sender<Result<Bytes, Error>>,
    times: ExportTimes,
    began: Instant,
    /// The time spent waiting for the receiver.
    waited: Duration,
    sent_bytes: u64,
    /// The start of the present silence.
    silent_since: Cell<Instant>,
}

/// The reason for an early end. A missing receiver is no error.
pub(crate) enum Ended {
    Unheard,
    Failed(Error),
}

impl<E: Into<Error>> From<E> for Ended {
    fn from(error: E) -> Self {
        Self::Failed(error.into())
    }
}

impl<'a> Chunks<'a> {
    pub(crate) fn new(sender: &'a Sender<Result<Bytes, Error>>, times: ExportTimes) -> Self {
        Self {
            chunk: Vec::with_capacity(CHUNK_BYTES),
            sender,
            times,
            began: Instant::now(),
            waited: Duration::ZERO,
            sent_bytes: 0,
            silent_since: Cell::new(Instant::now()),
        }
    }

    /// Adds a line.
    pub(crate) fn line(&mut self, line: &impl Serialize) -> Result<(), Ended> {
        serde_json::to_writer(&mut self.chunk, line)
            .map_err(|error| Error::Inconsistent(format!("cannot export a row: {error}")))?;
        self.text("\n")
    }

    /// Adds a part of a document.
    pub(crate) fn text(&mut self, text: &str) -> Result<(), Ended> {
        self.chunk.extend_from_slice(text.as_bytes());
        if self.chunk.len() >= CHUNK_BYTES {
            self.flush()?;
        }
        Ok(())
    }

    /// Keeps the connection alive during long work before a document, with spaces. Fails if the
    /// work must end.
    pub(crate) fn keep_alive(&self) -> Result<(), Error> {
        if self.silent_since.get().elapsed() >= SILENCE_MAX {
            // A full channel has bytes for the receiver already.
            let _ = self.sender.try_send(Ok(Bytes::from_static(b" ")));
            self.silent_since.set(Instant::now());
        }
        if self.sender.is_closed() {
            return Err(Error::Unavailable { message: "the receiver is gone".to_owned() });
        }
        self.check(Duration::ZERO)
    }

    /// Sends the last chunk.
    pub(crate) fn end(mut self, done: Result<(), Ended>) -> Result<(), Error> {
        match done.and_then(|()| self.flush()) {
            Ok(()) | Err(Ended::Unheard) => Ok(()),
            Err(Ended::Failed(error)) => Err(error),
        }
    }

    fn flush(&mut self) -> Result<(), Ended> {
        if self.chunk.is_empty() {
            return Ok(());
        }
        let chunk = std::mem::replace(&mut self.chunk, Vec::with_capacity(CHUNK_BYTES));
        self.send(chunk.into())
    }

    /// Polls the channel, because a blocking send has no timeout.
    fn send(&mut self, chunk: Bytes) -> Result<(), Ended> {
        let (start, bytes) = (Instant::now(), chunk.len() as u64);
        let mut waiting = Ok(chunk);
        loop {
            waiting = match self.sender.try_send(waiting) {
                Ok(()) => break,
                Err(TrySendError::Closed(_)) => return Err(Ended::Unheard),
                Err(TrySendError::Full(chunk)) => chunk,
            };
            self.check(start.elapsed())?;
            std::thread::sleep(FULL_PAUSE);
        }
        self.waited += start.elapsed();
        self.sent_bytes += bytes;
        Ok(self.check(Duration::ZERO)?)
    }

    /// Ends an export whose receiver has kept it waiting for too long, this time or in total.
    fn check(&self, waiting: Duration) -> Result<(), Error> {
        let ExportTimes { stall_max, duration_max } = self.times;
        let waited = self.waited + waiting;
        let bytes_min = waited.as_secs_f64() * BYTES_PER_SECOND_MIN;
        let message = if waiting >= stall_max {
            "the receiver stopped reading the export".to_owned()
        } else if waited >= stall_max && (self.sent_bytes as f64) < bytes_min {
            format!(
                "the receiver reads the export slower than {BYTES_PER_SECOND_MIN} bytes per second"
            )
        } else if self.began.elapsed() >= duration_max {
            format!("the export exceeds read.export_s_max ({} s)", duration_max.as_secs())
        } else {
            return Ok(());
        };
        Err(Error::Unavailable { message })
    }
}
