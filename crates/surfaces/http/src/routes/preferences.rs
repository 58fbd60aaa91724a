//! The preferences and consents of a customer, one by one.

use acquaint_api::profiles::{
    ConsentPurposesBody, ConsentPurposesQuery, ConsentRequest, PreferenceRequest, PreferencesBody,
    StatedBody, StatementRequest,
};
use acquaint_api::{ErrorBody, ErrorCode};
use acquaint_context::{Selection, consent_statement, preference_statement, removal_statement};
use acquaint_node::scopes::{Ingest, ReadOne, ScopeMarker, StateOne};
use acquaint_node::{Attempt, Authorized, LookupOptions, Read};
use axum::Json;
use axum::extract::{FromRequestParts, Path};
use axum::http::HeaderMap;
use axum::http::request::Parts;
use axum::response::{IntoResponse, Response};
use bytes::Bytes;
use serde::Deserialize;
use utoipa::IntoParams;

use crate::app::App;
use crate::entity_tag::IfNoneMatch;
use crate::failure::Failure;
use crate::request::{
    AttemptHeaders, JsonBody, NoParameters, Parameters, ReadParameters, ReadQuery, Segment,
    attempt, respond,
};

/// The headers with which customers prove who they are.
const USER: &str = "acquaint-user";
const IDENTITY_HASH: &str = "acquaint-identity-hash";

/// The caller of a statement. A statement is a message, so a write key is enough.
pub(crate) struct Sender<S = StateOne>(Authorized<S>, Attempt);

impl<S: ScopeMarker> FromRequestParts<App> for Sender<S> {
    type Rejection = Failure;

    async fn from_request_parts(parts: &mut Parts, app: &App) -> Result<Self, Failure> {
        Ok(Self(app.access.sender(&parts.headers, None)?, attempt(&parts.headers)?))
    }
}

impl Sender {
    async fn state(
        self,
        key: &str,
        statement: &StatementRequest,
    ) -> Result<Json<StatedBody>, Failure> {
        let Self(caller, attempt) = self;
        Ok(Json(caller.attempt_statement(caller.key(key)?, statement, attempt).await?))
    }
}

/// The parameters of preferences.
#[derive(Debug, Default, Deserialize, IntoParams)]
#[into_params(parameter_in = Query)]
#[serde(deny_unknown_fields)]
pub(crate) struct PreferencesParameters {
    /// The only topics, separated by commas.
    topic: Option<String>,
    /// The situation, as scopes separated by commas, narrowest first, such as `shoes,acme`. Each
    /// topic then has only the values in force.
    scope: Option<String>,
    /// Whether to add the names of the segments of the customer.
    #[serde(default)]
    segments: bool,
    /// The computed traits to add: `true` for all, or their names, separated by commas.
    computed: Option<String>,
}

/// Get the preferences and consents of a customer.
#[utoipa::path(
    get,
    path = "/v1/profiles/{key}/preferences",
    operation_id = "preferences",
    tag = "profiles",
    params(
        ("key" = String, Path, description = "An identifier `namespace:value` or a profile id `pf_…`, percent-encoded."),
        PreferencesParameters,
        ReadParameters,
    ),
    responses(
        (status = 200, description = "The preferences and consents in force, with an `ETag`.", body = PreferencesBody),
        (status = 304, description = "The client has the response: it still has the tag in `If-None-Match`."),
        (status = 404, description = "No customer has this key, and the workspace has no defaults.", body = ErrorBody),
        (status = 409, description = "The identifier is shared by many customers, or blocked.", body = ErrorBody),
    ),
)]
pub(crate) async fn read(
    caller: Authorized<ReadOne>,
    Segment(key): Segment,
    ReadQuery { parameters, at }: ReadQuery<PreferencesParameters>,
    known: IfNoneMatch,
) -> Result<Response, Failure> {
    let key = caller.key(&key)?;
    let computed = parameters.computed.as_deref().filter(|text| *text != "false");
    let options = LookupOptions::of_preferences(parameters.segments, computed);
    let Read { reached, outcome } = caller.profile(&key, &options, &at).await?;
    let defaults = caller.default_preferences();
    let found = match outcome {
        Err(error) if error.code() == ErrorCode::ProfileNotFound && !defaults.is_empty() => {
            let unknown = PreferencesBody {
                segments: parameters.segments.then(Vec::new),
                computed: computed.map(|_| Default::default()),
                ..Default::default()
            };
            Ok(serde_json::to_vec(&unknown).map(Bytes::from).unwrap_or_default())
        }
        found => found,
    };
    let selection =
        Selection::new(parameters.topic.as_deref(), parameters.scope.as_deref(), defaults);
    let response = found.and_then(|json| {
        if selection.is_plain() {
            return Ok(known.json_text(json));
        }
        let mut selected: PreferencesBody = caller.parsed(json)?;
        selected.defaults = selection.apply(&mut selected.preferences);
        Ok(known.json(&selected))
    });
    Ok(respond(Read { reached, outcome: response }, |response| response))
}

/// State a preference of a customer.
#[utoipa::path(
    put,
    path = "/v1/profiles/{key}/preferences/{topic}",
    operation_id = "state_preference",
    tag = "profiles",
    params(
        ("key" = String, Path, description = "An identifier `namespace:value` or a profile id `pf_…`, percent-encoded."),
        ("topic" = String, Path, description = "The topic, such as `size`."),
        AttemptHeaders,
    ),
    request_body = PreferenceRequest,
    responses(
        (status = 200, description = "The preference is stored. A read with `after` and the position sees it on every node.", body = StatedBody),
        (status = 400, description = "The key or the preference is invalid.", body = ErrorBody),
        (status = 404, description = "No customer has this key, and the request creates none.", body = ErrorBody),
        (status = 409, description = "The identifier is shared by several customers, or blocked. Nothing is stored.", body = ErrorBody),
    ),
)]
pub(crate) async fn state(
    sender: Sender,
    Path((key, topic)): Path<(String, String)>,
    JsonBody(preference): JsonBody<PreferenceRequest>,
) -> Result<Json<StatedBody>, Failure> {
    sender.state(&key, &preference_statement(&topic, &preference)).await
}

