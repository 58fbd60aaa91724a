//! The members of a segment, also as CSV, and its transitions, for which a request can wait.

use acquaint_api::experience::{
    MEMBERS_CSV_HEADER, MembersBody, MembersQuery, SegmentMemberBody, TransitionsBody,
    TransitionsQuery,
};
use acquaint_api::limits::MEMBERS_PAGE_MAX;
use acquaint_api::{ErrorBody, ErrorCode};
use acquaint_node::scopes::{Export, ProfilesRead};
use acquaint_node::{Authorized, Error, Read, ReadGuarantee};
use axum::Json;
use axum::body::Body;
use axum::extract::State;
use axum::http::{HeaderMap, header};
use axum::response::{IntoResponse, Response};
use futures::{StreamExt, stream};
use serde::Deserialize;
use utoipa::{IntoParams, ToSchema};

use crate::app::App;
use crate::failure::Failure;
use crate::request::exports::Place;
use crate::request::{ReadParameters, ReadQuery, Segment, respond};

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
