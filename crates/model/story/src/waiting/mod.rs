//! Requests, replies, and the tickets and conversations in which the customer has the last word.
//!
//! - Only an employee replies. A bot and an internal note do not.
//! - A reply answers all requests up to its moment, also those in the ticket and the conversations
//!   with which it shares an id.
//! - A help desk ends a wait without words if it resolves the conversation, or says that the ticket
//!   waits for the customer.
//! - A ticket that follows an answered exchange after more than a day needs a reply of its own.

mod thanks;

use std::collections::BTreeMap;

use acquaint_profile::reading::{
    ContactStep, MatterKind, MatterStep, Reading, Role, Side, WORDS, plain_name,
};
use acquaint_profile::{Sequence, Timestamp, Value};

pub(crate) use thanks::{Courtesy, courtesy, takes_leave};

use crate::{Conversation, Matter};

/// Words of events, and channels, in which both sides speak at once.
const CALLS: &[&str] = &["call", "phone", "voice"];
/// Words of calls that nobody has taken.
const IN_VAIN: &[&str] = &["missed", "voicemail"];
/// Words of the steps of a ticket that are messages.
const COMMENTS: &[&str] = &["replied", "commented", "comment"];
/// The statuses of a ticket that waits for the customer. `pending` can also mean the opposite.
const AWAITING_CUSTOMER: &[&str] = &[
    "waiting_on_customer",
    "waiting_for_customer",
    "awaiting_customer",
    "awaiting_customer_reply",
    "awaiting_customer_response",
    "pending_customer",
    "pending_customer_response",
];
/// The starts of the subjects of automatic replies.
const AUTOMATIC_SUBJECTS: &[&str] =
    &["automatic reply:", "auto-reply:", "autoreply:", "out of office:", "automatische antwort:"];
/// The time after an answered exchange in which a new ticket is a part of it.
const HANDOVER_MS_MAX: i64 = 24 * 3_600_000;

/// A time with the [instant](Sequence::instant) within its millisecond.
pub(crate) type Moment = (Timestamp, Sequence);

/// A message of the customer that needs a reply.
#[derive(Debug, Clone, Copy, PartialEq, Eq, PartialOrd, Ord)]
pub struct Request {
    /// Its time.
    pub asked: Timestamp,
    /// The time of the next reply.
    pub answered: Option<Timestamp>,
}

/// The requests in a ticket or a conversation, and its own replies. Both are in the order of time.
#[derive(Debug, Clone, Default, PartialEq, Eq)]
pub struct Turns {
    /// The requests, each with its reply.
    pub requests: Vec<Request>,
    asked: Vec<Moment>,
    replies: Vec<Moment>,
}

impl Turns {
    pub(crate) fn ask(&mut self, moment: Moment) {
        self.asked.push(moment);
    }

    pub(crate) fn reply(&mut self, moment: Moment) {
        self.replies.push(moment);
    }

    /// Gives each request its next reply, and returns the time of the oldest one without any.
    fn answer(&mut self, keys: &[String], shared: &Replies) -> Option<Timestamp> {
        self.replies.sort_unstable();
        self.requests = Vec::from_iter(self.asked.iter().map(|&asked| {
            let own = first_since(&self.replies, asked);
            let next = own.into_iter().chain(shared.first_since(keys, asked)).min();
            Request { asked: asked.0, answered: next.map(|(time, _)| time) }
        }));
        self.requests.iter().find(|one| one.answered.is_none()).map(|one| one.asked)
    }
}

fn first_since<T: Ord + Copy>(times: &[T], since: T) -> Option<T> {
    times.get(times.partition_point(|time| *time < since)).copied()
}

