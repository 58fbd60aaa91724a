//! The changes of customers: as pages, or as a stream of server-sent events.
//!
//! - A stream has an event for each page, with the cursor as its id. Browsers and libraries send
//!   the last id when they connect again, and continue after it.
//! - Without changes, an event without data moves the id on, and shows that the stream is alive.
//! - A stream ends after some minutes, when its node stops, and when its token has ended or changed.

use std::time::Duration;

use acquaint_api::changes::{ChangeCursor, ChangesBody, ChangesQuery};
use acquaint_api::{ErrorBody, ErrorCode, TokenError};
use acquaint_node::scopes::ChangesRead;
use acquaint_node::{Authorized, ReadGuarantee};
use axum::Json;
use axum::extract::State;
use axum::http::header;
use axum::http::request::Parts;
use axum::response::sse::{Event, Sse};
use axum::response::{IntoResponse, Response};
use futures::{Stream, StreamExt};
use serde::Deserialize;
use tokio::time::Instant;
use utoipa::IntoParams;

use crate::app::App;
use crate::extractors::as_requested;
use crate::failure::Failure;
use crate::request::{Guarantees, ReadParameters, ReadQuery, respond};

/// The longest time without an event.
const SILENCE_SECONDS_MAX: u64 = 15;
/// The time after which a stream ends.
const STREAM_TIME_MAX: Duration = Duration::from_secs(600);

/// The page of changes to return.
#[derive(Debug, Deserialize, IntoParams)]
#[into_params(parameter_in = Query)]
#[serde(deny_unknown_fields)]
pub(crate) struct ChangesParameters {
    /// The `cursor` of the previous page. Without it, the page is empty, and its cursor is the
    /// current end of the changes.
    cursor: Option<String>,
    /// The number of changes after which a page ends, 1 to 1,000; by default 100.
    limit: Option<usize>,
    /// The time to wait for a change if there is none yet, 0 to 30 seconds; by default 0.
    #[serde(default)]
    wait: u64,
    /// The derived sections whose changes the page also names: `true`, or some of `segments`,
    /// `computed` and `accounts`, separated by commas.
    derived: Option<String>,
}

/// Read the changes of customers after a cursor. With the header `Accept: text/event-stream`, the
/// response is a stream of server-sent events.
#[utoipa::path(
    get,
    path = "/v1/changes",
    operation_id = "read_changes",
    tag = "changes",
    params(ChangesParameters, ReadParameters),
    responses(
        (status = 200, description = "The changes.", body = ChangesBody),
        (status = 400, description = "A parameter is invalid.", body = ErrorBody),
        (status = 410, description = "The changes after the cursor have been deleted.", body = ErrorBody),
        (status = 503, description = "Too many requests wait for changes.", body = ErrorBody),
    ),
)]
pub(crate) async fn read(
    caller: Authorized<ChangesRead>,
    State(app): State<App>,
    head: Parts,
    ReadQuery { parameters, at }: ReadQuery<ChangesParameters>,
) -> Result<Response, Failure> {
    let text = |name| head.headers.get(name).and_then(|value| value.to_str().ok());
    let is_stream = text(header::ACCEPT.as_str()).is_some_and(|kind| kind.contains("event-stream"));
    // A stream that connects again sends the same URL as at first.
    let last = if is_stream { text("last-event-id") } else { None };
    let cursor = last.or(parameters.cursor.as_deref()).map(str::parse).transpose();
    let cursor: Option<ChangeCursor> = cursor.map_err(|error: TokenError| {
        Failure::new(ErrorCode::InvalidToken, format!("`cursor`: {error}"))
    })?;
    let ChangesParameters { limit, wait, derived, .. } = parameters;
    let derived =
        derived.as_deref().unwrap_or("false").parse().map_err(|error| {
            Failure::new(ErrorCode::InvalidRequest, format!("`derived`: {error}"))
        })?;
    let mut query = ChangesQuery { derived, cursor, limit, ..ChangesQuery::default() };
    if !is_stream {
        let _place = (wait > 0).then(|| app.begin_wait(caller.workspace.0)).transpose()?;
        query.wait_seconds = wait;
        let page = caller.changes(&query, &at).await?;
        if wait > 0 {
            check_unchanged(&app, &head, &caller)?;
        }
        return Ok(respond(page, Json));
    }
    let place = app.begin_wait(caller.workspace.0)?;
    // The first page at once: its errors still have a status.
    let first = caller.changes(&query, &at).await?;
    let events = place.hold(events(app, head, caller, query, first.outcome?).map(Ok));
    Ok((Guarantees(first.reached), Sse::new(events)).into_response())
}

/// Fails if the token of a request has ended, or has got other rights, while the request waited.
fn check_unchanged(
    app: &App,
    head: &Parts,
    caller: &Authorized<ChangesRead>,
) -> Result<(), Failure> {
    let present = as_requested(app.access.caller::<ChangesRead>(&head.headers)?, head)?;
    if *present != **caller {
        let message = "the rights of the token have changed during the request: repeat it";
        return Err(Failure::new(ErrorCode::Unavailable, message));
    }
    Ok(())
}

/// The events of a stream, from its first page on.
fn events(
    app: App,
    head: Parts,
    caller: Authorized<ChangesRead>,
    query: ChangesQuery,
    first: ChangesBody,
) -> impl Stream<Item = Event> {
    let end = Instant::now() + STREAM_TIME_MAX;
    let state = (app, head, caller, query, Some(first));
    futures::stream::unfold(state, move |(app, head, caller, mut query, first)| async move {
        let page = match first {
            Some(first) => first,
            None if caller.is_stopping() || Instant::now() > end => return None,
            // The client connects again and receives the error with its status.
            None => caller.changes(&query, &ReadGuarantee::default()).await.ok()?.outcome.ok()?,
        };
        check_unchanged(&app, &head, &caller).ok()?;
        let event = Event::default().id(page.cursor.to_string());
        let event = if page.changes.is_empty() { event } else { event.json_data(&page).ok()? };
        query.cursor = Some(page.cursor);
        query.wait_seconds = SILENCE_SECONDS_MAX;
        Some((event, (app, head, caller, query, None)))
    })
}
