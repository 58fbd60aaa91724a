//! The end of the work that a node does after its answers.

#![allow(clippy::unwrap_used)]

use std::future::ready;
use std::sync::Arc;
use std::time::{Duration, Instant};

use acquaint_bench::Target;
use acquaint_benches::servers::backlog::{Reading, caught_up, quiet_since};
use http::{StatusCode, Uri};
use parking_lot::Mutex;

/// The processor time at the start of a quiet half second. The readings are 100 ms apart.
fn quiet_from(used_ms: &[u64]) -> Option<u128> {
    let begun = Instant::now();
    let reading = |(used, number): (&u64, u64)| Reading {
        at: begun + Duration::from_millis(100 * number),
        used: Duration::from_millis(*used),
    };
    let readings: Vec<Reading> = used_ms.iter().zip(0_u64..).map(reading).collect();
    quiet_since(&readings, Duration::from_millis(500)).map(|first| first.used.as_millis())
}

#[test]
fn the_quiet_time_begins_after_the_last_work() {
    assert_eq!(quiet_from(&[]), None);
    assert_eq!(quiet_from(&[0, 0, 0]), None, "too short");
    assert_eq!(quiet_from(&[0, 0, 0, 100, 100, 100]), None, "a pause in the work");
    assert_eq!(quiet_from(&[0, 40, 40, 40, 40, 40]), None, "the end of the work");
    assert_eq!(quiet_from(&[0, 40, 40, 40, 50, 50, 50]), Some(40));
}

#[test]
fn a_cost_is_the_processor_time_between_two_readings() {
    let [begun, idle] =
        [5, 10].map(|seconds| Reading { at: Instant::now(), used: Duration::from_secs(seconds) });
    assert_eq!(idle.micros_each_since(begun, 10_000), 500.0);
}

#[tokio::test]
async fn a_node_has_caught_up_when_search_and_measures_are_complete() {
    let asked = Arc::new(Mutex::new(Vec::<String>::new()));
    let log = Arc::clone(&asked);
    let answer = move |uri: Uri| {
        assert!(uri.query().unwrap().contains("consistency=strong"));
        let is_first = log.lock().iter().all(|path| path != uri.path());
        log.lock().push(uri.path().to_owned());
        ready(match uri.path() {
            "/v1/search" if is_first => (StatusCode::SERVICE_UNAVAILABLE, "{}"),
            "/v1/measures/nps" if is_first => (StatusCode::OK, r#"{"building": 999}"#),
            _ => (StatusCode::OK, "{}"),
        })
    };
    let listener = tokio::net::TcpListener::bind("127.0.0.1:0").await.unwrap();
    let target = Target::new(vec![listener.local_addr().unwrap()], None, None);
    let router: axum::Router = axum::Router::new().fallback(answer);
    tokio::spawn(async move { axum::serve(listener, router).await });

    caught_up(&target).await.unwrap();
    let mut asked = asked.lock().clone();
    // The number of these depends on the speed of the machine.
    asked.retain(|path| path != "/v1/segments");
    assert_eq!(asked, ["/v1/search", "/v1/search", "/v1/measures/nps", "/v1/measures/nps"]);
}
