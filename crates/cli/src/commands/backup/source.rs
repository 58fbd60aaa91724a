//! The backup that a command reads: named by flags, by a configuration, or by a running node.

use std::path::PathBuf;
use std::sync::Mutex;
use std::time::{Duration, Instant};

use acquaint_backup::{Archive, Backoff, BackupKey, OUTAGE_MAX, Target};
use acquaint_node::Config;
use anyhow::Context;
use clap::Args;

use super::PROGRESS_INTERVAL;
use crate::config_source::ConfigSource;
use crate::connect::Connection;
use crate::exit::InvalidArguments;
use crate::terminal::printable;

const UNNAMED: &str = "name the backup with --from and --key-file, or with --config";

/// The arguments that name a target.
#[derive(Debug, Args)]
pub(crate) struct Place {
    /// The backup: `file:///directory` or `s3://bucket/prefix`; backup.url by default
    #[arg(long, value_name = "URL")]
    pub(crate) from: Option<String>,
    /// File with its key; backup.key_file by default
    #[arg(long, value_name = "FILE")]
    pub(crate) key_file: Option<PathBuf>,
    /// Time for which a request is repeated while S3 is unreachable or overloaded
    #[arg(long, value_name = "SECONDS", default_value_t = OUTAGE_MAX.as_secs())]
    retry_for: u64,
    #[command(flatten)]
    pub(crate) settings: ConfigSource,
}

/// The arguments that select a backup.
#[derive(Debug, Args)]
pub(super) struct Source {
    #[command(flatten)]
    pub(super) place: Place,
    /// Id of a cluster, or its first digits, if the URL has backups of several
    #[arg(long, value_name = "ID")]
    cluster: Option<String>,
}

impl Place {
    /// The target of the flags, or else of these settings.
    pub(crate) fn target(&self, url: String, key_file: String) -> anyhow::Result<Target> {
        let url = self.from.clone().unwrap_or(url);
        let key_file = self.key_file.clone().unwrap_or(key_file.into());
        if url.is_empty() || key_file.as_os_str().is_empty() {
            return Err(InvalidArguments(UNNAMED.to_owned()).into());
        }
        let target =
            Target::new(url.parse().map_err(InvalidArguments)?, BackupKey::read(&key_file)?)?;
        let target = target.with_foreign_erasures(acquaint_migrate::old_erasures);
        Ok(target.with_backoff(self.backoff()))
    }

    /// Several requests wait at the same time, so only some of their errors are printed.
    fn backoff(&self) -> Backoff {
        let printed = Mutex::new(None::<Instant>);
        Backoff::new(Duration::from_secs(self.retry_for), move |error, left| {
            let Ok(mut printed) = printed.lock() else { return };
            if printed.is_none_or(|time| time.elapsed() >= PROGRESS_INTERVAL) {
                *printed = Some(Instant::now());
                let (error, left) = (printable(&error.to_string()), left.as_secs_f64().ceil());
                eprintln!("{error}; retrying for up to {left} s");
            }
        })
    }
}

impl Source {
    /// The selected backups. The node is asked for its settings if nothing else names a URL.
    pub(super) async fn archives(
        &self,
        config: Config,
        node: Option<&Connection>,
    ) -> anyhow::Result<Vec<Archive>> {
        let (mut url, mut key_file) = (config.backup.url, config.backup.key_file);
        if let Some(node) = node.filter(|_| self.place.from.is_none() && url.is_empty()) {
            let status = node.client()?.backup().await;
            let status = status.with_context(|| format!("{UNNAMED}; cannot ask a node for it"))?;
            (url, key_file) = (status.url, status.key_file);
        }
        let target = self.place.target(url, key_file)?;
        Ok(Archive::find(&target, self.cluster.as_deref().unwrap_or_default()).await?)
    }
}
