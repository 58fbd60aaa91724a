//! The handshake that opens a connection: identities, lane and protocol version.
//!
//! ```text
//! dialler ── hello: versions, cluster, own id, expected id, lane ──► acceptor
//! dialler ◄─ welcome: version, own id │ refusal: code and reason ─── acceptor
//! ```
//!
//! - Both messages are a magic number, the length of the body, the body and its CRC-32. The fields
//!   of a body never change. Later versions append fields, which earlier versions ignore, so any
//!   two versions understand each other's refusals.
//! - The peers use the highest common version. It covers the frames only; the encoding of payloads
//!   is versioned by their sender.
//! - [`admit`] decides about a caller from data alone.
//! - A new node sends a [`Claim`] instead of a hello.

use std::collections::BTreeSet;
use std::fmt;
use std::io;
use std::ops::RangeInclusive;

use bytes::{Buf, BufMut, TryGetError};
use tokio::io::{AsyncRead, AsyncReadExt, AsyncWrite, AsyncWriteExt};

use crate::cluster_id::ClusterId;
use crate::node_id::NodeId;
use crate::transport::Lane;
use crate::wire::claim::{CLAIM, Claim};

/// The protocol versions that this program supports.
pub(crate) const VERSIONS: RangeInclusive<u16> = 2..=2;

/// The longest text in a handshake, except for reasons.
pub(crate) const TEXT_BYTES_MAX: usize = 255;

/// The longest body of a handshake.
const BODY_BYTES_MAX: usize = 4 << 10;

const HELLO: [u8; 8] = *b"acqhello";
const REPLY: [u8; 8] = *b"acqreply";

/// The reason for a refused connection.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Hash)]
#[non_exhaustive]
pub enum RefusalCode {
    /// The nodes belong to different clusters.
    OtherCluster,
    /// The caller expected another node at this address.
    OtherNode,
    /// The caller has the same id as the node that it called.
    SameNode,
    /// The nodes have no protocol version in common.
    NoCommonVersion,
    /// The caller is not, or no longer, a member of the cluster.
    NotMember,
    /// The caller asked for an unknown lane.
    UnknownLane,
    /// The node has reached its limit of connections.
    Busy,
    /// The certificate of the caller belongs to another node.
    OtherCertificate,
    /// A reason that this version does not know.
    Other(u8),
}

impl RefusalCode {
    const KNOWN: [(u8, RefusalCode); 8] = [
        (1, RefusalCode::OtherCluster),
        (2, RefusalCode::OtherNode),
        (3, RefusalCode::SameNode),
        (4, RefusalCode::NoCommonVersion),
        (5, RefusalCode::NotMember),
        (6, RefusalCode::UnknownLane),
        (7, RefusalCode::Busy),
        (8, RefusalCode::OtherCertificate),
    ];

    fn from_number(number: u8) -> RefusalCode {
        let known = Self::KNOWN.iter().find(|(known, _)| *known == number);
        known.map_or(RefusalCode::Other(number), |(_, code)| *code)
    }

    fn number(self) -> u8 {
        if let RefusalCode::Other(number) = self {
            return number;
        }
        let known = Self::KNOWN.iter().find(|(_, code)| *code == self);
        // The table has every variant but `Other`, which a test checks.
        known.map_or(u8::MAX, |(number, _)| *number)
    }
}

/// A refusal with its reason as text.
#[derive(Clone, Debug, PartialEq, Eq)]
pub(crate) struct Refusal {
    pub(crate) code: RefusalCode,
    pub(crate) reason: String,
}

/// The first message of the dialler.
#[derive(Clone, Debug, PartialEq, Eq)]
pub(crate) struct Hello {
    pub(crate) versions: RangeInclusive<u16>,
    pub(crate) cluster: ClusterId,
    pub(crate) from: NodeId,
    pub(crate) to: NodeId,
    /// The number of the lane, see [`lane_code`].
    pub(crate) lane: u8,
    /// The largest answer that the dialler accepts.
    pub(crate) frame_bytes_max: u32,
    /// The longest time without a frame while an answer is outstanding.
    pub(crate) alive_ms: u32,
    pub(crate) program: String,
    pub(crate) advertise: String,
}

/// The reply to an admitted caller.
#[derive(Clone, Debug, PartialEq, Eq)]
pub(crate) struct Welcome {
    pub(crate) version: u16,
    pub(crate) node: NodeId,
    /// The largest request that the acceptor accepts.
    pub(crate) frame_bytes_max: u32,
    pub(crate) program: String,
}

/// The reply of the acceptor.
pub(crate) type Reply = Result<Welcome, Refusal>;

