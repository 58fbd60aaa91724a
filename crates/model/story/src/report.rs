//! Reports: what one interaction adds to a story.

use std::borrow::Cow;
use std::sync::Arc;

use acquaint_profile::reading::{
    ACCOUNT_IDS, ACCOUNT_IN_CONTEXT, AMOUNTS, CONVERSATION_IDS, ContactStep, MatterKind,
    MatterStep, ORDER_IDS, OrderEntry, Reading, Role, Side, WORDS, id_of,
};
use acquaint_profile::rollup::Sender;
use acquaint_profile::{Channel, Kind, MessageId, Sequence, Thousandths, Timestamp, Value};
use serde::{Deserialize, Serialize};
use xxhash_rust::xxh3::xxh3_64;

use crate::due::DUE;
use crate::fields::{Fields, LIST_MAX, WORDS_CHARS_MAX, marked_internal, short};
use crate::subscription::Mention;
use crate::text::clipped;
use crate::waiting::{Courtesy, Moment};
use crate::{
    Certainty, Details, Due, OptOut, Parcel, Product, Topic, Wording, channel_of, waiting,
};

const SUBJECTS: &[&str] = &["what", "subject", "email_subject", "title", "topic"];
/// The members of the context that name an account, best first.
const ACCOUNT_MEMBERS: &[&str] = &[ACCOUNT_IN_CONTEXT, "group_id", "accountId", "account_id"];
/// The properties that name one after those of a removal.
const COMPANY_IDS: &[&str] = &["company_id", "organization_id", "organisation_id"];
/// Properties with the name or the id of an agent, best first.
pub const AGENTS: &[&str] = &["agent_name", "agent", "assignee", "agent_username", "agent_id"];
/// Further properties with words, in events that are known to have some.
pub const NOTES: &[&str] = &["note", "notes", "description", "review_body", "feedback"];

/// The content of one interaction. Reports are sorted by time. Steps that state the same time have
/// their natural order, and then that of their receipt.
#[derive(Debug, Clone, PartialEq, Eq, PartialOrd, Ord, Serialize, Deserialize)]
pub struct Report {
    /// The time.
    pub time: Timestamp,
    /// The part of the sequence that tells when it happened.
    pub instant: Sequence,
    /// The role.
    pub role: Role,
    /// The place among the messages of this time.
    pub sequence: Sequence,
    /// The id of the message.
    pub message_id: MessageId,
    /// The sender.
    pub sender: Sender,
    /// The channel.
    pub channel: Channel,
    /// The type of the message.
    pub kind: Kind,
    /// The name of the event, page or screen, as it was sent.
    pub event: Option<String>,
    /// The standard name of the event, such as `order_completed`.
    pub name: String,
    /// The id of its order, matter or conversation.
    pub id: Option<String>,
    /// The subject of a matter or a conversation.
    pub subject: Option<String>,
    /// The words.
    pub text: Option<String>,
    /// Whether they are a summary, a note or a transcript, and not what one side said.
    pub is_reported: bool,
    /// The reason of a failure or a change.
    pub reason: Option<String>,
    /// The name or id of the agent.
    pub agent: Option<String>,
    /// The side that speaks.
    pub side: Option<Side>,
    /// The sentiment.
    pub sentiment: Option<Thousandths>,
    /// Whether a model has inferred it.
    pub is_sentiment_inferred: bool,
    /// The topic.
    pub topic: Option<Arc<Topic>>,
    /// The products of an order.
    pub products: Vec<Product>,
    /// The parcels of an order.
    pub parcels: Vec<Parcel>,
    /// All other properties.
    pub details: Details,
    /// The id as it was sent or made, which no mask has changed.
    pub(crate) key: Option<String>,
    /// The same for the ticket or conversation that a matter belongs to.
    pub(crate) link: Option<String>,
    pub(crate) agent_key: Option<String>,
    pub(crate) entry: Option<OrderEntry>,
    pub(crate) status: Option<OrderEntry>,
    /// The entry of a refund's failure.
    pub(crate) failure: Option<Box<OrderEntry>>,
    /// The number that tells its ticket or conversation from that of another system with its id.
    pub(crate) series: usize,
    /// The hash of the subject as it was sent, by which two systems' openings are compared.
    pub(crate) subject_hash: Option<u64>,
    /// The id of the conversation of a matter, without any mask.
    pub(crate) conversation: Option<String>,
    /// Whether it ends a case that has moved to another customer.
    pub(crate) is_move: bool,
    /// Whether it ends a ticket whose first response nobody has recorded.
    pub(crate) is_response_unknown: bool,
    /// Whether a help desk says in it that its conversation is resolved.
    pub(crate) is_resolution: bool,
    /// Whether a help desk says in it that its ticket waits for the customer.
    pub(crate) awaits_customer: bool,
    pub(crate) subscription: Option<Box<Mention>>,
    pub(crate) is_request: bool,
    /// The courtesy in a request that has nothing else.
    pub(crate) courtesy: Option<Courtesy>,
    /// Whether a program has written this request, as in a reply from an absent customer.
    pub(crate) is_automatic: bool,
    /// Whether an employee answers the customer in it.
    pub is_reply: bool,
    /// Whether it is a note, or a step that the customer does not see.
    pub is_internal: bool,
    pub(crate) due: Option<Due>,
    pub(crate) opt_out: Option<Box<OptOut>>,
    /// The id of the account that it names, without any mask.
    pub account: Option<String>,
}

