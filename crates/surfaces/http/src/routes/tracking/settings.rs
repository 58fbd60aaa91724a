//! The settings that analytics.js and the mobile SDKs load before they send messages.
//!
//! The settings name this host as the destination, so a site only has to change one host name.

use acquaint_api::ErrorCode;
use axum::Json;
use axum::extract::rejection::PathRejection;
use axum::extract::{Path, State};
use axum::http::{HeaderMap, Uri};
use serde_json::{Value, json};

use super::error_schema::TrackingError;
use crate::app::App;
use crate::failure::{Failure, TrackingFailure};
use crate::request::origin;

/// Get the settings of an SDK in a browser or an app.
#[utoipa::path(
    get,
    path = "/v1/projects/{write_key}/settings",
    tag = "tracking",
    params(("write_key" = String, Path, description = "The write key of the SDK.")),
    responses(
        (status = 200, description = "The settings.", body = Value),
        (status = 404, description = "The write key does not exist.", body = TrackingError),
        (status = 503, description = "The node is overloaded or not ready.", body = TrackingError),
    ),
)]
pub(crate) async fn settings(
    State(app): State<App>,
    write_key: Result<Path<String>, PathRejection>,
    uri: Uri,
    headers: HeaderMap,
) -> Result<Json<Value>, TrackingFailure> {
    // No write key has a path that cannot be decoded.
    let known = write_key.ok().filter(|Path(write_key)| app.access.accepts_write_key(write_key));
    match known {
        Some(Path(write_key)) => {
            Ok(Json(body(&write_key, &uri, &headers, app.options.tls.is_some())))
        }
        None => Err(Failure::new(ErrorCode::NotFound, "unknown write key").into()),
    }
}

fn body(write_key: &str, uri: &Uri, headers: &HeaderMap, has_tls: bool) -> Value {
    let host = origin::host(uri, headers);
    let mut segment = json!({"apiKey": write_key, "apiHost": format!("{host}/v1")});
    if let Some(protocol) = origin::scheme(headers, has_tls).or(is_local(host).then_some("http")) {
        segment["protocol"] = protocol.into();
    }
    json!({"integrations": {"Segment.io": segment}})
}

/// Whether a host is the machine of the client. Behind another one, a proxy is assumed to have
/// HTTPS, which is the default of the SDKs.
fn is_local(host: &str) -> bool {
    let name = host.rsplit_once(':').map_or(host, |(name, _)| name);
    matches!(name, "localhost" | "127.0.0.1" | "[::1]")
}

#[cfg(test)]
mod tests {
    #![allow(clippy::unwrap_used)]

    use super::*;

    fn check(headers: &[(&'static str, &str)], expected: Value) {
        let headers = headers
            .iter()
            .map(|(name, value)| (name.parse().unwrap(), value.parse().unwrap()))
            .collect();
        let body = body("wk", &Uri::from_static("/v1/projects/wk/settings"), &headers, false);
        assert_eq!(body["integrations"]["Segment.io"], expected);
    }

    #[test]
    fn the_host_is_that_of_the_request() {
        check(
            &[("host", "cdp.example.com")],
            json!({"apiKey": "wk", "apiHost": "cdp.example.com/v1"}),
        );
        check(
            &[("host", "localhost:8080")],
            json!({"apiKey": "wk", "apiHost": "localhost:8080/v1", "protocol": "http"}),
        );
        check(
            &[("host", "cdp.example.com"), ("x-forwarded-proto", "https")],
            json!({"apiKey": "wk", "apiHost": "cdp.example.com/v1", "protocol": "https"}),
        );
    }
}
