//! The tools that write. The source of the interactions is the access key of the agent.
//!
//! An unknown customer is an error, unless the agent says that it is a new one: most are typing
//! errors.

use std::sync::Arc;

use acquaint_api::keys::customer_tokens::OWN_WORDS_EVENTS;
use acquaint_api::profiles::{PreferenceRequest, ProfileQuery, StatedBody, StatementRequest};
use acquaint_api::{ReadOptions, Service};
use acquaint_context::{
    clean, fence, is_same_name, preference_statement, statement, typed_consent_statement,
};
use rmcp::model::Tool;
use serde::Deserialize;
use serde_json::{Value, json};

use super::{Answer, ToolError};

/// The length of a line with data of a customer.
const LINE_CHARS_MAX: usize = 300;

/// The arguments of `set_preference`.
#[derive(Deserialize)]
#[serde(deny_unknown_fields)]
pub(super) struct Preference {
    customer: String,
    topic: String,
    value: Value,
    scope: Option<String>,
    #[serde(default)]
    several: bool,
    #[serde(default)]
    stated: bool,
    #[serde(default)]
    create: bool,
}

pub(super) async fn preference(
    service: &dyn Service,
    Preference { customer, topic, value, scope, several, stated, create }: Preference,
) -> Result<Answer, ToolError> {
    let request =
        PreferenceRequest { value, scope, inferred: !stated, several, ..Default::default() };
    let request = StatementRequest { create, ..preference_statement(&topic, &request) };
    let stored = service.state(&customer, &request).await?;
    let replaced = stored.replaced.iter().map(|one| format!("replaced: {}", one.value));
    Ok(answer("preference", &stored, replaced))
}

/// The arguments of `record_interaction`.
#[derive(Deserialize)]
#[serde(deny_unknown_fields)]
pub(super) struct Interaction {
    customer: String,
    event: String,
    channel: String,
    text: String,
    id: Option<String>,
    due: Option<String>,
    sentiment: Option<f64>,
    #[serde(default)]
    create: bool,
}

/// Describes `record_interaction` as a token for one customer can use it.
pub(super) fn limit_to_own_words(tool: &mut Tool) -> Option<()> {
    let description = "Stores what the customer says, for the staff: a message, a request as a \
        ticket, a reply in a ticket, or feedback. It cannot promise, approve or close anything.";
    tool.description = Some(description.into());
    let arguments = Arc::make_mut(&mut tool.input_schema).get_mut("properties")?.as_object_mut()?;
    arguments.retain(|name, _| !matches!(name.as_str(), "due" | "sentiment"));
    arguments["event"] = json!({"type": "string", "enum": OWN_WORDS_EVENTS});
    arguments["text"]["description"] = "The customer's own words".into();
    arguments["id"]["description"] = "Only for Ticket Replied: the id of the ticket".into();
    Some(())
}

pub(super) async fn interaction(
    service: &dyn Service,
    Interaction { customer, event, channel, text, id, due, sentiment, create }: Interaction,
) -> Result<Answer, ToolError> {
    if is_same_name(&event, "Consent Updated") {
        return Err(ToolError::Arguments("a note changes no consent: use record_opt_out".into()));
    }
    let properties = json!({"text": text, "id": id, "due_at": due, "sentiment": sentiment});
    let request =
        StatementRequest { channel: Some(channel), create, ..statement(&event, properties) };
    let stored = service.state(&customer, &request).await?;
    // Another source may have chosen the id, so it stands inside the fence.
    let line = stored.matter_id.as_ref().map(|id| format!("id of the matter: {id}"));
    let mut answer = answer("interaction", &stored, line);
    if let Some(id) = stored.matter_id {
        answer.structured["matterId"] = id.into();
    }
    Ok(answer)
}

/// The arguments of `record_opt_out`.
#[derive(Deserialize)]
#[serde(deny_unknown_fields)]
pub(super) struct OptOut {
    customer: String,
    purpose: String,
    #[serde(default)]
    create: bool,
}

pub(super) async fn opt_out(
    service: &dyn Service,
    OptOut { customer, purpose, create }: OptOut,
) -> Result<Answer, ToolError> {
    let refusal = typed_consent_statement(service, &customer, &purpose, false).await?;
    let stored = service.state(&customer, &StatementRequest { create, ..refusal }).await?;
    // The customer may have meant further purposes. Not every key can be read, though.
    let at = ReadOptions { after: Some(stored.position.clone()), ..ReadOptions::default() };
    let query = ProfileQuery { fields: vec!["consents".to_owned()], at, ..Default::default() };
    let consents = service.profile(&customer, &query).await.ok().and_then(|one| one.consents);
    let granted = consents.into_iter().flatten().filter(|consent| consent.granted);
    Ok(answer("refusal", &stored, granted.map(|one| format!("still granted: {}", one.purpose))))
}

/// The outcome of a statement, with lines of the customer's data.
fn answer(noun: &str, stored: &StatedBody, facts: impl IntoIterator<Item = String>) -> Answer {
    let mut text = match (&stored.detail, stored.effective) {
        (Some(reason), false) => format!("The {noun} has no effect: {reason}.\n"),
        (Some(change), true) => format!("The {noun} is stored; {change}.\n"),
        (None, _) => format!("The {noun} is stored.\n"),
    };
    if stored.created {
        text.push_str("The identifier was unknown, and is a new customer now.\n");
    }
    if let Some(customers) = stored.customers {
        text.push_str(&format!(
            "The address is shared. Customers with the refusal: {customers}.\n"
        ));
    }
    let facts: String =
        facts.into_iter().map(|line| format!("- {}\n", clean(&line, LINE_CHARS_MAX))).collect();
    if !facts.is_empty() {
        text.push_str(&fence(&facts));
    }
    let StatedBody { message_id, position, effective, .. } = stored;
    Answer {
        text,
        structured: json!({"messageId": message_id, "position": position, "effective": effective}),
    }
}
