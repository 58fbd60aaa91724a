//! Nodes with certificates. Everyone who is not a node of the cluster is refused, and learns
//! nothing but the certificate.

use std::net::SocketAddr;
use std::sync::Arc;
use std::time::{Duration, SystemTime};

use acquaint_testing::write_certificate;
use acquaint_tls::{Authority, Issued, PeerTls, TlsFiles, Validity};
use acquaint_transport::{CallError, Lane, NodeId, TcpTransport, Transport};
use bytes::Bytes;
use tempfile::TempDir;
use tokio::io::{AsyncReadExt, AsyncWriteExt};
use tokio::net::TcpStream;

use crate::nodes::{PATIENCE, ask_until_answered, introduce, options, start_echo, until};

/// The authority of a cluster, and a directory for certificates.
pub(crate) struct Cluster {
    authority: Issued,
    directory: TempDir,
}

impl Cluster {
    pub(crate) fn new(name: &str) -> Cluster {
        let authority = Authority::create(name, Validity::days(1)).unwrap();
        Cluster { authority, directory: tempfile::tempdir().unwrap() }
    }

    fn open(&self) -> Authority {
        Authority::open(&self.authority.certificate, &self.authority.key).unwrap()
    }

    fn issue(&self, name: &str, validity: Validity) -> Issued {
        self.open().issue_node(name, &["127.0.0.1".to_string()], validity).unwrap()
    }

    /// The files of a node that accepts the authority of `accepted`.
    fn write(&self, name: &str, issued: &Issued, accepted: &Issued) -> TlsFiles {
        write_certificate(self.directory.path(), name, issued, accepted)
    }

    /// The certificate of a node of this cluster.
    pub(crate) fn node(&self, name: &str) -> PeerTls {
        let issued = self.issue(name, Validity::days(1));
        PeerTls::open(&self.write(name, &issued, &self.authority)).unwrap()
    }
}

async fn start(node: u64, tls: PeerTls) -> Arc<TcpTransport> {
    let mut with_tls = options(node);
    with_tls.tls = Some(tls);
    start_echo(with_tls).await
}

#[tokio::test]
async fn nodes_of_a_cluster_exchange_requests() {
    let cluster = Cluster::new("shop");
    let asked = start(2, cluster.node("two")).await;
    let asks = start(1, cluster.node("one")).await;
    introduce(&asks, 2, asked.local_addr());
    for lane in Lane::ALL {
        for bytes in [0, 1, 100_000, 5 << 20] {
            let request = Bytes::from(vec![bytes as u8; bytes]);
            let answer = asks.call(NodeId(2), lane, request.clone(), PATIENCE).await.unwrap();
            assert!(answer == request, "{bytes} bytes on {lane}");
        }
    }
    assert_eq!(asked.callers_refused(), 0);
}

/// The stranger knows the authority of the cluster, which is public, and accepts its nodes.
async fn check_refused(stranger: PeerTls, asked: &TcpTransport, why: &str) {
    let refused = asked.callers_refused();
    let stranger = start(1, stranger).await;
    introduce(&stranger, asked_id(), asked.local_addr());
    let call = stranger.call(NodeId(asked_id()), Lane::Control, Bytes::new(), PATIENCE).await;
    assert!(matches!(call, Err(CallError::Unreachable { .. })), "{why}: {call:?}");
    until(why, || asked.callers_refused() > refused).await;
    assert!(asked.peers().is_empty(), "{why}");
    stranger.shutdown().await;
}

fn asked_id() -> u64 {
    2
}

#[tokio::test]
async fn strangers_are_refused() {
    let (cluster, other) = (Cluster::new("shop"), Cluster::new("bank"));
    // The node accepts both authorities, so that the name of the cluster alone decides.
    let both = [&cluster.authority.certificate[..], &other.authority.certificate].concat();
    let both = Issued { certificate: both, key: String::new() };
    let files = cluster.write("two", &cluster.issue("two", Validity::days(1)), &both);
    let asked = start(2, PeerTls::open(&files).unwrap()).await;
    let open = |issued: &Issued| {
        PeerTls::open(&cluster.write("stranger", issued, &cluster.authority)).unwrap()
    };

    let impostor = Cluster::new("shop");
    let wrong_authority = impostor.issue("one", Validity::days(1));
    check_refused(open(&wrong_authority), &asked, "another authority of the same name").await;

    let yesterday = SystemTime::now() - Duration::from_secs(86_400);
    let from = yesterday - Duration::from_secs(86_400);
    let expired = cluster.issue("one", Validity { from, until: yesterday });
    check_refused(open(&expired), &asked, "an expired certificate").await;

    let other_cluster = other.issue("one", Validity::days(1));
    check_refused(open(&other_cluster), &asked, "another cluster").await;

    asked.set_names([(NodeId(1), "one".to_string())].into());
    let other_node = cluster.issue("three", Validity::days(1));
    check_refused(open(&other_node), &asked, "another node of the cluster").await;

    let member = start(1, open(&cluster.issue("one", Validity::days(1)))).await;
    introduce(&member, 2, asked.local_addr());
    ask_until_answered(&member, 2, Lane::Control).await;
}

#[tokio::test]
async fn a_certificate_for_clients_names_no_node() {
    let cluster = Cluster::new("shop");
    let client = cluster.open().issue_client("ada", Validity::days(1)).unwrap();
    let opened = PeerTls::open(&cluster.write("ada", &client, &cluster.authority));
    assert!(opened.unwrap_err().to_string().contains("names no node"));
}

#[tokio::test]
async fn a_node_at_the_address_of_another_is_not_taken_for_it() {
    let cluster = Cluster::new("shop");
    let other = start(2, cluster.node("three")).await;
    let asks = start(1, cluster.node("one")).await;
    asks.set_names([(NodeId(2), "two".to_string())].into());
    introduce(&asks, 2, other.local_addr());
    let call = asks.call(NodeId(2), Lane::Control, Bytes::new(), PATIENCE);
    let reason = crate::nodes::unreachable(call.await.unwrap_err());
    assert!(reason.contains("node 2 has the certificate `two`, not `three`"), "{reason}");
}

/// Everything that a node sends to a caller without TLS.
async fn answer_to(request: &[u8], address: SocketAddr) -> Vec<u8> {
    let mut stream = TcpStream::connect(address).await.unwrap();
    stream.write_all(request).await.unwrap();
    stream.shutdown().await.unwrap();
    let mut answer = Vec::new();
    // The node may also reset the connection.
    let _ = tokio::time::timeout(PATIENCE, stream.read_to_end(&mut answer)).await.unwrap();
    answer
}

#[tokio::test]
async fn the_hello_of_a_stranger_learns_nothing() {
    let cluster = Cluster::new("shop");
    let asked = start(2, cluster.node("two")).await;
    let hello = crate::wire::Hello::new(1, 2).bytes();
    for request in [&hello[..], b"GET / HTTP/1.1\r\nhost: x\r\n\r\n", b""] {
        let answer = answer_to(request, asked.local_addr()).await;
        // At most a TLS alert: type 21, two bytes of version, two of length, two of content.
        assert!(answer.len() <= 7 && answer.first().is_none_or(|kind| *kind == 21), "{answer:?}");
    }
}
