//! Clients of another workspace during an attack, and the figures that they see.

use std::fs;
use std::future::Future;
use std::sync::atomic::{AtomicBool, AtomicU32, Ordering};
use std::sync::{Arc, LazyLock};
use std::time::{Duration, Instant};

use acquaint_testing::until_idle;
use reqwest::RequestBuilder;
use tokio::runtime::{Builder, Runtime};
use tokio::task::JoinHandle;

use super::target::{CUSTOMERS, Target};

/// The messages of one watch. Every watch sends new ones.
const MESSAGES: u32 = 2_000;
static NEXT_MESSAGE: AtomicU32 = AtomicU32::new(1);

/// The pause between two requests of one client.
const PAUSE: Duration = Duration::from_millis(10);

/// The time from the beginning of an attack to the export of the other workspace.
const EXPORT_AFTER: Duration = Duration::from_millis(300);

/// The slowest health check.
const HEALTH_MAX: Duration = Duration::from_millis(500);
/// The peak memory of the process.
const MEMORY_MIB_MAX: u64 = 512;
/// The time after an attack until the node is idle.
const BUSY_MAX: Duration = Duration::from_secs(3);
/// The processor time of a node that counts as idle, in a tenth of a second.
const IDLE: Duration = Duration::from_millis(30);
/// The longest wait for an idle node. It exceeds the bound of every run.
const IDLE_WITHIN: Duration = Duration::from_secs(120);
/// The share of a quiet p99 that an attack may take, and the latency that always passes: below it
/// the figures are those of the machine.
const LOOKUP: (u32, Duration) = (2, Duration::from_millis(50));
const INGEST: (u32, Duration) = (3, Duration::from_millis(150));
/// A message about a new customer also waits for identity.
const NEWCOMER: (u32, Duration) = (3, Duration::from_millis(400));

/// The latencies of one client, and its failed requests.
#[derive(Debug, Default)]
struct Latencies {
    sorted: Vec<Duration>,
    failed: Vec<String>,
}

/// The figures of a time span.
#[derive(Debug)]
pub(crate) struct Observed {
    health: Latencies,
    lookups: Latencies,
    ingests: Latencies,
    newcomers: Latencies,
    export: Result<(), String>,
    memory_mib: u64,
    busy: Duration,
}

/// The thread of these clients. On the threads of the attackers they would measure the attackers.
static THREAD: LazyLock<Runtime> = LazyLock::new(|| {
    let runtime = Builder::new_multi_thread().worker_threads(1).enable_all().build();
    runtime.expect("a thread can be started")
});

/// The running clients.
pub(crate) struct Watch<'a> {
    target: &'a Target,
    is_over: Arc<AtomicBool>,
    health: JoinHandle<Latencies>,
    lookups: JoinHandle<Latencies>,
    ingests: JoinHandle<Latencies>,
    newcomers: JoinHandle<Latencies>,
}

impl<'a> Watch<'a> {
    pub(crate) fn start(target: &'a Target) -> Self {
        reset_peak_memory(target.server.pid());
        let is_over = Arc::new(AtomicBool::new(false));
        let ask = |requests: Vec<RequestBuilder>| THREAD.spawn(ask(requests, is_over.clone()));
        let first = NEXT_MESSAGE.fetch_add(MESSAGES, Ordering::Relaxed);
        Self {
            target,
            health: ask(vec![target.health()]),
            lookups: ask((0..CUSTOMERS).map(|customer| target.other_lookup(customer)).collect()),
            ingests: ask((first..first + MESSAGES)
                .map(|number| target.other_message(number % CUSTOMERS, number))
                .collect()),
            newcomers: ask((first..first + MESSAGES)
                .map(|number| target.other_message(CUSTOMERS + number, number))
                .collect()),
            is_over,
        }
    }

    /// The figures while `attack` runs.
    pub(crate) async fn during(self, attack: impl Future<Output = ()>) -> Observed {
        let export = async {
            tokio::time::sleep(EXPORT_AFTER).await;
            one(self.target.other_export()).await.map(drop)
        };
        let ((), export) = tokio::join!(attack, export);
        self.is_over.store(true, Ordering::Relaxed);
        let (health, lookups) = (self.health.await.unwrap(), self.lookups.await.unwrap());
        let (ingests, newcomers) = (self.ingests.await.unwrap(), self.newcomers.await.unwrap());
        let pid = self.target.server.pid();
        let busy = time_until_idle(pid).await;
        let memory_mib = peak_memory_mib(pid);
        Observed { health, lookups, ingests, newcomers, export, memory_mib, busy }
    }
}

