//! The floors of the machine.

#![allow(clippy::unwrap_used)]

use acquaint_benches::benchmarks::floors::rate;

#[test]
fn concurrent_calls_overlap() {
    assert_eq!([1, 64].map(|threads| rate(1e6, threads).latency.unwrap().p50_us), [1.0, 64.0]);
}
