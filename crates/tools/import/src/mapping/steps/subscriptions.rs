//! The end of a subscription, from the row that starts it.
//!
//! - The status is newer than the dates beside it: a running subscription has the end of its term.
//! - The start has neither status nor end, so a later file does not repeat it.

use jiff::{SignedDuration, Timestamp};
use serde::Deserialize;
use serde_json::{Value, json};

use crate::mapping::draft::{Draft, Members, object};
use crate::mapping::orders::instant;
use crate::mapping::words::WORDS;

/// The properties by which a step names its subscription.
const NAMING: [&str; 2] = ["subscription_id", "plan"];
/// The least time from the start to a later step, which keeps their order.
const STEP: SignedDuration = SignedDuration::from_secs(1);

/// The meaning of a status.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord, Deserialize)]
#[serde(rename_all = "lowercase")]
pub(crate) enum State {
    Running,
    Paused,
    Cancelled,
    Ended,
}

impl State {
    pub(crate) fn of(status: &str) -> Option<Self> {
        WORDS.plans.iter().find(|(_, words)| words.has(status)).map(|(state, _)| *state)
    }
}

/// Derives the id of a start from its customer, time and subscription alone. Columns such as the
/// price change from file to file.
fn fix_start(row: &mut Draft) {
    let named = row.message.get("properties").map(|all| NAMING.map(|name| all[name].clone()));
    if let Some(named) = named.filter(|named| !named[0].is_null()) {
        let mut start = row.message.clone();
        start.insert("properties".to_owned(), json!(named));
        row.stands_for = Some(start);
    }
}

/// Turns the members `subscription.…` into a further event.
pub(super) fn add_steps(row: &mut Draft) -> Result<(), String> {
    let Some(steps) = row.message.remove("subscription") else { return Ok(()) };
    let has_passed =
        |time: Option<&Value>| time.and_then(instant).is_some_and(|one| one <= Timestamp::now());
    let [cancelled, ended, updated] = ["cancelled", "ended", "updated"].map(|one| steps.get(one));
    let state = match steps["status"].as_str() {
        Some(status) => State::of(status).ok_or_else(|| {
            format!(
                "unknown status `{status}`: expected running, paused, cancelled or ended; --value \
                 translates it"
            )
        })?,
        None if has_passed(cancelled) => State::Cancelled,
        None if has_passed(ended) => State::Ended,
        None => State::Running,
    };
    // Without a time, the row becomes its last step.
    if state == State::Running || row.message.contains_key("timestamp") {
        fix_start(row);
    }
    let (event, time) = match state {
        State::Running => return Ok(()),
        State::Paused => ("Subscription Paused", updated),
        State::Cancelled => ("Subscription Cancelled", cancelled.or(ended).or(updated)),
        State::Ended => ("Subscription Ended", ended.or(cancelled).or(updated)),
    };
    let all = object(&mut row.message, "properties")?;
    let named = NAMING.iter().filter_map(|name| all.get_key_value(*name));
    let mut properties: Members = named.map(|(name, one)| (name.clone(), one.clone())).collect();
    properties.extend(steps.get("reason").map(|reason| ("reason".to_owned(), reason.clone())));
    let Some(start) = row.message.get("timestamp").and_then(instant) else {
        // A start without a time counts at its receipt, after the end.
        row.message.insert("event".to_owned(), event.into());
        row.message.extend(time.map(|time| ("timestamp".to_owned(), time.clone())));
        object(&mut row.message, "properties")?.extend(properties);
        return Ok(());
    };
    let time = time.and_then(instant);
    if time.is_some_and(|time| time < start) {
        row.remarks.push("the end is before the start, and its time is left out".to_owned());
    }
    let time = time.filter(|time| *time >= start);
    if time.is_none() {
        properties.insert("day".to_owned(), "unknown, on or after this one".into());
    }
    let time = time.max(start.checked_add(STEP).ok()).map(|time| json!(time.to_string()));
    row.add_event(event, time.as_ref(), Value::Object(properties));
    Ok(())
}
