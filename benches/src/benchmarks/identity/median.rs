//! The median time of a change to a graph in memory.

use std::hint::black_box;
use std::time::Instant;

use acquaint_identity::Memory;

const CALLS: usize = 100;

/// Each call changes a copy of the graph. Copying and dropping it are outside the timing.
pub(super) fn median_us(graph: &Memory, change: impl Fn(&mut Memory)) -> f64 {
    let mut times = Vec::new();
    for _ in 0..CALLS {
        let mut copy = graph.clone();
        let begun = Instant::now();
        change(black_box(&mut copy));
        times.push(begun.elapsed());
    }
    times.sort_unstable();
    times[CALLS / 2].as_secs_f64() * 1e6
}
