//! A token for one customer reads and changes nobody else, on any surface.

use std::time::Duration;

use acquaint_api::Service;
use acquaint_api::keys::customer_tokens::CustomerTokenRequest;
use acquaint_client::Client;
use acquaint_http::Options;
use axum::body::Body;
use axum::http::Request;
use serde_json::{Value, json};

use crate::disclosure::track;
use crate::document::routes;
use crate::statements::{PUBLIC, ago};
use crate::tools::request;
use crate::{Answer, BASIC, KEYS, READER, Surface, TOKEN};

/// The routes that are open to such a token.
const LISTED: [&str; 13] = [
    "GET /v1/profiles/{key}",
    "GET /v1/profiles/{key}/context",
    "GET /v1/profiles/{key}/conversations",
    "GET /v1/profiles/{key}/identifiers",
    "GET /v1/profiles/{key}/matters",
    "GET /v1/profiles/{key}/orders",
    "GET /v1/profiles/{key}/preferences",
    "GET /v1/profiles/{key}/timeline",
    "GET /v1/profiles/{key}/traits/{name}/history",
    "DELETE /v1/profiles/{key}/preferences/{topic}",
    "POST /v1/profiles/{key}/statements",
    "PUT /v1/profiles/{key}/consents/{purpose}",
    "PUT /v1/profiles/{key}/preferences/{topic}",
];
/// The open route that names no customer.
const OF_WORKSPACE: &str = "GET /v1/consent-purposes";
const UNDOCUMENTED: [&str; 2] =
    ["GET /v1/preference-center", "GET /v1/spaces/x/collections/users/profiles/{key}/traits"];

pub(crate) fn identify(user: &str, email: &str) -> Value {
    json!({"type": "identify", "userId": user, "traits": {"name": user, "email": email}})
}

/// Ada and her colleague Bob, who has a secret.
async fn shop() -> Surface {
    let keys = KEYS.replacen(
        "name = \"shop\"",
        "name = \"shop\"\n[workspace.audit]\nfail_closed = true",
        1,
    );
    let surface = Surface::with(&keys, Options::default()).await;
    let group = |user| json!({"type": "group", "userId": user, "groupId": "acme"});
    let messages = [
        identify("ada", "ada@example.com"),
        identify("bob", "bob@example.com"),
        group("ada"),
        group("bob"),
        track("ada", "Order Completed", json!({"order_id": "A-1", "total": 5})),
        track("bob", "Ticket Opened", json!({"ticket_id": "T-1", "subject": "secret"})),
    ];
    surface.batch(BASIC, &messages).await;
    surface
}

pub(crate) async fn exchange(surface: &Surface, parent: &str, body: Value) -> Answer {
    surface.ask("POST /v1/customer-tokens", parent, body.to_string()).await
}

pub(crate) fn bearer(created: &Answer) -> String {
    assert_eq!(created.status, 201, "{created:?}");
    format!("Bearer {}", created.json()["token"].as_str().unwrap())
}

pub(crate) async fn token_for(surface: &Surface, customer: &str) -> String {
    let body = json!({"customer": customer, "scopes": ["profiles:read", "ingest"]});
    bearer(&exchange(surface, TOKEN, body).await)
}

pub(crate) async fn read(surface: &Surface, token: &str, path: &str) -> Answer {
    surface.ask(&format!("GET /v1/profiles/{path}"), token, "").await
}

pub(crate) async fn call(surface: &Surface, token: &str, name: &str, arguments: Value) -> Value {
    let params = json!({"name": name, "arguments": arguments});
    request(surface, token, "tools/call", params).await.json()["result"].take()
}

