//! Connectors on a real node: protocols, an operator's mapping, failures, reload and calls.

#![allow(clippy::unwrap_used)]

use std::process::Command;

use acquaint_testing::{
    ImportOptions, Server, ServerOptions, TOKEN, binary, import, repository, run_command,
    sdk_cache, skip,
};
use serde_json::{Value, json};

const VENDORS: &str = r#"connector = [
  { name = "chatwoot", preset = "chatwoot", secret = "signing-secret" },
  { name = "intercom", preset = "intercom", secret = "signing-secret" },
  { name = "shopify", preset = "shopify", secret = "signing-secret" },
  { name = "stripe", preset = "stripe", secret = "newer-secret", previous_secrets = ["signing-secret"] },
  { name = "twilio", preset = "twilio", secret = "signing-secret", url = "https://example.com/sms#rp=all" },
  { name = "typeform", preset = "typeform", secret = "signing-secret" },
  { name = "whatsapp", preset = "whatsapp", secret = "signing-secret", verify_token = "verify-me" },
  { name = "zendesk", preset = "zendesk", secret = "signing-secret" },
  { name = "sendgrid", preset = "sendgrid", secret = """
-----BEGIN PUBLIC KEY-----
MFkwEwYHKoZIzj0CAQYIKoZIzj0DAQcDQgAEsuG3wXrpMRlbg1pRUwge62N2Shzb
0GM8SbHa4pXs/xPmwEQTE6PrzPIzoaKq11jDh9oamBfeouajukmJshh9RA==
-----END PUBLIC KEY-----""" },
]"#;

const OWN: &str = r#"privacy = "privacy.toml"
connector = [
  { name = "crm", mapping = "crm.jq", secret = "url-secret", url = "https://example.com/crm?token=url-secret" },
  { name = "calls", preset = "elevenlabs", secret = "url-secret", purpose = "voice" },
  { name = "mail", preset = "mail", secret = "url-secret", options = { company = ["shop.example"] } },
]"#;

const MAPPING: &str = r#".body
| if .kind == "booked" then
    {type: "track", event: .name, messageId: .id, context: {traits: {email, phone}}}
  elif .kind == "broken" then error(.email)
  elif .kind == "endless" then range(1e18) | {}
  else empty end"#;

async fn start() -> Server {
    let sections = "[log]\nslow_request_ms = 1";
    let options = ServerOptions { workspace: OWN, sections, ..ServerOptions::default() };
    let mut server = Server::prepare(&options);
    write(&server, "crm.jq", MAPPING);
    write(&server, "privacy.toml", "[purpose.voice]\nfields = ['traits.firstName']");
    server.restart().await;
    server
}

fn write(server: &Server, file: &str, text: &str) {
    std::fs::write(server.dir().join(file), text).unwrap();
}

async fn post(server: &Server, name: &str, token: &str, body: String) -> (u16, Value) {
    let url = server.url(&format!("/v1/connectors/tests/{name}?token={token}"));
    let response = server.http().post(url).body(body).send().await.unwrap();
    let status = response.status().as_u16();
    assert_eq!(response.headers().contains_key("retry-after"), status == 503);
    (status, response.json().await.unwrap())
}

async fn deliver(server: &Server, event: &Value) -> u16 {
    post(server, "crm", "url-secret", event.to_string()).await.0
}

async fn page(server: &Server, path: &str) -> String {
    let response = server.http().get(server.url(path)).bearer_auth(TOKEN).send().await.unwrap();
    response.text().await.unwrap()
}

fn booking() -> Value {
    let (email, phone) = ("ada@example.com", "+12015550100");
    json!({"kind": "booked", "id": u64::MAX, "name": "Table Booked", "email": email, "phone": phone})
}

#[tokio::test]
async fn the_signers_of_others_are_accepted() {
    if !sdk_cache().join("signers.installed").is_file() {
        return skip("sdk-signers", "not installed; run `make sdk`");
    }
    let server = Server::start(&ServerOptions { workspace: VENDORS, ..Default::default() }).await;
    let mut python = Command::new(sdk_cache().join("python-newest/bin/python"));
    python.arg(repository().join("tests/sdk/connectors.py"));
    let output = python.arg(server.url("/v1/connectors/tests")).output().unwrap();
    assert!(output.status.success(), "{}", String::from_utf8_lossy(&output.stderr));

    let handshake = "/v1/connectors/tests/whatsapp?hub.challenge=1158&hub.verify_token";
    assert_eq!(page(&server, &format!("{handshake}=verify-me")).await, "1158");
    assert_eq!(server.get(&format!("{handshake}=other")).await.0, 401);
    let head = server.http().head(server.url("/v1/connectors/tests/intercom"));
    assert_eq!(head.send().await.unwrap().status(), 200);
}

