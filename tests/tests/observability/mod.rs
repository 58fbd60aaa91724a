//! Alerts and dashboards, with the real Prometheus.
//!
//! - Each alert fires and resolves (`promtool test rules`), and has its page.
//! - Each query of each dashboard has data on a cluster under load.
//! - The metrics follow the conventions, and rules and documents name only those that exist.
//! - A real fault fires its alert and no other.

#![allow(clippy::unwrap_used)]

#[cfg(target_os = "linux")]
mod faults;
mod prometheus;

use std::process::Command;
use std::time::{Duration, Instant};

use acquaint_testing::{
    Host, Server, ServerOptions, TOKEN, form_cluster, repository, run_command, skip,
};
use serde_json::{Value, json};

use self::prometheus::Prometheus;

const OPTIONS: ServerOptions = ServerOptions {
    anchors_groups: 2,
    cache_bytes: 8 << 20,
    disk_free_bytes_min: 64 << 20,
    sections: "",
    workspace: "",
};
/// Prometheus needs two scrapes for a rate.
const WITHIN: Duration = Duration::from_secs(60);

/// Metrics that appear with their first event, which the load does not cause.
const AFTER_AN_EVENT: [&str; 7] = [
    "acquaint_annotation_attempts_total",
    "acquaint_annotation_lag_seconds",
    "acquaint_annotation_tokens_total",
    "acquaint_connector_events_total",
    "acquaint_facts_kept_apart_total",
    "acquaint_http_refused_total",
    "acquaint_ingest_rejections_total",
];
/// The names of members come from certificates, which these nodes do not have.
const ONLY_WITH_TLS: &str = "acquaint_member_info";

/// Whether Prometheus is installed.
fn has_prometheus(test: &str) -> bool {
    let version = Command::new("promtool").arg("--version").output();
    let found = version.is_ok_and(|output| output.status.success());
    if !found {
        skip(test, "not installed; run `sh deploy/install-tools.sh observe`");
    }
    found
}

fn run(program: &str, folder: &str, arguments: &[&str]) {
    let folder = repository().join(folder);
    let output = Command::new(program).args(arguments).current_dir(folder).output().unwrap();
    let text = [&output.stdout, &output.stderr].map(|text| String::from_utf8_lossy(text));
    assert!(output.status.success(), "{program} {arguments:?}: {}{}", text[0], text[1]);
}

#[test]
fn every_alert_fires_resolves_and_has_its_page() {
    if !has_prometheus("alerts") {
        return;
    }
    run("promtool", "deploy/prometheus", &["check", "rules", "alerts.yml"]);
    run("promtool", "deploy/prometheus", &["test", "rules", "alerts.test.yml"]);
    let alerts =
        std::fs::read_to_string(repository().join("deploy/prometheus/alerts.yml")).unwrap();
    let tests = repository().join("deploy/prometheus/alerts.test.yml");
    let tests = std::fs::read_to_string(tests).unwrap();
    let mut names = alerts.lines().filter_map(|line| line.trim().strip_prefix("- alert: "));
    assert!(names.all(|name| tests.contains(&format!("- name: {name}\n"))), "an alert has no test");
    let pages = alerts.lines().filter_map(|line| line.trim().strip_prefix("runbook: "));
    for page in pages {
        assert!(repository().join(page).exists(), "{page} is missing");
    }
}

/// The queries of all dashboards, with their panels.
fn queries() -> Vec<(String, String)> {
    let files = std::fs::read_dir(repository().join("deploy/grafana")).unwrap().flatten();
    let files = files.filter(|file| file.path().extension().is_some_and(|ending| ending == "json"));
    let mut queries = Vec::new();
    for file in files {
        let text = std::fs::read_to_string(file.path()).unwrap();
        let dashboard: Value = serde_json::from_str(&text).unwrap();
        for panel in dashboard["panels"].as_array().unwrap() {
            for target in panel["targets"].as_array().unwrap() {
                let query = target["expr"]
                    .as_str()
                    .unwrap()
                    .replace("$__rate_interval", "1m")
                    .replace("$workspace", ".*");
                queries.push((format!("{}: {}", dashboard["title"], panel["title"]), query));
            }
        }
    }
    queries
}

