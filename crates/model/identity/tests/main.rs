//! The tests of the resolver, its rows and its standard rules.

#![allow(clippy::unwrap_used, reason = "a test fails by panicking")]

mod omnichannel;
mod rows;
mod standard;

#[allow(dead_code, reason = "the example that scores the sample reads more of it")]
#[path = "../examples/omnichannel/sample.rs"]
mod sample;
