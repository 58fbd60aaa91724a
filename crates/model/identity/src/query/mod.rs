//! Answers from the stored partition: lookups, explanations, subgraphs and changes of profiles.

pub(crate) mod claims;
pub(crate) mod explain;
pub(crate) mod extent;
pub(crate) mod lookup;
pub(crate) mod profile_changes;
mod refused_assets;
pub(crate) mod subgraph;