/// The number of a lane in the handshake. It never changes.
pub(crate) fn lane_code(lane: Lane) -> u8 {
    match lane {
        Lane::Control => 1,
        Lane::Log => 2,
        Lane::Forward => 3,
        Lane::Snapshot => 4,
    }
}

/// The reason for a failed handshake.
#[derive(Debug, thiserror::Error)]
pub(crate) enum HandshakeError {
    #[error("{0}")]
    Io(#[from] io::Error),
    #[error("the other end does not speak the peer protocol")]
    NotAPeer,
    #[error("damaged handshake")]
    Damaged,
}

impl From<TryGetError> for HandshakeError {
    fn from(_: TryGetError) -> Self {
        HandshakeError::Damaged
    }
}

/// The identity of this node.
pub(crate) struct LocalNode {
    pub(crate) versions: RangeInclusive<u16>,
    pub(crate) cluster: ClusterId,
    pub(crate) node: NodeId,
}

/// The nodes that may call.
#[derive(Clone, Debug, Default)]
pub(crate) struct AllowedNodes {
    /// If set, only these nodes are admitted.
    pub(crate) allowed: Option<BTreeSet<NodeId>>,
    /// These nodes are never admitted, even if they are in `allowed`.
    pub(crate) forgotten: BTreeSet<NodeId>,
}

impl AllowedNodes {
    pub(crate) fn admit(&self, node: NodeId) -> bool {
        let allowed = self.allowed.as_ref();
        !self.forgotten.contains(&node) && allowed.is_none_or(|allowed| allowed.contains(&node))
    }
}

/// Admits a caller with its lane and protocol version, or refuses it.
pub(crate) fn admit(
    hello: &Hello,
    me: &LocalNode,
    members: &AllowedNodes,
) -> Result<(Lane, u16), Refusal> {
    let refuse = |code, reason| Err(Refusal { code, reason });
    let Hello { from, to, .. } = hello;
    let node = me.node;
    if hello.cluster != me.cluster {
        // Without TLS the caller may be a stranger, who must not learn the cluster id.
        let reason = "the nodes belong to different clusters".to_owned();
        return refuse(RefusalCode::OtherCluster, reason);
    }
    if *to != node {
        let reason =
            format!("this is node {node}, not node {to}: the address is used by another node now");
        return refuse(RefusalCode::OtherNode, reason);
    }
    if *from == node {
        let reason = format!("both nodes have the id {from}: node ids must be unique");
        return refuse(RefusalCode::SameNode, reason);
    }
    if !members.admit(*from) {
        let reason = format!("node {from} is not a member of the cluster");
        return refuse(RefusalCode::NotMember, reason);
    }
    let Some(version) = highest_common(&hello.versions, &me.versions) else {
        let reason = format!(
            "no common protocol version: the caller supports {}, node {node} supports {}",
            Versions(&hello.versions),
            Versions(&me.versions)
        );
        return refuse(RefusalCode::NoCommonVersion, reason);
    };
    let mut lanes = Lane::ALL.into_iter();
    match lanes.find(|lane| lane_code(*lane) == hello.lane) {
        Some(lane) => Ok((lane, version)),
        None => refuse(RefusalCode::UnknownLane, format!("unknown lane {}", hello.lane)),
    }
}

fn highest_common(one: &RangeInclusive<u16>, other: &RangeInclusive<u16>) -> Option<u16> {
    let highest = *one.end().min(other.end());
    let lowest = *one.start().max(other.start());
    (lowest <= highest).then_some(highest)
}

struct Versions<'a>(&'a RangeInclusive<u16>);

impl fmt::Display for Versions<'_> {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        write!(f, "{} to {}", self.0.start(), self.0.end())
    }
}

pub(crate) async fn write_hello(
    stream: &mut (impl AsyncWrite + Unpin),
    hello: &Hello,
) -> Result<(), HandshakeError> {
    let mut body = Vec::new();
    body.put_u16(*hello.versions.start());
    body.put_u16(*hello.versions.end());
    body.put_slice(&hello.cluster.0);
    body.put_u64(hello.from.0);
    body.put_u64(hello.to.0);
    body.put_u8(hello.lane);
    body.put_u32(hello.frame_bytes_max);
    body.put_u32(hello.alive_ms);
    put_text(&mut body, &hello.program);
    put_text(&mut body, &hello.advertise);
    write(stream, HELLO, &body).await
}

/// The first message of a caller.
#[derive(Debug)]
pub(crate) enum Opening {
    /// A member opens a connection.
    Hello(Hello),
    /// A new node claims its admission.
    Claim(Claim),
}

pub(crate) async fn read_opening(
    stream: &mut (impl AsyncRead + Unpin),
) -> Result<Opening, HandshakeError> {
    match read_any(stream, &[HELLO, CLAIM]).await? {
        (HELLO, body) => parse_hello(&body).map(Opening::Hello),
        (_, body) => Claim::parse(&body).map(Opening::Claim),
    }
}