#[tokio::test(flavor = "multi_thread")]
async fn no_panel_is_empty_on_a_cluster_under_load() {
    if !has_prometheus("dashboards") {
        return;
    }
    run("python3", "deploy/grafana", &["dashboards.py", "--check"]);
    // The load exceeds a rate and a quota, so that the panels of refusals have data.
    let options =
        ServerOptions { sections: "[ingest]\nkey_messages_per_second_max = 20", ..OPTIONS };
    let node = || Server::prepare_at(Host::loopback_with_peers(), &options);
    let mut nodes = [node(), node(), node()];
    form_cluster(&mut nodes.iter_mut().collect::<Vec<_>>()).await.unwrap();
    run_command(&nodes[0], &["cluster", "set-quotas", "tests", "--lookups-per-second", "15"])
        .unwrap();
    add_experience(&nodes[0]).await;
    let prometheus = Prometheus::start(&nodes.each_ref()).await;
    let _load = load(&nodes.each_ref(), "/v1/batch");
    let mut empty = queries();
    assert!(empty.len() > 50, "{empty:?}");
    let begun = Instant::now();
    while !empty.is_empty() {
        assert!(begun.elapsed() < WITHIN, "panels without data: {empty:#?}");
        tokio::time::sleep(Duration::from_secs(3)).await;
        empty.retain(|(_, query)| prometheus.query(query).is_empty());
    }

    let metrics = nodes[0].http().get(nodes[0].url("/metrics")).send().await.unwrap();
    let metrics = metrics.text().await.unwrap();
    let file = nodes[0].dir().join("metrics.txt");
    std::fs::write(&file, &metrics).unwrap();
    let check = "promtool check metrics < \"$0\"";
    run("sh", "", &["-c", check, file.to_str().unwrap()]);
    let pages = std::fs::read_dir(repository().join("docs/runbooks")).unwrap();
    let others = [
        "docs/operating/node.md",
        "docs/operating/tls.md",
        "docs/reference/configuration.md",
        "docs/reference/metrics.md",
        "deploy/prometheus/alerts.yml",
        "crates/cli/src/commands/status.rs",
    ];
    let mut missing = Vec::new();
    for path in
        pages.map(|page| page.unwrap().path()).chain(others.map(|path| repository().join(path)))
    {
        let text = std::fs::read_to_string(&path).unwrap();
        let words = text.split(|letter: char| !letter.is_alphanumeric() && !"_:".contains(letter));
        for name in words.filter(|word| word.starts_with("acquaint_") && !word.contains("::")) {
            let is_there = [" ", "{"].iter().any(|end| metrics.contains(&format!("{name}{end}")));
            if !is_there && !AFTER_AN_EVENT.contains(&name) && name != ONLY_WITH_TLS {
                missing.push(format!("{}: {name}", path.display()));
            }
        }
    }
    assert!(missing.is_empty(), "metrics that the node does not have: {missing:#?}");
}

/// Enables a segment, and stores a customer with data for every measure that has a gauge.
async fn add_experience(node: &Server) {
    let events = [
        (10, "Feedback Given", json!({"feedback_id": "f", "sentiment": -0.5})),
        (10, "Product Viewed", json!({})),
        (2, "Order Completed", json!({"order_id": "o", "total": 5})),
        (2, "Live Chat Message Sent", json!({"conversation_id": "c", "from": "customer"})),
        (1, "Live Chat Message Received", json!({"conversation_id": "c", "from": "agent"})),
        (1, "Survey Answered", json!({"survey": "nps", "score": 3})),
        (1, "Survey Answered", json!({"survey": "csat", "score": 3})),
        (1, "Survey Answered", json!({"survey": "ces", "score": 3})),
    ];
    let batch = events.map(|(days, event, properties)| {
        let time = (jiff::Timestamp::now() - Duration::from_secs(days * 86_400)).to_string();
        json!({"type": "track", "userId": "ada", "event": event, "timestamp": time,
            "properties": properties})
    });
    for request in [
        node.http().put(node.url("/v1/segments/two_bad")).json(&json!({"enabled": true})),
        node.http().post(node.url("/v1/batch")).json(&json!({"batch": batch})),
    ] {
        request.bearer_auth(TOKEN).send().await.unwrap().error_for_status().unwrap();
    }
}

/// Sends new customers, lookups and searches to each node, until the result is dropped.
fn load(nodes: &[&Server], path: &'static str) -> tokio::task::JoinSet<()> {
    let mut clients = tokio::task::JoinSet::new();
    for (index, node) in nodes.iter().enumerate() {
        let (http, base) = (node.http().clone(), node.url(""));
        clients.spawn(async move {
            for turn in 0..=u64::MAX {
                let message = |number| json!({"type": "identify", "userId": format!("u-{index}-{turn}-{number}")});
                let batch: Vec<Value> = (0..10).map(message).collect();
                for request in [
                    http.post(format!("{base}{path}")).json(&json!({"batch": batch})),
                    http.get(format!("{base}/v1/profiles/user_id:u-{index}-0-0")),
                    http.get(format!("{base}/v1/search?q=ada")),
                ] {
                    // Faults and limits make requests fail. The metrics have to show that.
                    let _ = request.bearer_auth(TOKEN).send().await;
                }
                tokio::time::sleep(Duration::from_millis(100)).await;
            }
        });
    }
    clients
}
