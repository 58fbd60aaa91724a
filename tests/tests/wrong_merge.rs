//! The report of a wrong merge: for each way of splitting, on each surface and on each node.

#![allow(clippy::unwrap_used)]

use std::time::Duration;

use acquaint_testing::{Host, RecordingProxy, Server, TOKEN, form_cluster};
use serde_json::{Value, json};

use crate::backup::{OPTIONS, Target, at, call, fails, next_point, succeeds, until};

const MOTHER: &str = "user_id:eva";
const DAUGHTER: &str = "email:sunny04@example.com";
const PHONE: &str = "+12015550177";
const BOTH: &str = "a=user_id:eva&b=email:sunny04@example.com";

/// Sends one message, and lets its millisecond pass.
async fn send(server: &Server, message: Value) {
    let answer = call(server, "POST /v1/batch", json!({"batch": [message]})).await;
    assert_eq!(answer["verdicts"][0]["verdict"], "accepted", "{answer}");
    tokio::time::sleep(Duration::from_millis(2)).await;
}

/// A completed order of January 2025, long before its receipt.
fn order(id: &str, members: Value) -> Value {
    let mut order = json!({"type": "track", "event": "Order Completed", "messageId": id,
        "timestamp": "2025-01-10T10:00:00Z",
        "properties": {"order_id": id, "total": 30, "currency": "USD", "street": "5 Elm Street"}});
    order.as_object_mut().unwrap().extend(members.as_object().unwrap().clone());
    order
}

async fn mother_signs_up(server: &Server) {
    let traits = json!({"name": "Eva Lang", "email": "eva@example.com", "phone": PHONE});
    let signed_up = json!({"type": "identify", "userId": "eva", "traits": traits,
        "timestamp": "2025-01-02T10:00:00Z"});
    send(server, signed_up).await;
    send(server, order("E-1", json!({"userId": "eva"}))).await;
}

/// An order as a guest, with the name and the phone of the mother.
async fn daughter_orders(server: &Server) {
    let traits = json!({"name": "Eva Lang", "email": "sunny04@example.com", "phone": PHONE});
    send(server, order("L-1", json!({"anonymousId": "lenas", "context": {"traits": traits}})))
        .await;
    assert!(are_one(server).await);
}

/// An order of the daughter that has nothing of the mother.
async fn daughter_orders_alone(server: &Server) {
    let traits = json!({"email": "sunny04@example.com"});
    send(server, order("L-0", json!({"anonymousId": "lenas", "context": {"traits": traits}})))
        .await;
}

async fn are_one(server: &Server) -> bool {
    let path = format!("/v1/explain?{BOTH}&consistency=strong");
    server.get(&path).await.1["verdict"] == "same_profile"
}

async fn state(server: &Server, mut fact: Value) -> Value {
    (fact["author"], fact["reason"]) = (json!("dpo"), json!("two people"));
    let stated = call(server, "POST /v1/facts", fact).await;
    tokio::time::sleep(Duration::from_millis(2)).await;
    stated
}

async fn separate(server: &Server) -> Value {
    state(server, json!({"kind": "never_link", "a": MOTHER, "b": DAUGHTER})).await
}

/// Creates a token with these members, and returns its secret.
async fn token(server: &Server, name: &str, mut key: Value) -> String {
    (key["kind"], key["name"]) = (json!("token"), json!(name));
    call(server, "POST /v1/keys", key).await["secret"].as_str().unwrap().to_owned()
}

async fn officer(server: &Server) -> String {
    token(server, "officer", json!({"scopes": ["export", "audit:read", "profiles:read"]})).await
}

async fn get(server: &Server, token: &str, path: &str) -> (u16, Value) {
    let response = server.http().get(server.url(path)).bearer_auth(token).send().await.unwrap();
    (response.status().as_u16(), response.json().await.unwrap())
}

async fn report(server: &Server, token: &str, query: &str) -> Value {
    let (status, report) = get(server, token, &format!("/v1/identity/wrong-merge?{query}")).await;
    assert_eq!(status, 200, "{report}");
    report
}