fn parse_hello(mut body: &[u8]) -> Result<Hello, HandshakeError> {
    let versions = body.try_get_u16()?..=body.try_get_u16()?;
    let mut cluster = [0; 16];
    body.try_copy_to_slice(&mut cluster)?;
    Ok(Hello {
        versions,
        cluster: ClusterId(cluster),
        from: NodeId(body.try_get_u64()?),
        to: NodeId(body.try_get_u64()?),
        lane: body.try_get_u8()?,
        frame_bytes_max: body.try_get_u32()?,
        alive_ms: body.try_get_u32()?,
        program: get_text(&mut body)?,
        advertise: get_text(&mut body)?,
    })
}

pub(crate) async fn write_reply(
    stream: &mut (impl AsyncWrite + Unpin),
    reply: &Reply,
) -> Result<(), HandshakeError> {
    let mut body = Vec::new();
    match reply {
        Ok(welcome) => {
            body.put_u8(0);
            body.put_u16(welcome.version);
            body.put_u64(welcome.node.0);
            body.put_u32(welcome.frame_bytes_max);
            put_text(&mut body, &welcome.program);
        }
        Err(refusal) => {
            body.put_u8(refusal.code.number());
            body.put_u16(u16::try_from(refusal.reason.len()).map_err(io::Error::other)?);
            body.put_slice(refusal.reason.as_bytes());
        }
    }
    write(stream, REPLY, &body).await
}

pub(crate) async fn read_reply(
    stream: &mut (impl AsyncRead + Unpin),
) -> Result<Reply, HandshakeError> {
    let body = read(stream, REPLY).await?;
    let mut body = &body[..];
    let code = body.try_get_u8()?;
    if code == 0 {
        return Ok(Ok(Welcome {
            version: body.try_get_u16()?,
            node: NodeId(body.try_get_u64()?),
            frame_bytes_max: body.try_get_u32()?,
            program: get_text(&mut body)?,
        }));
    }
    let bytes = body.try_get_u16()?;
    Ok(Err(Refusal {
        code: RefusalCode::from_number(code),
        reason: get_bytes(&mut body, bytes.into())?,
    }))
}

fn put_text(body: &mut Vec<u8>, text: &str) {
    // The options limit these texts. A longer text would be rejected as damaged by the other side.
    body.put_u8(text.len() as u8);
    body.put_slice(text.as_bytes());
}

fn get_text(body: &mut &[u8]) -> Result<String, HandshakeError> {
    let bytes = body.try_get_u8()?;
    get_bytes(body, bytes.into())
}

/// Reads a text from the peer. Control characters are replaced, because the text is logged.
fn get_bytes(body: &mut &[u8], bytes: usize) -> Result<String, HandshakeError> {
    let (text, rest) = body.split_at_checked(bytes).ok_or(HandshakeError::Damaged)?;
    *body = rest;
    let text = String::from_utf8_lossy(text);
    Ok(text.replace(char::is_control, "\u{fffd}"))
}

pub(super) async fn write(
    stream: &mut (impl AsyncWrite + Unpin),
    magic: [u8; 8],
    body: &[u8],
) -> Result<(), HandshakeError> {
    let mut message = Vec::with_capacity(body.len() + 14);
    message.put_slice(&magic);
    message.put_u16(u16::try_from(body.len()).map_err(io::Error::other)?);
    message.put_slice(body);
    message.put_u32(crc32fast::hash(body));
    stream.write_all(&message).await?;
    Ok(stream.flush().await?)
}

pub(super) async fn read(
    stream: &mut (impl AsyncRead + Unpin),
    magic: [u8; 8],
) -> Result<Vec<u8>, HandshakeError> {
    read_any(stream, &[magic]).await.map(|(_, body)| body)
}

/// Reads exactly one message with one of these magic numbers: the first frame may follow directly.
async fn read_any(
    stream: &mut (impl AsyncRead + Unpin),
    expected: &[[u8; 8]],
) -> Result<([u8; 8], Vec<u8>), HandshakeError> {
    let mut magic = [0; 8];
    stream.read_exact(&mut magic).await?;
    if !expected.contains(&magic) {
        return Err(HandshakeError::NotAPeer);
    }
    let length = usize::from(stream.read_u16().await?);
    if length > BODY_BYTES_MAX {
        return Err(HandshakeError::Damaged);
    }
    let mut body = vec![0; length + 4];
    stream.read_exact(&mut body).await?;
    let crc = body.split_off(length);
    if crc32fast::hash(&body) != (&crc[..]).get_u32() {
        return Err(HandshakeError::Damaged);
    }
    Ok((magic, body))
}

#[cfg(test)]
mod tests;
