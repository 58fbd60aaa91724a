//! The later statement wins: within a batch, within a millisecond, and against a fast clock.

use serde_json::{Value, json};

use super::{PUBLIC, ago, decision, with};
use crate::{BASIC, Surface};

const SECOND: &str = "2026-01-31T12:00:00Z";

/// The members of two messages that follow each other, without their ids.
fn times() -> [[Value; 2]; 3] {
    let at = |time: &str| json!({"timestamp": time});
    let close = [at("2026-01-31T12:00:00.123400Z"), at("2026-01-31T12:00:00.123600Z")];
    [[json!({}), json!({})], [at(SECOND), at(SECOND)], close]
}

fn identify(user: &str, plan: &str, members: &Value) -> Value {
    let traits = json!({"plan": plan, "preferences": {"diet": plan}});
    with(json!({"type": "identify", "userId": user, "traits": traits}), members.clone())
}

fn track(user: &str, event: &str, properties: Value) -> Value {
    json!({"type": "track", "userId": user, "event": event, "properties": properties})
}

/// The messages with ids in descending order, so that the ids put the first one last.
fn numbered(messages: impl IntoIterator<Item = Value>) -> Vec<Value> {
    let named = |(message, number): (Value, u32)| {
        with(message, json!({"messageId": format!("m-{number}")}))
    };
    messages.into_iter().zip((10..100).rev()).map(named).collect()
}

#[tokio::test]
async fn the_later_of_two_statements_holds() {
    let surface = Surface::open().await;
    for (form, [first, second]) in times().iter().enumerate() {
        for batch_messages in [1, 2] {
            let user = format!("u-{form}-{batch_messages}");
            let sent = numbered([identify(&user, "trial", first), identify(&user, "paid", second)]);
            for batch in sent.chunks(batch_messages) {
                surface.batch(BASIC, batch).await;
            }
            // A retry keeps the sequence of the first receipt.
            surface.batch(BASIC, &sent[..1]).await;
            let profile = surface.profile(&format!("user_id:{user}")).await;
            assert_eq!(profile["traits"]["plan"], "paid", "{user}");
            assert_eq!(profile["preferences"][0]["value"], "paid", "{user}");
            assert_eq!(profile["interactions"][0]["traits"]["plan"], "paid", "{user}");
        }
    }
}

#[tokio::test]
async fn microseconds_count_before_the_order_of_receipt() {
    let surface = Surface::open().await;
    let [.., [first, second]] = times();
    surface
        .batch(BASIC, &[identify("ada", "paid", &second), identify("ada", "trial", &first)])
        .await;
    assert_eq!(surface.profile("user_id:ada").await["traits"]["plan"], "paid");
}

#[tokio::test]
async fn the_sequence_holds_across_the_identifiers_of_a_customer() {
    let surface = Surface::open().await;
    let browser = json!({"anonymousId": "tab"});
    let guest = with(identify("ada", "paid", &browser), json!({"userId": null}));
    surface.batch(BASIC, &numbered([identify("ada", "trial", &browser), guest])).await;
    assert_eq!(surface.profile("user_id:ada").await["traits"]["plan"], "paid");
}

#[tokio::test]
async fn an_opt_out_wins_a_tie() {
    let surface = Surface::open().await;
    for (form, pair) in times().into_iter().enumerate() {
        for is_granted_first in [true, false] {
            let user = format!("u-{form}-{is_granted_first}");
            let decisions = pair.clone().into_iter().zip([is_granted_first, !is_granted_first]);
            let sent = decisions
                .map(|(time, granted)| decision(granted, with(time, json!({"userId": user}))));
            surface.batch(BASIC, &numbered(sent)).await;
            assert_eq!(surface.granted(&format!("user_id:{user}")).await, false, "{user}");
        }
    }
}

#[tokio::test]
async fn a_timeline_has_the_order_of_a_batch_on_every_page() {
    let surface = Surface::open().await;
    let names = Vec::from_iter((0..12).map(|number| format!("Step {number}")));
    surface.batch(BASIC, &numbered(names.iter().map(|name| track("ada", name, json!({}))))).await;
    let mut found = Vec::new();
    let mut page = String::new();
    loop {
        let path = format!("/v1/profiles/user_id:ada/timeline?limit=5{page}");
        let body = surface.get(&path).await.json();
        let interactions = body["interactions"].as_array().unwrap();
        found.extend(interactions.iter().map(|one| one["event"].as_str().unwrap().to_owned()));
        let Some(next) = body["next"].as_str() else { break };
        page = format!("&page={next}");
    }
    found.reverse();
    assert_eq!(found, names);
}

#[tokio::test]
async fn steps_and_scores_without_times_follow_their_batch() {
    let surface = Surface::open().await;
    let step = |event: &str| track("ada", event, json!({"ticket_id": 7}));
    let answer =
        |score: u8| track("ada", "Survey Answered", json!({"survey": "nps", "score": score}));
    let steps = ["Ticket Opened", "Ticket Solved", "Ticket Reopened", "Ticket Solved"].map(step);
    surface.batch(BASIC, &numbered(steps.into_iter().chain([9, 3].map(answer)))).await;
    let page = surface.get("/v1/profiles/user_id:ada/matters").await.json();
    let ticket = page["matters"].as_array().unwrap().iter().find(|one| one["id"] == "7");
    assert_eq!(ticket.unwrap()["state"], "closed", "{page}");
    let profile = surface.profile("user_id:ada").await;
    assert_eq!(profile["surveys"]["nps"]["last"].as_f64(), Some(3.0), "{profile}");
}

#[tokio::test]
async fn a_correction_holds_against_a_clock_that_is_minutes_fast() {
    let surface = Surface::open().await;
    let fast =
        [json!({"timestamp": ago(-170), "sentAt": ago(-180)}), json!({"timestamp": ago(-180)})];
    for (number, members) in fast.iter().enumerate() {
        let user = format!("u-{number}");
        surface.batch(PUBLIC, &[identify(&user, "trial", members)]).await;
        surface.batch(PUBLIC, &[identify(&user, "paid", &json!({}))]).await;
        assert_eq!(surface.profile(&format!("user_id:{user}")).await["traits"]["plan"], "paid");
    }
    // The request of a right clock has stalled, and arrives after a later one.
    for (plan, seconds) in [("paid", 5), ("trial", 31)] {
        let members = json!({"timestamp": ago(seconds), "sentAt": ago(seconds - 1)});
        surface.batch(PUBLIC, &[identify("stalled", plan, &members)]).await;
    }
    assert_eq!(surface.profile("user_id:stalled").await["traits"]["plan"], "paid");
}
