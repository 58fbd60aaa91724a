//! `acquaint identity score` compares profiles with a truth file and checks random orders of the
//! evidence.

#![allow(clippy::unwrap_used)]

use std::process::Output;

use acquaint_testing::{ImportOptions, Server, ServerOptions, TOKEN, import};
use serde_json::{Value, json};

fn score(server: &Server, more: &[&str]) -> Output {
    let file = |name: &str| server.dir().join(name).to_str().unwrap().to_owned();
    let mut command = server.command();
    command.args(["identity", "score", "--truth", &file("truth.csv")]);
    if server.dir().join("owners.csv").exists() {
        command.args(["--owners", &file("owners.csv")]);
    }
    command.args(more);
    command.env("ACQUAINT_URL", server.url(""));
    command.env("ACQUAINT_TOKEN", TOKEN).output().unwrap()
}

/// Forty people with two browsers that log in and one that never does.
async fn forty_people(server: &Server) {
    let (mut messages, mut truth, mut owners) = (Vec::new(), Vec::new(), Vec::new());
    for person in 0..40 {
        let user = format!("user-{person}");
        owners.push(format!("user_id,{user},p{person}"));
        for browser in ["one", "two", "never"] {
            let browser = format!("{browser}-{person}");
            owners.push(format!("anonymous_id,{browser},p{person}"));
            for day in 1..=2 {
                let id = format!("{browser}-{day}");
                let mut message = json!({"type": "track", "event": "Viewed", "messageId": id,
                    "anonymousId": browser, "timestamp": format!("2026-05-0{day}T08:00:00Z")});
                if !browser.starts_with("never") {
                    message["userId"] = user.clone().into();
                }
                messages.push(message);
                truth.push(format!("{id},p{person},ok"));
            }
        }
    }
    truth.push("never-sent,p1,ok".to_owned());
    let how = ImportOptions { batch_messages: 25, in_flight: 4 };
    import(server, &messages, how).await;
    let write = |name: &str, header: &str, lines: &[String]| {
        let text = format!("{header}\n{}\n", lines.join("\n"));
        std::fs::write(server.dir().join(name), text).unwrap();
    };
    write("truth.csv", "messageId,person_id,cls", &truth);
    write("owners.csv", "ns,value,owners", &owners);
}

#[tokio::test]
async fn profiles_are_scored_against_a_truth_and_orders_agree() {
    let server = Server::start(&ServerOptions::default()).await;
    forty_people(&server).await;
    let output = score(&server, &["--json", "--orders", "6"]);
    assert!(output.status.success(), "{output:?}");
    let report: Value = serde_json::from_slice(&output.stdout).unwrap();
    // Each person has four messages with a login, and two in the browser that no login links.
    assert_eq!(report["messages"]["scored"], 240);
    assert_eq!(report["messages"]["classes"]["ok"]["notFound"], 1);
    assert_eq!(report["pairwise"]["pairsRight"], 40 * (6 + 1));
    assert_eq!(report["pairwise"]["pairsReal"], 40 * 15);
    assert_eq!(report["pairwise"]["precision"], 1.0);
    assert_eq!(report["oracle"]["recallShare"], 1.0);
    assert_eq!(report["persons"]["mixed"], 0);
    assert_eq!(report["profilesPerPerson"]["median"], 2);
    assert_eq!(report["orders"]["agreement"], 1.0);
    assert_eq!(report["orders"]["agreementWithLive"], 1.0);
}

#[tokio::test]
async fn the_truth_of_the_generator_is_scored_without_owners() {
    let server = Server::start(&ServerOptions::default()).await;
    let (shop, truth) = (server.dir().join("shop.ndjson"), server.dir().join("truth.csv"));
    let mut generate = server.command();
    generate.args(["generate", "--customers", "5", "--interactions", "100", "--out"]);
    let generated = generate.arg(&shop).arg("--truth").arg(truth).output().unwrap();
    assert!(generated.status.success(), "{generated:?}");
    let lines = std::fs::read_to_string(shop).unwrap();
    let messages = Vec::from_iter(lines.lines().map(|line| serde_json::from_str(line).unwrap()));
    import(&server, &messages, ImportOptions { batch_messages: 25, in_flight: 1 }).await;

    let output = score(&server, &[]);
    let text = String::from_utf8_lossy(&output.stdout);
    assert!(text.starts_with("Harm ") && text.contains("Scored    100 messages"), "{output:?}");
    assert!(
        text.contains("Mixed") && !text.contains("Oracle") && !text.contains("Bound"),
        "{text}"
    );
}

#[tokio::test]
async fn an_order_with_a_lent_card_harms_its_owner() {
    let server = Server::start(&ServerOptions::default()).await;
    let card = json!({"externalIds": [
        {"type": "loyalty_id", "id": "L1", "collection": "users", "encoding": "none"}]});
    let order = |id: &str, who: &str, value: &str, context: &Value| {
        json!({"type": "track", "event": "Order Completed", "messageId": id, who: value,
            "context": context, "timestamp": "2026-05-01T08:00:00Z"})
    };
    let messages = [
        order("ada-1", "userId", "ada", &card),
        order("bob-1", "userId", "bob", &json!({})),
        order("bob-2", "userId", "bob", &json!({})),
        order("bob-3", "anonymousId", "till-1", &card),
    ];
    import(&server, &messages, ImportOptions { batch_messages: 25, in_flight: 1 }).await;
    server.export_settled().await;
    let truth = "messageId,person_id\nada-1,ada\nbob-1,bob\nbob-2,bob\nbob-3,bob\n";
    std::fs::write(server.dir().join("truth.csv"), truth).unwrap();

    let output = score(&server, &["--json"]);
    let report: Value = serde_json::from_slice(&output.stdout).unwrap();
    let expected = json!({
        "customers": 2, "harmed": 1, "harmedShare": 0.5, "preventable": 0, "preventableShare": 0.0,
        "harmedBy": {"order": 1, "conversation": 0, "trait": 0, "consent": 0},
        "content": 4, "ownContent": 3, "ownContentShare": 0.75,
    });
    assert_eq!((&report["harm"], &report["flatMatching"]), (&expected, &expected));
}

#[tokio::test]
async fn a_malformed_truth_file_is_reported_with_its_line() {
    let server = Server::start(&ServerOptions::default()).await;
    std::fs::write(server.dir().join("truth.csv"), "messageId,person_id,cls\nm1,,ok\n").unwrap();
    let output = score(&server, &[]);
    assert_eq!(output.status.code(), Some(1));
    let text = String::from_utf8_lossy(&output.stderr);
    let place = "truth.csv, line 2, column 2 (`person_id`): empty cell";
    assert!(text.contains(place), "{text}");
}
