//! `acquaint support-bundle`: the state of a node in one file, for a report of a problem.
//!
//! A part that cannot be read has its error in the file, because a broken node is the usual case.

use std::fs::OpenOptions;
use std::io::Write;
use std::os::unix::fs::OpenOptionsExt;
use std::path::PathBuf;

use acquaint_client::ClientError;
use anyhow::Context;
use clap::Args;
use serde::Serialize;
use serde_json::{Value, json};

use crate::connect::Connection;
use crate::exit::Exit;
use crate::terminal::{self, printable};

/// The arguments of a bundle.
#[derive(Debug, Args)]
pub(crate) struct Arguments {
    /// New file to write; by default acquaint-support-TIME.json
    #[arg(long, short, value_name = "FILE")]
    output: Option<PathBuf>,
    #[command(flatten)]
    connection: Connection,
}

pub(crate) async fn run(arguments: Arguments) -> anyhow::Result<Exit> {
    let (client, now) = (arguments.connection.client()?, jiff::Timestamp::now());
    let (node, health, cluster, workers, workspaces, metrics) = tokio::join!(
        client.process(),
        client.ready(),
        client.cluster(),
        client.workers(),
        client.workspaces(),
        client.metrics(),
    );
    let exit = if node.is_ok() { Exit::Success } else { Exit::Failure };
    let metrics = metrics.map(|text| text.lines().map(str::to_owned).collect::<Vec<_>>());
    let bundle = Value::from_iter([
        ("collected", json!({"time": now.to_string(), "version": env!("CARGO_PKG_VERSION")})),
        part("node", node),
        part("health", health),
        part("cluster", cluster),
        part("workers", workers),
        part("workspaces", workspaces),
        part("metrics", metrics),
    ]);
    let name = now.strftime("acquaint-support-%Y%m%d-%H%M%S.json").to_string();
    let path = arguments.output.unwrap_or(name.into());
    let file = OpenOptions::new().write(true).create_new(true).mode(0o600).open(&path);
    let written = file.and_then(|mut file| file.write_all(format!("{bundle:#}\n").as_bytes()));
    written.with_context(|| format!("cannot write {}", path.display()))?;
    terminal::print(&format!("wrote {}; read it before you pass it on\n", path.display()))?;
    Ok(exit)
}

fn part(name: &str, read: Result<impl Serialize, ClientError>) -> (&str, Value) {
    let failed = |error: ClientError| {
        eprintln!("warning: {name}: {}", printable(&error.to_string()));
        json!({"error": error.to_string()})
    };
    (name, read.map_or_else(failed, |body| json!(body)))
}
