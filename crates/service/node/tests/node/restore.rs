//! An export is imported into an empty node, which then has the same rows and the same export.

use std::collections::BTreeMap;
use std::sync::Arc;

use acquaint_access::{Caller, Scope, now};
use acquaint_api::profiles::{ExportedLine, FactRequest, FactStatement};
use acquaint_api::tracking::{Message, RejectReason, Verdict, VerdictKind};
use acquaint_identity::{RowValue, Trust};
use acquaint_ingest::IngestOptions;
use acquaint_node::Node;
use acquaint_profile::Day;
use acquaint_storage::row::{IdentityRow, StrandRow};
use acquaint_storage::{Key, codec};
use rand::rngs::StdRng;
use rand::seq::{IndexedRandom, SliceRandom};
use rand::{RngExt, SeedableRng};
use serde_json::{Value, json};

use super::support::{assert_same, caller, comparable, config, export, open, state_as};

const SENDERS: [(Trust, &str); 5] = [
    (Trust::Public, "web"),
    (Trust::Public, "app"),
    (Trust::Verified, "web"),
    (Trust::Server, "backend"),
    (Trust::Server, "pos"),
];

async fn send(node: &Node, caller: &Caller, messages: Vec<Message>) -> Vec<Verdict> {
    let messages: Vec<_> = messages.into_iter().map(Ok).collect();
    node.ingest.ingest(caller, messages, &IngestOptions::default()).await.unwrap().verdicts
}

/// A message of one of a few people, with some of their identifiers.
fn message(random: &mut StdRng, number: u32) -> Value {
    let person = random.random_range(0..9_u32);
    let mut message = match random.random_range(0..9) {
        0 => json!({"type": "page", "name": "Home", "category": "Shop"}),
        1 => json!({"type": "screen"}),
        2 => json!({"type": "group", "groupId": "g", "traits": {"size": person}}),
        3 => json!({"type": "alias", "previousId": format!("old-{person}")}),
        4 => json!({"type": "track", "event": "Consent Updated",
            "properties": {"purpose": "ads", "granted": *[json!(true), json!(false), json!("yes")].choose(random).unwrap()}}),
        5 => json!({"type": "track", "event": "Order Refunded",
            "properties": {"revenue": "7.5", "currency": "EUR"}}),
        6 => json!({"type": "track", "event": "Order Completed",
            "properties": {"revenue": person, "currency": "EUR", "large": 1.5e20, "small": -2e-9}}),
        _ => json!({"type": "identify", "traits": {"email": format!("P{person}@example.com "),
            "firstName": format!("Name {}", number % 4), "phone": "(205) 522-8041", "plan": null}}),
    };
    // Some messages have no id, and some ids are used again.
    if !number.is_multiple_of(7) {
        message["messageId"] = json!(format!("m{}", number - number % 3));
    }
    let is_alias = message["type"] == "alias";
    if is_alias || random.random_bool(0.7) {
        message["userId"] = json!(format!("u{person}"));
    }
    if !is_alias && (message.get("userId").is_none() || random.random_bool(0.5)) {
        message["anonymousId"] = json!(format!("browser-{}", person / 2));
    }
    let day = random.random_range(1..=28);
    message["timestamp"] = match number % 11 {
        0 => json!("2999-01-01T00:00:00Z"),
        1 => json!(17),
        _ => json!(format!("2026-01-{day:02}T10:00:00.{number:03}Z")),
    };
    message["context"] = json!({"channel": *["web", "email", "no channel!"].choose(random).unwrap(),
        "device": {"id": format!("device-{}", person / 3)}});
    message
}

fn facts() -> Vec<FactStatement> {
    let key = |text: &str| text.to_owned();
    vec![
        FactStatement::MustLink { a: key("user_id:u1"), b: key("user_id:u2") },
        FactStatement::NeverLink { a: key("user_id:u3"), b: key("email:p3@example.com") },
        FactStatement::Block { key: key("phone:+12055228041") },
        FactStatement::Split { key: key("email:p4@example.com") },
        FactStatement::Revoke { source: key("app") },
        FactStatement::RevokeStatements { source: key("app"), effect: None },
        FactStatement::RevokeMessage { key: key("user_id:u5"), message: key("u5-known") },
    ]
}

