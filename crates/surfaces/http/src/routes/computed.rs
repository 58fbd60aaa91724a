//! The definitions of computed traits.

use acquaint_api::ErrorBody;
use acquaint_api::experience::{
    CheckedComputedTrait, ComputedTraitBody, ComputedTraitRequest, ComputedTraitsBody,
};
use acquaint_node::Authorized;
use acquaint_node::scopes::{Admin, ProfilesRead};
use axum::Json;
use axum::http::StatusCode;
use axum::response::Response;

use crate::failure::Failure;
use crate::request::{JsonBody, NoParameters, ReadParameters, ReadQuery, Segment, respond};

/// Get the definitions of the computed traits.
#[utoipa::path(
    get,
    path = "/v1/computed-traits",
    operation_id = "computed_traits",
    tag = "experience",
    params(ReadParameters),
    responses(
        (status = 200, description = "The traits that the caller may read.", body = ComputedTraitsBody),
    ),
)]
pub(crate) async fn list(
    caller: Authorized<ProfilesRead>,
    ReadQuery { at, .. }: ReadQuery<NoParameters>,
) -> Result<Response, Failure> {
    Ok(respond(caller.computed_traits(&at).await?, Json))
}

/// Get the definition of a computed trait.
#[utoipa::path(
    get,
    path = "/v1/computed-traits/{name}",
    operation_id = "computed_trait",
    tag = "experience",
    params(("name" = String, Path, description = "The name of the trait."), ReadParameters),
    responses(
        (status = 200, description = "The definition, with the segments that use it.", body = ComputedTraitBody),
        (status = 404, description = "The trait is unknown.", body = ErrorBody),
    ),
)]
pub(crate) async fn read(
    caller: Authorized<ProfilesRead>,
    Segment(name): Segment,
    ReadQuery { at, .. }: ReadQuery<NoParameters>,
) -> Result<Response, Failure> {
    Ok(respond(caller.computed_trait(&name, &at).await?, Json))
}

/// Create or replace a computed trait, which then covers the stored history.
#[utoipa::path(
    put,
    path = "/v1/computed-traits/{name}",
    operation_id = "put_computed_trait",
    tag = "experience",
    params(("name" = String, Path, description = "The name of the trait.")),
    request_body = ComputedTraitRequest,
    responses(
        (status = 200, description = "The stored definition, with `warnings` if it reads nothing.", body = ComputedTraitBody),
        (status = 400, description = "The name or the definition is invalid.", body = ErrorBody),
        (status = 409, description = "A node needs an upgrade.", body = ErrorBody),
    ),
)]
pub(crate) async fn put(
    caller: Authorized<Admin>,
    Segment(name): Segment,
    JsonBody(request): JsonBody<ComputedTraitRequest>,
) -> Result<Json<CheckedComputedTrait>, Failure> {
    Ok(Json(caller.put_checked_computed_trait(&name, &request).await?))
}

/// Delete a computed trait.
#[utoipa::path(
    delete,
    path = "/v1/computed-traits/{name}",
    operation_id = "delete_computed_trait",
    tag = "experience",
    params(("name" = String, Path, description = "The name of the trait.")),
    responses(
        (status = 204, description = "The trait is deleted."),
        (status = 400, description = "A segment or a stage uses it.", body = ErrorBody),
        (status = 404, description = "The trait is unknown.", body = ErrorBody),
    ),
)]
pub(crate) async fn delete(
    caller: Authorized<Admin>,
    Segment(name): Segment,
) -> Result<StatusCode, Failure> {
    caller.delete_computed_trait(&name).await?;
    Ok(StatusCode::NO_CONTENT)
}
