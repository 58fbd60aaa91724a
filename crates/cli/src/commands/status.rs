//! `acquaint status`: the state of a node on one screen.
//!
//! It reads health and metrics, which need no token.

use std::io::IsTerminal;
use std::time::{Duration, Instant, UNIX_EPOCH};

use acquaint_client::Client;
use clap::Args;
use indicatif::HumanBytes;

use crate::connect::{Connection, advice};
use crate::exit::Exit;
use crate::terminal::{self, ago, counted, grouped, printable};

const WATCH_PAUSE: Duration = Duration::from_secs(2);
/// Moves the cursor to the top of a terminal, and clears it.
const CLEAR: &str = "\x1b[H\x1b[J";

/// The arguments of the status.
#[derive(Debug, Args)]
pub(crate) struct Arguments {
    /// Refresh every two seconds, with rates instead of totals, until Ctrl-C
    #[arg(long)]
    watch: bool,
    #[command(flatten)]
    connection: Connection,
}

pub(crate) async fn run(arguments: Arguments) -> anyhow::Result<Exit> {
    let client = arguments.connection.client()?;
    let mut last = None;
    loop {
        let (exit, text) = screen(&client, &mut last).await;
        if !arguments.watch {
            terminal::print(&text)?;
            return Ok(exit);
        }
        let start = if std::io::stdout().is_terminal() { CLEAR } else { "\n" };
        terminal::print(&format!("{start}{text}"))?;
        tokio::time::sleep(WATCH_PAUSE).await;
    }
}

/// The text of the screen. `last` has the metrics of the previous one.
async fn screen(client: &Client, last: &mut Option<Scrape>) -> (Exit, String) {
    let (health, metrics) = tokio::join!(client.ready(), client.metrics());
    let (exit, state, mut problems) = match health {
        Ok(health) => (Exit::Success, format!("node {} is ready", health.node_id), health.problems),
        Err(error) => {
            let problems = [error.to_string()].into_iter().chain(advice(&error.into()));
            (Exit::Failure, "not ready".to_owned(), problems.collect())
        }
    };
    if let (Exit::Success, Err(error)) = (exit, &metrics) {
        problems.push(format!("cannot read the metrics: {error}"));
    }
    let scrape = metrics.ok().map(|text| Scrape { text, time: Instant::now() });
    problems.extend(scrape.iter().flat_map(Scrape::problems));
    let mut text = format!("{}: {state}\n", client.address());
    text.extend(problems.iter().map(|problem| format!("! {}\n", printable(problem))));
    for (name, row) in scrape.iter().flat_map(|scrape| scrape.rows(last.as_ref())) {
        text += &format!("  {name:<10}{}\n", printable(&row));
    }
    *last = scrape;
    (exit, text)
}

/// The metrics of a node at one time.
struct Scrape {
    text: String,
    time: Instant,
}

