//! Short-lived tokens that read and change one customer, and nobody else.

use serde::{Deserialize, Serialize};
use utoipa::ToSchema;

/// The start of every such token.
pub const CUSTOMER_TOKEN_PREFIX: &str = "acqc_";
/// The beginning of the id of such a token, which the audit log has.
pub const CUSTOMER_TOKEN_ID_PREFIX: &str = "ct_";
/// The key that stands for the customer of such a token.
pub const OWN_KEY: &str = "me";
/// The events in which such a token can state the words of its customer.
pub const OWN_WORDS_EVENTS: [&str; 4] =
    ["Message Received", "Ticket Opened", "Ticket Replied", "Feedback Given"];
/// The default life of such a token in seconds.
pub const CUSTOMER_TOKEN_SECONDS_DEFAULT: u32 = 900;
/// Its longest life.
pub const CUSTOMER_TOKEN_SECONDS_MAX: u32 = 3_600;

/// The request for a token for one customer.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize, ToSchema)]
#[serde(rename_all = "camelCase", deny_unknown_fields)]
#[non_exhaustive]
pub struct CustomerTokenRequest {
    /// An identifier `namespace:value` that you have verified, such as the login of a session. It
    /// need not be known yet.
    pub customer: String,
    /// The purpose of its reads. By default it is that of your token, if it has one.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub purpose: Option<String>,
    /// Those of your scopes that it gets: `profiles:read`, `profiles:masked` or `ingest`. By
    /// default it only reads.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub scopes: Option<Vec<String>>,
    /// Its life in seconds, 1 to 3,600; by default 900.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    #[schema(minimum = 1, maximum = 3600)]
    pub seconds: Option<u32>,
}

impl CustomerTokenRequest {
    /// The request for a token that reads this customer for the default time.
    pub fn new(customer: impl Into<String>) -> Self {
        Self { customer: customer.into(), purpose: None, scopes: None, seconds: None }
    }
}

/// A token for one customer.
#[derive(Debug, Clone, Default, PartialEq, Eq, Serialize, Deserialize, ToSchema)]
#[serde(rename_all = "camelCase")]
#[non_exhaustive]
pub struct CustomerTokenBody {
    /// Its name in the audit log.
    pub id: String,
    /// The bearer token.
    pub token: String,
    /// The time of its end, RFC 3339. It ends earlier with the token that has requested it.
    pub expires_at: String,
    /// Its scopes.
    pub scopes: Vec<String>,
    /// The purpose of its reads.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub purpose: Option<String>,
}
