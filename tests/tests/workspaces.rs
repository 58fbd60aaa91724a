//! Workspaces are isolated from each other.
//!
//! - The same identifiers in two workspaces are two customers with different profile ids.
//! - Write keys and tokens work only in their own workspace.
//! - An export contains no data of another workspace.
//! - A workspace that runs ahead of identity is slowed down.

#![allow(clippy::unwrap_used)]

use std::time::{Duration, Instant};

use acquaint_testing::{ImportOptions, Server, ServerOptions, TOKEN, WRITE_KEY_SERVER, import};
use serde_json::{Value, json};

const OTHER_TOKEN: &str = "token-of-the-other-workspace";
const OTHER_KEY: &str = "write-key-of-the-other";
const OTHER: &str = r#"
[[workspace]]
name = "other"
secret = "ffeeddccbbaa99887766554433221100ffeeddccbbaa99887766554433221100"

[[workspace.write_key]]
name = "backend"
key = "write-key-of-the-other"
trust = "server"

[[workspace.token]]
name = "reader"
token = "token-of-the-other-workspace"
scopes = ["profiles:read", "export"]
"#;

async fn get(server: &Server, path: &str, token: &str) -> (u16, String) {
    let request = server.http().get(server.url(path)).bearer_auth(token);
    let answer = request.send().await.unwrap();
    (answer.status().as_u16(), answer.text().await.unwrap())
}

async fn profile(server: &Server, token: &str) -> Value {
    let (status, text) = get(server, "/v1/profiles/email:ada@example.com", token).await;
    assert_eq!(status, 200, "{text}");
    serde_json::from_str(&text).unwrap()
}

#[tokio::test]
async fn workspaces_share_neither_data_nor_keys() {
    let server =
        Server::start(&ServerOptions { sections: OTHER, ..ServerOptions::default() }).await;
    let ada = |plan: &str| json!({"type": "identify", "messageId": "m-1", "userId": "ada", "traits": {"email": "ada@example.com", "plan": plan}});
    let how = ImportOptions { batch_messages: 1, in_flight: 1 };
    assert_eq!(import(&server, &[ada("gold")], how).await, ["accepted"]);
    assert_eq!(get(&server, "/v1/profiles/user_id:ada", OTHER_TOKEN).await.0, 404);
    let sent = server
        .http()
        .post(server.url("/v1/identify"))
        .basic_auth(OTHER_KEY, Some(""))
        .json(&ada("silver"))
        .send()
        .await
        .unwrap();
    let sent: Value = sent.json().await.unwrap();
    assert_eq!(
        sent["verdicts"][0]["verdict"], "accepted",
        "the same message id is another message: {sent}"
    );

    let (mine, theirs) = (profile(&server, TOKEN).await, profile(&server, OTHER_TOKEN).await);
    assert_eq!(
        (&mine["traits"]["plan"], &theirs["traits"]["plan"]),
        (&json!("gold"), &json!("silver"))
    );
    assert_ne!(mine["id"], theirs["id"]);
    let stranger = format!("/v1/profiles/{}", mine["id"].as_str().unwrap());
    assert_eq!(get(&server, &stranger, OTHER_TOKEN).await.0, 404, "an id of another workspace");

    let (_, export) = get(&server, "/v1/export", OTHER_TOKEN).await;
    assert!(export.contains("silver") && !export.contains("gold"), "{export}");
    assert_eq!(export.lines().count(), 2, "{export}");
}

#[tokio::test]
async fn a_durable_response_is_delayed_and_succeeds_while_identity_stands_still() {
    const WAIT: Duration = Duration::from_secs(3);
    let limits = "[ingest]\nevidence_rows_max = 1\nevidence_age_ms_max = 600000";
    let sections = format!("{limits}\nwait_ms_max = {}", WAIT.as_millis()).leak();
    let mut server = Server::prepare(&ServerOptions { sections, ..ServerOptions::default() });
    server.set_environment(vec![("ACQUAINT_TEST_EVIDENCE_DELAY_MS".into(), "600000".into())]);
    server.restart().await;
    let mut last = Duration::ZERO;
    for round in 0..2 {
        let message = |number| json!({"type": "identify", "userId": format!("u{round}-{number}")});
        let batch: Vec<Value> = (0..50).map(message).collect();
        let request = server.http().post(server.url("/v1/batch?ack=durable"));
        let request = request.basic_auth(WRITE_KEY_SERVER, Some(""));
        let begun = Instant::now();
        let response = request.json(&json!({ "batch": batch })).send().await.unwrap();
        last = begun.elapsed();
        assert_eq!(response.status().as_u16(), 200, "{:?}", response.text().await);
    }
    assert!(last >= WAIT, "the second response did not wait for the first batch: {last:?}");
}
