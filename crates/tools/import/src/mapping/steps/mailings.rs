//! The reactions to a mail, from the row that sends it.

use serde_json::{Value, json};

use crate::mapping::draft::Draft;

/// The members with yes and no, or with a time, and their events.
const STEPS: [(&str, &str); 3] =
    [("bounced", "Email Bounced"), ("opened", "Email Opened"), ("clicked", "Email Link Clicked")];

/// Turns the members `mailing.…` into further events. A yes has the time of its row.
pub(super) fn add_steps(row: &mut Draft) {
    let Some(steps) = row.message.remove("mailing") else { return };
    let properties = row.message.get("properties").cloned().unwrap_or_else(|| json!({}));
    for (member, event) in STEPS {
        match &steps[member] {
            Value::Bool(true) => row.add_event(event, None, properties.clone()),
            time @ Value::String(_) => row.add_event(event, Some(time), properties.clone()),
            _ => {}
        }
    }
}