#[tokio::test]
async fn each_outcome_is_counted_without_its_data() {
    let mut server = start().await;
    assert_eq!(post(&server, "crm", "wrong", booking().to_string()).await.0, 401);
    assert_eq!(post(&server, "none", "url-secret", booking().to_string()).await.0, 401);
    assert_eq!(server.get("/v1/profiles/email:ada@example.com").await.0, 404);
    assert_eq!(post(&server, "crm", "url-secret", "ada@example.com".to_owned()).await.0, 400);
    for (event, status) in [
        (booking(), 200),
        (booking(), 200),
        (json!({"kind": "other", "padding": "x".repeat(100_000)}), 200),
        (json!({"kind": "endless"}), 503),
        (json!({"kind": "booked", "name": "By Nobody"}), 503),
        (json!({"kind": "broken", "email": "ada@example.com"}), 503),
    ] {
        assert_eq!(deliver(&server, &event).await, status, "{}", event["kind"]);
    }

    let (_, list) = server.get("/v1/sources").await;
    let crm = list["sources"].as_array().unwrap().iter().find(|one| one["name"] == "crm").unwrap();
    assert_eq!([&crm["accepted"], &crm["duplicate"], &crm["rejected"]], [1, 1, 1]);
    assert_eq!(crm["connector"]["url"], "https://example.com/crm");
    let events = crm["connector"]["events"].as_array().unwrap().iter();
    let counts: Value =
        events.map(|one| (one["outcome"].as_str().unwrap(), one["count"].clone())).collect();
    assert_eq!(
        counts,
        json!({"stored": 2, "ignored": 1, "unauthorized": 1, "invalid": 1, "failed": 3})
    );
    let left_out = list["leftOut"].as_array().unwrap().iter();
    assert_eq!(left_out.map(|one| one["count"].as_u64().unwrap()).sum::<u64>(), 6, "{list}");
    let metrics = page(&server, "/metrics").await;
    assert!(metrics.contains(r#"{connector="crm",outcome="failed",workspace="tests"} 3"#));
    for text in [list.to_string(), metrics, server.log()] {
        assert!(!text.contains("url-secret") && !text.contains("ada@"), "{text}");
    }

    server.kill_nine();
    server.restart().await;
    let by_phone = "/v1/profiles/phone:+12015550100/timeline";
    assert!(page(&server, by_phone).await.contains("crm:18446744073709551615"));
    run_command(&server, &["facts", "add", "revoke", "crm", "--reason", "leak"]).unwrap();
    assert!(!page(&server, by_phone).await.contains("Table Booked"));
}

#[tokio::test]
async fn a_reload_changes_and_removes_connectors() {
    let server = start().await;
    let (broken, reload) =
        (json!({"kind": "broken"}), || run_command(&server, &["config", "reload"]));
    write(&server, "crm.jq", "\nenv");
    assert!(reload().unwrap_err().contains("crm.jq: invalid mapping: line 2"));
    assert_eq!(deliver(&server, &broken).await, 503);
    write(&server, "crm.jq", "empty");
    reload().unwrap();
    assert_eq!(deliver(&server, &broken).await, 200);
    server.configure(&ServerOptions::default());
    reload().unwrap();
    assert_eq!(deliver(&server, &broken).await, 401);
}

#[tokio::test]
async fn a_call_gets_what_its_purpose_sees_of_one_customer() {
    let server = start().await;
    let people = [("Ada", "+12015550100"), ("Bob", "+12015550101"), ("Cleo", "+12015550101")];
    let people = people.map(|(name, phone)| {
        let traits = json!({"firstName": name, "lastName": "Hidden", "phone": phone});
        json!({"type": "identify", "userId": format!("user-{name}"), "traits": traits})
    });
    import(&server, &people, ImportOptions { batch_messages: 3, in_flight: 1 }).await;
    let call = async |number: Option<&str>| {
        let body = json!({"caller_id": number}).to_string();
        let (status, reply) = post(&server, "calls", "url-secret", body).await;
        assert_eq!(status, 200, "{reply}");
        reply["dynamic_variables"].clone()
    };
    let ada = call(Some("+12015550100")).await.to_string();
    assert!(ada.contains("Ada") && !ada.contains("Hidden"), "{ada}");
    for number in [Some("+12015550101"), Some("+12015550199"), Some("anonymous"), Some(""), None] {
        assert_eq!(call(number).await, json!({"customer_known": false, "customer_context": ""}));
    }
}

#[tokio::test]
async fn a_raw_mail_is_a_conversation() {
    let server = start().await;
    let mail = "From: ada@example.com\r\nTo: help@shop.example\r\nMessage-ID: <1@example.com>\r\n\
                Date: Mon, 5 Jan 2026 10:00:00 +0000\r\nSubject: Parcel\r\n\r\nWhere is it?\r\n";
    assert_eq!(post(&server, "mail", "url-secret", mail.to_owned()).await.0, 200);
    let conversations = page(&server, "/v1/profiles/email:ada@example.com/conversations").await;
    assert!(conversations.contains("Where is it?"), "{conversations}");
}

#[tokio::test]
async fn a_mail_that_comes_by_connector_and_by_import_counts_once() {
    let server = start().await;
    let mail = |number: u32| {
        format!(
            "From: ada@example.com\nTo: help@shop.example\nMessage-ID: <{number}@example.com>\n\
             Date: Mon, 5 Jan 2026 10:0{number}:00 +0000\nSubject: Parcel\n\nWhere is it?\n"
        )
    };
    assert_eq!(post(&server, "mail", "url-secret", mail(1)).await.0, 200);
    let path = server.dir().join("one.eml");
    for number in [1, 2] {
        write(&server, "one.eml", &mail(number));
        let arguments = ["import", path.to_str().unwrap(), "--company", "shop.example"];
        run_command(&server, &arguments).unwrap();
    }
    assert_eq!(post(&server, "mail", "url-secret", mail(2)).await.0, 200);
    let (_, ada) = server.get("/v1/profiles/email:ada@example.com?consistency=strong").await;
    assert_eq!(ada["events"]["Email Received"], 2, "{ada}");
}

#[tokio::test]
async fn a_large_mail_is_stored_and_all_that_is_left_out_has_a_reason() {
    let server = start().await;
    let mail = |rest: &str| format!("From: ada@example.com\nTo: help@shop.example\n{rest}");
    let photo = format!("{}\n", "A".repeat(76)).repeat(80_000);
    let large = mail(&format!(
        "Content-Type: multipart/mixed; boundary=b\n\n--b\n\nIt is broken\n--b\n\
         Content-Type: image/jpeg; name=lamp.jpg\n\n{photo}--b--\n"
    ));
    assert_eq!(post(&server, "crm", "url-secret", large.clone()).await.0, 413);
    for mail in [large, mail("Auto-Submitted: auto-replied\n\nAway")] {
        assert_eq!(post(&server, "mail", "url-secret", mail).await.0, 200);
    }
    let (_, timeline) = server.get("/v1/profiles/email:ada@example.com/timeline").await;
    let stored = &timeline["interactions"][0]["properties"];
    let stored = json!([stored["text"], stored["attachments"], stored["truncated"]]);
    assert_eq!(stored, json!(["It is broken", ["lamp.jpg"], true]));

    let (_, list) = server.get("/v1/sources").await;
    let row = |one: &Value| json!([one["connector"], one["outcome"], one["reason"], one["count"]]);
    let expected = json!([
        ["crm", "invalid", "size of the body exceeds limit 4194304 bytes", 1],
        ["mail", "stored", "the end of a large mail", 1],
        ["mail", "ignored", "automatic reply or notification", 1],
    ]);
    assert_eq!(Value::from_iter(list["leftOut"].as_array().unwrap().iter().map(row)), expected);
    let printed = server.command().arg("sources").output().unwrap().stdout;
    assert!(String::from_utf8(printed).unwrap().contains("the end of a large mail"));
}

#[tokio::test]
async fn an_order_that_shopify_moves_counts_only_for_its_new_customer() {
    let workspace = r#"connector = [
      { name = "store", preset = "shopify", secret = "url-secret", protocol.signature = "token" },
    ]"#;
    let server = Server::start(&ServerOptions { workspace, ..Default::default() }).await;
    // The last one is another order, which has the same number.
    for (id, name) in [(1, "ada"), (1, "bob"), (2, "cy")] {
        let order = json!({"id": id, "name": "#1001", "created_at": "2025-03-01T09:00:00Z",
            "total_price": "80.00", "currency": "EUR",
            "customer": {"id": name, "email": format!("{name}@example.com")}});
        let url = server.url("/v1/connectors/tests/store?token=url-secret");
        let request = server.http().post(url).header("x-shopify-topic", "orders/updated");
        assert_eq!(request.json(&order).send().await.unwrap().status(), 200, "{name}");
    }
    for (name, revenue) in [("ada", None), ("bob", Some("80.00")), ("cy", Some("80.00"))] {
        let path = format!("/v1/profiles/email:{name}@example.com?consistency=strong");
        let profile: Value = serde_json::from_str(&page(&server, &path).await).unwrap();
        assert!(profile["id"].is_string(), "{profile}");
        assert_eq!(profile["orders"]["EUR"]["revenue"].as_str(), revenue, "{name}: {profile}");
    }
}

#[tokio::test]
async fn an_order_that_shopify_moves_back_returns_on_every_surface() {
    let workspace = r#"connector = [
      { name = "store", preset = "shopify", secret = "url-secret", protocol.signature = "token" },
    ]"#;
    let server = Server::start(&ServerOptions { workspace, ..Default::default() }).await;
    // The last webhook is a late retry of the second.
    for (minute, name, owner) in
        [(1, "ada", "ada"), (2, "bob", "bob"), (3, "ada", "ada"), (2, "bob", "ada")]
    {
        let order = json!({"id": 1, "name": "#1001", "created_at": "2025-03-01T09:00:00Z",
            "updated_at": format!("2025-03-01T09:0{minute}:00Z"), "total_price": "80.00",
            "currency": "EUR", "customer": {"id": name, "email": format!("{name}@example.com"),
            "updated_at": "2025-03-01T09:00:00Z"}});
        let url = server.url("/v1/connectors/tests/store?token=url-secret");
        let request = server.http().post(url).header("x-shopify-topic", "orders/updated");
        assert_eq!(request.json(&order).send().await.unwrap().status(), 200, "{name}");
        // Each of these reads is cached, so the next webhook must end its answer.
        for name in ["ada", "bob"].into_iter().take(minute) {
            let path = format!("/v1/profiles/email:{name}@example.com?consistency=strong");
            let profile: Value = serde_json::from_str(&page(&server, &path).await).unwrap();
            let revenue = profile["orders"]["EUR"]["revenue"].as_str();
            assert_eq!(revenue, (name == owner).then_some("80.00"), "{minute}: {profile}");
        }
        let found = page(&server, "/v1/search?q=orders:1&consistency=strong").await;
        let has = |name: &str| found.contains(&format!("{name}@example.com"));
        assert_eq!([has("ada"), has("bob")], [owner == "ada", owner == "bob"], "{found}");
    }
}

