//! The state that a node needs to read its configuration again.

use std::collections::BTreeMap;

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
    /// The functions that each reload calls.
    pub listeners: Vec<Listener>,
}

impl Reloads {
    /// The state before the first reload.
    pub fn new(config: &Config) -> Self {
        let in_force = Settings::with_origins(config, &BTreeMap::new());
        Self { sources: None, in_force, listeners: Vec::new() }
    }
}
