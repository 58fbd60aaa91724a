//! The background work that needs the whole node.

pub(crate) mod automatic_merges;
pub(crate) mod comparison;
pub(crate) mod disk_watcher;
pub(crate) mod issuer_keys;
pub(crate) mod membership;
pub(crate) mod startup;
pub(crate) mod story_rules;
pub(crate) mod verifier;
