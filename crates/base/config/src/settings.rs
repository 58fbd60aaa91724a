//! A configuration as a list of keys, and the keys that can change while a node runs.

use std::collections::BTreeSet;

use acquaint_api::cluster::{SettingBody, SettingChange, TakesEffect};
use toml::{Table, Value};

use crate::config::Config;
use crate::load::Origins;

/// Declares the keys that a reload applies. Code must read such a key at each use, or follow
/// `Node::on_reload`.
macro_rules! reloadable {
    ($($section:ident.$key:ident,)*) => {
        const RELOADABLE: &[&str] = &[$(concat!(stringify!($section), ".", stringify!($key))),*];

        impl Config {
            /// Takes the values that need no restart from another configuration.
            pub fn reload_from(&mut self, other: &Self) {
                $(self.$section.$key.clone_from(&other.$section.$key);)*
            }
        }
    };
}

reloadable! {
    changes.entries_max,
    changes.keep_hours,
    http.mcp_hosts,
    http.requests_in_flight_max,
    ingest.anchor_new_strands_per_minute_max,
    ingest.evidence_age_ms_max,
    ingest.evidence_rows_max,
    ingest.in_flight_bytes_max,
    ingest.key_messages_per_second_max,
    ingest.key_new_strands_per_minute_max,
    ingest.outbox_rows_max,
    ingest.wait_ms_max,
    log.level,
    log.slow_request_ms,
    read.export_s_max,
    read.staleness_ms_max,
}

/// Every key of a configuration with its value and origin, without the workspaces.
#[derive(Clone, Debug)]
pub struct Settings(pub Vec<SettingBody>);

impl Settings {
    pub(crate) fn with_origins(config: &Config, origins: &Origins) -> Self {
        let mut settings = Vec::new();
        let mut add = |key: String, value: Value| {
            let origin = origins.get(&key).map_or("default", String::as_str).to_owned();
            settings.push(SettingBody { key, value: value.to_string(), origin });
        };
        // Every value that was read from TOML can be written as TOML.
        for (name, value) in Table::try_from(config).unwrap_or_default() {
            match value {
                Value::Table(section) => {
                    section.into_iter().for_each(|(key, value)| add(format!("{name}.{key}"), value))
                }
                value => add(name, value),
            }
        }
        Self(settings)
    }

    /// The keys that have other values in `new`.
    pub fn changes_to(&self, new: &Self) -> Vec<SettingChange> {
        let change = |SettingBody { key, value, .. }: &SettingBody| {
            let from = self.get(key).map_or("(none)", |old| &old.value).to_owned();
            let takes_effect = match key.as_str() {
                "anchors_groups" => TakesEffect::Never,
                key if RELOADABLE.contains(&key) => TakesEffect::Reload,
                _ => TakesEffect::Restart,
            };
            SettingChange { key: key.clone(), from, to: value.clone(), takes_effect }
        };
        new.0.iter().map(change).filter(|change| change.from != change.to).collect()
    }

    /// Takes the settings that need no restart from another list.
    pub fn reload_from(&mut self, other: &Self) {
        for setting in self.0.iter_mut().filter(|one| RELOADABLE.contains(&one.key.as_str())) {
            if let Some(new) = other.get(&setting.key) {
                setting.clone_from(new);
            }
        }
    }

    fn get(&self, key: &str) -> Option<&SettingBody> {
        self.0.iter().find(|setting| setting.key == key)
    }
}

impl Config {
    /// Takes the connectors of the workspaces from another configuration, and returns their change.
    pub fn reload_connectors(&mut self, other: &Self) -> Option<SettingChange> {
        let mut has_changed = false;
        for workspace in &mut self.workspaces {
            let new = other.workspaces.iter().find(|new| new.name == workspace.name);
            let connectors = new.map(|new| new.connectors.clone()).unwrap_or_default();
            has_changed |= workspace.connectors != connectors;
            workspace.connectors = connectors;
        }
        has_changed.then(|| hidden_change("workspace.connector", TakesEffect::Reload))
    }

    /// Takes the models of the workspaces from another configuration, and returns their change.
    pub fn reload_annotation(&mut self, other: &Self) -> Option<SettingChange> {
        let mut has_changed = false;
        for workspace in &mut self.workspaces {
            let new = other.workspaces.iter().find(|new| new.name == workspace.name);
            let annotation = new.and_then(|new| new.annotation.clone());
            has_changed |= workspace.annotation != annotation;
            workspace.annotation = annotation;
        }
        has_changed.then(|| hidden_change("workspace.annotation", TakesEffect::Reload))
    }

    /// Takes the keys, privacy policies and quotas of the workspaces from another configuration,
    /// and returns their changes. A workspace that it lacks loses its keys.
    pub fn reload_access(&mut self, other: &Self) -> Vec<SettingChange> {
        let mut changed = BTreeSet::new();
        for workspace in &mut self.workspaces {
            let new = other.workspaces.iter().find(|new| new.name == workspace.name);
            macro_rules! take {
                ($($field:ident as $key:literal),*) => {$(
                    let value = new.map(|new| new.$field.clone()).unwrap_or_default();
                    if workspace.$field != value {
                        changed.insert(concat!("workspace.", $key));
                        workspace.$field = value;
                    }
                )*};
            }
            take!(write_keys as "write_key", tokens as "token");
            take!(identity_secrets as "identity_secrets", privacy as "privacy", quotas as "quotas");
        }
        changed.into_iter().map(|key| hidden_change(key, TakesEffect::Reload)).collect()
    }

    /// The change of the workspaces, if there is one.
    pub fn change_of_workspaces(&self, new: &Self) -> Option<SettingChange> {
        let has_changed = self.workspaces != new.workspaces;
        has_changed.then(|| hidden_change("workspace", TakesEffect::Restart))
    }
}

/// A change without its values, because they have secrets.
fn hidden_change(key: &str, takes_effect: TakesEffect) -> SettingChange {
    let hidden = || "(not shown)".to_owned();
    SettingChange { key: key.to_owned(), from: hidden(), to: hidden(), takes_effect }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn the_documentation_lists_every_reloadable_key() {
        let page = include_str!("../../../../docs/reference/configuration.md");
        let section = page.split("\n### ").find(|section| section.starts_with("Reload"));
        for key in RELOADABLE {
            assert!(section.is_some_and(|text| text.contains(&format!("`{key}`"))), "{key}");
        }
    }
}
