//! Subject access: all that is held on one person.

use acquaint_api::ErrorBody;
use acquaint_api::profiles::{SubjectBody, SubjectFormat, SubjectQuery};
use acquaint_node::Authorized;
use acquaint_node::scopes::Export;
use axum::extract::State;
use axum::http::{HeaderValue, header};
use axum::response::Response;
use serde::Deserialize;
use utoipa::IntoParams;

use crate::app::App;
use crate::failure::Failure;
use crate::request::{Parameters, Segment, extract};
use crate::routes::export;

/// The parameters of an export for a person.
#[derive(Debug, Deserialize, IntoParams)]
#[into_params(parameter_in = Query)]
#[serde(deny_unknown_fields)]
pub(crate) struct SubjectParameters {
    /// `json` (the default), or `html` for a page that the person can read.
    #[param(inline)]
    format: Option<SubjectFormat>,
    /// Whether to include activity that is only inferred, such as that on a shared device. It can
    /// be that of another person.
    inferred: Option<bool>,
}

/// Export all that is held on one person, without the identifiers of others.
#[utoipa::path(
    get,
    path = "/v1/profiles/{key}/export",
    tag = "export",
    params(
        ("key" = String, Path, description = "An identifier `namespace:value` or a profile id `pf_…`, percent-encoded."),
        SubjectParameters,
    ),
    responses(
        (status = 200, description = "The export, with all acknowledged writes.",
            content((SubjectBody = "application/json"), (String = "text/html"))),
        (status = 400, description = "The key or a parameter is invalid.", body = ErrorBody),
        (status = 404, description = "Nothing is held under this key.", body = ErrorBody),
        (status = 409, description = "The identifier is shared by several customers, or blocked.", body = ErrorBody),
        (status = 503, description = "Too many exports are running.", body = ErrorBody),
    ),
)]
pub(crate) async fn export_subject(
    caller: Authorized<Export>,
    State(app): State<App>,
    Segment(key): Segment,
    Parameters(parameters): Parameters<SubjectParameters>,
) -> Result<Response, Failure> {
    let (key, format) = (extract::key(&key)?, parameters.format.unwrap_or_default());
    let query = SubjectQuery { format, inferred: parameters.inferred.unwrap_or_default() };
    let (media_type, file) = match format {
        SubjectFormat::Json => ("application/json", "attachment; filename=\"data.json\""),
        SubjectFormat::Html => ("text/html; charset=utf-8", "attachment; filename=\"data.html\""),
    };
    let place = app.begin_export(caller.workspace.0)?;
    let chunks = caller.export_subject(key, query).await?;
    let mut response = export::lines(chunks, place, file);
    for (name, value) in [(header::CONTENT_TYPE, media_type), (header::CACHE_CONTROL, "no-store")] {
        response.headers_mut().insert(name, HeaderValue::from_static(value));
    }
    Ok(response)
}
