//! The builds of the measured program and of this one: Cargo profile and allocator.

use std::path::{Path, PathBuf};
use std::process::Command;

/// The profile of the demo and the tests.
const DEVELOPMENT: &str = "dev";
const UNKNOWN: &str = "unknown";

/// The path of this program.
pub(crate) fn this() -> PathBuf {
    std::env::current_exe().expect("a program knows its own path")
}

/// The build of a program, from the name of its directory: a Cargo profile, or `tune`. It is
/// `unknown` for a program elsewhere, such as a copy or a script.
pub fn profile(program: &Path) -> String {
    let program = program.canonicalize().unwrap_or_default();
    match program.parent().and_then(Path::file_name).and_then(|name| name.to_str()) {
        Some("debug") => DEVELOPMENT,
        Some(name @ ("tune" | "measure" | "release")) => name,
        _ => UNKNOWN,
    }
    .to_owned()
}

/// Checks that an optimised program allocates with jemalloc, as the shipped one does. Floors with a
/// slower allocator would raise the ratios.
pub fn check_allocator(program: &Path) -> Result<(), String> {
    let is_optimised = ![DEVELOPMENT, UNKNOWN].contains(&profile(program).as_str());
    // Elsewhere jemalloc may read another variable.
    if !is_optimised || !cfg!(all(target_os = "linux", target_env = "gnu")) {
        return Ok(());
    }
    let output = Command::new(program).env("MALLOC_CONF", "stats_print:true").output();
    let output = output.map_err(|error| format!("cannot run {}: {error}", program.display()))?;
    if String::from_utf8_lossy(&output.stderr).contains("jemalloc statistics") {
        return Ok(());
    }
    Err(format!("cannot measure: {} is built without the feature `jemalloc`", program.display()))
}
