//! `acquaint convert`: the data directories of a stopped cluster get the format of this program.

use std::path::PathBuf;

use acquaint_migrate::Converted;
use acquaint_node::Config;
use acquaint_node::config::LogFormat;
use acquaint_telemetry::log;
use clap::Args;

use super::backup::restore::ledger_report;
use crate::config_source::ConfigSource;
use crate::exit::{Exit, InvalidArguments, StartError};
use crate::terminal::{self, printable, program};

/// The arguments of a conversion.
#[derive(Debug, Args)]
pub(crate) struct Arguments {
    /// Data directories of the stopped nodes, copied or mounted
    #[arg(value_name = "DIR", required = true)]
    directories: Vec<PathBuf>,
    /// Without a majority, make one node of a new cluster; acknowledged writes may be lost
    #[arg(long)]
    accept_data_loss: bool,
    #[command(flatten)]
    source: ConfigSource,
}

pub(crate) async fn run(arguments: Arguments) -> anyhow::Result<Exit> {
    let Arguments { directories, accept_data_loss, source } = arguments;
    // The result depends on its keys and connectors, and a conversion cannot be repeated.
    if source.config.is_none() {
        let message = "name the configuration of one of the nodes with --config";
        return Err(InvalidArguments(message.to_owned()).into());
    }
    let (config, _) = source.layers(Vec::new()).load()?;
    log_progress(&config)?;
    match acquaint_migrate::convert(directories, config, accept_data_loss).await? {
        Some(converted) => terminal::print(&summary(&converted))?,
        None => terminal::print("the directories are converted: start their nodes\n")?,
    }
    Ok(Exit::Success)
}

/// Starts a log on standard error that has the progress of a conversion, and all warnings.
pub(super) fn log_progress(config: &Config) -> anyhow::Result<()> {
    Ok(log::start("warn,acquaint_migrate=info", config.log.format == LogFormat::Json)?)
}

/// Converts the data of a single node before it is opened, if an earlier release has written it.
pub(super) async fn at_start(config: &Config) -> anyhow::Result<()> {
    let converted = acquaint_migrate::convert_at_start(config).await;
    if let Some(converted) = converted.map_err(|error| StartError(error.to_string()))? {
        terminal::print(&format!("{}\n", converted.report))?;
    }
    Ok(())
}

fn summary(Converted { cluster, nodes, left_out, recovered, report }: &Converted) -> String {
    let program = program();
    let mut text = format!("{report}\n");
    for (node, directory) in nodes {
        text += &format!("converted {}: node {node} of cluster {cluster}\n", directory.display());
    }
    let Some(reapplied) = recovered else {
        for (node, address) in left_out {
            text += &format!(
                "! node {node} ({}) is not converted: delete its data, and replace it as a lost node\n",
                printable(address)
            );
        }
        return text + "next: put each directory in its place, and start all nodes\n";
    };
    text += "! this is a new cluster: writes that only the missing nodes had are lost\n";
    text += &ledger_report(reapplied);
    for (node, address) in left_out {
        text += &format!("! delete the data of the old node {node} ({})\n", printable(address));
    }
    text + &format!(
        "next: start it, join empty nodes, and run `{program} backup create` if it has a backup\n"
    )
}