impl Report {
    /// The report of an interaction. `shown` is the same one as the reader may see it.
    pub fn of(sent: &Reading<'_>, shown: &Reading<'_>) -> Self {
        let interaction = sent.interaction;
        let is_internal = sent.is_internal();
        let role = match sent.role {
            // In a conversation, it would read as if an agent had said it to the customer.
            Role::Contact(ContactStep::Message) if is_internal => Role::Note,
            role => role,
        };
        let mut fields = Fields::of(shown);
        let key = |names| sent.id(names).map(Cow::into_owned);
        let ids = if role == Role::Note { &[] } else { id_names(sent) };
        let has_words = !matches!(role, Role::Routine | Role::Order(_));
        let has_people = matches!(role, Role::Matter(..) | Role::Contact(_) | Role::Note);
        let (side, is_matter) = (sent.side(), matches!(role, Role::Matter(..)));
        let range = -Thousandths::ONE.0..=Thousandths::ONE.0;
        let inferred = shown.inferred().unwrap_or_default();
        let mut report = Self {
            time: interaction.time,
            instant: interaction.sequence.instant(),
            role,
            sequence: interaction.sequence,
            message_id: interaction.message_id.clone(),
            sender: Sender::of(sent),
            channel: interaction.channel.clone(),
            kind: interaction.kind,
            event: shown.interaction.event.clone(),
            name: sent.event.to_string(),
            id: fields.text(ids).filter(|_| key(ids).is_some()),
            subject: has_people.then(|| fields.text(SUBJECTS)).flatten(),
            text: has_words.then(|| fields.words(WORDS).or_else(|| fields.words(NOTES))).flatten(),
            is_reported: has_words && is_reported(sent, side),
            reason: fields.reason(),
            agent: has_people.then(|| fields.text(AGENTS)).flatten(),
            side,
            sentiment: (fields.take(&["sentiment"]).and_then(Thousandths::parse))
                .filter(|score| range.contains(&score.0))
                .or(inferred.sentiment),
            is_sentiment_inferred: inferred.sentiment.is_some(),
            topic: Topic::of(role, shown, inferred.topic.as_deref()),
            products: Vec::new(),
            parcels: Vec::new(),
            details: Details::new(),
            key: key(ids).or_else(|| sent.made_matter_id()),
            link: key(&["ticket_id", "conversation_id"]),
            agent_key: key(&["agent_id"]),
            entry: sent.order_entry(),
            status: sent.status_entry(),
            failure: sent.failure_entry().map(Box::new),
            series: 0,
            subject_hash: has_people.then(|| subject_hash(sent)).flatten(),
            conversation: is_matter.then(|| key(&["conversation_id"])).flatten(),
            is_move: sent.is_move(),
            is_response_unknown: is_matter
                && sent.value(&["first_response"]).and_then(Value::as_str) == Some("unknown"),
            is_resolution: waiting::is_resolution(sent, side),
            awaits_customer: waiting::awaits_customer(sent, side),
            subscription: Mention::of(sent, shown),
            is_request: waiting::is_request(sent, side),
            courtesy: None,
            is_automatic: false,
            is_reply: waiting::is_reply(sent, side),
            is_internal,
            due: Due::of(sent).ok().flatten(),
            opt_out: None,
            account: named_account(sent),
        };
        // The last sentence of a long mail can be the opt-out.
        report.opt_out = has_words.then(|| report.find_opt_out(sent)).flatten().map(Box::new);
        report.is_automatic = report.is_request && waiting::is_automatic(sent);
        // Thanks beside an attachment deliver something that the company has asked for.
        let words = report.text.as_deref().filter(|_| report.is_request);
        report.courtesy = (words.and_then(waiting::courtesy))
            .filter(|_| sent.value(&["attachments"]).and_then(short).is_none());
        report.text = report.text.map(|text| clipped(text, WORDS_CHARS_MAX));
        // A note has its own section. These words stand among those that the customer knows.
        if is_internal && role != Role::Note {
            report.text = report.text.map(marked_internal);
            report.reason = report.reason.map(marked_internal);
        }
        if let Some(entry) = &report.entry {
            (report.products, report.parcels) = (fields.products(), fields.parcels());
            if report.key.is_none() && entry.order.is_some() {
                // The number of an invoice stays among the details, where search finds it.
                report.key = key(sent.order_ids());
                report.id = shown.value(sent.order_ids()).and_then(short);
            }
            entry.amount.and_then(|_| fields.take(AMOUNTS));
            entry.currency.and_then(|_| fields.take(&["currency"]));
        }
        report.due.and_then(|_| fields.take(DUE));
        if report.is_response_unknown {
            fields.take(&["first_response"]);
        }
        if has_people {
            fields.take_sides();
            fields.take(&["message_id"]);
        }
        report.details = fields.details();
        report
    }

