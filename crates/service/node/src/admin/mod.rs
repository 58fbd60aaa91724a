//! The use cases of operators: cluster, facts, identity rules and repairs.

pub(crate) mod admission;
mod cluster;
mod erased;
pub(crate) mod facts;
pub(crate) mod kept_opt_outs;
mod keys;
pub(crate) mod layout;
pub(crate) mod merge_runs;
mod privacy;
mod rebuild;
mod reload;
mod revoke;
mod revoke_statements;
mod rules;
mod safeguards;
mod secrets;
mod workspaces;
