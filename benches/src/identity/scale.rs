//! Identity resolution at scale: throughput in memory and over RocksDB.
//!
//! - *Memory*: messages of the omnichannel stream (or a generated one) on one thread, replicated up
//!   to the requested number of identifiers. The floor is to look up the same rows and to insert
//!   each into a hash map.
//! - *Group*: the resolver over RocksDB, with one batch per command, without log and network. This
//!   is the capacity of one identity group. The floor is writing the same rows.
//!
//! `BENCH_IDENTIFIERS` is the largest number of identifiers in memory, `BENCH_STORED` in the store.

use super::{Stream, group, memory};
use crate::setting;

/// The smallest measured number of identifiers.
const IDENTIFIERS_MIN: usize = 100_000;

pub(crate) fn run() {
    let stream = Stream::load();
    let rules = Stream::rules();
    let largest = setting("BENCH_IDENTIFIERS", IDENTIFIERS_MIN);
    memory::bench(&stream, IDENTIFIERS_MIN.min(largest), largest, &rules);
    group::bench(&stream, setting("BENCH_STORED", IDENTIFIERS_MIN), &rules);
}
