//! The page at `/`, for people who open the address of a node.

use axum::http::{HeaderMap, HeaderValue, header};
use axum::response::{IntoResponse, Response};

/// The links of the page, with a description.
const LINKS: [(&str, &str); 5] = [
    ("/console", "customers, merges and the cluster, for people"),
    ("/docs/", "documentation and test page of the API"),
    ("/openapi.json", "the API for client generators"),
    ("/health/ready", "health of the node"),
    ("/metrics", "metrics for Prometheus"),
];

const ABOUT: &str = "Acquaint is a customer profile store.";

/// Get the start page: what this server is, with links. Browsers get HTML, other clients text.
#[utoipa::path(
    get,
    path = "/",
    tag = "service",
    responses(
        (status = 200, description = "The page.", content((String = "text/plain"), (String = "text/html"))),
    ),
)]
pub(crate) async fn home(headers: HeaderMap) -> Response {
    let accepted = headers.get(header::ACCEPT).and_then(|accepted| accepted.to_str().ok());
    let (kind, text) = match accepted.is_some_and(|accepted| accepted.contains("text/html")) {
        true => ("text/html; charset=utf-8", html()),
        false => ("text/plain; charset=utf-8", text()),
    };
    let headers = [
        (header::CONTENT_TYPE, HeaderValue::from_static(kind)),
        (header::VARY, HeaderValue::from_static("accept")),
    ];
    (headers, text).into_response()
}

fn text() -> String {
    let lines = LINKS.map(|(path, about)| format!("  {path:<15} {about}\n"));
    format!("{ABOUT} Version {}.\n\n{}", env!("CARGO_PKG_VERSION"), lines.concat())
}

fn html() -> String {
    let items =
        LINKS.map(|(path, about)| format!("<li><a href=\"{path}\">{path}</a> {about}</li>\n"));
    format!(
        "<!doctype html>\n<html lang=\"en\">\n<meta charset=\"utf-8\">\n<title>Acquaint</title>\n\
         <meta name=\"viewport\" content=\"width=device-width\">\n\
         <style>body {{ font: 1rem/1.6 system-ui; max-width: 40rem; margin: 3rem auto; padding: 0 1rem }}</style>\n\
         <h1>Acquaint</h1>\n<p>{ABOUT} Version {}.</p>\n<ul>\n{}</ul>\n</html>\n",
        env!("CARGO_PKG_VERSION"),
        items.concat(),
    )
}
