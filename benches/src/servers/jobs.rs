//! The long jobs of a node. Each function returns when its job is done.

use std::path::Path;
use std::time::{Duration, Instant};

use acquaint_testing::{Server, ServerOptions};
use serde_json::{Value, json};

use super::node::send;
use super::nodes;
use crate::harness::options::CACHE_BYTES;

/// The pause between two questions for the end of a job.
const PAUSE: Duration = Duration::from_millis(50);
/// The usual token of a benchmark cannot erase, because earlier programs reject that scope.
const ERASER: &str = "token-that-erases-and-scrubs";

/// The options of a node for these jobs.
pub(crate) fn options() -> ServerOptions {
    let token = format!(
        "[[workspace.token]]\ntoken = \"{ERASER}\"\nname = \"eraser\"\n\
         scopes = [\"erase\", \"profiles:read\"]\n"
    );
    ServerOptions { workspace: token.leak(), ..nodes::options(CACHE_BYTES) }
}

/// The time that a job takes, in seconds.
pub(crate) async fn seconds(job: impl Future<Output = Result<(), String>>) -> Result<f64, String> {
    let begun = Instant::now();
    job.await?;
    Ok(begun.elapsed().as_secs_f64())
}

/// Runs a command of the command line.
async fn command(server: &Server, arguments: &[&str]) -> Result<(), String> {
    let output = tokio::process::Command::from(server.command()).args(arguments).output().await;
    let output = output.map_err(|error| format!("cannot run {arguments:?}: {error}"))?;
    match output.status.success() {
        true => Ok(()),
        false => Err(format!("{arguments:?}: {}", String::from_utf8_lossy(&output.stderr))),
    }
}

/// The same options with a backup to a new folder of a directory.
pub(crate) async fn with_backup(
    server: &Server,
    directory: &Path,
) -> Result<ServerOptions, String> {
    let (key, target) = (directory.join("backup.key"), directory.join("backup"));
    std::fs::create_dir(&target).map_err(|error| format!("cannot create {target:?}: {error}"))?;
    command(server, &["backup", "key", &key.to_string_lossy()]).await?;
    let section = format!("[backup]\nurl = \"file://{}\"\nkey_file = {key:?}\n", target.display());
    Ok(ServerOptions { sections: section.leak(), ..options() })
}

/// Waits for the base that a node writes when it first has a backup.
pub(crate) async fn first_base(server: &Server) -> Result<(), String> {
    loop {
        let state = send(server, "GET", "/v1/cluster/backup", &Value::Null).await?;
        match (&state["base"], &state["baseError"]) {
            (Value::Null, Value::Null) => tokio::time::sleep(PAUSE).await,
            (_, Value::Null) => return Ok(()),
            (_, error) => return Err(format!("cannot write a base: {error}")),
        }
    }
}

/// Writes a further base.
pub(crate) async fn back_up(server: &Server) -> Result<(), String> {
    command(server, &["backup", "create"]).await
}

/// Compacts all tables, by a round of the scrub.
pub(crate) async fn compact(server: &Server) -> Result<(), String> {
    command(server, &["erasures", "scrub", "--wait", "--token", ERASER]).await
}

/// Erases a customer from all answers.
pub(crate) async fn erase(server: &Server, key: &str) -> Result<(), String> {
    command(server, &["erase", key, "--yes", "--wait", "--token", ERASER]).await
}

/// Builds a segment that reads the events of every customer, and deletes it.
pub(crate) async fn build_segment(server: &Server) -> Result<(), String> {
    const SEGMENT: &str = "/v1/segments/built";
    let when = json!({"did": "Order Completed", "sum": "revenue", "at_least": 100});
    send(server, "PUT", SEGMENT, &json!({"when": when})).await?;
    let members = format!("{SEGMENT}/members?limit=1&consistency=strong");
    while !send(server, "GET", &members, &Value::Null).await?["building"].is_null() {
        tokio::time::sleep(PAUSE).await;
    }
    send(server, "DELETE", SEGMENT, &Value::Null).await.map(drop)
}
