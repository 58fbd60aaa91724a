//! A wrong wall clock fires nothing and deletes nothing, and the nodes name it.

use acquaint_api::ErrorCode;
use acquaint_query::AuditFilters;

use super::super::cluster::Cluster;
use super::super::support::{export, until};
use super::*;

const DAY: i64 = 24 * HOUR;

/// Ada has called yesterday, and Bob two months ago.
async fn shop() -> Shop {
    let mut shop = Shop::new().await;
    let when = |kind: &str| json!({"when": {kind: "Called", "within": "30d"}});
    shop.put("recent", when("did")).await.unwrap();
    shop.put("silent", when("did_not")).await.unwrap();
    shop.send(&[call("ada", 1), call("bob", 60)]).await;
    shop.news().await;
    shop
}

fn call(user: &str, days_ago: i64) -> Value {
    event(user, "Called", now() - days_ago * DAY, json!({}))
}

async fn sizes(shop: &Shop) -> [usize; 2] {
    [shop.members("recent").await.len(), shop.members("silent").await.len()]
}

/// Starts the node again, as if it had run until this long ago.
async fn restart_after(shop: Shop, gap_ms: i64) -> Shop {
    let saved = format!("{} 0", now() - gap_ms);
    shop.restart(|folder| std::fs::write(folder.with_file_name("clock"), saved).unwrap()).await
}

async fn audited(node: &Arc<Node>) -> usize {
    while node.audit.prune_audit_records().await.unwrap() {}
    let mut chunks = node.reports.audit_log(&caller(node), AuditFilters::default()).await.unwrap();
    let mut text = Vec::new();
    while let Some(chunk) = chunks.recv().await {
        text.extend_from_slice(&chunk.unwrap());
    }
    String::from_utf8(text).unwrap().matches("segment").count()
}

#[tokio::test(flavor = "multi_thread")]
async fn a_jump_changes_no_member_and_messages_still_fire() {
    for error_ms in [400 * DAY, 40 * DAY, -2 * HOUR, -400 * DAY] {
        let mut shop = shop().await;
        let records = audited(&shop.node).await;
        shop.node.local.clock().simulate_error(error_ms);
        shop.send(&[call("cy", 0)]).await;
        assert_eq!(shop.news().await, "entered message!", "{error_ms}");
        assert_eq!(sizes(&shop).await, [2, 1]);
        assert!(records > 0 && audited(&shop.node).await >= records);
        assert!(shop.node.health().problems[0].starts_with("the clock of this node has jumped"));

        shop.node.local.clock().simulate_error(0);
        assert_eq!((shop.news().await.as_str(), sizes(&shop).await), ("", [2, 1]));
        assert!(shop.node.health().problems.is_empty());
        shop.node.shutdown().await;
    }
}

#[tokio::test(flavor = "multi_thread")]
async fn requests_that_need_the_true_time_wait_for_it() {
    let shop = shop().await;
    let erasure = typed(json!({"keys": ["user_id:ada"], "mode": "forget"}));
    let operator = caller(&shop.node);
    let key = typed(json!({"name": "shop", "kind": "write"}));
    let key = shop.service.create_key(&key).await.unwrap().key.id;
    let rotation = typed(json!({"overlapSeconds": 60}));
    let periods = typed(json!({"interactionsDays": 100}));
    for (error_ms, expected) in [(400 * DAY, Some(ErrorCode::Unavailable)), (0, None)] {
        shop.node.local.clock().simulate_error(error_ms);
        let retention = shop.node.lifecycle.set_retention(&operator, periods).await;
        let codes = [
            retention.err().map(|error| error.code()),
            shop.service.erase("e", &erasure).await.err().map(|error| error.code()),
            shop.service.rotate_key(&key, &rotation).await.err().map(|error| error.code()),
        ];
        assert_eq!(codes, [expected; 3]);
    }
    shop.node.shutdown().await;
}

#[tokio::test(flavor = "multi_thread")]
async fn after_a_long_gap_members_follow_the_clock_and_triggers_wait() {
    let mut shop = restart_after(shop().await, 20 * DAY).await;
    shop.node.local.clock().simulate_error(35 * DAY);
    assert_eq!((sizes(&shop).await, shop.news().await.as_str()), ([0, 2], ""));

    // The node has never stopped for long: its clock was wrong.
    let mut shop = restart_after(shop, 0).await;
    assert_eq!((sizes(&shop).await, shop.news().await.as_str()), ([1, 1], ""));
    shop.send(&[call("cy", 0)]).await;
    shop.until_told("entered!").await;
    shop.node.shutdown().await;
}

#[tokio::test(flavor = "multi_thread")]
async fn members_and_triggers_recover_from_an_accepted_jump() {
    let mut shop = shop().await;
    shop.node.segments.simulate_time(Timestamp(now() + 400 * DAY));
    assert_eq!(shop.news().await, "entered time!, exited time!");
    let mut shop = shop.restart(drop).await;
    assert_eq!(sizes(&shop).await, [1, 1]);
    // The entry into `silent` has fired, so its exit does too.
    shop.until_told("entered maintenance, exited!").await;
    shop.send(&[call("cy", 0)]).await;
    assert_eq!(shop.news().await, "entered message!");
    shop.node.shutdown().await;
}

#[tokio::test(flavor = "multi_thread")]
async fn all_nodes_name_the_one_whose_clock_differs() {
    let cluster = Cluster::start(1).await;
    let odd = &cluster.nodes[1];
    let differs = |node: &Arc<Node>| {
        let all = node.local.counters().registry().gather();
        let own = all.iter().find(|one| one.name() == "acquaint_clock_differs").unwrap();
        own.get_metric()[0].get_gauge().get_value() == 1.0
    };
    // The first is no jump, and the second is never accepted against the majority.
    for (error_ms, text) in [(-30_000, "30 s behind"), (2 * DAY, "2 days ahead of")] {
        odd.local.clock().simulate_error(error_ms);
        let problem = format!("the clock of node {} is {text} the other nodes", odd.local.id());
        for node in &cluster.nodes {
            until(&problem, || node.health().problems.contains(&problem)).await;
            assert_eq!(differs(node), node.local.id() == odd.local.id());
        }
    }
    let refusal = odd.local.clock().check("test").unwrap_err().to_string();
    assert!(refusal.contains("follows the other nodes"), "{refusal}");
    let before = now();
    ingest(odd, &[identify("ada", json!({}))]).await;
    let lines = export(odd).await;
    let mut lines = lines.lines().map(|line| serde_json::from_str::<Value>(line).unwrap());
    let seen = lines.find_map(|line| line.pointer("/interaction/time").cloned()).unwrap();
    let seen = Timestamp::parse_rfc3339(seen.as_str().unwrap()).unwrap();
    assert!((seen.0 - before).abs() < HOUR, "the time of receipt is that of the others");
    odd.local.clock().simulate_error(0);
    for node in &cluster.nodes {
        until("the end of the problem", || node.local.clock().problems().is_empty()).await;
    }
    cluster.shutdown().await;
}
