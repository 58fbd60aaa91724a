//! The profile of a customer.

use acquaint_api::ErrorBody;
use acquaint_api::profiles::{ProfileBody, TraitHistoryBody};
use acquaint_node::scopes::ReadOne;
use acquaint_node::{Authorized, LookupOptions};
use axum::extract::Path;
use axum::response::Response;
use serde::Deserialize;
use utoipa::IntoParams;

use crate::entity_tag::IfNoneMatch;
use crate::failure::Failure;
use crate::request::{ReadParameters, ReadQuery, Segment, respond};

/// The parameters of a profile lookup.
#[derive(Debug, Deserialize, IntoParams)]
#[into_params(parameter_in = Query)]
#[serde(deny_unknown_fields)]
pub(crate) struct ProfileParameters {
    /// The sections to return, separated by commas; by default all of them. Only on request:
    /// `story`, `accounts`, `computed`, `measures`, `stage`, `emotion` and `segments`.
    /// `computed.NAME` is one computed trait.
    fields: Option<String>,
    /// Whether to return the source and time of each trait.
    #[serde(default, deserialize_with = "acquaint_api::operations::boolean")]
    verbose: bool,
    /// The number of latest interactions to return, at most 100.
    #[serde(default)]
    interactions: usize,
    /// A time, RFC 3339. The profile then has the traits, preferences and consents of that time.
    as_of: Option<String>,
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
    caller: Authorized<ReadOne>,
    Segment(key): Segment,
    ReadQuery { parameters, at }: ReadQuery<ProfileParameters>,
    known: IfNoneMatch,
) -> Result<Response, Failure> {
    let key = caller.key(&key)?;
    let fields = parameters.fields.as_deref().map(|text| text.split(','));
    let options = LookupOptions::new(fields, parameters.verbose, parameters.interactions)?;
    let profile = match &parameters.as_of {
        None => caller.profile(&key, &options, &at).await?,
        Some(time) => caller.profile_as_of(key, time, options, &at).await?,
    };
    Ok(respond(profile, |body| known.json_text(body)))
}

/// The parameters of the history of a trait.
#[derive(Debug, Deserialize, IntoParams)]
#[into_params(parameter_in = Query)]
#[serde(deny_unknown_fields)]
pub(crate) struct HistoryParameters {
    /// Only values that were stated before this time, RFC 3339.
    to: Option<String>,
}

/// Get the values that a trait has had, latest first.
#[utoipa::path(
    get,
    path = "/v1/profiles/{key}/traits/{name}/history",
    tag = "profiles",
    params(
        ("key" = String, Path, description = "An identifier `namespace:value` or a profile id `pf_…`, percent-encoded."),
        ("name" = String, Path, description = "The name of the trait, percent-encoded."),
        HistoryParameters,
        ReadParameters,
    ),
    responses(
        (status = 200, description = "The history, with an `ETag`. That of an unknown trait is empty.", body = TraitHistoryBody),
        (status = 304, description = "The client has the response: it still has the tag in `If-None-Match`."),
        (status = 400, description = "The key or a parameter is invalid.", body = ErrorBody),
        (status = 404, description = "No customer has this key.", body = ErrorBody),
        (status = 409, description = "The identifier is shared by many customers, or blocked.", body = ErrorBody),
    ),
)]
pub(crate) async fn trait_history(
    caller: Authorized<ReadOne>,
    Path((key, name)): Path<(String, String)>,
    ReadQuery { parameters, at }: ReadQuery<HistoryParameters>,
    known: IfNoneMatch,
) -> Result<Response, Failure> {
    let history = caller.trait_history(caller.key(&key)?, name, parameters.to.as_deref(), &at);
    Ok(respond(history.await?, |body| known.json_text(body)))
}
