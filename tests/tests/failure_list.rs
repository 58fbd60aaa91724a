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
SLOWEST  300 s store hangs
SLOWEST    9 s store passes
SLOWEST    0 s store panics
FAILED store panics
    panicked at a.rs:2:
    1 < 0
FAILED store hangs
    test timeout
";

#[test]
fn each_failed_test_is_listed_with_its_cause() {
    let report = tempfile::NamedTempFile::new().unwrap();
    std::fs::write(&report, REPORT).unwrap();
    let script = repository().join("tests/failures.py");
    let output = match Command::new("python3").arg(script).arg(report.path()).output() {
        Ok(output) => output,
        Err(error) => return skip("failure-list", &format!("cannot run python3: {error}")),
    };
    assert_eq!(String::from_utf8_lossy(&output.stdout), LIST, "{output:?}");
}
