//! The reactions to a mail, from the row that sends it.

use serde_json::{Value, json};

use crate::mapping::draft::Draft;

/// The events that refuse marketing by email.
pub(crate) const OPT_OUTS: [&str; 2] = ["Unsubscribed", "Email Marked as Spam"];
/// The members with yes and no, or with a time, and their events.
const STEPS: [(&str, &str); 3] =
    [("bounced", "Email Bounced"), ("opened", "Email Opened"), ("clicked", "Email Link Clicked")];

/// Turns the members `mailing.…` into further events. A yes has the time of its row.
pub(super) fn add_steps(row: &mut Draft) {
    let Some(steps) = row.message.remove("mailing") else { return };
    let channel = row.message.get("context").and_then(|context| context["channel"].as_str());
    let is_text = steps["sms"] == true && channel.is_none_or(|one| one.eq_ignore_ascii_case("sms"));
    let event = row.message.get("event").and_then(Value::as_str).unwrap_or_default();
    if is_text && OPT_OUTS.contains(&event) {
        // As a further message, it also reaches a row that an earlier import has stored.
        row.add_event(
            "Consent Updated",
            None,
            json!({"purpose": "sms_marketing", "granted": false}),
        );
    }
    let properties = row.message.get("properties").cloned().unwrap_or_else(|| json!({}));
    for (member, event) in STEPS {
        match &steps[member] {
            Value::Bool(true) => row.add_event(event, None, properties.clone()),
            time @ Value::String(_) => row.add_event(event, Some(time), properties.clone()),
            _ => {}
        }
    }
}