/// Sends a valid request to a route, with a key.
async fn ask(surface: &Surface, token: &str, route: &str, key: &str) -> Answer {
    let route = route.replace("{key}", key);
    let line =
        Vec::from_iter(route.split('/').map(|part| if part.starts_with('{') { "x" } else { part }));
    let body = match () {
        () if route.ends_with("/statements") => json!({"event": "Message Received"}),
        () if route.contains("/consents/") => json!({"granted": false}),
        () if route.contains("/preferences/") => json!({"value": 1}),
        () => json!({"batch": [], "userId": "bob", "event": "Seen"}),
    };
    surface.ask(&line.join("/"), token, body.to_string()).await
}

#[tokio::test]
async fn only_the_listed_routes_are_open_and_only_for_its_customer() {
    let surface = shop().await;
    let token = token_for(&surface, "user_id:ada").await;
    let [ada, bob] =
        ["ada", "bob"].map(|user| format!("/v1/profiles/user_id:{user}?interactions=50"));
    let (own_id, before) = (surface.get(&ada).await.json()["id"].take(), surface.get(&bob).await);
    let routes = routes();
    let routes = Vec::from_iter(routes.iter().map(String::as_str));
    assert!(LISTED.iter().all(|route| routes.contains(route)));
    for route in routes.iter().chain(&UNDOCUMENTED) {
        if *route == OF_WORKSPACE {
            assert_eq!(ask(&surface, &token, route, "").await.status, 200);
            continue;
        }
        if !LISTED.contains(route) {
            let answer = ask(&surface, &token, route, "user_id:ada").await;
            let public = ask(&surface, "", route, "user_id:ada").await;
            // A connector checks its own proof.
            let is_public = public.status != 401 || route.contains("/connectors/");
            let expected = if is_public { public.status.as_u16() } else { 403 };
            assert_eq!(answer.status, expected, "{route}: {answer:?}");
            continue;
        }
        for own in ["me", "user_id:ada", "email:ADA@example.com", own_id.as_str().unwrap()] {
            let answer = ask(&surface, &token, route, own).await;
            assert_eq!(answer.status, 200, "{route} {own}: {answer:?}");
        }
        // No answer tells a customer from a stranger.
        let refusal = ask(&surface, &token, route, "user_id:bob").await;
        assert_eq!(refusal.failure(), (403, "forbidden".to_owned()), "{route}");
        for other in ["user_id:nobody", "phone:1", before.json()["id"].as_str().unwrap()] {
            let answer = ask(&surface, &token, route, other).await;
            assert_eq!(
                answer.json()["error"]["message"],
                refusal.json()["error"]["message"],
                "{route}"
            );
        }
    }
    assert_eq!(surface.get(&bob).await.text, before.text);
    assert_eq!(read(&surface, TOKEN, "me").await.failure(), (400, "invalid_key".to_owned()));

    let login = async |token: &str| {
        let form = format!("token={}", token.trim_start_matches("Bearer "));
        let request = Request::post("/console/sign-in").header("sec-fetch-site", "same-origin");
        let request = request.header("content-type", "application/x-www-form-urlencoded");
        surface.send(request.body(Body::from(form)).unwrap()).await.status.is_redirection()
    };
    assert_eq!([login(TOKEN).await, login(&token).await], [true, false], "the console");
}

