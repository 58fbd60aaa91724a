//! The tests of the store and its formats.

#![allow(clippy::unwrap_used, reason = "a test fails by panicking")]

mod closing;
mod damage;
mod failures;
mod frozen;
mod frozen_annotations;
mod frozen_annotator;
mod frozen_causes;
mod frozen_decisions;
mod frozen_editions;
mod frozen_layout;
mod frozen_lifecycle;
mod frozen_opt_outs;
mod frozen_safeguards;
mod frozen_segments;
mod frozen_trait_rules;
mod graph;
mod inspect;
mod interactions;
mod keys;
mod log;
mod manifest;
mod memory_only;
mod model;
mod remote;
mod rollup;
mod row_cache;
mod samples;
mod snapshot;
