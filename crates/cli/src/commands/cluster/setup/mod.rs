//! `acquaint cluster setup`: writes all files of a production cluster into a new directory.
//!
//! - It contacts no host, and resolves no name.
//! - It checks all arguments before it writes, and never writes into an existing directory.

mod backup;
mod environment;
mod files;
mod hosts;

use std::fs::{self, DirBuilder, OpenOptions};
use std::io::{self, ErrorKind, Write};
use std::os::unix::fs::{DirBuilderExt, OpenOptionsExt};
use std::path::Path;

use acquaint_node::config::{BackupUrl, WorkspaceConfig};
use anyhow::{Context, ensure};
use clap::Args;

use self::files::{Cluster, File};
use self::hosts::{Host, NamedHost};
use crate::exit::{Exit, InvalidArguments};
use crate::terminal::{self, program, quoted};

/// Only the owner may enter a directory with secrets.
const DIRECTORY_MODE: u32 = 0o700;

#[derive(Debug, Args)]
pub(super) struct Setup {
    /// Host names or IP addresses of at least three machines; NAME=HOST also names the node
    #[arg(required = true, value_name = "HOST")]
    hosts: Vec<NamedHost>,
    /// Target of the backup: `s3://bucket/prefix`, or `file:///directory` on a share of all hosts
    #[arg(long, value_name = "URL", value_parser = backup::url)]
    backup: BackupUrl,
    /// File with variables for the nodes, one NAME=value on each line; S3 needs its AWS_ variables
    #[arg(long, value_name = "FILE")]
    environment: Option<String>,
    /// Name of the first workspace
    #[arg(long, default_value = "main", value_name = "NAME", value_parser = workspace)]
    workspace: String,
    /// Further name or address in all certificates, such as that of a load balancer; repeatable
    #[arg(long = "alias", value_name = "HOST")]
    aliases: Vec<Host>,
    /// Port of the HTTP API, 1024 or higher
    #[arg(long, default_value = "8080", value_parser = port)]
    port: u16,
    /// Port for connections between the nodes, 1024 or higher
    #[arg(long, default_value = "7400", value_name = "PORT", value_parser = port)]
    peer_port: u16,
    /// The new directory
    #[arg(long, default_value = "cluster", value_name = "DIR")]
    dir: String,
}

/// A name that the configuration accepts.
fn workspace(name: &str) -> Result<String, String> {
    let table = toml::Table::from_iter([("name".to_owned(), name.into())]);
    let workspace = table.try_into::<WorkspaceConfig>();
    workspace.map(|workspace| workspace.name).map_err(|error| error.message().to_owned())
}

/// A port that the unit can bind, which has no privileges.
fn port(text: &str) -> Result<u16, &'static str> {
    text.parse().ok().filter(|port| *port >= 1024).ok_or("expected a number from 1024 to 65535")
}

pub(super) fn setup(arguments: Setup) -> anyhow::Result<Exit> {
    let Setup { hosts, backup, environment, workspace, aliases, port, peer_port, dir } = arguments;
    let refused = |reason: &str| InvalidArguments(format!("cannot set up the cluster: {reason}"));
    let nodes = hosts::nodes(hosts).map_err(|reason| refused(&reason))?;
    ensure!(port != peer_port, refused("--port and --peer-port are the same"));
    // The variables of this shell are not copied, since they may be an administrator's credentials.
    ensure!(
        environment.is_some() || matches!(backup, BackupUrl::Directory(_)),
        refused(
            "S3 needs credentials: write AWS_ACCESS_KEY_ID=… and AWS_SECRET_ACCESS_KEY=… into a \
             file, and name it with --environment"
        )
    );
    let read = |path| fs::read_to_string(&path).with_context(|| format!("cannot read {path}"));
    let environment = environment.map(read).transpose()?;
    if let Some(text) = &environment {
        environment::check(text).map_err(|reason| refused(&reason))?;
    }
    let absolute = std::path::absolute(&dir).with_context(|| format!("cannot create {dir}"))?;
    let absolute = absolute.to_str().ok_or_else(|| refused("the path of --dir is not UTF-8"))?;
    let cluster = Cluster { nodes, aliases, port, peer_port, backup, environment, workspace };
    create(Path::new(&dir), &cluster.files(absolute)?)?;
    terminal::print(&next_steps(&cluster, Path::new(&dir)))?;
    Ok(Exit::Success)
}

/// Creates the directory with all its files, or leaves nothing.
fn create(directory: &Path, files: &[File]) -> anyhow::Result<()> {
    let shown = directory.display();
    match DirBuilder::new().mode(DIRECTORY_MODE).create(directory) {
        Err(error) if error.kind() == ErrorKind::AlreadyExists => anyhow::bail!(
            "cannot create {shown}: it exists, and may have the keys of a cluster; choose another --dir"
        ),
        created => created.with_context(|| format!("cannot create {shown}"))?,
    }
    for file in files {
        let path = directory.join(&file.path);
        if let Err(error) = write(&path, file) {
            // The directory is new, so it has nothing but the files of this run.
            let _ = fs::remove_dir_all(directory);
            return Err(error).with_context(|| format!("cannot write {}", path.display()));
        }
    }
    Ok(())
}

fn write(path: &Path, file: &File) -> io::Result<()> {
    if let Some(folder) = path.parent() {
        fs::create_dir_all(folder)?;
    }
    let mut new = OpenOptions::new().write(true).create_new(true).mode(file.mode).open(path)?;
    new.write_all(file.text.as_bytes())?;
    new.sync_all()
}

fn next_steps(cluster: &Cluster, directory: &Path) -> String {
    let path = |name| quoted(&directory.join(name).to_string_lossy());
    let names = Vec::from_iter(cluster.nodes.iter().map(|node| node.name.as_str())).join(", ");
    let others = cluster.nodes.iter().skip(1).map(|node| quoted(&cluster.url(node)));
    format!(
        "wrote the files of {names} to {shown}\n\
         ! keep a copy of this directory in a safe place: no backup can be restored without its key\n\
         next: install and start the nodes with ssh, form the cluster, and write the first backup\n  \
         sh {install}\n  \
         . {env}\n  \
         {program} cluster init --join {others}\n  \
         {program} backup create\n",
        shown = directory.display(),
        install = path("install.sh"),
        env = path("env"),
        program = program(),
        others = Vec::from_iter(others).join(" "),
    )
}
