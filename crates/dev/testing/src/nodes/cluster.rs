//! Forms clusters through the command line, as an administrator does.

use std::time::{Duration, Instant};

use super::Server;

const STARTED_WITHIN: Duration = Duration::from_secs(20);

/// Starts servers that have peer addresses and joins them into one cluster. Returns when all are
/// ready.
///
/// # Errors
/// The output of the command that failed, or the log of a server that is not ready.
pub async fn form_cluster(servers: &mut [&mut Server]) -> Result<(), String> {
    for server in servers.iter_mut() {
        server.spawn();
    }
    for server in servers.iter_mut() {
        server.wait_until_ok("/health/live").await?;
    }
    let Some((first, others)) = servers.split_first_mut() else {
        return Ok(());
    };
    run_when_started(first, &["cluster", "init"]).await?;
    let member = first.url("");
    for server in others {
        run_command(server, &["cluster", "join", "--member", &member])?;
        server.wait_until_ok("/health/ready").await?;
    }
    Ok(())
}

/// Runs a command of the `acquaint` binary against a server.
///
/// # Errors
/// The output of the command, unless it succeeds.
pub fn run_command(server: &Server, arguments: &[&str]) -> Result<(), String> {
    let output = server.command().args(arguments).output();
    let output = output.map_err(|error| format!("cannot run {arguments:?}: {error}"))?;
    if output.status.success() {
        return Ok(());
    }
    let [stdout, stderr] =
        [&output.stdout, &output.stderr].map(|text| String::from_utf8_lossy(text));
    Err(format!("{arguments:?}: {stdout}{stderr}\n{}", server.log()))
}

/// Starts a further server, and joins it to the cluster of `member`.
///
/// # Errors
/// The output of the command, or the log of the server.
pub async fn join_cluster(server: &mut Server, member: &Server) -> Result<(), String> {
    server.spawn();
    server.wait_until_ok("/health/live").await?;
    run_when_started(server, &["cluster", "join", "--member", &member.url("")]).await?;
    server.wait_until_ok("/health/ready").await
}

/// Plans a layout and applies it. Blocks until the groups have moved.
///
/// # Errors
/// The output of the command that failed.
pub fn apply_layout(server: &Server, replicas: u16) -> Result<(), String> {
    run_command(server, &["cluster", "layout", "plan", "--replicas", &replicas.to_string()])?;
    run_command(server, &["cluster", "layout", "apply", "--yes"])
}

/// A node is alive before it can form or join a cluster.
async fn run_when_started(server: &Server, arguments: &[&str]) -> Result<(), String> {
    let begun = Instant::now();
    while let Err(reason) = run_command(server, arguments) {
        if !reason.contains("the node is starting") || begun.elapsed() > STARTED_WITHIN {
            return Err(reason);
        }
        tokio::time::sleep(Duration::from_millis(50)).await;
    }
    Ok(())
}
