//! The identity doctor: one small stream for each finding, and healthy ones without any.

use std::fmt::Write;
use std::path::Path;
use std::sync::Arc;

use acquaint_api::profiles::{DoctorBody, FactRequest, FactStatement, FindingCode};
use acquaint_api::tracking::Message;
use acquaint_identity::Trust;
use acquaint_ingest::IngestOptions;
use acquaint_node::Node;
use serde_json::{Value, json};

use super::support::{caller, open};

/// Enough customers to show a habit of a source.
const CUSTOMERS: usize = 12;

/// The messages of one source.
struct Sent {
    source: &'static str,
    trust: Trust,
    messages: Vec<Value>,
}

fn server(source: &'static str, messages: Vec<Value>) -> Sent {
    Sent { source, trust: Trust::Server, messages }
}

fn page(messages: Vec<Value>) -> Sent {
    Sent { source: "web", trust: Trust::Public, messages }
}

/// A message of each customer.
fn each(message: impl Fn(usize) -> Value) -> Vec<Value> {
    (0..CUSTOMERS).map(message).collect()
}

fn registered(customer: usize) -> Value {
    json!({"type": "identify", "userId": format!("u-{customer}"),
        "traits": {"email": format!("c{customer}@example.com")}})
}

fn with_phone(mut message: Value, phone: &str) -> Value {
    message["traits"]["phone"] = json!(phone);
    message
}

async fn send(node: &Node, sent: Sent) {
    let caller = acquaint_access::Caller {
        source: sent.source.to_owned(),
        trust: sent.trust,
        ..caller(node)
    };
    for (number, mut message) in sent.messages.into_iter().enumerate() {
        message["messageId"] = json!(format!("{}-{number}", sent.source));
        let parsed = vec![Message::from_json(message, None)];
        node.ingest.ingest(&caller, parsed, &IngestOptions::default()).await.unwrap();
    }
}

async fn examine(sent: Vec<Sent>) -> (Arc<Node>, DoctorBody, tempfile::TempDir) {
    let directory = tempfile::tempdir().unwrap();
    let node = open(directory.path(), 1).await;
    for one in sent {
        send(&node, one).await;
    }
    let report = node.reports.examine_identity(&caller(&node)).await.unwrap();
    (node, report, directory)
}

/// `code source namespace count`, one finding per line.
fn text(report: &DoctorBody) -> String {
    let mut text = String::new();
    for finding in &report.findings {
        let (source, namespace) = (finding.source.as_deref(), finding.namespace.as_deref());
        let of = [source, namespace].map(|part| part.unwrap_or("-")).join(" ");
        writeln!(text, "{} {of} {}", finding.code.as_str(), finding.count).unwrap();
        assert!(finding.message.ends_with('.') && finding.advice.ends_with('.'), "{finding:?}");
        let samples = finding.sample_identifiers.len() + finding.sample_message_ids.len();
        assert!((1..=3).contains(&samples), "{finding:?}");
    }
    text
}

async fn check(situation: &str, sent: Vec<Sent>, expected: &str) {
    let (node, report, _directory) = examine(sent).await;
    assert_eq!(text(&report).trim_end(), expected, "{situation}: {report:#?}");
    assert!(report.complete && report.identifiers > 0, "{situation}: {report:?}");
    node.shutdown().await;
}

#[tokio::test(flavor = "multi_thread")]
async fn healthy_streams_have_no_findings() {
    let visit = |customer| json!({"type": "page", "anonymousId": format!("b-{customer}")});
    let login = |customer| {
        json!({"type": "identify", "userId": format!("u-{customer}"),
            "anonymousId": format!("b-{customer}")})
    };
    let order = |customer| json!({"type": "track", "event": "Order Completed", "userId": format!("u-{customer}")});
    check(
        "a shop: servers know the addresses, pages send browsers and logins",
        vec![
            server("backend", each(registered)),
            page(each(visit)),
            page(each(login)),
            server("orders", each(order)),
        ],
        "",
    )
    .await;
    let mut visits = each(visit);
    visits.push(login(0));
    check(
        "one visitor in twelve logs in",
        vec![page(visits), server("backend", each(registered))],
        "",
    )
    .await;
    let family =
        |customer| with_phone(registered(customer), &format!("+1205522804{}", customer / 3));
    check("families with one phone", vec![server("crm", each(family))], "").await;
    check("too few messages to judge", vec![page(vec![visit(1), visit(2)])], "").await;
}

