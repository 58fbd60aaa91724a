//! Positions and cursors name the data that they refer to, and are refused at once by any other.

use acquaint_api::changes::{ChangeCursor, ChangesQuery};
use acquaint_api::{ErrorCode, Position, TokenOrigin};
use acquaint_replica::ReadGuarantee;

use super::support::{caller, ingest, open, track};

#[tokio::test(flavor = "multi_thread")]
async fn a_position_of_other_data_is_refused_at_once() {
    let directories = [tempfile::tempdir().unwrap(), tempfile::tempdir().unwrap()];
    let node = open(directories[0].path(), 2).await;
    let other = open(directories[1].path(), 2).await;
    let own = ingest(&node, &[track("m1", "u1", "Seen")]).await.position;
    let foreign = ingest(&other, &[track("m1", "u1", "Seen")]).await.position;
    let restored = TokenOrigin { generation: own.origin.generation + 1, ..own.origin };
    for (position, reason) in [
        (own.clone(), None),
        (foreign, Some("another cluster")),
        (Position { origin: restored, ..own.clone() }, Some("a restore")),
        (Position { slot_map: own.slot_map + 1, ..own }, Some("version 2 of the slot map")),
    ] {
        // As a client sends it.
        let after = Some(position.to_string().parse().unwrap());
        let read =
            node.local.ensure_fresh(&ReadGuarantee { after, ..ReadGuarantee::default() }).await;
        let refused = read.err().map(|error| (error.code(), error.to_string()));
        match (refused, reason) {
            (None, None) => {}
            (Some((ErrorCode::TokenMismatch, message)), Some(reason)) => {
                assert!(message.contains(reason), "{message}");
            }
            (refused, _) => panic!("{position:?}: {refused:?}"),
        }
    }
    node.shutdown().await;
    other.shutdown().await;
}

#[tokio::test(flavor = "multi_thread")]
async fn a_cursor_of_other_data_is_refused() {
    let directory = tempfile::tempdir().unwrap();
    let node = open(directory.path(), 1).await;
    ingest(&node, &[track("m1", "u1", "Seen")]).await;
    let caller = caller(&node);
    let page = async |cursor| {
        node.changes.list(&caller, &ChangesQuery { cursor, ..ChangesQuery::default() }).await
    };
    let cursor = page(None).await.unwrap().cursor;
    assert_eq!(page(Some(cursor.clone())).await.unwrap().cursor, cursor);
    let restored = TokenOrigin { generation: 1, ..cursor.origin };
    for origin in [TokenOrigin::new(&[7; 16], 0), restored] {
        let other = ChangeCursor { origin, ..cursor.clone() };
        let refused = page(Some(other)).await.unwrap_err();
        assert_eq!(refused.code(), ErrorCode::TokenMismatch, "{refused}");
    }
    node.shutdown().await;
}