/// Sends requests in turn until the time is over.
async fn ask(requests: Vec<RequestBuilder>, is_over: Arc<AtomicBool>) -> Latencies {
    let mut latencies = Latencies::default();
    for request in requests.iter().cycle() {
        match one(request.try_clone().unwrap()).await {
            Ok(latency) => latencies.sorted.push(latency),
            Err(reason) => latencies.failed.push(reason),
        }
        if is_over.load(Ordering::Relaxed) {
            break;
        }
        tokio::time::sleep(PAUSE).await;
    }
    latencies.sorted.sort();
    latencies
}

/// The latency of a request, or the reason for its failure.
async fn one(request: RequestBuilder) -> Result<Duration, String> {
    let begun = Instant::now();
    let response = request.send().await.map_err(|error| format!("{error:?}"))?;
    let status = response.status();
    let body = response.text().await.map_err(|error| format!("{error:?}"))?;
    match status.is_success() {
        true => Ok(begun.elapsed()),
        false => Err(format!("{status}: {body}")),
    }
}

impl Latencies {
    fn worst(&self) -> Duration {
        self.sorted.last().copied().unwrap_or(Duration::MAX)
    }

    fn p99(&self) -> Duration {
        let at = self.sorted.len() * 99 / 100;
        self.sorted.get(at).copied().unwrap_or(Duration::MAX)
    }
}

impl Observed {
    pub(crate) fn header() -> String {
        format!(
            "{:<34}{:>10}{:>10}{:>10}{:>10}{:>10}{:>10}{:>10}  result",
            "attack", "health", "lookup", "ingest", "newcomer", "failed", "memory", "busy"
        )
    }

    /// A line of the table.
    pub(crate) fn row(&self, name: &str, broken: &[String]) -> String {
        let result = match broken {
            [] => "pass".to_owned(),
            broken => format!("FAIL: {}", broken.join("; ")),
        };
        format!(
            "{name:<34}{:>10}{:>10}{:>10}{:>10}{:>10}{:>10}{:>10}  {result}",
            text(self.health.worst()),
            text(self.lookups.p99()),
            text(self.ingests.p99()),
            text(self.newcomers.p99()),
            self.failures().count(),
            format!("{} MiB", self.memory_mib),
            text(self.busy),
        )
    }

    fn failures(&self) -> impl Iterator<Item = &String> {
        let requests = [&self.health, &self.lookups, &self.ingests, &self.newcomers];
        let failed = requests.into_iter().flat_map(|latencies| &latencies.failed);
        failed.chain(self.export.as_ref().err())
    }

    /// The exceeded bounds. Those of latencies count only in a timed run.
    pub(crate) fn broken(&self, quiet: &Self, is_timed: bool) -> Vec<String> {
        let bound =
            |quiet: Duration, (factor, at_least): (u32, Duration)| (quiet * factor).max(at_least);
        let figures = [
            ("worst health check", self.health.worst(), HEALTH_MAX),
            ("p99 of lookups", self.lookups.p99(), bound(quiet.lookups.p99(), LOOKUP)),
            ("p99 of messages", self.ingests.p99(), bound(quiet.ingests.p99(), INGEST)),
            ("p99 of new customers", self.newcomers.p99(), bound(quiet.newcomers.p99(), NEWCOMER)),
            ("time until idle", self.busy, BUSY_MAX),
        ];
        let slow = figures.into_iter().filter(|(_, figure, max)| is_timed && figure > max);
        let mut broken: Vec<String> =
            slow.map(|(name, _, max)| format!("{name} exceeds {}", text(max))).collect();
        if self.memory_mib > MEMORY_MIB_MAX {
            broken.push(format!("memory exceeds {MEMORY_MIB_MAX} MiB"));
        }
        if let Some(reason) = self.failures().next() {
            let reason: String = reason.chars().take(400).collect();
            broken.push(format!("another workspace was refused: {reason}"));
        }
        broken
    }
}

fn text(time: Duration) -> String {
    match time {
        Duration::MAX => "never".to_owned(),
        time => format!("{} ms", time.as_millis()),
    }
}

/// Resets the peak of the resident memory (`man 5 proc`, `clear_refs`).
fn reset_peak_memory(pid: u32) {
    fs::write(format!("/proc/{pid}/clear_refs"), "5").unwrap();
}

fn peak_memory_mib(pid: u32) -> u64 {
    let status = fs::read_to_string(format!("/proc/{pid}/status")).unwrap();
    let peak = status.lines().find_map(|line| line.strip_prefix("VmHWM:")).unwrap();
    peak.trim().trim_end_matches(" kB").parse::<u64>().unwrap() / 1_024
}

/// The time until the process uses almost no processor time. Panics after [`IDLE_WITHIN`], or if
/// the process has ended.
async fn time_until_idle(pid: u32) -> Duration {
    let begun = Instant::now();
    until_idle(&[pid], IDLE, IDLE_WITHIN).await.unwrap();
    begun.elapsed()
}
