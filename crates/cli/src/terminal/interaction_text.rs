//! An interaction, or a change of a trait, as one line.

use acquaint_api::profiles::{InteractionBody, TraitChangeBody};
use acquaint_context::{annotation_text, change_text};
use serde_json::Value;

use super::text::{padded, printable, truncated};
use super::values::{minute, plain};

const CHANNEL_WIDTH: usize = 7;
const EVENT_WIDTH: usize = 22;
const QUOTE_WIDTH_MAX: usize = 72;

/// Time, channel, event and the properties that matter to a reader.
pub(crate) fn interaction_text(interaction: &InteractionBody) -> String {
    let event = match (&interaction.event, interaction.properties.get("name")) {
        (Some(event), _) => event.clone(),
        (None, Some(Value::String(name))) => format!("{} {name}", interaction.kind),
        (None, _) => interaction.kind.clone(),
    };
    let line = format!(
        "{}  {} {} {}",
        minute(&interaction.time),
        padded(&printable(&interaction.channel), CHANNEL_WIDTH),
        padded(&printable(&event), EVENT_WIDTH),
        details(interaction)
    );
    line.trim_end().to_owned()
}

/// Time, values and source of a change, with the end of the line.
pub(crate) fn change_line(change: &TraitChangeBody) -> String {
    format!(
        "{}  {}  from {}\n",
        minute(&change.time),
        change_text(change),
        printable(&change.source)
    )
}

fn details(interaction: &InteractionBody) -> String {
    let property = |name: &str| interaction.properties.get(name);
    let leading =
        ["order_id", "ticket_id", "promise_id", "what", "subject", "tracking_number", "reason"];
    let mut parts: Vec<String> = leading.into_iter().filter_map(property).map(plain).collect();
    if let Some(amount) = property("revenue").or(property("total")) {
        let currency = property("currency").map(plain).unwrap_or_default();
        parts.push(format!("{} {currency}", plain(amount)));
    }
    if let (Some(survey), Some(score)) = (property("survey"), property("score")) {
        parts.push(format!("{} {}", plain(survey), plain(score)));
    }
    if let (Some(topic), Some(value)) = (property("topic"), property("value")) {
        parts.push(format!("{} = {}", plain(topic), plain(value)));
    }
    if let (Some(purpose), Some(granted)) = (property("purpose"), property("granted")) {
        let granted = if granted == true { "granted" } else { "refused" };
        parts.push(format!("{} {granted}", plain(purpose)));
    }
    for name in ["text", "message_body", "note", "comment"] {
        if let Some(text) = property(name) {
            parts.push(format!("“{}”", truncated(&plain(text), QUOTE_WIDTH_MAX)));
        }
    }
    if let Some(sentiment) = property("sentiment") {
        parts.push(format!("({})", plain(sentiment)));
    }
    if parts.is_empty()
        && let Some(Value::String(name)) = property("name")
    {
        parts.push(printable(name));
    }
    parts.extend(annotation_text(interaction).map(|text| format!("({})", printable(&text))));
    parts.join("  ")
}
