//! The trust class of an interaction.

use serde::{Deserialize, Serialize};

/// The trust in the statements of a message, in ascending order.
#[derive(
    Debug, Clone, Copy, Default, PartialEq, Eq, PartialOrd, Ord, Hash, Serialize, Deserialize,
)]
pub enum Trust {
    /// The message came through a public key, which anyone can read in a web page.
    #[default]
    Public,
    /// The message came through a public key, and proved the login that it names. It has the word
    /// of a server for this login only.
    Verified,
    /// The message came from a server of the workspace's owner.
    Server,
}

impl Trust {
    /// The name in the API.
    pub fn as_str(self) -> &'static str {
        match self {
            Trust::Public => "public",
            Trust::Verified => "verified",
            Trust::Server => "server",
        }
    }
}
