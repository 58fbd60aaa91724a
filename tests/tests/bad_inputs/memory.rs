//! Values that are small as text and large when decoded. The peak of the resident memory grows by
//! at most four times the budgets of the requests, and the node lives under a cap.
//!
//! Each measurement has a new process, because an allocator reuses the memory of earlier requests.

use std::process::Command;
use std::time::{Duration, Instant};

use acquaint_testing::{Server, ServerOptions, TOKEN, WRITE_KEY_PUBLIC};
use reqwest::RequestBuilder;
use serde_json::{Value, json};
use tokio::task::JoinSet;

/// The defaults of `read.bytes_max`, `ingest.in_flight_bytes_max` and `search.memory_bytes_max`.
const READ_MIB: u64 = 16;
const INGEST_MIB: u64 = 64;
const SEARCH_MIB: u64 = 64;
/// The cap on the growth of the data segment. Beyond it, an allocation ends the process.
const CAP_MIB: u64 = 1_024;

/// A node with a cap.
struct Capped {
    server: Server,
    resident_mib: u64,
}

impl Capped {
    async fn start() -> Self {
        let sections = "[ingest]\nwait_ms_max = 120000";
        let server = Server::start(&ServerOptions { sections, ..ServerOptions::default() }).await;
        let mut new = Self { server, resident_mib: 0 };
        new.cap();
        new
    }

    fn cap(&mut self) {
        let cap = format!("--data={}:", (self.status_mib("VmData:") + CAP_MIB) << 20);
        let pid = self.server.pid();
        let capped = Command::new("prlimit").args([format!("--pid={pid}"), cap]).status();
        assert!(capped.expect("util-linux has prlimit").success());
        // This resets the peak.
        std::fs::write(format!("/proc/{pid}/clear_refs"), "5").unwrap();
        self.resident_mib = self.status_mib("VmRSS:");
    }

    fn status_mib(&self, name: &str) -> u64 {
        let status =
            std::fs::read_to_string(format!("/proc/{}/status", self.server.pid())).unwrap();
        let line = status.lines().find_map(|line| line.strip_prefix(name)).unwrap();
        line.trim().trim_end_matches(" kB").parse::<u64>().unwrap() >> 10
    }

    /// Checks the growth since the last check, and starts a new process.
    async fn check(&mut self, what: &str, budget_mib: u64) {
        let grown = self.status_mib("VmHWM:").saturating_sub(self.resident_mib);
        println!("{grown:>4} MiB with budgets of {budget_mib:>3} MiB: {what}");
        assert!(grown <= 4 * budget_mib, "{what}: {grown} MiB with budgets of {budget_mib} MiB");
        self.server.stop().await;
        self.server.restart().await;
        self.cap();
    }

    fn get(&self, path: &str) -> RequestBuilder {
        self.server.http().get(self.server.url(path)).bearer_auth(TOKEN)
    }

    fn batch(&self, body: &Value) -> RequestBuilder {
        let request = self.server.http().post(self.server.url("/v1/batch"));
        request.basic_auth(WRITE_KEY_PUBLIC, Some("")).json(body)
    }

    fn tool(&self, name: &str, arguments: &Value) -> RequestBuilder {
        let call = json!({"jsonrpc": "2.0", "id": 1, "method": "tools/call",
            "params": {"name": name, "arguments": arguments}});
        let request = self.server.http().post(self.server.url("/mcp")).bearer_auth(TOKEN);
        request.header("accept", "application/json, text/event-stream").json(&call)
    }

    /// Stores messages, and waits until the search index has them.
    async fn store(&self, count: usize, message: impl Fn(usize) -> Value) {
        for first in (0..count).step_by(15) {
            let batch: Value = (first..count.min(first + 15)).map(&message).collect();
            let sent = self.batch(&json!({"batch": batch})).send().await.unwrap();
            let verdicts = sent.error_for_status().unwrap().text().await.unwrap();
            assert!(
                !verdicts.contains("rejected") && !verdicts.contains("not_taken"),
                "{verdicts}"
            );
        }
        self.indexed().await;
    }

    /// The number of customers in the search index, once it is complete.
    async fn indexed(&self) -> Value {
        let begun = Instant::now();
        loop {
            let (status, mut found) = self.server.get("/v1/search?q=&consistency=strong").await;
            if status == 200 {
                return found["total"].take();
            }
            assert!(status == 503 && begun.elapsed() < Duration::from_secs(300), "{found}");
            tokio::time::sleep(Duration::from_millis(50)).await;
        }
    }
}

/// Sends copies of a request at once. Each response has one of the statuses.
async fn send(request: &RequestBuilder, copies: u64, statuses: &[u16]) {
    let mut requests = JoinSet::new();
    for request in (0..copies).map(|_| request.try_clone().unwrap()) {
        requests.spawn(async move {
            let response = request.send().await.unwrap();
            (response.status().as_u16(), response.text().await.unwrap())
        });
    }
    for (status, text) in requests.join_all().await {
        let is_expected = statuses.contains(&status) && !text.contains("\"isError\":true");
        assert!(is_expected, "{request:?}: {status} {text:.500}");
    }
}