/// The rows of a node, without revisions. These count the changes of evidence.
fn rows(node: &Node) -> BTreeMap<String, String> {
    state_as(node, |key, value| match key {
        Key::Identity { .. } => match codec::decode(value).unwrap() {
            IdentityRow(RowValue::Evidence(mut evidence)) => {
                Arc::make_mut(&mut evidence).revision = 0;
                Some(format!("{evidence:?}"))
            }
            _ => comparable(key, value),
        },
        Key::Strand { .. } => {
            let mut row: StrandRow = codec::decode(value).unwrap();
            row.last_outbox = None;
            for evidence in row.sources.values_mut() {
                evidence.revision = 0;
            }
            Some(format!("{row:?}"))
        }
        _ => comparable(key, value),
    })
}

/// Imports an export, with its messages in a random order.
async fn restore(node: &Node, export: &str, random: &mut StdRng) {
    let (mut messages, mut facts) = (Vec::new(), Vec::new());
    for line in export.lines() {
        match ExportedLine::of(line.as_bytes()).unwrap() {
            ExportedLine::Profile => {}
            ExportedLine::Interaction(_) => messages.push(Message::from_text(line).unwrap()),
            ExportedLine::Fact(fact) => facts.push(serde_json::from_slice(fact).unwrap()),
        }
    }
    messages.shuffle(random);
    while !messages.is_empty() {
        let batch = messages.split_off(messages.len().saturating_sub(40));
        for verdict in send(node, &caller(node), batch).await {
            assert_eq!(verdict.verdict, VerdictKind::Accepted, "{verdict:?}");
        }
    }
    for fact in &facts {
        node.restore_fact(&caller(node), fact).await.unwrap();
        // A repeated import states it again.
        node.restore_fact(&caller(node), fact).await.unwrap();
    }
}

/// The text with other days of receipt.
fn on_other_days(export: &str, random: &mut StdRng) -> String {
    let today = format!("\"receivedOn\":\"{}\"", now().day());
    let mut lines = String::new();
    for line in export.lines() {
        let day = Day(now().day().0 - random.random_range(1..5));
        lines.push_str(&line.replace(&today, &format!("\"receivedOn\":\"{day}\"")));
        lines.push('\n');
    }
    assert_ne!(lines, export);
    lines
}

#[tokio::test(flavor = "multi_thread")]
async fn an_imported_export_gives_the_same_node() {
    for seed in 0..4 {
        let mut random = StdRng::seed_from_u64(seed);
        let directories = [(); 3].map(|()| tempfile::tempdir().unwrap());
        let open = async |number: usize, groups| {
            let mut config = config(directories[number].path(), groups);
            if seed % 2 == 1 {
                config.workspaces[0].orders.sources = ["pos".to_owned(), "web".to_owned()].into();
            }
            Node::open(config).await.unwrap()
        };
        let first = open(0, 2).await;
        for number in 0..250 {
            let mut caller = caller(&first);
            let (trust, source) = *SENDERS.choose(&mut random).unwrap();
            (caller.trust, caller.source) = (trust, source.to_owned());
            let message = Message::from_json(message(&mut random, number), None).unwrap();
            send(&first, &caller, vec![message]).await;
        }
        let known = json!({"type": "identify", "messageId": "u5-known", "userId": "u5",
            "traits": {"email": "p6@example.com"}, "timestamp": "2026-01-05T00:00:00Z"});
        send(&first, &caller(&first), vec![Message::from_json(known, None).unwrap()]).await;
        for statement in facts() {
            let (author, reason) = ("ops".to_owned(), "a test".to_owned());
            let request = FactRequest { statement, author, reason };
            first.put_fact(&caller(&first), &request).await.unwrap();
        }
        let exported = on_other_days(&export(&first).await, &mut random);

        let second = open(1, 1).await;
        restore(&second, &exported, &mut random).await;
        let text = export(&second).await;
        let interactions = |text: &str| -> Vec<String> {
            let lines = text.lines().filter(|line| !line.starts_with("{\"profile\""));
            // Evidence of other days can attribute an interaction to another profile.
            lines
                .map(|line| line.split_once("\"messageId\"").unwrap_or((line, "")).1.to_owned())
                .collect()
        };
        assert_eq!(interactions(&exported), interactions(&text), "seed {seed}");

        let third = open(2, 4).await;
        restore(&third, &text, &mut random).await;
        assert_eq!(text, export(&third).await, "seed {seed}");
        assert_same(&rows(&second), &rows(&third), &format!("seed {seed}"));
        for node in [first, second, third] {
            node.shutdown().await;
        }
    }
}

