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

#[test]
fn a_count_is_the_sum_of_all_nodes_and_labels() {
    let name = "acquaint_store_written_bytes_total";
    let counts = |bytes: u32| {
        Counts::parse(&format!("{name} {bytes}\n{name}{{a=\"b c\"}} {bytes}\n{name}_too {bytes}\n"))
    };
    assert_eq!(counts(30).each_since(counts(10), 4), [("written bytes", 10.0)]);
}
