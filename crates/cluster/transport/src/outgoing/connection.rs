//! A connection opened by this node: it carries requests to a peer, and the answers of the peer.
//!
//! - The next requests are taken from the queue once the previous ones are written. Meanwhile
//!   requests gather, and are written together.
//! - A peer that owes an answer sends frames at regular intervals, `Alive` frames if nothing else.
//!   If it is silent for too long, the connection is closed. Every request is answered eventually,
//!   even if the caller is gone, so the number of outstanding answers is known exactly.

use std::io;
use std::pin::Pin;
use std::time::Duration;

use bytes::Bytes;
use futures::FutureExt;
use tokio::io::{AsyncRead, AsyncWrite, ReadHalf, WriteHalf};
use tokio::time::{Instant, Sleep, sleep};

use crate::outgoing::link::Link;
use crate::wire::frame::{Frame, FrameReader, FrameWriter, Kind};

/// Bytes of requests taken from the queue at once.
const WRITE_BYTES: usize = 256 << 10;

/// The limits of one connection.
pub(crate) struct Limits {
    /// The largest request that the peer accepts.
    pub(crate) request_bytes_max: u32,
    /// The largest answer that this node accepts.
    pub(crate) answer_bytes_max: u32,
    /// The longest silence of a peer that owes an answer.
    pub(crate) silence_max: Duration,
}

pub(crate) struct OutgoingConnection<'a, S> {
    link: &'a Link,
    limits: Limits,
    reader: FrameReader<ReadHalf<S>>,
    writer: FrameWriter<WriteHalf<S>>,
    /// The number of outstanding answers.
    owed: u64,
    /// The last time that the peer sent data, or that the first outstanding request was sent.
    heard: Instant,
    /// Fires when the peer may have been silent for too long. Ignored while no answer is
    /// outstanding.
    silence: Pin<Box<Sleep>>,
}

impl<'a, S: AsyncRead + AsyncWrite> OutgoingConnection<'a, S> {
    pub(crate) fn new(link: &'a Link, stream: S, limits: Limits) -> Self {
        let (read, write) = tokio::io::split(stream);
        OutgoingConnection {
            link,
            reader: FrameReader::new(read, limits.answer_bytes_max),
            writer: FrameWriter::new(write),
            silence: Box::pin(sleep(limits.silence_max)),
            limits,
            owed: 0,
            heard: Instant::now(),
        }
    }

    /// Sends requests until the connection ends, and returns the reason.
    pub(crate) async fn run(mut self) -> String {
        loop {
            if self.writer.is_empty() {
                self.pack();
            }
            let step = tokio::select! {
                read = self.reader.fill() => self.received(read),
                written = self.writer.write_some(), if !self.writer.is_empty() => self.wrote(written),
                () = self.link.queued.notified(), if self.writer.is_empty() => Ok(()),
                () = &mut self.silence, if self.owed > 0 => self.check_silence(),
            };
            if let Err(reason) = step {
                return reason;
            }
        }
    }

    /// Takes requests from the queue and packs them for writing.
    fn pack(&mut self) {
        let frames = self.link.take(WRITE_BYTES, self.limits.request_bytes_max);
        if self.owed == 0 && !frames.is_empty() {
            self.heard = Instant::now();
            self.check_silence_at(self.heard + self.limits.silence_max);
        }
        self.owed += frames.len() as u64;
        self.link.stats().frames_sent.add(frames.len() as u64);
        frames.into_iter().for_each(|frame| self.writer.push(frame));
    }

    fn wrote(&self, written: io::Result<usize>) -> Result<(), String> {
        let bytes = written.map_err(|error| error.to_string())?;
        self.link.stats().wrote(bytes);
        Ok(())
    }

    fn received(&mut self, read: io::Result<usize>) -> Result<(), String> {
        let bytes = read.map_err(|error| error.to_string())?;
        if bytes == 0 {
            return Err("closed by the peer".to_string());
        }
        self.link.stats().bytes_received.add(bytes as u64);
        self.heard = Instant::now();
        while let Some(frame) = self.reader.next().map_err(|error| error.to_string())? {
            self.link.stats().frames_received.add(1);
            self.handle_frame(frame)?;
        }
        Ok(())
    }

    fn handle_frame(&mut self, frame: Frame) -> Result<(), String> {
        let answer = match frame.kind {
            Kind::Answer => Ok(frame.payload),
            Kind::NoAnswer => Err(text(&frame.payload)),
            Kind::Alive => return Ok(()),
            Kind::Close => return Err(format!("closed by the peer: {}", text(&frame.payload))),
            Kind::Request => return Err("unexpected request from the peer".to_string()),
        };
        let owed = self.owed.checked_sub(1);
        self.owed = owed.ok_or("unexpected answer from the peer")?;
        self.link.answered(frame.id, answer);
        Ok(())
    }

    fn check_silence_at(&mut self, instant: Instant) {
        self.silence.as_mut().reset(instant);
    }

    /// Closes the connection if the peer was silent for too long.
    fn check_silence(&mut self) -> Result<(), String> {
        // If this process was paused, the peer's data is still in the kernel's buffer.
        if let Some(read) = self.reader.fill().now_or_never() {
            self.received(read)?;
        }
        let silence_max = self.limits.silence_max;
        let until = self.heard + silence_max;
        if self.owed > 0 && until <= Instant::now() {
            return Err(format!(
                "the peer was silent for {silence_max:?} (unanswered requests: {})",
                self.owed
            ));
        }
        self.check_silence_at(until);
        Ok(())
    }
}

fn text(payload: &Bytes) -> String {
    String::from_utf8_lossy(payload).replace(char::is_control, "\u{fffd}")
}
