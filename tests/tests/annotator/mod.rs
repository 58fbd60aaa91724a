//! The worker that asks a language model, against a stand-in.

#![allow(clippy::unwrap_used)]

mod faults;
mod stand_in;

use acquaint_testing::{Server, ServerOptions};
use serde_json::{Value, json};

use self::stand_in::{KEY, StandIn};
use crate::backup::{OPTIONS, at, call, fails, metric, succeeds, until};

/// The options of a node with this model, and with further keys of it.
fn options(model: &StandIn, keys: &str) -> ServerOptions {
    let workspace = format!(
        "[workspace.annotation]\nurl = {:?}\nmodel = 'small'\nkey = '{KEY}'\n\
         topics = ['delivery', 'billing']\n{keys}\n",
        model.url
    );
    ServerOptions { workspace: workspace.leak(), ..OPTIONS }
}

fn reload(server: &Server, options: &ServerOptions) {
    server.configure(options);
    succeeds(at(server, "config reload"));
}

fn event(user: &str, name: &str, properties: Value) -> Value {
    let id = format!("{user} {name} {properties}").chars().take(90).collect::<String>();
    json!({"type": "track", "userId": user, "event": name, "messageId": id, "properties": properties})
}

fn chat(user: &str, text: &str) -> Value {
    event(user, "Live Chat Message Sent", json!({"message_body": text}))
}

fn consent(user: &str, granted: bool) -> Value {
    event(user, "Consent Updated", json!({"purpose": "analysis", "granted": granted}))
}

async fn send(server: &Server, messages: &[Value]) {
    call(server, "POST /v1/batch", json!({"batch": messages})).await;
}

async fn status(server: &Server) -> Value {
    server.get("/v1/annotation").await.1
}

async fn until_counts(server: &Server, [annotated, dropped, withheld]: [u32; 3]) {
    let counts = json!({"annotated": annotated, "dropped": dropped, "withheld": withheld});
    until(server, &counts.to_string(), async || status(server).await["counts"] == counts).await;
}

async fn until_problem(server: &Server, part: &str) {
    until(server, part, async || status(server).await["problem"].to_string().contains(part)).await;
}

/// Waits until a text has had ample time to be sent.
async fn until_lag(server: &Server) {
    until(server, "a lag", async || status(server).await["lagSeconds"].as_u64() >= Some(2)).await;
}

/// Waits for a number of entries into segments, and counts those that have fired.
async fn fired_among(server: &Server, count: usize) -> usize {
    let entries = async || {
        let (_, page) = server.get("/v1/segments/changes?cursor=start").await;
        page["changes"].as_array().unwrap().clone()
    };
    until(server, "the entries", async || entries().await.len() == count).await;
    entries().await.iter().filter(|entry| entry["fired"] == true).count()
}

/// The annotation of the latest interaction.
async fn annotation(server: &Server, user: &str) -> Value {
    let (_, timeline) = server.get(&format!("/v1/profiles/user_id:{user}/timeline")).await;
    timeline["interactions"][0]["annotation"].clone()
}

#[tokio::test(flavor = "multi_thread")]
async fn only_masked_words_of_consenting_customers_leave() {
    let model = StandIn::start().await;
    let server = Server::start(&options(&model, "purpose = 'reading'")).await;
    let mut linked = consent("customer-ada", true);
    linked["anonymousId"] = json!("tablet-of-ada");
    send(&server, &[linked, consent("bob", true), consent("erased", true)]).await;
    let words = "I am customer-ada on tablet-of-ada, ada@example.com or +49 171 5550123 today";
    let reply = json!({"message_body": "An agent writes", "sender_type": "agent"});
    send(&server, &[event("customer-ada", "Live Chat Message Received", reply)]).await;
    let others = ["bob", "silent", "erased"].map(|user| chat(user, "Not for the model"));
    send(&server, &others).await;
    send(&server, &[chat("customer-ada", words)]).await;

    // The texts wait for their purpose. Meanwhile one customer refuses, and one is erased.
    until_problem(&server, "reading").await;
    send(&server, &[consent("bob", false)]).await;
    call(&server, "PUT /v1/erasures/e", json!({"keys": ["user_id:erased"]})).await;
    let is_erased = async || server.get("/v1/erasures/e").await.1["status"] != "pending";
    until(&server, "the erasure", is_erased).await;
    let policy =
        "[purpose.reading]\nconsent = 'analysis'\nfields = ['identifiers', 'interactions']";
    call(&server, "PUT /v1/privacy", json!({"policy": policy})).await;

    until_counts(&server, [1, 0, 2]).await;
    assert!(server.get("/v1/erasures/e").await.1.to_string().contains("language model"));
    assert_eq!(model.texts(), ["I am *** on ***, *** or *** today"]);
    let request = model.script().requests[0].clone();
    let members: Vec<_> = request.as_object().unwrap().keys().collect();
    assert_eq!(members, ["max_tokens", "messages", "model", "response_format", "temperature"]);
    let schema = &request["response_format"]["json_schema"]["schema"];
    assert_eq!(schema["properties"]["topic"]["enum"], json!(["delivery", "billing", "other"]));
    let stored = annotation(&server, "customer-ada").await;
    assert_eq!([&stored["source"], &stored["topic"]], ["model:small", "delivery"]);
    let preview = call(&server, "POST /v1/annotation/history/preview", json!({})).await;
    assert_eq!([&preview["texts"], &preview["withheld"]], [0, 2]);
}

