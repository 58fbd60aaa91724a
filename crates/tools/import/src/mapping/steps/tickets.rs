//! The later steps of a ticket, from the row that opens it.
//!
//! - The status is newer than the dates beside it: a reopened ticket keeps the time of its
//!   solution.
//! - No step is earlier than the opening, which would open the ticket again.
//! - A ticket that is solved at an unknown time has no opening, so that it has no durations.
//! - The solution of a ticket without a reply says that its first response is unknown. A node would
//!   take the solution for it.
//! - A ticket that waits for its customer has been answered, also if the row does not say when.

use acquaint_api::imports::RowState;
use jiff::SignedDuration;
use serde_json::{Value, json};

use crate::mapping::draft::{Draft, Members, object};
use crate::mapping::orders::instant;
use crate::mapping::words::WORDS;
use crate::values::cells::{clock_seconds, is_missing};

const SOLVED: &str = "Ticket Solved";
const FIRST_RESPONSE: &str = "first_response";
/// The members with the time to the solution, and the seconds of their units.
const DURATIONS: [(&str, f64); 3] = [("minutes", 60.0), ("hours", 3_600.0), ("days", 86_400.0)];
/// The same for the time to the first reply.
const REPLY_DURATIONS: [(&str, f64); 4] = [
    ("reply_seconds", 1.0),
    ("reply_minutes", 60.0),
    ("reply_hours", 3_600.0),
    ("reply_days", 86_400.0),
];

/// Turns the members `ticket.…` into further events.
pub(super) fn add_steps(ticket: &mut Draft) -> Result<(), String> {
    let Some(steps) = ticket.message.remove("ticket") else { return Ok(()) };
    let properties = object(&mut ticket.message, "properties")?;
    let id = properties.get("ticket_id").cloned().ok_or("a ticket needs properties.ticket_id")?;
    let opened = ticket.message.get("timestamp").and_then(instant);
    let [replied, solved, updated] = ["replied", "solved", "updated"].map(|step| {
        let time = steps.get(step)?;
        if instant(time) < opened {
            ticket.remarks.push(format!("ticket.{step} is before the opening, and is left out"));
            return None;
        }
        Some(time)
    });
    let after_opening = |duration: Option<SignedDuration>| {
        Some(json!(opened?.checked_add(duration?).ok()?.to_string()))
    };
    let duration = duration_in(&steps, &DURATIONS);
    let computed = after_opening(duration);
    let wait = duration_in(&steps, &REPLY_DURATIONS).or_else(|| {
        let text = steps["reply_duration"].as_str().filter(|text| !is_missing(text))?;
        let seconds = clock_seconds(text);
        if seconds.is_none() {
            ticket
                .remarks
                .push(format!("`{text}` is no duration such as 1:05:00, and is left out"));
        }
        seconds.map(SignedDuration::from_secs)
    });
    let computed_reply = after_opening(wait);
    let replied = replied.or(computed_reply.as_ref());
    let is_solved = match steps["status"].as_str() {
        Some(status) if WORDS.tickets.solved.has(status) => true,
        Some(status) if WORDS.tickets.open.has(status) => false,
        Some(status) => {
            return Err(format!(
                "unknown status `{status}`: expected open or solved; --value translates it"
            ));
        }
        None => steps.get("solved").is_some() || duration.is_some(),
    };
    let end = solved.or(computed.as_ref()).or(updated).or(replied);
    if opened.is_some() && replied.is_some() {
        ticket.add_event("Ticket Replied", replied, json!({"ticket_id": id}));
    }
    if steps["status"].as_str().is_some_and(|status| WORDS.tickets.waiting.has(status)) {
        // An opening without a time counts at its receipt, and so does this step then.
        let since = [replied, updated].into_iter().flatten().max_by_key(|time| instant(time));
        let status = json!({"ticket_id": id, "status": RowState::WAITING});
        ticket.add_event("Ticket Updated", since.filter(|_| opened.is_some()), status);
    }
    if is_solved && opened.is_some() {
        ticket.add_event(SOLVED, end, json!({"ticket_id": id}));
        if end.is_none() {
            // The id is that of the solution alone. Stored rows have it, and must stay duplicates.
            ticket.stands_for = ticket.further.pop();
            ticket.message.insert("event".to_owned(), SOLVED.into());
        } else if let (None, Some(solution)) = (replied, ticket.further.last_mut()) {
            object(solution, "properties")?.insert(FIRST_RESPONSE.to_owned(), "unknown".into());
        }
    } else if is_solved {
        // An opening without a time counts at its receipt, after the solution.
        ticket.message.insert("event".to_owned(), SOLVED.into());
        ticket.message.extend(end.map(|time| ("timestamp".to_owned(), time.clone())));
    }
    if let Some(score) = steps.get("score") {
        let answer = json!({"ticket_id": id, "survey": "csat", "score": score});
        ticket.add_event("Survey Answered", end, answer);
    }
    Ok(())
}

/// The text from which the id of a further message is derived. It leaves out the mark of an
/// unknown first response, so that a stored row without it is a duplicate.
pub(crate) fn content_of(step: &Members) -> serde_json::Result<String> {
    if step.get("event").is_none_or(|event| event != SOLVED) {
        return serde_json::to_string(step);
    }
    let mut plain = step.clone();
    if let Some(Value::Object(properties)) = plain.get_mut("properties") {
        properties.remove(FIRST_RESPONSE);
    }
    serde_json::to_string(&plain)
}

/// The first of these members that has a duration.
fn duration_in(steps: &Value, units: &[(&str, f64)]) -> Option<SignedDuration> {
    units.iter().find_map(|(unit, seconds)| {
        let count = steps[unit].as_f64().filter(|count| *count >= 0.0)?;
        SignedDuration::try_from_secs_f64((count * seconds).round()).ok()
    })
}
