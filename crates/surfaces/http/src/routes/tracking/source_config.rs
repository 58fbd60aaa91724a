//! The configuration that RudderStack's SDKs for browsers and apps load before they send messages.

use acquaint_node::scopes::Ingest;
use axum::Json;
use axum::extract::State;
use axum::http::{HeaderMap, Uri};
use axum::routing::{MethodRouter, get};
use serde_json::{Value, json};

use crate::app::App;
use crate::failure::TrackingFailure;
use crate::request::extract;

/// The paths: that of the apps, and that of the browsers.
pub(super) const PATHS: [&str; 2] = ["/sourceConfig", "/sourceConfig/"];

/// The route. The browser SDK detects ad blockers with a HEAD request.
pub(super) fn route() -> MethodRouter<App> {
    get(read).head(async || ())
}

/// A source without destinations, whose SDK reports nothing about itself.
async fn read(
    State(app): State<App>,
    uri: Uri,
    headers: HeaderMap,
) -> Result<Json<Value>, TrackingFailure> {
    let key = extract::parameter(uri.query().unwrap_or_default(), "writeKey");
    let sender = app.access.sender::<Ingest>(&headers, key.as_deref())?;
    let off = json!({"enabled": false});
    Ok(Json(json!({"source": {
        "id": sender.source,
        "name": sender.source,
        "writeKey": key.unwrap_or_default(),
        "workspaceId": sender.workspace.0.to_string(),
        "enabled": true,
        "config": {"statsCollection": {"errors": off, "metrics": off}},
        "destinations": [],
        "updatedAt": jiff::Timestamp::now().strftime("%FT%T%.3fZ").to_string(),
    }})))
}
