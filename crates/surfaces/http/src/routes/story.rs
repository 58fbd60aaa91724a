//! The orders, matters and conversations of a customer.

use acquaint_api::ErrorBody;
use acquaint_api::story::{ConversationsPage, MattersPage, OrdersPage, StoryQuery};
use acquaint_node::scopes::ReadOne;
use acquaint_node::{Authorized, StoryPart};
use axum::response::Response;
use serde::Deserialize;
use utoipa::IntoParams;

use super::timeline::page_token;
use crate::entity_tag::IfNoneMatch;
use crate::failure::Failure;
use crate::request::{ReadParameters, ReadQuery, Segment, respond};

/// The parameters of a page of a story.
#[derive(Debug, Deserialize, IntoParams)]
#[into_params(parameter_in = Query)]
#[serde(deny_unknown_fields)]
pub(crate) struct StoryParameters {
    /// Only the entry with this id.
    id: Option<String>,
    /// Only entries in this state: that of an order; `open`, `overdue` or `closed` for matters;
    /// `open` or `ended` for conversations.
    state: Option<String>,
    /// Only entries that began on this day of the workspace or later, or from this time, RFC 3339.
    from: Option<String>,
    /// Only entries that began until the end of this day, or before this time.
    to: Option<String>,
    /// Whether to count and sum the entries of all pages.
    #[serde(default, deserialize_with = "acquaint_api::operations::boolean")]
    tally: bool,
    /// The page size, 1 to 200; by default 50.
    limit: Option<usize>,
    /// The `next` token of the previous page.
    page: Option<String>,
}

/// Get the orders of a customer.
#[utoipa::path(
    get,
    path = "/v1/profiles/{key}/orders",
    tag = "profiles",
    params(
        ("key" = String, Path, description = "An identifier `namespace:value` or a profile id `pf_…`, percent-encoded."),
        StoryParameters,
        ReadParameters,
    ),
    responses(
        (status = 200, description = "The page, with an `ETag`.", body = OrdersPage),
        (status = 304, description = "The client has the response: it still has the tag in `If-None-Match`."),
        (status = 400, description = "The key or a parameter is invalid.", body = ErrorBody),
        (status = 404, description = "No customer has this key.", body = ErrorBody),
        (status = 409, description = "The identifier is shared by many customers, or blocked.", body = ErrorBody),
        (status = 410, description = "The list has changed, and must be read from its first page.", body = ErrorBody),
    ),
)]
pub(crate) async fn orders(
    caller: Authorized<ReadOne>,
    Segment(key): Segment,
    query: ReadQuery<StoryParameters>,
    known: IfNoneMatch,
) -> Result<Response, Failure> {
    page(StoryPart::Orders, caller, &key, query, known).await
}

/// Get the matters of a customer.
#[utoipa::path(
    get,
    path = "/v1/profiles/{key}/matters",
    tag = "profiles",
    params(
        ("key" = String, Path, description = "An identifier `namespace:value` or a profile id `pf_…`, percent-encoded."),
        StoryParameters,
        ReadParameters,
    ),
    responses(
        (status = 200, description = "The page, with an `ETag`.", body = MattersPage),
        (status = 304, description = "The client has the response: it still has the tag in `If-None-Match`."),
        (status = 400, description = "The key or a parameter is invalid.", body = ErrorBody),
        (status = 404, description = "No customer has this key.", body = ErrorBody),
        (status = 409, description = "The identifier is shared by many customers, or blocked.", body = ErrorBody),
        (status = 410, description = "The list has changed, and must be read from its first page.", body = ErrorBody),
    ),
)]
pub(crate) async fn matters(
    caller: Authorized<ReadOne>,
    Segment(key): Segment,
    query: ReadQuery<StoryParameters>,
    known: IfNoneMatch,
) -> Result<Response, Failure> {
    page(StoryPart::Matters, caller, &key, query, known).await
}

/// Get the conversations of a customer.
#[utoipa::path(
    get,
    path = "/v1/profiles/{key}/conversations",
    tag = "profiles",
    params(
        ("key" = String, Path, description = "An identifier `namespace:value` or a profile id `pf_…`, percent-encoded."),
        StoryParameters,
        ReadParameters,
    ),
    responses(
        (status = 200, description = "The page, with an `ETag`.", body = ConversationsPage),
        (status = 304, description = "The client has the response: it still has the tag in `If-None-Match`."),
        (status = 400, description = "The key or a parameter is invalid.", body = ErrorBody),
        (status = 404, description = "No customer has this key.", body = ErrorBody),
        (status = 409, description = "The identifier is shared by many customers, or blocked.", body = ErrorBody),
        (status = 410, description = "The list has changed, and must be read from its first page.", body = ErrorBody),
    ),
)]
pub(crate) async fn conversations(
    caller: Authorized<ReadOne>,
    Segment(key): Segment,
    query: ReadQuery<StoryParameters>,
    known: IfNoneMatch,
) -> Result<Response, Failure> {
    page(StoryPart::Conversations, caller, &key, query, known).await
}

async fn page(
    part: StoryPart,
    caller: Authorized<ReadOne>,
    key: &str,
    ReadQuery { parameters, at }: ReadQuery<StoryParameters>,
    known: IfNoneMatch,
) -> Result<Response, Failure> {
    let key = caller.key(key)?;
    let StoryParameters { id, state, from, to, tally, limit, page } = parameters;
    let page = page_token(page)?;
    let query = StoryQuery { id, state, from, to, tally, limit, page, ..StoryQuery::default() };
    let page = caller.story_page(key, part, query, &at).await?;
    Ok(respond(page, |json| known.json_text(json)))
}
