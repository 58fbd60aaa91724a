//! The source of a configuration: a file, environment variables and flags.

use std::path::PathBuf;

use acquaint_node::config::{ConfigSources, Override};
use clap::Args;

/// The arguments that select and change a configuration.
#[derive(Debug, Args)]
pub(crate) struct ConfigSource {
    /// Configuration file; without one, the defaults apply
    #[arg(long, env = "ACQUAINT_CONFIG", value_name = "FILE")]
    pub(crate) config: Option<PathBuf>,
    /// Set one key, for example ingest.wait_ms_max=2000; repeatable
    #[arg(long = "set", value_name = "KEY=VALUE")]
    pub(crate) overrides: Vec<Override>,
}

impl ConfigSource {
    /// The layers: file, environment, `--set` and `more`, the last one winning.
    pub(crate) fn layers(&self, more: Vec<Override>) -> ConfigSources {
        let flags: Vec<Override> = self.overrides.iter().cloned().chain(more).collect();
        // The variables of Acquaint are UTF-8.
        let variables = std::env::vars_os().filter_map(|(name, value)| {
            Some((name.into_string().ok()?, value.into_string().ok()?))
        });
        ConfigSources { path: self.config.clone(), variables: variables.collect(), flags }
    }
}
