//! The worked examples, the edges of windows, and the laws of measures and conditions.
#![allow(clippy::unwrap_used, reason = "a failed test should panic")]

mod claims;
mod computed;
mod conditions;
mod customers;
mod definitions;
mod fuzz;
mod laws;
mod past_stages;
mod population;
mod records;
mod service_laws;
mod support;
