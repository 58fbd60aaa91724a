//! The parts of a response that its caller may not see.

use serde::{Deserialize, Serialize};
use utoipa::ToSchema;

/// A field of a response that is absent, incomplete or masked.
///
/// The list depends on the policy of the workspace and on the consent of the customer. It does not
/// depend on the other data, so a withheld field can also be empty.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize, ToSchema)]
pub struct WithheldBody {
    /// The name of the field, such as `orders`.
    pub field: String,
    /// The reason.
    pub reason: WithheldReason,
}

/// The reason why a field is withheld.
#[derive(Debug, Clone, Copy, PartialEq, Eq, Serialize, Deserialize, ToSchema)]
#[serde(rename_all = "snake_case")]
pub enum WithheldReason {
    /// The purpose of the read does not include all of it.
    Purpose,
    /// The customer has not granted the consent that the purpose needs.
    Consent,
    /// The token sees identifiers in masked form only.
    Masked,
    /// The token is for one customer, and sees nothing that is internal.
    Internal,
}

impl WithheldReason {
    /// The name, as in JSON.
    pub fn as_str(self) -> &'static str {
        match self {
            Self::Purpose => "purpose",
            Self::Consent => "consent",
            Self::Masked => "masked",
            Self::Internal => "internal",
        }
    }
}
