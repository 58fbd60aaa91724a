//! Backups, restores and the recovery of a lost majority, through the command line.

#![allow(clippy::unwrap_used)]

mod bucket;
mod clusters;
mod failures;
pub(crate) mod layouts;
mod ledgers;
mod repairs;
mod restores;
mod s3;

use std::ops::Range;
use std::path::PathBuf;
use std::process::Command;
use std::time::{Duration, Instant};

use acquaint_testing::{
    Host, ImportOptions, Server, ServerOptions, TOKEN, assert_same_bytes, binary,
    export_without_sequences, import,
};
use serde_json::{Value, json};
use tempfile::TempDir;

const WITHIN: Duration = Duration::from_secs(120);

pub(crate) const OPTIONS: ServerOptions = ServerOptions {
    anchors_groups: 2,
    cache_bytes: 8 << 20,
    disk_free_bytes_min: 64 << 20,
    sections: "[changes]\nprivate_webhooks = true\n[backup]\ninterval_s = 1\n",
    workspace: "",
};

/// The target of a backup with its key, as variables for nodes and commands.
pub(crate) struct Target {
    dir: TempDir,
    pub(crate) variables: Vec<(String, String)>,
    /// More keys of the workspace of its nodes.
    pub(crate) workspace: &'static str,
}

impl Target {
    pub(crate) fn new() -> Self {
        let mut target =
            Self { dir: tempfile::tempdir().unwrap(), variables: Vec::new(), workspace: "" };
        succeeds(target.command("backup key backup.key"));
        target.set("ACQUAINT_BACKUP__URL", format!("file://{}", target.path("backup").display()));
        target.set("ACQUAINT_BACKUP__KEY_FILE", target.path("backup.key").display());
        target
    }

    pub(crate) fn set(&mut self, name: &str, value: impl ToString) {
        self.variables.push((name.to_owned(), value.to_string()));
    }

    pub(crate) fn path(&self, name: &str) -> PathBuf {
        self.dir.path().join(name)
    }

    /// A command without a node.
    pub(crate) fn command(&self, line: &str) -> Command {
        let mut command = Command::new(binary());
        command.args(line.split_whitespace()).envs(self.variables.clone()).current_dir(&self.dir);
        command
    }

    fn node(&self, host: Host, anchors_groups: u16) -> Server {
        let host = Host { environment: self.variables.clone(), ..host };
        let options = ServerOptions { anchors_groups, workspace: self.workspace, ..OPTIONS };
        Server::prepare_at(host, &options)
    }

    /// A single node whose first base is complete.
    pub(crate) async fn start(&self) -> Server {
        let mut server = self.node(Host::loopback(), OPTIONS.anchors_groups);
        server.restart().await;
        next_point(&server).await;
        server
    }

    /// A running node with restored data. Others can join it.
    pub(crate) async fn restore(&self, flags: &str, groups: u16) -> Server {
        let mut server = self.node(Host::loopback_with_peers(), groups);
        let mut restore = self.command(&format!("restore {flags} --anchors-groups {groups}"));
        restore.arg("--data-dir").arg(server.data_dir());
        succeeds(restore);
        server.restart().await;
        server
    }

    /// Compares a restore with a node.
    pub(crate) async fn assert_restores(&self, server: &Server, flags: &str) {
        let restored = self.restore(flags, OPTIONS.anchors_groups).await;
        assert_same_exports(server, &restored).await;
    }

    pub(crate) fn bases(&self) -> Vec<Value> {
        let listed: Value = succeeds(self.command("backup list --json")).parse().unwrap();
        listed["bases"].as_array().unwrap().clone()
    }

    /// The folder of the only cluster.
    pub(crate) fn folder(&self) -> PathBuf {
        std::fs::read_dir(self.path("backup")).unwrap().next().unwrap().unwrap().path()
    }

    /// The objects of one kind, oldest first.
    fn objects(&self, kind: &str) -> Vec<PathBuf> {
        let files = std::fs::read_dir(self.folder().join(kind)).unwrap();
        let mut files: Vec<PathBuf> = files.map(|file| file.unwrap().path()).collect();
        // An upload in progress has a number after this sign.
        files.retain(|file| !file.to_string_lossy().contains('#'));
        files.sort();
        files
    }
}

pub(crate) fn at(server: &Server, line: &str) -> Command {
    let mut command = server.command();
    command.args(line.split_whitespace());
    command
}

