//! Worse is never better, for seeded random histories of chats and tickets.

use acquaint_experience_model::Definitions;
use acquaint_profile::{Interaction, Timestamp};
use rand::prelude::*;
use serde_json::{Value as Json, json};

use crate::support::*;

const SEEDS: u64 = 150;
/// The events of a request, a reply and an end, and the name of their id.
const KINDS: [[&str; 4]; 2] = [
    ["Live Chat Message Sent", "Live Chat Message Received", "Chat Ended", "conversation_id"],
    ["Ticket Opened", "Ticket Replied", "Ticket Solved", "ticket_id"],
];

fn some_time(random: &mut StdRng) -> i64 {
    NOW - random.random_range(4 * DAY..14 * DAY)
}

fn case(random: &mut StdRng, id: u32) -> Vec<Interaction> {
    let [request, reply, end, key] = *KINDS.choose(random).unwrap();
    let topic = [None, Some("size"), Some("parcel")].choose(random).unwrap();
    let sentiment = [None, None, Some("-0.8"), Some("0.7")].choose(random).unwrap();
    let mut time = some_time(random);
    let mut sent =
        vec![message(time, request, json!({key: id, "topic": topic, "sentiment": sentiment}))];
    for (event, fields) in [
        (reply, json!({key: id, "from": "bot"})),
        (reply, json!({key: id, "from": "agent"})),
        (reply, json!({key: id, "from": "customer"})),
        (reply, json!({key: id, "from": "agent"})),
        (reply, json!({key: id, "from": "customer"})),
        (end, json!({key: id})),
        (
            "Survey Answered",
            json!({key: id, "survey": "csat", "score": random.random_range(1..=5)}),
        ),
    ] {
        time += [60_000, HOUR, 12 * HOUR].choose(random).unwrap();
        sent.extend(random.random_bool(0.6).then(|| message(time, event, fields)));
    }
    sent
}

fn history(random: &mut StdRng) -> Vec<Interaction> {
    // An old case gives every rate a value, and clicks keep the friction below one for each touch.
    let mut sent = friendly(NOW - 60 * DAY, "old");
    sent.extend((0..20).map(|ms| event(NOW - ms, "Product Viewed")));
    sent.extend((0..random.random_range(1..5)).flat_map(|id| case(random, id)));
    sent
}

fn friendly(time: i64, id: &str) -> Vec<Interaction> {
    let fields = json!({"conversation_id": id, "text": "Love it! Is there a blue one?"});
    Vec::from_iter(
        KINDS[0][..3].iter().zip(time..).map(|(name, time)| message(time, name, fields.clone())),
    )
}

/// The figures of service, each greater where it is worse.
fn trouble(sent: &[Interaction]) -> Vec<(&'static str, i128)> {
    with_customer(sent, &Definitions::default(), |customer| {
        let moment = customer.at(Timestamp(NOW));
        let (own, all) = (moment.measures(), [moment.contribution()]);
        let value = |name| ask(&all, ever(name)).total.value.unwrap().0;
        let mut figures = vec![
            ("points", own.friction.score.into()),
            ("bad_experiences", own.bad_experiences.len() as i128),
        ];
        figures.extend(["fcr", "within_2h"].map(|name| (name, -value(name))));
        figures.extend(["friction", "waiting"].map(|name| (name, value(name))));
        figures
    })
}

/// Checks that no figure is better for `worse`, and returns whether one differs.
#[track_caller]
fn is_worse(worse: &[Interaction], better: &[Interaction], seed: u64) -> bool {
    let (worse, better) = (trouble(worse), trouble(better));
    assert!(worse.iter().zip(&better).all(|(a, b)| a >= b), "seed {seed}: {worse:?} {better:?}");
    worse != better
}

#[test]
fn removing_a_reply_improves_nothing() {
    let mut changes = 0;
    for seed in 0..SEEDS {
        let sent = history(&mut StdRng::seed_from_u64(seed));
        for (place, one) in sent.iter().enumerate() {
            if one.properties.get("from").is_some_and(|side| side.as_str() == Some("agent")) {
                let without = [&sent[..place], &sent[place + 1..]].concat();
                changes += u64::from(is_worse(&without, &sent, seed));
            }
        }
    }
    assert!(changes > SEEDS);
}

#[test]
fn a_complaint_improves_nothing() {
    for seed in 0..SEEDS {
        let random = &mut StdRng::seed_from_u64(seed);
        let sent = history(random);
        let kinds = [
            Json::Null,
            json!({"ticket_id": 0, "sentiment": -1}),
            json!({"text": "Awful", "emotion": "angry"}),
        ];
        for fields in kinds {
            let with = [sent.clone(), vec![message(some_time(random), "Complaint Filed", fields)]];
            assert!(is_worse(&with.concat(), &sent, seed), "seed {seed}");
        }
    }
}

#[test]
fn friendly_contact_worsens_nothing() {
    let mut changes = 0;
    for seed in 0..SEEDS {
        let random = &mut StdRng::seed_from_u64(seed);
        let sent = history(random);
        let chats = ["a", "b", "c"].map(|id| friendly(some_time(random), id)).concat();
        changes += u64::from(is_worse(&sent, &[sent.clone(), chats].concat(), seed));
    }
    assert!(changes > SEEDS / 2);
}

#[test]
fn a_late_reply_to_thanks_is_no_slow_response() {
    let step = |days_ago: i64, name, text| {
        message(NOW - days_ago * DAY, name, json!({"conversation_id": "c", "text": text}))
    };
    let old = friendly(NOW - 60 * DAY, "old");
    let thanks = [step(9, KINDS[0][0], "Thanks!"), step(8, KINDS[0][1], "You are welcome")];
    assert_eq!(trouble(&[&old[..], &thanks].concat()), trouble(&old));
}

#[test]
fn a_ticket_that_moves_away_is_neither_answered_nor_resolved() {
    for (moved, expected) in [(false, 1), (true, 0)] {
        let sent = [
            message(NOW - 20 * DAY, "Ticket Opened", json!({"ticket_id": 7})),
            message(NOW - 19 * DAY, "Ticket Closed", json!({"ticket_id": 7, "moved": moved})),
        ];
        let definitions = Definitions::default();
        let own = [with_customer(&sent, &definitions, |one| one.at(Timestamp(NOW)).contribution())];
        for measure in ["first_response", "resolution", "fcr"] {
            assert_eq!(ask(&own, ever(measure)).total.n, expected, "{measure}, {moved}");
        }
    }
}