#[tokio::test]
async fn no_colleague_claimant_or_sharer_shows() {
    let surface = shop().await;
    surface.batch(BASIC, &[track("cy", "Signed In", json!({}))]).await;
    surface.batch(PUBLIC, &[identify("cy", "ann@example.com")]).await;
    let guest =
        json!({"type": "identify", "anonymousId": "g", "traits": {"email": "ann@example.com"}});
    surface.batch(BASIC, &[guest]).await;
    for (key, path, theirs) in [
        ("user_id:ada", "/context?topic=secret&consistency=strong", "secret"),
        ("user_id:ada", "?fields=accounts&consistency=strong", "T-1"),
        ("email:ann@example.com", "?consistency=strong", "claimedBy"),
    ] {
        // The first answer is in the cache when the second is asked for.
        let (path, token) = (format!("{key}{path}"), token_for(&surface, key).await);
        assert!(read(&surface, TOKEN, &path).await.text.contains(theirs), "{path}");
        let own = read(&surface, &token, &path).await;
        assert!(own.status == 200 && !own.text.contains(theirs), "{own:?}");
    }

    let token = token_for(&surface, "email:ann@example.com").await;
    let refusal = call(&surface, &token, "record_opt_out", json!({"purpose": "ads"})).await;
    assert_eq!(refusal["structuredContent"]["effective"], true, "{refusal}");
    assert!(!read(&surface, TOKEN, "user_id:cy").await.text.contains("ads"));

    for days_ago in [60, 40, 20] {
        let mut family = [0, 1, 2, 3, 4].map(|n| identify(&format!("u{n}"), "home@example.com"));
        family.iter_mut().for_each(|one| one["timestamp"] = ago(days_ago * 86_400).into());
        surface.batch(BASIC, &family).await;
    }
    let token = token_for(&surface, "email:home@example.com").await;
    for path in ["me?consistency=strong", "me/context"] {
        let shared = read(&surface, &token, path).await;
        assert!(shared.status == 409 && !shared.text.contains("pf_"), "{shared:?}");
    }
}

#[tokio::test]
async fn tools_need_no_customer_and_refuse_another() {
    let surface = shop().await;
    let token = token_for(&surface, "user_id:ada").await;
    let listed = request(&surface, &token, "tools/list", json!({})).await;
    assert_eq!(listed.json()["result"]["tools"].as_array().unwrap().len(), 6);
    assert!(!listed.text.contains("\"customer\""), "{listed:?}");
    for (name, mut arguments) in [
        ("customer_context", json!({"topic": "order"})),
        ("customer_timeline", json!({"show": "orders"})),
        ("what_changed", json!({"since": "2026-01-01T00:00:00Z"})),
        ("set_preference", json!({"topic": "size", "value": "m"})),
        (
            "record_interaction",
            json!({"event": "Message Received", "channel": "chat", "text": "Hi"}),
        ),
        ("record_opt_out", json!({"purpose": "ads"})),
    ] {
        for (customer, is_error) in [
            (json!(null), false),
            (json!(""), false),
            (json!("ada@example.com"), false),
            (json!("bob@example.com"), true),
        ] {
            arguments["customer"] = customer;
            let result = call(&surface, &token, name, arguments.clone()).await;
            assert_eq!(result["isError"], is_error, "{name} {arguments}: {result}");
        }
    }
    for (name, arguments) in [
        ("find_customer", json!({"query": "bob"})),
        ("explain_identity", json!({"a": "user_id:ada", "b": "user_id:bob"})),
    ] {
        assert!(call(&surface, &token, name, arguments).await.to_string().contains("forbidden"));
    }
    let greeting = request(&surface, &token, "prompts/get", json!({"name": "greeting"})).await;
    assert!(greeting.text.contains("A-1"), "{greeting:?}");
    for (method, params) in [
        ("prompts/get", json!({"name": "greeting", "arguments": {"customer": "user_id:bob"}})),
        ("resources/read", json!({"uri": "customer:///user_id:bob"})),
    ] {
        let refused = request(&surface, &token, method, params).await;
        assert!(refused.text.contains("another customer"), "{refused:?}");
    }
}

