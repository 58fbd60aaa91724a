//! The wait for the last open database. The count is global, so the test needs its own process.
#![allow(clippy::unwrap_used, reason = "a test fails by panicking")]

use std::{env, process::Command, thread, time::Duration};

use acquaint_storage::{Store, StoreOptions, wait_until_closed};

/// The variable that marks the process in which no other test opens a store.
const ALONE: &str = "ACQUAINT_TEST_ALONE";

#[test]
fn the_wait_ends_with_the_last_store() {
    if env::var_os(ALONE).is_none() {
        let mut child = Command::new(env::current_exe().unwrap());
        child.args(["--exact", "closing::the_wait_ends_with_the_last_store"]);
        let output = child.env(ALONE, "1").output().unwrap();
        let has_run = String::from_utf8_lossy(&output.stdout).contains(" 1 passed");
        assert!(output.status.success() && has_run, "{output:?}");
        return;
    }
    let is_closed = || wait_until_closed(Duration::from_millis(1));
    let dir = tempfile::tempdir().unwrap();
    let options = StoreOptions::new(dir.path());
    assert!(Store::open(&StoreOptions::new(dir.path()).read_only()).is_err());
    assert!(is_closed(), "a store that cannot be opened does not count");

    for _ in 0..5 {
        // This fails while the store of the last round holds the lock of the directory.
        let store = Store::open(&options).unwrap();
        drop(store.clone());
        assert!(!is_closed());
        thread::spawn(move || drop(store));
        assert!(wait_until_closed(Duration::from_secs(60)));
    }
}
