//! The stream of a peer connection: socket options, and mutual TLS if it is configured.

use std::io;
use std::time::Duration;

use acquaint_tls::TlsStream;
use socket2::{SockRef, TcpKeepalive};
use tokio::net::TcpStream;
use tokio_util::either::Either;

use crate::options::TcpOptions;

/// The role of this node in a connection.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(crate) enum Side {
    /// This node dialled the peer and sends requests.
    Dialled,
    /// The peer dialled this node, which answers.
    Accepted,
}

/// The stream type for handshake and frames.
pub(crate) type Stream = Either<TcpStream, Box<TlsStream<TcpStream>>>;

/// A connection before the handshake.
pub(crate) struct Connected {
    pub(crate) stream: Stream,
    /// The name of the peer in its certificate. `None` without TLS.
    pub(crate) name: Option<String>,
    /// A secret of this connection, which binds proofs to it. Zeros without TLS.
    pub(crate) channel: [u8; 32],
}

/// Prepares a socket before the handshake. With TLS, the peer is then a node of the same cluster.
pub(crate) async fn secure(
    socket: TcpStream,
    side: Side,
    options: &TcpOptions,
) -> io::Result<Connected> {
    // Frames are already batched, so Nagle's algorithm would only add latency.
    socket.set_nodelay(true)?;
    // Keepalive detects a dead peer on an idle connection without waking this process.
    // TCP_USER_TIMEOUT would also close connections to peers that are only slow to read.
    let keepalive = TcpKeepalive::new()
        .with_time(options.silence_max.max(Duration::from_secs(1)))
        .with_interval(Duration::from_secs(5))
        .with_retries(3);
    SockRef::from(&socket).set_tcp_keepalive(&keepalive)?;
    let Some(tls) = &options.tls else {
        return Ok(Connected { stream: Either::Left(socket), name: None, channel: [0; 32] });
    };
    let secured = match side {
        Side::Dialled => tls.connect(socket).await?,
        Side::Accepted => tls.accept(socket).await?,
    };
    Ok(Connected {
        stream: Either::Right(Box::new(secured.stream)),
        name: Some(secured.node),
        channel: secured.channel,
    })
}
