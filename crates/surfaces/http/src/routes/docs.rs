//! The documentation within the server: a page for each error code.

use acquaint_api::{ErrorBody, ErrorCode};
use axum::http::header;
use axum::response::IntoResponse;

use crate::failure::Failure;
use crate::request::Segment;

/// The paths of the interactive documentation.
pub(crate) const TRY_IT_OUT_PATHS: [&str; 3] = ["/docs", "/docs/", "/docs/{*rest}"];

macro_rules! error_pages {
    ($($code:literal),* $(,)?) => {
        [$(($code, include_str!(concat!(env!("CARGO_MANIFEST_DIR"), "/../../../docs/errors/", $code, ".md")))),*]
    };
}

/// The error codes and their pages. They are part of the program, so the link in an error always
/// works.
pub(crate) const ERROR_PAGES: [(&str, &str); ErrorCode::ALL.len()] = error_pages![
    "invalid_request",
    "invalid_json",
    "invalid_encoding",
    "invalid_message",
    "too_large",
    "invalid_key",
    "invalid_token",
    "token_mismatch",
    "invalid_rules",
    "invalid_query",
    "invalid_segment",
    "invalid_computed_trait",
    "unauthorized",
    "forbidden",
    "not_found",
    "profile_not_found",
    "fact_not_found",
    "key_not_found",
    "webhook_not_found",
    "segment_not_found",
    "computed_trait_not_found",
    "erasure_not_found",
    "node_not_found",
    "method_not_allowed",
    "timeout",
    "identifier_shared",
    "identifier_blocked",
    "rules_conflict",
    "erasure_conflict",
    "cluster_conflict",
    "cursor_expired",
    "rate_limited",
    "storage_quota",
    "overloaded",
    "unavailable",
    "audit_unavailable",
    "disk_low",
    "internal",
];

/// Get the page of an error code, with its meaning and solution.
#[utoipa::path(
    get,
    path = "/docs/errors/{code}",
    tag = "service",
    params(("code" = String, Path, description = "The error code.")),
    responses(
        (status = 200, description = "The page.", content_type = "text/markdown", body = String),
        (status = 404, description = "The code does not exist.", body = ErrorBody),
    ),
)]
pub(crate) async fn error_page(Segment(code): Segment) -> Result<impl IntoResponse, Failure> {
    let page = ERROR_PAGES.into_iter().find(|(known, _)| *known == code);
    let (_, page) = page.ok_or_else(|| Failure::new(ErrorCode::NotFound, "unknown error code"))?;
    Ok(([(header::CONTENT_TYPE, "text/markdown; charset=utf-8")], page))
}
