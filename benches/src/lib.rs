//! Benchmarks, each beside its floor and its peers.
//!
//! ```text
//! filters ─► benchmarks, in Rust or as scripts ─► rows ─► terminal, JSON, history, report
//! ```
//!
//! - A number alone says little: a row also has the floor, which is the best possible result of
//!   this machine for the same work, or a peer.
//! - Results are medians of several rounds, with their spread.
//! - Node, floor and peers have the same driver and client, from `acquaint-bench`.
//! - Client, floors and engines have the allocator of the node.
//! - The code is a library that the program `bench` and one test program share, so that it is
//!   compiled once. It has no unit tests.

#![allow(missing_docs, reason = "items are public only for the test program")]

pub mod benchmarks;
mod command;
pub mod harness;
pub mod peers;
pub mod results;
mod run;
pub mod servers;

// Linking jemalloc replaces `malloc`, also for RocksDB.
#[cfg(feature = "jemalloc")]
use tikv_jemallocator as _;

pub use command::main;
