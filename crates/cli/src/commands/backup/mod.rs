//! `acquaint backup`: creates a key or a base, shows and lists a backup, and verifies it.
//!
//! Only `create`, `status` and `forget` need a running node.

pub(super) mod restore;
pub(super) mod source;
mod status;

use std::path::{Path, PathBuf};
use std::time::{Duration, Instant};

use acquaint_backup::{Archive, BackupKey};
use anyhow::bail;
use clap::{Args, Subcommand};
use indicatif::HumanBytes;
use serde_json::json;

use self::source::Source;
use crate::connect::Connection;
use crate::exit::Exit;
use crate::terminal::{self, counted, grouped, printable, table};

/// The time between two lines of progress, and the longest between two requests for it.
const PROGRESS_INTERVAL: Duration = Duration::from_secs(2);

/// The arguments of `backup`.
#[derive(Debug, Args)]
pub(crate) struct Arguments {
    #[command(subcommand)]
    command: Command,
}

#[derive(Debug, Subcommand)]
enum Command {
    /// Create the key that encrypts a backup
    Key {
        /// The new file
        file: PathBuf,
    },
    /// Let a node write a base now, and wait until it is complete
    Create(Asking),
    /// Show whether the backup can be restored; exit code 1 if not
    Status(Asking),
    /// Declare that backups which no node writes any more are deleted, so receipts can complete
    Forget(Asking),
    /// List the bases, with the times that can be restored
    List(Reading),
    /// Read and check every object that a restore can need
    Verify(Reading),
}

#[derive(Debug, Args)]
struct Asking {
    /// Print the state of the backup as JSON
    #[arg(long)]
    json: bool,
    #[command(flatten)]
    connection: Connection,
}

#[derive(Debug, Args)]
struct Reading {
    #[command(flatten)]
    source: Source,
    /// Print the result as JSON
    #[arg(long)]
    json: bool,
    #[command(flatten)]
    connection: Connection,
}

impl Reading {
    async fn archives(&self) -> anyhow::Result<Vec<Archive>> {
        let (config, _) = self.source.place.settings.layers(Vec::new()).load()?;
        self.source.archives(config, Some(&self.connection)).await
    }
}

pub(crate) async fn run(arguments: Arguments) -> anyhow::Result<Exit> {
    match arguments.command {
        Command::Key { file } => key(&file),
        Command::Create(Asking { json, connection }) => create(&connection, json).await,
        Command::Status(Asking { json, connection }) => {
            status::print(&connection.client()?.backup().await?, json)
        }
        Command::Forget(Asking { json, connection }) => {
            status::print(&connection.client()?.forget_backup().await?, json).map(|_| Exit::Success)
        }
        Command::List(arguments) => list(&arguments).await,
        Command::Verify(arguments) => verify(&arguments).await,
    }
}

/// A function that prints some of its lines of progress.
fn progress() -> impl FnMut(String) {
    let mut printed = Instant::now();
    move |line| {
        if printed.elapsed() >= PROGRESS_INTERVAL {
            printed = Instant::now();
            eprintln!("{line}");
        }
    }
}

fn key(file: &Path) -> anyhow::Result<Exit> {
    BackupKey::create(file)?;
    terminal::print(&format!(
        "wrote a key to {}: set backup.key_file to it on every node\n\
         keep a copy elsewhere: without the key, no backup can be restored\n",
        file.display()
    ))?;
    Ok(Exit::Success)
}

async fn create(connection: &Connection, json: bool) -> anyhow::Result<Exit> {
    let client = connection.client()?;
    let mut status = client.create_backup().await?;
    eprintln!("writing a base to {}", printable(&status.url));
    let (requested, mut progress) = (status.time.clone(), progress());
    let mut pause = Duration::from_millis(50);
    while let Some(written) = status.writing {
        progress(match &status.base_error {
            Some(outage) => format!("{}; retrying", printable(outage)),
            None => format!("{}, {}", counted(written.rows, "row"), HumanBytes(written.bytes)),
        });
        tokio::time::sleep(pause).await;
        pause = PROGRESS_INTERVAL.min(pause * 3 / 2);
        status = client.backup().await?;
    }
    // The times have one length, so they sort as text.
    let is_new = |time: &&String| **time >= requested && status.base_error.is_none();
    let Some(time) = status.base.as_ref().filter(is_new) else {
        let reason = status.base_error.as_deref();
        let reason = reason.unwrap_or("the node has restarted, or --url leads to several nodes");
        bail!("the base is not complete: {}", printable(reason));
    };
    status::warnings(&status).for_each(|warning| eprintln!("{}", printable(&warning)));
    match json {
        true => terminal::print_json(&status)?,
        false => terminal::print(&format!(
            "the base is complete: it has everything acknowledged before {}\n",
            printable(time)
        ))?,
    }
    Ok(Exit::Success)
}

async fn list(arguments: &Reading) -> anyhow::Result<Exit> {
    let (mut text, mut listed) = (String::new(), Vec::new());
    for archive in arguments.archives().await? {
        let mut rows = Vec::new();
        for base in archive.summary().await? {
            let (from, until) = (base.from.to_string(), base.until.to_string());
            listed.push(json!({
                "cluster": archive.cluster, "generation": archive.generation, "base": base.number,
                "from": from, "until": until, "rows": base.rows, "bytes": base.bytes,
                "anchorsGroups": base.anchors_groups,
            }));
            let size = HumanBytes(base.bytes).to_string();
            rows.push([base.number.to_string(), from, until, grouped(base.rows), size]);
        }
        text += &format!("cluster {}, generation {}\n", archive.cluster, archive.generation);
        text += &match rows.is_empty() {
            true => "no base is complete yet\n".to_owned(),
            false => table(["base", "restores from", "until", "rows", "size"], rows),
        };
    }
    match arguments.json {
        true => terminal::print_json(&json!({ "bases": listed }))?,
        false => terminal::print(&text)?,
    }
    Ok(Exit::Success)
}

async fn verify(arguments: &Reading) -> anyhow::Result<Exit> {
    let (mut text, mut clusters, mut progress) = (String::new(), Vec::new(), progress());
    let mut exit = Exit::Success;
    for archive in arguments.archives().await? {
        let found = archive.verify(|objects| progress(counted(objects, "object"))).await?;
        let problems: Vec<String> = found.problems.iter().map(ToString::to_string).collect();
        for problem in &problems {
            eprintln!("acquaint: {problem}");
            exit = Exit::Failure;
        }
        text += &format!(
            "cluster {}: {}, {}, {}, {}\n",
            archive.cluster,
            counted(found.bases, "base"),
            counted(found.points, "restore point"),
            counted(found.objects, "intact object"),
            counted(problems.len() as u64, "problem"),
        );
        clusters.push(json!({
            "cluster": archive.cluster, "bases": found.bases, "points": found.points,
            "objects": found.objects, "problems": problems,
        }));
    }
    match arguments.json {
        true => terminal::print_json(&json!({ "clusters": clusters }))?,
        false => terminal::print(&text)?,
    }
    Ok(exit)
}
