//! Programs that use the Rust client as a user of an earlier release would.
//!
//! - They are compiled and never run. An error here is an error in the program of a user.
//! - Each compiles with the crates of its own release too, and is not edited afterwards.
//! - A match on an answer has a wildcard, because answers gain members and values. A match on a
//!   type that requests have too needs none.

#![allow(dead_code, deprecated)]

mod matches_9af08902;
mod release_9af08902;
mod release_e4eb9d30;
