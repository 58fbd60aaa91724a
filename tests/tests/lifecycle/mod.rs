//! Erasure and retention. The reference is a node that never had the removed messages, and has
//! the safeguards in their place.

#![allow(clippy::unwrap_used)]

mod erasure;
mod exceptions;
mod faults;
mod joined_tables;
mod later_exports;
mod long;
mod others;
mod retention;
mod returns;
mod snapshots;
mod undo;

use acquaint_testing::{Server, TOKEN, without_sequences};
use serde_json::{Value, json};

use crate::backup::{OPTIONS, assert_same_exports, at, call, metric, succeeds, until};

/// A node with these messages.
async fn node_with(messages: &[Value]) -> Server {
    let server = Server::start(&OPTIONS).await;
    send(&server, messages).await;
    server
}

/// A node with these messages, and with the safeguards of another one.
async fn model_of(server: &Server, messages: &[Value]) -> Server {
    let model = node_with(messages).await;
    for line in String::from_utf8(server.export().await).unwrap().lines() {
        let fact = line.parse::<Value>().unwrap()["fact"].take();
        if fact["kind"] == "safeguard" {
            call(&model, &format!("PUT /v1/facts/{}", fact["id"].as_str().unwrap()), fact).await;
        }
    }
    model
}

/// Sends messages. Returns the reason of each rejection, and the verdict on each other message.
async fn send(server: &Server, messages: &[Value]) -> Vec<String> {
    let mut verdicts = Vec::new();
    for batch in messages.chunks(40) {
        let answer = call(server, "POST /v1/batch", json!({"batch": batch})).await;
        for one in answer["verdicts"].as_array().unwrap() {
            verdicts
                .push(one.get("reason").unwrap_or(&one["verdict"]).as_str().unwrap().to_owned());
        }
    }
    verdicts
}

/// The error code of a request.
async fn refusal(server: &Server, token: &str, line: &str, body: Value) -> Value {
    let (method, path) = line.split_once(' ').unwrap();
    let request = server.http().request(method.parse().unwrap(), server.url(path));
    let response = request.bearer_auth(token).json(&body).send().await.unwrap();
    response.json::<Value>().await.unwrap()["error"]["code"].take()
}

/// An event of some days ago, with further members.
fn event(name: &str, days: i64, members: Value) -> Value {
    let time = jiff::Timestamp::now() - jiff::SignedDuration::from_hours(24 * days);
    let id = format!("{:x}", rand::random::<u64>());
    let mut message =
        json!({"type": "track", "event": name, "messageId": id, "timestamp": time.to_string()});
    message.as_object_mut().unwrap().extend(members.as_object().unwrap().clone());
    message
}

/// The messages of a customer with a login, an address and a browser, which begin with their name.
fn customer(name: &str) -> Vec<Value> {
    let (browser, traits) =
        (format!("{name}-browser"), json!({"email": format!("{name}@shop.example")}));
    let order = json!({"order_id": format!("{name}-order"), "total": 20, "currency": "USD"});
    vec![
        event("Viewed", 9, json!({"anonymousId": browser})),
        event(
            "Signed In",
            8,
            json!({"userId": name, "anonymousId": browser, "context": {"traits": traits}}),
        ),
        event("Order Completed", 7, json!({"userId": name, "properties": order})),
    ]
}

/// Erases a person, and waits until answers are free of them.
async fn erase(server: &Server, id: &str, key: &str, mode: &str) -> Value {
    call(server, &format!("PUT /v1/erasures/{id}"), json!({"keys": [key], "mode": mode})).await;
    until_erased(server).await;
    server.get(&format!("/v1/erasures/{id}")).await.1
}

async fn until_erased(server: &Server) {
    let is_done =
        async || server.get("/v1/erasures?status=pending").await.1["erasures"] == json!([]);
    until(server, "the erasures", is_done).await;
}

async fn is_known(server: &Server, key: &str) -> bool {
    let (status, body) = server.get(&format!("/v1/profiles/{key}")).await;
    assert!([200, 404].contains(&status), "{key}: {body}");
    status == 200
}

/// Stops a node, and returns its rows as keys and values.
async fn rows(server: &mut Server) -> Vec<(String, String)> {
    if server.is_running() {
        server.stop().await;
    }
    let mut inspect = at(server, "inspect --family data --limit 1000000 --json --data-dir");
    inspect.arg(server.data_dir());
    let row = |line: &str| {
        let row: Value = line.parse().unwrap();
        ["key", "value"].map(|name| row[name].as_str().unwrap().to_owned()).into()
    };
    succeeds(inspect).lines().map(row).collect()
}

/// Compares the exports, the keys of the slots and the rollups of two nodes, and stops both.
async fn assert_same_rows(model: &mut Server, server: &mut Server, except: &str) {
    assert_same_exports(model, server).await;
    let [expected, found] = [rows(model).await, rows(server).await].map(|rows| {
        let of_slots =
            rows.into_iter().filter(|(key, _)| key.starts_with("slot") && !key.contains(except));
        let comparable =
            of_slots.map(|(key, value)| if key.contains("rollup") { key + &value } else { key });
        std::collections::BTreeSet::from_iter(comparable.map(|row| without_sequences(&row)))
    });
    assert!(!expected.is_empty());
    assert_eq!(
        (expected.difference(&found).next(), found.difference(&expected).next()),
        (None, None)
    );
}
