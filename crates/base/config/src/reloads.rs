//! The state that a node needs to read its configuration again.

use std::collections::BTreeMap;
use std::sync::Arc;

use crate::config::Config;
use crate::load::ConfigSources;
use crate::settings::Settings;

type Listener = Box<dyn Fn(&Config) + Send>;

/// The state of reloads. Its lock puts them in order.
pub struct Reloads {
    /// None if a program has made the configuration itself.
    pub sources: Option<ConfigSources>,
    /// The settings in force.
    pub in_force: Settings,
    /// The configuration that was read last, also with the values that are not in force.
    pub latest: Arc<Config>,
    /// The functions that each reload calls.
    pub listeners: Vec<Listener>,
}

impl Reloads {
    /// The state before the first reload.
    pub fn new(config: &Config) -> Self {
        let in_force = Settings::with_origins(config, &BTreeMap::new());
        Self { sources: None, in_force, latest: Arc::new(config.clone()), listeners: Vec::new() }
    }
}
