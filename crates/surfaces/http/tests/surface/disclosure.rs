//! No surface shows what another hides from the same caller.
//!
//! Each value of one customer is a word that occurs nowhere else. A table lists the words that each
//! caller may see, and the API, the search, the MCP tools and the console are compared with it.

use std::time::{Duration, SystemTime, UNIX_EPOCH};

use acquaint_http::Options;
use acquaint_profile::Timestamp;
use axum::body::Body;
use axum::http::Request;
use serde_json::{Value, json};

use crate::{KEYS, Surface, TOKEN};

const POLICY: &str = r#"
[purpose.products]
fields = ["identifiers", "traits.plan", "preferences.size", "interactions"]
events = ["Product *", "Order *"]
[purpose.pages]
fields = ["identifiers", "traits.plan.note", "interactions"]
events = ["page"]
[purpose.tracks]
fields = ["identifiers", "orders", "interactions"]
events = ["track"]
[purpose.marketing]
consent = "mail"
fields = ["orders", "interactions"]
events = ["Order *"]
[purpose.ads]
consent = "ads"
fields = ["identifiers", "traits", "interactions"]
"#;

const LOGIN: &str = "auth0|qwzlogin";
const WORDS: &str = "qwzlogin kxcard apricot birch cobalt dolphin ember fjord granite";
/// The callers, each with the words that it sees. All but the first are purposes.
const CALLERS: [(&str, &str); 6] = [
    ("masked", "apricot birch cobalt dolphin ember fjord granite"),
    ("products", "qwzlogin kxcard apricot cobalt dolphin"),
    ("pages", "qwzlogin kxcard birch ember"),
    ("tracks", "qwzlogin kxcard dolphin fjord granite"),
    ("marketing", "granite"),
    ("ads", ""),
];

pub(crate) fn track(user: &str, event: &str, properties: Value) -> Value {
    json!({"type": "track", "userId": user, "event": event, "properties": properties})
}

/// A time so many milliseconds from now.
pub(crate) fn from_now(milliseconds: i64) -> Timestamp {
    let now = SystemTime::now().duration_since(UNIX_EPOCH).unwrap().as_millis();
    Timestamp(i64::try_from(now).unwrap() + milliseconds)
}

pub(crate) async fn sleep_until(time: Timestamp) {
    while from_now(0) <= time {
        tokio::time::sleep(Duration::from_millis(5)).await;
    }
}

/// A node with a token for each caller: `masked`, or the name of a purpose.
pub(crate) async fn with_callers(purposes: &str, callers: &[&str]) -> Surface {
    let directory = tempfile::tempdir().unwrap();
    let policy = directory.path().join("privacy.toml");
    std::fs::write(&policy, purposes).unwrap();
    let mut config = KEYS.replace("\"shop\"", &format!("\"shop\"\nprivacy = {policy:?}"));
    for &name in callers {
        let rights = match name {
            "masked" => "\"profiles:masked\"]".to_owned(),
            _ => format!("\"profiles:read\"]\npurposes = [{name:?}]"),
        };
        config += &format!(
            "[[workspace.token]]\nname = {name:?}\ntoken = \"token-of-the-caller-{name}\"\n\
             scopes = [\"export\", \"facts:read\", {rights}\n"
        );
    }
    Surface::with(&config, Options::default()).await
}

async fn with_customer() -> Surface {
    let surface = with_callers(POLICY, &CALLERS.map(|(name, _)| name)).await;
    let card = json!({"id": "my-kxcard", "type": "loyalty_id", "collection": "users"});
    let messages = [
        json!({"type": "identify", "userId": LOGIN, "context": {"externalIds": [card]}, "traits": {
            "plan": {"tier": "apricot"}, "plan.note": "birch", "link": "/u/auth0%7Cqwzlogin",
            "preferences": {"size": {"shirt": "cobalt"}}}}),
        track(LOGIN, "Product Asked", json!({"text": format!("dolphin {LOGIN} is locked")})),
        json!({"type": "page", "userId": LOGIN, "name": "Product help", "properties": {"text": "ember"}}),
        track(LOGIN, "Pro\u{1}duct Asked", json!({"text": "fjord"})),
        track(
            LOGIN,
            "Order Completed",
            json!({"note": "granite ref_my-kxcard", "card": "my-kxcard"}),
        ),
        track(LOGIN, "Consent Updated", json!({"purpose": "mail", "granted": true})),
        track(LOGIN, "Consent Updated", json!({"purpose": "a\u{1}ds", "granted": true})),
        track("other", "Seen", json!({})),
    ];
    let sent = surface.track("/v1/batch", &json!({"batch": messages})).await;
    assert!(!sent.text.contains("rejected"), "{sent:?}");
    let fact = json!({"kind": "never_link", "a": format!("user_id:{LOGIN}"), "b": "user_id:other",
        "author": "ops", "reason": format!("{LOGIN} showed my-kxcard")});
    assert_eq!(surface.ask("POST /v1/facts", TOKEN, fact.to_string()).await.status, 201);
    surface
}