#[tokio::test(flavor = "multi_thread")]
async fn an_exported_message_is_checked() {
    let directory = tempfile::tempdir().unwrap();
    let node = open(directory.path(), 1).await;
    let valid = json!({"messageId": "m", "type": "track", "event": "e", "channel": "web",
        "time": "2026-01-01T00:00:00.000Z", "identifiers": ["user_id:u"], "source": "web",
        "trust": "public", "receivedOn": "2026-01-02"});
    let verdict = async |caller: &Caller, name: &str, value: &Value| {
        let mut message = valid.clone();
        message[name] = value.clone();
        let message = Message::from_text(&json!({"interaction": message}).to_string());
        let options = IngestOptions::default();
        let report = node.ingest.ingest(caller, vec![message], &options).await.unwrap();
        (report.verdicts[0].reason, report.verdicts[0].detail.clone().unwrap_or_default())
    };
    let many: Vec<String> = (0..17).map(|number| format!("user_id:u{number}")).collect();
    for (name, value, reason) in [
        ("trust", json!("operator"), RejectReason::InvalidMember),
        ("receivedOn", Value::Null, RejectReason::InvalidMember),
        ("receivedOn", json!("2.1.2026"), RejectReason::InvalidMember),
        ("time", json!("yesterday"), RejectReason::InvalidMember),
        ("source", json!(""), RejectReason::InvalidMember),
        ("source", json!("s".repeat(65)), RejectReason::InvalidMember),
        ("source", Value::Null, RejectReason::InvalidMember),
        ("type", json!("order"), RejectReason::UnknownType),
        ("messageId", json!("m".repeat(101)), RejectReason::InvalidMessageId),
        ("identifiers", json!([]), RejectReason::InvalidIdentifier),
        ("identifiers", json!(many), RejectReason::InvalidIdentifier),
        ("identifiers", json!(["u"]), RejectReason::InvalidIdentifier),
        ("identifiers", json!(["unheard_of:u"]), RejectReason::InvalidIdentifier),
        ("identifiers", json!(["email:Ada@example.com"]), RejectReason::InvalidIdentifier),
        ("traits", json!({"text": "t".repeat(262_144)}), RejectReason::TooLarge),
    ] {
        let (found, detail) = verdict(&caller(&node), name, &value).await;
        assert_eq!(found, Some(reason), "{name}: {detail}");
    }
    // The scope alone decides, not the trust in the sender.
    for (trust, source) in SENDERS {
        let scopes = Scope::ALL.into_iter().filter(|scope| *scope != Scope::Restore).collect();
        let source = source.to_owned();
        let sender = Caller { trust, source, scopes: Arc::new(scopes), ..caller(&node) };
        let (found, detail) = verdict(&sender, "trust", &json!("server")).await;
        assert_eq!(found, Some(RejectReason::NotAllowed), "{detail}");
    }
    assert_eq!(export(&node).await, "");
    assert_eq!(verdict(&caller(&node), "trust", &json!("public")).await.0, None);
    node.shutdown().await;
}
