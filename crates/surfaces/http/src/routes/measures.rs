//! The measures and the journey of a population, with their settings.

use acquaint_api::ErrorBody;
use acquaint_api::experience::{
    CommentsBody, ExperienceBody, ForecastBody, ForecastRequest, JourneyBody, MeasureBody,
    MeasureQuery, MeasuresBody, MembersBody, OptOutsBody, OptOutsQuery, PopulationQuery,
    QueuesBody, QueuesQuery, RankingBody,
};
use acquaint_node::Authorized;
use acquaint_node::scopes::{Admin, ProfilesRead};
use axum::Json;
use axum::extract::Path;
use axum::response::Response;
use serde::Deserialize;
use utoipa::ToSchema;

use crate::failure::Failure;
use crate::request::{JsonBody, ReadParameters, ReadQuery, Segment, respond};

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
    caller: Authorized<ProfilesRead>,
    ReadQuery { parameters, at }: ReadQuery<PopulationQuery>,
) -> Result<Response, Failure> {
    let body = caller.measures(&parameters, &at).await?;
    Ok(respond(body, Json))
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
    caller: Authorized<ProfilesRead>,
    Segment(name): Segment,
    ReadQuery { parameters, at }: ReadQuery<MeasureQuery>,
) -> Result<Response, Failure> {
    let body = caller.measure(&name, &parameters, &at).await?;
    Ok(respond(body, Json))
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
    caller: Authorized<ProfilesRead>,
    Segment(name): Segment,
    ReadQuery { parameters, at }: ReadQuery<MeasureQuery>,
) -> Result<Response, Failure> {
    let body = caller.measure_customers(&name, &parameters, &at).await?;
    Ok(respond(body, Json))
}

/// Get the sorted customers behind a measure, with their values and comments.
#[utoipa::path(
    get,
    path = "/v1/measures/{name}/customers/{order}",
    tag = "experience",
    params(
        ("name" = String, Path, description = "The name of the measure."),
        ("order" = String, Path, description = "`highest`, `lowest`, `newest` or `oldest` first."),
        MeasureQuery,
        ReadParameters,
    ),
    responses(
        (status = 200, description = "A page of the sorted customers.", body = RankingBody),
        (status = 400, description = "The request is invalid.", body = ErrorBody),
        (status = 404, description = "The segment is unknown.", body = ErrorBody),
    ),
)]
pub(crate) async fn measure_ranking(
    caller: Authorized<ProfilesRead>,
    Path((name, order)): Path<(String, String)>,
    ReadQuery { parameters, at }: ReadQuery<MeasureQuery>,
) -> Result<Response, Failure> {
    let body = caller.measure_ranking(&name, &order, &parameters, &at).await?;
    Ok(respond(body, Json))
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
    caller: Authorized<ProfilesRead>,
    ReadQuery { parameters, at }: ReadQuery<PopulationQuery>,
) -> Result<Response, Failure> {
    let body = caller.journey(&parameters, &at).await?;
    Ok(respond(body, Json))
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
    caller: Authorized<ProfilesRead>,
    ReadQuery { parameters, at }: ReadQuery<PopulationQuery>,
) -> Result<Response, Failure> {
    let body = caller.comments(&parameters, &at).await?;
    Ok(respond(body, Json))
}

/// Get the customers who wait for a reply or a promise, oldest first.
#[utoipa::path(
    get,
    path = "/v1/queues",
    tag = "experience",
    params(QueuesQuery, ReadParameters),
    responses(
        (status = 200, description = "The sizes of the queues, and a page.", body = QueuesBody),
        (status = 400, description = "The request is invalid.", body = ErrorBody),
    ),
)]
pub(crate) async fn queues(
    caller: Authorized<ProfilesRead>,
    ReadQuery { parameters, at }: ReadQuery<QueuesQuery>,
) -> Result<Response, Failure> {
    let body = caller.queues(&parameters, &at).await?;
    Ok(respond(body, Json))
}

/// Get the customers whose messages read like opt-outs, oldest first.
#[utoipa::path(
    get,
    path = "/v1/queues/opt-outs",
    tag = "experience",
    params(OptOutsQuery, ReadParameters),
    responses(
        (status = 200, description = "The size of the queue, and a page.", body = OptOutsBody),
        (status = 400, description = "The request is invalid.", body = ErrorBody),
    ),
)]
pub(crate) async fn opt_outs(
    caller: Authorized<ProfilesRead>,
    ReadQuery { parameters, at }: ReadQuery<OptOutsQuery>,
) -> Result<Response, Failure> {
    let body = caller.opt_outs(&parameters, &at).await?;
    Ok(respond(body, Json))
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
    caller: Authorized<ProfilesRead>,
) -> Result<Json<ExperienceBody>, Failure> {
    Ok(Json(caller.experience().await?))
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
    caller: Authorized<Admin>,
    JsonBody(request): JsonBody<ExperienceSettings>,
) -> Result<Json<ExperienceBody>, Failure> {
    Ok(Json(caller.set_experience(&request.0).await?))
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
    caller: Authorized<Admin>,
    JsonBody(request): JsonBody<ForecastRequest>,
) -> Result<Json<ForecastBody>, Failure> {
    Ok(Json(caller.fit_forecast(&request).await?))
}
