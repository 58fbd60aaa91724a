//! Tests of the data that an erasure removes, keeps, and rejects afterwards.

use data_encoding::BASE64URL_NOPAD;
use ring::signature::{ED25519, UnparsedPublicKey};

use super::*;

/// A visit on the tablet of a household, with a login.
fn on_tablet(name: &str, days: i64) -> [Value; 2] {
    let traits = json!({"email": "home@shop.example", "firstName": name});
    [
        event(
            "Signed In",
            days,
            json!({"userId": name, "anonymousId": "tablet", "context": {"traits": traits}}),
        ),
        event(&format!("Viewed by {name}"), days, json!({"anonymousId": "tablet"})),
    ]
}

async fn state(server: &Server, mut fact: Value) {
    (fact["author"], fact["reason"]) = ("test".into(), "a test".into());
    call(server, "POST /v1/facts", fact).await;
}

#[tokio::test(flavor = "multi_thread")]
async fn the_partner_keeps_all_and_the_person_nothing() {
    let [mut own, mut kept] = ["adelaide", "robert"].map(customer);
    own.extend([6, 4, 2].into_iter().flat_map(|days| on_tablet("adelaide", days)));
    kept.extend([5, 3, 1].into_iter().flat_map(|days| on_tablet("robert", days)));
    let mut server = node_with(&[own.clone(), kept.clone()].concat()).await;
    state(&server, json!({"kind": "never_link", "a": "user_id:adelaide", "b": "user_id:robert"}))
        .await;
    call(&server, "PUT /v1/segments/buyers", json!({"when": {"did": "Order Completed"}})).await;
    let id = server.get("/v1/profiles/user_id:adelaide").await.1["id"].take();
    let kinds = async |server: &Server| {
        let page = server.get("/v1/segments/changes?segment=buyers&cursor=start").await.1;
        let own = page["changes"].as_array().unwrap().iter().filter(|one| one["profileId"] == id);
        Vec::from_iter(own.map(|one| one["kind"].clone()))
    };
    until(&server, "the entry", async || kinds(&server).await == ["entered"]).await;
    let cursor = server.get("/v1/changes").await.1["cursor"].take();

    for (key, code) in [
        ("anonymous_id:tablet", "identifier_shared"),
        ("email:home@shop.example", "identifier_shared"),
        ("user_id:null", "identifier_blocked"),
        ("email:no address", "invalid_key"),
        ("shoe:7", "invalid_key"),
        ("adelaide", "invalid_key"),
    ] {
        let request = json!({"keys": ["user_id:robert", key]});
        assert_eq!(refusal(&server, TOKEN, "PUT /v1/erasures/e", request).await, code, "{key}");
    }
    let (key, reader) = ("email:Adelaide@shop.example", "token-with-no-right-to-export");
    assert_eq!(
        refusal(&server, reader, "PUT /v1/erasures/e", json!({"keys": [key]})).await,
        "forbidden"
    );
    assert_eq!(server.get("/v1/erasures/e").await.0, 404);
    let preview = call(&server, "POST /v1/erasures/preview", json!({"keys": [key]})).await;
    assert_eq!(
        (&preview["profiles"][0], &preview["counts"]["interactions"]),
        (&id, &json!(own.len()))
    );

    let receipt = erase(&server, "e", key, "suppress").await;
    assert_eq!(
        (&receipt["status"], &receipt["counts"]),
        (&json!("in_progress"), &preview["counts"])
    );
    assert!(!receipt.to_string().contains("delaide"));
    assert_eq!(
        call(&server, "POST /v1/search", json!({"query": "adelaide"})).await["customers"],
        json!([])
    );
    let changes = server.get(&format!("/v1/changes?cursor={}", cursor.as_str().unwrap())).await.1;
    let is_gone =
        |one: &Value| one["kind"] == "gone" && one["old"].as_array().unwrap().contains(&id);
    assert!(changes["changes"].as_array().unwrap().iter().any(is_gone), "{changes}");
    until(&server, "the end of the membership", async || kinds(&server).await == ["exited"]).await;
    assert!(send(&server, &own).await.iter().all(|verdict| verdict != "accepted"));
    kept.extend(on_tablet("robert", 0));
    send(&server, &kept).await;
    assert_same_rows(&mut model_of(&server, &kept).await, &mut server, " seen ").await;
}

