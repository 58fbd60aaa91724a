//! Tests of the ways by which an erased person could return.

use super::*;
use crate::backup::{Target, next_point};

const ADDRESS: &str = "ada@shop.example";

fn minutes_ago(minutes: i64) -> String {
    (jiff::Timestamp::now() - jiff::SignedDuration::from_mins(minutes)).to_string()
}

/// Imports a file. Returns the exit code and the rejected lines.
fn import(server: &Server, name: &str, content: &[u8], flags: &str) -> (i32, Vec<Value>) {
    let directory = tempfile::tempdir().unwrap();
    let [file, rejects] = [name, "rejects"].map(|name| directory.path().join(name));
    std::fs::write(&file, content).unwrap();
    let mut command = at(server, &format!("import {flags}--rejects"));
    let output = command.arg(&rejects).arg(file).output().unwrap();
    let rejects = std::fs::read_to_string(rejects).unwrap_or_default();
    (output.status.code().unwrap(), rejects.lines().map(|line| line.parse().unwrap()).collect())
}

#[tokio::test(flavor = "multi_thread")]
async fn a_replay_after_a_restore_brings_nobody_back() {
    let target = Target::new();
    let server = target.start().await;
    let on_tablet =
        |user, days| event("Signed In", days, json!({"userId": user, "anonymousId": "tablet"}));
    send(&server, &[on_tablet("bob", 5), on_tablet("bob", 1)]).await;
    let before = format!("--at {}", next_point(&server).await);
    let lost = [
        json!({"type": "identify", "messageId": "1", "userId": "ada", "traits": {"email": ADDRESS}}),
        json!({"type": "page", "messageId": "2", "userId": "ada", "timestamp": minutes_ago(-600)}),
        on_tablet("ada", 3),
        event("Viewed by ada", 3, json!({"anonymousId": "tablet"})),
        event("Ordered", 9, json!({"anonymousId": "checkout-7", "properties": {"email": ADDRESS}})),
        event("Gift Sent", 2, json!({"userId": "bob", "properties": {"to": ADDRESS}})),
    ];
    send(&server, &lost).await;
    erase(&server, "e", "user_id:ada", "forget").await;
    until(&server, "the ledger", async || target.folder().join("erasures/000000000001").exists())
        .await;

    let restored = target.restore(&before, 3).await;
    assert_eq!(
        send(&restored, &lost).await,
        ["duplicate", "duplicate", "erased", "duplicate", "duplicate", "accepted"]
    );
    let export = String::from_utf8(restored.export_strong().await).unwrap();
    for (text, stays) in [(":ada", false), ("by ada", false), (ADDRESS, false), ("Gift", true)] {
        assert_eq!(export.contains(text), stays, "{text}: {export}");
    }
    let new = json!({"type": "page", "messageId": "3", "userId": "ada"});
    assert_eq!(send(&restored, &[new]).await, ["accepted"]);
}

#[tokio::test(flavor = "multi_thread")]
async fn a_late_message_is_judged_by_the_time_of_its_sender() {
    let server = node_with(&customer("ada")).await;
    erase(&server, "e", "user_id:ada", "forget").await;
    let old = minutes_ago(60);
    for mut late in [
        json!({"timestamp": old, "sentAt": old}),
        json!({"originalTimestamp": old, "sentAt": old}),
        json!({"timestamp": minutes_ago(-1), "originalTimestamp": old}),
        json!({"sentAt": old}),
        json!({"timestamp": 1_735_689_600}),
    ] {
        (late["type"], late["userId"]) = ("page".into(), "ada".into());
        assert_eq!(send(&server, std::slice::from_ref(&late)).await, ["erased"], "{late}");
        late["userId"] = "bob".into();
        assert_eq!(send(&server, &[late]).await, ["accepted"]);
    }
    assert!(!is_known(&server, "user_id:ada").await);
}

