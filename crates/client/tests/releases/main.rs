//! Programs that use the Rust client as a user of an earlier release would.
//!
//! - They are compiled and never run. An error here is an error in the program of a user.
//! - Each compiles with the crates of its own release too, and is not edited afterwards.
//! - A released type that can be built as a literal or matched in full gains no field or variant.
//!   This holds for requests and for answers. Wrap it in a new `non_exhaustive` type instead.

#![allow(dead_code, deprecated)]

mod matches_9af08902;
mod release_50c32ef0;
mod release_9af08902;
mod release_e4eb9d30;