#[tokio::test(flavor = "multi_thread")]
async fn senders_without_links_are_found() {
    let visit = |customer| json!({"type": "page", "anonymousId": format!("b-{customer}")});
    check("no visitor ever logs in", vec![page(each(visit))], "anonymous_only web anonymous_id 12")
        .await;
    let opened = |customer| {
        json!({"type": "screen", "anonymousId": format!("b-{customer}"),
            "context": {"device": {"id": format!("d-{customer}")}}})
    };
    check(
        "an app sends a device with each installation, and no login",
        vec![server("app", each(opened))],
        "anonymous_only app anonymous_id 12\nanonymous_only app device_id 12",
    )
    .await;
    let order =
        |customer| json!({"type": "track", "event": "Paid", "userId": format!("u-{customer}")});
    check(
        "orders without an address",
        vec![server("shop", each(order))],
        "login_alone shop user_id 12",
    )
    .await;
    let subscriber = |customer| json!({"type": "identify", "anonymousId": "null", "traits": {"email": format!("s{customer}@example.com")}});
    check(
        "a newsletter knows addresses only, and fills a field with a placeholder",
        vec![server("backend", each(registered)), server("newsletter", each(subscriber))],
        "never_linked newsletter email 12\nplaceholder_dropped newsletter - 12",
    )
    .await;
}

#[tokio::test(flavor = "multi_thread")]
async fn invalid_messages_are_found() {
    let with = |member: &'static str, value: Value| {
        move |customer| {
            let mut message = registered(customer);
            message[member] = value.clone();
            message
        }
    };
    let check_web = async |situation, messages, expected| {
        check(situation, vec![server("web", messages)], expected).await;
    };
    let future = with("timestamp", json!("2999-01-01T00:00:00Z"));
    check_web("a clock is ahead", each(future), "wrong_clock web - 12").await;
    let no_date = with("timestamp", json!("Invalid Date"));
    check_web("a text that is no time", each(no_date), "unreadable_time web - 12").await;
    let mut lost = each(registered);
    lost.push(json!({"type": "track", "event": "Lost"}));
    check_web("a message without identifiers", lost, "missing_identifier web - 1").await;
    let hashed = with("context", json!({"identityHash": "0".repeat(64)}));
    check(
        "a wrong hash",
        vec![page(each(hashed))],
        "invalid_identity_hash web - 12\nclaimed_link - email 12",
    )
    .await;
}

#[tokio::test(flavor = "multi_thread")]
async fn claims_of_public_keys_are_found() {
    let other = |customer: usize| {
        json!({"type": "identify", "userId": format!("u-{customer}"),
            "traits": {"email": format!("c{}@example.com", (customer + 1) % CUSTOMERS)}})
    };
    check(
        "a page links the addresses of customers whom servers know",
        vec![server("backend", each(registered)), page(vec![other(1), other(5)])],
        "claimed_link web - 2\nclaimed_fact web - 2",
    )
    .await;
    check(
        "only a page connects logins with addresses",
        vec![page(each(registered))],
        "claimed_link - email 12",
    )
    .await;
    let plan = |plan: &'static str| {
        move |customer| {
            let mut message = registered(customer);
            message["traits"]["plan"] = json!(plan);
            message
        }
    };
    check(
        "a page states the plan of customers, which servers state, too",
        vec![server("backend", each(plan("free"))), page(vec![plan("gold")(1)])],
        "claimed_fact web - 1",
    )
    .await;
}

