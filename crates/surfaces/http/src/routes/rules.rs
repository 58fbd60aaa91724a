//! The identity rules of a workspace.

use acquaint_api::profiles::{EpochBody, RulesBody, RulesRequest, RulesTextBody};
use acquaint_api::{ErrorBody, ErrorCode};
use acquaint_node::Authorized;
use acquaint_node::scopes::{Admin, FactsRead};
use axum::Json;
use axum::http::StatusCode;

use crate::failure::Failure;
use crate::request::{JsonBody, Segment};

/// List the epochs of the identity rules: serving, building, previous.
#[utoipa::path(
    get,
    path = "/v1/identity/rules",
    operation_id = "list_rules",
    tag = "identity",
    responses((status = 200, description = "The epochs.", body = RulesBody)),
)]
pub(crate) async fn list(caller: Authorized<FactsRead>) -> Result<Json<RulesBody>, Failure> {
    Ok(Json(caller.rules().await?))
}

/// Get the rules file of an epoch.
#[utoipa::path(
    get,
    path = "/v1/identity/rules/{epoch}",
    tag = "identity",
    params(("epoch" = u32, Path, description = "The number of the epoch.")),
    responses(
        (status = 200, description = "The text of the file.", body = RulesTextBody),
        (status = 400, description = "The rules of this epoch are no longer stored.", body = ErrorBody),
    ),
)]
pub(crate) async fn text(
    caller: Authorized<FactsRead>,
    Segment(epoch): Segment,
) -> Result<Json<RulesTextBody>, Failure> {
    Ok(Json(caller.rules_text(number(&epoch)?).await?))
}

/// Build a new epoch from other rules, beside the serving one.
#[utoipa::path(
    post,
    path = "/v1/identity/rules",
    tag = "identity",
    request_body = RulesRequest,
    responses(
        (status = 202, description = "The build has started.", body = EpochBody),
        (status = 400, description = "The rules are invalid.", body = ErrorBody),
        (status = 409, description = "Another epoch is being built or removed.", body = ErrorBody),
    ),
)]
pub(crate) async fn build(
    caller: Authorized<Admin>,
    JsonBody(request): JsonBody<RulesRequest>,
) -> Result<(StatusCode, Json<EpochBody>), Failure> {
    let epoch = caller.build_rules(&request).await?;
    Ok((StatusCode::ACCEPTED, Json(epoch)))
}

/// Switch to a complete epoch. Lookups after the response follow its rules.
#[utoipa::path(
    post,
    path = "/v1/identity/rules/{epoch}/switch",
    tag = "identity",
    params(("epoch" = u32, Path, description = "The number of the new epoch.")),
    responses(
        (status = 200, description = "The epochs after the switch.", body = RulesBody),
        (status = 409, description = "The epoch is not complete.", body = ErrorBody),
    ),
)]
pub(crate) async fn switch(
    caller: Authorized<Admin>,
    Segment(epoch): Segment,
) -> Result<Json<RulesBody>, Failure> {
    Ok(Json(caller.switch_rules(number(&epoch)?).await?))
}

/// Cancel the build of an epoch.
#[utoipa::path(
    delete,
    path = "/v1/identity/rules/{epoch}",
    tag = "identity",
    params(("epoch" = u32, Path, description = "The number of the epoch that is being built.")),
    responses(
        (status = 204, description = "The build is canceled."),
        (status = 409, description = "The epoch is not being built.", body = ErrorBody),
    ),
)]
pub(crate) async fn cancel(
    caller: Authorized<Admin>,
    Segment(epoch): Segment,
) -> Result<StatusCode, Failure> {
    caller.cancel_rules(number(&epoch)?).await?;
    Ok(StatusCode::NO_CONTENT)
}

fn number(text: &str) -> Result<u32, Failure> {
    text.parse().map_err(|_| {
        let message = format!(
            "invalid epoch `{text}`: expected a number; GET /v1/identity/rules lists the epochs"
        );
        Failure::new(ErrorCode::InvalidRequest, message)
    })
}
