//! The verdicts on messages.
//!
//! A successful response has exactly one verdict per message, in the order of the batch. No message
//! is lost silently.

use serde::{Deserialize, Serialize};
use utoipa::ToSchema;

use crate::Position;

/// The rejection of a message that can never be accepted.
#[derive(Debug, Clone, PartialEq, Eq, thiserror::Error)]
#[error("{detail}")]
pub struct Rejection {
    /// The message id, if it is readable.
    pub message_id: Option<String>,
    /// The stable reason.
    pub reason: RejectReason,
    /// The reason in words.
    pub detail: String,
}

/// The reason of a rejection. All reasons are permanent, so a retry always fails.
#[derive(
    Debug, Clone, Copy, PartialEq, Eq, PartialOrd, Ord, Hash, Serialize, Deserialize, ToSchema,
)]
#[serde(rename_all = "snake_case")]
pub enum RejectReason {
    /// The message is not valid JSON, or nested too deeply.
    InvalidJson,
    /// The message is not a JSON object.
    NotAnObject,
    /// The message exceeds 32,768 bytes.
    TooLarge,
    /// `type` is missing or unknown.
    UnknownType,
    /// A member has an invalid type.
    InvalidMember,
    /// A `track` message has no `event`.
    MissingEvent,
    /// The message has neither `userId` nor `anonymousId`, or an alias lacks one of its two ids.
    MissingIdentifier,
    /// The message id exceeds 100 characters.
    InvalidMessageId,
    /// The value of an identifier is invalid.
    InvalidIdentifier,
    /// The message has more than 16 identifiers.
    TooManyIdentifiers,
    /// The depth, length or number of values exceeds a limit.
    ValueOverBound,
    /// The message has a date that cannot be read.
    InvalidTime,
    /// The message is from an export, and the sender lacks the scope `restore`.
    NotAllowed,
    /// The message names an erased person, and is older than the erasure or suppressed.
    Erased,
    /// The message is older than the retention period of the workspace.
    Expired,
}

impl RejectReason {
    /// The text of the reason.
    pub fn as_str(self) -> &'static str {
        match self {
            Self::InvalidJson => "invalid_json",
            Self::NotAnObject => "not_an_object",
            Self::TooLarge => "too_large",
            Self::UnknownType => "unknown_type",
            Self::InvalidMember => "invalid_member",
            Self::MissingEvent => "missing_event",
            Self::MissingIdentifier => "missing_identifier",
            Self::InvalidMessageId => "invalid_message_id",
            Self::InvalidIdentifier => "invalid_identifier",
            Self::TooManyIdentifiers => "too_many_identifiers",
            Self::InvalidTime => "invalid_time",
            Self::ValueOverBound => "value_over_bound",
            Self::NotAllowed => "not_allowed",
            Self::Erased => "erased",
            Self::Expired => "expired",
        }
    }
}

/// The outcome of a message.
#[derive(
    Debug, Clone, Copy, PartialEq, Eq, PartialOrd, Ord, Hash, Serialize, Deserialize, ToSchema,
)]
#[serde(rename_all = "snake_case")]
pub enum VerdictKind {
    /// The message is stored, counted and visible to lookups.
    Accepted,
    /// The message had already been stored. Nothing was changed.
    Duplicate,
    /// The message can never be accepted. Nothing was changed.
    Rejected,
}

/// A correction that the node made to an accepted message, or a part without effect.
#[derive(
    Debug, Clone, Copy, PartialEq, Eq, PartialOrd, Ord, Hash, Serialize, Deserialize, ToSchema,
)]
#[serde(rename_all = "snake_case")]
pub enum Note {
    /// The time was in the future and was replaced by the time of receipt.
    TimeClamped,
    /// A time could not be read and was ignored. A message without another time has the time of
    /// receipt.
    TimeDropped,
    /// A value that is not valid JSON, such as `NaN`, was removed, or an invalid character of a
    /// text was replaced.
    ValueDropped,
    /// A fact of the message, such as a consent or an amount, is invalid and is not in the profile.
    /// `detail` names the member and the expected value.
    FactNotTaken,
    /// The message had no id and received one. A retry of the request counts it again, unless both
    /// have the same `Idempotency-Key`.
    IdDerived,
    /// The message id had already been used with other identifiers, or with another kind of key.
    IdReused,
    /// An identifier was a placeholder, such as `null`, or of an invalid type, and was removed.
    PlaceholderDropped,
    /// `context.identityHash` does not prove the `userId`. The message counts as public.
    IdentityUnverified,
    /// The message is an alias that joins nothing. Unless its two ids are equal, `detail` says why.
    NoOp,
    /// A trait, preference, consent or order of the message has no effect, because the statement of
    /// a server takes precedence, or because the statements of the source are revoked.
    KeptApart,
    /// `sentAt` showed a wrong clock, and the time was moved by the difference.
    /// `context.originalTimestamp` has the time of the sender.
    TimeCorrected,
    /// The message grants a consent, and may be older than its time. The grant lifts no refusal.
    TimeDoubtful,
    /// The statements of the source are revoked. Only the refusals of the message count.
    Revoked,
    /// The message is older than the retention period. Only its statements and identifiers are
    /// kept.
    Reduced,
}