    /// When it happened. Messages that state the same time have the same moment.
    pub(crate) fn moment(&self) -> Moment {
        (self.time, self.instant)
    }

    /// The id of its order, matter or conversation as it was sent or made, without any mask.
    pub fn key(&self) -> Option<&str> {
        self.key.as_deref()
    }

    /// The same for the ticket and the conversation that it names.
    pub fn links(&self) -> impl Iterator<Item = &str> {
        self.link.iter().chain(&self.conversation).map(String::as_str)
    }

    /// Whether it has a subject that is not that of a reply.
    pub(crate) fn has_new_subject(&self) -> bool {
        self.subject.as_deref().is_some_and(|subject| !is_of_reply(subject))
    }

    /// Whether the customer speaks in it.
    pub(crate) fn is_of_customer(&self, sent: &Reading<'_>) -> bool {
        let is_in = |name| sent.property(WORDS).is_some_and(|words| words.name == name);
        match (self.role, self.side) {
            (Role::Order(_) | Role::Note | Role::Matter(MatterKind::Promise, _), _) => false,
            (Role::Contact(_), _) if is_in("answer") => false,
            (_, Some(side)) => side == Side::Customer,
            (Role::Answer | Role::Matter(_, MatterStep::Opened), None) => true,
            (Role::Matter(..), None) => sent.is_public(),
            (Role::Contact(ContactStep::Started | ContactStep::Message), None) => {
                self.agent.is_none()
            }
            (Role::Event | Role::Subscription, None) => {
                sent.is_complaint() || sent.is_cancellation() || is_in("comment")
            }
            _ => false,
        }
    }

