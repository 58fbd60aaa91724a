//! The tests of the resolver, its rows and its standard rules.

#![allow(clippy::unwrap_used, reason = "a test fails by panicking")]

mod omnichannel;
mod rows;
mod sample;
mod standard;