/// The response to a GET, or to a POST if there is a body. It is empty if the read is forbidden.
pub(crate) async fn read(
    surface: &Surface,
    caller: &str,
    path: &str,
    body: Option<Value>,
) -> String {
    let token = format!("token-of-the-caller-{caller}");
    let request = if body.is_some() { Request::post(path) } else { Request::get(path) };
    let request = request
        .header("authorization", format!("Bearer {token}"))
        .header("cookie", format!("acquaint_console=token={token}"))
        .header("content-type", "application/json")
        .header("accept", "application/json, text/event-stream");
    let body = body.map_or_else(Body::empty, |body| body.to_string().into());
    let answer = surface.send(request.body(body).unwrap()).await;
    if answer.status == 403 {
        return String::new();
    }
    assert_eq!(answer.status, 200, "{caller} {path}: {answer:?}");
    answer.text
}

pub(crate) fn tool(name: &str, arguments: Value) -> (String, Option<Value>) {
    let call = json!({"jsonrpc": "2.0", "id": 1, "method": "tools/call",
        "params": {"name": name, "arguments": arguments}});
    ("/mcp".to_owned(), Some(call))
}

fn words_in(text: &str) -> Vec<&'static str> {
    WORDS.split(' ').filter(|word| text.contains(word)).collect()
}

#[tokio::test]
async fn all_surfaces_show_the_same_to_one_caller() {
    let surface = with_customer().await;
    let profile = surface.get("/v1/profiles/loyalty_id:my-kxcard").await.json();
    let id = profile["id"].as_str().unwrap();
    let get = |path: &str| (path.replace("ID", id), None);
    let whole = [
        get("/v1/profiles/ID?verbose&interactions=100"),
        get("/v1/export"),
        ("/v1/profiles/lookup".to_owned(), Some(json!({"keys": [id], "interactions": 100}))),
    ];
    let partial = [
        get("/v1/profiles/ID/timeline"),
        get("/v1/profiles/ID/timeline?changes"),
        get("/v1/profiles/ID/timeline?q=product+asked+order+plan+link+size+before"),
        get("/v1/profiles/ID/context?budget=8000&topic=product+asked+order+plan+link"),
        get("/console/customers/ID/timeline?q=product+asked+order+plan+link"),
        get("/v1/profiles/ID/traits/plan/history"),
        get("/v1/profiles/ID/traits/link/history"),
        get("/v1/profiles/ID?as_of=2999-01-01T00:00:00Z"),
        get("/v1/profiles/ID?fields=story"),
        get("/v1/profiles/ID?fields=segments,measures,stage,emotion,computed"),
        get("/v1/catalog"),
        get("/v1/journey"),
        get("/v1/queues?name=waiting"),
        get("/v1/queues?name=overdue"),
        get("/v1/queues?name=detractors"),
        get("/v1/queues/opt-outs"),
        get("/v1/measures/nps/customers/lowest"),
        get("/v1/measures/waiting/customers/oldest"),
        get("/v1/profiles/ID/orders"),
        get("/v1/profiles/ID/matters"),
        get("/v1/profiles/ID/conversations"),
        get("/v1/profiles/ID/context?budget=8000"),
        get("/v1/profiles/ID/preferences?topic=size"),
        get("/v1/profiles/ID/identifiers"),
        get("/v1/profiles/ID/graph"),
        get("/v1/explain?a=ID&b=user_id:other"),
        get("/v1/spaces/s/collections/users/profiles/ID/traits?limit=200"),
        get("/v1/spaces/s/collections/users/profiles/ID/external_ids"),
        get("/v1/spaces/s/collections/users/profiles/ID/events?limit=100"),
        get("/v1/spaces/s/collections/users/profiles/ID/metadata"),
        get("/v1/spaces/s/collections/users/profiles/ID/links"),
        get("/v1/facts"),
        get("/v1/sources"),
        get("/console/customers/ID"),
        get("/console/customers/ID/timeline"),
        get("/console/customers/ID/orders"),
        get("/console/customers/ID/matters"),
        get("/console/customers/ID/conversations"),
        get("/console/customers/ID/identity"),
        get("/console/review/decisions"),
        tool("customer_context", json!({"customer": id, "budget": 8000})),
        tool("customer_timeline", json!({"customer": id})),
        tool("customer_timeline", json!({"customer": id, "show": "orders"})),
        tool("customer_timeline", json!({"customer": id, "show": "matters"})),
        tool("customer_timeline", json!({"customer": id, "show": "conversations"})),
        tool("explain_identity", json!({"a": id, "b": "user_id:other"})),
    ];
    for (caller, visible) in CALLERS {
        let visible = words_in(visible);
        for (path, body) in whole.clone() {
            let text = read(&surface, caller, &path, body).await;
            assert_eq!(words_in(&text), visible, "{caller} {path}: {text}");
        }
        for (path, body) in partial.clone() {
            let text = read(&surface, caller, &path, body).await;
            let is_within = words_in(&text).iter().all(|word| visible.contains(word));
            assert!(is_within, "{caller} {path}: {text}");
        }
        for word in WORDS.split(' ') {
            // Whether a word is found tells as much as the word.
            let (path, _) = get(&format!("/v1/profiles/ID/timeline?q={word}"));
            let text = read(&surface, caller, &path, None).await;
            assert!(visible.contains(&word) || !text.contains("hits"), "{caller} {path}: {text}");
            // The search needs all identifiers.
            let is_found = visible.contains(&word) && visible.contains(&"kxcard");
            let search = get(&format!("/v1/search?q={word}&consistency=strong"));
            let page = get(&format!("/console?q={word}"));
            for (path, body) in [search, page, tool("find_customer", json!({"query": word}))] {
                let text = read(&surface, caller, &path, body).await;
                assert_eq!(text.contains(id), is_found, "{caller} {path} {word}: {text}");
            }
        }
    }
}

