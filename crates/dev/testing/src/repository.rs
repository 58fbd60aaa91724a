//! The location of the repository: tests read its documents and run its scripts.

use std::path::PathBuf;

/// The root of the work tree. It is read from the variable that Cargo sets at run time, not at
/// build time: work trees may share a target directory, and then the build of one serves the
/// others. A program that Cargo did not start, as under a profiler, uses its working directory.
pub fn repository() -> PathBuf {
    let inside = match std::env::var_os("CARGO_MANIFEST_DIR") {
        Some(crate_dir) => PathBuf::from(crate_dir),
        None => std::env::current_dir().expect("the working directory exists"),
    };
    let root = inside.ancestors().find(|dir| dir.join("Cargo.lock").is_file());
    root.expect("cannot find the repository: start this program inside it").to_path_buf()
}