/// These members of each item of a list.
fn columns(list: &Value, names: &[&str]) -> Value {
    let row = |item: &Value| Vec::from_iter(names.iter().map(|name| item[*name].clone()));
    list.as_array().unwrap().iter().map(row).collect()
}

fn gaps(report: &Value) -> Vec<&str> {
    let unknown = report["unknown"].as_array().unwrap();
    unknown.iter().map(|gap| gap["code"].as_str().unwrap()).collect()
}

/// The mother asks the chat of the shop for her orders.
async fn chat(server: &Server) -> String {
    let request = json!({"customer": MOTHER, "scopes": ["profiles:read"]});
    let made = call(server, "POST /v1/customer-tokens", request).await;
    let (status, orders) =
        get(server, made["token"].as_str().unwrap(), "/v1/profiles/me/orders").await;
    assert_eq!(status, 200, "{orders}");
    tokio::time::sleep(Duration::from_millis(2)).await;
    orders.to_string()
}

/// A segment that only the two together belong to, and a webhook of its triggers.
async fn greet_second_orders(server: &Server, receiver: &RecordingProxy) -> Value {
    let segment = json!({"when": {"did": "Order Completed", "times": {"at_least": 2}},
        "trigger": {"purpose": "email_marketing", "backfill": true}});
    call(server, "PUT /v1/segments/regulars", segment).await;
    let is_built = async || server.get("/v1/segments/regulars").await.1["state"] == "ready";
    until(server, "the segment", is_built).await;
    let webhook = json!({"url": format!("{}/s3cret", receiver.host()), "segments": ["regulars"]});
    call(server, "POST /v1/webhooks", webhook).await["webhook"]["id"].take()
}

#[tokio::test(flavor = "multi_thread")]
async fn the_report_tells_who_saw_the_order_of_the_daughter() {
    let server = Server::start(&OPTIONS).await;
    let receiver = RecordingProxy::start(None, &[]).await;
    let officer = officer(&server).await;
    mother_signs_up(&server).await;
    let consent = format!("PUT /v1/profiles/{MOTHER}/consents/email_marketing");
    call(&server, &consent, json!({"granted": true})).await;
    let webhook = greet_second_orders(&server, &receiver).await;
    assert!(!chat(&server).await.contains("L-1"));

    let before = jiff::Timestamp::now();
    daughter_orders(&server).await;
    assert!(chat(&server).await.contains("L-1"));
    until(&server, "the trigger", async || !receiver.recorded().is_empty()).await;
    assert_eq!(server.get("/v1/segments/regulars/members").await.1["total"], 1);
    let note = json!({"event": "Note Added", "properties": {"text": "Moves to Elm Street"}});
    call(&server, &format!("POST /v1/profiles/{MOTHER}/statements"), note).await;
    let consent = format!("PUT /v1/profiles/{MOTHER}/consents/sms_marketing");
    call(&server, &consent, json!({"granted": true})).await;
    let (status, refused) = server.get(&format!("/v1/identity/wrong-merge?{BOTH}")).await;
    assert_eq!(status, 400, "{refused}");

    let fact = separate(&server).await;
    assert!(!chat(&server).await.contains("L-1"));
    send(&server, order("E-2", json!({"userId": "eva"}))).await;
    let is_sent = async || report(&server, &officer, BOTH).await["webhooks"][0]["undelivered"] == 0;
    until(&server, "the progress of the webhook", is_sent).await;
    let found = report(&server, &officer, BOTH).await;

    let [period] = &found["periods"].as_array().unwrap()[..] else { panic!("{found}") };
    let since: jiff::Timestamp = period["since"].as_str().unwrap().parse().unwrap();
    assert!(since.as_millisecond() >= before.as_millisecond(), "it is the receipt: {period}");
    assert_eq!((&period["until"], &period["ended"]["fact"]), (&fact["time"], &fact));
    assert_eq!(period["began"]["message"]["messageId"], "L-1");
    assert_eq!(period["through"], format!("phone:{PHONE}"));

    let (mother, daughter) = (&found["customers"][0], &found["customers"][1]);
    assert_eq!(columns(&mother["shown"]["orders"], &["id"]), json!([["E-1"]]));
    assert_eq!(mother["shown"]["traits"], json!(["email", "name", "phone"]));
    let shown = &daughter["shown"];
    let orders = columns(&shown["orders"], &["id", "shownSince"]);
    assert_eq!(orders, json!([["L-1", period["since"]]]));
    assert_eq!(shown["identifiers"][0], DAUGHTER);
    assert!(shown["properties"].to_string().contains("street"), "{shown}");
    assert_eq!(columns(&mother["doubtfulNotes"], &["text"]), json!([["Moves to Elm Street"]]));
    assert_eq!(columns(&mother["doubtfulConsents"], &["purpose"]), json!([["sms_marketing"]]));

    let reads = columns(&found["reads"], &["surface", "askedFor", "count", "byCustomer"]);
    let mut chats = reads.as_array().unwrap().clone();
    chats.retain(|read| read[0] == "customer_token");
    assert_eq!(chats, [json!(["customer_token", MOTHER, 1, true])], "{found}");
    let lists = columns(&found["lists"], &["key", "action", "object"]);
    assert_eq!(lists, json!([["everything", "read_members", "regulars"]]));
    assert_eq!(columns(&found["triggers"], &["segment", "entered"]), json!([["regulars", true]]));
    let webhooks = columns(&found["webhooks"], &["id", "delivered", "host"]);
    assert_eq!(webhooks, json!([[webhook, 1, null]]));
    assert_eq!(gaps(&found), ["reads_unrecorded", "deliveries_inferred", "method"]);

    let of_admin = report(&server, TOKEN, BOTH).await;
    assert!(receiver.host().ends_with(of_admin["webhooks"][0]["host"].as_str().unwrap()));
    assert_eq!((&of_admin["reads"], gaps(&of_admin)[0]), (&json!([]), "reads_withheld"));
    call(&server, &format!("DELETE /v1/webhooks/{}", webhook.as_str().unwrap()), json!({})).await;
    assert!(gaps(&report(&server, &officer, BOTH).await).contains(&"webhook_deleted"));
}