/// Whether a message of a conversation, or a later step of a ticket, needs a reply.
pub(crate) fn is_request(reading: &Reading<'_>, side: Option<Side>) -> bool {
    let is_of_customer = side == Some(Side::Customer);
    match reading.role {
        Role::Contact(step @ (ContactStep::Started | ContactStep::Message)) => {
            if reading.has_word(IN_VAIN) || reading.is_complaint() && !has_both_sides(reading) {
                return is_of_customer || side.is_none();
            }
            is_of_customer
                && (step == ContactStep::Message || reading.value(WORDS).is_some())
                && !has_both_sides(reading)
        }
        Role::Matter(MatterKind::Ticket, step) if !reading.is_internal() => match step {
            MatterStep::Updated if reading.has_word(COMMENTS) => {
                is_of_customer || side.is_none() && reading.is_public()
            }
            MatterStep::Updated => is_of_customer && reading.value(WORDS).is_some(),
            MatterStep::Reopened => is_of_customer,
            MatterStep::Opened | MatterStep::Closed => false,
        },
        _ => false,
    }
}

/// Whether a program has written in the customer's name.
pub(crate) fn is_automatic(reading: &Reading<'_>) -> bool {
    let subject = reading.value(&["subject"]).and_then(Value::as_str).unwrap_or_default();
    let begins = |start: &&str| {
        subject.get(..start.len()).is_some_and(|own| own.eq_ignore_ascii_case(start))
    };
    reading.value(&["automatic"]) == Some(&Value::Bool(true))
        || matches!(reading.role, Role::Contact(_)) && AUTOMATIC_SUBJECTS.iter().any(begins)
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
        _ if reading.is_internal() => false,
        Role::Contact(ContactStep::Message) => is_employee,
        Role::Matter(_, MatterStep::Opened) => false,
        Role::Contact(_) => is_employee && reading.value(WORDS).is_some(),
        Role::Matter(..) if reading.has_word(COMMENTS) => {
            is_employee || side.is_none() && !reading.is_public()
        }
        Role::Matter(..) => is_employee && reading.value(WORDS).is_some(),
        _ => false,
    }
}

/// Whether a help desk resolves a conversation. The end of a chat or a call alone says only that
/// somebody has left.
pub(crate) fn is_resolution(reading: &Reading<'_>, side: Option<Side>) -> bool {
    let says_so = |word: &str| matches!(word, "resolved" | "solved" | "closed");
    reading.role == Role::Contact(ContactStep::Ended)
        && is_of_help_desk(reading, side)
        && (reading.event == "conversation_ended"
            || says_so(reading.verb())
            || says_so(&status(reading)))
}

/// Whether a help desk says that a ticket waits for the customer.
pub(crate) fn awaits_customer(reading: &Reading<'_>, side: Option<Side>) -> bool {
    let Role::Matter(MatterKind::Ticket, step) = reading.role else { return false };
    // The customer's later words can come with the status that the ticket had before them.
    is_of_help_desk(reading, side.filter(|_| step != MatterStep::Opened))
        && is_awaiting_customer(&status(reading))
}

/// Whether a status says that a ticket waits for the customer.
pub(crate) fn is_awaiting_customer(status: &str) -> bool {
    AWAITING_CUSTOMER.contains(&&*plain_name(status))
}

fn is_of_help_desk(reading: &Reading<'_>, side: Option<Side>) -> bool {
    !reading.is_public() && !reading.is_statement() && side.is_none_or(|side| side == Side::Agent)
}

fn status(reading: &Reading<'_>) -> String {
    let status = reading.value(&["status", "state"]).and_then(Value::as_str);
    plain_name(status.unwrap_or_default()).into_owned()
}

impl Conversation {
    /// Whether it was answered and over long before a ticket that names it.
    pub fn is_settled_before(&self, opened: Timestamp) -> bool {
        self.responded.is_some()
            && self.turns.replies.last() >= self.turns.asked.last()
            && self.updated < earliest_handover(opened)
    }

    /// Lets its resolutions answer its requests. `ticket_waits` is none without a ticket.
    fn resolve(&mut self, ticket_waits: Option<bool>) {
        let Some(&asked) = self.turns.asked.first() else { return };
        for end in std::mem::take(&mut self.resolutions).into_iter().filter(|one| *one >= asked) {
            match ticket_waits {
                // As in a ticket, the end without a reply is the first response.
                None => {
                    self.responded = self.responded.filter(|earlier| *earlier <= end.0);
                    self.answer(end);
                }
                Some(false) => self.turns.reply(end),
                // The request was handed over, and the customer still waits for its answer.
                Some(true) => {}
            }
        }
    }

