//! Frames: the encoding of requests and answers on a connection.
//!
//! ```text
//!  0       4      5       8    16         20            24           28
//!  ├─ bytes ┼ kind ┼ 0 0 0 ┼ id ┼ within ms ┼ payload crc ┼ header crc ┼─ payload …
//! ```
//!
//! - Numbers are big endian, checksums are CRC-32. The header has its own checksum, so a damaged
//!   length is detected at once.
//! - A frame above the size limit is rejected by its header, before memory is allocated for it.
//! - Frames are packed for writing: small payloads are copied into one buffer, large ones are not
//!   copied, and one vectored write sends as many as the kernel accepts.
//! - The reader and the writer are cancel-safe, for use in `select!`.

use std::collections::VecDeque;
use std::io::{self, IoSlice};

use bytes::{Buf, BufMut, Bytes, BytesMut};
use tokio::io::{AsyncRead, AsyncReadExt, AsyncWrite, AsyncWriteExt};

/// The size of a header.
pub(crate) const HEADER_BYTES: usize = 28;

/// The size of a read, unless a large frame is being received.
const READ_BYTES: usize = 64 << 10;

/// The largest payload that is copied: into the write buffer when sent, and out of the read buffer
/// when received, so that a small payload does not keep a large buffer alive.
const COPIED_BYTES_MAX: usize = 16 << 10;

/// The type of a frame. Its number is sent.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(crate) enum Kind {
    /// A request. `within_ms` is the caller's timeout.
    Request = 1,
    /// The answer to the request with this id.
    Answer = 2,
    /// The request with this id gets no answer. The payload is the reason.
    NoAnswer = 3,
    /// A sign of life while requests are pending.
    Alive = 4,
    /// The sender closes the connection. The payload is the reason.
    Close = 5,
}

impl Kind {
    fn from_code(code: u8) -> Option<Kind> {
        [Kind::Request, Kind::Answer, Kind::NoAnswer, Kind::Alive, Kind::Close]
            .into_iter()
            .find(|kind| *kind as u8 == code)
    }
}

/// One message on a connection.
#[derive(Clone, Debug, PartialEq, Eq)]
pub(crate) struct Frame {
    pub(crate) kind: Kind,
    /// The id of the request, or zero.
    pub(crate) id: u64,
    /// The caller's timeout, or zero for frames other than requests.
    pub(crate) within_ms: u32,
    pub(crate) payload: Bytes,
}

impl Frame {
    /// A frame that expects no answer.
    pub(crate) fn new(kind: Kind, id: u64, payload: Bytes) -> Frame {
        Frame { kind, id, within_ms: 0, payload }
    }
}

/// A protocol error. The connection ends, because the start of the next frame is unknown.
#[derive(Clone, Debug, PartialEq, Eq, thiserror::Error)]
pub(crate) enum FrameError {
    #[error("damaged frame header")]
    Header,
    #[error("damaged frame payload")]
    Payload,
    #[error("unknown frame kind {0}")]
    Kind(u8),
    #[error("frame of {bytes} bytes exceeds the limit of {bytes_max}")]
    TooLarge { bytes: u32, bytes_max: u32 },
}

struct Header {
    kind: Kind,
    id: u64,
    within_ms: u32,
    bytes: usize,
    payload_crc: u32,
}

impl Header {
    fn decode(header: &[u8], bytes_max: u32) -> Result<Header, FrameError> {
        let (mut fields, mut crc) = header.split_at(HEADER_BYTES - 4);
        if crc32fast::hash(fields) != crc.get_u32() {
            return Err(FrameError::Header);
        }
        let bytes = fields.get_u32();
        let code = fields.get_u8();
        fields.advance(3);
        if bytes > bytes_max {
            return Err(FrameError::TooLarge { bytes, bytes_max });
        }
        Ok(Header {
            kind: Kind::from_code(code).ok_or(FrameError::Kind(code))?,
            id: fields.get_u64(),
            within_ms: fields.get_u32(),
            bytes: bytes as usize,
            payload_crc: fields.get_u32(),
        })
    }

    fn frame(&self, payload: Bytes) -> Result<Frame, FrameError> {
        if crc32fast::hash(&payload) != self.payload_crc {
            return Err(FrameError::Payload);
        }
        Ok(Frame { kind: self.kind, id: self.id, within_ms: self.within_ms, payload })
    }
}

/// Splits the received bytes into frames.
pub(crate) struct FrameReader<R> {
    from: R,
    frame_bytes_max: u32,
    buffer: BytesMut,
    /// A large frame that is being received into its own buffer.
    large: Option<(Header, BytesMut)>,
}

impl<R: AsyncRead + Unpin> FrameReader<R> {
    pub(crate) fn new(from: R, frame_bytes_max: u32) -> Self {
        FrameReader { from, frame_bytes_max, buffer: BytesMut::new(), large: None }
    }

    /// Waits for more bytes and reads them. Returns zero at the end of the stream. Call it when
    /// [`next`](Self::next) returns `None`.
    pub(crate) async fn fill(&mut self) -> io::Result<usize> {
        if let Some((header, payload)) = &mut self.large {
            let missing = header.bytes - payload.len();
            return self.from.read_buf(&mut payload.limit(missing)).await;
        }
        self.buffer.reserve(READ_BYTES.saturating_sub(self.buffer.len()));
        self.from.read_buf(&mut self.buffer).await
    }