#[tokio::test(flavor = "multi_thread")]
async fn command_and_console_show_a_report_that_verifies_as_a_receipt_does() {
    let server = Server::start(&OPTIONS).await;
    let officer = officer(&server).await;
    mother_signs_up(&server).await;
    daughter_orders(&server).await;
    chat(&server).await;
    separate(&server).await;
    let run = |line: &str| {
        let mut command = at(&server, line);
        command.env("ACQUAINT_TOKEN", &officer);
        succeeds(command)
    };
    let text = run(&format!("identity wrong-merge {DAUGHTER} --reason case-7"));
    let text = Vec::from_iter(text.split_whitespace()).join(" ");
    for part in ["They were one profile", "orders L-1", "The customer user_id:eva, with the key"] {
        assert!(text.contains(part), "{part}: {text}");
    }
    let audited = run(&format!("audit --customer {MOTHER} --action report_wrong_merge"));
    assert!(audited.contains("case-7"), "{audited}");

    let console = async |path: &str| {
        let request = server.http().get(server.url(&format!("/console{path}")));
        let request = request.header("cookie", format!("acquaint_console=token={officer}"));
        request.send().await.unwrap().error_for_status().unwrap().text().await.unwrap()
    };
    let privacy = console(&format!("/customers/{MOTHER}/privacy")).await;
    assert!(privacy.contains("/console/wrong-merge?a=pf_"), "{privacy}");
    assert!(console(&format!("/wrong-merge?{BOTH}")).await.contains("<code>L-1</code>"));

    let file = console(&format!("/wrong-merge/report.json?{BOTH}")).await;
    let key = file.parse::<Value>().unwrap()["publicKey"].as_str().unwrap().to_owned();
    let verify = |document: &str, flags: &str| {
        std::fs::write(server.dir().join("signed.json"), document).unwrap();
        at(&server, &format!("verify signed.json {flags}"))
    };
    succeeds(verify(&file, ""));
    succeeds(verify(&run(&format!("identity wrong-merge {MOTHER} --json")), ""));
    fails(verify(&file.replace("\"L-1\"", "\"L-2\""), ""), "was changed");
    fails(verify(&text, ""), "not the output of --json");
    let receipt = call(&server, "PUT /v1/erasures/e-1", json!({"keys": [DAUGHTER]})).await;
    succeeds(verify(&receipt.to_string(), &format!("--public-key {key}")));

    let is_erased = async || server.get("/v1/erasures/e-1").await.1["status"] != "pending";
    until(&server, "the erasure", is_erased).await;
    assert_eq!(server.get(&format!("/v1/identity/wrong-merge?{BOTH}")).await.0, 404);
    let alone = report(&server, &officer, "a=user_id:eva").await;
    assert_eq!((&alone["periods"], &alone["customers"][1]), (&json!([]), &Value::Null));
    assert!(gaps(&alone).contains(&"messages_removed"), "{alone}");
}

