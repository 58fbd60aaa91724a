//! A system that follows the changes has the same customers as the node, or learns that it is too
//! late.

use std::collections::BTreeMap;
use std::sync::Arc;
use std::time::{Duration, Instant};

use acquaint_access::now;
use acquaint_api::ErrorCode;
use acquaint_api::changes::{ChangeCursor, ChangeKind, ChangesBody, ChangesQuery};
use acquaint_api::profiles::{FactStatement, ProfileBody};
use acquaint_error::Error;
use acquaint_feed::FeedBounds;
use acquaint_node::Node;

use super::feed_reader::{all, profile, state};
use super::steps::{messages, settle};
use super::support::{caller, ingest, open, track};

/// A copy of all profiles in another system. It follows one rule: delete `old`, read `new`.
struct Copy {
    cursor: ChangeCursor,
    profiles: BTreeMap<String, ProfileBody>,
}

async fn page(
    node: &Arc<Node>,
    cursor: Option<&ChangeCursor>,
    limit: usize,
) -> Result<ChangesBody, Error> {
    let query =
        ChangesQuery { cursor: cursor.cloned(), limit: Some(limit), ..ChangesQuery::default() };
    node.changes.list(&caller(node), &query).await
}

impl Copy {
    async fn new(node: &Arc<Node>) -> Self {
        // The cursor first: the export may include later changes.
        let cursor = page(node, None, 1).await.unwrap().cursor;
        Self { cursor, profiles: all(node).await }
    }

    async fn follow(&mut self, node: &Arc<Node>) {
        loop {
            let page = page(node, Some(&self.cursor), 7).await.unwrap();
            for change in &page.changes {
                if change.kind == ChangeKind::Everything {
                    self.profiles = all(node).await;
                }
                for id in &change.old {
                    self.profiles.remove(id);
                }
                for id in &change.new {
                    if let Some(profile) = profile(node, id).await {
                        self.profiles.insert(id.clone(), profile);
                    }
                }
            }
            self.cursor = page.cursor;
            if !page.more {
                return;
            }
        }
    }

    async fn check(&mut self, node: &Arc<Node>, when: &str) {
        settle(node).await;
        self.follow(node).await;
        assert_eq!(self.profiles, all(node).await, "{when}");
    }
}

#[tokio::test(flavor = "multi_thread")]
async fn a_copy_in_another_system_stays_in_step() {
    let directory = tempfile::tempdir().unwrap();
    let node = open(directory.path(), 2).await;
    let mut copy = Copy::new(&node).await;
    for chunk in messages().chunks(10) {
        ingest(&node, chunk).await;
        copy.follow(&node).await;
    }
    copy.check(&node, "after messages").await;
    state(&node, FactStatement::Split { key: "email:p3@example.com".into() }).await;
    copy.check(&node, "after a split").await;
    let fact = state(&node, FactStatement::Revoke { source: "anonymous".into() }).await;
    copy.check(&node, "without a source").await;
    node.undo_fact(&caller(&node), &fact).await.unwrap();
    copy.check(&node, "with the source").await;
    node.shutdown().await;
}

#[tokio::test(flavor = "multi_thread")]
async fn a_request_waits_for_a_change_of_its_workspace() {
    let directory = tempfile::tempdir().unwrap();
    let node = open(directory.path(), 1).await;
    let cursor = page(&node, None, 1).await.unwrap().cursor;
    let query = ChangesQuery { cursor: Some(cursor), wait_seconds: 30, ..ChangesQuery::default() };
    let waiting = tokio::spawn({
        let (node, query) = (Arc::clone(&node), query.clone());
        async move { node.changes.list(&caller(&node), &query).await.unwrap() }
    });
    tokio::time::sleep(Duration::from_millis(100)).await;
    assert!(!waiting.is_finished());
    let began = Instant::now();
    ingest(&node, &[track("one", "u1", "Seen")]).await;
    let page = waiting.await.unwrap();
    assert!(began.elapsed() < Duration::from_secs(20));
    assert_eq!(page.changes[0].kind, ChangeKind::Created, "{page:?}");

    // A node that stops ends the wait, so that the client can continue at another one.
    let query = ChangesQuery { cursor: Some(page.cursor), ..query };
    let waiting = tokio::spawn({
        let node = Arc::clone(&node);
        async move { node.changes.list(&caller(&node), &query).await.unwrap() }
    });
    tokio::time::sleep(Duration::from_millis(100)).await;
    node.hand_over().await;
    let page = tokio::time::timeout(Duration::from_secs(20), waiting).await.unwrap().unwrap();
    assert!(page.changes.is_empty());
    node.shutdown().await;
}

#[tokio::test(flavor = "multi_thread")]
async fn a_cursor_expires_when_changes_after_it_are_deleted() {
    let directory = tempfile::tempdir().unwrap();
    let node = open(directory.path(), 1).await;
    let early = page(&node, None, 1).await.unwrap().cursor;
    for number in 0..20 {
        ingest(&node, &[track(&format!("m{number}"), "u1", "Seen")]).await;
    }
    let late = page(&node, None, 1).await.unwrap().cursor;
    assert!(!page(&node, Some(&early), 1_000).await.unwrap().changes.is_empty());
    let feed = &node.local.replica().feed;
    let passed = feed.end(&node.local.store().view()).unwrap();
    let bounds = FeedBounds { passed, age_ms_max: i64::MAX, rows_max: 5 };
    while feed.trim(node.local.store(), &bounds, now()).unwrap() {}
    let expired = page(&node, Some(&early), 10).await.unwrap_err();
    assert_eq!(expired.code(), ErrorCode::CursorExpired, "{expired}");
    assert_eq!(page(&node, Some(&late), 10).await.unwrap().changes, []);
    node.shutdown().await;
}
