//! The wait for the last open database. The count is global, so this file has only one test.
#![allow(clippy::unwrap_used, reason = "a test fails by panicking")]

use std::{thread, time::Duration};

use acquaint_storage::{Store, StoreOptions, wait_until_closed};

#[test]
fn the_wait_ends_with_the_last_store_or_checkpoint() {
    let is_closed = || wait_until_closed(Duration::from_millis(1));
    let dir = tempfile::tempdir().unwrap();
    let options = StoreOptions::new(dir.path());
    assert!(Store::open(&StoreOptions::new(dir.path()).read_only()).is_err());
    assert!(is_closed(), "a store that cannot be opened does not count");

    let checkpoint = Store::open(&options).unwrap().checkpoint().unwrap();
    assert!(!is_closed(), "a checkpoint counts without its store");
    drop(checkpoint);
    assert!(is_closed());

    for _ in 0..5 {
        // This fails while the store of the last round holds the lock of the directory.
        let store = Store::open(&options).unwrap();
        drop(store.clone());
        assert!(!is_closed());
        thread::spawn(move || drop(store));
        assert!(wait_until_closed(Duration::from_secs(60)));
    }
}
