//! Search and measures share one read of a changed customer, and work follows what is read.

use acquaint_api::Service;
use acquaint_api::search::SearchRequest;
use acquaint_node::{Node, NodeService};
use serde_json::json;

use super::{Shop, event, identify, now};
use crate::support::{caller, config, counter, counter_with, ingest};

impl Shop {
    async fn found(&self, query: &str) -> usize {
        self.node.search.wait_indexed().await.unwrap();
        let request = SearchRequest { query: query.to_owned(), ..SearchRequest::default() };
        self.node
            .search
            .search(&caller(&self.node), request, Default::default())
            .await
            .unwrap()
            .customers
            .len()
    }

    /// The numbers of whole evaluations, and of decided segments.
    fn work(&self) -> [u64; 2] {
        ["evaluations", "decisions"]
            .map(|name| counter(&self.node, &format!("acquaint_segments_{name}_total")))
    }

    /// Waits for the first evaluations, which no segment announces.
    async fn wait_evaluated(&self) {
        while self.measures().await.iter().any(|measure| measure.building.is_some()) {}
    }

    /// Sends a click, and waits until the search has it.
    async fn click(&self, user: &str) {
        ingest(&self.node, &[event(user, "Product Viewed", now() - 1_000, json!({}))]).await;
        self.node.search.wait_indexed().await.unwrap();
    }
}

#[tokio::test(flavor = "multi_thread")]
async fn the_index_gets_the_customers_that_the_evaluator_has_read() {
    let shop = Shop::new().await;
    for number in 0..20 {
        shop.click(&format!("u-{number}")).await;
    }
    let reads = |kind| counter_with(&shop.node, "acquaint_search_changes_total", Some(kind));
    assert!(reads("shared") >= 15 && reads("own") <= 5, "{} {}", reads("shared"), reads("own"));

    shop.send(&[
        identify("ada", json!({"city": "Bern"})),
        identify("bob", json!({"city": "Bern"})),
    ])
    .await;
    assert_eq!(shop.found("bern").await, 2);
    shop.link("ada", "bob").await.unwrap();
    assert_eq!(shop.found("bern").await, 1);
    shop.erase(&["ada"]).await;
    assert_eq!(shop.found("bern").await, 0);
    shop.node.shutdown().await;
}

#[tokio::test(flavor = "multi_thread")]
async fn a_message_decides_segments_only_if_one_reads_it() {
    let shop = Shop::new().await;
    shop.put("gold", json!({"when": {"trait": "tier", "is": "gold"}})).await.unwrap();
    shop.put("callers", json!({"when": {"did": "Called"}})).await.unwrap();
    shop.send(&[identify("ada", json!({}))]).await;
    for (message, decisions) in [
        (event("ada", "Product Viewed", now(), json!({})), 0),
        (identify("ada", json!({"city": "Bern"})), 0),
        (event("ada", "Called", now(), json!({})), 2),
        (identify("ada", json!({"tier": "gold"})), 2),
    ] {
        let before = shop.work();
        shop.send(std::slice::from_ref(&message)).await;
        assert_eq!(shop.work()[1] - before[1], decisions, "{message}");
    }
    assert_eq!([shop.members("gold").await.len(), shop.members("callers").await.len()], [1, 1]);
    shop.node.shutdown().await;
}

#[tokio::test(flavor = "multi_thread")]
async fn a_new_segment_computes_only_itself_and_a_deleted_one_nothing() {
    const CUSTOMERS: u64 = 40;
    let mut shop = Shop::new().await;
    let view = |number: u64| {
        event(&format!("u-{number}"), "Viewed", now() - 1_000, json!({"size": number % 4}))
    };
    shop.send(&Vec::from_iter((0..CUSTOMERS).map(view))).await;
    shop.wait_evaluated().await;
    for (name, when, members, work) in [
        ("plain", json!({"trait": "tier", "exists": false}), 40, [0, CUSTOMERS]),
        ("viewers", json!({"did": "Viewed"}), 40, [0, CUSTOMERS]),
        // The records lack this property.
        ("large", json!({"did": "Viewed", "where": {"size": 3}}), 10, [CUSTOMERS, 3 * CUSTOMERS]),
        ("small", json!({"did": "Viewed", "where": {"size": 0}}), 10, [0, CUSTOMERS]),
    ] {
        let before = shop.work();
        shop.put(name, json!({"when": when})).await.unwrap();
        assert_eq!(shop.members(name).await.len(), members, "{name}");
        assert_eq!([0, 1].map(|kind| shop.work()[kind] - before[kind]), work, "{name}");
    }
    shop.transitions().await;
    let before = shop.work();
    shop.service.delete_segment("large").await.unwrap();
    assert_eq!(shop.members("small").await.len(), 10);
    assert_eq!(shop.work(), before);
    // A segment of the same name inherits no member.
    shop.put("large", json!({"when": {"did": "Called"}})).await.unwrap();
    assert_eq!(shop.members("large").await.len(), 0);
    shop.node.shutdown().await;
}

#[tokio::test(flavor = "multi_thread")]
async fn a_click_builds_no_document_also_without_an_evaluator() {
    for has_evaluator in [true, false] {
        let directory = tempfile::tempdir().unwrap();
        let mut config = config(directory.path(), 2);
        config.experience.enabled = has_evaluator;
        let node = Node::open(config).await.unwrap();
        let service = NodeService::new(node.clone(), caller(&node));
        let shop = Shop { node, service, cursor: String::new(), directory };
        let ticket = json!({"ticket_id": "T-1", "text": "The lid leaks"});
        ingest(&shop.node, &[event("ada", "Ticket Opened", now() - 2_000, ticket)]).await;
        shop.click("ada").await;
        let documents = || counter(&shop.node, "acquaint_search_documents_total");
        let before = documents();
        for _ in 0..3 {
            shop.click("ada").await;
        }
        assert_eq!((shop.found("lid interactions:5").await, documents()), (1, before));
        // The name of an event is searchable.
        ingest(&shop.node, &[event("ada", "Compared", now() - 1_000, json!({}))]).await;
        assert_eq!((shop.found("lid compared").await, documents()), (1, before + 1));
        shop.node.shutdown().await;
    }
}

#[tokio::test(flavor = "multi_thread")]
async fn a_scan_passes_over_the_customers_that_the_feed_has_brought() {
    let shop = Shop::new().await;
    shop.send(&[identify("ada", json!({}))]).await;
    shop.wait_evaluated().await;
    let shop =
        shop.restart(|rows| std::fs::rename(&rows, rows.with_extension("old")).unwrap()).await;
    let of_bern = |number| identify(&format!("u-{number}"), json!({"city": "Bern"}));
    shop.send(&Vec::from_iter((0..400).map(of_bern))).await;
    shop.put("bern", json!({"when": {"trait": "city", "is": "Bern"}})).await.unwrap();

    // With its old rows, the evaluator meets the messages and the definition in one step.
    let go_back = |rows: std::path::PathBuf| {
        std::fs::remove_dir_all(&rows).unwrap();
        std::fs::rename(rows.with_extension("old"), rows).unwrap();
    };
    let shop = shop.restart(go_back).await;
    assert_eq!(shop.members("bern").await.len(), 400);
    // Ada needs only the new segment.
    assert_eq!(shop.work(), [400, 401]);
    shop.node.shutdown().await;
}
