//! A claim opens nothing: no read, subject access or erasure follows one by default.

use acquaint_http::Options;
use axum::body::Body;
use axum::http::Request;
use serde_json::{Value, json};

use super::proof::login;
use super::{STOREFRONT, shop};
use crate::disclosure::{tool, track};
use crate::statements::PUBLIC;
use crate::{BASIC, KEYS, READER, Surface, TOKEN};

const ANN: &str = "user_id:ann";
const MALLORY: &str = "user_id:mallory";
const HER_ADDRESS: &str = "email:mallory@example.org";
const HER_COOKIE: &str = "anonymous_id:of-mallory";
const GUEST: &str = "email:greta@example.org";
/// `token-that-reads:` in base64.
const SEGMENT_READER: &str = "Basic dG9rZW4tdGhhdC1yZWFkczo=";

/// An order of the sender with these members.
fn order(mut sender: Value) -> Value {
    (sender["type"], sender["event"]) = (json!("track"), json!("Order Completed"));
    sender["properties"] = json!({"order_id": "secret-order", "total": 5});
    sender
}

fn guest_order() -> Value {
    order(
        json!({"anonymousId": "of-the-guest", "context": {"traits": {"email": "greta@example.org"}}}),
    )
}

fn with_address(mut message: Value, address: &str) -> Value {
    message["traits"] = json!({"email": address});
    message
}

fn view(browser: &str, name: &str) -> Value {
    json!({"type": "page", "anonymousId": browser, "name": name})
}

impl Surface {
    /// A server knows Ann by her login, and Mallory's page claims it with her browser and address.
    async fn claim_ann(self) -> Self {
        let street = json!({"type": "identify", "userId": "ann", "traits": {"street": "secret"}});
        self.batch(BASIC, &[street, order(json!({"userId": "ann"}))]).await;
        let claim = with_address(login("of-mallory", "ann", false), "mallory@example.org");
        self.batch(PUBLIC, &[view("of-mallory", "own-view"), claim]).await;
        self
    }

    async fn read(&self, key: &str) -> Value {
        self.strong(READER, &format!("{key}?verbose=true&interactions=50")).await
    }

    /// The answers of all surfaces about a key, with further parameters.
    async fn answers(&self, key: &str, query: &str) -> Vec<(String, String)> {
        let mut requests = Vec::new();
        for path in
            ["?fields=traits,story&", "/timeline?", "/timeline?q=order&", "/orders?", "/context?"]
        {
            requests.push((format!("GET /v1/profiles/{key}{path}{query}"), READER, Value::Null));
        }
        let batch = json!({"keys": [key], "interactions": 50});
        requests.push((format!("POST /v1/profiles/lookup?{query}"), READER, batch));
        let events = format!("GET /v1/spaces/s/collections/users/profiles/{key}/events?{query}");
        requests.push((events, SEGMENT_READER, Value::Null));
        let mut answers = Vec::new();
        for (line, token, body) in requests {
            let body = if body.is_null() { String::new() } else { body.to_string() };
            let answer = self.ask(line.trim_end_matches(['&', '?']), token, body).await;
            assert_eq!(answer.status, 200, "{line}: {answer:?}");
            answers.push((line, answer.text));
        }
        let (path, call) = tool("customer_context", json!({"customer": key}));
        let request = Request::post(format!("{path}?{query}"))
            .header("authorization", READER)
            .header("content-type", "application/json")
            .header("accept", "application/json, text/event-stream");
        let answer = self.send(request.body(call.unwrap().to_string().into()).unwrap()).await;
        assert_eq!(answer.status, 200, "{answer:?}");
        answers.push((path, answer.text));
        answers
    }

    async fn assert_order(&self, key: &str, query: &str, is_shown: bool) {
        for (line, text) in self.answers(key, query).await {
            assert_eq!(text.contains("secret"), is_shown, "{key}: {line}: {text}");
        }
    }

    async fn subject_access(&self, key: &str) -> String {
        let answer = self.get(&format!("/v1/profiles/{key}/export")).await;
        assert_eq!(answer.status, 200, "{answer:?}");
        answer.text
    }