#[tokio::test]
async fn a_later_version_of_an_order_that_has_never_moved_is_no_change() {
    let workspace = r#"connector = [
      { name = "store", preset = "shopify", secret = "url-secret", protocol.signature = "token" },
    ]"#;
    let server = Server::start(&ServerOptions { workspace, ..Default::default() }).await;
    let first = page(&server, "/v1/changes?consistency=strong").await;
    let first: Value = serde_json::from_str(&first).unwrap();
    let mut cursor = first["cursor"].as_str().unwrap().to_owned();
    for (minute, is_change) in [(1, true), (2, false)] {
        let order = json!({"id": 1, "name": "#1001", "created_at": "2025-03-01T09:00:00Z",
            "updated_at": format!("2025-03-01T09:0{minute}:00Z"), "total_price": "80.00",
            "currency": "EUR", "email": "ada@example.com"});
        let url = server.url("/v1/connectors/tests/store?token=url-secret");
        let request = server.http().post(url).header("x-shopify-topic", "orders/updated");
        assert_eq!(request.json(&order).send().await.unwrap().status(), 200);
        page(&server, "/v1/profiles/email:ada@example.com?consistency=strong").await;
        let feed = page(&server, &format!("/v1/changes?cursor={cursor}")).await;
        let feed: Value = serde_json::from_str(&feed).unwrap();
        assert_eq!(feed["changes"] != json!([]), is_change, "{feed}");
        feed["cursor"].as_str().unwrap().clone_into(&mut cursor);
    }
}

