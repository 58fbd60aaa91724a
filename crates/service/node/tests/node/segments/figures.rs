//! Figures and previews on a node: with time zones, un-merges, erasure and masks.

use std::sync::Arc;

use acquaint_access::{Caller, Scope};
use acquaint_api::Service;
use acquaint_api::experience::{ExperienceSettings, MeasureBody};
use acquaint_node::{NodeService, Timestamp};
use serde_json::{Value, json};

use super::{AT, HOUR, Shop, event, identify, now, typed};
use crate::support::caller;

const DAY: i64 = 24 * HOUR;

async fn measure(shop: &Shop, name: &str, query: Value) -> Value {
    loop {
        let body: MeasureBody =
            shop.service.measure(name, &typed(query.clone()), AT).await.unwrap();
        if body.building.is_none() {
            return json!(body);
        }
    }
}

#[tokio::test(flavor = "multi_thread")]
async fn revenue_has_the_days_of_its_zone_and_the_period_before() {
    let shop = Shop::new().await;
    let sent = [
        ("2025-01-20T12:00:00Z", "Order Completed", "7 USD"),
        ("2025-01-21T12:00:00Z", "Order Completed", "7 USD"),
        ("2025-01-22T12:00:00Z", "Order Completed", "20 EUR"),
        ("2025-01-31T23:30:00Z", "Invoice Paid", "100 EUR"),
        ("2025-02-10T12:00:00Z", "Order Refunded", "30 EUR"),
    ];
    let time = |text| Timestamp::parse_rfc3339(text).unwrap().0;
    shop.send(&sent.map(|(at, name, total)| event("ada", name, time(at), json!({"total": total}))))
        .await;
    let february = json!({"from": "2025-02-01T00:00:00+01:00", "to": "2025-02-28", "by": "month"});
    let in_utc = measure(&shop, "revenue.net", february.clone()).await;
    assert!(in_utc["warnings"][0].as_str().unwrap().contains("whole day 2025-01-31 in UTC"));
    assert_eq!([&in_utc["groups"][0]["value"], &in_utc["groups"][1]["value"]], [100, -30]);

    let error = shop
        .service
        .set_experience(&ExperienceSettings(json!({"time_zone": "Berlin"})))
        .await
        .unwrap_err();
    assert!(error.to_string().contains("the nearest name is `Europe/Berlin`"), "{error}");
    shop.service
        .set_experience(&ExperienceSettings(json!({"time_zone": "Europe/Berlin"})))
        .await
        .unwrap();
    let local = measure(&shop, "revenue.net", february).await;
    assert_eq!([&local["timeZone"], &local["groups"][0]["key"]], ["Europe/Berlin", "2025-02"]);
    assert_eq!((&local["value"], local.get("warnings")), (&json!(70), None));
    assert_eq!(
        local["previous"],
        json!({"from": "2025-01-01", "to": "2025-01-31", "value": 20, "n": 1})
    );

    let mut late = event("ada", "Order Completed", 0, json!({"total": "5 EUR"}));
    late["timestamp"] = json!("2025-03-31 23:30:00");
    shop.send(&[late]).await;
    let march = measure(&shop, "orders", json!({"from": "2025-03-01", "to": "2025-03-31"})).await;
    assert_eq!(march["value"], 1);
    shop.node.shutdown().await;
}

#[tokio::test(flavor = "multi_thread")]
async fn an_unmerge_and_an_erasure_subtract_exactly() {
    let shop = Shop::new().await;
    shop.send(&[
        event("ada", "Order Completed", now() - 3 * DAY, json!({"order_id": 1, "total": 80})),
        event("ada", "Order Cancelled", now() - 2 * DAY, json!({"order_id": 1})),
        event("ada", "Ticket Opened", now() - 2 * DAY, json!({"ticket_id": 1})),
        event("bob", "Order Shipped", now() - DAY, json!({"order_id": 1})),
        event("bob", "Ticket Replied", now() - DAY, json!({"ticket_id": 1})),
        event("bob", "Invoice Paid", now() - DAY, json!({"total": 5})),
    ])
    .await;
    let figures = async || {
        let value = async |name| measure(&shop, name, json!({})).await["value"].clone();
        [value("revenue").await, value("waiting").await]
    };
    assert_eq!(figures().await, [5, 1]);
    let fact = shop.link("ada", "bob").await.unwrap();
    assert_eq!(figures().await, [85, 0]);
    shop.service.undo_fact(&fact).await.unwrap();
    assert_eq!(figures().await, [5, 1]);
    shop.erase(&["bob"]).await;
    assert_eq!(figures().await, [0, 1]);
    shop.node.shutdown().await;
}

