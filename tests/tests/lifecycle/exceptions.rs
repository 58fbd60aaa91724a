//! Preview, receipt and subject access name all that stays.

use acquaint_testing::{WRITE_KEY_PUBLIC, WRITE_KEY_SERVER};

use super::*;

async fn send_with(server: &Server, key: &str, messages: &[Value]) {
    let request = server.http().post(server.url("/v1/batch")).basic_auth(key, Some(""));
    request.json(&json!({"batch": messages})).send().await.unwrap().error_for_status().unwrap();
}

async fn state(server: &Server, mut fact: Value) {
    (fact["author"], fact["reason"]) = ("test".into(), "a test".into());
    call(server, "POST /v1/facts", fact).await;
}

async fn export(server: &Server) -> String {
    String::from_utf8(server.export_strong().await).unwrap()
}

fn identify(days: i64, user: &str, traits: Value) -> Value {
    event("Signed In", days, json!({"userId": user, "context": {"traits": traits}}))
}

/// Erases a login. Returns the identifiers that the preview says stay, and the exceptions of the
/// receipt.
async fn erase_as_previewed(server: &Server, login: &str) -> (Vec<Value>, String) {
    let key = format!("user_id:{login}");
    let preview = call(server, "POST /v1/erasures/preview", json!({"keys": [key]})).await;
    let receipt = erase(server, login, &key, "forget").await;
    assert_eq!(preview["counts"], receipt["counts"]);
    for sentence in receipt["exceptions"].as_array().unwrap() {
        let is_of_backup = sentence.as_str().unwrap().contains("backup");
        assert!(is_of_backup || preview["exceptions"].as_array().unwrap().contains(sentence));
    }
    let mut kept = preview["identifiers"].as_array().unwrap().clone();
    kept.retain(|one| one["mode"].is_null());
    assert_eq!(receipt["counts"]["sharedIdentifiers"], kept.len());
    (kept, receipt["exceptions"].to_string())
}

#[tokio::test(flavor = "multi_thread")]
async fn a_shared_mailbox_and_a_blocked_number_are_named() {
    let home = "home@shop.example";
    let mut messages = Vec::new();
    for days in 1..4 {
        let own = json!({"email": home, "firstName": "Anna", "phone": "+12055228041"});
        messages.push(identify(days, "anna", own));
        messages.push(identify(days, "bert", json!({"email": home, "firstName": "Bert"})));
    }
    let as_guest = json!({"anonymousId": "checkout-7", "context": {"traits": {"email": home}}});
    messages.push(event("Order Completed", 9, as_guest));
    let server = node_with(&messages).await;
    state(&server, json!({"kind": "block", "key": "phone:+12055228041"})).await;
    let summary = server.get("/v1/profiles/user_id:anna/export").await.1["summary"].to_string();
    assert!(summary.contains("is shared with others"), "{summary}");

    let (kept, exceptions) = erase_as_previewed(&server, "anna").await;
    assert_eq!(
        kept,
        [
            json!({"key": "email:home@shop.example"}),
            json!({"key": "phone:+12055228041", "hasFact": true})
        ]
    );
    assert!(exceptions.contains("stay: 1 email, 1 phone."), "{exceptions}");
    assert!(exceptions.contains("reasons of these: 1 phone."), "{exceptions}");
}

