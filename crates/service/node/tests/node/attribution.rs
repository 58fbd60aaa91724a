//! Interactions with a shared identifier are attributed by strand and by day, each exactly once.

use std::collections::{BTreeMap, BTreeSet};
use std::sync::Arc;

use acquaint_api::ErrorCode;
use acquaint_customer_view::TimelineOptions;
use acquaint_node::Node;
use acquaint_profile::Day;
use serde_json::{Value, json};

use super::support::{caller, export, ingest, key, lookup, open};

/// 1 February 2026.
const FEBRUARY: Day = Day(20_485);

/// A message on a day in February with these members.
fn on(day: u32, id: &str, members: Value) -> Value {
    let mut message = json!({"type": "track", "messageId": id, "event": "Seen",
        "timestamp": format!("2026-02-{day:02}T10:00:00Z")});
    for (name, value) in members.as_object().unwrap() {
        message[name] = value.clone();
    }
    message
}

fn phone(mut members: Value) -> Value {
    members["context"] = json!({"traits": {"phone": "+1 205 555 0143"}});
    members
}

fn device(mut members: Value) -> Value {
    members["context"] = json!({"device": {"id": "till-1"}});
    members
}

/// The messages of an export by profile. Fails if a message occurs twice or without a profile.
async fn exported(node: &Arc<Node>) -> BTreeMap<String, BTreeSet<String>> {
    let mut owners: BTreeMap<String, BTreeSet<String>> = BTreeMap::new();
    let (mut seen, mut profiles) = (BTreeSet::new(), BTreeMap::new());
    for line in export(node).await.lines() {
        let line: Value = serde_json::from_str(line).unwrap();
        if let Some(profile) = line.get("profile") {
            let id = profile["id"].as_str().unwrap().to_owned();
            let twice = profiles.insert(id, profile.clone());
            assert!(twice.is_none(), "{profile}");
            continue;
        }
        let line = &line["interaction"];
        let message = line["messageId"].as_str().unwrap();
        assert!(seen.insert(message.to_owned()), "{message} twice");
        let owner = line["profileId"].as_str().unwrap().to_owned();
        owners.entry(owner).or_default().insert(message.to_owned());
    }
    // A profile is the sum of exactly these messages.
    for (id, profile) in profiles {
        let count = owners.get(&id).map_or(0, BTreeSet::len);
        assert_eq!(profile["seen"]["interactions"], count, "{profile}");
    }
    owners
}

/// All messages of a customer, page by page.
async fn walked(node: &Arc<Node>, of: &str, limit: usize) -> Vec<String> {
    let mut options = TimelineOptions { limit, ..TimelineOptions::default() };
    let mut found = Vec::new();
    loop {
        let page = node.query.timeline(&caller(node), key(of), options.clone()).await.unwrap();
        found.extend(page.interactions.into_iter().map(|one| one.message_id));
        match page.next {
            Some(next) => options.page = Some(next),
            None => return found,
        }
    }
}

/// Checks that lookup, timeline and export attribute these messages to this customer.
async fn assert_theirs(node: &Arc<Node>, of: &str, messages: &[&str]) {
    let body = lookup(node, of).await.unwrap();
    let seen = body.seen.unwrap().interactions;
    assert_eq!(seen, messages.len() as u64, "{of}");
    for limit in [1, 2, 100] {
        assert_eq!(walked(node, of, limit).await, messages, "{of} by {limit}");
    }
    let expected: BTreeSet<String> = messages.iter().map(ToString::to_string).collect();
    assert_eq!(exported(node).await[&body.id], expected, "{of}");
}

/// Checks that the identifier names no customer, and has exactly these messages to itself.
async fn assert_shared(node: &Arc<Node>, of: &str, people: &[&str], messages: &[&str]) {
    let error = lookup(node, of).await.unwrap_err();
    assert_eq!(error.code(), ErrorCode::IdentifierShared, "{of}: {error}");
    let mut owners = exported(node).await;
    for person in people {
        assert!(!error.to_string().contains(person), "{error}");
        let id = lookup(node, person).await.unwrap().id;
        owners.remove(&id);
    }
    if messages.is_empty() {
        assert!(owners.is_empty(), "{of}: {owners:?}");
        return;
    }
    let expected: BTreeSet<String> = messages.iter().map(ToString::to_string).collect();
    assert_eq!(owners.values().collect::<Vec<_>>(), [&expected], "{of}");
    for id in owners.keys() {
        let error = lookup(node, id).await.unwrap_err();
        assert_eq!(error.code(), ErrorCode::IdentifierShared, "{id}: {error}");
        // A published profile id leads to its successors, if there are any.
        let successors = error.detail().successors.unwrap();
        let mut known = BTreeSet::new();
        for person in people {
            known.insert(lookup(node, person).await.unwrap().id);
        }
        assert!(!successors.more);
        assert_eq!(successors.profiles.into_iter().collect::<BTreeSet<_>>(), known);
    }
}

