//! The commands on the experience of customers. `acquaint experience` itself has the comments of
//! detractors, the settings and the forecast.

pub(super) mod computed;
pub(super) mod measure;
pub(super) mod segment;
pub(super) mod text;

use std::io::Read;
use std::path::{Path, PathBuf};

use acquaint_api::experience::{ExperienceSettings, ForecastRequest};
use acquaint_api::limits::DEFINITIONS_BYTES_MAX;
use anyhow::{Context, bail};
use clap::{Args, Subcommand};
use serde::de::DeserializeOwned;

use crate::connect::Target;
use crate::exit::{Exit, InvalidArguments};
use crate::input::Input;

/// The arguments of `experience`.
#[derive(Debug, Args)]
pub(crate) struct Arguments {
    #[command(subcommand)]
    command: Command,
}

#[derive(Debug, Subcommand)]
enum Command {
    /// List the recent comments of dissatisfied customers
    Comments(measure::Population),
    /// Print the stages, touchpoints, points and thresholds, as `set` reads them
    Show(Target),
    /// Replace these settings on every node
    Set {
        /// JSON or TOML file, or - for standard input; what it lacks has its default
        file: PathBuf,
        #[command(flatten)]
        target: Target,
    },
    /// Fit the forecast of orders and lifetime values to the stored orders
    Fit {
        /// Last day; by default that of the last order
        #[arg(long, value_name = "DAY")]
        until: Option<String>,
        /// Last days, on which a fit to the earlier ones is tested; by default half of all
        #[arg(long, value_name = "NUMBER")]
        holdout_days: Option<u32>,
        #[command(flatten)]
        target: Target,
    },
}

pub(crate) async fn run(arguments: Arguments) -> anyhow::Result<Exit> {
    match arguments.command {
        Command::Comments(population) => measure::comments(population).await,
        Command::Show(Target { output, connection }) => {
            let body = connection.client()?.experience().await?;
            output.print(&body, |body| {
                eprint!("{}", body.forecast.as_ref().map(text::forecast).unwrap_or_default());
                format!("{:#}\n", body.settings)
            })
        }
        Command::Set { file, target } => {
            let settings = ExperienceSettings(document(&file)?);
            let body = target.connection.client()?.set_experience(&settings).await?;
            target.output.print(&body, |_| "the settings are in force\n".to_owned())
        }
        Command::Fit { until, holdout_days, target } => {
            let request = ForecastRequest { until, holdout_days };
            let fitted = target.connection.client()?.fit_forecast(&request).await?;
            target.output.print(&fitted, text::forecast)
        }
    }
}

/// Reads a JSON object, or else TOML.
fn document<T: DeserializeOwned>(path: &Path) -> anyhow::Result<T> {
    let (mut text, name) = (String::new(), path.display());
    let limit = DEFINITIONS_BYTES_MAX as u64 + 1;
    let read =
        Input::open(path).and_then(|input| input.reader.take(limit).read_to_string(&mut text));
    if read.with_context(|| format!("cannot read {name}"))? > DEFINITIONS_BYTES_MAX {
        bail!(InvalidArguments(format!("{name} exceeds limit {DEFINITIONS_BYTES_MAX} bytes")));
    }
    let text = text.trim_start_matches('\u{feff}');
    let parsed = match text.trim_start().chars().next() {
        // A failed command before a pipe must not reset the settings.
        None => Err("it is empty".to_owned()),
        Some('{') => serde_json::from_str(text).map_err(|error| error.to_string()),
        Some(_) => toml::from_str(text).map_err(|error| error.to_string()),
    };
    Ok(parsed.map_err(|reason| InvalidArguments(format!("cannot read {name}: {reason}")))?)
}