#[tokio::test]
async fn a_claim_or_a_dictated_id_leads_to_no_other_customer() {
    let surface = shop().await;
    // Servers know this buyer only by the login, so a page can add an address.
    surface.batch(BASIC, &[track("cy", "Order Completed", json!({"order_id": "C-1"}))]).await;
    let claim = json!({"type": "identify", "userId": "cy", "anonymousId": "b7", "traits": {"email": "eve@example.com"}});
    surface.batch(PUBLIC, &[claim]).await;
    for key in ["email:eve@example.com", "anonymous_id:b7"] {
        assert!(
            read(&surface, TOKEN, &format!("{key}/orders?consistency=strong&proof=false"))
                .await
                .text
                .contains("C-1")
        );
        let token = token_for(&surface, key).await;
        for route in LISTED {
            let refused = ask(&surface, &token, route, "me").await;
            assert!(
                refused.status == 403 && refused.text.contains("nothing proves"),
                "{route}: {refused:?}"
            );
        }
    }

    let (token, id) = (token_for(&surface, "user_id:ada").await, "ticket-with-a-long-id");
    surface.batch(BASIC, &[track("bob", "Ticket Opened", json!({"ticket_id": id}))]).await;
    let mut arguments =
        json!({"event": "Ticket Opened", "channel": "chat", "text": "Mine", "id": id});
    assert_eq!(
        call(&surface, &token, "record_interaction", arguments.clone()).await["isError"],
        true
    );
    // An agent of the staff can be told such an id too.
    arguments["customer"] = "user_id:ada".into();
    assert_eq!(call(&surface, TOKEN, "record_interaction", arguments).await["isError"], false);
    let properties = json!({"ticket_id": id, "from": "agent", "text": "For Bob"});
    let reply = json!({"type": "track", "event": "Ticket Replied", "properties": properties, "timestamp": ago(-60)});
    surface.batch(BASIC, &[reply]).await;
    assert!(read(&surface, TOKEN, "user_id:bob/matters").await.text.contains("For Bob"));
    assert!(!read(&surface, &token, "me/matters").await.text.contains("For Bob"));
}

#[tokio::test]
async fn each_read_resolves_the_identifier() {
    let surface = shop().await;
    let (ada, new) =
        (token_for(&surface, "user_id:ada").await, token_for(&surface, "anonymous_id:new").await);
    assert_eq!(read(&surface, &new, "me").await.status, 404);
    surface.batch(PUBLIC, &[json!({"type": "page", "anonymousId": "new"})]).await;
    assert_eq!(read(&surface, &new, "me?consistency=strong").await.status, 200);

    let link = json!({"kind": "must_link", "a": "user_id:ada", "b": "user_id:bob", "author": "test", "reason": "one person"});
    let fact = surface.ask("POST /v1/facts", TOKEN, link.to_string()).await.json();
    assert!(
        read(&surface, &ada, "user_id:bob/matters?consistency=strong")
            .await
            .text
            .contains("secret")
    );
    surface.ask(&format!("DELETE /v1/facts/{}", fact["id"].as_str().unwrap()), TOKEN, "").await;
    assert!(!read(&surface, &ada, "me/matters?consistency=strong").await.text.contains("secret"));
    assert_eq!(read(&surface, &ada, "user_id:bob/matters").await.status, 403);

    let erasure = json!({"keys": ["user_id:ada"]}).to_string();
    assert!(surface.ask("PUT /v1/erasures/e1", TOKEN, erasure).await.status.is_success());
    while surface.get("/v1/erasures/e1").await.json()["status"] == "pending" {
        tokio::time::sleep(Duration::from_millis(20)).await;
    }
    assert_eq!(read(&surface, &ada, "me").await.status, 404);
}