#[tokio::test(flavor = "multi_thread")]
async fn a_token_that_sees_only_a_part_gets_no_report() {
    let server = Server::start(&OPTIONS).await;
    mother_signs_up(&server).await;
    let policy = json!({"policy": "[purpose.support]\nfields = [\"traits\"]\n"});
    call(&server, "PUT /v1/privacy", policy).await;
    for (name, key) in [
        ("desk", json!({"scopes": ["profiles:read", "facts:read", "audit:read"]})),
        ("masked", json!({"scopes": ["export", "audit:read", "profiles:masked"]})),
        ("support", json!({"scopes": ["export", "audit:read"], "purposes": ["support"]})),
    ] {
        let token = token(&server, name, key).await;
        let (status, body) = get(&server, &token, "/v1/identity/wrong-merge?a=user_id:eva").await;
        assert_eq!(status, 403, "{name}: {body}");
    }
}

/// The kinds of the causes of each period, found from either customer alone.
async fn causes(server: &Server) -> Value {
    until(server, "the split", async || !are_one(server).await).await;
    let found = report(server, TOKEN, BOTH).await;
    assert!(!gaps(&found).contains(&"history_differs"), "{found}");
    for key in [MOTHER, DAUGHTER] {
        let alone = report(server, TOKEN, &format!("a={key}")).await;
        assert_eq!(alone["periods"], found["periods"], "{key}");
    }
    let kinds = |period: &Value| json!([period["began"]["kind"], period["ended"]["kind"]]);
    found["periods"].as_array().unwrap().iter().map(kinds).collect()
}

#[tokio::test(flavor = "multi_thread")]
async fn each_cause_of_a_split_ends_a_period() {
    let server = Server::start(&OPTIONS).await;
    mother_signs_up(&server).await;
    daughter_orders_alone(&server).await;
    assert_eq!(report(&server, TOKEN, BOTH).await["periods"], json!([]));
    let undo = async |fact: Value| {
        let line = format!("DELETE /v1/facts/{}", fact["id"].as_str().unwrap());
        call(&server, &line, json!({})).await;
        tokio::time::sleep(Duration::from_millis(2)).await;
    };
    let mut expected = vec![json!(["fact", "undo"])];
    undo(state(&server, json!({"kind": "must_link", "a": MOTHER, "b": DAUGHTER})).await).await;
    assert_eq!(causes(&server).await, json!(expected));

    daughter_orders(&server).await;
    let mut began = "message";
    for fact in [
        json!({"kind": "split", "key": DAUGHTER}),
        json!({"kind": "revoke_message", "key": DAUGHTER, "message": "L-1"}),
        json!({"kind": "block", "key": format!("phone:{PHONE}")}),
    ] {
        let fact = state(&server, fact).await;
        expected.push(json!([began, "fact"]));
        assert_eq!(causes(&server).await, json!(expected), "{fact}");
        undo(fact).await;
        began = "undo";
    }

    let rules = format!("[kinds.phone]\nalso_blocked = [\"{PHONE}\"]\n");
    std::fs::write(server.dir().join("rules.toml"), rules).unwrap();
    succeeds(at(&server, "identity apply --rules rules.toml --reason landline --switch"));
    expected.push(json!(["undo", "rules"]));
    assert_eq!(causes(&server).await, json!(expected));
}

