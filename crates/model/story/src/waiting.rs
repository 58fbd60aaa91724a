//! Requests, replies, and the tickets and conversations that wait for a first reply.
//!
//! - Only an employee replies. A bot and an internal note do not.
//! - A reply in a ticket also answers its conversations, and the other way round.

use std::collections::BTreeMap;

use acquaint_profile::reading::{ContactStep, MatterKind, MatterStep, Reading, Role, Side, WORDS};
use acquaint_profile::{Timestamp, Value};

use crate::{Conversation, Matter};

/// Words of events, and channels, in which both sides speak at once.
const CALLS: &[&str] = &["call", "phone", "voice"];
/// Words of calls that nobody has taken.
const IN_VAIN: &[&str] = &["missed", "voicemail"];

/// Whether a message of a conversation needs a reply.
pub(crate) fn is_request(reading: &Reading<'_>, side: Option<Side>) -> bool {
    let Role::Contact(step @ (ContactStep::Started | ContactStep::Message)) = reading.role else {
        return false;
    };
    if reading.has_word(IN_VAIN) || reading.is_complaint() && !has_both_sides(reading) {
        return matches!(side, Some(Side::Customer) | None);
    }
    side == Some(Side::Customer)
        && (step == ContactStep::Message || reading.value(WORDS).is_some())
        && !has_both_sides(reading)
}

/// Whether one message stands for a whole call or chat.
fn has_both_sides(reading: &Reading<'_>) -> bool {
    let is_call = reading.has_word(CALLS) || CALLS.contains(&reading.interaction.channel.as_str());
    is_call && !reading.has_word(&["message", "sms"])
        || reading.value(&["transcript", "answer"]).is_some()
}

/// Whether an employee answers in a message of a conversation or a ticket.
pub(crate) fn is_reply(reading: &Reading<'_>, side: Option<Side>) -> bool {
    let is_employee = side == Some(Side::Agent);
    match reading.role {
        Role::Contact(ContactStep::Message) => is_employee,
        Role::Matter(_, MatterStep::Opened) => false,
        Role::Contact(_) => is_employee && reading.value(WORDS).is_some(),
        Role::Matter(..) if is_internal(reading) => false,
        Role::Matter(..) if reading.has_word(&["replied", "commented", "comment"]) => {
            is_employee || side.is_none() && !reading.is_public()
        }
        Role::Matter(..) => is_employee && reading.value(WORDS).is_some(),
        _ => false,
    }
}

/// Whether the customer does not see a step of a ticket.
pub(crate) fn is_internal(reading: &Reading<'_>) -> bool {
    reading.value(&["internal", "private"]) == Some(&Value::Bool(true))
        || reading.value(&["public"]) == Some(&Value::Bool(false))
}

/// Marks the tickets and conversations without a first reply.
pub(crate) fn mark(matters: &mut [Matter], conversations: &mut [Conversation]) {
    let mut answered: BTreeMap<String, Timestamp> = BTreeMap::new();
    let tickets = matters.iter().filter(|one| one.kind == MatterKind::Ticket);
    let of_tickets = tickets.map(|one| (&one.keys, one.responded.max(one.closed)));
    for (keys, time) in of_tickets.chain(conversations.iter().map(|one| (&one.keys, one.responded)))
    {
        let Some(time) = time else { continue };
        for key in keys {
            let latest = answered.entry(key.clone()).or_insert(time);
            *latest = time.max(*latest);
        }
    }
    let is_answered = |keys: &[String], since: Option<Timestamp>| {
        keys.iter().filter_map(|key| answered.get(key)).any(|time| Some(*time) >= since)
    };
    for ticket in matters.iter_mut().filter(|one| one.expects_reply()) {
        // A ticket is often opened after the first reply in its chat.
        ticket.waiting = ticket.opened.filter(|_| !is_answered(&ticket.keys, None));
    }
    for one in conversations.iter_mut().filter(|one| one.expects_reply && one.responded.is_none()) {
        one.waiting = one.asked.filter(|_| !is_answered(&one.keys, one.asked));
    }
}
