//! The role of an interaction, from the words of its event and the names of its properties. The
//! rules are documented in `docs/reference/story.md`.

use serde::{Deserialize, Serialize};

use super::{ORDER_IDS, Reading, Shelf, payment, plain_name};
use crate::{FactEvent, Value};

/// Properties with the id of a conversation.
pub const CONVERSATION_IDS: &[&str] = &["conversation_id", "chat_id", "call_id", "thread_id"];
/// Properties with what was said, best first.
pub const WORDS: &[&str] = &[
    "text",
    "message_body",
    "message",
    "body",
    "email_body",
    "body_text",
    "summary",
    "transcript",
    "comment",
    "question",
    "answer",
    "content",
    "body_html",
    "html_body",
    "html",
];
/// Those of them that make any event a contact.
const SPOKEN: &[&str] = &["text", "message_body", "transcript", "question"];
/// Words of events, and channels, by which people talk.
const MEDIA: &[&str] = &[
    "chat",
    "message",
    "call",
    "callback",
    "phone",
    "voice",
    "voicemail",
    "conversation",
    "dm",
    "sms",
    "whatsapp",
    "email",
    "mail",
    "social",
    "complaint",
    "reply",
];
/// Words of events that repeat without a consequence.
const BROWSING: &[&str] = &[
    "viewed",
    "view",
    "pageview",
    "clicked",
    "click",
    "searched",
    "filtered",
    "scrolled",
    "tapped",
    "shown",
    "impression",
    "heartbeat",
];
/// Words of messages that no person has written for this customer.
const AUTOMATIC: &[&str] = &["notification", "push", "campaign", "newsletter", "alert", "api"];
const FAILED: &[&str] = &[
    "failed",
    "failure",
    "error",
    "declined",
    "denied",
    "rejected",
    "bounced",
    "crashed",
    "blocked",
    "delayed",
    "lost",
    "damaged",
    "missing",
    "exception",
    "overdue",
    "suspended",
    "locked",
];
const ERRORS: &[&str] =
    &["error", "error_message", "error_code", "failure_reason", "decline_reason", "decline_code"];
/// Words of events that change the relation with the customer.
const CONSEQUENCES: &[&str] = &[
    "cancelled",
    "canceled",
    "upgraded",
    "downgraded",
    "renewed",
    "paused",
    "resumed",
    "booked",
    "rebooked",
    "returned",
    "requested",
    "approved",
    "unsubscribed",
    "spam",
    "trial",
    "refund",
    "subscription",
    "plan",
];
/// Nouns whose id, number or reference makes an event notable.
const REFERENCES: &[&str] = &[
    "order",
    "ticket",
    "case",
    "booking",
    "reservation",
    "invoice",
    "claim",
    "dispute",
    "return",
    "refund",
    "payment",
    "transfer",
    "subscription",
    "contract",
    "policy",
    "shipment",
    "parcel",
    "tracking",
    "appointment",
    "application",
    "loan",
    "confirmation",
];

/// The part that an interaction has in a story.
#[derive(Debug, Clone, Copy, PartialEq, Eq, PartialOrd, Ord, Serialize, Deserialize)]
pub enum Role {
    /// A step of an order.
    Order(OrderStep),
    /// A step of a matter.
    Matter(MatterKind, MatterStep),
    /// A step of a conversation.
    Contact(ContactStep),
    /// A note of an employee or an agent.
    Note,
    /// An answer to a survey, or a review.
    Answer,
    /// A failure.
    Failure,
    /// Another notable event.
    Event,
    /// Anything else, such as a click.
    Routine,
    /// An event that starts, changes or ends a subscription.
    Subscription,
}

/// A step of an order. A role has only the [plain](Self::plain) ones.
#[derive(Debug, Clone, Copy, PartialEq, Eq, PartialOrd, Ord, Serialize, Deserialize)]
#[allow(missing_docs, reason = "the names are those of the events")]
pub enum OrderStep {
    Placed,
    Updated,
    Shipped,
    Delivered,
    Cancelled,
    Refunded,
    /// It is pending, failed or unavailable.
    Unpaid,
    Paid,
    /// Its own record says that it is cancelled, but not since when.
    Void,
    /// An invoice is paid: that of a placed order, or a recurring one.
    Billed,
    /// A period of a subscription is paid.
    Renewed,
    /// An earlier refund has not reached the customer. The role of its message is a failure.
    RefundFailed,
}

impl OrderStep {
    /// The step as a story names it.
    #[must_use]
    pub fn plain(self) -> Self {
        match self {
            Self::Billed | Self::Renewed => Self::Placed,
            Self::Unpaid | Self::Paid => Self::Updated,
            Self::Void => Self::Cancelled,
            step => step,
        }
    }

    pub(crate) fn places(self) -> bool {
        self.plain() == Self::Placed
    }

