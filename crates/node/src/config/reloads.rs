//! The state that a node needs to read its configuration again.

use std::collections::BTreeMap;

use super::{Config, ConfigSources, Settings};

type Listener = Box<dyn Fn(&Config) + Send>;

/// The state of reloads. Its lock puts them in order.
pub(crate) struct Reloads {
    /// None if a program has made the configuration itself.
    pub(crate) sources: Option<ConfigSources>,
    pub(crate) in_force: Settings,
    pub(crate) listeners: Vec<Listener>,
}

impl Reloads {
    pub(crate) fn new(config: &Config) -> Self {
        let in_force = Settings::with_origins(config, &BTreeMap::new());
        Self { sources: None, in_force, listeners: Vec::new() }
    }
}
