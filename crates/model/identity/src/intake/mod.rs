//! The inputs of the graph: evidence as exact counts, operator facts, and revoked sources.

mod authority;
mod bonds;
mod day_changes;
pub(crate) mod evidence_counts;
pub(crate) mod facts;
pub(crate) mod logins;
mod references;
pub(crate) mod safeguards;
pub(crate) mod sessions;
pub(crate) mod sources;
