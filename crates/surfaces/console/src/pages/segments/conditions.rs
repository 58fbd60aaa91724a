//! A condition as the rows of a form. What rows cannot say stays JSON.

use acquaint_api::{ErrorCode, ServiceError};
use maud::{Markup, html};
use serde_json::{Value, json};

use super::Outcome;
use crate::request::Fields;
use crate::view::options;

const ROWS: usize = 4;
const KINDS: [(&str, &str); 9] = [
    ("measure", "Measure"),
    ("did", "Did event"),
    ("did_not", "Did not"),
    ("trait", "Trait"),
    ("computed", "Computed"),
    ("preference", "Preference"),
    ("consent", "Consent to"),
    ("stage", "In stage"),
    ("in_segment", "In segment"),
];
const TESTS: [(&str, &str); 7] = [
    ("at_least", "at least"),
    ("at_most", "at most"),
    ("more_than", "more than"),
    ("less_than", "less than"),
    ("is", "is"),
    ("is_not", "is not"),
    ("contains", "contains"),
];
/// Names to begin with. The node proposes the nearest one for any other measure.
const PROPOSALS: [&str; 12] = [
    "orders",
    "clv",
    "days_since_order",
    "days_since_seen",
    "nps.last",
    "csat.last",
    "risk",
    "friction",
    "open_cases",
    "overdue_promises",
    "Order Completed",
    "Product Viewed",
];

/// The names of the fields of a row.
fn names(row: usize) -> [String; 5] {
    ["kind", "of", "test", "value", "days"].map(|name| format!("{name}{row}"))
}

pub(super) fn inputs(fields: &Fields) -> Markup {
    let joins = [("all", "all of these conditions"), ("any", "any of these conditions")];
    html! {
        label { "Customers with" select name="join" { (options(joins, fields.get("join"))) } }
        small.condition aria-hidden="true" {
            @for title in ["Kind", "Subject", "Test", "Value", "Last days"] { span { (title) } }
        }
        @for row in 0..ROWS {
            @let [kind, of, test, value, days] = names(row);
            .condition role="group" aria-label={ "Condition " (row + 1) } {
                select name=(kind) aria-label="Kind" { (options(KINDS, fields.get(&kind))) }
                input name=(of) value=[fields.get(&of)] aria-label="Subject" placeholder="name"
                    list="proposals";
                select name=(test) aria-label="Test" { (options(TESTS, fields.get(&test))) }
                input name=(value) value=[fields.get(&value)] aria-label="Value"
                    placeholder="value";
                input name=(days) value=[fields.get(&days)] aria-label="In the last days"
                    placeholder="days" type="number" min="1";
            }
        }
        datalist #proposals { @for name in PROPOSALS { option value=(name) {} } }
        small {
            "The value of an event is how often it happened; by default once or more. "
            "Digits in quotes are text."
        }
        details open[fields.get("json").is_some()] {
            summary { "A further condition as JSON" }
            textarea name="json" rows="6" spellcheck="false" aria-label="JSON" {
                (fields.get("json").unwrap_or_default())
            }
        }
    }
}

/// The condition of a form, if it has one.
pub(super) fn read(fields: &Fields) -> Outcome<Option<Value>> {
    let mut parts = Vec::from_iter((0..ROWS).filter_map(|row| leaf(fields, row)));
    let further = fields.get("json").map(serde_json::from_str::<Value>).transpose();
    parts.extend(further.map_err(|error| {
        ServiceError::refused(ErrorCode::InvalidJson, format!("cannot read the JSON: {error}"))
    })?);
    let join = fields.get("join").unwrap_or("all");
    Ok(if parts.len() > 1 { Some(json!({ join: parts })) } else { parts.pop() })
}

/// The condition of a row. The node refuses a field that does not suit its kind.
fn leaf(fields: &Fields, row: usize) -> Option<Value> {
    let [kind, of, test, value, days] = names(row).map(|name| fields.get(&name));
    of.or(value).or(days)?;
    let (kind, test) = (kind?, test.unwrap_or("is"));
    let mut leaf = json!({ kind: of });
    if let Some(value) = value {
        let value = serde_json::from_str(value).unwrap_or_else(|_| json!(value));
        match kind {
            "did" | "did_not" => leaf["times"] = json!({ test: value }),
            _ => leaf[test] = value,
        }
    }
    if let Some(days) = days {
        leaf["within"] = format!("{days}d").into();
    }
    Some(leaf)
}

/// The fields that [`read`] turns into exactly this condition.
pub(super) fn fields_of(when: &Value) -> Fields {
    let mut fields = Fields::default();
    let join = if when.get("any").is_some() { "any" } else { "all" };
    fields.set("join", join.to_owned());
    let parts = when[join].as_array().map_or(std::slice::from_ref(when), Vec::as_slice);
    for (row, part) in parts.iter().enumerate() {
        let [kind, of, test, value, days] = names(row);
        let compared = part.get("times").unwrap_or(part);
        for (choice, operand, known, holder) in
            [(kind, of, &KINDS[..], part), (test, value, &TESTS[..], compared)]
        {
            if let Some((name, _)) = known.iter().find(|(name, _)| holder.get(name).is_some()) {
                fields.set(&choice, (*name).to_owned());
                fields.set(&operand, typed(&holder[name]));
            }
        }
        let within = part["within"].as_str().and_then(|text| text.strip_suffix('d'));
        fields.set(&days, within.map(str::to_owned));
    }
    if read(&fields).ok().flatten().as_ref() != Some(when) {
        fields = Fields::default();
        fields.set("json", format!("{when:#}"));
    }
    fields
}

/// A value as a person types it. An input holds no line break.
fn typed(value: &Value) -> String {
    let is_plain = |text: &&str| text.parse::<Value>().is_err() && !text.contains(char::is_control);
    value.as_str().filter(is_plain).map_or_else(|| value.to_string(), str::to_owned)
}
