//! The trust of the interactions of release 25b63bb, which recorded none.
//!
//! An interaction gets the trust of the key that its source names.

use std::collections::BTreeMap;

use acquaint_profile::Trust;

/// The trust in the sources of a workspace.
pub(crate) struct SourceTrust {
    workspace: String,
    known: BTreeMap<String, Trust>,
}

impl SourceTrust {
    /// Takes the ids of the keys, each with its trust. Of two with one id, the later one counts.
    pub(crate) fn new(workspace: &str, keys: impl Iterator<Item = (String, Trust)>) -> Self {
        Self { workspace: workspace.to_owned(), known: keys.collect() }
    }

    /// The trust in a source. An unknown one counts as a server, and is reported once.
    pub(crate) fn of(&mut self, source: &str) -> Trust {
        *self.known.entry(source.to_owned()).or_insert_with(|| {
            tracing::warn!(
                workspace = %self.workspace,
                source,
                "unknown source: no key has this name, so its interactions count as those of a server"
            );
            Trust::Server
        })
    }
}
