//! The harm and the baseline of small exports.

#![allow(clippy::unwrap_used)]

use acquaint_profile::Region;
use serde_json::{Value, json};

use super::truth::tests::truth;
use super::{Content, HarmReport, Owners, ScoreReport, Tally};

/// The line of an export with a page view, whose members `more` can replace.
pub(super) fn line(id: &str, profile: Option<&str>, identifiers: &[&str], more: &Value) -> String {
    let mut body = json!({
        "messageId": id, "profileId": profile, "type": "page", "channel": "web",
        "time": "2026-01-01T12:00:00.000Z", "identifiers": identifiers, "source": "shop",
        "trust": "server",
    });
    for (name, value) in more.as_object().into_iter().flatten() {
        body[name] = value.clone();
    }
    json!({ "interaction": body }).to_string()
}

/// A person, a profile, identifiers between spaces, and further members.
type Row = (&'static str, &'static str, String, Value);

fn row(person: &'static str, profile: &'static str, identifiers: &str, more: Value) -> Row {
    (person, profile, identifiers.to_owned(), more)
}

/// The report of messages. Only those of Ada have the scored class.
fn score(rows: &[Row]) -> ScoreReport {
    let mut text = String::from("messageId,person_id,cls\nnever-sent,ada,ok\n");
    for (index, (person, ..)) in rows.iter().enumerate() {
        let class = if *person == "ada" { "ok" } else { "other" };
        text.push_str(&format!("m{index:03},{person},{class}\n"));
    }
    let truth = truth(&text);
    let owners = Owners::default();
    let mut tally = Tally::new(&truth, &owners, Region::default()).unwrap();
    for (index, (_, profile, identifiers, more)) in rows.iter().enumerate() {
        let identifiers: Vec<&str> = identifiers.split(' ').collect();
        let profile = Some(*profile).filter(|profile| !profile.is_empty());
        let line = line(&format!("m{index:03}"), profile, &identifiers, more);
        tally.line(line.as_bytes()).unwrap();
    }
    ScoreReport::new(tally, 0)
}

fn track(event: &str, properties: Value) -> Value {
    json!({ "type": "track", "event": event, "properties": properties })
}

fn order() -> Value {
    track("Order Completed", json!({}))
}

fn identify(traits: Value) -> Value {
    json!({ "type": "identify", "traits": traits })
}

fn on(day: u32, mut message: Value) -> Value {
    message["time"] = format!("2026-01-{day:02}T12:00:00.000Z").into();
    message
}

/// The harm if Ada's profile has this message of Bob, who has most of his content elsewhere.
fn harm_with(foreign: Row, more: &[Row]) -> HarmReport {
    let ada = identify(json!({ "firstName": "Ada", "last_name": "Holt" }));
    let mut rows = vec![
        row("ada", "a", "user_id:ada loyalty_id:family anonymous_id:sofa", ada),
        row("bob", "b", "email:bob@example.com", order()),
        row("bob", "b", "email:bob@example.com", order()),
        foreign,
    ];
    rows.extend_from_slice(more);
    score(&rows).harm
}

#[test]
fn only_orders_conversations_traits_and_consents_harm() {
    let consent = json!({ "consent": { "categoryPreferences": { "ads": false } } });
    let cases = [
        (order(), Some(Content::Order)),
        (track("Order Shipped", json!({ "order_id": "7" })), Some(Content::Order)),
        (track("Call Received", json!({})), Some(Content::Conversation)),
        (track("Ticket Opened", json!({})), Some(Content::Conversation)),
        (identify(json!({ "city": "Kiel" })), Some(Content::Trait)),
        (json!({ "context": { "traits": { "city": "Kiel" } } }), Some(Content::Trait)),
        (json!({ "context": consent }), Some(Content::Consent)),
        (track("Unsubscribed", json!({})), Some(Content::Consent)),
        (
            track("Consent Updated", json!({ "purpose": "ads", "granted": true })),
            Some(Content::Consent),
        ),
        (json!({}), None),
        (track("Email Opened", json!({})), None),
        (identify(json!({ "city": " " })), None),
        (json!({ "type": "group", "event": "acme", "traits": { "plan": "pro" } }), None),
    ];
    for (message, expected) in cases {
        let harm = harm_with(row("bob", "a", "loyalty_id:family", message.clone()), &[]);
        let kinds = harm.harmed_by.iter().filter(|(_, customers)| **customers > 0);
        let kinds: Vec<Content> = kinds.map(|(content, _)| *content).collect();
        assert_eq!(kinds, Vec::from_iter(expected), "{message}");
        assert_eq!((harm.customers, harm.harmed), (2, kinds.len() as u64), "{message}");
        assert_eq!((harm.own_content, harm.content), (3, 3 + harm.harmed), "{message}");
    }
}

