//! The stable error codes and the body of an error response.
//!
//! - The meaning of a code never changes. A new kind of error gets a new code.
//! - Each code has a page `docs/errors/<code>.md`, which the server returns at
//!   `/docs/errors/<code>`. A test compares the two lists.

use std::fmt;

use serde::{Deserialize, Serialize};
use utoipa::ToSchema;

/// The stable code of an error.
#[derive(
    Debug, Clone, Copy, PartialEq, Eq, PartialOrd, Ord, Hash, Serialize, Deserialize, ToSchema,
)]
#[serde(rename_all = "snake_case")]
pub enum ErrorCode {
    /// A parameter, header or member of the body is invalid.
    InvalidRequest,
    /// The body is not valid JSON.
    InvalidJson,
    /// The body cannot be decompressed.
    InvalidEncoding,
    /// A single tracking message is invalid.
    InvalidMessage,
    /// The body, a message or a list exceeds its limit.
    TooLarge,
    /// A key is not a valid identifier or profile id.
    InvalidKey,
    /// A position, page token or cursor is damaged, or belongs to another query.
    InvalidToken,
    /// A position or cursor belongs to another cluster, or to data that was replaced since.
    TokenMismatch,
    /// The identity rules are invalid.
    InvalidRules,
    /// The query of a search is invalid.
    InvalidQuery,
    /// The definition of a segment is invalid.
    InvalidSegment,
    /// The request has no valid credential.
    Unauthorized,
    /// The credential is valid but lacks the required scope.
    Forbidden,
    /// The route does not exist.
    NotFound,
    /// No customer has this key.
    ProfileNotFound,
    /// The workspace has no such fact.
    FactNotFound,
    /// The workspace has no access key with this id.
    KeyNotFound,
    /// The workspace has no webhook with this id.
    WebhookNotFound,
    /// The workspace has no segment with this name.
    SegmentNotFound,
    /// The cluster has no such node.
    NodeNotFound,
    /// The route does not support this method.
    MethodNotAllowed,
    /// The request body did not arrive in time.
    Timeout,
    /// Too many customers share the identifier.
    IdentifierShared,
    /// The identifier is a placeholder, or an operator has blocked it.
    IdentifierBlocked,
    /// The identity rules cannot be changed in this way at the moment.
    RulesConflict,
    /// The state of the cluster does not allow the operation.
    ClusterConflict,
    /// The changes after a cursor have been deleted, or a list cannot go on after a page.
    CursorExpired,
    /// The key exceeds a rate limit, or the workspace a quota.
    RateLimited,
    /// The workspace stores more than its quota, and the node rejects its messages.
    StorageQuota,
    /// The node is overloaded.
    Overloaded,
    /// The node cannot answer reliably at the moment, or the outcome is unknown.
    Unavailable,
    /// The request requires an audit record, which cannot be written at the moment.
    AuditUnavailable,
    /// The disk is almost full, and the node rejects writes.
    DiskLow,
    /// The node failed because of a hardware fault or a bug.
    Internal,
    /// The workspace has no erasure with this id.
    ErasureNotFound,
    /// The id belongs to another erasure, or the erasure does not allow the change.
    ErasureConflict,
    /// The definition of a computed trait is invalid, or a condition needs the trait.
    InvalidComputedTrait,
    /// The workspace has no computed trait with this name.
    ComputedTraitNotFound,
}

impl ErrorCode {
    /// All codes, in the order of the documentation.
    pub const ALL: [ErrorCode; 38] = [
        Self::InvalidRequest,
        Self::InvalidJson,
        Self::InvalidEncoding,
        Self::InvalidMessage,
        Self::TooLarge,
        Self::InvalidKey,
        Self::InvalidToken,
        Self::TokenMismatch,
        Self::InvalidRules,
        Self::InvalidQuery,
        Self::InvalidSegment,
        Self::InvalidComputedTrait,
        Self::Unauthorized,
        Self::Forbidden,
        Self::NotFound,
        Self::ProfileNotFound,
        Self::FactNotFound,
        Self::KeyNotFound,
        Self::WebhookNotFound,
        Self::SegmentNotFound,
        Self::ComputedTraitNotFound,
        Self::ErasureNotFound,
        Self::NodeNotFound,
        Self::MethodNotAllowed,
        Self::Timeout,
        Self::IdentifierShared,
        Self::IdentifierBlocked,
        Self::RulesConflict,
        Self::ErasureConflict,
        Self::ClusterConflict,
        Self::CursorExpired,
        Self::RateLimited,
        Self::StorageQuota,
        Self::Overloaded,
        Self::Unavailable,
        Self::AuditUnavailable,
        Self::DiskLow,
        Self::Internal,
    ];

