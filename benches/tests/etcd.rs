//! The client of etcd.

use acquaint_benches::peers::etcd::{MEMBERS, put_request};
use acquaint_benches::peers::{Etcd, PeerError};
use acquaint_testing::skip;

#[tokio::test]
async fn etcd_takes_puts_and_refusals_are_seen() {
    let etcd = match Etcd::start(&std::env::temp_dir()).await {
        Err(error @ PeerError::Missing { .. }) => {
            return skip("etcd_takes_puts_and_refusals_are_seen", &error.to_string());
        }
        started => started.expect("the members start"),
    };
    for _ in 0..MEMBERS {
        let mut session = etcd.session().await.expect("a member accepts connections");
        let put = session.put(b"key", &[7; 300]).await;
        put.expect("the value is stored");
        let refused = session.put(b"", b"a key must not be empty").await;
        let refused = refused.expect_err("the key is empty").to_string();
        assert!(refused.contains("grpc-status 3"), "{refused}");
    }
}

#[test]
fn a_put_is_two_fields_behind_a_prefix() {
    let bytes = put_request(b"k", b"vv");
    assert_eq!(&bytes[..], b"\0\0\0\0\x07\x0a\x01k\x12\x02vv");
}

#[test]
fn lengths_from_128_take_two_bytes() {
    let bytes = put_request(b"", &[7; 300]);
    assert_eq!(&bytes[..10], b"\0\0\0\x01\x31\x0a\0\x12\xac\x02");
}
