//! The search for customers.

use acquaint_api::ErrorBody;
use acquaint_api::search::{SearchBody, SearchRequest};
use acquaint_node::Authorized;
use acquaint_node::scopes::ProfilesRead;
use axum::Json;
use axum::response::Response;
use serde::Deserialize;
use utoipa::IntoParams;

use crate::failure::Failure;
use crate::request::{JsonBody, Parameters, ReadParameters, ReadQuery, respond};

/// The parameters of a search.
#[derive(Debug, Deserialize, IntoParams)]
#[into_params(parameter_in = Query)]
#[serde(deny_unknown_fields)]
pub(crate) struct SearchParameters {
    /// The query, such as `anna vogt city:Berlin`. Without one, every customer matches.
    #[serde(default)]
    q: String,
    /// The page size, 1 to 100; by default 20.
    limit: Option<usize>,
    /// The `next` token of the previous page.
    page: Option<String>,
    /// The order: `relevance`, `last_seen`, `first_seen`, `interactions`, `orders` or `revenue`,
    /// largest first. With `:asc`, smallest first.
    sort: Option<String>,
    /// The fields whose values to count, separated by commas: `channel`, `event`, or names of
    /// traits.
    facets: Option<String>,
    /// Whether the last word is complete. By default, words that begin with it match, too.
    #[serde(default, deserialize_with = "acquaint_api::operations::boolean")]
    complete: bool,
    /// Whether to explain the score of each customer.
    #[serde(default, deserialize_with = "acquaint_api::operations::boolean")]
    explain: bool,
}

/// Find customers by whatever is remembered of them.
#[utoipa::path(
    get,
    path = "/v1/search",
    operation_id = "search",
    tag = "profiles",
    params(SearchParameters, ReadParameters),
    responses(
        (status = 200, description = "A page of customers.", body = SearchBody),
        (status = 400, description = "The query or a parameter is invalid.", body = ErrorBody),
        (status = 410, description = "The list has changed, and must be read from its first page.", body = ErrorBody),
        (status = 503, description = "The index is being built, or does not include the position in `after` yet.", body = ErrorBody),
    ),
)]
pub(crate) async fn find(
    caller: Authorized<ProfilesRead>,
    ReadQuery { parameters, at }: ReadQuery<SearchParameters>,
) -> Result<Response, Failure> {
    let SearchParameters { q, limit, page, sort, facets, complete, explain } = parameters;
    let facets = facets.as_deref().unwrap_or_default().split(',').map(str::trim);
    let facets = facets.filter(|name| !name.is_empty()).map(str::to_owned).collect();
    let request =
        SearchRequest { query: q, limit, page, sort, facets, complete, explain, after: None };
    Ok(respond(caller.search(request, &at).await?, Json))
}

/// The same, with the parameters in the body.
#[utoipa::path(
    post,
    path = "/v1/search",
    operation_id = "search_with_body",
    tag = "profiles",
    params(ReadParameters),
    request_body = SearchRequest,
    responses(
        (status = 200, description = "A page of customers.", body = SearchBody),
        (status = 400, description = "The query or a member is invalid.", body = ErrorBody),
        (status = 410, description = "The list has changed, and must be read from its first page.", body = ErrorBody),
        (status = 503, description = "The index is being built, or does not include the position in `after` yet.", body = ErrorBody),
    ),
)]
pub(crate) async fn find_with_body(
    caller: Authorized<ProfilesRead>,
    Parameters(read): Parameters<ReadParameters>,
    JsonBody(request): JsonBody<SearchRequest>,
) -> Result<Response, Failure> {
    let at = read.or_after(request.after.clone())?.read_at()?;
    Ok(respond(caller.search(request, &at).await?, Json))
}