#[tokio::test(flavor = "multi_thread")]
async fn shared_identifiers_are_found() {
    let one_phone = |customer| with_phone(registered(customer), "+12055228041");
    check(
        "the phone of the shop",
        vec![server("till", each(one_phone))],
        "shared_identifier - phone 1",
    )
    .await;
    let one_login = |customer| {
        let mut message = registered(customer);
        message["userId"] = json!("webshop");
        message
    };
    check(
        "one login for everybody",
        vec![server("shop", each(one_login))],
        "shared_identifier - user_id 1",
    )
    .await;
    let mut couple = each(registered);
    for (user, day) in [("u-0", 1), ("u-50", 1), ("u-0", 2), ("u-50", 2)] {
        couple.push(json!({"type": "identify", "userId": user, "timestamp": format!("2026-01-0{day}T08:00:00Z"),
            "traits": {"email": "c0@example.com"}}));
    }
    check("two logins with one address", vec![server("shop", couple)], "shared_address - email 1")
        .await;
}

#[tokio::test(flavor = "multi_thread")]
async fn the_mailbox_of_a_front_desk_is_named() {
    const NAMES: [&str; 5] = ["Holt", "Berger", "Okafor", "Tanaka", "Silva"];
    let guest = |number: usize| {
        json!({"type": "identify", "userId": format!("guest-{number}"),
            "traits": {"email": "front.desk@hotel.example", "lastName": NAMES[number % 5]}})
    };
    let (node, report, _directory) =
        examine(vec![server("hotel", (0..200).map(guest).collect())]).await;
    let mut named = report.findings.iter().flat_map(|finding| &finding.sample_identifiers);
    assert!(named.any(|key| key == "email:front.desk@hotel.example"), "{report:#?}");
    node.shutdown().await;
}

#[tokio::test(flavor = "multi_thread")]
async fn doubtful_merges_and_pairs_are_found() {
    let with_phone_of_eva = |email: &str, name: Option<&str>| {
        json!({"type": "identify", "anonymousId": email.replace('@', "-"),
            "traits": {"email": email, "name": name, "phone": "+12055228041"}})
    };
    let eva = with_phone_of_eva("eva@example.com", Some("Eva Holt"));
    let same_name = with_phone_of_eva("mail@example.org", Some("Eva Holt"));
    let sent = vec![server("shop", vec![eva.clone(), same_name])];
    check("a guest with her name and phone", sent, "doubtful_merge - - 1").await;
    let sent = vec![server("shop", vec![eva, with_phone_of_eva("mail@example.org", None)])];
    check("a guest with her phone alone", sent, "kept_apart - - 1").await;
}

#[tokio::test(flavor = "multi_thread")]
async fn blocked_identifiers_are_found() {
    let (node, report, _directory) = examine(vec![server("shop", each(registered))]).await;
    assert_eq!(text(&report), "");
    let fact = FactRequest {
        statement: FactStatement::Block { key: "email:c3@example.com".to_owned() },
        author: "ops".to_owned(),
        reason: "a test".to_owned(),
    };
    node.put_fact(&caller(&node), &fact).await.unwrap();
    let report = node.reports.examine_identity(&caller(&node)).await.unwrap();
    assert_eq!(text(&report), "blocked_identifier - email 1\n");
    assert_eq!(report.findings[0].sample_identifiers, ["email:c3@example.com"]);
    node.shutdown().await;
}

#[test]
fn every_finding_is_documented() {
    // Read at run time, because several work trees can share a target directory.
    let crate_dir = std::env::var("CARGO_MANIFEST_DIR").expect("cargo sets it");
    let manual =
        std::fs::read_to_string(Path::new(&crate_dir).join("../../../docs/guides/send.md"))
            .unwrap();
    for code in FindingCode::ALL {
        assert!(manual.contains(&format!("| `{}` |", code.as_str())), "{code:?}");
        assert_eq!(serde_json::to_value(code).unwrap(), code.as_str());
    }
}
