//! Orders, matters and conversations through the API.

mod context;
mod earlier;
mod found;
mod judged;
mod recall;

use acquaint_http::Options;
use serde_json::{Value, json};

use crate::disclosure::{from_now, sleep_until};
use crate::statements::{PUBLIC, ago};
use crate::{Answer, BASIC, KEYS, Surface, TOKEN};

const ADA: &str = "/v1/profiles/user_id:ada";

fn event(hours_ago: i64, event: &str, properties: Value) -> Value {
    json!({"type": "track", "userId": "ada", "event": event, "properties": properties, "timestamp": ago(hours_ago * 3_600)})
}

async fn state(surface: &Surface, token: &str, event: &str, properties: Value) -> Answer {
    let body = json!({"event": event, "properties": properties, "create": true});
    surface.ask(&format!("POST {ADA}/statements"), token, body.to_string()).await
}

#[tokio::test]
async fn pages_have_each_order_once_while_new_ones_arrive() {
    let surface = Surface::open().await;
    let order = |id: u32| {
        let mut order = event(0, "Order Completed", json!({"order_id": id, "total": 1}));
        order["timestamp"] = json!(format!("2025-01-0{}T00:00:00Z", 1 + id % 3));
        order
    };
    surface.batch(BASIC, &Vec::from_iter((1..=150).map(order))).await;
    let (mut ids, mut next) = (Vec::new(), Some(String::new()));
    while let Some(page) = next {
        let body = surface.get(&format!("{ADA}/orders?limit=40{page}")).await.json();
        let orders = body["orders"].as_array().unwrap().iter();
        ids.extend(orders.map(|one| one["id"].as_str().map_or(0, |id| id.parse::<u32>().unwrap())));
        next = body["next"].as_str().map(|token| format!("&page={token}"));
        if let Some(page) = &next {
            let other = surface.get(&format!("{ADA}/matters?limit=1{page}")).await;
            assert_eq!(other.failure(), (400, "invalid_token".to_owned()));
        }
        surface.batch(BASIC, &[event(0, "Order Completed", json!({}))]).await;
        // This order is among the oldest, and moves to the front.
        surface.batch(BASIC, &[event(0, "Order Shipped", json!({"order_id": 3}))]).await;
    }
    ids.sort_unstable();
    // Each of the three later pages also has the new order, which has no id.
    assert_eq!(ids, Vec::from_iter([0; 3].into_iter().chain(1..=150)));
    surface.batch(BASIC, &[event(0, "Order Cancelled", json!({"order_id": 7}))]).await;
    for filter in ["id=%237", "state=cancelled"] {
        let body = surface.get(&format!("{ADA}/orders?{filter}")).await.json();
        assert_eq!((&body["total"], &body["orders"][0]["counted"]), (&json!(1), &json!(false)));
    }
    let totals = &surface.get(ADA).await.json()["orders"]["XXX"];
    assert_eq!((&totals["revenue"], &totals["cancelled"]), (&json!("149.00"), &json!(1)));
    let refused = surface.get(&format!("{ADA}/orders?state=lost")).await;
    assert!(refused.status == 400 && refused.text.contains("one of placed"), "{refused:?}");
}