#[tokio::test]
async fn a_deletion_or_a_late_step_brings_no_erased_person_back() {
    let workspace = r#"connector = [
      { name = "store", preset = "shopify", secret = "url-secret", protocol.signature = "token" },
      { name = "pay", preset = "stripe", secret = "url-secret", protocol.signature = "token" },
      { name = "news", preset = "mailchimp", secret = "url-secret" },
    ]"#;
    let server = Server::start(&ServerOptions { workspace, ..Default::default() }).await;
    let store = async |topic: &str, body: &Value| {
        let url = server.url("/v1/connectors/tests/store?token=url-secret");
        let request = server.http().post(url).header("x-shopify-topic", topic).json(body);
        assert_eq!(request.send().await.unwrap().status(), 200, "{topic}");
    };
    let (email, key) = ("ada@example.com", "email:ada@example.com");
    let mut order = json!({"id": 1, "name": "#1001", "created_at": "2025-03-01T09:00:00Z",
        "total_price": "80.00", "currency": "EUR", "customer": {"id": 7, "email": email}});
    let redaction = json!({"customer": {"id": 7, "email": email}});
    store("orders/updated", &order).await;
    store("customers/redact", &redaction).await;
    assert!(page(&server, &format!("/v1/profiles/{key}/matters")).await.contains("Erase this"));
    run_command(&server, &["erase", key, "--yes", "--wait"]).unwrap();

    let later = jiff::Timestamp::now() + jiff::SignedDuration::from_secs(1);
    let parcel = json!({"id": 8, "name": "#1001.1", "email": email, "status": "success",
        "shipment_status": "delivered", "created_at": later.to_string(),
        "updated_at": later.to_string()});
    order["fulfillments"] = json!([parcel]);
    order["customer"]["updated_at"] = later.to_string().into();
    store("orders/updated", &order).await;
    store("fulfillments/update", &parcel).await;
    store("customers/update", &order["customer"]).await;
    store("customers/redact", &json!({"customer": {"email": email}})).await;
    let ended = json!({"id": "evt_1", "type": "customer.subscription.deleted",
        "created": later.as_second(), "data": {"object": {"customer_email": email}}});
    assert_eq!(post(&server, "pay", "url-secret", ended.to_string()).await.0, 200);
    let deleted = format!("type=unsubscribe&data[action]=delete&data[email]={email}");
    assert_eq!(post(&server, "news", "url-secret", deleted).await.0, 200);
    let profile = format!("/v1/profiles/{key}");
    assert_eq!(server.get(&profile).await.0, 404);

    order["created_at"] = later.to_string().into();
    order["id"] = 2.into();
    store("orders/updated", &order).await;
    assert_eq!(server.get(&profile).await.0, 200, "a new order begins a new profile");
}

