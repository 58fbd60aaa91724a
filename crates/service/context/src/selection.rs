//! The preferences that a read asks for, with the defaults of the topics that have none.

use std::collections::{BTreeMap, BTreeSet};

use acquaint_api::profiles::PreferenceBody;
use acquaint_profile::rollup::folded_name;
use serde_json::Value;

use crate::preferences::effective;

/// The topics and the situation of a read.
pub struct Selection<'a> {
    topics: Option<BTreeSet<String>>,
    scopes: Option<Vec<&'a str>>,
    defaults: BTreeMap<String, Value>,
}

impl<'a> Selection<'a> {
    /// Reads topics and scopes, which are separated by commas.
    pub fn new(
        topics: Option<&str>,
        scopes: Option<&'a str>,
        defaults: BTreeMap<String, Value>,
    ) -> Self {
        // One topic can have a comma in its name.
        let topics = topics.map(|all| all.split(',').chain([all]).map(folded_name));
        let scopes = scopes.map(|all| all.split(',').map(str::trim));
        Self {
            topics: topics.map(|topics| topics.map(String::from).collect()),
            scopes: scopes.map(|scopes| scopes.filter(|scope| !scope.is_empty()).collect()),
            defaults,
        }
    }

    /// Whether it leaves all preferences as they are, and has no defaults.
    pub fn is_plain(&self) -> bool {
        self.topics.is_none() && self.scopes.is_none() && self.defaults.is_empty()
    }

    /// Keeps the selected preferences, and returns the defaults of the other selected topics.
    pub fn apply(&self, preferences: &mut Vec<PreferenceBody>) -> BTreeMap<String, Value> {
        let is_wanted =
            |topic: &str| self.topics.as_ref().is_none_or(|all| all.contains(&*folded_name(topic)));
        preferences.retain(|preference| is_wanted(&preference.topic));
        if let Some(scopes) = &self.scopes {
            *preferences = effective(preferences, scopes);
        }
        let stated: BTreeSet<_> = preferences.iter().map(|one| folded_name(&one.topic)).collect();
        let mut defaults = self.defaults.clone();
        defaults.retain(|topic, _| is_wanted(topic) && !stated.contains(&folded_name(topic)));
        defaults
    }
}
