//! The checks of the server around the console. `tests/console` tests its pages in a browser.

use acquaint_http::Options;
use axum::body::Body;
use axum::http::Request;
use serde_json::json;

use crate::{Answer, KEYS, Surface};

async fn ask(surface: &Surface, line: &str, headers: &[(&str, &str)], form: &str) -> Answer {
    let (method, path) = line.split_once(' ').unwrap();
    let request = Request::builder().method(method).uri(path);
    let request =
        headers.iter().fold(request, |request, (name, value)| request.header(*name, *value));
    surface.send(request.body(Body::from(form.to_owned())).unwrap()).await
}

#[tokio::test]
async fn an_open_node_needs_no_login_and_refuses_other_pages() {
    let options = Options { cors_origins: vec!["*".into()], ..Options::default() };
    let surface = Surface::with("", options).await;
    let form = "kind=block&a=user_id:u-1&reason=test";
    for (line, host, origin, status) in [
        ("GET /console", "localhost:8080", "http://localhost:3000", 200),
        ("GET /console/", "localhost:8080", "http://localhost:8080", 200),
        ("GET /console/review", "evil.example", "http://evil.example", 403),
        ("POST /console/review/state", "evil.example", "http://evil.example", 403),
        ("POST /console/review/state", "localhost:8080", "http://localhost:3000", 403),
        ("GET /console/review/state", "localhost:8080", "http://localhost:8080", 404),
        ("POST /console/review/state", "localhost:8080", "http://localhost:8080", 303),
    ] {
        let answer = ask(&surface, line, &[("host", host), ("origin", origin)], form).await;
        assert_eq!(answer.status, status, "{line} from {origin}: {answer:?}");
        assert_eq!(answer.headers["cache-control"], "no-store");
        assert!(!answer.headers.contains_key("access-control-allow-origin"));
    }
    assert_eq!(surface.get("/v1/facts").await.json()["facts"].as_array().unwrap().len(), 1);
}

#[tokio::test]
async fn a_login_needs_a_token_and_is_bounded() {
    let surface = Surface::open().await;
    let headers = [("sec-fetch-site", "same-origin"), ("origin", "https://node.example")];
    let sign_in = async |form: &str| ask(&surface, "POST /console/sign-in", &headers, form).await;
    let valid = sign_in("token=token-that-reads&back=//evil.example").await;
    assert_eq!(valid.headers["location"], "/console");
    assert!(valid.headers["set-cookie"].to_str().unwrap().ends_with("; Secure"));
    for (form, status) in [
        ("token=server-write-key", 401),
        ("token=token-that-reads&reason=a%0Ab", 400),
        (&"x".repeat(200_000), 413),
    ] {
        let answer = sign_in(form).await;
        assert_eq!(answer.status, status, "{answer:?}");
        assert!(!answer.headers.contains_key("set-cookie"));
    }
}

#[tokio::test]
async fn waits_for_changes_are_bounded_and_hold_up_no_page() {
    let options =
        Options { requests_in_flight_max: 1, waits_in_flight_max: 1, ..Options::default() };
    let surface = Surface::with(KEYS, options).await;
    let cookie = [("cookie", "acquaint_console=token=token-of-all-scopes")];
    let end = surface.get("/v1/changes").await.json();
    let cursor = end["cursor"].as_str().unwrap();
    let follow = format!("GET /console/try/changes?key=user_id:u-1&cursor={cursor}");
    let mut waiting = Box::pin(ask(&surface, &follow, &cookie, ""));
    assert!(futures::poll!(&mut waiting).is_pending());
    assert_eq!(ask(&surface, &follow, &cookie, "").await.status, 503);
    assert_eq!(ask(&surface, "GET /console/review", &cookie, "").await.status, 200);
}

#[tokio::test]
async fn the_topics_of_detractors_have_their_trend_and_their_mark() {
    let surface = Surface::with("", Options::default()).await;
    let answers = ["01-20", "02-10", "02-11"].map(|day| {
        json!({"interaction": {"messageId": day, "type": "track", "event": "Survey Answered",
            "channel": "web", "time": format!("2026-{day}T10:00:00Z"), "source": "surveys",
            "identifiers": [format!("user_id:u-{day}")], "trust": "server",
            "properties": {"survey": "nps", "score": 2, "comment": "Late"},
            "annotation": {"messageId": "a", "source": "model:small", "topic": "<parcels>"}}})
    });
    let headers = [("host", "localhost:8080"), ("content-type", "application/json")];
    let sent =
        ask(&surface, "POST /v1/batch", &headers, &json!({"batch": answers}).to_string()).await;
    assert_eq!(sent.status, 200, "{sent:?}");
    while surface.get("/v1/measures/nps").await.json()["building"].is_number() {}
    let line = "GET /console/experience?from=2026-02-01&to=2026-02-28";
    let page = ask(&surface, line, &headers, "").await;
    for part in ["Topics of detractors", "&lt;parcels&gt;", ">inferred<", "up from 1", "2 of 2"] {
        assert!(page.text.contains(part), "{part}: {page:?}");
    }
}