async fn total(surface: &Surface, query: &str) -> Value {
    surface.get(&format!("/v1/search?q={query}&consistency=strong")).await.json()["total"].take()
}

#[tokio::test]
async fn an_expiry_ends_a_statement_on_all_surfaces() {
    let surface = Surface::open().await;
    let end = from_now(2_000);
    let at = end.to_string();
    let messages = [
        track(
            "u",
            "Preference Stated",
            json!({"topic": "diet", "value": "halal", "expires_at": at}),
        ),
        track("u", "Preference Inferred", json!({"topic": "diet", "value": "vegan"})),
        track("u", "Consent Updated", json!({"purpose": "ads", "granted": true, "expires_at": at})),
    ];
    surface.track("/v1/batch", &json!({"batch": messages})).await;
    let totals = async || [total(&surface, "diet:halal").await, total(&surface, "vegan").await];
    let before = totals().await;
    assert!(before == [1, 0] || from_now(0) >= end, "{before:?}");

    sleep_until(end).await;
    assert_eq!(totals().await, [0, 1]);
    let profile = surface.get("/v1/profiles/user_id:u").await.json();
    assert_eq!(profile["preferences"][0]["value"], "vegan");
    assert_eq!(profile["consents"][0]["granted"], false);
    let export = surface.get("/v1/export").await.text;
    let mut line: Value = serde_json::from_str(export.lines().next().unwrap()).unwrap();
    // An export has no key, and so no link.
    line["profile"]["link"] = json!("server");
    assert_eq!(line["profile"], profile);
}

#[tokio::test]
async fn a_phrase_finds_preferences_with_any_number_of_expiries() {
    let surface = Surface::open().await;
    let message = |number: i64| {
        let at = from_now(number * 3_600_000).to_string();
        let stated = json!({"topic": "diet", "value": "gluten free", "expires_at": at});
        track(&format!("u-{number}"), "Preference Stated", stated)
    };
    surface.track("/v1/batch", &json!({"batch": (0..=80).map(message).collect::<Value>()})).await;
    assert_eq!(total(&surface, "diet:%22gluten%20free%22").await, 80);
    assert_eq!(total(&surface, "diet:%22free%20gluten%22").await, 0);
}
