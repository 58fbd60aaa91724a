//! The version of this program.

/// The version as other nodes and people see it.
pub const PROGRAM: &str = env!("CARGO_PKG_VERSION");

/// The commit that the program was built from, if the build has named it.
pub const COMMIT: &str = match option_env!("ACQUAINT_COMMIT") {
    Some(commit) => commit,
    None => "unknown",
};
