//! The claim of a new node: its token works once, and only with the cluster that issued it.

use std::sync::Arc;

use acquaint_transport::{Admission, AdmissionClaim, ClaimError, ClusterId, NodeId, TcpTransport};
use futures::FutureExt;
use futures::future::BoxFuture;
use parking_lot::Mutex;
use tokio::io::{AsyncReadExt, AsyncWriteExt};
use tokio::net::TcpListener;

use crate::nodes::{CLUSTER, options, start_echo};
use crate::tls::Cluster;

const KEY: [u8; 32] = [7; 32];

/// A registry with a token for node 5.
#[derive(Default)]
struct Registry {
    used_by: Mutex<Option<Option<String>>>,
}

impl Admission for Registry {
    fn key(&self, node: NodeId) -> Option<[u8; 32]> {
        (node == NodeId(5) && self.used_by.lock().is_none()).then_some(KEY)
    }

    fn admit(
        &self,
        _: NodeId,
        key: [u8; 32],
        name: Option<String>,
    ) -> BoxFuture<'static, Result<(), String>> {
        assert_eq!(key, KEY);
        *self.used_by.lock() = Some(name);
        async { Ok(()) }.boxed()
    }
}

async fn member(tls: Option<&Cluster>) -> (Arc<TcpTransport>, Arc<Registry>) {
    let mut with_tls = options(1);
    with_tls.tls = tls.map(|cluster| cluster.node("one"));
    let member = start_echo(with_tls).await;
    let registry = Arc::new(Registry::default());
    member.admit_with(registry.clone());
    (member, registry)
}

fn claim() -> AdmissionClaim {
    AdmissionClaim { cluster: CLUSTER, node: NodeId(5), key: KEY }
}

#[tokio::test]
async fn a_token_works_once() {
    let cluster = Cluster::new("shop");
    for tls in [None, Some(&cluster)] {
        let (member, registry) = member(tls).await;
        let address = member.local_addr().to_string();
        let name = tls.map(|_| "five".to_string());
        let tls = tls.map(|cluster| cluster.node("five"));
        for wrong in [
            AdmissionClaim { key: [8; 32], ..claim() },
            AdmissionClaim { node: NodeId(6), ..claim() },
            AdmissionClaim { cluster: ClusterId([0; 16]), ..claim() },
        ] {
            let refused = wrong.present(&address, tls.as_ref()).await;
            assert!(matches!(refused, Err(ClaimError::Refused)), "{refused:?}");
        }
        assert_eq!(*registry.used_by.lock(), None);
        claim().present(&address, tls.as_ref()).await.unwrap();
        assert_eq!(*registry.used_by.lock(), Some(name), "it is bound to the certificate");
        let replayed = claim().present(&address, tls.as_ref()).await;
        assert!(matches!(replayed, Err(ClaimError::Refused)), "{replayed:?}");
        assert_eq!(member.callers_refused(), 4);
    }
}

/// A node that accepts every claim, and does not know the token.
#[tokio::test]
async fn a_new_node_recognizes_the_cluster() {
    let impostor = TcpListener::bind("127.0.0.1:0").await.unwrap();
    let address = impostor.local_addr().unwrap().to_string();
    tokio::spawn(async move {
        let (mut stream, _) = impostor.accept().await.unwrap();
        // Magic number, length, cluster, node, proof, checksum.
        stream.read_exact(&mut [0; 8 + 2 + 16 + 8 + 32 + 4]).await.unwrap();
        let proof = [0; 32];
        let crc = crc32fast::hash(&proof).to_be_bytes();
        let accepted = [b"acqadmit", &[0, 32][..], &proof, &crc].concat();
        stream.write_all(&accepted).await.unwrap();
    });
    let claimed = claim().present(&address, None).await;
    assert!(matches!(claimed, Err(ClaimError::OtherCluster)), "{claimed:?}");
}

#[tokio::test]
async fn tls_at_only_one_end_is_named() {
    let cluster = Cluster::new("shop");
    let ((encrypted, _), (plain, _)) = (member(Some(&cluster)).await, member(None).await);
    let claimed = claim().present(&encrypted.local_addr().to_string(), None).await;
    assert!(matches!(claimed, Err(ClaimError::NeedsTls)), "{claimed:?}");
    let tls = cluster.node("five");
    let claimed = claim().present(&plain.local_addr().to_string(), Some(&tls)).await;
    assert!(matches!(claimed, Err(ClaimError::NoTls)), "{claimed:?}");
}