    /// Whether it only shows that the order goes on.
    pub(crate) fn confirms(self) -> bool {
        matches!(self, Self::Paid | Self::Shipped | Self::Delivered)
    }
}

/// A kind of matter.
#[derive(Debug, Clone, Copy, PartialEq, Eq, PartialOrd, Ord, Serialize, Deserialize)]
#[allow(missing_docs, reason = "the names are those of the events")]
pub enum MatterKind {
    Promise,
    Ticket,
    Feedback,
}

/// A step of a matter.
#[derive(Debug, Clone, Copy, PartialEq, Eq, PartialOrd, Ord, Serialize, Deserialize)]
#[allow(missing_docs, reason = "the names are those of the events")]
pub enum MatterStep {
    Opened,
    Updated,
    Closed,
    Reopened,
}

/// A step of a conversation.
#[derive(Debug, Clone, Copy, PartialEq, Eq, PartialOrd, Ord, Serialize, Deserialize)]
#[allow(missing_docs, reason = "the names are those of the events")]
pub enum ContactStep {
    Started,
    Message,
    Transferred,
    Ended,
}

impl Role {
    /// The shelf of the index. `None` if the interaction is not notable.
    pub fn shelf(self) -> Option<Shelf> {
        match self {
            Self::Order(_) => Some(Shelf::Orders),
            // Like an open matter, a subscription that runs can have any age.
            Self::Matter(..) | Self::Subscription => Some(Shelf::Matters),
            Self::Contact(_) => Some(Shelf::Contacts),
            Self::Note | Self::Answer | Self::Failure => Some(Shelf::Remarks),
            Self::Event => Some(Shelf::Events),
            Self::Routine => None,
        }
    }
}

impl MatterKind {
    /// The name in the API.
    pub fn as_str(self) -> &'static str {
        match self {
            Self::Promise => "promise",
            Self::Ticket => "ticket",
            Self::Feedback => "feedback",
        }
    }

    /// The properties with the id of such a matter, best first.
    pub fn ids(self) -> &'static [&'static str] {
        match self {
            Self::Promise => &["promise_id", "id"],
            Self::Ticket => &["ticket_id", "ticket_number", "case_id", "case_number", "id"],
            Self::Feedback => &["feedback_id", "id"],
        }
    }
}

pub(super) fn of(reading: &Reading<'_>) -> Role {
    match payment::role(reading, general_role(reading)) {
        Role::Routine | Role::Event if reading.subscription_step().is_some() => Role::Subscription,
        Role::Routine if reading.is_complaint() => Role::Event,
        role => role,
    }
}

impl Reading<'_> {
    /// Whether the name of the event says that the customer complains.
    pub fn is_complaint(&self) -> bool {
        const FILING: &[&str] =
            &["filed", "received", "submitted", "made", "opened", "created", "raised", "logged"];
        matches!(self.verb(), "complaint" | "complained")
            || FILING.contains(&self.verb()) && self.event.rsplit('_').nth(1) == Some("complaint")
    }
}

fn general_role(reading: &Reading<'_>) -> Role {
    let has = |names| reading.value(names).is_some_and(|value| *value != Value::Bool(false));
    match FactEvent::of(&reading.event) {
        Some(FactEvent::SurveyAnswered) => return Role::Answer,
        Some(FactEvent::OrderCompleted | FactEvent::OrderRefunded) | None => {}
        Some(_) => return Role::Routine,
    }
    if reading.event.is_empty() || reading.has_word(BROWSING) {
        return if has(ERRORS) { Role::Failure } else { Role::Routine };
    }
    if let Some(role) = order(reading).or_else(|| matter(reading)) {
        return role;
    }
    if reading.has_word(&["note"]) && !reading.has_word(&["credit", "delivery"])
        || reading.value(&["internal", "private"]) == Some(&Value::Bool(true)) && has(WORDS)
    {
        Role::Note
    } else if reading.has_word(FAILED) || has(ERRORS) || FAILED.contains(&status(reading).as_str())
    {
        Role::Failure
    } else if reading.has_word(&["reviewed", "review", "rated"]) && has(&["rating", "score"]) {
        Role::Answer
    } else if let Some(step) = contact(reading) {
        Role::Contact(step)
    } else if reading.has_word(CONSEQUENCES)
        || has(&["reason", "sentiment", "note", "notes", "comment", "summary", "reference", "pnr"])
        || reading.properties.iter().any(|property| is_reference(&property.name))
    {
        Role::Event
    } else {
        Role::Routine
    }
}

/// Whether a plain name such as `booking_id` is that of a reference.
pub fn is_reference(name: &str) -> bool {
    name.split_once('_').is_some_and(|(thing, kind)| {
        matches!(kind, "id" | "number" | "no" | "ref" | "reference" | "code")
            && REFERENCES.contains(&thing)
    })
}