#[tokio::test(flavor = "multi_thread")]
async fn a_call_from_a_shared_number_goes_to_the_owner_of_the_next_identifier() {
    let directory = tempfile::tempdir().unwrap();
    let node = open(directory.path(), 3).await;
    let messages = [
        on(1, "a1", phone(json!({"userId": "ada"}))),
        on(2, "a2", phone(json!({"userId": "ada"}))),
        on(1, "b1", phone(json!({"userId": "bo"}))),
        on(2, "b2", phone(json!({"userId": "bo"}))),
        on(3, "a3", json!({"userId": "ada", "anonymousId": "browser-a"})),
        on(4, "a4", phone(json!({"anonymousId": "browser-a"}))),
        on(6, "a5", phone(json!({"anonymousId": "browser-a"}))),
    ];
    ingest(&node, &messages).await;
    assert_theirs(&node, "user_id:ada", &["a5", "a4", "a3", "a2", "a1"]).await;
    assert_theirs(&node, "user_id:bo", &["b2", "b1"]).await;
    let people = ["user_id:ada", "user_id:bo"];
    assert_shared(&node, "phone:+12055550143", &people, &[]).await;
    node.shutdown().await;
}

#[tokio::test(flavor = "multi_thread")]
async fn a_message_with_an_address_and_another_name_goes_to_the_sender() {
    let directory = tempfile::tempdir().unwrap();
    let node = open(directory.path(), 3).await;
    let typed = |name: &str, browser: &str| {
        json!({"type": "identify", "anonymousId": browser,
            "traits": {"email": "ada@x.example", "firstName": name}})
    };
    let messages = [
        on(1, "a1", typed("Ada", "browser-a")),
        on(2, "a2", typed("Ada", "browser-a")),
        on(3, "a3", json!({"userId": "ada", "context": {"traits": {"email": "ada@x.example"}}})),
        on(1, "b1", json!({"userId": "bo", "anonymousId": "browser-b"})),
        // Bo books a table for both, with Ada's address.
        on(4, "b2", typed("Bo", "browser-b")),
        // Without a name it stays with the address.
        on(
            5,
            "a4",
            json!({"anonymousId": "browser-c", "context": {"traits": {"email": "ada@x.example"}}}),
        ),
    ];
    ingest(&node, &messages).await;
    assert_theirs(&node, "email:ada@x.example", &["a4", "a3", "a2", "a1"]).await;
    assert_theirs(&node, "user_id:bo", &["b2", "b1"]).await;
    node.shutdown().await;
}

#[tokio::test(flavor = "multi_thread")]
async fn a_browser_of_two_logins_is_split_by_day() {
    let directory = tempfile::tempdir().unwrap();
    let node = open(directory.path(), 3).await;
    let browser = || json!({"anonymousId": "family"});
    let with = |user: &str| json!({"anonymousId": "family", "userId": user});
    let mut messages = Vec::new();
    for (day, user) in [(1, "ada"), (2, "bo"), (3, "ada"), (4, "bo")] {
        messages.push(on(day, &format!("{day}-login"), with(user)));
        messages.push(on(day, &format!("{day}-page"), browser()));
    }
    messages.push(on(5, "5-page", browser()));
    ingest(&node, &messages).await;

    let latest_first = |mut all: Vec<String>| {
        all.sort_by_key(|id| std::cmp::Reverse(id.chars().next()));
        all
    };
    for (user, days) in [("user_id:ada", [3, 1]), ("user_id:bo", [4, 2])] {
        let body = lookup(&node, user).await.unwrap();
        assert_eq!(body.seen.unwrap().interactions, 4, "{user}");
        let active = body.active_days.unwrap();
        assert_eq!(active.count, 2, "{user}");
        let expected: BTreeSet<String> =
            days.iter().flat_map(|day| [format!("{day}-login"), format!("{day}-page")]).collect();
        assert_eq!(exported(&node).await[&body.id], expected, "{user}");
        // The login and the page of a day have the same time, so only the days have an order.
        for limit in [1, 3, 100] {
            let walked = walked(&node, user, limit).await;
            assert_eq!(walked, latest_first(walked.clone()), "{user}");
            assert_eq!(walked.len(), 4, "{user}");
            assert_eq!(walked.into_iter().collect::<BTreeSet<_>>(), expected);
        }
    }
    let people = ["user_id:ada", "user_id:bo"];
    assert_shared(&node, "anonymous_id:family", &people, &["5-page"]).await;

    // The filter by time is combined with the customer's days.
    let since = TimelineOptions {
        limit: 10,
        from: Some(Day(FEBRUARY.0 + 1).start()),
        to: Some(Day(FEBRUARY.0 + 3).start()),
        ..TimelineOptions::default()
    };
    let page = node.query.timeline(&caller(&node), key("user_id:ada"), since).await.unwrap();
    assert_eq!(page.interactions.len(), 2);
    node.shutdown().await;
}