pub(crate) fn succeeds(mut command: Command) -> String {
    let output = command.output().unwrap();
    assert!(output.status.success(), "{command:?}: {output:?}");
    String::from_utf8(output.stdout).unwrap()
}

/// Returns all output, which must contain the reason.
pub(crate) fn fails(mut command: Command, reason: &str) -> String {
    let output = command.output().unwrap();
    let text = String::from_utf8([output.stdout, output.stderr].concat()).unwrap();
    assert!(!output.status.success() && text.contains(reason), "{command:?}: no {reason}: {text}");
    text
}

pub(crate) async fn until(server: &Server, what: &str, mut holds: impl AsyncFnMut() -> bool) {
    let begun = Instant::now();
    while !holds().await {
        assert!(begun.elapsed() < WITHIN, "waited in vain for {what}:\n{}", server.log());
        tokio::time::sleep(Duration::from_millis(100)).await;
    }
}

async fn status(server: &Server) -> Value {
    server.get("/v1/cluster/backup").await.1
}

/// Waits for a restore point after the present, and returns its time.
pub(crate) async fn next_point(server: &Server) -> String {
    let (now, mut point) = (status(server).await["time"].take(), Value::Null);
    until(server, "a restore point", async || {
        point = status(server).await["restorePoint"].take();
        point.as_str() > now.as_str()
    })
    .await;
    point.as_str().unwrap().to_owned()
}

pub(crate) async fn metric(server: &Server, name: &str) -> f64 {
    let text =
        server.http().get(server.url("/metrics")).send().await.unwrap().text().await.unwrap();
    text.lines().find_map(|line| line.strip_prefix(name)?.trim().parse().ok()).unwrap()
}

/// Waits until the node reports that it cannot write restore points.
async fn until_failing(server: &Server) {
    let retrying = r#"acquaint_worker_retrying{worker="backup-points"}"#;
    until(server, "the failure", async || metric(server, retrying).await > 0.0).await;
}

/// Sends a request such as `POST /v1/facts`, which must succeed.
pub(crate) async fn call(server: &Server, line: &str, body: Value) -> Value {
    let (method, path) = line.split_once(' ').unwrap();
    let request = server.http().request(method.parse().unwrap(), server.url(path));
    let response = request.bearer_auth(TOKEN).json(&body).send().await.unwrap();
    let (status, text) = (response.status(), response.text().await.unwrap());
    assert!(status.is_success(), "{line}: {text}");
    text.parse().unwrap_or_default()
}

/// Sends the messages with these numbers. Their customers share some browsers.
pub(crate) async fn send(server: &Server, numbers: Range<u32>) {
    let message = |number: u32| {
        json!({
            "type": "track", "event": "Order Completed", "messageId": format!("m-{number}"),
            "userId": format!("u-{}", number % 23), "anonymousId": format!("a-{}", number % 61),
            "timestamp": format!("2026-01-{:02}T10:00:00Z", 1 + number % 28),
            "properties": {"order_id": format!("o-{number}"), "total": number, "currency": "USD"},
            "context": {"traits": {"email": format!("person{}@shop.example", number % 23)}},
        })
    };
    let messages: Vec<Value> = numbers.map(message).collect();
    import(server, &messages, ImportOptions { batch_messages: 20, in_flight: 1 }).await;
}

/// Erases the customer `u-NUMBER` of [`send`], and returns the receipt once answers are free of
/// them.
async fn erase(server: &Server, number: u32) -> Value {
    let request = json!({"keys": [format!("user_id:u-{number}")], "mode": "suppress"});
    call(server, &format!("PUT /v1/erasures/e-{number}"), request).await;
    until(server, "the erasure", async || receipt(server, number).await["status"] != "pending")
        .await;
    receipt(server, number).await
}

async fn receipt(server: &Server, number: u32) -> Value {
    server.get(&format!("/v1/erasures/e-{number}")).await.1
}

/// Those of the first four customers of [`send`] whom a node knows.
async fn known(server: &Server) -> Vec<u32> {
    let mut known = Vec::new();
    for number in 0..4 {
        let (status, body) = server.get(&format!("/v1/profiles/user_id:u-{number}")).await;
        assert!([200, 404].contains(&status), "{body}");
        known.extend((status == 200).then_some(number));
    }
    known
}

/// Compares two nodes, each of which can have received the messages itself.
pub(crate) async fn assert_same_exports(expected: &Server, found: &Server) {
    let expected = export_without_sequences(expected.export_settled().await);
    let found = export_without_sequences(found.export_settled().await);
    assert_same_bytes(&expected, &found, "export");
}