#[tokio::test(flavor = "multi_thread")]
async fn churn_counts_the_visits_of_known_customers() {
    let shop = Shop::new().await;
    let then = now() - 40 * DAY;
    shop.send(&[
        event("ada", "Signed In", then, json!({})),
        event("ada", "Invoice Issued", now(), json!({})),
        identify("ada", json!({"city": "Bern"})),
        json!({"type": "page", "anonymousId": "bare", "timestamp": Timestamp(then).to_string()}),
    ])
    .await;
    let churn = measure(&shop, "churn", json!({})).await;
    assert_eq!([&churn["value"], &churn["n"]], [100, 1]);
    assert_eq!(churn["interval"], json!({"low": 20.7, "high": 100}));
    shop.node.shutdown().await;
}

#[tokio::test(flavor = "multi_thread")]
async fn detractors_make_a_touchpoint_the_worst() {
    let shop = Shop::new().await;
    shop.send(&[
        event(
            "ada",
            "Survey Answered",
            now(),
            json!({"survey": "nps", "score": 1, "touchpoint": "delivery"}),
        ),
        event("ada", "Coupon Entered", now(), json!({})),
        event("ada", "Coupon Denied", now(), json!({})),
    ])
    .await;
    let worst = json!(shop.service.journey(&Default::default(), AT).await.unwrap().touchpoints[0]);
    assert_eq!(
        json!([worst["name"], worst["measures"]["nps"]["value"]]),
        json!(["delivery", -100])
    );
    shop.node.shutdown().await;
}

#[tokio::test(flavor = "multi_thread")]
async fn a_preview_says_what_it_could_not_compare() {
    let shop = Shop::new().await;
    shop.send(&[
        identify("ada", json!({"seats": "30", "county": "Kent", "address": {"country": "GB"}})),
        identify("bob", json!({"seats": "1.000"})),
        identify("cyd", json!({"seats": " "})),
        event("ada", "Lesson Booked", now(), json!({"instrument": "violin", "level": 1})),
    ])
    .await;
    let request = json!({"when": {"any": [
        {"trait": "seats", "at_least": 10},
        {"trait": "country", "is": "GB"},
        {"did": "Lesson Booked", "where": {"instrumnet": "violin"}},
        {"did": "Leson Booked"},
    ]}});
    let page = shop.service.preview_segment(&typed(request), AT).await.unwrap();
    let seats = &page.fields[0];
    assert_eq!((page.total, seats.evaluated, seats.customers, seats.not_compared), (1, 3, 2, 1));
    let expected = [
        "no customer has the trait `country`; the nearest name is `address.country`",
        "no customer has the property `instrumnet`; the nearest name is `instrument`",
        "no customer has the event `Leson Booked`; the nearest name is `Lesson Booked`",
    ];
    assert!(page.warnings[0].starts_with("cannot compare 1 value of the trait `seats`"));
    assert_eq!(page.warnings[1..], expected);

    let scopes = Arc::new([Scope::ProfilesMasked].into());
    let masked = NodeService::new(shop.node.clone(), Caller { scopes, ..caller(&shop.node) });
    let page = masked.preview_segment(&typed(json!({"when": {"did": "Leson"}})), AT).await.unwrap();
    assert_eq!(page.warnings, ["no customer has the event `Leson`"]);
    shop.node.shutdown().await;
}
