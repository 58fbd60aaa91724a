//! Tests of the use cases, with a real node in a temporary directory.

#![allow(clippy::unwrap_used)]

mod acknowledgement;
mod admission;
mod attribution;
mod audit;
mod bounds;
mod budgets;
mod changes;
mod cluster;
mod convergence;
mod conversation;
mod doctor;
mod epochs;
mod every_node;
mod fairness;
mod follower;
mod gather;
mod kept;
mod kept_apart;
mod keys;
mod large_requests;
pub(crate) mod matching;
mod members;
mod positions;
mod prepared;
mod purposes;
mod quotas;
mod reads;
mod rebuild;
mod refusals;
mod rendering;
mod replacing;
mod restore;
mod revoke;
pub(crate) mod rollups;
mod rules;
mod search;
mod slots;
mod sources;
mod steps;
mod strands;
mod support;
mod trust;
mod two_versions;
mod webhooks;
mod workspaces;
