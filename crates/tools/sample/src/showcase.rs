//! The customer that the demo looks up.

/// A customer with keys for lookups.
#[derive(Clone, Debug, PartialEq, Eq, serde::Serialize)]
pub struct Showcase {
    /// First and last name.
    pub name: String,
    /// Identifiers of different namespaces. The phone number has a spelling that no message uses.
    pub keys: Vec<String>,
}
