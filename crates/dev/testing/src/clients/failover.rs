//! Clients that use one node while it accepts connections, and then switch to the next one.
//!
//! Their failures and latencies show the effect of planned maintenance on clients.

use std::sync::atomic::{AtomicBool, AtomicU64, Ordering};
use std::sync::{Arc, Mutex};
use std::time::{Duration, Instant};

use serde_json::json;
use tokio::task::JoinHandle;

use crate::nodes::{TOKEN, WRITE_KEY_SERVER};

/// The results of all clients.
#[derive(Debug, Default)]
pub struct FailoverReport {
    succeeded: AtomicU64,
    resent: AtomicU64,
    failed: Mutex<Vec<String>>,
    slowest_micros: AtomicU64,
}

impl FailoverReport {
    /// Successful requests.
    pub fn succeeded(&self) -> u64 {
        self.succeeded.load(Ordering::Relaxed)
    }

    /// Requests that were sent again because the server closed the idle connection.
    pub fn resent(&self) -> u64 {
        self.resent.load(Ordering::Relaxed)
    }

    /// Descriptions of the failed requests.
    pub fn failed(&self) -> Vec<String> {
        self.failed.lock().expect("no client panicked").clone()
    }

    /// The longest latency.
    pub fn slowest(&self) -> Duration {
        Duration::from_micros(self.slowest_micros.load(Ordering::Relaxed))
    }

    fn succeed(&self, waited: Duration) {
        self.succeeded.fetch_add(1, Ordering::Relaxed);
        let micros = u64::try_from(waited.as_micros()).unwrap_or(u64::MAX);
        self.slowest_micros.fetch_max(micros, Ordering::Relaxed);
    }

    fn fail(&self, how: String) {
        self.failed.lock().expect("no client panicked").push(how);
    }
}

/// Running clients.
#[derive(Debug)]
pub struct FailoverClients {
    report: Arc<FailoverReport>,
    stop: Arc<AtomicBool>,
    tasks: Vec<JoinHandle<()>>,
}

impl FailoverClients {
    /// Starts `count` clients of the nodes at `urls` (`http://host:port`), spread over the nodes.
    pub fn start(count: usize, urls: &[String]) -> Self {
        let (report, stop) = (Arc::<FailoverReport>::default(), Arc::<AtomicBool>::default());
        let run_client = |number| {
            let (urls, report, stop) = (urls.to_vec(), Arc::clone(&report), Arc::clone(&stop));
            tokio::spawn(run_client(number, urls, report, stop))
        };
        let tasks = (0..count).map(run_client).collect();
        Self { report, stop, tasks }
    }

    /// Stops the clients after their current request and returns the results.
    pub async fn end(self) -> Arc<FailoverReport> {
        self.stop.store(true, Ordering::Relaxed);
        for task in self.tasks {
            task.await.expect("a client does not panic");
        }
        self.report
    }
}

/// Whether the server closed an idle connection while the request was being written. A server
/// cannot prevent this. Clients send such a request again, and message ids make that safe.
fn was_closed_while_idle(error: &reqwest::Error) -> bool {
    error.is_request() && !error.is_connect() && !error.is_timeout()
}

async fn run_client(
    number: usize,
    urls: Vec<String>,
    report: Arc<FailoverReport>,
    stop: Arc<AtomicBool>,
) {
    let http = crate::client_builder().build().expect("an HTTP client can be made");
    let (mut node, mut sent_count) = (number, 0_u64);
    while !stop.load(Ordering::Relaxed) {
        sent_count += 1;
        let url = &urls[node % urls.len()];
        let message = json!({"userId": format!("c-{number}"), "event": "e", "messageId": format!("c-{number}-{sent_count}")});
        let write = http.post(format!("{url}/v1/track"));
        let write = write.basic_auth(WRITE_KEY_SERVER, Some("")).json(&message);
        let path = format!("{url}/v1/profiles/user_id:c-{number}?consistency=strong");
        for request in [write, http.get(path).bearer_auth(TOKEN)] {
            let again = request.try_clone().expect("the body is not a stream");
            let begun = Instant::now();
            let mut result = request.send().await;
            if result.as_ref().is_err_and(was_closed_while_idle) {
                report.resent.fetch_add(1, Ordering::Relaxed);
                result = again.send().await;
            }
            match result {
                Ok(response) if response.status().is_success() => report.succeed(begun.elapsed()),
                // No connection, so no node has received the request.
                Err(error) if error.is_connect() => node += 1,
                Ok(response) => {
                    let status = response.status();
                    let text = response.text().await.unwrap_or_default();
                    report.fail(format!("{url}: {status}: {text}"));
                }
                Err(error) => report.fail(format!("{url}: {error:?}")),
            }
        }
    }
}
