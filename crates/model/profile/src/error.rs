//! Errors about values that come from outside.

/// The reason why a value from outside was rejected.
///
/// Messages name the rule and never the value: they appear in responses and logs, and the values
/// are personal data.
#[derive(Debug, Clone, PartialEq, Eq, thiserror::Error)]
#[non_exhaustive]
pub enum Error {
    /// The value is a placeholder for a missing one (`null`, `undefined`, `0`, the zero UUID).
    #[error("the value of {namespace} is a placeholder")]
    Placeholder {
        /// The namespace of the value.
        namespace: String,
    },
    /// The value cannot belong to its namespace: an email without `@`, a phone number with letters.
    #[error("the value of {namespace} is not {expected}")]
    Malformed {
        /// The namespace of the value.
        namespace: String,
        /// The expected form.
        expected: &'static str,
    },
    /// The value contains a control or bidirectional formatting character.
    #[error("{what} contains a control or bidirectional character")]
    ControlCharacter {
        /// The field.
        what: String,
    },
    /// The value is too long.
    #[error("{what} is longer than {bytes_max} bytes")]
    TooLong {
        /// The field.
        what: String,
        /// The limit.
        bytes_max: usize,
    },
    /// Traits, properties or a context take too much room.
    #[error(
        "the values count as {bytes} bytes, which exceeds limit {bytes_max}: each integer counts as 9 bytes, however short it is"
    )]
    ValuesTooLarge {
        /// Their size.
        bytes: usize,
        /// The limit.
        bytes_max: usize,
    },
    /// The value is empty.
    #[error("{what} is empty")]
    Empty {
        /// The field.
        what: String,
    },
    /// The value does not match the grammar of its type.
    #[error("{what} is not {expected}")]
    Invalid {
        /// The field.
        what: String,
        /// The expected form.
        expected: &'static str,
    },
    /// The workspace has no such namespace.
    #[error("unknown namespace `{name}`: expected one of {known}")]
    UnknownNamespace {
        /// The requested name.
        name: String,
        /// The names of the workspace.
        known: String,
    },
    /// The message has no identifier.
    #[error("a message needs at least one identifier")]
    NoIdentifier,
    /// The message has too many identifiers.
    #[error("a message with {count} identifiers exceeds the limit of {max}")]
    TooManyIdentifiers {
        /// The number of identifiers.
        count: usize,
        /// The limit.
        max: usize,
    },
    /// The JSON value is nested too deeply.
    #[error("the nesting of the value exceeds the limit of {depth_max} levels")]
    TooDeep {
        /// The limit.
        depth_max: usize,
    },
}

impl Error {
    /// Whether the identifier is treated as missing. The message is then accepted without it and
    /// flagged.
    ///
    /// Senders fill `userId` with `"null"` and `phone` with `"withheld"`. Rejecting the message
    /// would lose an interaction; accepting the value would link strangers.
    pub fn is_not_given(&self) -> bool {
        matches!(self, Error::Placeholder { .. } | Error::Malformed { .. })
    }
}
