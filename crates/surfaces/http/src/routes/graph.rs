//! The identity graph of a customer, as JSON or as an SVG image.

use acquaint_api::ErrorBody;
use acquaint_api::profiles::GraphBody;
use acquaint_node::Authorized;
use acquaint_node::scopes::ProfilesRead;
use axum::http::{HeaderMap, header};
use axum::response::{IntoResponse, Response};
use serde::Deserialize;
use utoipa::{IntoParams, ToSchema};

use crate::entity_tag::IfNoneMatch;
use crate::failure::Failure;
use crate::request::{ReadParameters, ReadQuery, Segment, extract, respond};

const SVG: &str = "image/svg+xml";

/// The content security policy of an image. It cannot run scripts or load other resources.
const POLICY: &str = "default-src 'none'; style-src 'unsafe-inline'";

/// The format of a graph.
#[derive(Debug, Deserialize, IntoParams)]
#[into_params(parameter_in = Query)]
#[serde(deny_unknown_fields)]
pub(crate) struct GraphParameters {
    /// `json` or `svg`. By default, the response is an image if `Accept` contains `image/svg+xml`
    /// but not `application/json`.
    #[param(inline)]
    format: Option<Format>,
}

#[derive(Clone, Copy, Debug, Deserialize, ToSchema)]
#[serde(rename_all = "lowercase")]
enum Format {
    Json,
    Svg,
}

/// Get the identifiers of a customer with their accepted and refused links.
#[utoipa::path(
    get,
    path = "/v1/profiles/{key}/graph",
    tag = "identity",
    params(
        ("key" = String, Path, description = "An identifier `namespace:value` or a profile id `pf_…`, percent-encoded."),
        GraphParameters,
        ReadParameters,
    ),
    responses(
        (status = 200, description = "The graph, with an `ETag`.", content((GraphBody = "application/json"), (String = "image/svg+xml"))),
        (status = 304, description = "The client has the response: it still has the tag in `If-None-Match`."),
        (status = 400, description = "The key or a parameter is invalid.", body = ErrorBody),
        (status = 404, description = "No customer has this key.", body = ErrorBody),
        (status = 409, description = "The identifier is shared by many customers, or blocked.", body = ErrorBody),
    ),
)]
pub(crate) async fn graph(
    caller: Authorized<ProfilesRead>,
    headers: HeaderMap,
    Segment(key): Segment,
    ReadQuery { parameters, at }: ReadQuery<GraphParameters>,
    known: IfNoneMatch,
) -> Result<Response, Failure> {
    let key = extract::key(&key)?;
    let is_svg = wants_svg(parameters.format, &headers);
    let graph = caller.graph(key, &at).await?;
    Ok(respond(graph, |graph| render(&graph, is_svg, &known)))
}

fn render(graph: &GraphBody, is_svg: bool, known: &IfNoneMatch) -> Response {
    let vary = [(header::VARY, "accept")];
    if !is_svg {
        return (vary, known.json(graph)).into_response();
    }
    let headers =
        [(header::CONTENT_SECURITY_POLICY, POLICY), (header::X_CONTENT_TYPE_OPTIONS, "nosniff")];
    let image = acquaint_graph_svg::svg(graph).into();
    (vary, headers, known.respond(SVG, image)).into_response()
}

/// Whether to respond with an image. A browser that loads an `<img>` accepts `image/svg+xml`; other
/// clients accept JSON or anything.
fn wants_svg(format: Option<Format>, headers: &HeaderMap) -> bool {
    match format {
        Some(Format::Svg) => true,
        Some(Format::Json) => false,
        None => {
            let accepts = |kind: &str| {
                let values = headers.get_all(header::ACCEPT).iter();
                let mut kinds = values
                    .filter_map(|value| value.to_str().ok())
                    .flat_map(|value| value.split(','))
                    .map(|range| range.split(';').next().unwrap_or_default().trim());
                kinds.any(|named| named.eq_ignore_ascii_case(kind))
            };
            accepts(SVG) && !accepts("application/json")
        }
    }
}

#[cfg(test)]
mod tests {
    #![allow(clippy::unwrap_used)]

    use super::*;

    #[test]
    fn the_format_follows_from_the_request() {
        let check = |accept: &str, format: Option<Format>, expected: bool| {
            let mut headers = HeaderMap::new();
            headers.insert(header::ACCEPT, accept.parse().unwrap());
            assert_eq!(wants_svg(format, &headers), expected, "{accept}");
        };
        check("image/avif,image/webp,image/svg+xml,*/*;q=0.8", None, true);
        check("image/svg+xml;q=0.9", None, true);
        check("*/*", None, false);
        check("application/json, image/svg+xml", None, false);
        check("image/svg+xml", Some(Format::Json), false);
        check("*/*", Some(Format::Svg), true);
        assert!(!wants_svg(None, &HeaderMap::new()));
    }
}
