//! `acquaint import` restores what `acquaint export` wrote: the second node has the same export.
//!
//! - Messages keep their source and trust, so the same statements are in force.
//! - Operator facts are restored, too.
//! - No write key, and no token without the scope `restore`, can send a message of an export.

#![allow(clippy::unwrap_used)]

use std::path::Path;
use std::process::Output;

use acquaint_testing::{
    ImportOptions, Server, ServerOptions, TOKEN, WRITE_KEY_PUBLIC, WRITE_KEY_SERVER,
    assert_same_bytes, import, stream,
};
use serde_json::{Value, json};

const IDENTITY_SECRET: &str = "identity-secret-of-the-tests-0001";
const SENDER: &str = "token-that-only-sends";
const WORKSPACE: &str = r#"identity_secrets = ["identity-secret-of-the-tests-0001"]

[workspace.orders]
sources = ["server"]

[[workspace.token]]
token = "token-that-only-sends"
name = "sender"
scopes = ["ingest"]
"#;

async fn start() -> Server {
    Server::start(&ServerOptions { workspace: WORKSPACE, ..ServerOptions::default() }).await
}

fn run(server: &Server, arguments: &[&str]) -> Output {
    server.command().args(arguments).output().unwrap()
}

fn succeeds(server: &Server, arguments: &[&str]) -> String {
    let output = run(server, arguments);
    assert!(output.status.success(), "{arguments:?}: {output:?}");
    String::from_utf8(output.stdout).unwrap()
}

fn identity_hash(server: &Server, user: &str) -> String {
    let mut command = server.command();
    command.args(["identity", "hash", "--user", user]);
    let output = command.env("ACQUAINT_IDENTITY_SECRET", IDENTITY_SECRET).output().unwrap();
    String::from_utf8(output.stdout).unwrap().trim().to_owned()
}

async fn send(server: &Server, write_key: &str, messages: &[Value]) {
    let request = server.http().post(server.url("/v1/batch")).basic_auth(write_key, Some(""));
    let response = request.json(&json!({ "batch": messages })).send().await.unwrap();
    let text = response.text().await.unwrap();
    assert!(text.contains("accepted") && !text.contains("rejected"), "{text}");
}

/// Customers whose web page, login and server contradict each other.
async fn fill(server: &Server) {
    let messages = stream::sample(40, 400);
    import(server, &messages, ImportOptions { batch_messages: 100, in_flight: 4 }).await;
    let hash = identity_hash(server, "ada");
    let consent = |id: &str, user: &str, granted: bool| {
        json!({"type": "track", "messageId": id, "userId": user, "event": "Consent Updated",
            "properties": {"purpose": "ads", "granted": granted}})
    };
    let order = json!({"type": "track", "messageId": "o", "userId": "ada", "event": "Order Completed",
        "properties": {"revenue": "12,50 €"}});
    let mut proven = consent("proven", "ada", true);
    proven["context"] = json!({ "identityHash": hash });
    let many = json!({"type": "identify", "userId": "ada", "anonymousId": "browser",
        "traits": {"email": "Ada@Example.com", "phone": "(205) 522-8041"},
        "context": {"externalIds": [{"type": "loyalty_id", "id": "K 1"}], "device": {"id": "d"}}});
    send(server, WRITE_KEY_SERVER, &[consent("s", "bob", false), many.clone(), order.clone()])
        .await;
    send(server, WRITE_KEY_PUBLIC, &[consent("p", "bob", true), proven, many, order]).await;
    for fact in [
        ["must-link", "user_id:ada", "user_id:bob"].as_slice(),
        &["never-link", "user_id:ada", "loyalty_id:K 1"],
        &["block", "phone:+12055228041"],
        &["revoke", "public"],
        &["revoke-message", "user_id:bob", "s"],
    ] {
        succeeds(server, &[&["facts", "add"], fact].concat());
    }
    let undone = succeeds(server, &["facts", "add", "split", "user_id:bob", "--json"]);
    let undone: Value = serde_json::from_str(&undone).unwrap();
    succeeds(server, &["facts", "undo", undone["id"].as_str().unwrap()]);
}

#[tokio::test]
async fn an_export_can_be_imported_again() {
    let first = start().await;
    fill(&first).await;
    let path = first.dir().join("export.ndjson");
    let path = path.to_str().unwrap();
    succeeds(&first, &["export", "--output", path]);
    let exported = std::fs::read_to_string(path).unwrap();
    for part in [
        r#""trust":"public""#,
        r#""receivedOn":"20"#,
        r#""trust":"verified""#,
        r#""trust":"server""#,
        r#""orderSource":false"#,
        r#""claimed":"#,
        r#"{"fact":{"#,
    ] {
        assert!(exported.contains(part), "{part} is missing");
    }

    let second = start().await;
    let first_time = succeeds(&second, &["import", path]);
    assert!(first_time.contains("5 operator facts restored"), "{first_time}");
    assert_same_bytes(exported.as_bytes(), &second.export().await, "after the import");
    let again = succeeds(&second, &["import", path, "--json"]);
    let again: Value = serde_json::from_str(&again).unwrap();
    assert_eq!((&again["accepted"], &again["rejected"]), (&json!(0), &json!(0)), "{again}");
    assert_same_bytes(exported.as_bytes(), &second.export().await, "after the second import");
    first.assert_no_panic();
    second.assert_no_panic();
}

