//! Search and measures share one read of a changed customer, and clicks wait for each other.

use acquaint_api::search::SearchRequest;
use serde_json::json;

use super::{Shop, event, identify, now};
use crate::support::{caller, counter, counter_with, ingest};

impl Shop {
    async fn found(&self, query: &str) -> usize {
        self.node.search.wait_indexed().await.unwrap();
        let request = SearchRequest { query: query.to_owned(), ..SearchRequest::default() };
        self.node.search.search(&caller(&self.node), request).await.unwrap().customers.len()
    }

    /// Sends a click, and waits until the search has it. No reader waits for the measures.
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
async fn a_series_of_clicks_is_evaluated_when_somebody_asks_also_after_a_restart() {
    for restarts in [false, true] {
        let mut shop = Shop::new().await;
        for _ in 0..20 {
            shop.click("ada").await;
        }
        let evaluations = counter(&shop.node, "acquaint_segments_evaluations_total");
        assert!(evaluations <= 8, "{evaluations}");
        let answer =
            event("ada", "Survey Answered", now() - 1_000, json!({"survey": "nps", "score": 10}));
        ingest(&shop.node, &[answer]).await;
        assert_eq!(shop.found("interactions:21").await, 1);
        if restarts {
            shop = shop.restart(|_| ()).await;
        }
        let figures = async |shop: &Shop| {
            let measures = shop.measures().await.into_iter().map(|one| json!(one));
            Vec::from_iter(measures.map(|one| (one["value"].clone(), one["n"].clone())))
        };
        let followed = figures(&shop).await;
        assert!(followed.contains(&(json!(100), json!(1))), "{followed:?}");
        let shop = shop.restart(|folder| std::fs::remove_dir_all(folder).unwrap()).await;
        assert_eq!(followed, figures(&shop).await);
        shop.node.shutdown().await;
    }
}

#[tokio::test(flavor = "multi_thread")]
async fn a_scan_passes_over_the_customers_that_the_feed_has_brought() {
    let shop = Shop::new().await;
    shop.send(&[identify("ada", json!({}))]).await;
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
    assert_eq!(counter(&shop.node, "acquaint_segments_evaluations_total"), 401);
    shop.node.shutdown().await;
}
