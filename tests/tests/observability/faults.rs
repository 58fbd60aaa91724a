//! Each fault of a cluster under load fires its alert and no other.
//!
//! Other work on the machine would fire the alerts about latency, so only `make observe` runs these
//! tests, one after the other.

use std::time::{Duration, Instant};

use acquaint_power_loss::DiskOptions;
use acquaint_testing::{
    Host, Isolation, PoweredServer, Server, ServerOptions, form_cluster, isolated,
};

use super::prometheus::{MINUTE, Prometheus};
use super::{OPTIONS, load};

/// The minutes of a fault: longer than any alert waits.
const FAULT_MINUTES: u32 = 18;

/// The alerts that have fired since the start.
fn fired(prometheus: &Prometheus) -> Vec<String> {
    let all = r#"group by (alertname) (last_over_time(ALERTS{alertstate="firing"}[1h]))"#;
    let all = prometheus.query(all);
    all.iter().map(|alert| alert["metric"]["alertname"].as_str().unwrap().to_owned()).collect()
}

async fn stays_quiet(prometheus: &Prometheus) {
    tokio::time::sleep(MINUTE * 3).await;
    assert_eq!(fired(prometheus), [""; 0]);
}

fn node(options: &ServerOptions) -> Server {
    Server::prepare_at(Host::loopback_with_peers(), options)
}

#[tokio::test(flavor = "multi_thread")]
#[ignore = "needs a quiet machine: make observe"]
async fn a_killed_leader() {
    let mut nodes = [&OPTIONS; 3].map(node);
    form_cluster(&mut nodes.each_mut()).await.unwrap();
    let prometheus = Prometheus::start(&nodes.each_ref()).await;
    let _load = load(&nodes.each_ref(), "/v1/batch");
    stays_quiet(&prometheus).await;
    let leader = prometheus.query(r#"acquaint_group_leader{group="identity-0"} == 1"#);
    let leads = |node: &&mut Server| leader[0]["metric"]["instance"] == node.address().to_string();
    nodes.iter_mut().find(leads).unwrap().kill_nine();
    tokio::time::sleep(MINUTE * FAULT_MINUTES).await;
    assert_eq!(fired(&prometheus), ["AcquaintNodeDown"]);
}

#[tokio::test(flavor = "multi_thread")]
#[ignore = "needs a quiet machine: make observe"]
async fn a_backlog_of_identity_over_its_bound() {
    let sections = "[ingest]\noutbox_rows_max = 1000\n\
        evidence_rows_max = 1000000\nevidence_age_ms_max = 600000";
    let mut nodes = [&ServerOptions { sections, ..OPTIONS }; 3].map(node);
    for node in &mut nodes {
        node.set_environment(vec![("ACQUAINT_TEST_EVIDENCE_DELAY_MS".into(), "600000".into())]);
    }
    form_cluster(&mut nodes.each_mut()).await.unwrap();
    let prometheus = Prometheus::start(&nodes.each_ref()).await;
    stays_quiet(&prometheus).await;
    let _load = load(&nodes.each_ref(), "/v1/batch?ack=durable");
    tokio::time::sleep(MINUTE * FAULT_MINUTES).await;
    let refusing =
        prometheus.query(r#"acquaint_http_requests_total{route="/v1/batch",status="503"}"#);
    assert_eq!(refusing.len(), nodes.len());
    assert_eq!(fired(&prometheus), ["AcquaintIdentityBehind"]);
}

/// Lets the disk of one node respond only after each pause.
async fn pause_a_disk(pause: Duration, alert: &str) {
    let host = Host::loopback_with_peers();
    let mut faulty = PoweredServer::prepare(host, &OPTIONS, &DiskOptions::default());
    let [mut second, mut third] = [&OPTIONS; 2].map(node);
    form_cluster(&mut [&mut faulty.server, &mut second, &mut third]).await.unwrap();
    let nodes = [&faulty.server, &second, &third];
    let prometheus = Prometheus::start(&nodes).await;
    let _load = load(&nodes, "/v1/batch");
    stays_quiet(&prometheus).await;
    let begun = Instant::now();
    while begun.elapsed() < MINUTE * FAULT_MINUTES {
        tokio::time::sleep(Duration::from_millis(1)).await;
        faulty.disk.hang();
        tokio::time::sleep(pause).await;
        faulty.disk.resume();
    }
    assert_eq!(fired(&prometheus), [alert]);
}

#[test]
#[ignore = "needs a quiet machine: make observe"]
fn a_slow_disk() {
    let fault = pause_a_disk(Duration::from_millis(300), "AcquaintDiskSlow");
    isolated("faults::a_slow_disk", Isolation::Mounts, fault);
}

#[test]
#[ignore = "needs a quiet machine: make observe"]
fn a_hung_disk() {
    let fault = pause_a_disk(MINUTE * FAULT_MINUTES, "AcquaintDiskStalls");
    isolated("faults::a_hung_disk", Isolation::Mounts, fault);
}