#[tokio::test(flavor = "multi_thread")]
async fn what_happened_at_a_kiosk_is_told_apart_strand_by_strand() {
    let directory = tempfile::tempdir().unwrap();
    let node = open(directory.path(), 3).await;
    let guests: Vec<String> = (0..9).map(|number| format!("guest-{number}")).collect();
    let mut messages: Vec<Value> = guests
        .iter()
        .map(|guest| on(1, &format!("{guest}-at"), device(json!({"userId": guest}))))
        .collect();
    messages.extend([
        on(2, "home", json!({"userId": "guest-3", "anonymousId": "browser-3"})),
        on(3, "strand-1", device(json!({"anonymousId": "browser-3"}))),
        on(4, "strand-2", device(json!({"anonymousId": "browser-3"}))),
    ]);
    ingest(&node, &messages).await;
    let theirs = ["strand-2", "strand-1", "home", "guest-3-at"];
    assert_theirs(&node, "user_id:guest-3", &theirs).await;
    assert_theirs(&node, "user_id:guest-4", &["guest-4-at"]).await;
    let people: Vec<String> = guests.iter().map(|one| format!("user_id:{one}")).collect();
    let people: Vec<&str> = people.iter().map(String::as_str).collect();
    assert_shared(&node, "device_id:till-1", &people, &[]).await;
    node.shutdown().await;
}

/// A message of one minute in the morning of 5 February, which gives these traits.
fn identify(minute: u32, user: &str, traits: &Value) -> Value {
    json!({"type": "identify", "messageId": format!("{user}-{minute}"), "userId": user,
        "traits": traits, "timestamp": format!("2026-02-05T09:{minute:02}:00Z")})
}

#[tokio::test(flavor = "multi_thread")]
async fn a_call_under_another_name_is_not_the_owners() {
    let directory = tempfile::tempdir().unwrap();
    let node = open(directory.path(), 2).await;
    let call = |day, id: &str, name: Value| {
        let mut message = on(day, id, phone(json!({"anonymousId": "line"})));
        message["context"]["traits"]["name"] = name;
        message
    };
    let karin = json!({"name": "Karin Holt", "phone": "+1 205 555 0143"});
    let messages = [
        identify(0, "karin", &karin),
        call(6, "hers", json!("Karin Holt")),
        call(7, "unnamed", Value::Null),
        call(8, "his", json!("Oscar Holt")),
    ];
    ingest(&node, &messages).await;
    for of in ["user_id:karin", "phone:+12055550143"] {
        assert_theirs(&node, of, &["unnamed", "hers", "karin-0"]).await;
    }
    assert!(exported(&node).await.values().any(|all| all.iter().eq(["his"])));
}

#[tokio::test(flavor = "multi_thread")]
async fn a_login_has_the_address_that_it_was_given_last_on_that_day() {
    let directory = tempfile::tempdir().unwrap();
    let node = open(directory.path(), 2).await;
    let ona = json!({"firstName": "Ona", "email": "ona@example.com"});
    let cal = json!({"firstName": "Cal", "email": "cal@example.com"});
    let stranger =
        json!({"anonymousId": "tab", "context": {"traits": {"email": "aad@example.com"}}});
    let messages = [
        // The order of arrival is not that of the times.
        identify(9, "ada", &json!({"email": "ada@example.com"})),
        identify(8, "ada", &json!({"email": "aad@example.com"})),
        on(1, "stranger", stranger),
        // An app has kept the traits of its previous user.
        identify(1, "ona", &ona),
        identify(2, "cal", &ona),
        identify(3, "cal", &cal),
    ];
    ingest(&node, &messages).await;
    assert_theirs(&node, "email:ada@example.com", &["ada-9", "ada-8"]).await;
    assert_theirs(&node, "email:aad@example.com", &["stranger"]).await;
    assert_theirs(&node, "email:ona@example.com", &["cal-2", "ona-1"]).await;
    for of in ["user_id:cal", "email:cal@example.com"] {
        assert_theirs(&node, of, &["cal-3"]).await;
    }
}