/// Imports the file with one credential.
fn import_as(server: &Server, variable: &str, credential: &str, file: &Path) -> Output {
    let mut command = server.command();
    command.env_remove("ACQUAINT_TOKEN").env(variable, credential);
    command.arg("import").arg(file).output().unwrap()
}

#[tokio::test]
async fn only_the_scope_restore_sets_source_and_trust() {
    let server = start().await;
    let line = json!({"interaction": {"messageId": "m", "type": "identify", "channel": "web",
        "time": "2026-01-01T00:00:00.000Z", "identifiers": ["user_id:u"], "source": "backend",
        "trust": "server"}});
    let file = server.dir().join("forged.ndjson");
    std::fs::write(&file, format!("{line}\n")).unwrap();
    for (variable, credential) in [
        ("ACQUAINT_WRITE_KEY", WRITE_KEY_PUBLIC),
        ("ACQUAINT_WRITE_KEY", WRITE_KEY_SERVER),
        ("ACQUAINT_TOKEN", SENDER),
    ] {
        let output = import_as(&server, variable, credential, &file);
        let errors = String::from_utf8_lossy(&output.stderr);
        assert_eq!(output.status.code(), Some(1), "{credential}: {errors}");
        assert!(errors.contains("the scopes `ingest` and `restore`"), "{errors}");
    }
    let fact = json!({"id": "00".repeat(16), "kind": "block", "key": "user_id:u", "author": "ops",
        "reason": "a test", "time": "2026-01-01T00:00:00.000Z"});
    let put = async |token: &str| {
        let url = server.url(&format!("/v1/facts/{}", "00".repeat(16)));
        let request = server.http().put(url).bearer_auth(token).json(&fact);
        request.send().await.unwrap().status().as_u16()
    };
    assert_eq!((put(SENDER).await, server.export().await.len()), (403, 0));
    assert_eq!(put(TOKEN).await, 200);
    assert!(import_as(&server, "ACQUAINT_TOKEN", TOKEN, &file).status.success());
    let (status, profile) = server.get("/v1/profiles/user_id:u").await;
    assert_eq!(status, 409, "the fact blocks the identifier: {profile}");
}

#[tokio::test]
async fn an_undated_list_subscribes_nobody_again() {
    let (server, directory) = (start().await, tempfile::tempdir().unwrap());
    let key = "email:ines@example.com";
    let granted_after = async |name: &str, text: &str| {
        let path = directory.path().join(name);
        std::fs::write(&path, text).unwrap();
        let summary = succeeds(&server, &["import", path.to_str().unwrap()]);
        let (_, profile) = server.get(&format!("/v1/profiles/{key}")).await;
        (profile["consents"][0]["granted"] == true, summary.contains("lifts no refusal"))
    };
    let list = |word: &str| format!("traits.email,consent.newsletter\nines@example.com,{word}\n");
    assert_eq!(granted_after("stop.csv", &list("no")).await, (false, false));
    assert_eq!(granted_after("fair.csv", &list("yes")).await, (false, true));
    let mut event = json!({"type": "track", "messageId": "own", "event": "Consent Updated",
        "anonymousId": "form", "context": {"traits": {"email": "ines@example.com"}},
        "properties": {"purpose": "newsletter", "granted": true}});
    assert_eq!(granted_after("events.ndjson", &event.to_string()).await, (false, true));
    event["messageId"] = "live".into();
    send(&server, WRITE_KEY_SERVER, &[event]).await;
    assert!(granted_after("fair.csv", &list("yes")).await.0);
    assert_eq!(granted_after("later.csv", &list("no")).await, (false, false));
}

#[tokio::test]
async fn an_import_asks_about_a_purpose_that_the_workspace_does_not_know() {
    let (server, directory) = (start().await, tempfile::tempdir().unwrap());
    let path = directory.path().join("list.csv");
    std::fs::write(&path, "Email,Désabonné\nines@example.com,yes\nomar@example.com,no\n").unwrap();
    let import =
        |flags: &[&str]| run(&server, &[&["import", path.to_str().unwrap()][..], flags].concat());
    let typed = ["--map", "Email=traits.email", "--map", "Désabonné=optout.email_marketng"];
    for flags in [&["--auto"][..], &typed] {
        let output = import(flags);
        let text = String::from_utf8_lossy(&output.stderr);
        assert_eq!(output.status.code(), Some(2), "{text}");
        for part in ["unknown consent purpose", "sms_marketing", "--new-purpose"] {
            assert!(text.contains(part), "{text}");
        }
    }
    assert_eq!(server.get("/v1/profiles/email:ines@example.com").await.0, 404);

    for answer in [["--map", "Désabonné=optout.newsletter"], ["--new-purpose", "desabonne"]] {
        let output = import(&[&["--auto"][..], &answer[..]].concat());
        assert!(output.status.success(), "{output:?}");
    }
    let (_, ines) = server.get("/v1/profiles/email:ines@example.com?consistency=strong").await;
    let purposes = ines["consents"].as_array().unwrap().iter().map(|one| &one["purpose"]);
    assert_eq!(Vec::from_iter(purposes), ["desabonne", "newsletter"]);
}
