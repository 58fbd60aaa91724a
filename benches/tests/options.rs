//! The settings in the report.

use acquaint_benches::harness::options::{ANSWERS_BYTES_MAX, DERIVED_MEMORY_BYTES};

#[test]
fn the_reported_cache_of_responses_is_the_default() {
    assert_eq!(ANSWERS_BYTES_MAX, acquaint_config::Config::default().answers_bytes_max);
}

#[test]
fn the_peer_gets_the_default_memory_of_search_and_measures() {
    let config = acquaint_config::Config::default();
    let bytes = config.search.memory_bytes_max + config.experience.memory_bytes_max;
    assert_eq!(DERIVED_MEMORY_BYTES, bytes);
}
