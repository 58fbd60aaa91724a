//! Connecting and reconnecting one lane to one peer, for as long as the peer is in the address
//! book.
//!
//! - Requests made during the first attempt wait for its result. Later, requests fail at once while
//!   there is no connection, and attempts continue in the background with growing pauses.
//! - A call from the peer shows that it is reachable: the next attempt is made at once.
//! - Repeated failures with the same reason are logged once.

use std::sync::Arc;
use std::time::Duration;

use backon::{BackoffBuilder, ExponentialBackoff, ExponentialBuilder};
use tokio::net::TcpStream;
use tokio::time::{Instant, timeout};
use tracing::{info, warn};

use crate::options::TcpOptions;
use crate::outgoing::connection::{Limits, OutgoingConnection};
use crate::outgoing::link::{Link, Outage};
use crate::peer_names::PeerNames;
use crate::wire::handshake::{
    HandshakeError, Hello, Refusal, VERSIONS, Welcome, lane_code, read_reply, write_hello,
};
use crate::wire::stream::{self, Connected, Side, Stream};

/// The reason for a failed attempt to connect.
#[derive(Debug, thiserror::Error)]
enum DialError {
    #[error("{0}")]
    Handshake(#[from] HandshakeError),
    #[error("another node uses the address: {0}")]
    OtherNode(String),
    #[error("refused by the peer: {}", .0.reason)]
    Refused(Refusal),
    #[error("no handshake within {0:?}")]
    TimedOut(Duration),
}

/// Connects, and reconnects after every failure, until the link is cancelled.
pub(crate) async fn keep_connected(link: Arc<Link>, options: Arc<TcpOptions>, names: PeerNames) {
    let reason = tokio::select! {
        reason = link.stop.stopped() => reason,
        never = dial_repeatedly(&link, &options, &names) => match never {},
    };
    link.close(reason);
}

async fn dial_repeatedly(
    link: &Link,
    options: &TcpOptions,
    names: &PeerNames,
) -> std::convert::Infallible {
    let mut pauses = redial_pauses(options);
    loop {
        match dial(link, options, names).await {
            Ok((stream, welcome)) => {
                let begun = Instant::now();
                run_connection(link, options, stream, welcome).await;
                // A connection that ends right after its start counts as a failed attempt.
                if begun.elapsed() >= options.redial_wait_max {
                    pauses = redial_pauses(options);
                }
            }
            Err(error) => failed(link, error),
        }
        tokio::select! {
            () = tokio::time::sleep(pauses.next().unwrap_or(options.redial_wait_max)) => {}
            () = link.reachable.notified() => {}
        }
    }
}

/// The pauses between attempts. They double up to `redial_wait_max`, with jitter so that nodes do
/// not reconnect all at once.
fn redial_pauses(options: &TcpOptions) -> ExponentialBackoff {
    // The jitter adds up to the pause itself, so half of it is the base.
    ExponentialBuilder::default()
        .with_min_delay(options.redial_wait_min / 2)
        .with_max_delay(options.redial_wait_max / 2)
        .without_max_times()
        .with_jitter()
        .build()
}

async fn dial(
    link: &Link,
    options: &TcpOptions,
    names: &PeerNames,
) -> Result<(Stream, Welcome), DialError> {
    let outcome = timeout(options.dial_timeout, handshake(link, options, names)).await;
    outcome.unwrap_or(Err(DialError::TimedOut(options.dial_timeout)))
}

async fn handshake(
    link: &Link,
    options: &TcpOptions,
    names: &PeerNames,
) -> Result<(Stream, Welcome), DialError> {
    let socket = TcpStream::connect(&link.address).await.map_err(HandshakeError::Io)?;
    let connected = stream::secure(socket, Side::Dialled, options).await;
    let Connected { mut stream, name, .. } = connected.map_err(HandshakeError::Io)?;
    names.check(link.to, name.as_deref()).map_err(DialError::OtherNode)?;
    let alive_ms = options.alive_interval().as_millis();
    let hello = Hello {
        versions: VERSIONS,
        cluster: options.cluster,
        from: options.node,
        to: link.to,
        lane: lane_code(link.lane),
        frame_bytes_max: options.frame_bytes_max,
        alive_ms: u32::try_from(alive_ms).unwrap_or(u32::MAX),
        program: options.program.clone(),
        advertise: options.advertise.clone(),
    };
    write_hello(&mut stream, &hello).await?;
    match read_reply(&mut stream).await? {
        Ok(welcome) if welcome.node == link.to && VERSIONS.contains(&welcome.version) => {
            Ok((stream, welcome))
        }
        Ok(_) => Err(HandshakeError::NotAPeer.into()),
        Err(refusal) => Err(DialError::Refused(refusal)),
    }
}

async fn run_connection(link: &Link, options: &TcpOptions, stream: Stream, welcome: Welcome) {
    let (peer, lane, address) = (link.to.0, link.lane, &link.address);
    let Welcome { frame_bytes_max, program, .. } = welcome;
    info!(peer, %lane, address, program, "connected to peer");
    link.stats().connects.add(1);
    link.connected(program);
    let limits = Limits {
        request_bytes_max: frame_bytes_max.min(options.frame_bytes_max),
        answer_bytes_max: options.frame_bytes_max,
        silence_max: options.silence_max,
    };
    let reason = OutgoingConnection::new(link, stream, limits).run().await;
    warn!(peer, %lane, address, reason, "connection to a peer closed");
    link.down(Outage { reason, refusal: None, since: Instant::now() });
}

fn failed(link: &Link, error: DialError) {
    let (peer, lane, address) = (link.to.0, link.lane, &link.address);
    link.stats().dials_failed.add(1);
    let refusal = match &error {
        DialError::Refused(refusal) => {
            link.stats().dials_refused.add(1);
            Some(refusal.code)
        }
        _ => None,
    };
    let reason = error.to_string();
    let news = link.down(Outage { reason: reason.clone(), refusal, since: Instant::now() });
    if news {
        warn!(peer, %lane, address, reason, "cannot reach peer");
    }
}