    /// The opt-out in its words, which are not clipped yet.
    fn find_opt_out(&self, sent: &Reading<'_>) -> Option<OptOut> {
        // The record of a call or a form has the customer's words among others.
        let is_record = self.is_reported
            && matches!(self.role, Role::Contact(_) | Role::Event | Role::Subscription);
        if self.is_internal || !(is_record || self.is_of_customer(sent)) {
            return None;
        }
        let subject = self.subject.as_ref().filter(|subject| match self.role {
            Role::Matter(_, step) => step == MatterStep::Opened,
            _ => !is_of_reply(subject),
        });
        let channel = channel_of(self.role, &self.name, &self.channel);
        let texts = [(self.text.as_ref(), false), (self.reason.as_ref(), false), (subject, true)];
        let (wording, is_subject) = texts.into_iter().find_map(|(text, is_subject)| {
            let wording = Wording::of(text?, channel.as_str())?;
            // Only carriers of text messages take "cancel" for an opt-out.
            let counts = wording.certainty != Certainty::Ambiguous || channel.as_str() == "sms";
            counts.then_some((wording, is_subject))
        })?;
        Some(OptOut {
            time: self.time,
            wording,
            channel,
            sender: self.sender.clone(),
            since: self.time.min(sent.interaction.received),
            role: self.role,
            message_id: self.message_id.clone(),
            place: self.key.clone().ok_or_else(|| self.channel.clone()),
            is_subject,
        })
    }

    pub(crate) fn add_links(&self, keys: &mut Vec<String>) {
        for link in self.links() {
            if keys.len() < LIST_MAX && keys.iter().all(|known| known != link) {
                keys.push(link.to_owned());
            }
        }
    }
}

/// The id of the account in a step of an order or a matter, or in an answer.
fn named_account(reading: &Reading<'_>) -> Option<String> {
    if !matches!(reading.role, Role::Order(_) | Role::Matter(..) | Role::Answer) {
        return None;
    }
    let in_context =
        ACCOUNT_MEMBERS.iter().filter_map(|name| reading.interaction.context.get(*name));
    let properties =
        ACCOUNT_IDS.iter().chain(COMPANY_IDS).filter_map(|name| reading.value(&[name]));
    in_context.chain(properties).find_map(|value| match value {
        // Unlike the id of an order, a `groupId` keeps its `#`.
        Value::String(id) => id_of(value).map(|_| id.clone()),
        number => id_of(number).map(Into::into),
    })
}

fn subject_hash(reading: &Reading<'_>) -> Option<u64> {
    Some(xxh3_64(reading.value(SUBJECTS)?.as_str()?.trim().as_bytes()))
}

fn is_of_reply(subject: &str) -> bool {
    subject.get(..3).is_some_and(|start| ["re:", "aw:"].contains(&&*start.to_ascii_lowercase()))
}

fn is_reported(reading: &Reading<'_>, side: Option<Side>) -> bool {
    let words = reading.property(WORDS).or_else(|| reading.property(NOTES));
    match words.map(|property| &*property.name) {
        None => false,
        Some("summary" | "transcript" | "note" | "notes") => true,
        // A help desk has the first message of a ticket under this name.
        Some("description") => !matches!(reading.role, Role::Matter(_, MatterStep::Opened)),
        Some(_) => side.is_none() && reading.is_statement(),
    }
}

/// The properties with the id of the order, matter or conversation of an interaction.
fn id_names(reading: &Reading<'_>) -> &'static [&'static str] {
    match reading.role {
        Role::Order(_) => ORDER_IDS,
        Role::Matter(kind @ MatterKind::Ticket, _) if reading.id(kind.ids()).is_none() => {
            CONVERSATION_IDS
        }
        Role::Matter(kind, _) => kind.ids(),
        Role::Contact(_) => CONVERSATION_IDS,
        _ => &[],
    }
}
