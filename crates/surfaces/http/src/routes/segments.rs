//! Segments, their members and their transitions.

use acquaint_api::experience::{
    CatalogBody, MEMBERS_CSV_HEADER, MembersBody, MembersQuery, MembershipBody, PersonaBody,
    SegmentBody, SegmentMemberBody, SegmentRequest, SegmentsBody, TransitionsBody,
    TransitionsQuery,
};
use acquaint_api::limits::MEMBERS_PAGE_MAX;
use acquaint_api::{ErrorBody, ErrorCode};
use acquaint_node::scopes::{Admin, Export, ProfilesRead};
use acquaint_node::{Authorized, Error, Read, ReadGuarantee};
use axum::Json;
use axum::body::Body;
use axum::extract::{Path, State};
use axum::http::{HeaderMap, StatusCode, header};
use axum::response::{IntoResponse, Response};
use futures::{StreamExt, stream};
use serde::Deserialize;
use utoipa::{IntoParams, ToSchema};

use crate::app::App;
use crate::entity_tag::IfNoneMatch;
use crate::failure::Failure;
use crate::request::exports::Place;
use crate::request::{JsonBody, NoParameters, ReadParameters, ReadQuery, Segment, respond};

/// The page of members to return.
#[derive(Debug, Deserialize, IntoParams)]
#[into_params(parameter_in = Query)]
#[serde(deny_unknown_fields)]
pub(crate) struct MembersParameters {
    /// The page size, 1 to 1,000; by default 100.
    limit: Option<usize>,
    /// The `next` token of the previous page.
    page: Option<String>,
    /// Whether to list the members without the consent of the segment's trigger too.
    #[serde(default)]
    all: bool,
    /// `csv` gives the whole list instead of a page, as does `Accept: text/csv`.
    #[param(inline)]
    format: Option<Format>,
}

#[derive(Debug, PartialEq, Deserialize, ToSchema)]
#[serde(rename_all = "lowercase")]
enum Format {
    Json,
    Csv,
}

/// Get the segments with the numbers of their members.
#[utoipa::path(
    get,
    path = "/v1/segments",
    tag = "experience",
    params(ReadParameters),
    responses(
        (status = 200, description = "The segments with the numbers of their members.", body = SegmentsBody),
    ),
)]
pub(crate) async fn segments(
    caller: Authorized<ProfilesRead>,
    ReadQuery { at, .. }: ReadQuery<NoParameters>,
) -> Result<Response, Failure> {
    let body = caller.segments(&at).await?;
    Ok(respond(body, Json))
}

/// Get a segment with the number of its members.
#[utoipa::path(
    get,
    path = "/v1/segments/{name}",
    tag = "experience",
    params(("name" = String, Path, description = "The name of the segment."), ReadParameters),
    responses(
        (status = 200, description = "A segment with the number of its members.", body = SegmentBody),
        (status = 400, description = "The request is invalid.", body = ErrorBody),
        (status = 404, description = "The segment is unknown.", body = ErrorBody),
    ),
)]
pub(crate) async fn segment(
    caller: Authorized<ProfilesRead>,
    Segment(name): Segment,
    ReadQuery { at, .. }: ReadQuery<NoParameters>,
) -> Result<Response, Failure> {
    let body = caller.segment(&name, &at).await?;
    Ok(respond(body, Json))
}

/// Create or replace a segment, which then covers all stored history.
#[utoipa::path(
    put,
    path = "/v1/segments/{name}",
    tag = "experience",
    params(("name" = String, Path, description = "The name of the segment.")),
    request_body = SegmentRequest,
    responses(
        (status = 200, description = "The stored result.", body = SegmentBody),
        (status = 400, description = "The request is invalid.", body = ErrorBody),
        (status = 409, description = "A node needs an upgrade.", body = ErrorBody),
    ),
)]
pub(crate) async fn put_segment(
    caller: Authorized<Admin>,
    Segment(name): Segment,
    JsonBody(request): JsonBody<SegmentRequest>,
) -> Result<Json<SegmentBody>, Failure> {
    Ok(Json(caller.put_segment(&name, &request).await?))
}

