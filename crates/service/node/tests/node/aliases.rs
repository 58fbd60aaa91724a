//! Aliases of sessions and logins, and the verdicts of those that join nothing.

use acquaint_api::profiles::KeyLink;
use acquaint_api::tracking::{Message, Note, Verdict};
use acquaint_identity::Trust;
use acquaint_ingest::IngestOptions;
use acquaint_node::Node;
use serde_json::{Value, json};

use super::support::{caller, export, lookup, open};

const UUID: &str = "0f6e8580-6aa5-4145-a80a-1a5a5333ecab";

async fn send(node: &Node, trust: Trust, mut message: Value) -> Verdict {
    let mut caller = caller(node);
    caller.trust = trust;
    let id = message.to_string().bytes().fold(0_u32, |sum, byte| sum.rotate_left(5) ^ byte as u32);
    message["messageId"] = json!(format!("m{id}"));
    let messages = vec![Message::from_json(message, None)];
    let report = node.ingest.ingest(&caller, messages, &IngestOptions::default()).await.unwrap();
    report.verdicts.into_iter().next().unwrap()
}

fn alias(previous: &str, login: &str) -> Value {
    json!({"type": "alias", "previousId": previous, "userId": login})
}

fn named(login: &str, name: &str) -> Value {
    json!({"type": "identify", "userId": login, "traits": {"firstName": name}})
}

#[tokio::test(flavor = "multi_thread")]
async fn the_visit_of_a_session_is_the_customers_whatever_its_id() {
    let directory = tempfile::tempdir().unwrap();
    let node = open(directory.path(), 2).await;
    for (session, login, trust, is_alias_first) in [
        (UUID, "4711", Trust::Server, false),
        ("1f6e8580-6aa5-4145-a80a-1a5a5333ecab", &UUID.replace('0', "2"), Trust::Server, false),
        ("k3v9q0m2x7c1b8n4", "4712", Trust::Server, false),
        ("90017", "4713", Trust::Server, true),
        ("visitor-7", "4714", Trust::Public, false),
    ] {
        let visit = json!({"type": "track", "anonymousId": session, "event": "Product Added"});
        let mut messages = [(trust, visit), (Trust::Server, alias(session, login))];
        messages.rotate_left(usize::from(is_alias_first));
        for (trust, message) in messages {
            assert_eq!(send(&node, trust, message).await.notes, [], "{session}");
        }
        let profile = lookup(&node, &format!("user_id:{login}")).await.unwrap();
        assert_eq!(profile.events.unwrap().get("Product Added"), Some(&1), "{session}");
    }
    node.shutdown().await;
}

#[tokio::test(flavor = "multi_thread")]
async fn sessions_are_no_logins() {
    let directory = tempfile::tempdir().unwrap();
    let node = open(directory.path(), 2).await;
    for number in 0..20 {
        let session = format!("session-{number}");
        let visit = json!({"type": "track", "anonymousId": session, "event": "Seen"});
        send(&node, Trust::Server, visit).await;
        assert_eq!(send(&node, Trust::Server, alias(&session, "u1")).await.notes, []);
    }
    let profile = lookup(&node, "user_id:u1").await.unwrap();
    assert_eq!(profile.events.as_ref().unwrap().get("Seen"), Some(&20));
    let exported = export(&node).await;
    assert_eq!(exported.lines().filter(|line| line.starts_with("{\"profile\":")).count(), 1);
    // A former login without messages looks like a session, and still finds its customer.
    send(&node, Trust::Server, alias("before", "u1")).await;
    assert_eq!(lookup(&node, "user_id:before").await.unwrap().id, profile.id);
    // Somebody else signs in on one of these computers.
    send(&node, Trust::Server, alias("session-0", "u2")).await;
    assert_ne!(lookup(&node, "user_id:u2").await.unwrap().id, profile.id);
    node.shutdown().await;
}

#[tokio::test(flavor = "multi_thread")]
async fn a_former_login_is_no_proved_browser() {
    let directory = tempfile::tempdir().unwrap();
    let node = open(directory.path(), 2).await;
    send(&node, Trust::Server, named("was-1", "Ada")).await;
    assert_eq!(send(&node, Trust::Server, alias("was-1", "now-1")).await.notes, []);
    send(&node, Trust::Public, json!({"type": "page", "anonymousId": "was-1"})).await;
    let profile = lookup(&node, "anonymous_id:was-1").await.unwrap();
    assert_eq!(profile.link, Some(KeyLink::Claimed));
    assert!(profile.traits.unwrap_or_default().is_empty());
    node.shutdown().await;
}

#[tokio::test(flavor = "multi_thread")]
async fn an_alias_that_joins_nothing_says_why() {
    let directory = tempfile::tempdir().unwrap();
    let node = open(directory.path(), 2).await;
    for (login, name) in [("u1", "Ada"), ("u2", "Boris"), ("u3", "Ada"), (UUID, "Ada")] {
        send(&node, Trust::Server, named(login, name)).await;
    }
    for (trust, previous, why) in [
        (Trust::Server, "u2", "different names"),
        // A duplicate is told the same.
        (Trust::Server, "u2", "different names"),
        (Trust::Server, "undefined", "placeholder"),
        (Trust::Server, "demo", "blocked"),
        (Trust::Server, UUID, "form of an anonymous id"),
        // A public key does not learn whether a login exists.
        (Trust::Public, "u3", "public key"),
        (Trust::Public, "u4", "public key"),
    ] {
        let verdict = send(&node, trust, alias(previous, "u1")).await;
        assert!(verdict.notes.contains(&Note::NoOp), "{verdict:?}");
        assert!(verdict.detail.as_ref().is_some_and(|text| text.contains(why)), "{verdict:?}");
    }
    assert!(!send(&node, Trust::Server, alias("u3", "u1")).await.notes.contains(&Note::NoOp));
    node.shutdown().await;
}
