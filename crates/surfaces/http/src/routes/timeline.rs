//! The interactions of a customer.

use acquaint_api::profiles::{TimelinePage, TimelineQuery};
use acquaint_api::{ErrorBody, ErrorCode, PageToken, TokenError};
use acquaint_node::scopes::ReadOne;
use acquaint_node::{Authorized, RecallOptions, TimelineOptions};
use axum::response::Response;
use serde::Deserialize;
use utoipa::IntoParams;

use crate::entity_tag::IfNoneMatch;
use crate::failure::Failure;
use crate::request::{ReadParameters, ReadQuery, Segment, respond};

/// The parameters of a timeline page.
#[derive(Debug, Deserialize, IntoParams)]
#[into_params(parameter_in = Query)]
#[serde(deny_unknown_fields)]
pub(crate) struct TimelineParameters {
    /// Words or a whole question. The page then has the interactions that fit best, with `hits`.
    /// `|` separates several wordings.
    q: Option<String>,
    /// Whether to return the traits that the interactions changed. A search always has them.
    #[serde(default, deserialize_with = "acquaint_api::operations::boolean")]
    changes: bool,
    /// Whether the first page counts and sums all matches. It implies `changes`. In a search, the
    /// hits with all words of a wording then come first, and `q=*` matches everything.
    #[serde(default, deserialize_with = "acquaint_api::operations::boolean")]
    tally: bool,
    /// Only interactions of this channel.
    channel: Option<String>,
    /// Only interactions with this event.
    event: Option<String>,
    /// Only interactions at this time or later, RFC 3339, or from this day of the workspace on.
    from: Option<String>,
    /// Only interactions before this time, RFC 3339, or until the end of this day.
    to: Option<String>,
    /// The page size, 1 to 1,000; by default 50. With `q`, 1 to 100; by default 10.
    limit: Option<usize>,
    /// The `next` token of the previous page.
    page: Option<String>,
}

/// Get a page of the interactions of a customer, latest first, or search them.
#[utoipa::path(
    get,
    path = "/v1/profiles/{key}/timeline",
    tag = "profiles",
    params(
        ("key" = String, Path, description = "An identifier `namespace:value` or a profile id `pf_…`, percent-encoded."),
        TimelineParameters,
        ReadParameters,
    ),
    responses(
        (status = 200, description = "The page, with an `ETag`.", body = TimelinePage),
        (status = 304, description = "The client has the response: it still has the tag in `If-None-Match`."),
        (status = 400, description = "The key or a parameter is invalid.", body = ErrorBody),
        (status = 404, description = "No customer has this key.", body = ErrorBody),
        (status = 409, description = "The identifier is shared by many customers, or blocked.", body = ErrorBody),
    ),
)]
pub(crate) async fn timeline(
    caller: Authorized<ReadOne>,
    Segment(key): Segment,
    ReadQuery { parameters, at }: ReadQuery<TimelineParameters>,
    known: IfNoneMatch,
) -> Result<Response, Failure> {
    let key = caller.key(&key)?;
    let TimelineParameters { q, changes, tally, channel, event, from, to, limit, page } =
        parameters;
    let page = page_token(page)?;
    let query = TimelineQuery {
        q,
        changes,
        tally,
        channel,
        event,
        from,
        to,
        limit,
        page,
        at: Default::default(),
    };
    let query = caller.with_instants(query)?;
    let page = if query.is_recall() {
        caller.recall(key, RecallOptions::new(&query)?, &at).await?
    } else {
        caller.timeline_json(key, TimelineOptions::try_from(&query)?, &at).await?
    };
    Ok(respond(page, |json| known.json_text(json)))
}

/// Parses the parameter `page`.
pub(super) fn page_token(page: Option<String>) -> Result<Option<PageToken>, Failure> {
    page.as_deref().map(str::parse).transpose().map_err(|error: TokenError| {
        Failure::new(ErrorCode::InvalidToken, format!("`page`: {error}"))
    })
}
