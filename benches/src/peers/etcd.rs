//! etcd with three members. Each write is on the disks of a majority before it is acknowledged.
//!
//! - Members run with etcd's defaults, which are durable: fdatasync of the log before a response.
//! - Puts use gRPC, like etcd's own clients. The JSON gateway would be slower.
//! - The client is a hand-written unary call over `h2`, which the workspace already links, with a
//!   message of two fields. `etcd-client` would add about twenty packages and need `protoc`;
//!   `tonic` alone would add six and still need the messages.
//! - Sessions connect to the members in turn, so two of three write through a follower, like
//!   clients behind a load balancer.

use std::net::SocketAddr;
use std::path::Path;
use std::process::Command;
use std::sync::atomic::{AtomicUsize, Ordering};

use bytes::{BufMut, Bytes, BytesMut};
use h2::RecvStream;
use h2::client::SendRequest;
use http::{HeaderMap, Request};
use rustix::process::Signal;
use tempfile::TempDir;
use tokio::net::TcpStream;
use tokio::task::JoinHandle;

use super::PeerError;
use super::process::{Process, find_program, free_addresses, version_of};

const PEER: &str = "etcd";
pub const MEMBERS: usize = 3;
const PUT_PATH: &str = "/etcdserverpb.KV/Put";
/// A compression flag and the length of the message.
const GRPC_PREFIX_BYTES: usize = 5;

/// A cluster of three members on this machine.
#[derive(Debug)]
pub struct Etcd {
    /// The client addresses of the members.
    pub addresses: [SocketAddr; MEMBERS],
    /// The version that the program prints.
    pub version: String,
    next: AtomicUsize,
    _processes: Vec<Process>,
    _directory: TempDir,
}

impl Etcd {
    /// The settings that affect the speed, for reports. Everything else is etcd's default.
    pub const SETTINGS: &[(&str, &str)] = &[
        ("members", "3 on this machine, one disk"),
        ("fsync", "on (default)"),
        ("heartbeat-interval, election-timeout", "100 ms, 1000 ms (defaults)"),
        ("log-level", "warn"),
    ];

    /// Starts three members with their files in a new directory below `base`.
    ///
    /// # Errors
    /// etcd is not installed, or the members do not form a cluster.
    pub async fn start(base: &Path) -> Result<Self, PeerError> {
        let failed = PeerError::failed(PEER, "start");
        let program = find_program("etcd", &[])?;
        let version = version_of(PEER, program.as_os_str())?;
        let directory = TempDir::with_prefix_in("peer-etcd-", base).map_err(&failed)?;
        let ports: [SocketAddr; 2 * MEMBERS] = free_addresses().map_err(&failed)?;
        let [clients @ .., _, _, _] = ports;
        let [_, _, _, peers @ ..] = ports;
        let member = |(index, peer): (usize, &SocketAddr)| format!("m{index}=http://{peer}");
        let cluster: Vec<String> = peers.iter().enumerate().map(member).collect();
        let cluster = cluster.join(",");
        let mut processes = Vec::new();
        for (index, (client, peer)) in clients.iter().zip(&peers).enumerate() {
            let name = format!("m{index}");
            let (client, peer) = (format!("http://{client}"), format!("http://{peer}"));
            let mut command = Command::new(&program);
            command
                .args(["--name", &name, "--logger", "zap", "--log-level", "warn"])
                .arg("--data-dir")
                .arg(directory.path().join(&name))
                .args(["--listen-client-urls", &client])
                .args(["--advertise-client-urls", &client])
                .args(["--listen-peer-urls", &peer])
                .args(["--initial-advertise-peer-urls", &peer])
                .args(["--initial-cluster", &cluster])
                .args(["--initial-cluster-state", "new"]);
            let log = directory.path().join(format!("{name}.log"));
            processes.push(Process::start(PEER, command, log, Signal::TERM)?);
        }
        for (process, address) in processes.iter_mut().zip(clients) {
            // A successful put means that this member knows a leader.
            let attempt = || async move {
                let mut session = EtcdSession::connect(address).await?;
                session.put(b"ready", b"").await
            };
            process.ready(attempt).await?;
        }
        Ok(Self {
            addresses: clients,
            version,
            next: AtomicUsize::new(0),
            _processes: processes,
            _directory: directory,
        })
    }