#[tokio::test]
async fn a_matter_gets_an_id_and_only_an_open_one_closes() {
    let surface = Surface::open().await;
    let stated = state(&surface, TOKEN, "Promise Made", json!({"text": "a lid"})).await.json();
    // The clock of this sender is ahead.
    let mut tracked = event(0, "Promise Made", json!({"what": "a call", "due_at": "Friday"}));
    tracked["timestamp"] = json!(ago(-2));
    let verdict = surface.batch(BASIC, &[tracked]).await[0].take();
    assert!(verdict["detail"].as_str().unwrap().starts_with("invalid `due_at`"), "{verdict}");
    let kept = state(&surface, TOKEN, "Promise Kept", json!({})).await;
    assert!(kept.status == 400 && kept.text.contains("add its `id`"), "{kept:?}");
    let kept = state(&surface, TOKEN, "Promise Kept", json!({"id": verdict["matterId"]})).await;
    assert_eq!(kept.json()["matterId"], verdict["matterId"]);
    for (event, properties, reason) in [
        ("Promise Kept", json!({"id": verdict["matterId"]}), "already closed"),
        ("Ticket Solved", json!({"id": stated["matterId"]}), "no open one"),
        ("Promise Made", json!({"due_at": "next Friday"}), "invalid `due_at`"),
    ] {
        let refused = state(&surface, TOKEN, event, properties).await;
        assert!(refused.status == 400 && refused.text.contains(reason), "{refused:?}");
    }
    assert_eq!(surface.get(ADA).await.json()["seen"]["interactions"], 3);
    let claim = state(&surface, PUBLIC, "Promise Kept", json!({"id": stated["matterId"]})).await;
    assert_eq!(claim.failure(), (403, "forbidden".to_owned()));
    let open = surface.get(&format!("{ADA}/matters?state=open")).await.json();
    assert_eq!((&open["total"], &open["matters"][0]["id"]), (&json!(1), &stated["matterId"]));
}

#[tokio::test]
async fn a_cached_story_becomes_overdue_without_a_write() {
    let (surface, path) = (Surface::open().await, format!("{ADA}?fields=story"));
    let due = from_now(500);
    state(&surface, TOKEN, "Promise Made", json!({"due_at": due.to_string()})).await;
    surface.get(&path).await;
    sleep_until(due).await;
    assert_eq!(surface.get(&path).await.json()["story"]["matters"][0]["overdue"], true);
}

#[tokio::test]
async fn masks_join_no_tickets_and_a_pseudonym_closes_one() {
    const MASKED: &str = "Bearer token-that-is-masked";
    let token = "[[workspace.token]]\nname = \"masked\"\ntoken = \"token-that-is-masked\"\n\
                 scopes = [\"profiles:masked\", \"ingest\"]";
    let surface = Surface::with(&format!("{KEYS}{token}"), Options::default()).await;
    let messages = [
        event(
            3,
            "Ticket Opened",
            json!({"ticket_id": "4812001", "text": "Write to roe@example.com"}),
        ),
        event(2, "Ticket Opened", json!({"ticket_id": "4812777"})),
        event(1, "Ticket Solved", json!({"ticket_id": "4812777"})),
    ];
    surface.batch(BASIC, &messages).await;
    let read = async |query| surface.ask(&format!("GET {ADA}/matters?{query}"), MASKED, "").await;
    let open = read("state=open").await;
    assert!(!open.text.contains("4812001") && !open.text.contains("roe@"), "{open:?}");
    assert_eq!(open.json()["total"], 1);
    assert_eq!(read("id=4812001").await.json()["total"], 0);
    let id = json!({"id": open.json()["matters"][0]["id"]});
    let solved = state(&surface, MASKED, "Ticket Solved", id).await;
    assert!(solved.status == 200 && !solved.text.contains("4812001"), "{solved:?}");
    assert_eq!(read("state=closed").await.json()["total"], 2);
}

#[tokio::test]
async fn own_writes_are_no_visit_and_no_order() {
    let surface = Surface::open().await;
    surface.batch(BASIC, &[event(2_160, "Order Completed", json!({"order_id": 1}))]).await;
    let before = surface.get(ADA).await.json();
    let inferred = event(0, "Preference Inferred", json!({"topic": "size", "value": "m"}));
    surface.batch(BASIC, &[inferred, event(0, "Email Delivered", json!({}))]).await;
    assert_eq!(state(&surface, TOKEN, "Order Cancelled", json!({"order_id": 1})).await.status, 200);
    let after = surface.get(ADA).await.json();
    for member in ["/seen/last", "/seen/byChannel", "/activeDays", "/orders"] {
        assert_eq!(after.pointer(member).unwrap(), before.pointer(member).unwrap(), "{member}");
    }
}
