//! The search in a timeline, and the topic of a context.

use acquaint_http::Options;
use serde_json::{Value, json};

use super::{ADA, event};
use crate::statements::ago;
use crate::{BASIC, KEYS, Surface, TOKEN};

pub(super) fn chat(days_ago: i64, from: &str, text: &str) -> Value {
    let properties = json!({"conversation_id": format!("c{days_ago}"), "from": from, "text": text});
    event(24 * days_ago - i64::from(from == "agent"), "Chat Message", properties)
}

pub(super) async fn card(surface: &Surface, query: &str) -> String {
    let body = surface.get(&format!("{ADA}/context?{query}")).await.json();
    body["text"].as_str().unwrap_or_else(|| panic!("{body}")).to_owned()
}

pub(super) async fn search(surface: &Surface, query: &str) -> Value {
    surface.get(&format!("{ADA}/timeline?consistency=strong&q={query}")).await.json()
}

/// A node with the least budget of a read.
pub(super) async fn with_small_budget() -> Surface {
    Surface::with(&format!("{KEYS}\n[read]\nbytes_max = 1048576\n"), Options::default()).await
}

/// Sends 2 MB, with the word `parcel` in each of 100 days.
pub(super) async fn bury(surface: &Surface) {
    let text = format!("parcel {}", "x".repeat(20_000));
    let chats = Vec::from_iter((1..=100).map(|day| chat(day, "customer", &text)));
    for batch in chats.chunks(20) {
        surface.batch(BASIC, batch).await;
    }
}

async fn with_kettle() -> Surface {
    let surface = Surface::open().await;
    let mut messages =
        vec![chat(200, "customer", "My kettle leaks"), chat(200, "agent", "We will swap it")];
    for day in 1..=30 {
        messages.push(chat(day, "customer", &format!("Where is my parcel number {day}?")));
        messages.push(chat(day, "agent", "It is on its way"));
    }
    surface.batch(BASIC, &messages).await;
    surface
}

#[tokio::test]
async fn a_question_finds_an_old_chat_with_its_reply() {
    let surface = with_kettle().await;
    let found = search(&surface, "What+did+you+tell+me+about+leaking+kettles").await;
    assert_eq!(found["interactions"][0]["properties"]["text"], "My kettle leaks");
    let hit = &found["hits"][0];
    assert_eq!([&hit["passage"]["speaker"], &hit["passage"]["conversation"]], ["customer", "c200"]);
    assert_eq!(
        [&hit["related"][0]["speaker"], &hit["related"][0]["text"]],
        ["agent", "We will swap it"]
    );

    let day = &hit["passage"]["time"].as_str().unwrap()[..10];
    let text = card(&surface, "topic=What+did+you+tell+me+about+the+kettle").await;
    let lines = format!("\"My kettle leaks\" ({day})\n- agent on chat: \"We will swap it\"");
    assert!(text.contains(&lines), "{text}");
    let text = card(&surface, "topic=parcel+1&budget=8000").await;
    assert_eq!(text.matches("number 1?").count(), 1, "{text}");

    for filter in [format!("from={}", ago(100 * 86_400)), "channel=web".to_owned()] {
        assert_eq!(search(&surface, &format!("kettle&{filter}")).await["interactions"], json!([]));
    }
    let long = "kettle+".repeat(400);
    assert!(search(&surface, &long).await.to_string().contains("limit of 2000 bytes"));
    assert!(card(&surface, &format!("topic={long}")).await.contains("swap"));
}

#[tokio::test]
async fn a_hit_brings_the_reply_that_follows_many_reminders() {
    let surface = with_kettle().await;
    let turn = |hour: i64| {
        let (from, text) = match hour {
            0 => ("customer", "My toaster smokes"),
            8 => ("agent", "Unplug it"),
            _ => ("customer", "Anybody?"),
        };
        event(9_000 - hour, "Chat Message", json!({"chat_id": 1, "from": from, "text": text}))
    };
    surface.batch(BASIC, &Vec::from_iter((0..16).map(turn))).await;
    assert!(card(&surface, "topic=toaster&budget=250").await.contains("Unplug it"));
}

#[tokio::test]
async fn what_is_open_or_refused_precedes_the_hits() {
    let surface = with_kettle().await;
    let refusal = event(9_000, "Consent Updated", json!({"purpose": "calls", "granted": false}));
    surface.batch(BASIC, &[refusal, event(9_000, "Promise Made", json!({"what": "a lid"}))]).await;
    let text = card(&surface, "topic=parcel&budget=190").await;
    assert!(text.contains("calls: refused") && text.contains("promised: a lid"), "{text}");
}

