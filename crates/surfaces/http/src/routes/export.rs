//! The export of a workspace as NDJSON, in canonical order.
//!
//! - The server writes the stream while the client reads it. A slow client uses the memory of a few
//!   chunks, and a client that disconnects ends the export.
//! - If an export fails, its last line is the error, and the server closes the connection without
//!   the end of the body. A client thus never takes a part for the whole.

use std::time::Duration;

use acquaint_api::ErrorBody;
use acquaint_node::scopes::Export;
use acquaint_node::{Authorized, Chunks, Error};
use axum::body::Body;
use axum::extract::State;
use axum::http::header;
use axum::response::{IntoResponse, Response};
use bytes::Bytes;
use futures::{StreamExt, stream};

use crate::app::App;
use crate::failure::Failure;
use crate::request::exports::Place;
use crate::request::{NoParameters, ReadParameters, ReadQuery, respond};

/// The time between the error line and the end of the connection, in which the client receives the
/// line.
const ERROR_LINE_TIME: Duration = Duration::from_secs(1);

const EXPORT_FILE: &str = "attachment; filename=\"export.ndjson\"";

/// Export all profiles, interactions, operator facts and safeguards, one JSON object per line.
#[utoipa::path(
    get,
    path = "/v1/export",
    tag = "export",
    params(ReadParameters),
    responses(
        (status = 200, description = "Lines of JSON.",
            content_type = "application/x-ndjson", body = acquaint_api::profiles::ExportLine),
        (status = 503, description = "Too many exports are running.", body = ErrorBody),
    ),
)]
pub(crate) async fn export(
    caller: Authorized<Export>,
    State(app): State<App>,
    ReadQuery { at, .. }: ReadQuery<NoParameters>,
) -> Result<Response, Failure> {
    let place = app.begin_export(caller.workspace.0)?;
    let chunks = caller.export(&at).await?;
    Ok(respond(chunks, |chunks| lines(chunks, place, EXPORT_FILE)))
}

/// A streaming response of lines. Browsers save it as a file instead of showing it.
pub(super) fn lines(mut chunks: Chunks, place: Place, file: &'static str) -> Response {
    let chunks = place.hold(stream::poll_fn(move |context| chunks.poll_recv(context)));
    let stream = stream::unfold((chunks.boxed(), None), |(mut chunks, failed)| async move {
        if let Some(error) = failed {
            tokio::time::sleep(ERROR_LINE_TIME).await;
            return Some((Err(error), (chunks, None)));
        }
        let (chunk, failed) = match chunks.next().await? {
            Ok(chunk) => (chunk, None),
            Err(error) => {
                tracing::error!(%error, "export failed");
                (error_line(&error), Some(error))
            }
        };
        Some((Ok(chunk), (chunks, failed)))
    });
    let headers =
        [(header::CONTENT_TYPE, "application/x-ndjson"), (header::CONTENT_DISPOSITION, file)];
    (headers, Body::from_stream(stream)).into_response()
}

/// The error as the last line of an export.
fn error_line(error: &Error) -> Bytes {
    let mut line = serde_json::to_vec(&ErrorBody { error: error.detail(), request_id: None })
        .unwrap_or_default();
    line.push(b'\n');
    line.into()
}