    async fn console(&self, key: &str) -> String {
        let request = Request::get(format!("/console/customers/{key}"))
            .header("cookie", "acquaint_console=token=token-that-reads");
        let answer = self.send(request.body(Body::empty()).unwrap()).await;
        assert_eq!(answer.status, 200, "{answer:?}");
        answer.text
    }
}

#[tokio::test]
async fn a_claimed_key_reads_its_own_messages_unless_a_backend_follows() {
    let surface = shop().await.claim_ann().await;
    let ann = surface.read(ANN).await;
    assert!(ann.to_string().contains("own-view") && ann.get("claims").is_none(), "{ann}");
    for key in [HER_COOKIE, HER_ADDRESS] {
        // The answers for one parameter must not come from the cache for the other.
        for (query, follows) in [("", false), ("proof=false", true), ("", false)] {
            surface.assert_order(key, query, follows).await;
        }
        let own = surface.read(key).await;
        assert_eq!((&own["ownMessagesOnly"], &own["claims"]), (&json!(true), &json!([ann["id"]])));
        assert_eq!(own.to_string().contains("own-view"), key == HER_COOKIE, "{own}");
        for (line, text) in surface.answers(key, "").await {
            // An agent is warned, and gets no id that it could read.
            let is_for_agent = line.contains("/context") || line == "/mcp";
            assert_eq!(text.contains(ann["id"].as_str().unwrap()), !is_for_agent, "{line}: {text}");
            assert_eq!(text.contains("records may be missing"), is_for_agent, "{line}: {text}");
        }
        surface.assert_order(own["id"].as_str().unwrap(), "", false).await;
        let graph = surface.strong(READER, &format!("{key}/graph?")).await;
        assert_eq!(
            (graph["nodes"].as_array().unwrap().len(), graph.to_string().contains(ANN)),
            (1, false)
        );
    }
    let batch = json!({"keys": [HER_COOKIE], "proof": false}).to_string();
    assert!(surface.ask("POST /v1/profiles/lookup", READER, batch).await.text.contains("secret"));
}

#[tokio::test]
async fn a_proved_scope_and_a_customer_token_cannot_follow() {
    let surface = shop().await.claim_ann().await;
    let created = surface.done("POST /v1/customer-tokens", json!({"customer": ANN})).await;
    for token in [STOREFRONT, &format!("Bearer {}", created["token"].as_str().unwrap())] {
        let answer = surface.ask(&format!("GET /v1/profiles/{ANN}?proof=false"), token, "").await;
        assert!(answer.status == 403 && answer.text.contains("cannot follow claims"), "{answer:?}");
    }
}

#[tokio::test(flavor = "multi_thread")]
async fn subject_access_and_erasure_name_a_claim_and_never_follow_it() {
    for key in [HER_COOKIE, HER_ADDRESS] {
        let surface = shop().await.claim_ann().await;
        let ann = surface.read(ANN).await["id"].as_str().unwrap().to_owned();
        let export = surface.subject_access(key).await;
        assert!(!export.contains("secret") && export.contains(&ann), "{export}");
        assert_eq!(export.contains("own-view"), key == HER_COOKIE, "{export}");

        surface.erase_key(TOKEN, key).await;
        let receipt = surface.get("/v1/erasures/e1").await.json();
        assert!(receipt["exceptions"][0].as_str().unwrap().contains(&ann), "{receipt}");
        surface.assert_order(ANN, "", true).await;
        assert_eq!(surface.read(key).await["error"]["code"], "profile_not_found");
    }
}

