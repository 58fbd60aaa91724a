//! Errors of an evaluation.

/// An evaluation that could not be done.
#[derive(Debug, thiserror::Error)]
pub enum EvaluationError {
    /// A file cannot be read.
    #[error("cannot read {file}: {source}")]
    Read {
        /// The file's name.
        file: String,
        /// The reason.
        source: std::io::Error,
    },
    /// A file holds a row or a cell that cannot be used.
    #[error(transparent)]
    Malformed(#[from] Malformed),
    /// The truth has no message of a class that should be scored.
    #[error("unknown class `{class}`: expected {known}")]
    UnknownClass {
        /// As it was given.
        class: String,
        /// The classes of the truth.
        known: String,
    },
    /// The owners file and the truth have no person in common.
    #[error("cannot compare with the owners: none of them is a `person_id` of the truth")]
    ForeignOwners,
    /// The node resolves identities by another algorithm.
    #[error("unknown identity algorithm {0}: use the program that the node runs")]
    Algorithm(u32),
    /// A line of the export is not in the form of this version.
    #[error("cannot read line {line} of the export: {source}")]
    Export {
        /// From 1.
        line: u64,
        /// The reason.
        source: serde_json::Error,
    },
    /// A line of the export has an identifier or another value that cannot be read.
    #[error("cannot read line {line} of the export: {source}")]
    Value {
        /// From 1.
        line: u64,
        /// The reason.
        source: acquaint_profile::Error,
    },
    /// A line of evidence is not in the form of this version.
    #[error("cannot read the node's evidence: {0}; is the node of another version?")]
    Evidence(#[from] serde_json::Error),
    /// The evidence ended early.
    #[error("the node's evidence is incomplete: {0} missing")]
    Incomplete(&'static str),
    /// The resolver refused a fact that the node accepted.
    #[error("cannot apply a fact of the node: {0}")]
    Fact(#[from] acquaint_identity::Refusal),
    /// The resolver has pending work after far more steps than any evidence needs.
    #[error("cannot compute the partition: work is still pending after {0} steps")]
    Steps(u32),
    /// A thread of the computation panicked.
    #[error("cannot compute the partition: a thread panicked")]
    Panicked,
}

/// The position of a row or a cell that cannot be used, and the reason.
#[derive(Debug, PartialEq, Eq, thiserror::Error)]
#[error("{file}, line {line}, column {column}: {why}")]
pub struct Malformed {
    /// The file's name.
    pub file: String,
    /// From 1.
    pub line: u64,
    /// The column's number from 1, and its name where it has one.
    pub column: String,
    /// The reason.
    pub why: String,
}
