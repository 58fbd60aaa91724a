//! Tests of the checkers with histories that are known to pass or to fail.

#![allow(clippy::unwrap_used)]

mod brute_force;
mod every_order;
mod generated;
mod number_set;
mod printed;
mod recorded;
mod session_steps;