    /// Whether it is a call that has ended, and that nobody has missed.
    fn is_taken_call(&self) -> bool {
        self.is_call() && !self.expects_reply && self.ended.is_some()
    }

    fn is_call(&self) -> bool {
        CALLS.contains(&self.channel.as_str())
    }
}

fn earliest_handover(opened: Timestamp) -> Timestamp {
    Timestamp(opened.0.saturating_sub(HANDOVER_MS_MAX))
}

/// The times of the replies under each id of tickets and conversations.
#[derive(Default)]
struct Replies(BTreeMap<String, Vec<Moment>>);

impl Replies {
    fn of(tickets: &[&mut Matter], conversations: &[Conversation]) -> Self {
        let (mut replies, mut named) = (Self::default(), BTreeMap::new());
        for ticket in tickets {
            replies.add(&ticket.keys, &ticket.turns.replies);
            named.extend(ticket.keys.iter().map(|key| (key, &ticket.keys)));
        }
        for one in conversations {
            replies.add(&one.keys, &one.turns.replies);
            // The conversations of one ticket are one case, and answer each other.
            if let Some(keys) = one.keys.iter().find_map(|key| named.get(key)) {
                replies.add(keys, &one.turns.replies);
            }
        }
        replies.0.values_mut().for_each(|times| times.sort_unstable());
        replies
    }

    fn add(&mut self, keys: &[String], times: &[Moment]) {
        for key in keys.iter().filter(|_| !times.is_empty()) {
            self.0.entry(key.clone()).or_default().extend(times);
        }
    }

    fn first_since(&self, keys: &[String], since: Moment) -> Option<Moment> {
        keys.iter().filter_map(|key| first_since(self.0.get(key)?, since)).min()
    }
}

/// Marks the tickets and conversations in which the customer has the last word.
pub(crate) fn mark(matters: &mut [Matter], conversations: &mut [Conversation]) {
    return_missed_calls(conversations);
    let tickets = Vec::from_iter(matters.iter_mut().filter(|one| one.kind == MatterKind::Ticket));
    let replies = Replies::of(&tickets, conversations);
    let mut ticket_waits = BTreeMap::new();
    for ticket in tickets {
        // A ticket is often opened after the first reply in its chat.
        let needs_reply = |opened: &Timestamp| {
            let next =
                replies.first_since(&ticket.keys, (earliest_handover(*opened), Sequence::NONE));
            ticket.expects_reply() && next.is_none_or(|(time, _)| time >= *opened)
        };
        if let Some(asked) = ticket.opened.filter(needs_reply) {
            ticket.turns.asked.insert(0, (asked, Sequence::NONE));
        }
        ticket.waiting = ticket.turns.answer(&ticket.keys, &replies);
        for key in &ticket.keys {
            *ticket_waits.entry(key.clone()).or_insert(false) |= ticket.waiting.is_some();
        }
    }
    for one in conversations {
        // The shared replies are collected already, so a resolution answers no ticket.
        let waits = one.keys.iter().filter_map(|key| ticket_waits.get(key).copied()).max();
        one.resolve(waits);
        one.waiting = one.turns.answer(&one.keys, &replies);
    }
}

/// Lets the next call that is taken answer each missed one. Every call has an id of its own.
fn return_missed_calls(conversations: &mut [Conversation]) {
    let taken = conversations.iter().filter(|one| one.is_taken_call());
    let mut taken = Vec::from_iter(taken.map(|one| one.updated));
    taken.sort_unstable();
    for missed in conversations.iter_mut().filter(|one| one.is_call()) {
        if let Some(&asked) = missed.turns.asked.last()
            && let Some(time) = first_since(&taken, asked.0)
        {
            missed.answer(asked.max((time, Sequence::NONE)));
        }
    }
}
