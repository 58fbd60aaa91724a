//! The trust of the interactions of release 25b63bb, which recorded none.
//!
//! An interaction gets the trust of the key that its source names. A source without a key is not
//! guessed: as a server, a page could join customers, and as a page, a server would lose orders.

use std::collections::BTreeMap;

use acquaint_profile::Trust;

use crate::Error;

/// The source of all messages to a node without keys, which trusted every sender.
const WITHOUT_KEYS: &str = "anonymous";

/// The trust in the sources of a workspace.
pub(crate) struct SourceTrust(BTreeMap<String, Trust>);

impl SourceTrust {
    /// Takes the ids of the keys, each with its trust. Of two with one id, the later one counts.
    pub(crate) fn new(keys: impl Iterator<Item = (String, Trust)>) -> Self {
        let mut known = BTreeMap::from([(WITHOUT_KEYS.to_owned(), Trust::Server)]);
        known.extend(keys);
        Self(known)
    }

    /// The trust in a source.
    pub(crate) fn of(&self, source: &str) -> Result<Trust, Error> {
        self.0.get(source).copied().ok_or_else(|| {
            Error::Refused(format!(
                "cannot tell whether the source `{source}` was a page or a server: add a write key \
                 with this name and its `trust` to the workspace, and repeat the command"
            ))
        })
    }
}
