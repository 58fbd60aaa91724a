//! The scrub of the files of all nodes.

use acquaint_api::ErrorBody;
use acquaint_api::scrub::ScrubBody;
use acquaint_node::Authorized;
use acquaint_node::scopes::Erase;
use axum::Json;

use crate::failure::Failure;

/// Get the latest round of the scrub, with the progress of each node.
#[utoipa::path(
    get,
    path = "/v1/erasures/scrub",
    tag = "erasure",
    responses((status = 200, description = "The round.", body = ScrubBody)),
)]
pub(crate) async fn read_scrub(caller: Authorized<Erase>) -> Result<Json<ScrubBody>, Failure> {
    Ok(Json(caller.scrub().await?))
}

/// Let all nodes remove the bytes of erased and expired data from their files, in the background.
#[utoipa::path(
    post,
    path = "/v1/erasures/scrub",
    tag = "erasure",
    responses(
        (status = 200, description = "The new round. It includes all earlier erasures.", body = ScrubBody),
        (status = 409, description = "A node has an older version.", body = ErrorBody),
        (status = 503, description = "An erasure is still removing rows.", body = ErrorBody),
    ),
)]
pub(crate) async fn begin_scrub(caller: Authorized<Erase>) -> Result<Json<ScrubBody>, Failure> {
    Ok(Json(caller.begin_scrub().await?))
}