#[tokio::test]
async fn products_and_properties_are_found_with_the_events_of_their_id() {
    let surface = Surface::open().await;
    let mut messages = Vec::new();
    for day in 1..=60 {
        let mut products = vec![json!({"name": "Green tea"}); 40];
        products.extend((day == 60).then(|| json!({"name": "Steel kettle"})));
        messages.push(event(
            24 * day,
            "Order Completed",
            json!({"order_id": day, "products": products}),
        ));
        let instrument = (day == 60).then_some("violin");
        messages.push(event(
            24 * day,
            "Lesson Booked",
            json!({"level": 1, "instrument": instrument}),
        ));
    }
    messages.push(event(1_400, "Order Cancelled", json!({"orderId": "#60", "reason": "dented"})));
    messages.push(event(1_400, "Ticket Solved", json!({"ticket_id": 60})));
    surface.batch(BASIC, &messages).await;
    let related = search(&surface, "kettle").await["hits"][0]["related"].take();
    assert_eq!([&related[0]["event"], &related[1]], [&json!("Order Cancelled"), &Value::Null]);
    let text = card(&surface, "topic=kettle").await;
    assert!(text.contains("Steel kettle") && text.contains("dented"), "{text}");
    assert!(card(&surface, "topic=violin").await.contains("instrument violin"));
}

#[tokio::test]
async fn pages_have_each_hit_once_beyond_the_budget_and_while_messages_arrive() {
    let surface = with_small_budget().await;
    surface.batch(BASIC, &[chat(200, "customer", "My kettle leaks")]).await;
    bury(&surface).await;
    assert!(card(&surface, "topic=kettle&budget=2000").await.contains("only the later part"));
    let mut found = search(&surface, "kettle").await;
    assert_eq!([&found["truncated"], &found["interactions"]], [&json!(true), &json!([])]);
    while let Some(older) = found["older"].as_str() {
        let other = search(&surface, &format!("tea&page={older}")).await;
        assert_eq!(other["error"]["code"], "invalid_token");
        found = search(&surface, &format!("kettle&page={older}")).await;
    }
    assert_eq!(found["hits"][0]["passage"]["text"], "My kettle leaks");

    let (mut ids, mut next) = (Vec::new(), Some(String::new()));
    while let Some(page) = next {
        let found = search(&surface, &format!("parcel&limit=30{page}")).await;
        let hits = found["hits"].as_array().unwrap().iter();
        ids.extend(hits.map(|hit| hit["passage"]["conversation"].clone()));
        next = found["next"].as_str().map(|token| format!("&page={token}"));
        surface.batch(BASIC, &[chat(0, "customer", "parcel")]).await;
    }
    assert_eq!(ids, Vec::from_iter((1..=100).map(|day| format!("c{day}"))));
}

#[tokio::test]
async fn hits_and_values_follow_a_merge_and_its_undoing() {
    let surface = with_kettle().await;
    let mut other = chat(300, "customer", "My toaster smokes");
    other["userId"] = "bo".into();
    other["context"] = json!({"traits": {"city": "Ulm"}});
    surface.batch(BASIC, &[other]).await;
    let read = async || {
        let hits = search(&surface, "toaster+kettle").await.to_string();
        hits + &surface.get(&format!("{ADA}/traits/city/history")).await.text
    };
    let before = read().await;
    let link = json!({"kind": "must_link", "a": "user_id:ada", "b": "user_id:bo", "author": "ops", "reason": "one person"});
    let fact = surface.ask("POST /v1/facts", TOKEN, link.to_string()).await.json();
    let merged = read().await;
    assert!(merged.contains("smokes") && merged.contains("Ulm"), "{fact} {merged}");
    surface.ask(&format!("DELETE /v1/facts/{}", fact["id"].as_str().unwrap()), TOKEN, "").await;
    assert!(read().await == before && !before.contains("smokes"));
}

#[tokio::test]
async fn a_card_has_no_internal_words_and_quotes_no_summary() {
    let surface = Surface::open().await;
    let call = json!({"direction": "inbound", "summary": "Asked about a refund"});
    let mut messages = vec![
        event(900, "Call Completed", call),
        event(3, "Payment Failed", json!({"message": "card declined"})),
        event(2, "Survey Answered", json!({"survey": "nps", "score": 1})),
    ];
    let order = |year: i64| event(1 + 8_760 * year, "Order Completed", json!({"total": 5}));
    messages.extend((0..12).map(order));
    surface.batch(BASIC, &messages).await;
    for query in ["budget=8000", "budget=8000&topic=refund+declined"] {
        let text = card(&surface, query).await;
        assert!(text.contains("Asked about a refund") && text.contains("card declined"), "{text}");
        for word in ["\"", "activeDays", "on server", "user_id", "RFM", "friction", "detractor"] {
            assert!(!text.contains(word), "{word} in {text}");
        }
    }
}