    /// A new connection, to the members in turn.
    ///
    /// # Errors
    /// The member refuses the connection.
    pub async fn session(&self) -> Result<EtcdSession, PeerError> {
        let next = self.next.fetch_add(1, Ordering::Relaxed);
        EtcdSession::connect(self.addresses[next % MEMBERS]).await
    }
}

/// An HTTP/2 connection to one member, with one put at a time.
#[derive(Debug)]
pub struct EtcdSession {
    requests: SendRequest<Bytes>,
    url: String,
    connection: JoinHandle<()>,
}

impl EtcdSession {
    async fn connect(address: SocketAddr) -> Result<Self, PeerError> {
        let failed = PeerError::failed(PEER, "connect");
        let stream = TcpStream::connect(address).await.map_err(&failed)?;
        stream.set_nodelay(true).map_err(&failed)?;
        let (requests, connection) =
            h2::client::handshake(stream).await.map_err(PeerError::failed(PEER, "connect"))?;
        let connection = tokio::spawn(async move {
            // Open requests report the same error.
            let _ = connection.await;
        });
        Ok(Self { requests, url: format!("http://{address}{PUT_PATH}"), connection })
    }

    /// Stores a value. It is on a majority of the members when this returns.
    ///
    /// # Errors
    /// The cluster refuses, or the connection broke.
    pub async fn put(&mut self, key: &[u8], value: &[u8]) -> Result<(), PeerError> {
        let request = Request::post(&self.url)
            .header("content-type", "application/grpc")
            .header("te", "trailers")
            .body(())
            .map_err(PeerError::failed(PEER, "put"))?;
        let failed = PeerError::failed(PEER, "put");
        let mut requests = self.requests.clone().ready().await.map_err(&failed)?;
        let (response, mut body) = requests.send_request(request, false).map_err(&failed)?;
        body.send_data(put_request(key, value), true).map_err(&failed)?;
        let response = response.await.map_err(&failed)?;
        let status = response.status();
        if !status.is_success() {
            return Err(PeerError::failed(PEER, "put")(status));
        }
        // A call that fails immediately has its status in the first headers.
        let early = response.headers().clone();
        let mut body = response.into_body();
        drain(&mut body).await.map_err(&failed)?;
        let trailers = body.trailers().await.map_err(&failed)?;
        check_status(&trailers.unwrap_or(early))
    }
}

impl Drop for EtcdSession {
    fn drop(&mut self) {
        self.connection.abort();
    }
}

async fn drain(body: &mut RecvStream) -> Result<(), h2::Error> {
    while let Some(data) = body.data().await {
        body.flow_control().release_capacity(data?.len())?;
    }
    Ok(())
}

fn check_status(trailers: &HeaderMap) -> Result<(), PeerError> {
    let text = |name| trailers.get(name).and_then(|value| value.to_str().ok());
    match text("grpc-status") {
        Some("0") => Ok(()),
        status => Err(PeerError::failed(PEER, "put")(format!(
            "grpc-status {}: {}",
            status.unwrap_or("missing"),
            text("grpc-message").unwrap_or_default()
        ))),
    }
}

/// `PutRequest { key = 1, value = 2 }` with gRPC's prefix.
pub fn put_request(key: &[u8], value: &[u8]) -> Bytes {
    let mut bytes = BytesMut::with_capacity(GRPC_PREFIX_BYTES + key.len() + value.len() + 16);
    bytes.put_bytes(0, GRPC_PREFIX_BYTES);
    put_field(&mut bytes, 1, key);
    put_field(&mut bytes, 2, value);
    let length = u32::try_from(bytes.len() - GRPC_PREFIX_BYTES).unwrap_or(u32::MAX);
    bytes[1..GRPC_PREFIX_BYTES].copy_from_slice(&length.to_be_bytes());
    bytes.freeze()
}

/// A length-delimited field of a protocol buffer.
fn put_field(bytes: &mut BytesMut, number: u8, content: &[u8]) {
    const LENGTH_DELIMITED: u8 = 2;
    bytes.put_u8(number << 3 | LENGTH_DELIMITED);
    let mut rest = content.len();
    while rest >= 0x80 {
        bytes.put_u8((rest & 0x7f) as u8 | 0x80);
        rest >>= 7;
    }
    bytes.put_u8(rest as u8);
    bytes.put_slice(content);
}