#[tokio::test(flavor = "multi_thread")]
async fn a_later_list_neither_brings_a_person_back_nor_lifts_their_refusal() {
    let mut server = node_with(&[]).await;
    let list = |server: &Server, week: u32, answer: &str| {
        let rows = format!(
            "Email,Newsletter,Points\n{ADDRESS},{answer},{week}\nfinn@shop.example,yes,{week}\n"
        );
        import(server, "list.csv", rows.as_bytes(), "--auto ")
    };
    let (key, path) = (format!("email:{ADDRESS}"), format!("/v1/profiles/email:{ADDRESS}"));
    let consents = async |server: &Server| {
        let consents = server.get(&path).await.1["consents"].take();
        let pair = |one: &Value| format!("{} {}", one["purpose"].as_str().unwrap(), one["granted"]);
        Vec::from_iter(consents.as_array().into_iter().flatten().map(pair))
    };
    list(&server, 1, "yes");
    let purpose = consents(&server).await[0].replace(" true", "");
    call(&server, &format!("PUT {path}/consents/{purpose}"), json!({"granted": false})).await;
    erase(&server, "e", &key, "forget").await;
    server.kill_nine();
    server.restart().await;

    assert_eq!(list(&server, 1, "yes"), (0, Vec::new()), "the same file has duplicates");
    assert_eq!(list(&server, 2, "yes"), (0, Vec::new()), "her row is no error, and is not copied");
    assert!(!is_known(&server, &key).await);

    // She returns with a message that repeats a state of unknown age.
    let categories = json!({"categoryPreferences": {&purpose: true, "other": true}});
    let back = json!({"type": "identify", "userId": "ada", "traits": {"email": ADDRESS},
        "context": {"consent": categories}});
    let verdict =
        call(&server, "POST /v1/batch", json!({"batch": [back]})).await["verdicts"].take();
    assert!(verdict[0]["detail"].as_str().unwrap().contains("had refused"), "{verdict}");
    assert_eq!(list(&server, 3, "yes"), (0, Vec::new()));
    let undated = json!({"type": "track", "event": "Consent Updated", "userId": "ada",
        "properties": {"purpose": purpose, "granted": true},
        "context": {"undated": true, "traits": {"email": ADDRESS}}});
    assert_eq!(send(&server, &[undated]).await, ["erased"]);
    assert_eq!(consents(&server).await, ["other true"]);

    call(&server, &format!("PUT {path}/consents/{purpose}"), json!({"granted": true})).await;
    assert!(consents(&server).await.contains(&format!("{purpose} true")));
    list(&server, 4, "no");
    assert!(consents(&server).await.contains(&format!("{purpose} false")));
}

#[tokio::test(flavor = "multi_thread")]
async fn neither_a_fact_nor_an_earlier_export_brings_a_person_back() {
    let server = node_with(&["ada", "bob", "eve", "max"].map(customer).concat()).await;
    let fact = |mut fact: Value| {
        (fact["author"], fact["reason"]) = ("test".into(), "a test".into());
        fact
    };
    let apart = |a: &str, b: &str| fact(json!({"kind": "never_link", "a": a, "b": b}));
    call(&server, "POST /v1/facts", apart("user_id:ada", "user_id:bob")).await;
    call(&server, "POST /v1/facts", apart("user_id:max", "user_id:bob")).await;
    let export = server.export_strong().await;
    erase(&server, "a", "user_id:ada", "forget").await;
    erase(&server, "b", "user_id:eve", "suppress").await;

    for name in ["ada", "eve"] {
        let (login, address) = (format!("user_id:{name}"), format!("email:{name}+x@shop.example"));
        for statement in [
            json!({"kind": "must_link", "a": login, "b": address}),
            json!({"kind": "must_link", "a": "user_id:bob", "b": address}),
            json!({"kind": "block", "key": address}),
            json!({"kind": "split", "key": login}),
            json!({"kind": "revoke_message", "key": login, "message": "1"}),
        ] {
            let code = refusal(&server, TOKEN, "POST /v1/facts", fact(statement.clone())).await;
            assert_eq!(code, "identifier_blocked", "{statement}");
        }
        assert!(!is_known(&server, &login).await);
    }

    // One node has the id of the erased fact, and one only the mark.
    let other = node_with(&[]).await;
    erase(&other, "a", "user_id:ada", "forget").await;
    for server in [&server, &other] {
        let (code, rejects) = import(server, "export.ndjson", &export, "");
        assert_eq!((code, rejects), (0, Vec::new()));
        let facts = server.get("/v1/facts").await.1.to_string();
        assert!(facts.contains("user_id:max") && !facts.contains("user_id:ada"), "{facts}");
        assert!(!is_known(server, "user_id:ada").await);
    }

    send(&server, &[json!({"type": "page", "userId": "ada"})]).await;
    call(&server, "POST /v1/facts", apart("user_id:ada", "user_id:bob")).await;
}