#[tokio::test(flavor = "multi_thread")]
async fn history_waits_for_a_request_leaves_tokens_and_fires_nothing() {
    let (model, server) = (StandIn::start().await, Server::start(&OPTIONS).await);
    let leaving = json!({"when": {"measure": "leaving", "is": true}});
    call(&server, "PUT /v1/segments/leaving", leaving).await;
    let is_built = async || server.get("/v1/segments/leaving").await.1["state"] == "ready";
    until(&server, "the segment", is_built).await;
    send(&server, &["ada", "bob", "cyd", "dee"].map(|user| chat(user, "Stored"))).await;
    fails(at(&server, "annotation history --yes"), "annotation is off");

    reload(&server, &options(&model, "tokens_per_day = 500\nconcurrent_requests = 1"));
    let mut old = chat("eve", "Stored long ago");
    old["timestamp"] = json!("2020-01-01T00:00:00Z");
    send(&server, &[old, event("ada", "Viewed", json!({})), chat("fay", "New")]).await;
    until_counts(&server, [1, 0, 0]).await;
    assert!(fails(at(&server, "annotation history"), "--yes").contains("5 texts to send"));
    assert!(succeeds(at(&server, "annotation preview --days 30")).contains("4 texts to send"));
    assert_eq!(model.texts(), ["New"]);
    assert_eq!(fired_among(&server, 1).await, 1);

    succeeds(at(&server, "annotation history --yes"));
    until_problem(&server, "history waits").await;
    send(&server, &[chat("gus", "New"), chat("hal", "New")]).await;
    until_problem(&server, "is spent").await;
    assert_eq!(["Stored", "New"].map(|text| model.requests_with(text)), [3, 2]);
    assert!(succeeds(at(&server, "annotation cancel")).contains("cancelled at"));

    reload(&server, &options(&model, ""));
    until_counts(&server, [3, 0, 0]).await;
    let done = succeeds(at(&server, "annotation history --yes --wait"));
    assert!(done.contains("complete: 2 annotated"), "{done}");
    assert_eq!(model.texts().len(), 8);
    // The oldest text is too old for the measure.
    assert_eq!(fired_among(&server, 7).await, 3);
}

#[tokio::test(flavor = "multi_thread")]
async fn score_prints_accuracy_and_confusions() {
    let (model, folder) = (StandIn::start().await, tempfile::tempdir().unwrap());
    let config = format!("[[workspace]]\nname = 'shop'\n{}", options(&model, "").workspace);
    let texts = "text,sentiment,topic\nMail a@example.com,-1,delivery\nFine,positive,billing\n\
                 Steered,negative,\nFiltered,negative,\n";
    std::fs::write(folder.path().join("model.toml"), config).unwrap();
    std::fs::write(folder.path().join("texts.csv"), texts).unwrap();
    let score = || {
        let mut command = std::process::Command::new(acquaint_testing::binary());
        command.args(["annotation", "score", "texts.csv", "--config", "model.toml"]);
        command.current_dir(&folder);
        command
    };
    let printed = succeeds(score()).split_whitespace().collect::<Vec<_>>().join(" ");
    for part in [
        "small: 4 texts, 2 dropped, 400 tokens",
        "sentiment: accuracy 25.0 % (1 of 4); the most frequent label has 75.0 %",
        "negative 3 1 (dropped) 2 positive 1 0 negative 1",
        "topic: accuracy 50.0 % (1 of 2)",
    ] {
        assert!(printed.contains(part), "{printed}");
    }
    assert_eq!(model.texts()[0], "Mail ***");
    model.script().outage = Some(400);
    fails(score(), "status 400: cannot read");
}
