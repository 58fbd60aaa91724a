//! The context tells the story: nothing stands twice, and nothing is dropped unsaid.

use serde_json::json;

use super::{ADA, event};
use crate::statements::PUBLIC;
use crate::{BASIC, Surface};

async fn text(surface: &Surface, budget: usize) -> String {
    let context = surface.get(&format!("{ADA}/context?budget={budget}")).await.json();
    context["text"].as_str().unwrap().to_owned()
}

#[tokio::test]
async fn each_fact_stands_once_whatever_follows_it() {
    let surface = Surface::open().await;
    let order = json!({"order_id": "Z-123", "total": "80 EUR", "tax": 12.77, "products": [{"name": "Kettle"}]});
    let messages = [
        json!({"type": "group", "userId": "ada", "groupId": "g", "traits": {"name": "Hale Tools"}}),
        event(90, "Order Completed", order.clone()),
        event(89, "Order Completed", order),
        event(80, "Order Shipped", json!({"order_id": "Z-123", "tracking_number": "JD014"})),
        event(70, "Payment Failed", json!({"error": {"cause": "card expired"}})),
        event(60, "Ticket Opened", json!({"id": "T-9", "text": "wrong invoice"})),
        event(50, "Live Chat Message Sent", json!({"message_body": "It leaks", "sentiment": -0.7})),
        event(40, "Note Added", json!({"text": "be patient"})),
        event(
            30,
            "Survey Answered",
            json!({"survey": "csat", "score": 2, "scale": "1-5", "text": "too slow"}),
        ),
        event(20, "Locker Chosen", json!({"place": {"street": "Elm Row"}})),
        event(10, "SMS Sent", json!({"text": "Your code"})),
    ];
    surface.batch(BASIC, &messages).await;
    surface
        .batch(PUBLIC, &vec![event(1, "Product Viewed", json!({"description": "Soft"})); 100])
        .await;
    let whole = text(&surface, 8_000).await;
    let once = "Hale Tools|Z-123: shipped|Kettle|JD014|12.77|card expired|T-9|wrong invoice|-0.7|\
        last contact:\n- customer on chat: \"It leaks\"|Note Added: be patient|2 of 1-5|too slow|\
        Elm Row|Soft|backend";
    for part in once.split('|') {
        assert_eq!(whole.matches(part).count(), 1, "{part}: {whole}");
    }
    assert!(!whole.contains("Left out") && !whole.contains('…'), "{whole}");
    let short = text(&surface, 280).await;
    assert!(short.contains("JD014 …") && short.contains("Left out"), "{short}");

    let claim = |id| event(0, "Order Completed", json!({"order_id": id}));
    surface.batch(PUBLIC, &Vec::from_iter((0..300).map(claim))).await;
    let flooded = text(&surface, 600).await;
    assert!(
        flooded.contains("Z-123") && flooded.contains("more orders, older history"),
        "{flooded}"
    );
}

#[tokio::test]
async fn subscriptions_and_parcels_have_a_state_each() {
    let surface = Surface::open().await;
    let mut messages = vec![
        event(9_000, "Subscription Started", json!({"subscription_id": "S-1", "plan": "Tea club"})),
        event(8_000, "Subscription Started", json!({"subscription_id": "S-2"})),
        event(7_000, "Subscription Cancelled", json!({"subscription_id": "S-2"})),
        event(30, "Order Completed", json!({"order_id": "A-7", "total": "80 EUR"})),
        event(20, "Order Shipped", json!({"order_id": "A-7", "tracking_number": ["P1", "P2"]})),
        event(10, "Order Delivered", json!({"order_id": "A-7", "tracking_number": "P1"})),
    ];
    // No number of later events hides a subscription.
    messages.extend((100..160).map(|hours| event(hours, "Seat Booked", json!({}))));
    surface.batch(BASIC, &messages).await;
    let context = text(&surface, 2_000).await;
    for part in [
        "subscription S-1: running",
        "subscription S-2: cancelled",
        "A-7: partially delivered",
        "parcel P1 delivered; parcel P2 shipped",
    ] {
        assert!(context.contains(part), "{part}: {context}");
    }
    let profile = surface.get(&format!("{ADA}?fields=story,stage")).await.json();
    assert_eq!(profile["story"]["subscriptions"][0]["plan"], "Tea club");
    assert_eq!(profile["stage"]["name"], "purchase");
    let shipped = surface.get(&format!("{ADA}/orders?state=shipped")).await.json();
    assert_eq!(shipped["orders"][0]["state"], "partially_delivered");
    let refund = event(5, "Order Refunded", json!({"order_id": "A-7", "total": "5 EUR"}));
    surface.batch(BASIC, &[refund]).await;
    let shipped = surface.get(&format!("{ADA}/orders?state=shipped")).await.json();
    assert_eq!(shipped["orders"][0]["state"], "partially_refunded");
}