#[test]
fn a_preset_is_tried_without_a_node() {
    let file = tempfile::NamedTempFile::new().unwrap();
    let form = "MessageSid=SM1&From=%2B12015550100&Body=Hello&SmsStatus=received\n";
    std::fs::write(&file, form).unwrap();
    let mut command = Command::new(binary());
    let output = command.args(["connector", "try", "twilio"]).arg(file.path()).output().unwrap();
    let message: Value = serde_json::from_slice(&output.stdout).unwrap();
    assert!(message["messageId"].as_str().unwrap().starts_with("twilio:SM1"), "{message}");
}

#[test]
fn a_trial_names_the_option_that_is_missing_or_wrong() {
    let dir = tempfile::tempdir().unwrap();
    let order = json!({"test": true, "email": "ada@example.com", "total_price": "1"});
    std::fs::write(dir.path().join("order.json"), order.to_string()).unwrap();
    let trial = "connector try store order.json -H X-Shopify-Topic:orders/updated";
    for (arguments, options, code, expected) in [
        (trial, "imported_until = 2027-01-15T08:00:00Z", 0, "`options.test = true`"),
        (trial, "tests = true", 5, "unknown `options.tests`"),
        ("config check", "test = 'no'", 5, "invalid `options.test`"),
    ] {
        let config = format!(
            "[[workspace]]\nname = 'shop'\n[[workspace.connector]]\nname = 'store'\n\
             preset = 'shopify'\nsecret = 'the-secret-of-the-store'\noptions = {{ {options} }}"
        );
        std::fs::write(dir.path().join("node.toml"), config).unwrap();
        let mut command = Command::new(binary());
        command.current_dir(&dir).args(arguments.split(' ')).args(["--config", "node.toml"]);
        let output = command.output().unwrap();
        let said = String::from_utf8_lossy(&output.stderr);
        assert!(output.status.code() == Some(code) && said.contains(expected), "{said}");
    }
}
