//! States something about a customer, as an interaction like any other.
//!
//! A statement therefore merges and un-merges with its customer, has a source, and can be revoked.

use acquaint_api::profiles::{ConsentRequest, IdentifierBody, PreferenceRequest, StatedBody};
use acquaint_api::tracking::VerdictKind;
use acquaint_api::{ErrorCode, ProfileKey, ReadOptions, Service, ServiceError};
use serde_json::{Map, Value, json};
use xxhash_rust::xxh3::xxh3_128;

use crate::service::invalid;

/// The ids that the tracking API has members for, best first.
const MEMBERS: [(&str, &str); 2] = [("user_id", "userId"), ("anonymous_id", "anonymousId")];

/// States a preference of a customer.
///
/// # Errors
///
/// Those of a lookup and of a message. A preference that a profile cannot have is
/// `invalid_request`.
pub async fn state_preference<S: Service>(
    service: &S,
    key: &str,
    topic: &str,
    preference: &PreferenceRequest,
) -> Result<StatedBody, ServiceError> {
    let event = if preference.inferred { "Preference Inferred" } else { "Preference Stated" };
    let mut properties = json!({"topic": topic, "value": preference.value});
    let mut set = |name: &str, value: Value| properties[name] = value;
    if let Some(scope) = &preference.scope {
        set("scope", scope.as_str().into());
    }
    if preference.several {
        set("several", true.into());
    }
    if let Some(confidence) = &preference.confidence {
        set("confidence", serde_json::to_value(confidence).unwrap_or_default());
    }
    if let Some(expires) = &preference.expires_at {
        set("expires_at", expires.as_str().into());
    }
    state(service, key, json!({"type": "track", "event": event, "properties": properties})).await
}

/// Removes a preference. `value` is that of a topic with several values.
///
/// # Errors
///
/// Those of a lookup and of a message.
pub async fn remove_preference<S: Service>(
    service: &S,
    key: &str,
    topic: &str,
    scope: Option<&str>,
    value: Option<&Value>,
) -> Result<StatedBody, ServiceError> {
    let mut stated = json!({"topic": topic, "value": value.cloned().unwrap_or_default()});
    if let Some(scope) = scope {
        stated["scope"] = scope.into();
    }
    if value.is_some() {
        stated["several"] = true.into();
        stated["removed"] = true.into();
    }
    let message = |event: &str| json!({"type": "track", "event": event, "properties": stated});
    // The inferred value would otherwise take the place of the stated one.
    state_all(service, key, ["Preference Inferred", "Preference Stated"].map(message)).await
}

/// States the decision of a customer on a purpose.
///
/// # Errors
///
/// Those of a lookup and of a message.
pub async fn state_consent<S: Service>(
    service: &S,
    key: &str,
    purpose: &str,
    consent: &ConsentRequest,
) -> Result<StatedBody, ServiceError> {
    let mut properties = json!({"purpose": purpose, "granted": consent.granted});
    if let Some(expires) = &consent.expires_at {
        properties["expires_at"] = expires.as_str().into();
    }
    let message = json!({"type": "track", "event": "Consent Updated", "properties": properties});
    state(service, key, message).await
}

/// Stores a message of the tracking API about the customer with this key.
///
/// # Errors
///
/// Those of a lookup and of a message.
pub async fn state<S: Service>(
    service: &S,
    key: &str,
    message: Value,
) -> Result<StatedBody, ServiceError> {
    state_all(service, key, [message]).await
}

/// Stores messages about one customer in one request. Returns the id of the last one.
async fn state_all<S: Service, const COUNT: usize>(
    service: &S,
    key: &str,
    messages: [Value; COUNT],
) -> Result<StatedBody, ServiceError> {
    let (namespace, value) = match key.parse::<ProfileKey>() {
        Ok(ProfileKey::Identifier { namespace, value }) => (namespace, value),
        Ok(ProfileKey::Profile(id)) => strongest(service, &id).await?,
        Err(error) => return Err(ServiceError::refused(ErrorCode::InvalidKey, error.to_string())),
    };
    let messages = messages.map(|mut message| {
        add_identifier(&mut message, &namespace, &value);
        message.to_string()
    });
    let report = service.ingest(&messages.each_ref().map(String::as_str)).await?;
    let mut stated = Err(invalid("the message has no verdict"));
    for verdict in report.verdicts {
        let detail = verdict.detail.unwrap_or_default();
        stated = match verdict.message_id {
            Some(id) if verdict.verdict != VerdictKind::Rejected && detail.is_empty() => Ok(id),
            _ if detail.is_empty() => return Err(invalid("the message is invalid")),
            _ => return Err(invalid(detail)),
        };
    }
    Ok(StatedBody { message_id: stated?, position: report.position })
}

/// The identifier under which a statement about a profile is stored.
async fn strongest<S: Service>(service: &S, id: &str) -> Result<(String, String), ServiceError> {
    let identifiers = service.identifiers(id, &ReadOptions::default()).await?.identifiers;
    let is_whole = |one: &&IdentifierBody| !one.value.contains('*');
    let of = |namespace: &str| {
        identifiers.iter().filter(is_whole).find(|one| one.namespace == namespace)
    };
    let member = MEMBERS.iter().find_map(|(namespace, _)| of(namespace));
    let best = member.or_else(|| identifiers.iter().find(is_whole)).ok_or_else(|| {
        let message = "cannot write to this profile id: the token sees no whole identifier of it; \
                       use an identifier as the key";
        ServiceError::refused(ErrorCode::Forbidden, message)
    })?;
    Ok((best.namespace.clone(), best.value.clone()))
}

fn add_identifier(message: &mut Value, namespace: &str, value: &str) {
    if let Some((_, member)) = MEMBERS.iter().find(|(known, _)| *known == namespace) {
        message[*member] = value.into();
        return;
    }
    let id = json!({"id": value, "type": namespace, "collection": "users", "encoding": "none"});
    let context = json!({ "externalIds": [id] });
    let members = message.as_object_mut().map(|members| members.entry("context"));
    if let Some(Value::Object(own)) =
        members.map(|member| member.or_insert_with(|| Map::new().into()))
    {
        own.extend(context.as_object().cloned().into_iter().flatten());
    }
    // The tracking API requires one of its own ids. A digest of the identifier adds no evidence.
    let digest = xxh3_128(format!("{namespace}:{value}").as_bytes());
    message["anonymousId"] = format!("contact-{digest:032x}").into();
}
