//! The check of the identifiers in a workspace: findings with their remedies.

use serde::{Deserialize, Serialize};
use utoipa::ToSchema;

use crate::WarningBody;
use crate::review::MergeBody;

/// The kind of a finding. `docs/guides/send.md` explains each of them.
#[derive(
    Debug, Clone, Copy, PartialEq, Eq, PartialOrd, Ord, Hash, Serialize, Deserialize, ToSchema,
)]
#[serde(rename_all = "snake_case")]
pub enum FindingCode {
    /// Merges with a different name, with a guest or through a shared thing may join two people.
    DoubtfulMerge,
    /// Customers whom evidence links are kept apart in doubt.
    KeptApart,
    /// Messages were rejected, because they identify no customer.
    MissingIdentifier,
    /// A source sends browsers or devices that never belong to a person.
    AnonymousOnly,
    /// A source sends logins that were never seen with an address, a phone number or a card.
    LoginAlone,
    /// A source sends other identifiers that were never seen with a second one.
    NeverLinked,
    /// Placeholders took the place of identifiers.
    PlaceholderDropped,
    /// Times were in the future.
    WrongClock,
    /// Times could not be read.
    UnreadableTime,
    /// Hashes did not prove the login that they belong to.
    InvalidIdentityHash,
    /// A public key links identifiers of customers whom servers describe.
    ClaimedLink,
    /// A public key states facts that servers state, too.
    ClaimedFact,
    /// Identifiers are shared by too many customers.
    SharedIdentifier,
    /// Several logins or people use the same address.
    SharedAddress,
    /// Identifiers are blocked.
    BlockedIdentifier,
}

impl FindingCode {
    /// All codes, in the order of a report.
    pub const ALL: [Self; 15] = [
        Self::DoubtfulMerge,
        Self::KeptApart,
        Self::MissingIdentifier,
        Self::AnonymousOnly,
        Self::LoginAlone,
        Self::NeverLinked,
        Self::PlaceholderDropped,
        Self::WrongClock,
        Self::UnreadableTime,
        Self::InvalidIdentityHash,
        Self::ClaimedLink,
        Self::ClaimedFact,
        Self::SharedIdentifier,
        Self::SharedAddress,
        Self::BlockedIdentifier,
    ];

    /// The text of the code.
    pub fn as_str(self) -> &'static str {
        match self {
            Self::DoubtfulMerge => "doubtful_merge",
            Self::KeptApart => "kept_apart",
            Self::MissingIdentifier => "missing_identifier",
            Self::AnonymousOnly => "anonymous_only",
            Self::LoginAlone => "login_alone",
            Self::NeverLinked => "never_linked",
            Self::PlaceholderDropped => "placeholder_dropped",
            Self::WrongClock => "wrong_clock",
            Self::UnreadableTime => "unreadable_time",
            Self::InvalidIdentityHash => "invalid_identity_hash",
            Self::ClaimedLink => "claimed_link",
            Self::ClaimedFact => "claimed_fact",
            Self::SharedIdentifier => "shared_identifier",
            Self::SharedAddress => "shared_address",
            Self::BlockedIdentifier => "blocked_identifier",
        }
    }
}

/// The findings of a check. A healthy workspace has none.
#[derive(Debug, Clone, Default, PartialEq, Eq, Serialize, Deserialize, ToSchema)]
#[serde(rename_all = "camelCase")]
pub struct DoctorBody {
    /// The findings: first the doubts about customers, then those about a source, and then those
    /// about identifiers of any source.
    pub findings: Vec<FindingBody>,
    /// The number of identifiers that were examined.
    pub identifiers: u64,
    /// Whether all of them were examined. Of a large workspace only a random part is, and counts of
    /// identifiers refer to this part.
    pub complete: bool,
    /// The problems that have no code of a finding.
    #[serde(default)]
    pub warnings: Vec<WarningBody>,
}

/// A problem, and its remedy.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize, ToSchema)]
#[serde(rename_all = "camelCase")]
pub struct FindingBody {
    /// The stable code.
    pub code: FindingCode,
    /// The write key or import, if the finding concerns a single one.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub source: Option<String>,
    /// The namespace of the identifiers.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub namespace: Option<String>,
    /// The number of messages, identifiers, merges or pairs.
    pub count: u64,
    /// The finding in words.
    pub message: String,
    /// The remedy.
    pub advice: String,
    /// Some of the identifiers.
    #[serde(default, skip_serializing_if = "Vec::is_empty")]
    pub sample_identifiers: Vec<String>,
    /// The ids of some of the messages.
    #[serde(default, skip_serializing_if = "Vec::is_empty")]
    pub sample_message_ids: Vec<String>,
    /// Some of the merges, each with its time, rule and message.
    #[serde(default, skip_serializing_if = "Vec::is_empty")]
    pub merges: Vec<MergeBody>,
}
