//! Answers from the stored partition: lookups, explanations, subgraphs, merges, changes of
//! profiles.

pub(crate) mod claims;
pub(crate) mod explain;
pub(crate) mod extent;
pub(crate) mod lookup;
pub(crate) mod merges;
pub(crate) mod origin;
pub(crate) mod profile_changes;
mod refused_assets;
pub(crate) mod subgraph;
