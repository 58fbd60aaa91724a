//! The floors of the machine.

use acquaint_benches::set::store::rate;

#[test]
fn concurrent_calls_overlap() {
    assert_eq!([1, 64].map(|threads| rate(1e6, threads).latency.p50_us), [1.0, 64.0]);
}
