//! The client of Redis.

use acquaint_benches::peers::redis::{Parsed, parse};
use acquaint_benches::peers::{PeerError, Redis};
use acquaint_testing::skip;

#[tokio::test]
async fn redis_gets_what_was_set() {
    let redis = match Redis::start(&std::env::temp_dir()).await {
        Err(error @ PeerError::Missing { .. }) => {
            return skip("redis_gets_what_was_set", &error.to_string());
        }
        started => started.expect("the server starts"),
    };
    let mut session = redis.session().await.expect("it accepts connections");
    // The reply is longer than one read of the socket.
    let value = vec![b'\n'; 1 << 20];
    session.set(b"key", &value).await.expect("it is stored");
    let found = session.get(b"key").await.expect("it answers");
    assert_eq!(found, Some(value.as_slice()));
    let missing = session.get(b"other").await.expect("it answers");
    assert_eq!(missing, None);
}

#[test]
fn replies_are_parsed_as_they_arrive() {
    let reply = b"$5\r\nhello\r\n";
    for end in 0..reply.len() {
        assert_eq!(parse(&reply[..end]), Parsed::Incomplete, "{end} bytes");
    }
    assert_eq!(parse(reply), Parsed::Value { from: 4, to: 9 });
    assert_eq!(parse(b"$-1\r\n"), Parsed::Null);
    assert_eq!(parse(b"+OK\r\n"), Parsed::Value { from: 1, to: 3 });
    let refused = Parsed::Refused("ERR no".to_owned());
    assert_eq!(parse(b"-ERR no\r\n"), refused);
}
