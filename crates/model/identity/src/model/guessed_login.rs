//! The state of a login that aliases have as their previous id, which can also be a session.

use serde::{Deserialize, Serialize};

/// The aliases of servers that have a value both as a login and as a browser.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq, Serialize, Deserialize)]
pub struct GuessedLogin {
    /// The number of their evidence rows.
    pub aliases: u32,
    /// The number of these whose browser a server has sent in another message.
    pub with_session: u32,
    /// Whether the value is no login, as last decided. It then links no one, as a blocked value.
    pub is_session: bool,
}
