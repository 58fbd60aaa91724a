//! Reads the configuration again while the node runs.
//!
//! - An invalid file changes nothing.
//! - A key that needs a restart keeps its value, and every reload reports it.
//! - Edited keys, privacy policies and quotas are state of the cluster, so they need a majority.

use std::error::Error as StdError;
use std::sync::Arc;

use acquaint_annotation::Annotations;
use acquaint_api::ErrorCode;
use acquaint_api::cluster::{ProcessBody, ReloadBody, SettingChange, TakesEffect};
use acquaint_config::{Config, ConfigSources, Settings};
use acquaint_error::Error;
use acquaint_replica::version;
use acquaint_telemetry::log;

use crate::startup::follow_file::follow_file;
use crate::{Connector, Node};

impl Node {
    /// Names the sources of the configuration, with the settings that they gave at the start.
    pub fn set_config_sources(&self, sources: ConfigSources, settings: Settings) {
        let mut reloads = self.reloads.lock();
        reloads.sources = Some(sources);
        reloads.in_force = settings;
    }

    /// Calls `listener` with the configuration in force after each reload.
    pub fn on_reload(&self, listener: impl Fn(&Config) + Send + 'static) {
        self.reloads.lock().listeners.push(Box::new(listener));
    }

    /// Reads the configuration again, and applies the changes that need no restart.
    pub async fn reload(&self) -> Result<ReloadBody, Error> {
        let report = self.read_and_apply().await;
        self.reload_failed.set(report.is_err().into());
        let report = report.map_err(|error| {
            let message = format!("cannot reload the configuration: {error}");
            Error::refused(ErrorCode::InvalidRequest, message)
        })?;
        let changes = &report.changes;
        for SettingChange { key, from, to, takes_effect } in changes {
            match takes_effect {
                TakesEffect::Reload => tracing::info!(key, %from, %to, "changed a setting"),
                TakesEffect::Restart => {
                    tracing::warn!(key, %from, %to, "a setting needs a restart")
                }
                TakesEffect::Never => tracing::warn!(key, %from, %to, "a setting cannot change"),
            }
        }
        tracing::info!(differences = changes.len(), "reloaded the configuration");
        Ok(report)
    }

    async fn read_and_apply(&self) -> Result<ReloadBody, Box<dyn StdError + Send + Sync>> {
        let is_following = self.is_following.lock().await;
        let Some(sources) = self.reloads.lock().sources.clone() else {
            return Ok(ReloadBody { changes: Vec::new(), warnings: Vec::new() });
        };
        let (read, settings) = sources.load()?;
        let mut connectors = Connector::all(&read)?;
        Annotations::check(&read)?;
        // A node that is still starting applies the latest file when it has reached its cluster.
        if *is_following {
            follow_file(self, &read).await?;
        }
        log::set_level(&read.log.level)?;

        let mut reloads = self.reloads.lock();
        let earlier = self.local.config();
        let mut changes = reloads.in_force.changes_to(&settings);
        let mut config = Config::clone(&earlier);
        changes.extend(config.reload_connectors(&read));
        changes.extend(config.reload_annotation(&read));
        changes.extend(config.reload_access(&read));
        changes.extend(config.change_of_workspaces(&read));
        self.annotations.configure(&config)?;
        // A new workspace needs a restart.
        connectors.retain(|one| config.workspaces.iter().any(|known| known.name == one.workspace));
        self.connectors.replace(connectors);
        config.reload_from(&read);
        reloads.in_force.reload_from(&settings);
        // New limiters have full buckets, so they are replaced only for a reason.
        if config.ingest != earlier.ingest {
            self.ingest.set_rates(&config.ingest);
        }
        reloads.listeners.iter().for_each(|listener| listener(&config));
        self.local.set_config(config);
        reloads.latest = Arc::new(read);
        drop(reloads);
        Ok(ReloadBody { changes, warnings: self.warn_of_secrets() })
    }

    /// The version, the settings in force and the latest problems of this node.
    pub fn process(&self) -> ProcessBody {
        ProcessBody {
            version: version::PROGRAM.to_owned(),
            commit: version::COMMIT.to_owned(),
            platform: format!("{} {}", std::env::consts::OS, std::env::consts::ARCH),
            settings: self.reloads.lock().in_force.0.clone(),
            recent_problems: log::recent_problems(),
        }
    }
}
