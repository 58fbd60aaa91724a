//! The backup that a command reads: named by flags, by a configuration, or by a running node.

use std::path::PathBuf;

use acquaint_backup::{Archive, BackupKey, Target};
use acquaint_node::Config;
use anyhow::Context;
use clap::Args;

use crate::config_source::ConfigSource;
use crate::connect::Connection;
use crate::exit::InvalidArguments;

const UNNAMED: &str = "name the backup with --from and --key-file, or with --config";

/// The arguments that select a backup.
#[derive(Debug, Args)]
pub(super) struct Source {
    /// The backup: `file:///directory` or `s3://bucket/prefix`; backup.url by default
    #[arg(long, value_name = "URL")]
    from: Option<String>,
    /// File with its key; backup.key_file by default
    #[arg(long, value_name = "FILE")]
    key_file: Option<PathBuf>,
    /// Id of a cluster, or its first digits, if the URL has backups of several
    #[arg(long, value_name = "ID")]
    cluster: Option<String>,
    #[command(flatten)]
    pub(super) settings: ConfigSource,
}

impl Source {
    /// The selected backups. The node is asked for its settings if nothing else names a URL.
    pub(super) async fn archives(
        &self,
        config: Config,
        node: Option<&Connection>,
    ) -> anyhow::Result<Vec<Archive>> {
        let mut url = self.from.clone().unwrap_or(config.backup.url);
        let mut key_file = config.backup.key_file;
        if let Some(node) = node.filter(|_| url.is_empty()) {
            let status = node.client()?.backup().await;
            let status = status.with_context(|| format!("{UNNAMED}; cannot ask a node for it"))?;
            (url, key_file) = (status.url, status.key_file);
        }
        let key_file = self.key_file.clone().unwrap_or(key_file.into());
        if url.is_empty() || key_file.as_os_str().is_empty() {
            return Err(InvalidArguments(UNNAMED.to_owned()).into());
        }
        let target =
            Target::new(url.parse().map_err(InvalidArguments)?, BackupKey::read(&key_file)?)?;
        Ok(Archive::find(&target, self.cluster.as_deref().unwrap_or_default()).await?)
    }
}
