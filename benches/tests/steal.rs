//! The steal time of a turn.

use acquaint_benches::harness::steal::Ticks;

#[test]
fn steal_is_a_share_of_the_time_between_two_readings() {
    let earlier = "cpu  100 0 50 800 10 0 5 35 70 0\ncpu0 1 1 1 1 1 1 1 1 1 1\n";
    let steal = |later| Ticks::parse(later)?.steal_since(Ticks::parse(earlier)?);
    assert_eq!(steal("cpu  200 0 80 820 10 0 5 85 170 0"), Some(0.25));
    assert_eq!(steal(earlier), None);
    assert_eq!(steal("cpu  200 0 80 820"), None);
}
