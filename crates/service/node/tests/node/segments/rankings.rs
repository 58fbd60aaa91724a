//! The sorted customers behind a measure, with their values and comments.

use std::sync::Arc;

use acquaint_access::{Caller, Scope};
use acquaint_api::{ErrorCode, Service};
use acquaint_node::NodeService;
use serde_json::{Value, json};

use super::{AT, HOUR, Shop, consent, event, now, typed};
use crate::support::caller;

/// The values and comments of all pages, which have one customer each.
async fn rows(service: &NodeService, name: &str, order: &str, mut query: Value) -> Vec<String> {
    let mut rows = Vec::new();
    query["limit"] = json!(1);
    loop {
        let page = service.measure_ranking(name, order, &typed(query.clone()), AT).await.unwrap();
        for one in page.customers {
            rows.push(format!("{} {}", json!(one.value), one.comment.as_deref().unwrap_or("-")));
        }
        query["page"] = json!(page.next);
        if page.next.is_none() {
            assert_eq!(rows.len() as u64, page.total);
            return rows;
        }
    }
}

async fn shop() -> Shop {
    let (shop, now) = (Shop::new().await, now());
    let sent = |user, name, days: i64, fields| event(user, name, now - days * 24 * HOUR, fields);
    let answer = |user, days, score: u8, text: &str| {
        let fields = json!({"survey": "NPS", "rating": score, "comment": text});
        sent(user, "Survey Answered", days, fields)
    };
    let order = |user, days, total: u8, currency: &str| {
        let fields = json!({"order_id": days, "total": total, "currency": currency});
        sent(user, "Order Completed", days, fields)
    };
    shop.send(&[
        answer("adalbert", 9, 2, "Ask adalbert"),
        answer("adalbert", 1, 10, "Mended"),
        answer("barnaby", 5, 6, "Slow"),
        answer("cordelia", 3, 0, "Broken"),
        order("adalbert", 1, 10, "EUR"),
        order("adalbert", 2, 20, "eur"),
        order("barnaby", 3, 30, "EUR"),
        order("cordelia", 4, 99, "CHF"),
        sent("barnaby", "Ticket Opened", 4, json!({"id": "1", "text": "It jams"})),
        sent("barnaby", "Ticket Solved", 2, json!({"id": "1"})),
        sent("barnaby", "Ticket Opened", 3, json!({"id": "2", "text": "Toner"})),
        sent("barnaby", "Ticket Solved", 2, json!({"id": "2"})),
        consent("adalbert"),
    ])
    .await;
    shop
}

#[tokio::test(flavor = "multi_thread")]
async fn a_ranking_is_sorted_over_its_pages_and_follows_identity_and_erasure() {
    let shop = shop().await;
    let detractors = |order| rows(&shop.service, "nps", order, json!({"class": "detractor"}));
    assert_eq!(detractors("lowest").await, ["0 Broken", "2 Ask adalbert", "6 Slow"]);
    assert_eq!(detractors("oldest").await, ["2 Ask adalbert", "6 Slow", "0 Broken"]);
    let highest = |name| rows(&shop.service, name, "highest", json!({}));
    assert_eq!(highest("nps").await, ["10 Mended", "6 Slow", "0 Broken"]);
    assert_eq!(highest("revenue").await, ["30 -", "30 -"]);
    assert_eq!(highest("aov").await, ["30 -", "15 -"]);
    assert_eq!(highest("repeat_purchase_rate").await, ["2 -", "1 -", "1 -"]);
    assert_eq!(highest("resolution").await, ["172800 It jams"]);

    for (name, query) in [
        ("revenue", json!({})),
        ("nps", json!({"class": "detractor", "within": "8d", "segment": "revenue"})),
    ] {
        let page = shop.service.measure_ranking(name, "newest", &typed(query), AT).await.unwrap();
        shop.put(name, json!({"when": page.when})).await.unwrap();
        let listed = page.customers.into_iter().map(|one| one.customer.id);
        assert_eq!(shop.members(name).await, listed.collect(), "{name}");
    }

    let link = shop.link("adalbert", "barnaby").await.unwrap();
    shop.settle().await;
    assert_eq!(detractors("newest").await, ["0 Broken", "6 Slow"]);
    shop.service.undo_fact(&link).await.unwrap();
    shop.erase(&["cordelia"]).await;
    assert_eq!(detractors("newest").await, ["6 Slow", "2 Ask adalbert"]);
    shop.node.shutdown().await;
}

#[tokio::test(flavor = "multi_thread")]
async fn a_customer_who_rises_between_two_pages_is_not_left_out() {
    let shop = shop().await;
    let page = async |page: Option<String>| {
        let query = typed(json!({"limit": 1, "page": page}));
        shop.service.measure_ranking("nps", "highest", &query, AT).await
    };
    let next = page(None).await.unwrap().next.unwrap();
    let answers =
        [("cordelia", 10, "Repaired"), ("adalbert", 1, "Again")].map(|(user, score, text)| {
            let fields = json!({"survey": "NPS", "rating": score, "comment": text});
            event(user, "Survey Answered", now() - HOUR, fields)
        });
    shop.send(&answers).await;
    shop.settle().await;
    let second = page(Some(next.clone())).await.unwrap();
    assert_eq!(second.customers[0].comment.as_deref(), Some("Repaired"));
    let third = page(second.next).await.unwrap();
    assert_eq!((third.customers[0].comment.as_deref(), third.next), (Some("Slow"), None));

    // This node has not served the page that such a token follows.
    let foreign = format!("{}.1", next.rsplit_once('.').unwrap().0);
    assert_eq!(page(Some(foreign)).await.unwrap_err().code(), ErrorCode::CursorExpired);
    shop.node.shutdown().await;
}

#[tokio::test(flavor = "multi_thread")]
async fn a_ranking_keeps_to_purposes_masks_and_limits() {
    let shop = shop().await;
    let policy = "[purpose.sums]\nfields = [\"orders\"]\n\
        [purpose.ads]\nconsent = \"mail\"\nfields = [\"orders\", \"interactions\"]\n";
    shop.service.set_privacy_policy(&typed(json!({"policy": policy}))).await.unwrap();
    let [sums, ads] = ["sums", "ads"].map(|purpose| {
        NodeService::new(shop.node.clone(), caller(&shop.node).for_purpose(Some(purpose)).unwrap())
    });
    let scopes = Arc::new([Scope::ProfilesMasked].into());
    let masked = NodeService::new(shop.node.clone(), Caller { scopes, ..caller(&shop.node) });
    assert_eq!(rows(&ads, "aov", "highest", json!({})).await, ["15 -"]);
    let query = typed(json!({"class": "detractor"}));
    let page =
        json!(masked.measure_ranking("nps", "lowest", &query, AT).await.unwrap()).to_string();
    assert!(page.contains("Ask ") && !page.contains("adalbert"), "{page}");
    for (service, name, order, query, expected) in [
        (&sums, "aov", "newest", json!({}), ErrorCode::Forbidden),
        (&ads, "nps", "newest", json!({}), ErrorCode::Forbidden),
        (&masked, "nps", "best", json!({}), ErrorCode::InvalidRequest),
        (&masked, "nps", "newest", json!({"limit": 10_001}), ErrorCode::InvalidRequest),
        (&masked, "nps", "newest", json!({"page": "a.1"}), ErrorCode::InvalidToken),
    ] {
        let refused = service.measure_ranking(name, order, &typed(query), AT).await;
        assert_eq!(refused.unwrap_err().code(), expected, "{name} {order}");
    }
    shop.node.shutdown().await;
}
