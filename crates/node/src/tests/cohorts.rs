//! A node of a cluster without idle cores proposes concurrent single messages in cohorts.

#![cfg(target_os = "linux")]

use std::sync::Arc;
use std::sync::atomic::Ordering;

use acquaint_api::tracking::VerdictKind;
use acquaint_derived::with_niceness;
use acquaint_ingest::{Ack, IngestOptions};
use futures::future::join_all;

use super::cluster::Cluster;
use super::support::{lookup, track, try_ingest, until};
use crate::Node;

const CLIENTS: usize = 24;
const ROUNDS: u64 = 5;

/// Occupies all cores with the lowest priority, until the result is dropped.
fn occupy_cores() -> Arc<()> {
    let occupied = Arc::new(());
    for _ in 0..std::thread::available_parallelism().unwrap().get() {
        let occupied = Arc::downgrade(&occupied);
        std::thread::spawn(move || with_niceness(19, || while occupied.strong_count() > 0 {}));
    }
    occupied
}

/// Sends requests with so many messages from all clients, and checks their responses. Returns the
/// number of requests that joined a cohort.
async fn in_cohorts(node: &Arc<Node>, name: &str, messages: u64, ack: Ack) -> u64 {
    until("the detection of busy cores", || node.ingest.is_saturated.load(Ordering::Relaxed)).await;
    let options = &IngestOptions { ack, ..IngestOptions::default() };
    let client = |number| async move {
        let user = format!("{name}-{number}");
        for round in 1..=ROUNDS {
            let id = |part| format!("{user}-{round}-{part}");
            let sent: Vec<_> = (0..messages).map(|part| track(&id(part), &user, "Seen")).collect();
            let report = try_ingest(node, &sent, options).await.unwrap();
            assert!(report.verdicts.iter().all(|one| one.verdict == VerdictKind::Accepted));
            if ack == Ack::Identified {
                let profile = lookup(node, &format!("user_id:{user}")).await.unwrap();
                assert_eq!(profile.events.unwrap()["Seen"], round * messages);
            }
        }
    };
    let before = node.local.counters().cohort_requests.get();
    join_all((0..CLIENTS).map(client)).await;
    node.local.counters().cohort_requests.get() - before
}

#[tokio::test(flavor = "multi_thread")]
async fn single_messages_that_wait_for_identity_form_cohorts_and_are_visible() {
    let mut limits = [50, 50, 0].into_iter();
    let cluster = Cluster::start_configured(2, |config| {
        config.ingest.cohort_wait_ms_max = limits.next().unwrap();
    })
    .await;
    let (node, disabled, occupied) = (&cluster.nodes[1], &cluster.nodes[2], occupy_cores());
    assert!(in_cohorts(node, "single", 1, Ack::Identified).await > 0);
    assert_eq!(in_cohorts(node, "batch", 2, Ack::Identified).await, 0);
    assert_eq!(in_cohorts(node, "durable", 1, Ack::Durable).await, 0);
    assert_eq!(in_cohorts(disabled, "disabled", 1, Ack::Identified).await, 0);
    drop(occupied);
    cluster.shutdown().await;
}