fn status(reading: &Reading<'_>) -> String {
    let status = reading.value(&["status", "order_status", "state"]).and_then(Value::as_str);
    plain_name(status.unwrap_or_default()).into_owned()
}

/// Whether an event with this standard name can be a step of an order.
pub(super) fn is_about_order(event: &str) -> bool {
    named_order_step(event).or_else(|| payment::named_step(event)).is_some()
}

fn named_order_step(event: &str) -> Option<OrderStep> {
    match event.split_once('_')? {
        ("order", verb) | (verb, "order") => order_step(verb),
        ("shipment" | "parcel" | "package", "sent" | "shipped" | "dispatched") => {
            Some(OrderStep::Shipped)
        }
        ("shipment" | "parcel" | "package", "delivered") => Some(OrderStep::Delivered),
        _ => None,
    }
}

fn order_step(verb: &str) -> Option<OrderStep> {
    Some(match verb {
        "completed" | "placed" => OrderStep::Placed,
        "updated" | "changed" | "status_changed" | "status_updated" => OrderStep::Updated,
        "shipped" | "dispatched" | "fulfilled" => OrderStep::Shipped,
        "delivered" => OrderStep::Delivered,
        "cancelled" | "canceled" => OrderStep::Cancelled,
        "refunded" | "partially_refunded" => OrderStep::Refunded,
        _ => return None,
    })
}

fn order(reading: &Reading<'_>) -> Option<Role> {
    use OrderStep::{Cancelled, Delivered, Shipped, Updated};
    let named = named_order_step(&reading.event)?;
    // Without an id, a second name for the same order would count it twice.
    if reading.id(ORDER_IDS).is_none() && FactEvent::of(&reading.event).is_none() {
        return Some(Role::Event);
    }
    Some(Role::Order(match (named, order_step(&status(reading))) {
        (Updated, Some(step @ (Shipped | Delivered | Cancelled))) => step,
        _ => named,
    }))
}

/// The kind of matter that an event with this standard name is about, and its verb.
pub(super) fn named_matter(event: &str) -> Option<(MatterKind, &str)> {
    let (noun, verb) = event.strip_prefix("support_").unwrap_or(event).split_once('_')?;
    let kind = match noun {
        "promise" => MatterKind::Promise,
        "ticket" | "case" => MatterKind::Ticket,
        "feedback" => MatterKind::Feedback,
        _ => return None,
    };
    Some((kind, verb))
}

fn matter(reading: &Reading<'_>) -> Option<Role> {
    let (kind, verb) = named_matter(&reading.event)?;
    let closes = |word| {
        matches!(word, "kept" | "fulfilled" | "solved" | "resolved" | "closed" | "addressed")
    };
    let step = match verb {
        "made" | "opened" | "created" | "submitted" | "given" | "received" => MatterStep::Opened,
        "reopened" => MatterStep::Reopened,
        _ if closes(verb) => MatterStep::Closed,
        "cancelled" | "canceled" | "withdrawn" if kind == MatterKind::Promise => MatterStep::Closed,
        "updated" | "status_changed" | "escalated" | "assigned" | "replied" | "commented"
        | "comment_added" | "broken" => match status(reading).as_str() {
            "kept" | "solved" | "resolved" | "closed" => MatterStep::Closed,
            _ => MatterStep::Updated,
        },
        // A ticket can also be one for a train.
        _ => return None,
    };
    Some(Role::Matter(kind, step))
}

fn contact(reading: &Reading<'_>) -> Option<ContactStep> {
    let has = |names| reading.value(names).is_some();
    let step = match reading.verb() {
        "started" => Some(ContactStep::Started),
        "ended" | "closed" | "completed" | "resolved" => Some(ContactStep::Ended),
        "transferred" | "escalated" | "over" | "handover" | "handoff" => {
            Some(ContactStep::Transferred)
        }
        "sent" | "received" | "replied" | "answered" | "missed" | "message" | "call" => {
            Some(ContactStep::Message)
        }
        _ => None,
    };
    let is_named = reading.has_word(MEDIA);
    let is_mailing = reading.has_word(AUTOMATIC)
        || matches!(reading.verb(), "delivered" | "opened")
        || reading.verb() == "sent"
            && (has(&["campaign", "campaign_id", "campaign_name", "template"])
                || reading.has_word(&["email", "sms"]) && !has(WORDS) && !has(CONVERSATION_IDS));
    let is_contact = step.is_some() && (is_named || has(CONVERSATION_IDS))
        || has(SPOKEN)
        || has(WORDS) && (is_named || MEDIA.contains(&reading.interaction.channel.as_str()));
    (is_contact && !is_mailing).then(|| step.unwrap_or(ContactStep::Message))
}
