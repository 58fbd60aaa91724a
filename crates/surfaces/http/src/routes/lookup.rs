//! The profiles of many customers in one request.

use acquaint_api::ErrorBody;
use acquaint_api::profiles::{LookupBody, LookupRequest};
use acquaint_node::scopes::ProfilesRead;
use acquaint_node::{Authorized, LookupOptions, Read};
use axum::Json;
use axum::response::Response;

use crate::failure::Failure;
use crate::json_text::JsonText;
use crate::request::{JsonBody, Parameters, ReadParameters, respond};

/// Get up to 1,000 profiles. An error for one key does not affect the others.
#[utoipa::path(
    post,
    path = "/v1/profiles/lookup",
    tag = "profiles",
    params(ReadParameters),
    request_body = LookupRequest,
    responses(
        (status = 200, description = "One answer per key, in the order of the request.", body = LookupBody),
        (status = 400, description = "The request is invalid.", body = ErrorBody),
        (status = 413, description = "The request exceeds 1,000 keys, or 5,000 interactions in total.", body = ErrorBody),
    ),
)]
pub(crate) async fn lookup(
    caller: Authorized<ProfilesRead>,
    Parameters(read): Parameters<ReadParameters>,
    JsonBody(mut request): JsonBody<LookupRequest>,
) -> Result<Response, Failure> {
    let caller = caller.for_purpose(request.purpose.as_deref())?.with_proof(request.proof)?;
    let options = LookupOptions::of_many(&request)?;
    let at = read.or_after(request.after.take())?.read_at()?;
    let profiles = caller.profiles(std::mem::take(&mut request.keys), options, &at).await?;
    let selection = caller.selection(&request);
    if selection.is_plain() {
        return Ok(respond(profiles, JsonText));
    }
    let selected = profiles.outcome.and_then(|json| caller.selected(&json, &selection));
    Ok(respond(Read { reached: profiles.reached, outcome: selected }, Json))
}
