//! The strength of the link between the key of a request and its customer.

use serde::{Deserialize, Serialize};
use utoipa::ToSchema;

/// The best evidence that connects the key of a request with its customer.
#[derive(Debug, Clone, Copy, PartialEq, Eq, PartialOrd, Ord, Serialize, Deserialize, ToSchema)]
#[serde(rename_all = "snake_case")]
pub enum KeyLink {
    /// Nothing but messages of a public key, which anybody can send.
    Claimed,
    /// A page has proved the login with its identity hash.
    Verified,
    /// A server has stated it.
    Server,
}
