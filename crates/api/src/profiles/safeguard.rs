//! Safeguards: the facts that take the place of erased or expired evidence.

use serde::{Deserialize, Serialize};
use utoipa::ToSchema;

/// A decision of identity that stays, although the evidence that caused it is removed. It is stored
/// with keyed hashes, and shown with the identifiers that remain.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize, ToSchema)]
#[serde(rename_all = "camelCase")]
pub struct SafeguardBody {
    /// The decision.
    pub effect: SafeguardEffect,
    /// The identifiers, as `namespace:value`. Empty if the caller may not read them.
    pub keys: Vec<String>,
    /// Of `owners` and `anonymous`: the last day whose owner is fixed, `YYYY-MM-DD`.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub until: Option<String>,
    /// Of `owners`: the days that have an owner, in order.
    #[serde(default, skip_serializing_if = "Vec::is_empty")]
    pub periods: Vec<KeptPeriodBody>,
    /// Of `strand`: the identifier that decides.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub follows: Option<String>,
}

/// The decision that a safeguard keeps.
#[derive(Debug, Clone, Copy, PartialEq, Eq, Serialize, Deserialize, ToSchema)]
#[serde(rename_all = "snake_case")]
#[non_exhaustive]
pub enum SafeguardEffect {
    /// Two identifiers stay in different profiles.
    Apart,
    /// Two identifiers stay in one profile.
    Together,
    /// A login gave the second identifier for another person.
    Foreign,
    /// A mailbox, phone or card stays shared.
    Shared,
    /// An asset stays a hub.
    Hub,
    /// The past days of an asset keep their owners, and its other days stay shared.
    Owners,
    /// The past days of an asset stay in a profile of their own.
    Anonymous,
    /// The interactions with exactly these identifiers keep following one of them.
    Strand,
}

/// Days on which an asset keeps its owner.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize, ToSchema)]
pub struct KeptPeriodBody {
    /// An identifier of the owner.
    pub owner: String,
    /// The first day, unless the period has no beginning.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub first: Option<String>,
    /// The last day, unless the period has no end.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub last: Option<String>,
}

impl SafeguardBody {
    /// The effect as a sentence, without a full stop.
    pub fn says(&self) -> String {
        let key = |at: usize, other: &'static str| self.keys.get(at).map_or(other, String::as_str);
        let one = key(0, "an identifier");
        match self.effect {
            SafeguardEffect::Apart => format!("{one} and {} stay apart", key(1, "another one")),
            SafeguardEffect::Together => {
                format!("{one} and {} stay one customer", key(1, "another one"))
            }
            SafeguardEffect::Foreign => {
                format!("{} stays apart from {}", key(1, "a contact"), key(0, "a login"))
            }
            SafeguardEffect::Shared | SafeguardEffect::Hub => format!("{one} stays shared"),
            SafeguardEffect::Owners | SafeguardEffect::Anonymous => {
                format!("the past days of {one} go to no other customer")
            }
            SafeguardEffect::Strand => format!("messages under {one} go to no other customer"),
        }
    }
}
