//! The settings in the report.

use acquaint_benches::set::full::ANSWERS_BYTES_MAX;

#[test]
fn the_reported_cache_of_responses_is_the_default() {
    assert_eq!(ANSWERS_BYTES_MAX, acquaint_config::Config::default().answers_bytes_max);
}