/// Delete a segment.
#[utoipa::path(
    delete,
    path = "/v1/segments/{name}",
    tag = "experience",
    params(("name" = String, Path, description = "The name of the segment.")),
    responses(
        (status = 204, description = "The segment is deleted."),
        (status = 400, description = "Another segment uses it.", body = ErrorBody),
        (status = 404, description = "The segment is unknown.", body = ErrorBody),
        (status = 409, description = "A node needs an upgrade.", body = ErrorBody),
    ),
)]
pub(crate) async fn delete_segment(
    caller: Authorized<Admin>,
    Segment(name): Segment,
) -> Result<StatusCode, Failure> {
    caller.delete_segment(&name).await?;
    Ok(StatusCode::NO_CONTENT)
}

/// Get the names and values that a condition can compare, counted in a sample of customers.
#[utoipa::path(
    get,
    path = "/v1/catalog",
    tag = "experience",
    params(ReadParameters),
    responses(
        (status = 200, description = "The names and their values.", body = CatalogBody),
        (status = 400, description = "The request is invalid.", body = ErrorBody),
    ),
)]
pub(crate) async fn catalog(
    caller: Authorized<ProfilesRead>,
    ReadQuery { at, .. }: ReadQuery<NoParameters>,
) -> Result<Response, Failure> {
    Ok(respond(caller.catalog(&at).await?, Json))
}

/// Get the size of an unsaved segment, and up to 20 members.
#[utoipa::path(
    post,
    path = "/v1/segments/preview",
    tag = "experience",
    params(ReadParameters),
    request_body = SegmentRequest,
    responses(
        (status = 200, description = "The size of an unsaved segment, and up to 20 members.", body = MembersBody),
        (status = 400, description = "The request is invalid.", body = ErrorBody),
    ),
)]
pub(crate) async fn preview_segment(
    caller: Authorized<ProfilesRead>,
    ReadQuery { at, .. }: ReadQuery<NoParameters>,
    JsonBody(request): JsonBody<SegmentRequest>,
) -> Result<Response, Failure> {
    let body = caller.preview_segment(&request, &at).await?;
    Ok(respond(body, Json))
}

/// Get a page of the members of a segment who have its consent, or the whole list as CSV.
#[utoipa::path(
    get,
    path = "/v1/segments/{name}/members",
    tag = "experience",
    params(
        ("name" = String, Path, description = "The name of the segment."),
        MembersParameters,
        ReadParameters,
    ),
    responses(
        (status = 200, description = "The members.", content((MembersBody = "application/json"), (String = "text/csv"))),
        (status = 400, description = "The request is invalid.", body = ErrorBody),
        (status = 404, description = "The segment is unknown.", body = ErrorBody),
    ),
)]
pub(crate) async fn members(
    caller: Authorized<ProfilesRead>,
    State(app): State<App>,
    headers: HeaderMap,
    Segment(name): Segment,
    ReadQuery { parameters, at }: ReadQuery<MembersParameters>,
) -> Result<Response, Failure> {
    let MembersParameters { limit, page, all, format } = parameters;
    let accept = headers.get(header::ACCEPT).and_then(|value| value.to_str().ok());
    let is_csv = format
        .map_or(accept.is_some_and(|kind| kind.starts_with("text/csv")), |own| own == Format::Csv);
    if is_csv {
        return csv(caller, &app, name, largest(page, all), &at).await;
    }
    Ok(respond(caller.members(&name, &MembersQuery { limit, page, all }, &at).await?, Json))
}

/// Streams the members, page by page. An error after the first page breaks the connection.
async fn csv(
    caller: Authorized<ProfilesRead>,
    app: &App,
    name: String,
    query: MembersQuery,
    at: &ReadGuarantee,
) -> Result<Response, Failure> {
    let place = app.begin_export(caller.workspace.0)?;
    let Read { reached, outcome } = caller.members(&name, &query, at).await?;
    let file = outcome
        .map_err(Failure::from)
        .and_then(|first| file(caller, name, query.all, place, first));
    Ok(respond(Read { reached, outcome: file }, |file| file))
}

/// The query for a page of the largest size.
fn largest(page: Option<String>, all: bool) -> MembersQuery {
    MembersQuery { limit: Some(MEMBERS_PAGE_MAX), page, all }
}