    /// The text of the code.
    pub fn as_str(self) -> &'static str {
        match self {
            Self::InvalidRequest => "invalid_request",
            Self::InvalidJson => "invalid_json",
            Self::InvalidEncoding => "invalid_encoding",
            Self::InvalidMessage => "invalid_message",
            Self::TooLarge => "too_large",
            Self::InvalidKey => "invalid_key",
            Self::InvalidToken => "invalid_token",
            Self::TokenMismatch => "token_mismatch",
            Self::InvalidRules => "invalid_rules",
            Self::InvalidQuery => "invalid_query",
            Self::InvalidSegment => "invalid_segment",
            Self::InvalidComputedTrait => "invalid_computed_trait",
            Self::Unauthorized => "unauthorized",
            Self::Forbidden => "forbidden",
            Self::NotFound => "not_found",
            Self::ProfileNotFound => "profile_not_found",
            Self::FactNotFound => "fact_not_found",
            Self::KeyNotFound => "key_not_found",
            Self::WebhookNotFound => "webhook_not_found",
            Self::SegmentNotFound => "segment_not_found",
            Self::ComputedTraitNotFound => "computed_trait_not_found",
            Self::ErasureNotFound => "erasure_not_found",
            Self::ErasureConflict => "erasure_conflict",
            Self::NodeNotFound => "node_not_found",
            Self::MethodNotAllowed => "method_not_allowed",
            Self::Timeout => "timeout",
            Self::IdentifierShared => "identifier_shared",
            Self::IdentifierBlocked => "identifier_blocked",
            Self::RulesConflict => "rules_conflict",
            Self::ClusterConflict => "cluster_conflict",
            Self::CursorExpired => "cursor_expired",
            Self::RateLimited => "rate_limited",
            Self::StorageQuota => "storage_quota",
            Self::Overloaded => "overloaded",
            Self::Unavailable => "unavailable",
            Self::AuditUnavailable => "audit_unavailable",
            Self::DiskLow => "disk_low",
            Self::Internal => "internal",
        }
    }

    /// The HTTP status. Tracking routes return 400 instead of 413, as the SDKs expect.
    pub fn status(self) -> u16 {
        match self {
            Self::InvalidRequest
            | Self::InvalidJson
            | Self::InvalidEncoding
            | Self::InvalidMessage
            | Self::InvalidKey
            | Self::InvalidToken
            | Self::InvalidRules
            | Self::InvalidSegment
            | Self::InvalidComputedTrait
            | Self::InvalidQuery => 400,
            Self::Unauthorized => 401,
            Self::Forbidden => 403,
            Self::NotFound
            | Self::ProfileNotFound
            | Self::FactNotFound
            | Self::KeyNotFound
            | Self::WebhookNotFound
            | Self::SegmentNotFound
            | Self::ComputedTraitNotFound
            | Self::ErasureNotFound
            | Self::NodeNotFound => 404,
            Self::MethodNotAllowed => 405,
            Self::Timeout => 408,
            Self::IdentifierShared
            | Self::IdentifierBlocked
            | Self::TokenMismatch
            | Self::RulesConflict
            | Self::ErasureConflict
            | Self::ClusterConflict => 409,
            Self::CursorExpired => 410,
            Self::TooLarge => 413,
            Self::RateLimited => 429,
            Self::Internal => 500,
            Self::Overloaded | Self::Unavailable | Self::AuditUnavailable | Self::DiskLow => 503,
            Self::StorageQuota => 507,
        }
    }

    /// Whether the same request may succeed later.
    pub fn is_retryable(self) -> bool {
        matches!(
            self,
            Self::RateLimited
                | Self::Overloaded
                | Self::Unavailable
                | Self::AuditUnavailable
                | Self::DiskLow
        )
    }

    /// The path of the page of the code.
    pub fn docs(self) -> String {
        format!("/docs/errors/{}", self.as_str())
    }
}

impl fmt::Display for ErrorCode {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        f.write_str(self.as_str())
    }
}

/// The body of an error response. Tracking routes use another form.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize, ToSchema)]
pub struct ErrorBody {
    /// The error.
    pub error: ErrorDetail,
    /// The id of the request in the logs of the nodes.
    #[serde(rename = "requestId", default, skip_serializing_if = "Option::is_none")]
    pub request_id: Option<String>,
}

/// The error of a request, or of one key of a batch lookup.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize, ToSchema)]
pub struct ErrorDetail {
    /// The stable code.
    pub code: ErrorCode,
    /// The reason and a way to correct it.
    pub message: String,
    /// The path of the documentation of the code.
    pub docs: String,
    /// The customers that share an identifier, if the caller may see them.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub successors: Option<Successors>,
}

/// The customers that share an identifier.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize, ToSchema)]
pub struct Successors {
    /// The profile ids of these customers, at most 16.
    pub profiles: Vec<String>,
    /// Whether there are more customers than listed.
    pub more: bool,
}

impl ErrorDetail {
    /// Creates an error with the documentation path of its code.
    pub fn new(code: ErrorCode, message: impl Into<String>) -> Self {
        Self { code, message: message.into(), docs: code.docs(), successors: None }
    }
}

impl ErrorBody {
    /// Creates a body with the documentation path of its code.
    pub fn new(code: ErrorCode, message: impl Into<String>) -> Self {
        Self { error: ErrorDetail::new(code, message), request_id: None }
    }
}

#[cfg(test)]
mod tests {
    #![allow(clippy::unwrap_used)]

    use super::*;

    #[test]
    fn the_text_is_what_serde_writes() {
        for code in ErrorCode::ALL {
            assert_eq!(serde_json::to_value(code).unwrap(), code.as_str());
        }
    }
}