#[tokio::test(flavor = "multi_thread")]
async fn a_login_gains_no_order_by_claiming_the_address_of_a_guest() {
    for is_proved in [false, true] {
        let surface = shop().await;
        surface.batch(BASIC, &[guest_order()]).await;
        let guest = surface.read(GUEST).await["id"].take();
        let claim = with_address(login("of-mallory", "mallory", is_proved), "greta@example.org");
        surface.batch(PUBLIC, &[claim, track("mallory", "Own Event", json!({}))]).await;
        let own = surface.read(MALLORY).await;
        assert_eq!(own["claims"], json!([guest]), "{own}");
        for key in [MALLORY, HER_COOKIE, own["id"].as_str().unwrap()] {
            surface.assert_order(key, "", false).await;
        }
        assert!(!surface.subject_access(MALLORY).await.contains("secret"));

        // The other way round, the guest keeps her id and gains nothing of the login.
        let of_guest = surface.read(GUEST).await;
        assert_eq!((&of_guest["id"], &of_guest["claims"]), (&guest, &json!([own["id"]])));
        assert!(!of_guest.to_string().contains("Own Event"), "{of_guest}");
        surface.assert_order(guest.as_str().unwrap(), "", true).await;
        let found = surface.get("/v1/search?q=greta@example.org&consistency=strong").await.json();
        assert_eq!(found["customers"][0]["id"], guest, "{found}");
        let preferences = surface.strong(READER, &format!("{GUEST}/preferences?")).await;
        assert_eq!(preferences.get("id"), None, "the feed does not name this id");

        let (erased, kept, rest) =
            if is_proved { (MALLORY, GUEST, "secret") } else { (GUEST, MALLORY, "Own Event") };
        surface.erase_key(TOKEN, erased).await;
        let left = surface.strong(READER, &format!("{kept}?interactions=50&proof=false")).await;
        let found = ["secret", "Own Event"].map(|text| left.to_string().contains(text));
        assert_eq!(found, [rest == "secret", rest != "secret"], "{left}");
    }
}

#[tokio::test(flavor = "multi_thread")]
async fn a_customer_gains_nothing_by_claiming_the_browser_or_address_of_another() {
    let surface = shop().await;
    let signed_up = track("mallory", "Signed Up", json!({}));
    surface.batch(BASIC, &[signed_up, order(json!({"anonymousId": "of-the-guest"}))]).await;
    let newsletter = json!({"type": "identify", "anonymousId": "of-ann",
        "traits": {"email": "ann@example.org", "street": "secret"}});
    let of_pages = [
        newsletter,
        view("of-ann", "secret-view"),
        view("of-mallory", "own-view"),
        login("of-the-guest", "mallory", false),
        with_address(login("of-mallory", "mallory", false), "ann@example.org"),
    ];
    surface.batch(PUBLIC, &of_pages).await;
    surface.assert_order(MALLORY, "proof=false", true).await;
    surface.assert_order(MALLORY, "", false).await;
    let own = surface.read(MALLORY).await;
    assert!(own.to_string().contains("own-view"), "{own}");
    assert_eq!((own["claims"].as_array().unwrap().len(), own.get("ownMessagesOnly")), (2, None));
    assert!(!surface.subject_access(MALLORY).await.contains("secret"));

    surface.erase_key(TOKEN, MALLORY).await;
    surface.assert_order("anonymous_id:of-the-guest", "", true).await;
    assert!(surface.read("email:ann@example.org").await.to_string().contains("secret-view"));
}

#[tokio::test]
async fn a_claim_reaches_no_browser_by_way_of_a_number_or_a_device() {
    let traits = json!({"email": "bea@example.org", "phone": "+12025550142"});
    let context = json!({"device": {"id": "d-1"}});
    let by_number = vec![
        json!({"type": "identify", "anonymousId": "of-bea", "traits": traits}),
        view("of-bea", "secret-view"),
        json!({"type": "identify", "userId": "mallory", "traits": traits}),
    ];
    let by_device =
        vec![json!({"type": "page", "anonymousId": "of-the-guest", "context": context})];
    for of_pages in [by_number, by_device] {
        let surface = shop().await;
        let app = json!({"type": "page", "userId": "mallory", "context": context});
        surface.batch(BASIC, &[app, order(json!({"anonymousId": "of-the-guest"}))]).await;
        surface.batch(PUBLIC, &of_pages).await;
        surface.assert_order(MALLORY, "", false).await;
    }
}

