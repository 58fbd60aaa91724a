//! Concurrent requests share commands, and each gets its own response.

use std::sync::Arc;

use acquaint_api::tracking::VerdictKind;
use acquaint_node::Node;
use acquaint_query::LookupOptions;
use futures::FutureExt;
use futures::future::join_all;
use serde_json::{Value, json};

use super::fairness::{IDENTIFIED, caller_of, newcomers, send};
use super::support::{config, counter, export, export_of, ingest, key, lookup, open, track};

const REQUESTS: usize = 200;

/// The messages of a request. One request in three has new evidence, and one in three has three
/// messages.
fn request(number: usize) -> Vec<Value> {
    let (id, user) = (format!("m{number}"), format!("u{}", number % 50));
    let mut message = track(&id, &user, "Seen");
    if number.is_multiple_of(3) {
        message["anonymousId"] = json!(format!("a{number}"));
    }
    let more = if number % 3 == 1 { 3 } else { 1 };
    let other = |part| track(&format!("{id}.{part}"), &user, "Seen");
    std::iter::once(message).chain((1..more).map(other)).collect()
}

async fn all(node: &Arc<Node>) -> Vec<VerdictKind> {
    let requests: Vec<_> = (0..REQUESTS).map(request).collect();
    let reports = join_all(requests.iter().map(|request| ingest(node, request))).await;
    for (request, report) in requests.iter().zip(&reports) {
        let ids = report.verdicts.iter().map(|verdict| &verdict.message_id);
        let given = request.iter().map(|message| message["messageId"].as_str());
        assert!(ids.map(Option::as_deref).eq(given));
    }
    let verdicts = reports.into_iter().flat_map(|report| report.verdicts);
    verdicts.map(|verdict| verdict.verdict).collect()
}

#[tokio::test(flavor = "multi_thread")]
async fn requests_share_commands_and_have_answers_of_their_own() {
    let directory = tempfile::tempdir().unwrap();
    let node = open(directory.path(), 2).await;
    let before = counter(&node, "acquaint_ingest_entries_total");
    let verdicts = all(&node).await;
    assert!(verdicts.iter().all(|one| *one == VerdictKind::Accepted));
    let commands = counter(&node, "acquaint_ingest_entries_total") - before;
    assert!(commands < REQUESTS as u64 / 2, "{commands} commands");
    let known = export(&node).await;

    let verdicts = all(&node).await;
    assert!(verdicts.iter().all(|one| *one == VerdictKind::Duplicate));
    assert_eq!(export(&node).await, known);
    let profile = lookup(&node, "user_id:u1").await.unwrap();
    let messages =
        (0..REQUESTS).filter(|number| number % 50 == 1).map(|number| request(number).len());
    assert_eq!(profile.events.unwrap()["Seen"], messages.sum::<usize>() as u64);
    node.shutdown().await;
}

#[tokio::test(flavor = "multi_thread")]
async fn a_request_that_gives_up_stops_nobody() {
    let directory = tempfile::tempdir().unwrap();
    let node = open(directory.path(), 1).await;
    for round in 0..20 {
        let given_up = ["one", "two", "three"].map(|name| {
            let node = Arc::clone(&node);
            let message = track(&format!("{name}-{round}"), "u", "Seen");
            tokio::spawn(async move { ingest(&node, &[message]).await })
        });
        tokio::task::yield_now().await;
        given_up.iter().for_each(tokio::task::JoinHandle::abort);
        ingest(&node, &[track(&format!("m-{round}"), "u", "Seen")]).await;
    }
    node.shutdown().await;
}

#[tokio::test(flavor = "multi_thread")]
async fn the_threads_for_requests_can_end_while_messages_are_queued() {
    let directory = tempfile::tempdir().unwrap();
    let node = open(directory.path(), 1).await;
    let requests = ["one", "two", "three"].map(|id| [track(id, "u", "Seen")]);
    let runtime = tokio::runtime::Builder::new_current_thread().enable_all().build().unwrap();
    {
        let handle = runtime.handle().clone();
        let _entered = handle.enter();
        // The first request has the turn, and the others are queued.
        let mut all = Box::pin(join_all(requests.iter().map(|request| ingest(&node, request))));
        assert!(all.as_mut().now_or_never().is_none());
        runtime.shutdown_background();
    }

    for request in &requests {
        ingest(&node, request).await;
    }
    assert_eq!(lookup(&node, "user_id:u").await.unwrap().events.unwrap()["Seen"], 3);
    node.shutdown().await;
}

/// Sends two requests of each of twenty workspaces at once, and returns the number of commands.
async fn commands_of_workspaces() -> u64 {
    let directory = tempfile::tempdir().unwrap();
    let mut config = config(directory.path(), 1);
    let names = Vec::from_iter((0..20).map(|number| format!("w{number}")));
    for name in &names {
        config.workspaces.push(config.workspaces[0].clone());
        config.workspaces.last_mut().unwrap().name.clone_from(name);
    }
    let node = Node::open(config).await.unwrap();
    let callers = Vec::from_iter(names.iter().map(|name| caller_of(&node, name)));
    // The second request of a workspace repeats the last message of its first one.
    let of_workspace = async |number: u64| {
        let (caller, count) = (&callers[number as usize], 1 + number % 3);
        let requests = [newcomers(100 * number, count), newcomers(100 * number + count - 1, 2)];
        let sent = requests.iter().map(|request| send(&node, caller, request, &IDENTIFIED));
        let verdicts = join_all(sent).await.into_iter().flat_map(|one| one.unwrap().verdicts);
        let repeated = verdicts.filter(|one| one.verdict == VerdictKind::Duplicate);
        let last = 100 * number + count;
        assert_eq!(
            Vec::from_iter(repeated.map(|one| one.message_id.unwrap())),
            [format!("m{}", last - 1)]
        );
        let joined = key(&format!("email:u{last}@x.example"));
        node.query.lookup(caller, &joined, &LookupOptions::default()).await.unwrap();
        let export = export_of(&node, caller).await;
        let stored = export.lines().filter(|line| line.starts_with(r#"{"interaction""#));
        assert_eq!(stored.count() as u64, count + 1, "{export}");
    };
    let before = counter(&node, "acquaint_ingest_entries_total");
    join_all((0..20).map(of_workspace)).await;
    let proposed = counter(&node, "acquaint_ingest_entries_total") - before;
    node.shutdown().await;
    proposed
}

#[tokio::test(flavor = "multi_thread")]
async fn workspaces_share_commands() {
    let shared = commands_of_workspaces().await;
    assert!(shared < 20, "{shared} commands");
}
