//! The tests of the store and its formats.

#![allow(clippy::unwrap_used, reason = "a test fails by panicking")]

mod anchor;
mod closing;
mod commands;
mod damage;
mod failures;
mod frozen;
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
