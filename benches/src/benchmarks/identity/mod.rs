//! Identity resolution in memory, with a message stream that can be replicated to any size.
//!
//! ```text
//! message ─► evidence of its strand ─► changed? ─► resolver, in commands ─► rows in memory
//! ```
//!
//! - A message takes the same path as in a node: the evidence of a strand is the sum of its
//!   messages' contributions, and only changed evidence reaches the resolver. Network, log and
//!   store are not included.
//! - [`resolve`] returns numbers and prints nothing.

pub mod beside_map;
mod group;
mod median;
mod memory;
mod repair;
mod resolve;
#[allow(
    dead_code,
    clippy::unwrap_used,
    reason = "it belongs to the tests of the resolver, which read more of it"
)]
#[path = "../../../../crates/model/identity/tests/sample.rs"]
mod sample;
mod stream;
mod unmerge;

pub use resolve::{COMMAND_MESSAGES, Resolved, Shares, Strands, finish, resolve, shares};
pub use stream::{Message, Stream, evidence, identifier};

use crate::harness::benchmark::{Bench, Benchmark, Task, names};
use crate::results::row::{Figure, NODE, Row};

pub(super) const BENCHMARK: Benchmark = Benchmark {
    name: "identity",
    heading: "Cost of identity",
    note: "The resolver runs on one thread, without log and network. Its stream is repeated until \
           it has as many identifiers as the run has profiles. Latencies are those of a command \
           of 1,000 messages.",
    parts: || names(["memory", "resolve", "group", "repair", "unmerge"]),
    task: Task::Alone(|bench| Box::pin(measure(bench))),
};

pub const OTHER_PROGRAM: &str =
    "cannot measure the engine of another program: unset ACQUAINT_TEST_BIN";

async fn measure(bench: &Bench<'_>) -> Result<(), String> {
    let options = bench.options;
    // The engine is linked into this process, so the results of another program have no figure.
    if options.has_other_program {
        let missing = vec![Figure::missing(NODE, OTHER_PROGRAM.to_owned())];
        bench.record(Row::of("resolve", "the identity engine", "", missing));
        return Ok(());
    }
    let (stream, rules) = (Stream::load(), Stream::rules());
    // It is the first, because the others leave free memory in this process.
    if bench.wants("memory") {
        memory::rows(&stream, options.profiles, &rules).for_each(|row| bench.record(row));
    }
    if bench.wants("resolve") {
        bench.record(beside_map::row(&stream, options).await?);
    }
    if bench.wants("group") {
        bench.record(group::row(&stream, options.profiles, &rules));
    }
    if bench.wants("repair") {
        repair::rows().for_each(|row| bench.record(row));
    }
    if bench.wants("unmerge") {
        bench.record(unmerge::row());
    }
    Ok(())
}
