//! The statements that a token for one customer can make: preferences, consents and own words.
//!
//! Events and properties are listed, because any other one could read like a fact of the business.

use acquaint_api::ErrorCode;
use acquaint_api::keys::customer_tokens::OWN_WORDS_EVENTS;
use acquaint_api::profiles::StatementRequest;
use acquaint_error::Error;
use acquaint_profile::reading::plain_name;

/// The property that names the speaker, and its only value.
const SIDE: &str = "from";
const CUSTOMER: &str = "customer";

const PREFERENCE: &[&str] =
    &["topic", "value", "scope", "several", "confidence", "expires_at", "removed"];

/// The statement with the customer as its speaker. Fails for one that only staff can make.
pub(super) fn spoken_by_customer(request: &StatementRequest) -> Result<StatementRequest, Error> {
    let forbidden = |message: String| Error::refused(ErrorCode::Forbidden, message);
    let event = &request.event;
    let Some(allowed) = properties_of(&plain_name(event)) else {
        return Err(forbidden(format!(
            "cannot state `{event}` with a token for one customer: expected a preference, a \
             consent, or one of {}",
            OWN_WORDS_EVENTS.join(", ")
        )));
    };
    for (name, value) in &request.properties {
        if !allowed.contains(&name.as_str()) {
            return Err(forbidden(format!(
                "cannot state `{name}` in `{event}` with a token for one customer: expected {}",
                allowed.join(", ")
            )));
        }
        if name == SIDE && value != CUSTOMER {
            return Err(forbidden(format!(
                "cannot speak for another side with a token for one customer: `{SIDE}` must be \
                 `{CUSTOMER}`"
            )));
        }
    }
    let mut own = request.clone();
    if allowed.contains(&SIDE) {
        own.properties.insert(SIDE.to_owned(), CUSTOMER.into());
    }
    Ok(own)
}

/// The properties that a customer can give to the event with this plain name.
fn properties_of(event: &str) -> Option<&'static [&'static str]> {
    Some(match event {
        "preference_stated" | "preference_inferred" => PREFERENCE,
        "consent_updated" => &["purpose", "granted", "expires_at"],
        "message_received" => &["text", "conversation_id", SIDE],
        // With an id, an opening would replace the words of a matter that staff have opened.
        "ticket_opened" | "feedback_given" => &["text", "subject", SIDE],
        "ticket_replied" => &["text", "id", "ticket_id", SIDE],
        _ => return None,
    })
}