/// A list with so many objects, nested in tens.
fn objects(count: usize) -> Value {
    json!(vec![(0..10).fold(Value::Null, |inner, _| json!({"": inner})); count / 10])
}

fn members(count: usize) -> Value {
    (0..count).map(|number| (format!("{number:x}"), "")).collect()
}

fn track(user: &str, event: &str, properties: Value) -> Value {
    json!({"type": "track", "userId": user, "event": event, "properties": properties})
}

#[tokio::test(flavor = "multi_thread")]
async fn reads_stay_within_their_budgets() {
    let mut node = Capped::start().await;
    // A context reads a page for each spelling of an open matter.
    let promise = |number: usize| format!("Promise Made{}", " ".repeat(number % 20));
    let properties = json!({"text": "a call", "a": vec![json!({"": 0}); 1_500]});
    node.store(600, |number| track("events", &promise(number), properties.clone())).await;
    node.store(1, |_| track("small", "Seen", json!({}))).await;
    node.store(150, |_| track("members", "Seen", members(3_500))).await;
    node.store(100, |number| {
        let mut traits = json!({format!("t{number}"): objects(1_800)});
        traits["preferences"] = traits.clone();
        json!({"type": "identify", "userId": "traits", "traits": traits})
    })
    .await;
    node.check("storing and indexing", INGEST_MIB + SEARCH_MIB).await;
    for (path, copies) in [
        ("profiles/user_id:events/timeline?limit=1000", 1),
        ("profiles/user_id:events/timeline?limit=1000", 4),
        ("profiles/user_id:events/context", 1),
        ("profiles/user_id:members/timeline?limit=1000", 1),
        ("profiles/user_id:members/context", 4),
        ("profiles/user_id:traits?interactions=100", 1),
        ("profiles/user_id:traits/context", 1),
        ("profiles/user_id:traits/preferences?topic=t1", 1),
        ("export", 1),
    ] {
        if path.ends_with("context") {
            // The first context of a process loads the tokenizer, whatever it reads.
            send(&node.get("/v1/profiles/user_id:small/context"), 1, &[200]).await;
            node.cap();
        }
        send(&node.get(&format!("/v1/{path}")), copies, &[200]).await;
        node.check(&format!("{copies} × {path}"), copies * READ_MIB).await;
    }
    let arguments = json!({"customer": "user_id:events", "limit": 50});
    send(&node.tool("customer_timeline", &arguments), 1, &[200]).await;
    send(&node.tool("set_preference", &json!({"value": objects(180_000)})), 1, &[413]).await;
    node.check("MCP tools", READ_MIB).await;
    for query in
        ["\u{fdfa}".repeat(499), "абвгдежзиклмнопрстуф-".repeat(23), "abcdefghijklmnop ".repeat(29)]
    {
        send(&node.get(&format!("/v1/search?q={query}")), 1, &[200]).await;
        node.check(&format!("a search for {query:.5}…"), READ_MIB).await;
    }
}

#[tokio::test(flavor = "multi_thread")]
async fn ingest_stays_within_its_budget() {
    let mut node = Capped::start().await;
    let batch = |count, properties| vec![track("u", "Seen", properties); count];
    let nested = |count| json!({"a": objects(count)});
    for (what, body, status) in [
        ("objects", json!({"batch": batch(16, nested(3_000))}), 200),
        ("members", json!({"batch": batch(16, members(3_500))}), 200),
        ("a large message", json!({"batch": batch(1, nested(90_000))}), 200),
        ("a large context", json!({"batch": batch(8, json!({})), "context": nested(29_000)}), 200),
        ("a larger context", json!({"batch": batch(8, json!({})), "context": nested(90_000)}), 400),
        ("a large key", json!({"batch": [], "writeKey": nested(90_000)}), 200),
    ] {
        send(&node.batch(&body), 32, &[status, 503]).await;
        send(&node.batch(&body), 1, &[status]).await;
        node.check(&format!("32 batches with {what}"), INGEST_MIB).await;
    }
}

#[tokio::test(flavor = "multi_thread")]
async fn the_indexer_stays_within_its_budget() {
    let mut node = Capped::start().await;
    // Each word has a term with the whole path.
    let value = json!({"p".repeat(1_400): "a ".repeat(250)});
    let traits: Value = (0..15).map(|number| (format!("t{number}"), value.clone())).collect();
    let message =
        |number| json!({"type": "identify", "userId": format!("u{number}"), "traits": traits});
    node.store(45, message).await;
    assert_eq!(node.indexed().await, 45);
    node.check("indexing long paths", SEARCH_MIB).await;

    node.server.stop().await;
    std::fs::remove_dir_all(node.server.data_dir().join("search")).unwrap();
    node.server.restart().await;
    node.cap();
    assert_eq!(node.indexed().await, 45);
    node.check("a new index", SEARCH_MIB).await;
}
