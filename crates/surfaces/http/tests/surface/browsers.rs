//! HTTP for browsers and services: compression, entity tags, CORS for reads, the start page.

use std::io::Read;

use acquaint_http::Options;
use axum::body::Body;
use axum::http::{HeaderMap, Request};
use flate2::read::GzDecoder;
use http_body_util::BodyExt;
use serde_json::json;
use tower::ServiceExt;

use crate::profiles::with_ada;
use crate::{Answer, BASIC, KEYS, Surface, TOKEN};

const ADA: &str = "/v1/profiles/user_id:u-1";
const DESK: &str = "https://desk.example.com";

/// Sends `METHOD path` with a token and other headers.
async fn send(surface: &Surface, line: &str, headers: &[(&str, &str)]) -> Answer {
    let (method, path) = line.split_once(' ').unwrap();
    let request = Request::builder().method(method).uri(path).header("authorization", TOKEN);
    let request =
        headers.iter().fold(request, |request, (name, value)| request.header(*name, *value));
    surface.send(request.body(Body::empty()).unwrap()).await
}

fn header<'a>(headers: &'a HeaderMap, name: &str) -> &'a str {
    headers.get(name).map_or("", |value| value.to_str().unwrap())
}

#[tokio::test]
async fn large_responses_are_compressed_for_clients_that_accept_it() {
    let surface = Surface::open().await;
    let plain = surface.get("/openapi.json").await;
    assert_eq!(header(&plain.headers, "content-encoding"), "");
    let request = Request::get("/openapi.json").header("accept-encoding", "br, gzip");
    let request = request.body(Body::empty()).unwrap();
    let response = surface.router.clone().oneshot(request).await.unwrap();
    assert_eq!(header(response.headers(), "content-encoding"), "gzip");
    assert_eq!(header(response.headers(), "vary"), "accept-encoding");
    let compressed = response.into_body().collect().await.unwrap().to_bytes();
    assert!(compressed.len() * 4 < plain.text.len(), "{}", compressed.len());
    let mut text = String::new();
    GzDecoder::new(&*compressed).read_to_string(&mut text).unwrap();
    assert_eq!(text, plain.text);

    let small = send(&surface, "GET /health/live", &[("accept-encoding", "gzip")]).await;
    assert_eq!(
        (header(&small.headers, "content-encoding"), &*small.text),
        ("", r#"{"live":true}"#)
    );
}

#[tokio::test]
async fn the_tag_of_a_profile_changes_with_its_body() {
    let surface = with_ada().await;
    let variants = [
        ADA.to_owned(),
        format!("{ADA}?fields=traits"),
        format!("{ADA}?fields=traits&verbose"),
        format!("{ADA}?interactions=2"),
    ];
    let mut tags = Vec::new();
    for path in &variants {
        let first = surface.get(path).await;
        let tag = header(&first.headers, "etag").to_owned();
        assert!(!tags.contains(&tag), "{path} has the tag of another body");
        for level in ["local", "strong"] {
            let joint = if path.contains('?') { '&' } else { '?' };
            let line = format!("GET {path}{joint}consistency={level}");
            let again = send(&surface, &line, &[("if-none-match", &tag)]).await;
            assert_eq!((again.status.as_u16(), &*again.text), (304, ""), "{line}");
            assert_eq!(header(&again.headers, "etag"), tag);
            assert_eq!(header(&again.headers, "acquaint-consistency"), level);
        }
        tags.push(tag);
    }
    let renamed = json!({"userId": "u-1", "traits": {"firstName": "Augusta"}});
    assert_eq!(surface.track("/v1/identify", &renamed).await.status, 200);
    for (path, tag) in variants.iter().zip(&tags) {
        let changed = send(&surface, &format!("GET {path}"), &[("if-none-match", tag)]).await;
        assert_eq!(changed.status, 200, "{path}");
        assert_ne!(header(&changed.headers, "etag"), tag, "{path}");
    }
}

#[tokio::test]
async fn the_tag_of_preferences_follows_the_computed_traits() {
    let (surface, mut tag) = (with_ada().await, String::new());
    let line = format!("GET {ADA}/preferences?computed=true&topic=size");
    for (op, expected) in [("sum", json!(0)), ("unique", json!([]))] {
        let body = json!({"of": {"did": "Swam"}, "op": op, "property": "laps"}).to_string();
        assert_eq!(
            surface.ask("PUT /v1/computed-traits/own", crate::TOKEN, body).await.status,
            200
        );
        let changed = send(&surface, &line, &[("if-none-match", &tag)]).await;
        assert_eq!(changed.json()["computed"], json!({"own": expected}));
        tag = header(&changed.headers, "etag").to_owned();
        assert_eq!(send(&surface, &line, &[("if-none-match", &tag)]).await.status, 304);
    }
}

#[tokio::test]
async fn every_read_of_a_customer_has_a_tag() {
    let surface = with_ada().await;
    let segment = json!({"when": {"did": "Promise Made"}}).to_string();
    assert!(surface.ask("PUT /v1/segments/owed", crate::TOKEN, segment).await.status.is_success());
    // A route without an entry here fails below.
    let reads = [
        ("/v1/profiles/{key}", ADA.to_owned(), ""),
        ("/v1/profiles/{key}/timeline", format!("{ADA}/timeline?limit=9"), ""),
        ("/v1/profiles/{key}/preferences", format!("{ADA}/preferences"), ""),
        ("/v1/profiles/{key}/context", format!("{ADA}/context"), ""),
        ("/v1/profiles/{key}/orders", format!("{ADA}/orders"), ""),
        ("/v1/profiles/{key}/matters", format!("{ADA}/matters"), ""),
        ("/v1/profiles/{key}/traits/{name}/history", format!("{ADA}/traits/email/history"), ""),
        ("/v1/profiles/{key}/conversations", format!("{ADA}/conversations"), ""),
        ("/v1/profiles/{key}/segments/{name}/explain", format!("{ADA}/segments/owed/explain"), ""),
        ("/v1/profiles/{key}/identifiers", format!("{ADA}/identifiers"), ""),
        ("/v1/profiles/{key}/graph", format!("{ADA}/graph"), ""),
        ("/v1/profiles/{key}/graph", format!("{ADA}/graph"), "image/svg+xml"),
        ("/v1/explain", "/v1/explain?a=userId:u-1&b=email:ada@second.example".to_owned(), ""),
    ];
    let document = surface.get("/openapi.json").await.json();
    for (path, operations) in document["paths"].as_object().unwrap() {
        let is_read = path.starts_with("/v1/profiles/{key}") || path.starts_with("/v1/explain");
        // An export is streamed, and has its own time.
        if is_read && !path.ends_with("/export") && operations.get("get").is_some() {
            assert!(reads.iter().any(|(route, ..)| route == path), "{path} has no test of its tag");
            assert!(operations["get"]["responses"].get("304").is_some(), "{path}");
        }
    }
    let read = async |path: &str, accept: &str, tag: &str| {
        send(&surface, &format!("GET {path}"), &[("accept", accept), ("if-none-match", tag)]).await
    };
    let mut tags = Vec::new();
    for (_, path, accept) in &reads {
        let first = read(path, accept, "").await;
        assert_eq!(first.status, 200, "{path}: {first:?}");
        let tag = header(&first.headers, "etag").to_owned();
        assert!(!tag.is_empty(), "{path}");
        let again = read(path, accept, &tag).await;
        assert_eq!((again.status.as_u16(), &*again.text), (304, ""), "{path}");
        assert_eq!(header(&again.headers, "vary"), header(&first.headers, "vary"), "{path}");
        tags.push(tag);
    }
    let traits = json!({"email": "ada@second.example", "preferences": {"size": "m"}});
    let moved = json!({"userId": "u-1", "traits": traits});
    assert_eq!(surface.track("/v1/identify", &moved).await.status, 200);
    for event in ["Order Completed", "Promise Made", "Call Received"] {
        surface.track("/v1/track", &json!({"userId": "u-1", "event": event})).await;
    }
    for ((_, path, accept), tag) in reads.iter().zip(&tags) {
        let changed = read(path, accept, tag).await;
        assert_eq!(changed.status, 200, "{path} {accept}");
    }
}

#[tokio::test]
async fn pages_of_configured_origins_may_read() {
    let closed = Surface::open().await;
    let answer = send(&closed, "GET /v1/facts", &[("origin", DESK)]).await;
    assert_eq!(header(&answer.headers, "access-control-allow-origin"), "");

    let options = Options { cors_origins: vec![DESK.to_owned()], ..Options::default() };
    let surface = Surface::with(KEYS, options).await;
    let check = async |line: &str, origin: &str, expected: &str| {
        let answer = send(&surface, line, &[("origin", origin)]).await;
        let allowed = header(&answer.headers, "access-control-allow-origin");
        assert_eq!(allowed, expected, "{line}: {answer:?}");
        answer
    };
    check("GET /v1/facts", DESK, DESK).await;
    // A page has to see the reason of an error.
    assert_eq!(check("GET /v1/profiles/user_id:nobody", DESK, DESK).await.status, 404);
    check("POST /v1/profiles/lookup", DESK, DESK).await;
    check("GET /v1/facts", "https://example.com", "").await;
    check("POST /v1/facts", DESK, "").await;
    check("DELETE /v1/facts/x", DESK, "").await;
    check("GET /v1/cluster", DESK, "").await;

    let preflight = check("OPTIONS /v1/facts", DESK, DESK).await;
    assert_eq!(preflight.status, 204);
    assert_eq!(header(&preflight.headers, "access-control-allow-methods"), "GET");
    let preflight = check("OPTIONS /v1/profiles/lookup", DESK, DESK).await;
    assert_eq!(header(&preflight.headers, "access-control-allow-methods"), "POST");
    assert_eq!(check("OPTIONS /v1/facts", "https://example.com", "").await.status, 405);
}

#[tokio::test]
async fn the_start_page_links_what_is_there() {
    let surface = Surface::open().await;
    let text = surface.get("/").await;
    assert!(header(&text.headers, "content-type").starts_with("text/plain"));
    let page = send(&surface, "GET /", &[("accept", "text/html,*/*;q=0.8")]).await;
    assert!(header(&page.headers, "content-type").starts_with("text/html"));
    let links: Vec<&str> = page.text.split("href=\"").skip(1).collect();
    assert!(links.len() > 2, "{page:?}");
    for link in links {
        let link = link.split('"').next().unwrap();
        assert!(text.text.contains(link), "{link}: {text:?}");
        // The console responds with its login form.
        let status = if link == "/console" { 401 } else { 200 };
        assert_eq!(surface.get(link).await.status, status, "{link}");
    }
}

#[tokio::test]
async fn messages_are_counted_by_the_name_of_their_key() {
    let surface = Surface::open().await;
    let batch = json!({"batch": [
        {"type": "identify", "userId": "u"},
        {"type": "identify", "userId": "v"},
    ]});
    assert_eq!(surface.ask("POST /v1/batch", BASIC, batch.to_string()).await.status, 200);
    let metrics = surface.get("/metrics").await.text;
    let expected = "acquaint_http_messages_total{source=\"backend\"} 2";
    assert!(metrics.contains(expected), "{metrics}");
}