/// The file that begins with the page `first`. It owns the place until it ends.
fn file(
    caller: Authorized<ProfilesRead>,
    name: String,
    all: bool,
    place: Place,
    first: MembersBody,
) -> Result<Response, Failure> {
    // A file has no place for the mark.
    if first.building.is_some() {
        let message = "this node has not evaluated all customers yet: repeat the request later";
        return Err(Failure::new(ErrorCode::Unavailable, message));
    }
    let lines = |page: &MembersBody| {
        page.members.iter().map(SegmentMemberBody::csv_line).collect::<String>()
    };
    let start = MEMBERS_CSV_HEADER.to_owned() + &lines(&first);
    let file = format!("attachment; filename=\"{name}.csv\"");
    let rest =
        stream::try_unfold((caller, name, first.next), move |(caller, name, next)| async move {
            if next.is_none() {
                return Ok(None);
            }
            let (query, at) = (largest(next, all), ReadGuarantee::default());
            let page = caller.members(&name, &query, &at).await?.outcome?;
            if page.building.is_some() && page.position.is_some() {
                return Err(Error::conflict("the segment has changed during its export"));
            }
            Ok(Some((lines(&page), (caller, name, page.next))))
        });
    let headers =
        [(header::CONTENT_TYPE, "text/csv; charset=utf-8"), (header::CONTENT_DISPOSITION, &file)];
    Ok((headers, Body::from_stream(place.hold(stream::iter([Ok(start)]).chain(rest))))
        .into_response())
}

/// Get the measured facts about the members of a segment.
#[utoipa::path(
    get,
    path = "/v1/segments/{name}/persona",
    tag = "experience",
    params(("name" = String, Path, description = "The name of the segment."), ReadParameters),
    responses(
        (status = 200, description = "The measured facts about the members of a segment.", body = PersonaBody),
        (status = 400, description = "The request is invalid.", body = ErrorBody),
        (status = 404, description = "The segment is unknown.", body = ErrorBody),
    ),
)]
pub(crate) async fn persona(
    caller: Authorized<ProfilesRead>,
    Segment(name): Segment,
    ReadQuery { at, .. }: ReadQuery<NoParameters>,
) -> Result<Response, Failure> {
    let body = caller.persona(&name, &at).await?;
    Ok(respond(body, Json))
}

/// Get the conditions that decide whether a customer is in a segment.
#[utoipa::path(
    get,
    path = "/v1/profiles/{key}/segments/{name}/explain",
    tag = "experience",
    params(
        ("key" = String, Path, description = "An identifier `namespace:value` or a profile id `pf_…`, percent-encoded."),
        ("name" = String, Path, description = "The name of the segment."),
        ReadParameters,
    ),
    responses(
        (status = 200, description = "The conditions that decide whether a customer is in a segment.", body = MembershipBody),
        (status = 304, description = "The client has the response: it still has the tag in `If-None-Match`."),
        (status = 400, description = "The request is invalid.", body = ErrorBody),
        (status = 404, description = "The customer or the segment is unknown.", body = ErrorBody),
        (status = 409, description = "The identifier is shared by many customers, or blocked.", body = ErrorBody),
    ),
)]
pub(crate) async fn explain_membership(
    caller: Authorized<ProfilesRead>,
    Path((key, name)): Path<(String, String)>,
    ReadQuery { at, .. }: ReadQuery<NoParameters>,
    known: IfNoneMatch,
) -> Result<Response, Failure> {
    let body = caller.explain_membership(&key, &name, &at).await?;
    Ok(respond(body, |body| known.json(&body)))
}

/// Get a page of the entries into segments and the exits from them.
#[utoipa::path(
    get,
    path = "/v1/segments/changes",
    tag = "experience",
    params(TransitionsQuery, ReadParameters),
    responses(
        (status = 200, description = "A page of the entries into segments and the exits from them.", body = TransitionsBody),
        (status = 400, description = "The request is invalid.", body = ErrorBody),
        (status = 404, description = "The segment is unknown.", body = ErrorBody),
        (status = 410, description = "The transitions after the cursor have been deleted.", body = ErrorBody),
    ),
)]
pub(crate) async fn transitions(
    caller: Authorized<Export>,
    State(app): State<App>,
    ReadQuery { parameters, at }: ReadQuery<TransitionsQuery>,
) -> Result<Response, Failure> {
    let _place =
        (parameters.wait > Some(0)).then(|| app.begin_wait(caller.workspace.0)).transpose()?;
    let body = caller.transitions(&parameters, &at).await?;
    Ok(respond(body, Json))
}