impl Scrape {
    /// The labels and the value of each series of a metric.
    fn series<'a>(&'a self, metric: &'a str) -> impl Iterator<Item = (&'a str, f64)> {
        self.text.lines().filter_map(move |line| {
            let (labels, value) = line.strip_prefix(metric)?.rsplit_once(' ')?;
            (labels.is_empty() || labels.starts_with('{')).then_some((labels, value.parse().ok()?))
        })
    }

    /// The sum of the series that have `label` in their labels.
    fn sum(&self, metric: &str, label: &str) -> f64 {
        self.series(metric)
            .filter(|(labels, _)| labels.contains(label))
            .map(|(_, value)| value)
            .sum()
    }

    fn problems(&self) -> Vec<String> {
        let mut problems = Vec::new();
        for (labels, _) in self.series("acquaint_peer_connected").filter(|(_, open)| *open == 0.0) {
            problems.push(format!("no connection to node {}", label(labels, "node")));
        }
        for (labels, _) in self.series("acquaint_worker_retrying").filter(|(_, is)| *is > 0.0) {
            problems.push(format!("the worker {} makes no progress", label(labels, "worker")));
        }
        if self.sum("acquaint_backup_problem", "") > 0.0 {
            problems.push("the backup has a problem: `acquaint backup status` names it".to_owned());
        }
        if self.sum("acquaint_config_reload_failed", "") > 0.0 {
            problems.push("the configuration file was invalid at the last reload".to_owned());
        }
        problems
    }

    fn backup(&self) -> String {
        let age = |metric| {
            let time = Duration::from_secs(self.sum(metric, "") as u64);
            let now = UNIX_EPOCH.elapsed().unwrap_or_default();
            (!time.is_zero()).then(|| ago(now.saturating_sub(time)))
        };
        let point = age("acquaint_backup_point_timestamp_seconds");
        match point.zip(age("acquaint_backup_base_timestamp_seconds")) {
            Some((point, base)) => format!("last restore point {point}, last base {base}"),
            None if self.sum("acquaint_backup_paused", "") > 0.0 => {
                "paused after a restore: `acquaint backup create` continues it".to_owned()
            }
            None if self.sum("acquaint_backup_enabled", "") > 0.0 => {
                "no restore point is known yet".to_owned()
            }
            None => "off: backup.url is not set".to_owned(),
        }
    }

    fn rows(&self, last: Option<&Self>) -> [(&'static str, String); 8] {
        let whole = |metric| self.sum(metric, "") as u64;
        let (count, bytes) = (|metric| grouped(whole(metric)), |metric| HumanBytes(whole(metric)));
        let flow = |metric, label| match last {
            None => grouped(self.sum(metric, label) as u64),
            Some(last) => {
                let rate = (self.sum(metric, label) - last.sum(metric, label))
                    / (self.time - last.time).as_secs_f64();
                format!("{}/s", grouped(rate.ceil() as u64))
            }
        };
        let requests = |label| flow("acquaint_http_requests_total", label);
        let [accepted, duplicate, rejected] = ["accepted", "duplicate", "rejected"]
            .map(|verdict| flow("acquaint_ingest_messages_total", verdict));
        let (build, _) = self.series("acquaint_build_info").next().unwrap_or_default();
        let (version, memory) = (label(build, "version"), bytes("process_resident_memory_bytes"));
        let nodes = counted(1 + self.series("acquaint_peer_connected").count() as u64, "node");
        let (led, groups) =
            (count("acquaint_group_leader"), self.series("acquaint_group_leader").count());
        let (waiting, pending) =
            (count("acquaint_outbox_waiting_rows"), count("acquaint_identity_pending"));
        let (profiles, lag) =
            (count("acquaint_search_profiles"), count("acquaint_search_lag_entries"));
        let [tables, buffers, free] = [
            "acquaint_store_level_bytes",
            "acquaint_store_memtable_bytes",
            "acquaint_disk_free_bytes",
        ]
        .map(bytes);
        [
            ("process", format!("version {version}, {memory} of memory")),
            ("cluster", format!("{nodes}; this one leads {led} of {groups} groups")),
            ("requests", format!("{} answered, {} failed", requests(""), requests("status=\"5"))),
            (
                "messages",
                format!("{accepted} accepted, {duplicate} duplicate, {rejected} rejected"),
            ),
            ("identity", format!("{waiting} rows waiting, {pending} steps pending")),
            ("search", format!("{profiles} profiles, {lag} log entries behind")),
            ("storage", format!("{tables} in files, {buffers} in write buffers, {free} free")),
            ("backup", self.backup()),
        ]
    }
}

/// The value of a label in `{name="value",…}`.
pub(super) fn label<'a>(labels: &'a str, name: &str) -> &'a str {
    let rest = labels.split_once(&format!("{name}=\"")).map_or("?", |(_, rest)| rest);
    rest.split('"').next().unwrap_or(rest)
}