#[tokio::test(flavor = "multi_thread")]
async fn mentions_and_revoked_messages_lose_the_person() {
    let mut messages = [customer("adelaide"), customer("robert")].concat();
    let address = json!({"traits": {"email": "adelaide@shop.example"}});
    messages.extend(
        (10..30).map(|days| {
            event("Signed In", days, json!({"userId": "adelaide", "context": address}))
        }),
    );
    let gift = json!({"to": ["Adelaide+x@shop.example"], "note": "for ADELAIDE@shop.example!", "wrap": "red"});
    messages.push(event(
        "Gift Sent",
        15,
        json!({"userId": "robert", "context": address, "properties": gift}),
    ));
    let mut server = node_with(&messages).await;
    let revoked = [
        event("Listed", 3, json!({"userId": "robert", "anonymousId": "list", "context": address})),
        event(
            "Listed",
            3,
            json!({"anonymousId": "row", "context": {"traits": {"email": "adelaide+list@shop.example"}}}),
        ),
    ];
    let request = server
        .http()
        .post(server.url("/v1/batch"))
        .basic_auth(acquaint_testing::WRITE_KEY_SERVER, Some(""));
    request.json(&json!({"batch": revoked})).send().await.unwrap().error_for_status().unwrap();
    state(&server, json!({"kind": "revoke", "source": "server"})).await;
    erase(&server, "e", "user_id:adelaide", "forget").await;

    assert!(!is_known(&server, "email:adelaide@shop.example").await);
    let export = String::from_utf8(server.export().await).unwrap();
    let gifts: Vec<_> = export.lines().filter(|line| line.contains(r#""wrap":"red""#)).collect();
    assert!(
        matches!(gifts[..], [one] if one.contains("for [erased]!") && !one.contains("id_reused")),
        "{export}"
    );
    assert_eq!(export.matches(r#""event":"Listed""#).count(), 1, "{export}");
    assert_eq!(
        rows(&mut server).await.iter().find(|(_, row)| row.to_lowercase().contains("adelaide")),
        None
    );
}

#[tokio::test(flavor = "multi_thread")]
async fn marks_stop_replays_and_let_a_person_return() {
    let undated = |id: &str, user: &str| json!({"type": "page", "messageId": id, "userId": user});
    let ahead = jiff::Timestamp::now() + jiff::SignedDuration::from_mins(4);
    let early = event("Early", 0, json!({"userId": "ada", "timestamp": ahead.to_string()}));
    let mut server =
        node_with(&[customer("ada"), customer("eve"), vec![undated("1", "ada"), early]].concat())
            .await;
    let claim = json!({"userId": "eve", "traits": {"email": "stranger@shop.example"}});
    let request = server
        .http()
        .post(server.url("/v1/identify"))
        .basic_auth(acquaint_testing::WRITE_KEY_PUBLIC, Some(""));
    request.json(&claim).send().await.unwrap().error_for_status().unwrap();
    let mut receipt = erase(&server, "a", "user_id:ada", "forget").await;
    erase(&server, "b", "user_id:eve", "suppress").await;
    erase(&server, "c", "phone:(205) 522-8041", "suppress").await;
    server.kill_nine();
    server.restart().await;

    let with = |traits: Value| {
        event("New", 0, json!({"anonymousId": "other", "context": {"traits": traits}}))
    };
    for (message, expected) in [
        (undated("1", "ada"), "duplicate"),
        (event("Late", 1, json!({"anonymousId": "ada-browser"})), "erased"),
        (undated("2", "ada"), "accepted"),
        (undated("3", "eve"), "erased"),
        (with(json!({"email": "Eve+news@shop.example"})), "erased"),
        (with(json!({"phone": "+12055228041"})), "erased"),
        (with(json!({"email": "stranger@shop.example"})), "accepted"),
        (event("New", 0, json!({"anonymousId": "eve-browser"})), "erased"),
        (event("New", 0, json!({"anonymousId": "eve-browser", "userId": "robert"})), "accepted"),
    ] {
        assert_eq!(send(&server, std::slice::from_ref(&message)).await, [expected], "{message}");
    }
    assert_eq!(erase(&server, "a", "user_id:ada", "forget").await, receipt, "a repeated request");
    let timeline = server.get("/v1/profiles/user_id:ada/timeline").await.1;
    assert_eq!(timeline["interactions"].as_array().unwrap().len(), 1, "{timeline}");
    for (line, body, code) in [
        (
            "PUT /v1/profiles/user_id:eve/consents/ads",
            json!({"granted": true}),
            "identifier_blocked",
        ),
        ("PUT /v1/erasures/a", json!({"keys": ["user_id:robert"]}), "erasure_conflict"),
        ("PUT /v1/erasures/a@b", json!({"keys": ["user_id:robert"]}), "invalid_request"),
        ("PUT /v1/erasures/d", json!({"keys": []}), "invalid_request"),
        ("DELETE /v1/erasures/a/suppression", json!({}), "erasure_conflict"),
    ] {
        assert_eq!(refusal(&server, TOKEN, line, body).await, code, "{line}");
    }
    call(&server, "DELETE /v1/erasures/b/suppression", json!({})).await;
    assert_eq!(
        send(&server, &[undated("3", "eve"), customer("eve").remove(2)]).await,
        ["accepted", "erased"]
    );

    let page = server.get("/v1/erasures?limit=2").await.1;
    assert_eq!((&page["erasures"][0]["id"], &page["next"]), (&json!("c"), &json!("b")));
    assert_eq!(server.get("/v1/erasures?page=b").await.1["erasures"], json!([receipt]));
    let token = receipt.as_object_mut().unwrap().remove("signature").unwrap();
    let (signed, signature) = token.as_str().unwrap().rsplit_once('.').unwrap();
    let decode = |text: &str| BASE64URL_NOPAD.decode(text.as_bytes()).unwrap();
    let key = UnparsedPublicKey::new(&ED25519, decode(page["publicKey"].as_str().unwrap()));
    key.verify(signed.as_bytes(), &decode(signature)).unwrap();
    assert_eq!(
        serde_json::from_slice::<Value>(&decode(signed.split_once('.').unwrap().1)).unwrap(),
        receipt
    );
}

#[tokio::test(flavor = "multi_thread")]
async fn messages_in_flight_bring_nobody_back() {
    let server = node_with(&customer("ada")).await;
    let sender = async |name: &str| {
        for round in 0.. {
            let mut batch = vec![event("Late", 1, json!({"userId": "ada"}))];
            batch.extend(
                (0..39).map(|_| event("Other", 1, json!({"userId": format!("{name}{round}")}))),
            );
            if send(&server, &batch).await[0] == "erased" {
                break;
            }
        }
    };
    tokio::join!(
        sender("a"),
        sender("b"),
        sender("c"),
        erase(&server, "e", "user_id:ada", "forget")
    );
    assert!(!is_known(&server, "user_id:ada").await);
}

#[tokio::test(flavor = "multi_thread")]
async fn an_undelivered_trigger_loses_the_person() {
    let mut server = node_with(&[]).await;
    let silent = tokio::net::TcpListener::bind("127.0.0.1:0").await.unwrap();
    let url = format!("http://{}/", silent.local_addr().unwrap());
    let segment = json!({"when": {"did": "Order Completed"}, "trigger": {"backfill": true}});
    call(&server, "PUT /v1/segments/buyers", segment).await;
    call(&server, "POST /v1/webhooks", json!({"url": url, "segments": ["buyers"]})).await;
    send(&server, &customer("adelaide")).await;
    // A message is stored before its first attempt.
    silent.accept().await.unwrap();
    let has_person =
        |(key, row): &(String, String)| key.contains("delivery") && row.contains("adelaide");
    assert!(rows(&mut server).await.iter().any(has_person));
    server.restart().await;
    erase(&server, "e", "user_id:adelaide", "forget").await;
    assert!(!rows(&mut server).await.iter().any(has_person));
}
