//! The error of this crate.

/// The reason why the log or the export of spans cannot start.
#[derive(Debug, thiserror::Error)]
pub enum Error {
    /// The level is invalid.
    #[error(
        "unknown level `{0}`: expected error, warn, info, debug, trace, or a filter such as info,acquaint_node=debug"
    )]
    Level(String),
    /// The log cannot be installed or changed.
    #[error("cannot set up the log: {0}")]
    Log(String),
    /// The exporter cannot be created.
    #[error("cannot export traces: {0}")]
    Export(String),
}