#[tokio::test]
async fn a_token_has_at_most_what_its_parent_has_and_ends_with_it() {
    let surface = shop().await;
    let policy =
        "[purpose.chat]\nfields = [\"identifiers\"]\n[purpose.other]\nfields = [\"orders\"]";
    assert_eq!(
        surface.ask("PUT /v1/privacy", TOKEN, json!({"policy": policy}).to_string()).await.status,
        200
    );
    let key = json!({"kind": "token", "name": "bot", "scopes": ["profiles:masked"], "purposes": ["chat"]});
    let created = surface.ask("POST /v1/keys", TOKEN, key.to_string()).await.json();
    let parent = format!("Bearer {}", created["secret"].as_str().unwrap());
    for (parent, name, value, status) in [
        (&*parent, "scopes", json!(["profiles:read"]), 403),
        (&parent, "purpose", json!("other"), 403),
        (READER, "scopes", json!(["ingest"]), 403),
        (TOKEN, "scopes", json!(["export"]), 400),
        (TOKEN, "scopes", json!([]), 400),
        (TOKEN, "purpose", json!("unknown"), 400),
        (TOKEN, "seconds", json!(3_601), 400),
        (TOKEN, "customer", json!("pf_aaaaaaaaaaaaaaaaaaaaaaaaaa"), 400),
        (TOKEN, "customer", json!("shoe_size:7"), 400),
    ] {
        let mut body = json!({"customer": "user_id:ada"});
        body[name] = value;
        let refused = exchange(&surface, parent, body.clone()).await;
        assert_eq!(refused.status, status, "{body}: {refused:?}");
    }

    let created = exchange(&surface, &parent, json!({"customer": "user_id:ada"})).await;
    let token = bearer(&created);
    let own = read(&surface, &token, "me").await;
    assert!(own.text.contains("a***@") && own.json()["orders"].is_null(), "{own:?}");
    assert_eq!(read(&surface, &token, "me?purpose=other").await.status, 403);
    assert_eq!(ask(&surface, &token, LISTED[10], "me").await.status, 403);
    let log = surface.get("/v1/audit?customer=user_id:ada").await.text;
    let records = log.lines().map(|line| serde_json::from_str::<Value>(line).unwrap());
    let named = records.filter(|one| one["key"] == "bot" && one["object"] == created.json()["id"]);
    let mut actions = Vec::from_iter(named.map(|one| one["action"].as_str().unwrap().to_owned()));
    actions.sort();
    assert_eq!(actions, ["create_customer_token", "read_profile"], "{log}");

    for place in 12..token.len() {
        let mut changed = token.clone();
        changed.replace_range(place..=place, if &token[place..=place] == "A" { "B" } else { "A" });
        assert_eq!(read(&surface, &changed, "me").await.status, 401, "{changed}");
    }
    assert_eq!(surface.ask("DELETE /v1/keys/bot", TOKEN, "").await.status, 204);
    assert_eq!(read(&surface, &token, "me").await.status, 401);
}

#[tokio::test]
async fn an_expired_token_gets_nothing_from_a_node_without_keys() {
    let surface = Surface::with("", Options::default()).await;
    surface.batch("", &[identify("ada", "ada@example.com")]).await;
    let token = async |seconds| {
        bearer(
            &exchange(&surface, "", json!({"customer": "user_id:ada", "seconds": seconds})).await,
        )
    };
    let (long, short) = (token(600).await, token(1).await);
    assert_eq!(read(&surface, &long, "me").await.status, 200);
    assert_eq!(surface.ask("GET /v1/export", &long, "").await.status, 403);
    tokio::time::sleep(Duration::from_millis(1_100)).await;
    for route in ["GET /v1/profiles/{key}", "GET /v1/export", "POST /v1/track"] {
        assert_eq!(ask(&surface, &short, route, "user_id:ada").await.status, 401, "{route}");
    }
}

#[tokio::test(flavor = "multi_thread")]
async fn the_client_exchanges_its_token_and_reads_a_context() {
    let surface = shop().await;
    let client = Client::new(&format!("http://{}", surface.listen(Options::default()).await));
    let backend = client.unwrap().with_token(Some("token-that-reads".into()));
    let created = backend.create_customer_token(&CustomerTokenRequest::new("user_id:ada")).await;
    let own = backend.clone().with_token(Some(created.unwrap().token));
    assert!(own.is_for_one_customer() && !backend.is_for_one_customer());
    let query =
        acquaint_api::context::ContextQuery { topic: Some("order".into()), ..Default::default() };
    let context = acquaint_context::context(&own, "me", &query, jiff::Timestamp::now()).await;
    assert!(context.unwrap().text.unwrap().contains("1 match, 5 without a currency, 1 shown"));
}