impl Note {
    /// The text of the note.
    pub fn as_str(self) -> &'static str {
        match self {
            Self::TimeClamped => "time_clamped",
            Self::TimeDropped => "time_dropped",
            Self::ValueDropped => "value_dropped",
            Self::FactNotTaken => "fact_not_taken",
            Self::IdDerived => "id_derived",
            Self::IdReused => "id_reused",
            Self::PlaceholderDropped => "placeholder_dropped",
            Self::IdentityUnverified => "identity_unverified",
            Self::NoOp => "no_op",
            Self::KeptApart => "kept_apart",
            Self::TimeCorrected => "time_corrected",
            Self::TimeDoubtful => "time_doubtful",
            Self::Revoked => "revoked",
            Self::Reduced => "reduced",
        }
    }
}

impl VerdictKind {
    /// The text of the verdict.
    pub fn as_str(self) -> &'static str {
        match self {
            Self::Accepted => "accepted",
            Self::Duplicate => "duplicate",
            Self::Rejected => "rejected",
        }
    }
}

/// The verdict on one message.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize, ToSchema)]
#[serde(rename_all = "camelCase")]
pub struct Verdict {
    /// The message id, given or derived. Absent if a rejected message has none.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub message_id: Option<String>,
    /// The outcome.
    pub verdict: VerdictKind,
    /// The reason of a rejection.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub reason: Option<RejectReason>,
    /// The reason in words, or the facts that were not taken.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub detail: Option<String>,
    /// The corrections that the node made.
    #[serde(default, skip_serializing_if = "Vec::is_empty")]
    pub notes: Vec<Note>,
    /// The id that the node has made for a matter without one.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub matter_id: Option<String>,
}

impl Verdict {
    /// Creates the verdict on an accepted message.
    pub fn accepted(message_id: impl Into<String>) -> Self {
        Self::of(VerdictKind::Accepted, message_id)
    }

    /// Creates the verdict on a duplicate.
    pub fn duplicate(message_id: impl Into<String>) -> Self {
        Self::of(VerdictKind::Duplicate, message_id)
    }

    /// Returns the rejection, if the message was rejected.
    pub fn rejection(&self) -> Option<Rejection> {
        Some(Rejection {
            message_id: self.message_id.clone(),
            reason: self.reason?,
            detail: self.detail.clone().unwrap_or_default(),
        })
    }

    fn of(verdict: VerdictKind, message_id: impl Into<String>) -> Self {
        Self {
            message_id: Some(message_id.into()),
            verdict,
            reason: None,
            detail: None,
            notes: Vec::new(),
            matter_id: None,
        }
    }
}

impl From<Rejection> for Verdict {
    fn from(rejection: Rejection) -> Self {
        Self {
            message_id: rejection.message_id,
            verdict: VerdictKind::Rejected,
            reason: Some(rejection.reason),
            detail: Some(rejection.detail),
            notes: Vec::new(),
            matter_id: None,
        }
    }
}

/// The outcome of a request.
#[derive(Debug, Clone, PartialEq, Eq, Deserialize)]
pub struct Report {
    /// The verdicts, in the order of the messages.
    pub verdicts: Vec<Verdict>,
    /// The position that a read must include to see the messages.
    pub position: Position,
    /// Whether the accepted messages have the mark of their import's run. Those of a public key
    /// have none. Absent outside a run.
    pub marked: Option<bool>,
}
