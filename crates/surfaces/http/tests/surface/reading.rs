//! The consistency parameters and headers, which are the same for every read.

use serde_json::json;

use crate::profiles::with_ada;
use crate::{BASIC, READER, Surface, TOKEN};

/// All reads, with a body if they need one.
const READS: [(&str, &str); 9] = [
    ("GET /v1/profiles/user_id:u-1", ""),
    ("GET /v1/profiles/user_id:u-1/identifiers", ""),
    ("GET /v1/profiles/user_id:u-1/timeline", ""),
    ("GET /v1/profiles/user_id:u-1/graph", ""),
    ("POST /v1/profiles/lookup", r#"{"keys": ["user_id:u-1"]}"#),
    ("GET /v1/explain?a=user_id:u-1&b=phone:%2B14155552671", ""),
    ("GET /v1/facts", ""),
    ("GET /v1/changes", ""),
    ("GET /v1/export", ""),
];

fn with(line: &str, parameters: &str) -> String {
    let joint = if line.contains('?') { '&' } else { '?' };
    format!("{line}{joint}{parameters}")
}

#[tokio::test]
async fn every_read_reports_its_consistency() {
    let surface = with_ada().await;
    let message = json!({"userId": "u-1", "event": "Another", "messageId": "m-3"});
    let sent = surface.track("/v1/track", &message).await.json();
    let position = sent["position"].as_str().unwrap();
    for (line, body) in READS {
        for (parameters, promised) in [
            ("".to_owned(), "local"),
            ("max_staleness=60000".to_owned(), "local"),
            ("consistency=local".to_owned(), "local"),
            (format!("after={position}"), "session"),
            (format!("consistency=session&after={position}"), "session"),
            ("consistency=strong".to_owned(), "strong"),
            (format!("consistency=strong&after={position}"), "strong"),
        ] {
            let line = with(line, &parameters);
            let answer = surface.ask(&line, TOKEN, body).await;
            assert_eq!(answer.status, 200, "{line}: {answer:?}");
            assert_eq!(answer.headers["acquaint-consistency"], promised, "{line}");
            let seen = answer.headers["acquaint-position"].to_str().unwrap();
            let again = surface.ask(&format!("GET /v1/facts?after={seen}"), TOKEN, "").await;
            assert_eq!(again.status, 200, "{line}: {seen}: {again:?}");
        }
    }
}

#[tokio::test]
async fn an_error_reports_its_consistency() {
    let surface = with_ada().await;
    let path = "/v1/profiles/user_id:nobody?consistency=strong";
    let answer = surface.get(path).await;
    assert_eq!(answer.status, 404, "{answer:?}");
    assert_eq!(answer.headers["acquaint-consistency"], "strong");
    let seen = answer.headers["acquaint-position"].to_str().unwrap();
    let again = surface.get(&format!("/v1/facts?after={seen}")).await;
    assert_eq!(again.status, 200, "{seen}: {again:?}");
}

#[tokio::test]
async fn a_maximum_staleness_of_zero_succeeds() {
    let surface = with_ada().await;
    for _ in 0..5 {
        let answer = surface.get("/v1/facts?max_staleness=0").await;
        assert_eq!(answer.status, 200, "{answer:?}");
    }
}

#[tokio::test]
async fn every_read_rejects_contradictory_parameters() {
    let surface = with_ada().await;
    let foreign = format!("after={}", acquaint_api::Position::default());
    for (line, body) in READS {
        for (parameters, status, code) in [
            ("consistency=session", 400, "invalid_request"),
            ("consistency=strong&max_staleness=1", 400, "invalid_request"),
            ("consistency=quick", 400, "invalid_request"),
            ("max_staleness=-1", 400, "invalid_request"),
            ("consistency=local&after=AXA", 400, "invalid_request"),
            ("after=AXA", 400, "invalid_token"),
            (&foreign, 409, "token_mismatch"),
            ("afterwards=AXA", 400, "invalid_request"),
        ] {
            let line = with(line, parameters);
            let answer = surface.ask(&line, TOKEN, body).await;
            assert_eq!(answer.failure(), (status, code.to_owned()), "{line}");
        }
    }
    let twice = json!({"keys": ["user_id:u-1"], "after": "AXA"}).to_string();
    let answer = surface.ask("POST /v1/profiles/lookup?after=AXA", TOKEN, twice).await;
    assert_eq!(answer.failure(), (400, "invalid_request".to_owned()));
}

/// An unauthorized request must not make the cluster compute a read barrier.
#[tokio::test]
async fn a_read_authenticates_before_it_waits() {
    let surface = Surface::open().await;
    let far = far_ahead(&surface).await;
    for (line, _) in READS.iter().filter(|(line, _)| line.contains("profiles/user")) {
        let line = with(line, &format!("after={far}"));
        assert_eq!(surface.ask(&line, "", "").await.failure().0, 401, "{line}");
        assert_eq!(surface.ask(&line, BASIC, "").await.failure().0, 403, "{line}");
    }
    let line = with("GET /v1/export", &format!("after={far}"));
    assert_eq!(surface.ask(&line, READER, "").await.failure().0, 403);
}

/// The number of the first anchors group.
const ANCHORS: u16 = 0x2000;

/// A later read with the position of a response never shows less than the response.
#[tokio::test(flavor = "multi_thread")]
async fn the_position_of_a_response_covers_what_it_shows() {
    let surface = with_ada().await;
    let position = |text: &str| text.parse::<acquaint_api::Position>().unwrap();
    let written = std::sync::Mutex::new(Vec::new());
    let write = async {
        for number in 0..400 {
            let id = format!("w-{number}");
            let message = json!({"userId": "u-1", "event": "Written", "messageId": id});
            let sent = surface.track("/v1/track", &message).await.json();
            written.lock().unwrap().push((id, position(sent["position"].as_str().unwrap())));
        }
    };
    let read = async {
        let mut reads = Vec::new();
        while written.lock().unwrap().len() < 400 {
            let answer = surface.get("/v1/profiles/user_id:u-1?interactions=1").await;
            let latest = answer.json()["interactions"][0]["messageId"].as_str().unwrap().to_owned();
            reads.push((latest, position(answer.headers["acquaint-position"].to_str().unwrap())));
            // A read from memory never waits, and the writes need a turn.
            tokio::task::yield_now().await;
        }
        reads
    };
    let ((), reads) = tokio::join!(write, read);
    let written = written.into_inner().unwrap();
    for (latest, seen) in reads {
        let Some((_, wrote)) = written.iter().find(|(id, _)| *id == latest) else { continue };
        // A read that includes the entries of a customer also waits for their identity.
        let covers =
            |(group, index): (&u16, &u64)| *group < ANCHORS || seen.groups[group] >= *index;
        assert!(wrote.groups.iter().all(covers), "{latest}: {wrote:?} and {seen:?}");
    }
}

/// A position that this cluster never reaches.
async fn far_ahead(surface: &Surface) -> String {
    let answer = surface.get("/v1/facts").await;
    let position = answer.headers["acquaint-position"].to_str().unwrap();
    let mut position: acquaint_api::Position = position.parse().unwrap();
    position.groups.insert(0, u64::MAX);
    position.to_string()
}