#[tokio::test]
async fn a_statement_by_a_claimed_key_neither_names_nor_changes_the_customer() {
    let surface = shop().await.claim_ann().await;
    surface.batch(BASIC, &[track("ann", "Ticket Opened", json!({"ticket_id": "secret"}))]).await;
    let closed = json!({"event": "Ticket Closed"}).to_string();
    let line = format!("POST /v1/profiles/{HER_COOKIE}/statements");
    let answer = surface.ask(&line, TOKEN, closed).await;
    assert!(answer.status.is_client_error() && !answer.text.contains("secret"), "{answer:?}");

    let sizes = [(ANN, "s"), (HER_COOKIE, "xl")];
    for (key, size) in sizes {
        let line = format!("PUT /v1/profiles/{key}/preferences/size");
        surface.done(&line, json!({"value": size})).await;
    }
    for (key, size) in sizes {
        let found = surface.strong(READER, &format!("{key}/preferences?")).await;
        assert_eq!(found["preferences"][0]["value"], size, "{key}: {found}");
    }
}

#[tokio::test]
async fn an_opt_out_holds_in_every_part_of_a_profile() {
    let surface = shop().await.claim_ann().await;
    let consent = |browser, purpose, granted| {
        json!({"type": "track", "anonymousId": browser, "event": "Consent Updated",
            "properties": {"purpose": purpose, "granted": granted}})
    };
    surface.batch(BASIC, &[consent("b9", "ads", false)]).await;
    surface.batch(PUBLIC, &[login("b9", "ann", false)]).await;
    for key in [ANN, HER_ADDRESS] {
        let consents =
            surface.strong(READER, &format!("{key}/preferences?")).await["consents"].take();
        assert_eq!(
            (&consents[0]["purpose"], &consents[0]["granted"]),
            (&json!("ads"), &json!(false))
        );
    }
}

#[tokio::test]
async fn the_login_of_a_customer_whom_only_pages_know_reads_the_whole_profile() {
    let surface = shop().await;
    let signed_in = with_address(login("b1", "bob", false), "bob@example.org");
    surface.batch(PUBLIC, &[view("b1", "own-view"), signed_in]).await;
    let bob = surface.read("user_id:bob").await;
    assert!(bob.to_string().contains("own-view") && bob.get("ownMessagesOnly").is_none(), "{bob}");
    assert_eq!(surface.read("email:bob@example.org").await["claims"], json!([bob["id"]]));
}

#[tokio::test]
async fn a_server_or_an_operator_proves_a_link() {
    let surface = shop().await.claim_ann().await;
    surface.batch(BASIC, &[login("of-mallory", "ann", false)]).await;
    let merge = json!({"kind": "must_link", "a": ANN, "b": HER_ADDRESS, "author": "desk", "reason": "she has called"});
    surface.done("POST /v1/facts", merge).await;
    for key in [HER_COOKIE, HER_ADDRESS] {
        assert_eq!(surface.read(key).await["link"], "server");
        surface.assert_order(key, "", true).await;
    }
}

#[tokio::test(flavor = "multi_thread")]
async fn a_workspace_can_trust_its_pages() {
    let keys = KEYS.replacen("\"shop\"", "\"shop\"\ntrust_pages = true", 1);
    let surface = Surface::with(&keys, Options::default()).await.claim_ann().await;
    surface.assert_order(HER_COOKIE, "", true).await;
    surface.assert_order(HER_COOKIE, "proof=true", false).await;
    assert!(surface.subject_access(HER_ADDRESS).await.contains("secret"));
    surface.erase_key(TOKEN, HER_ADDRESS).await;
    assert_eq!(surface.read(ANN).await["error"]["code"], "profile_not_found");
}

#[tokio::test]
async fn the_console_follows_a_claim_and_says_so() {
    const NOTICE: &str = "The link is not proved";
    let surface = shop().await.claim_ann().await;
    let page = surface.console(HER_COOKIE).await;
    assert!(page.contains("secret") && page.contains(NOTICE), "{page}");
    assert!(!surface.console(ANN).await.contains(NOTICE));
    surface.batch(BASIC, &[view("b9", "of-a-server")]).await;
    surface.batch(PUBLIC, &[login("b9", "ann", false)]).await;
    assert!(surface.console(ANN).await.contains(NOTICE));
}