#[tokio::test(flavor = "multi_thread")]
async fn a_revoked_source_is_found_under_a_login_that_only_it_knew() {
    let server = Server::start(&OPTIONS).await;
    let mail = |address: &str| json!({"traits": {"email": address}});
    send(&server, order("E-1", json!({"anonymousId": "evas", "context": mail("eva@example.com")})))
        .await;
    daughter_orders_alone(&server).await;
    let key = json!({"kind": "write", "name": "crm", "id": "crm", "server": true});
    let crm = call(&server, "POST /v1/keys", key).await["secret"].take();
    for (day, address) in [(1, "eva@example.com"), (2, "sunny04@example.com")] {
        let row = json!({"userId": "crm-7", "traits": {"email": address},
            "timestamp": format!("2025-02-0{day}T10:00:00Z")});
        let request = server.http().post(server.url("/v1/identify")).json(&row);
        let request = request.basic_auth(crm.as_str().unwrap(), Some(""));
        request.send().await.unwrap().error_for_status().unwrap();
        tokio::time::sleep(Duration::from_millis(2)).await;
    }
    let fact = state(&server, json!({"kind": "revoke", "source": "crm"})).await;
    let is_split = async || server.get("/v1/profiles/user_id:crm-7").await.0 == 404;
    until(&server, "the revocation", is_split).await;
    let found = report(&server, TOKEN, &format!("a={DAUGHTER}")).await;
    assert_eq!(found["customers"][1]["key"], "email:eva@example.com", "{found}");
    assert_eq!(columns(&found["periods"], &["until", "merged"]), json!([[fact["time"], true]]));
}

#[tokio::test(flavor = "multi_thread")]
async fn a_later_login_ends_a_period_and_names_further_customers() {
    let server = Server::start(&OPTIONS).await;
    mother_signs_up(&server).await;
    daughter_orders(&server).await;
    let traits = json!({"name": "Eva Lang", "email": "oma@example.com", "phone": PHONE});
    send(&server, order("O-1", json!({"anonymousId": "omas", "context": {"traits": traits}})))
        .await;
    state(&server, json!({"kind": "split", "key": "email:oma@example.com"})).await;
    let signed_up = json!({"type": "identify", "userId": "lena", "messageId": "sign-up",
        "traits": {"email": "sunny04@example.com"}});
    send(&server, signed_up).await;
    assert_eq!(causes(&server).await, json!([["message", "message"]]));
    let found = report(&server, TOKEN, BOTH).await;
    assert_eq!(found["periods"][0]["ended"]["message"]["messageId"], "sign-up");
    assert_eq!(found["others"], json!(["email:oma@example.com"]));
}

#[tokio::test(flavor = "multi_thread")]
async fn a_visit_that_went_to_the_wrong_customer_is_a_period_without_a_merge() {
    let server = Server::start(&OPTIONS).await;
    let on_tablet = |event: &str, day: u8, user: Option<&str>| {
        json!({"type": "track", "event": event, "anonymousId": "tablet", "userId": user,
            "timestamp": format!("2025-01-{day:02}T10:00:00Z")})
    };
    send(&server, on_tablet("Signed In", 1, Some("eva"))).await;
    send(&server, on_tablet("Product Viewed", 2, None)).await;
    send(&server, on_tablet("Signed In", 2, Some("lena"))).await;
    let found = report(&server, TOKEN, "a=user_id:eva&b=user_id:lena").await;
    assert_eq!(columns(&found["periods"], &["merged"]), json!([[false]]), "{found}");
    let counts = [0, 1].map(|at| found["customers"][at]["shown"]["interactions"].clone());
    assert_eq!(counts, [json!(0), json!(1)]);
    let of_tablet = report(&server, TOKEN, "a=user_id:eva&b=anonymous_id:tablet").await;
    assert_eq!(of_tablet["periods"], found["periods"]);
}

