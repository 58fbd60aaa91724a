//! The list at the end of `make test`: `tests/failures.py` writes it from the report of nextest.

#![allow(clippy::unwrap_used)]

use std::process::Command;

use acquaint_testing::{repository, skip};

const REPORT: &str = r#"<testsuites><testsuite name="store">
<testcase name="passes" time="9.2" classname="store"/>
<testcase name="panics" time="0.1" classname="store"><failure type="test failure">panicked at a.rs:2:
1 &lt; 0
stack backtrace:
   0: main</failure></testcase>
<testcase name="hangs" time="300" classname="store"><failure type="test timeout"/></testcase>
</testsuite></testsuites>"#;

const LIST: &str = "\
SLOWEST  300 s store hangs (exceeds limit 60 s)
SLOWEST    9 s store passes
SLOWEST    0 s store panics
TIMES of all 3 tests: times.tsv
FAILED store panics
    panicked at a.rs:2:
    1 < 0
FAILED store hangs
    test timeout
";

const TIMES: &str = "300.00\tstore\thangs\n9.20\tstore\tpasses\n0.10\tstore\tpanics\n";

#[test]
fn slow_and_failed_tests_are_listed_and_all_times_are_kept() {
    let folder = tempfile::tempdir().unwrap();
    std::fs::write(folder.path().join("junit.xml"), REPORT).unwrap();
    let mut script = Command::new("python3");
    script.arg(repository().join("tests/failures.py")).args(["junit.xml", "times.tsv", "60"]);
    let output = match script.current_dir(&folder).output() {
        Ok(output) => output,
        Err(error) => return skip("failure-list", &format!("cannot run python3: {error}")),
    };
    assert_eq!(String::from_utf8_lossy(&output.stdout), LIST, "{output:?}");
    assert_eq!(std::fs::read_to_string(folder.path().join("times.tsv")).unwrap(), TIMES);
}
