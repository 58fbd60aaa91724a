//! The measures and the journey of a population, with their settings.

use acquaint_api::ErrorBody;
use acquaint_api::experience::{
    CommentsBody, ExperienceBody, ForecastBody, ForecastRequest, JourneyBody, MeasureBody,
    MeasureQuery, MeasuresBody, MembersBody, PopulationQuery,
};
use axum::Json;
use axum::response::Response;
use serde::Deserialize;
use utoipa::ToSchema;

use crate::access::{Admin, Caller, ProfilesRead};
use crate::failure::Failure;
use crate::request::{JsonBody, ReadParameters, ReadQuery, Segment};

/// The stages, touchpoints, points and thresholds. A missing member has its default.
#[derive(Deserialize, ToSchema)]
#[schema(value_type = Object)]
pub(crate) struct ExperienceSettings(serde_json::Value);

/// Get all measures of a population.
#[utoipa::path(
    get,
    path = "/v1/measures",
    tag = "experience",
    params(PopulationQuery, ReadParameters),
    responses(
        (status = 200, description = "All measures of a population.", body = MeasuresBody),
        (status = 400, description = "The request is invalid.", body = ErrorBody),
        (status = 404, description = "The segment is unknown.", body = ErrorBody),
    ),
)]
pub(crate) async fn measures(
    caller: Caller<ProfilesRead>,
    ReadQuery { parameters, at }: ReadQuery<PopulationQuery>,
) -> Result<Response, Failure> {
    let freshness = caller.wait_for(&at).await?;
    let body = caller.node().segments.measures(&caller, &parameters).await;
    Ok(freshness.with(body.map(Json)))
}

/// Get a measure of a population, whole and by groups.
#[utoipa::path(
    get,
    path = "/v1/measures/{name}",
    tag = "experience",
    params(
        ("name" = String, Path, description = "The name of the measure."),
        MeasureQuery,
        ReadParameters,
    ),
    responses(
        (status = 200, description = "A measure of a population, whole and by groups.", body = MeasureBody),
        (status = 400, description = "The request is invalid.", body = ErrorBody),
        (status = 404, description = "The segment is unknown.", body = ErrorBody),
    ),
)]
pub(crate) async fn measure(
    caller: Caller<ProfilesRead>,
    Segment(name): Segment,
    ReadQuery { parameters, at }: ReadQuery<MeasureQuery>,
) -> Result<Response, Failure> {
    let freshness = caller.wait_for(&at).await?;
    let body = caller.node().segments.measure(&caller, &name, &parameters).await;
    Ok(freshness.with(body.map(Json)))
}

/// Get a page of the customers behind a measure.
#[utoipa::path(
    get,
    path = "/v1/measures/{name}/customers",
    tag = "experience",
    params(
        ("name" = String, Path, description = "The name of the measure."),
        MeasureQuery,
        ReadParameters,
    ),
    responses(
        (status = 200, description = "A page of the customers behind a measure.", body = MembersBody),
        (status = 400, description = "The request is invalid.", body = ErrorBody),
        (status = 404, description = "The segment is unknown.", body = ErrorBody),
    ),
)]
pub(crate) async fn measure_customers(
    caller: Caller<ProfilesRead>,
    Segment(name): Segment,
    ReadQuery { parameters, at }: ReadQuery<MeasureQuery>,
) -> Result<Response, Failure> {
    let freshness = caller.wait_for(&at).await?;
    let body = caller.node().segments.measure_customers(&caller, &name, &parameters).await;
    Ok(freshness.with(body.map(Json)))
}

/// Get the stages and the touchpoints of a population.
#[utoipa::path(
    get,
    path = "/v1/journey",
    tag = "experience",
    params(PopulationQuery, ReadParameters),
    responses(
        (status = 200, description = "The stages and the touchpoints of a population.", body = JourneyBody),
        (status = 400, description = "The request is invalid.", body = ErrorBody),
        (status = 404, description = "The segment is unknown.", body = ErrorBody),
    ),
)]
pub(crate) async fn journey(
    caller: Caller<ProfilesRead>,
    ReadQuery { parameters, at }: ReadQuery<PopulationQuery>,
) -> Result<Response, Failure> {
    let freshness = caller.wait_for(&at).await?;
    let body = caller.node().segments.journey(&caller, &parameters).await;
    Ok(freshness.with(body.map(Json)))
}

/// Get the recent comments of dissatisfied customers.
#[utoipa::path(
    get,
    path = "/v1/comments",
    tag = "experience",
    params(PopulationQuery, ReadParameters),
    responses(
        (status = 200, description = "The recent comments of dissatisfied customers.", body = CommentsBody),
        (status = 400, description = "The request is invalid.", body = ErrorBody),
        (status = 404, description = "The segment is unknown.", body = ErrorBody),
    ),
)]
pub(crate) async fn comments(
    caller: Caller<ProfilesRead>,
    ReadQuery { parameters, at }: ReadQuery<PopulationQuery>,
) -> Result<Response, Failure> {
    let freshness = caller.wait_for(&at).await?;
    let body = caller.node().segments.comments(&caller, &parameters).await;
    Ok(freshness.with(body.map(Json)))
}

/// Get the settings of journeys and measures, and the forecast.
#[utoipa::path(
    get,
    path = "/v1/experience",
    tag = "experience",
    responses(
        (status = 200, description = "The settings of journeys and measures, and the forecast.", body = ExperienceBody),
    ),
)]
pub(crate) async fn experience(
    caller: Caller<ProfilesRead>,
) -> Result<Json<ExperienceBody>, Failure> {
    Ok(Json(caller.node().segments.experience(&caller).await?))
}

/// Replace the settings of journeys and measures.
#[utoipa::path(
    put,
    path = "/v1/experience/settings",
    tag = "experience",
    request_body = ExperienceSettings,
    responses(
        (status = 200, description = "The stored result.", body = ExperienceBody),
        (status = 400, description = "The request is invalid.", body = ErrorBody),
        (status = 409, description = "A node needs an upgrade.", body = ErrorBody),
    ),
)]
pub(crate) async fn set_experience(
    caller: Caller<Admin>,
    JsonBody(request): JsonBody<ExperienceSettings>,
) -> Result<Json<ExperienceBody>, Failure> {
    Ok(Json(caller.node().segments.set_experience(&caller, &request.0).await?))
}

/// Fit the forecast of orders to the stored ones.
#[utoipa::path(
    post,
    path = "/v1/experience/forecast",
    tag = "experience",
    request_body = ForecastRequest,
    responses(
        (status = 200, description = "The stored result.", body = ForecastBody),
        (status = 400, description = "The request is invalid.", body = ErrorBody),
        (status = 409, description = "A node needs an upgrade.", body = ErrorBody),
    ),
)]
pub(crate) async fn fit_forecast(
    caller: Caller<Admin>,
    JsonBody(request): JsonBody<ForecastRequest>,
) -> Result<Json<ForecastBody>, Failure> {
    Ok(Json(caller.node().segments.fit_forecast(&caller, &request).await?))
}
