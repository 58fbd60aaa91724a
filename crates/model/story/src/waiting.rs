//! Requests, replies, and the tickets and conversations that wait for a first reply.
//!
//! - Only an employee replies. A bot and an internal note do not.
//! - A reply in a ticket also answers its conversations, and the other way round.
//! - A ticket that follows an answered exchange after more than a day needs a reply of its own.

use std::collections::BTreeMap;

use acquaint_profile::reading::{ContactStep, MatterKind, MatterStep, Reading, Role, Side, WORDS};
use acquaint_profile::{Timestamp, Value};

use crate::{Conversation, Matter};

/// Words of events, and channels, in which both sides speak at once.
const CALLS: &[&str] = &["call", "phone", "voice"];
/// Words of calls that nobody has taken.
const IN_VAIN: &[&str] = &["missed", "voicemail"];
/// The time after an answered exchange in which a new ticket is a part of it.
const HANDOVER_MS_MAX: i64 = 24 * 3_600_000;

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

impl Conversation {
    /// Whether it was answered and over long before a ticket that names it.
    pub fn is_settled_before(&self, opened: Timestamp) -> bool {
        self.responded.is_some() && self.updated < earliest_handover(opened)
    }
}

fn earliest_handover(opened: Timestamp) -> Timestamp {
    Timestamp(opened.0.saturating_sub(HANDOVER_MS_MAX))
}

/// The latest time under each id of tickets and conversations.
#[derive(Clone, Default)]
struct Latest(BTreeMap<String, Timestamp>);

impl Latest {
    fn add(&mut self, keys: &[String], time: Option<Timestamp>) {
        let Some(time) = time else { return };
        for key in keys {
            let latest = self.0.entry(key.clone()).or_insert(time);
            *latest = time.max(*latest);
        }
    }

    fn has_since(&self, keys: &[String], since: Timestamp) -> bool {
        keys.iter().filter_map(|key| self.0.get(key)).any(|time| *time >= since)
    }
}

/// Marks the tickets and conversations without a first reply.
pub(crate) fn mark(matters: &mut [Matter], conversations: &mut [Conversation]) {
    let mut replies = Latest::default();
    for ticket in matters.iter().filter(|one| one.kind == MatterKind::Ticket) {
        replies.add(&ticket.keys, ticket.responded.max(ticket.closed));
    }
    let mut exchanges = replies.clone();
    for one in conversations.iter() {
        replies.add(&one.keys, one.responded);
        exchanges.add(&one.keys, one.responded.map(|_| one.updated));
    }
    for ticket in matters.iter_mut().filter(|one| one.expects_reply()) {
        // A ticket is often opened after the first reply in its chat.
        let is_answered = |opened| exchanges.has_since(&ticket.keys, earliest_handover(opened));
        ticket.waiting = ticket.opened.filter(|opened| !is_answered(*opened));
    }
    for one in conversations.iter_mut().filter(|one| one.expects_reply && one.responded.is_none()) {
        one.waiting = one.asked.filter(|asked| !replies.has_since(&one.keys, *asked));
    }
}
