//! The threads of a node that do long work have a lower priority than those of lookups.

#![cfg(target_os = "linux")]
#![allow(clippy::unwrap_used)]

use std::fs;

use acquaint_testing::{ImportOptions, Server, ServerOptions, import};
use serde_json::json;

/// The `nice` value and the processor time in ticks of each thread whose name begins so.
fn threads(pid: u32, name: &str) -> Vec<(i64, i64)> {
    let tasks = fs::read_dir(format!("/proc/{pid}/task")).unwrap();
    let states = tasks.filter_map(|task| fs::read_to_string(task.ok()?.path().join("stat")).ok());
    let of_thread = |state: String| {
        let fields = Vec::from_iter(state.rsplit_once(") ").unwrap().1.split(' '));
        let number = |place: usize| fields[place].parse::<i64>().unwrap();
        (number(16), number(11) + number(12))
    };
    states.filter(|state| state.contains(&format!("({name}"))).map(of_thread).collect()
}

#[tokio::test]
async fn batches_and_compactions_have_threads_with_a_lower_priority() {
    let server = Server::start(&ServerOptions::default()).await;
    let message = |number| json!({"type": "identify", "userId": format!("u{number}")});
    let messages = Vec::from_iter((0..4_000).map(message));
    import(&server, &messages, ImportOptions { batch_messages: 1_000, in_flight: 2 }).await;

    let usual = threads(server.pid(), "http request")[0].0;
    for (name, increment) in [("http batch", 5), ("apply identity", 5), ("rocksdb:", 10)] {
        let found = threads(server.pid(), name);
        let lowest = found.iter().map(|(niceness, _)| *niceness).min();
        assert_eq!(lowest, Some((usual + increment).min(19)), "{name}: {found:?}");
    }
    let ticks: i64 = threads(server.pid(), "http batch").iter().map(|(_, ticks)| ticks).sum();
    assert!(ticks > 0, "the batches were parsed on other threads");
}