#[test]
fn harm_is_preventable_if_a_name_or_an_identifier_tells_the_persons_apart() {
    let cases = [
        ("loyalty_id:family", order(), 0),
        ("loyalty_id:family", identify(json!({ "given_name": "Bob" })), 1),
        ("loyalty_id:family", identify(json!({ "name": "Ada Brandt" })), 1),
        ("loyalty_id:family", identify(json!({ "name": "ADA holt" })), 0),
        // Ada never gave a birth date, so none contradicts her.
        ("loyalty_id:family", identify(json!({ "birthday": "1980-05-06" })), 0),
        ("email:Bob+shop@example.com loyalty_id:family", order(), 1),
        ("email:once@example.com loyalty_id:family", order(), 0),
    ];
    for (identifiers, message, expected) in cases {
        let harm = harm_with(row("bob", "a", identifiers, message.clone()), &[]);
        assert_eq!((harm.harmed, harm.preventable), (1, expected), "{identifiers} {message}");
    }
}

#[test]
fn a_sign_covers_an_own_browser_and_one_day_of_a_shared_one() {
    for (browser, day, expected) in [("own", 9, 1), ("sofa", 2, 1), ("sofa", 9, 0)] {
        let browser = format!("anonymous_id:{browser}");
        let named = row("bob", "b", &browser, on(day, identify(json!({ "firstName": "Bob" }))));
        let harm = harm_with(row("bob", "a", &browser, on(2, order())), &[named]);
        assert_eq!((harm.harmed, harm.preventable), (1, expected), "{browser} on day {day}");
    }
}

#[test]
fn a_customer_has_the_profile_with_most_of_her_content() {
    let view = row("ada", "browser", "anonymous_id:x", json!({}));
    let harm = score(&[
        view.clone(),
        view,
        row("ada", "a", "user_id:ada", order()),
        row("ada", "", "email:ada@example.com", order()),
        row("bob", "browser", "anonymous_id:x", order()),
        row("", "a", "user_id:ada", order()),
        row("cem", "", "user_id:cem", order()),
    ])
    .harm;
    assert_eq!((harm.customers, harm.harmed, harm.harmed_share), (3, 0, 0.0));
    assert_eq!((harm.content, harm.own_content, harm.own_content_share), (4, 2, 0.5));
}

#[test]
fn flat_matching_merges_until_a_second_login_demotes_the_shared_identifier() {
    let baseline = |second: &str| {
        let rows = [
            row("bob", "b", second, on(2, order())),
            row("ada", "a", "user_id:ada email:home@example.com", on(1, order())),
            row("ada", "a", "email:home@example.com", on(3, order())),
        ];
        let harm = score(&rows).flat_matching;
        (harm.harmed, harm.own_content)
    };
    assert_eq!(baseline("email:home@example.com phone:+12125550123"), (2, 3));
    // Ada was first, so the address stays with her.
    assert_eq!(baseline("user_id:bob email:home@example.com"), (0, 3));
}

#[test]
fn flat_matching_takes_five_browsers_a_week_and_no_blocked_value() {
    let own_content = |days_apart: u32| {
        let mut rows = Vec::new();
        for index in 0..7 {
            let browser = format!("anonymous_id:browser-{index}");
            let day = 1 + index * days_apart;
            rows.push(row("ada", "a", &format!("user_id:ada {browser}"), on(day, json!({}))));
            rows.push(row("ada", "a", &browser, on(day, order())));
        }
        score(&rows).flat_matching.own_content
    };
    assert_eq!((own_content(0), own_content(2)), (5, 7));
    let rows = [
        row("ada", "a", "email:ada@example.com loyalty_id:00-00", order()),
        row("bob", "b", "email:bob@example.com loyalty_id:00-00", order()),
    ];
    assert_eq!(score(&rows).flat_matching.harmed, 0);
}

#[test]
fn flat_matching_ends_at_a_hundred_merges() {
    let mut rows = vec![row("ada", "a", "user_id:ada", order())];
    for index in 0..110 {
        let identifier = format!("own_{index}:value");
        rows.push(row("ada", "a", &identifier, order()));
        rows.push(row("ada", "a", &format!("user_id:ada {identifier}"), json!({})));
    }
    assert_eq!(score(&rows).flat_matching.own_content, 101);
}
