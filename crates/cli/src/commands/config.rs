//! `acquaint config`: checks, shows and compares configurations, and reloads that of a node.

use std::fmt::Write;
use std::path::PathBuf;

use acquaint_api::cluster::{SettingChange, TakesEffect};
use acquaint_node::config::{ConfigSources, Settings, WorkspaceConfig, standard_rules};
use clap::{Args, Subcommand};

use crate::config_source::ConfigSource;
use crate::connect::Connection;
use crate::exit::Exit;
use crate::terminal::{self, counted, printable, table};

/// The arguments of `config`.
#[derive(Debug, Args)]
pub(crate) struct Arguments {
    #[command(subcommand)]
    command: Command,
    #[command(flatten)]
    connection: Connection,
}

#[derive(Debug, Subcommand)]
enum Command {
    /// Report the errors of a configuration by line, or print the resulting values
    Check(Check),
    /// Print every setting, without the workspaces and their secrets
    Show(Show),
    /// Make a running node read its configuration file again
    Reload,
}

#[derive(Debug, Args)]
struct Check {
    #[command(flatten)]
    source: ConfigSource,
    /// Print the values as JSON, without secrets
    #[arg(long)]
    json: bool,
    /// Explain the differences from an earlier file
    #[arg(long, value_name = "FILE")]
    against: Option<PathBuf>,
    /// Explain the differences from the settings of the node at --url
    #[arg(long, conflicts_with = "against")]
    running: bool,
}

#[derive(Debug, Args)]
struct Show {
    #[command(flatten)]
    source: ConfigSource,
    /// Add the origin of each value: default, file and line, variable or flag
    #[arg(long)]
    origin: bool,
    /// Show the settings in force on the node at --url
    #[arg(long)]
    running: bool,
}

pub(crate) async fn run(Arguments { command, connection }: Arguments) -> anyhow::Result<Exit> {
    match command {
        Command::Check(arguments) => check(arguments, &connection).await,
        Command::Show(arguments) => show(arguments, &connection).await,
        Command::Reload => reload(&connection).await,
    }
}

async fn reload(connection: &Connection) -> anyhow::Result<Exit> {
    let report = connection.client()?.reload().await?;
    let exit = explain(&report.changes, "now", false)?;
    for warning in &report.warnings {
        eprintln!("warning: {} {}", printable(&warning.message), printable(&warning.advice));
    }
    Ok(exit)
}

async fn show(show: Show, connection: &Connection) -> anyhow::Result<Exit> {
    let Settings(settings) = match show.running {
        true => Settings(connection.client()?.process().await?.settings),
        false => show.source.layers(Vec::new()).load()?.1,
    };
    for setting in settings {
        let mut line = format!("{} = {}", setting.key, setting.value);
        if show.origin {
            line = format!("{line:<52} # {}", setting.origin);
        }
        terminal::print(&format!("{}\n", printable(&line)))?;
    }
    Ok(Exit::Success)
}

async fn check(check: Check, connection: &Connection) -> anyhow::Result<Exit> {
    let sources = check.source.layers(Vec::new());
    let (config, settings) = sources.load()?;
    // A running node has a store, although this machine may not see it.
    if !check.running {
        config.check_first_start()?;
    }
    if let Some(published) = config.published_secrets() {
        eprintln!("warning: {published}: replace each with the output of `openssl rand -hex 32`");
    }
    for warning in config.warnings() {
        eprintln!("warning: {warning}");
    }
    config.check_certificates()?;
    let connectors = super::connector::compile(&config)?;
    super::annotation::check(&config)?;
    if let Some(path) = check.against {
        let (mut earlier, earlier_settings) =
            ConfigSources { path: Some(path), ..sources }.load()?;
        let mut changes = earlier_settings.changes_to(&settings);
        changes.extend(earlier.reload_connectors(&config));
        changes.extend(earlier.reload_annotation(&config));
        changes.extend(earlier.reload_access(&config));
        changes.extend(earlier.change_of_workspaces(&config));
        return explain(&changes, "at a reload", check.json);
    }
    if check.running {
        let in_force = Settings(connection.client()?.process().await?.settings);
        return explain(&in_force.changes_to(&settings), "at a reload", check.json);
    }
    if check.json {
        terminal::print_json(&config)?;
        return Ok(Exit::Success);
    }
    terminal::print(&toml::to_string_pretty(&config)?)?;
    for workspace in &config.workspaces {
        terminal::print(&format!(
            "# workspace {}: {}, {}, {}\n",
            workspace.name,
            counted(workspace.write_keys.len() as u64, "write key"),
            counted(workspace.tokens.len() as u64, "token"),
            counted(workspace.namespaces.len() as u64, "custom namespace")
        ))?;
        terminal::print(&rules(workspace)?)?;
        for one in connectors.iter().filter(|one| one.workspace == workspace.name) {
            terminal::print(&format!("#   connector {}: {}\n", one.config.name, one.url()))?;
        }
    }
    terminal::print("# the configuration is valid\n")?;
    Ok(Exit::Success)
}

/// Prints changes, each with the step with which it takes effect.
fn explain(changes: &[SettingChange], reload: &str, json: bool) -> anyhow::Result<Exit> {
    let row = |change: &SettingChange| {
        let effect = match change.takes_effect {
            TakesEffect::Reload => reload,
            TakesEffect::Restart => "at a restart",
            TakesEffect::Never => "never: the data directory has fixed it",
        };
        [&change.key, &change.from, &change.to, effect].map(printable)
    };
    match changes {
        _ if json => terminal::print_json(&changes)?,
        [] => terminal::print("no setting differs\n")?,
        _ => {
            terminal::print(&table(["key", "from", "to", "takes effect"], changes.iter().map(row)))?
        }
    }
    Ok(Exit::Success)
}

/// The differences of a workspace's identity rules from the standard rules.
fn rules(workspace: &WorkspaceConfig) -> anyhow::Result<String> {
    let Some(file) = &workspace.identity_rules else {
        return Ok(String::new());
    };
    let namespaces = workspace.all_namespaces()?;
    let rules = workspace.rules(&namespaces)?;
    let changes = standard_rules(&namespaces).changes_to(&rules);
    let mut text = format!(
        "#   identity rules from {}: {} from the standard rules\n",
        file.path().display(),
        counted(changes.len() as u64, "difference")
    );
    for change in &changes {
        let _ = writeln!(text, "#     {}", terminal::printable(&change.to_string()));
    }
    Ok(text)
}
