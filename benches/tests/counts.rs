//! The counts of a node's work.

use acquaint_benches::servers::counts::Counts;

#[test]
fn a_count_is_the_growth_of_its_metric_and_absent_without_it() {
    let counts = |records: u32| {
        Counts::parse(&format!(
            "# TYPE acquaint_store_written_records_total counter\n\
             acquaint_store_written_records_total {records}\n"
        ))
    };
    assert_eq!(counts(750).each_since(counts(100), 100), [("written records", 6.5)]);
}