#[tokio::test(flavor = "multi_thread")]
async fn a_revoked_message_is_removed_unless_it_can_be_of_another() {
    let server = node_with(&["ada", "eve"].map(customer).concat()).await;
    let row = |login, name: &str| {
        let traits = json!({"email": format!("{name}@shop.example"), "address": "Mill Lane"});
        identify(3, login, traits)
    };
    let order = event("Order Completed", 2, json!({"userId": "crm-77"}));
    let rows = [row("crm-77", "ada"), order, row("crm-1", "eve"), row("crm-2", "eve")];
    send_with(&server, WRITE_KEY_SERVER, &rows).await;
    state(&server, json!({"kind": "revoke", "source": "server"})).await;
    until(&server, "the effect", async || {
        server.get("/v1/profiles/user_id:crm-2?consistency=strong").await.0 == 404
    })
    .await;

    let (kept, _) = erase_as_previewed(&server, "ada").await;
    assert_eq!(kept, [json!({"key": "user_id:crm-77"})], "it has another message");
    let streets = |export: String| {
        let messages = export.lines().filter(|line| line.starts_with(r#"{"interaction""#));
        messages.filter(|line| line.contains("Mill Lane")).count()
    };
    assert_eq!(streets(export(&server).await), 2);

    let (kept, exceptions) = erase_as_previewed(&server, "eve").await;
    assert_eq!(kept, [json!({"key": "user_id:crm-1"}), json!({"key": "user_id:crm-2"})]);
    assert!(exceptions.contains("name the person: 2."), "{exceptions}");
    assert_eq!(streets(export(&server).await), 2);
}

#[tokio::test(flavor = "multi_thread")]
async fn an_address_among_properties_is_found() {
    let with = |who: Value, properties: Value| {
        let mut message = event("Order Completed", 20, who);
        message["properties"] = properties;
        message
    };
    let (browser, address) = (|id: &str| json!({"anonymousId": id}), "Iris+x@Shop.example");
    let mut messages = ["iris", "bob"].map(customer).concat();
    messages.extend([
        identify(5, "iris", json!({"phone": "+12055228041"})),
        with(browser("a"), json!({"order_id": "own-1", "email": address})),
        with(browser("b"), json!({"order_id": "own-2", "customer": {"Email": address}})),
        with(browser("b"), json!({"order_id": "other-1", "gift": {"email": address}})),
        with(browser("bob-browser"), json!({"order_id": "other-2", "email": address})),
        with(browser("c"), json!({"order_id": "other-3", "url": "/?to=iris%40shop.example&a=1"})),
        with(browser("d"), json!({"order_id": "other-4", "phone": "(205) 522-8041"})),
        with(browser("e"), json!({"order_id": "other-5", "email": "stranger@shop.example"})),
    ]);
    let mut server = node_with(&messages).await;
    let claim = identify(1, "iris", json!({"email": "stranger@shop.example"}));
    send_with(&server, WRITE_KEY_PUBLIC, &[claim]).await;

    let path = "/v1/profiles/user_id:iris/export";
    let summary = server.get(path).await.1["summary"].take();
    assert_eq!(summary["inferredLeftOut"], 2);
    assert_eq!(summary.to_string().matches("properties").count(), 2, "{summary}");
    let all = server.get(&format!("{path}?inferred=true")).await.1;
    let found = |text: &str| ["own-", "other-"].map(|prefix| text.matches(prefix).count());
    assert_eq!(found(&all["interactions"].to_string()), [2, 0]);

    let receipt = erase(&server, "e", "user_id:iris", "forget").await;
    assert_eq!(receipt["counts"]["interactions"], all["summary"]["interactions"]);
    assert!(receipt["exceptions"].to_string().contains("name the person: 4."), "{receipt}");
    let export = export(&server).await;
    assert_eq!(found(&export), [0, 5]);
    assert!(export.contains("/?to=[erased]&a=1") && export.contains("stranger@"), "{export}");
    let has_person = |row: &str| row.to_lowercase().contains("iris") || row.contains("522-8041");
    assert_eq!(rows(&mut server).await.iter().find(|(_, row)| has_person(row)), None);
}

#[tokio::test(flavor = "multi_thread")]
async fn members_whose_names_are_hidden_keep_their_values() {
    let votes =
        json!({"***": "none", "a@x.example": "first", "b@x.example": {"c@x.example": "third"}});
    let server =
        node_with(&[event("Shared", 1, json!({"userId": "ada", "properties": votes}))]).await;
    let path = "/v1/profiles/user_id:ada/export";
    assert_eq!(
        server.get(path).await.1["interactions"][0]["properties"],
        json!({"***": "none", "*** (2)": "first", "*** (3)": {"***": "third"}})
    );
    let request = server.http().get(server.url(&format!("{path}?format=html"))).bearer_auth(TOKEN);
    let page = request.send().await.unwrap().text().await.unwrap();
    assert!(["none", "first", "third"].iter().all(|one| page.contains(&format!("<bdi>{one}<"))));
}