#[tokio::test(flavor = "multi_thread")]
async fn a_guest_whose_only_order_is_revoked_is_still_in_the_report() {
    let server = Server::start(&OPTIONS).await;
    let officer = officer(&server).await;
    mother_signs_up(&server).await;
    daughter_orders(&server).await;
    chat(&server).await;
    state(&server, json!({"kind": "revoke_message", "key": DAUGHTER, "message": "L-1"})).await;
    assert_eq!(server.get(&format!("/v1/profiles/{DAUGHTER}")).await.0, 404);
    for query in [BOTH, "a=user_id:eva"] {
        let found = report(&server, &officer, query).await;
        let daughter = &found["customers"][1];
        assert_eq!(daughter["key"], DAUGHTER, "{found}");
        assert_eq!(columns(&daughter["shown"]["orders"], &["id"]), json!([["L-1"]]));
        assert!(found["reads"].to_string().contains("customer_token"), "{found}");
    }
}

#[tokio::test(flavor = "multi_thread")]
async fn an_address_without_messages_and_a_note_without_a_customer_were_shown_too() {
    let server = Server::start(&OPTIONS).await;
    let officer = officer(&server).await;
    let traits = json!({"email": "sunny04@example.com"});
    send(&server, json!({"type": "identify", "userId": "eva", "traits": traits})).await;
    let asked = json!({"type": "track", "event": "Message Received", "userId": "eva",
        "properties": {"conversation_id": "C-1", "text": "Where is it?"}});
    let noted = json!({"type": "track", "event": "Message Sent", "properties":
        {"conversation_id": "C-1", "text": "Owes us money", "from": "agent", "public": false}});
    send(&server, asked).await;
    send(&server, noted).await;
    chat(&server).await;
    state(&server, json!({"kind": "split", "key": DAUGHTER})).await;
    let found = report(&server, &officer, BOTH).await;
    let shown = [0, 1].map(|at| &found["customers"][at]["shown"]);
    assert_eq!(columns(&shown[0]["notes"], &["text"]), json!([["Owes us money"]]));
    assert_eq!(shown[1]["identifiers"], json!([DAUGHTER]));
    assert!(found["reads"].to_string().contains("customer_token"), "{found}");
}

/// A report without the members that differ between two requests.
async fn content(server: &Server, token: &str) -> Value {
    let mut found = report(server, token, BOTH).await;
    (found["time"], found["signature"]) = (Value::Null, Value::Null);
    found
}

/// A wrong merge with a chat, and its split. Returns the token of the officer and her report.
async fn mended(server: &Server) -> (String, Value) {
    let officer = officer(server).await;
    mother_signs_up(server).await;
    daughter_orders(server).await;
    chat(server).await;
    separate(server).await;
    let found = content(server, &officer).await;
    assert!(found["reads"].to_string().contains("customer_token"), "{found}");
    (officer, found)
}

#[tokio::test(flavor = "multi_thread")]
async fn every_node_gives_the_same_report() {
    let node = || Server::prepare_at(Host::loopback_with_peers(), &OPTIONS);
    let mut nodes = [node(), node(), node()];
    form_cluster(&mut nodes.iter_mut().collect::<Vec<_>>()).await.unwrap();
    let (officer, expected) = mended(&nodes[0]).await;
    for node in &nodes[1..] {
        assert_eq!(content(node, &officer).await, expected);
    }
}

#[tokio::test(flavor = "multi_thread")]
async fn a_restore_gives_the_same_report() {
    let target = Target::new();
    let server = target.start().await;
    let (officer, expected) = mended(&server).await;
    next_point(&server).await;
    let restored = target.restore("", 3).await;
    assert_eq!(content(&restored, &officer).await, expected);
}