/// The preference to remove.
#[derive(Debug, Deserialize, IntoParams)]
#[into_params(parameter_in = Query)]
#[serde(deny_unknown_fields)]
pub(crate) struct RemovalParameters {
    /// The scope of the preference. Without one, that which applies everywhere is removed.
    scope: Option<String>,
    /// The value to remove, if the topic has several. Without one, all are removed.
    value: Option<String>,
}

/// Remove a preference of a customer.
#[utoipa::path(
    delete,
    path = "/v1/profiles/{key}/preferences/{topic}",
    operation_id = "remove_preference",
    tag = "profiles",
    params(
        ("key" = String, Path, description = "An identifier `namespace:value` or a profile id `pf_…`, percent-encoded."),
        ("topic" = String, Path, description = "The topic, such as `size`."),
        RemovalParameters,
        AttemptHeaders,
    ),
    responses(
        (status = 200, description = "The preference is removed, or was not there.", body = StatedBody),
        (status = 400, description = "The key is invalid.", body = ErrorBody),
        (status = 404, description = "No customer has this key, and the request creates none.", body = ErrorBody),
        (status = 409, description = "The identifier is shared by several customers, or blocked. Nothing is stored.", body = ErrorBody),
    ),
)]
pub(crate) async fn remove(
    sender: Sender,
    Path((key, topic)): Path<(String, String)>,
    Parameters(RemovalParameters { scope, value }): Parameters<RemovalParameters>,
) -> Result<Json<StatedBody>, Failure> {
    sender.state(&key, &removal_statement(&topic, scope.as_deref(), value.as_deref())).await
}

/// State the decision of a customer on a purpose.
#[utoipa::path(
    put,
    path = "/v1/profiles/{key}/consents/{purpose}",
    operation_id = "state_consent",
    tag = "profiles",
    params(
        ("key" = String, Path, description = "An identifier `namespace:value` or a profile id `pf_…`, percent-encoded."),
        ("purpose" = String, Path, description = "The purpose, such as `email_marketing`."),
        AttemptHeaders,
    ),
    request_body = ConsentRequest,
    responses(
        (status = 200, description = "The decision is stored.", body = StatedBody),
        (status = 400, description = "The key is invalid.", body = ErrorBody),
        (status = 404, description = "No customer has this key, and the request creates none.", body = ErrorBody),
        (status = 409, description = "The identifier is shared by several customers, or blocked. Nothing is stored.", body = ErrorBody),
    ),
)]
pub(crate) async fn consent(
    sender: Sender,
    Path((key, purpose)): Path<(String, String)>,
    JsonBody(consent): JsonBody<ConsentRequest>,
) -> Result<Json<StatedBody>, Failure> {
    sender.state(&key, &consent_statement(&purpose, &consent)).await
}

/// Get the consent purposes of the workspace, or check one that somebody has typed.
#[utoipa::path(
    get,
    path = "/v1/consent-purposes",
    tag = "profiles",
    params(ConsentPurposesQuery),
    responses(
        (status = 200, description = "The consent purposes.", body = ConsentPurposesBody),
        (status = 400, description = "The purpose to check is unknown.", body = ErrorBody),
    ),
)]
pub(crate) async fn consent_purposes(
    sender: Sender,
    Parameters(query): Parameters<ConsentPurposesQuery>,
) -> Result<Json<ConsentPurposesBody>, Failure> {
    Ok(Json(sender.0.consent_purposes(&query).await?))
}

/// State something about a customer, such as a note or a promise.
#[utoipa::path(
    post,
    path = "/v1/profiles/{key}/statements",
    operation_id = "state_event",
    tag = "profiles",
    params(
        ("key" = String, Path, description = "An identifier `namespace:value` or a profile id `pf_…`, percent-encoded."),
        AttemptHeaders,
    ),
    request_body = StatementRequest,
    responses(
        (status = 200, description = "The statement is stored.", body = StatedBody),
        (status = 400, description = "The key or the statement is invalid.", body = ErrorBody),
        (status = 404, description = "No customer has this key, and the request creates none.", body = ErrorBody),
        (status = 409, description = "The identifier is shared by several customers, or blocked. Nothing is stored.", body = ErrorBody),
    ),
)]
pub(crate) async fn event(
    sender: Sender,
    Segment(key): Segment,
    JsonBody(statement): JsonBody<StatementRequest>,
) -> Result<Json<StatedBody>, Failure> {
    sender.state(&key, &statement).await
}

/// The preferences and consents of the customer who asks: see `docs/guides/preferences.md`. It
/// needs the proof of a login, which no example can have, so it is not in the OpenAPI document.
pub(crate) async fn center(
    Sender(caller, _): Sender<Ingest>,
    Parameters(NoParameters {}): Parameters<NoParameters>,
    headers: HeaderMap,
    known: IfNoneMatch,
) -> Result<Response, Failure> {
    let text = |name: &str| headers.get(name).and_then(|value| value.to_str().ok());
    let (user, hash) = text(USER).zip(text(IDENTITY_HASH)).ok_or_else(|| {
        let message = "the headers `Acquaint-User` and `Acquaint-Identity-Hash` are required";
        Failure::new(ErrorCode::Forbidden, message)
    })?;
    let options = LookupOptions::of_preferences(false, None);
    let own = caller.own_profile(user, hash, &options).await?;
    Ok(known.json_text(own).into_response())
}
