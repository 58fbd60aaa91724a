//! `make demo`, from start to end. The test runs the same command as the make target.
//!
//! - With `DEMO_EXIT=1` it exits with 0 and leaves no process behind.
//! - It looks one customer up by several identifiers and finds one profile.
//! - It prints only what is true afterwards: no address of the stopped node, and a command that
//!   starts this program again.

#![allow(clippy::unwrap_used)]

use std::collections::BTreeSet;
use std::process::{Command, Stdio};

use acquaint_testing::binary;

#[test]
fn the_demo_runs_to_its_end() {
    let dir = tempfile::tempdir().unwrap();
    let output = Command::new(binary())
        .args(["demo", "--port", "0", "--fresh", "--data-dir"])
        .arg(dir.path().join("data"))
        .env("DEMO_EXIT", "1")
        .stdin(Stdio::null())
        .output()
        .unwrap();
    let text = format!(
        "{}\n{}",
        String::from_utf8_lossy(&output.stdout),
        String::from_utf8_lossy(&output.stderr)
    );
    assert!(output.status.success(), "{text}");
    assert!(!text.contains(" ERROR "), "{text}");
    assert!(!text.contains("panicked at"), "{text}");
    let words = text.split(|letter: char| !letter.is_ascii_alphanumeric() && letter != '_');
    let profiles: BTreeSet<&str> = words.filter(|word| word.starts_with("pf_")).collect();
    assert_eq!(profiles.len(), 1, "all answers have one profile: {text}");
    assert!(!text.contains("http://") && !text.contains("Ctrl-C"), "the node has stopped: {text}");
    let again = format!("{} serve --data-dir {}", binary().display(), dir.path().display());
    assert!(text.contains(&again), "{again} is missing: {text}");
    assert!(text.contains("(inferred "), "an inferred preference is in force: {text}");
    assert!(text.contains("Send a replacement") && text.contains("1 cancelled"), "{text}");
    let of_connectors = ["vendor_id:zendesk:900", "sms marketing: refused", "9 orders"];
    assert!(of_connectors.iter().all(|words| text.contains(words)), "{text}");
    let row = |name| text.lines().find(|line| line.starts_with(name)).unwrap_or_default();
    assert!(row("nps ").contains(" +") && row("promise_overdue ").contains(" members"), "{text}");
    assert!(row("summit-guides ").contains(" company ") && text.contains("wholesale"), "{text}");
    assert!(row("alder-street ").contains(" household "), "{text}");
    assert!(!text.contains("no predicted lifetime value"), "{text}");
    let identifiers = text.lines().take_while(|line| !line.starts_with("Traits"));
    let phones = identifiers.filter(|line| line.contains(" phone  "));
    assert_eq!(phones.count(), 1, "each number is listed once: {text}");
}

#[test]
fn make_demo_runs_the_binary() {
    let makefile = acquaint_testing::repository().join("Makefile");
    let makefile = std::fs::read_to_string(makefile).unwrap();
    assert!(makefile.contains("\"$(BINARY)\" demo"), "make demo no longer runs `acquaint demo`");
}