    /// The next complete frame.
    pub(crate) fn next(&mut self) -> Result<Option<Frame>, FrameError> {
        if self.large.is_none() {
            let Some(start) = self.buffer.get(..HEADER_BYTES) else {
                return Ok(None);
            };
            let header = Header::decode(start, self.frame_bytes_max)?;
            if header.bytes <= COPIED_BYTES_MAX {
                let end = HEADER_BYTES + header.bytes;
                let Some(payload) = self.buffer.get(HEADER_BYTES..end) else {
                    return Ok(None);
                };
                let frame = header.frame(Bytes::copy_from_slice(payload))?;
                self.buffer.advance(end);
                return Ok(Some(frame));
            }
            self.begin_large(header);
        }
        match self.large.take() {
            Some((header, payload)) if payload.len() == header.bytes => {
                header.frame(payload.freeze()).map(Some)
            }
            unfinished => {
                self.large = unfinished;
                Ok(None)
            }
        }
    }

    fn begin_large(&mut self, header: Header) {
        self.buffer.advance(HEADER_BYTES);
        let mut payload = BytesMut::with_capacity(header.bytes);
        let here = self.buffer.len().min(header.bytes);
        payload.extend_from_slice(&self.buffer[..here]);
        self.buffer.advance(here);
        self.large = Some((header, payload));
    }

    /// Whether an incomplete frame is in the buffer.
    pub(crate) fn is_within_a_frame(&self) -> bool {
        self.large.is_some() || !self.buffer.is_empty()
    }
}

/// Packs frames, and writes as many at once as the kernel accepts.
pub(crate) struct FrameWriter<W> {
    to: W,
    packed: Packed,
    unflushed: bool,
}

impl<W: AsyncWrite + Unpin> FrameWriter<W> {
    pub(crate) fn new(to: W) -> Self {
        FrameWriter { to, packed: Packed::default(), unflushed: false }
    }

    /// Queues a frame. The caller has checked the size of the payload.
    pub(crate) fn push(&mut self, frame: Frame) {
        self.packed.push(frame);
        self.unflushed = true;
    }

    /// The bytes to be written.
    pub(crate) fn bytes(&self) -> usize {
        self.packed.remaining()
    }

    /// Whether everything is written and flushed.
    pub(crate) fn is_empty(&self) -> bool {
        !self.unflushed
    }

    /// Writes some of the queued bytes and returns their number. Call it only while not
    /// [empty](Self::is_empty).
    pub(crate) async fn write_some(&mut self) -> io::Result<usize> {
        if self.packed.has_remaining() {
            let bytes = self.to.write_buf(&mut self.packed).await?;
            if bytes == 0 {
                return Err(io::ErrorKind::WriteZero.into());
            }
            return Ok(bytes);
        }
        self.to.flush().await?;
        self.unflushed = false;
        Ok(0)
    }
}

/// Queued frames as buffers for one vectored write.
#[derive(Default)]
struct Packed {
    pieces: VecDeque<Bytes>,
    /// The buffer for headers and small payloads, after `pieces`.
    tail: BytesMut,
    bytes: usize,
}

impl Packed {
    fn push(&mut self, frame: Frame) {
        let header_at = self.tail.len();
        let payload = frame.payload;
        // The size limit is a `u32`, so the length fits.
        self.tail.put_u32(payload.len() as u32);
        self.tail.put_u8(frame.kind as u8);
        self.tail.put_bytes(0, 3);
        self.tail.put_u64(frame.id);
        self.tail.put_u32(frame.within_ms);
        self.tail.put_u32(crc32fast::hash(&payload));
        let header_crc = crc32fast::hash(&self.tail[header_at..]);
        self.tail.put_u32(header_crc);
        self.bytes += HEADER_BYTES + payload.len();
        if payload.len() <= COPIED_BYTES_MAX {
            self.tail.extend_from_slice(&payload);
        } else {
            self.pieces.push_back(self.tail.split().freeze());
            self.pieces.push_back(payload);
        }
    }
}

impl Buf for Packed {
    fn remaining(&self) -> usize {
        self.bytes
    }

    fn chunk(&self) -> &[u8] {
        self.pieces.front().map_or(&self.tail[..], |piece| piece)
    }

    fn chunks_vectored<'a>(&'a self, slices: &mut [IoSlice<'a>]) -> usize {
        let tail = Some(&self.tail[..]).filter(|tail| !tail.is_empty());
        let pieces = self.pieces.iter().map(|piece| &piece[..]).chain(tail);
        let filled = slices.iter_mut().zip(pieces);
        filled.map(|(slice, piece)| *slice = IoSlice::new(piece)).count()
    }

    fn advance(&mut self, mut count: usize) {
        self.bytes -= count;
        while let Some(piece) = self.pieces.front_mut() {
            if count < piece.len() {
                return piece.advance(count);
            }
            count -= piece.len();
            self.pieces.pop_front();
        }
        self.tail.advance(count);
    }
}

/// The error text for a payload that exceeds the frame limit.
pub(crate) fn too_large(what: &str, bytes: usize, bytes_max: u32) -> String {
    format!("{what} of {bytes} bytes exceeds the limit of {bytes_max}")
}

#[cfg(test)]
mod tests;
