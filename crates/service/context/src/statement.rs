//! Preferences, consents and the ends of matters as the events that state them.

use acquaint_api::profiles::{
    ConsentPurposesQuery, ConsentRequest, PreferenceRequest, ProfileQuery, StatementRequest,
};
use acquaint_api::story::MatterKind;
use acquaint_api::{Service, ServiceError};
use acquaint_profile::same_purpose;
use serde_json::{Value, json};

const EMAIL_MARKETING: &str = "email_marketing";

/// The statement of a preference.
pub fn preference_statement(topic: &str, preference: &PreferenceRequest) -> StatementRequest {
    let event = if preference.inferred { "Preference Inferred" } else { "Preference Stated" };
    let properties = json!({
        "topic": topic,
        "value": preference.value,
        "scope": preference.scope,
        "several": preference.several.then_some(true),
        "confidence": preference.confidence,
        "expires_at": preference.expires_at,
    });
    statement(event, properties)
}

/// The statement that removes one value of a topic, or all of them.
pub fn removal_statement(
    topic: &str,
    scope: Option<&str>,
    value: Option<&str>,
) -> StatementRequest {
    let several = value.map(|_| true);
    let properties = json!({"topic": topic, "value": value, "scope": scope, "several": several, "removed": true});
    statement("Preference Stated", properties)
}

/// The statement of a customer's decision on a purpose.
pub fn consent_statement(purpose: &str, consent: &ConsentRequest) -> StatementRequest {
    let properties =
        json!({"purpose": purpose, "granted": consent.granted, "expires_at": consent.expires_at});
    statement("Consent Updated", properties)
}

/// The statement of a consent whose purpose a person or a model has typed. It fails unless the
/// workspace knows the purpose, or the customer has decided on it before.
pub async fn typed_consent_statement(
    service: &dyn Service,
    key: &str,
    purpose: &str,
    granted: bool,
) -> Result<StatementRequest, ServiceError> {
    let query = ProfileQuery { fields: vec!["consents".to_owned()], ..Default::default() };
    let own = service.profile(key, &query).await.ok().and_then(|profile| profile.consents);
    let own = own.unwrap_or_default();
    let decision = |purpose: &str| {
        own.iter().find(|one| same_purpose(&one.purpose, purpose)).map(|one| one.granted)
    };
    let is_decided = decision(purpose).is_some();
    // The newsletter that such a customer gets is sent under her consent to marketing by email.
    let means_email = !granted
        && same_purpose(purpose, "newsletter")
        && !is_decided
        && decision(EMAIL_MARKETING) == Some(true);
    if !is_decided {
        service.consent_purposes(&ConsentPurposesQuery { check: Some(purpose.to_owned()) }).await?;
    }
    let purpose = if means_email { EMAIL_MARKETING } else { purpose };
    Ok(consent_statement(purpose, &ConsentRequest { granted, expires_at: None }))
}

/// The statement that closes a matter, with the words of its outcome.
pub fn closing_statement(kind: MatterKind, id: &str, text: Option<&str>) -> StatementRequest {
    let closing = statement(kind.closing_event(), json!({"id": id, "text": text}));
    StatementRequest { create: false, ..closing }
}

/// The statement of an event with the members of an object that are not null. It creates its
/// customer.
pub fn statement(event: &str, properties: Value) -> StatementRequest {
    let properties = match properties {
        Value::Object(members) => {
            members.into_iter().filter(|(_, value)| !value.is_null()).collect()
        }
        _ => Default::default(),
    };
    StatementRequest { event: event.to_owned(), properties, channel: None, create: true }
}
