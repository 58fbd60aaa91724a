//! The profile of a customer.

use acquaint_api::ErrorBody;
use acquaint_api::profiles::{IdentifiersBody, ProfileBody};
use acquaint_node::scopes::ProfilesRead;
use acquaint_node::{Authorized, LookupOptions};
use axum::response::Response;
use serde::Deserialize;
use utoipa::IntoParams;

use crate::entity_tag::IfNoneMatch;
use crate::failure::Failure;
use crate::request::{NoParameters, ReadParameters, ReadQuery, Segment, extract, respond};

/// The parameters of a profile lookup.
#[derive(Debug, Deserialize, IntoParams)]
#[into_params(parameter_in = Query)]
#[serde(deny_unknown_fields)]
pub(crate) struct ProfileParameters {
    /// The sections to return, separated by commas; by default all of them, except `story`.
    fields: Option<String>,
    /// Whether to return the source and time of each trait.
    #[serde(default, deserialize_with = "extract::boolean")]
    verbose: bool,
    /// The number of latest interactions to return, at most 100.
    #[serde(default)]
    interactions: usize,
}

/// Get the profile of a customer.
#[utoipa::path(
    get,
    path = "/v1/profiles/{key}",
    tag = "profiles",
    params(
        ("key" = String, Path, description = "An identifier `namespace:value` or a profile id `pf_…`, percent-encoded."),
        ProfileParameters,
        ReadParameters,
    ),
    responses(
        (status = 200, description = "The profile, with an `ETag`.", body = ProfileBody),
        (status = 304, description = "The client has the response: it still has the tag in `If-None-Match`."),
        (status = 400, description = "The key or a parameter is invalid.", body = ErrorBody),
        (status = 404, description = "No customer has this key.", body = ErrorBody),
        (status = 409, description = "The identifier is shared by many customers, or blocked.", body = ErrorBody),
    ),
)]
pub(crate) async fn profile(
    caller: Authorized<ProfilesRead>,
    Segment(key): Segment,
    ReadQuery { parameters, at }: ReadQuery<ProfileParameters>,
    known: IfNoneMatch,
) -> Result<Response, Failure> {
    let key = extract::key(&key)?;
    let fields = parameters.fields.as_deref().map(|text| text.split(','));
    let options = LookupOptions::new(fields, parameters.verbose, parameters.interactions)?;
    Ok(respond(caller.profile(&key, &options, &at).await?, |body| known.json_text(body)))
}

/// Get all identifiers of a customer.
#[utoipa::path(
    get,
    path = "/v1/profiles/{key}/identifiers",
    tag = "profiles",
    params(
        ("key" = String, Path, description = "An identifier `namespace:value` or a profile id `pf_…`, percent-encoded."),
        ReadParameters,
    ),
    responses(
        (status = 200, description = "The identifiers, with an `ETag`.", body = IdentifiersBody),
        (status = 304, description = "The client has the response: it still has the tag in `If-None-Match`."),
        (status = 404, description = "No customer has this key.", body = ErrorBody),
        (status = 409, description = "The identifier is shared by many customers, or blocked.", body = ErrorBody),
    ),
)]
pub(crate) async fn identifiers(
    caller: Authorized<ProfilesRead>,
    Segment(key): Segment,
    ReadQuery { at, .. }: ReadQuery<NoParameters>,
    known: IfNoneMatch,
) -> Result<Response, Failure> {
    let key = extract::key(&key)?;
    let identifiers = caller.identifiers(key, &at).await?;
    Ok(respond(identifiers, |body| known.json(&body)))
}
