//! Peers as contenders.

#![allow(clippy::unwrap_used)]

use std::collections::BTreeSet;
use std::time::Duration;

use acquaint_bench::{Ingest, Kind};
use acquaint_benches::harness::options::Options;
use acquaint_benches::peers::{PeerError, Postgres};
use acquaint_benches::servers::peers::{Write, if_installed, peer_messages, write_once};
use acquaint_testing::skip;

#[tokio::test]
async fn a_message_that_postgres_discards_is_an_error() {
    let postgres = match if_installed(Postgres::start(&std::env::temp_dir()).await).unwrap() {
        Ok(postgres) => postgres,
        Err(reason) => return skip("a_message_that_postgres_discards_is_an_error", &reason),
    };
    // A turn without time sends one batch.
    let usual = Options::from_environment().unwrap();
    let options = Options { warm_up: Duration::ZERO, time: Duration::ZERO, ..usual };
    for (run, write) in [(1, Write::Merge), (2, Write::Insert)] {
        let turn = async |kind| {
            write_once(&postgres, &options, write, kind, 10, 1, run).await?.without_errors()
        };
        turn(Kind::New).await.unwrap();
        let error = turn(Kind::Known(5)).await.unwrap_err();
        assert!(error.contains("1 x a duplicate message"), "{write:?}: {error}");
        turn(Kind::Omnichannel).await.unwrap();
    }
}

#[test]
fn no_identifier_joins_the_people_of_two_connections() {
    for kind in [Kind::New, Kind::Merge, Kind::Omnichannel] {
        let [first, second] = [0, 1].map(|connection| {
            let messages = peer_messages(&Ingest::new(kind, 1, 1, connection).batch(10_000));
            BTreeSet::from_iter(messages.into_iter().flat_map(|message| message.identifiers))
        });
        assert!(first.len() > 1_000, "{kind:?}");
        assert_eq!(first.intersection(&second).next(), None, "{kind:?}");
    }
}

#[test]
fn a_peer_that_is_not_installed_is_no_error() {
    let peer = if_installed::<()>(Err(PeerError::Missing { program: "etcd" }));
    assert!(matches!(peer, Ok(Err(reason)) if reason.starts_with("etcd is not installed")));
}
