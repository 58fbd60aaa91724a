//! Matters: tickets, promises and feedback, from their opening to their end.

use std::cmp::Reverse;
use std::collections::{BTreeMap, BTreeSet};
use std::sync::Arc;

use acquaint_profile::reading::{MatterKind, MatterStep, Role, Side};
use acquaint_profile::rollup::Sender;
use acquaint_profile::{Channel, MessageId, Timestamp, Zone};

use crate::fields::extend;
use crate::waiting::is_awaiting_customer;
use crate::{Details, Due, Mood, Report, Thread, Topic, Turns};

/// The time within which a help desk reports a reply and the status that it sets, in any order.
const SAME_ACT_MS: i64 = 60_000;

/// A matter.
#[derive(Debug, Clone, PartialEq, Eq)]
pub struct Matter {
    /// The kind.
    pub kind: MatterKind,
    /// The id as it was sent or made. A step needs it.
    pub key: String,
    /// The id in its messages, as the reader may see it.
    pub id: Option<String>,
    /// The subject, or the promise.
    pub subject: Option<String>,
    /// The words of the opening.
    pub text: Option<String>,
    /// The words or the reason of the latest further step.
    pub update: Option<String>,
    /// The time of the first opening, if a message reports it.
    pub opened: Option<Timestamp>,
    /// The time of the latest step.
    pub updated: Timestamp,
    /// The last word of the event of this step, such as `solved` or `escalated`.
    pub outcome: String,
    /// The time of its end. `None` while it is open.
    pub closed: Option<Timestamp>,
    /// Each earlier end, with the time at which it was opened again.
    pub pauses: Vec<(Timestamp, Timestamp)>,
    /// Whether it has ended only because it has moved to another customer.
    pub has_moved: bool,
    /// The due time.
    pub due: Option<Due>,
    /// The latest agent.
    pub agent: Option<String>,
    /// The sender of its first message.
    pub sender: Sender,
    /// The channel of this message.
    pub channel: Channel,
    /// The time and the id of this message.
    pub origin: (Timestamp, MessageId),
    /// The side that speaks in it.
    pub side: Option<Side>,
    /// The time of the first reply of an employee after the opening, or else of its first end.
    pub responded: Option<Timestamp>,
    /// The time of a step which shows that it was answered, if nobody has recorded when.
    answered_by: Option<Timestamp>,
    /// The time since which a ticket waits for a reply, here or in its conversations.
    pub waiting: Option<Timestamp>,
    /// The requests and the replies of a ticket.
    pub turns: Turns,
    /// The texts of a ticket, without internal notes.
    pub thread: Thread,
    /// Its id and those of its conversations, without any mask.
    pub keys: Vec<String>,
    /// The sentiment of its steps.
    pub mood: Mood,
    /// The topic.
    pub topic: Option<Arc<Topic>>,
    /// The other properties.
    pub details: Details,
    /// The last account that a server has named in a step, without any mask.
    pub account: Option<String>,
    /// The ticket or conversation that its first message names, without any mask.
    pub link: Option<String>,
    /// Whether a server has reported a step. Public keys then change nothing.
    has_server: bool,
}

/// Joins sorted reports. A step that names no matter is added to `events`.
pub(crate) fn join(reports: Vec<Report>, events: &mut Vec<Report>) -> Vec<Matter> {
    let of_servers = reports.iter().filter_map(|report| match report.role {
        Role::Matter(kind, MatterStep::Opened) if !report.sender.public => {
            Some((kind, report.key.clone()?))
        }
        _ => None,
    });
    let of_servers: BTreeSet<_> = of_servers.collect();
    let mut matters: BTreeMap<(MatterKind, String, usize), Matter> = BTreeMap::new();
    for report in reports {
        let Role::Matter(kind, step) = report.role else { continue };
        let Some(key) = Matter::named_by(&report, matters.values()) else {
            events.push(report);
            continue;
        };
        if report.sender.public && of_servers.contains(&(kind, key.clone())) {
            continue;
        }
        // A step without an id means the matter that fits, whichever system has it.
        let fits = |one: &Matter| {
            one.kind == kind && one.key == key && one.is_open() != (step == MatterStep::Reopened)
        };
        let series = match report.key {
            Some(_) => report.series,
            None => matters.iter().find(|(_, one)| fits(one)).map_or(0, |(id, _)| id.2),
        };
        let known = matters.entry((kind, key.clone(), series));
        known.or_insert_with(|| Matter::new(kind, key, &report)).add(step, report);
    }
    let mut matters = Vec::from_iter(matters.into_values());
    matters.sort_by_key(|matter| (!matter.is_open(), Reverse(matter.updated)));
    matters
}

impl Matter {
    /// Whether it is open.
    pub fn is_open(&self) -> bool {
        self.closed.is_none()
    }

    /// Whether it is a ticket that the customer has opened, and whose first wait can be told.
    pub fn expects_reply(&self) -> bool {
        let is_of_customer = matches!(self.side, Some(Side::Customer) | None);
        let is_opened = self.kind == MatterKind::Ticket && self.opened.is_some();
        is_opened && is_of_customer && self.answered_by.is_none()
    }

    /// Whether it is open and past its due time.
    pub fn is_overdue(&self, at: Timestamp, zone: &Zone) -> bool {
        self.is_open() && self.due.is_some_and(|due| due.end(zone) <= at)
    }

    /// The id of the matter of a step. Without one, the step means the only matter that fits: by
    /// its state, its ticket or conversation, and its words.
    pub fn named_by<'a>(step: &Report, known: impl Iterator<Item = &'a Self>) -> Option<String> {
        let (None, Role::Matter(kind, how)) = (&step.key, step.role) else {
            return step.key.clone();
        };
        let fits = |one: &&Self| {
            one.kind == kind
                && one.is_open() != (how == MatterStep::Reopened)
                && (step.link.is_none() || one.link.is_none() || step.link == one.link)
        };
        let mut fitting: Vec<&Self> = known.filter(fits).collect();
        // A public key must not make the step of a server ambiguous.
        if fitting.iter().any(|one| one.has_server != step.sender.public) {
            fitting.retain(|one| one.has_server != step.sender.public);
        }
        if fitting.len() > 1 {
            let words = step.subject.as_ref().or(step.text.as_ref());
            fitting.retain(|one| one.subject.as_ref().or(one.text.as_ref()) == words);
        }
        fitting.first().filter(|_| fitting.len() == 1).map(|only| only.key.clone())
    }

    fn new(kind: MatterKind, key: String, first: &Report) -> Self {
        Self {
            kind,
            keys: vec![key.clone()],
            key,
            id: first.id.clone(),
            subject: None,
            text: None,
            update: None,
            opened: None,
            updated: first.time,
            outcome: String::new(),
            closed: None,
            pauses: Vec::new(),
            has_moved: false,
            due: None,
            agent: None,
            origin: (first.time, first.message_id.clone()),
            sender: first.sender.clone(),
            side: first.side,
            responded: None,
            answered_by: None,
            waiting: None,
            turns: Turns::default(),
            thread: Thread::default(),
            mood: Mood::default(),
            topic: None,
            channel: first.channel.clone(),
            details: Details::new(),
            account: None,
            link: first.link.clone(),
            has_server: false,
        }
    }

    fn add_words(&mut self, step: MatterStep, report: &Report) {
        let side = report.side.or(match step {
            MatterStep::Opened => Some(Side::Customer),
            _ => (report.is_reply && report.agent.is_some()).then_some(Side::Agent),
        });
        // A help desk sends the description again with each change of the ticket.
        let is_known =
            || self.thread.words.iter().any(|one| Some(&one.text) == report.text.as_ref());
        if !report.is_internal && (report.side.is_some() || !is_known()) {
            self.thread.add(report, side);
        }
    }

    /// Whether its opening is a request depends on its conversations, and is decided later.
    fn add_turn(&mut self, step: MatterStep, report: &Report) {
        let is_opened_again =
            step == MatterStep::Opened && !self.is_open() && report.side == Some(Side::Customer);
        if step == MatterStep::Opened && self.opened.is_none() {
            // Nothing before the opening answers it.
            self.turns = Turns::default();
        } else if report.is_reply || step == MatterStep::Closed {
            self.turns.reply(report.moment());
        } else if is_opened_again
            || report.is_request && !(report.is_automatic || self.thread.is_closed_by(report))
        {
            self.turns.ask(report.moment());
            self.details.retain(|name, value| name != "status" || !is_awaiting_customer(value));
        }
        if report.awaits_customer {
            self.turns.reply(report.moment());
        }
    }

    /// Notes the first response, or that its time is unknown.
    fn add_response(&mut self, step: MatterStep, report: &Report) {
        if self.responded.is_some() {
            return;
        }
        let is_closed = step == MatterStep::Closed;
        if report.is_reply {
            self.answered_by.take_if(|time| report.time.0 - time.0 <= SAME_ACT_MS);
        } else if report.awaits_customer {
            self.answered_by.get_or_insert(report.time);
        }
        if is_closed && (report.is_response_unknown || report.is_move) {
            self.answered_by.get_or_insert(report.time);
        }
        if (report.is_reply || is_closed) && self.opened.is_some() && self.answered_by.is_none() {
            self.responded = Some(report.time);
        }
    }

    fn add(&mut self, step: MatterStep, report: Report) {
        if report.sender.public && self.has_server {
            return;
        }
        if !report.sender.public && !self.has_server && step == MatterStep::Updated {
            // Only a public key has said that it has ended.
            self.closed = None;
        }
        self.has_server |= !report.sender.public;
        self.add_response(step, &report);
        if self.kind == MatterKind::Ticket {
            report.add_links(&mut self.keys);
            self.add_words(step, &report);
            self.add_turn(step, &report);
        }
        self.mood.add_report(&report);
        Topic::add(&mut self.topic, report.topic.as_ref());
        let words: Vec<String> = report.reason.into_iter().chain(report.text).collect();
        let words = (!words.is_empty()).then(|| words.join("; "));
        match step {
            MatterStep::Opened => {
                self.opened = self.opened.or(Some(report.time));
                self.text = words.or(self.text.take());
            }
            MatterStep::Updated => self.update = words.or(self.update.take()),
            MatterStep::Closed | MatterStep::Reopened => self.update = words,
        }
        if step != MatterStep::Updated || self.is_open() {
            report.name.rsplit('_').next().unwrap_or_default().clone_into(&mut self.outcome);
        }
        match step {
            MatterStep::Closed if self.is_open() => {
                self.closed = Some(report.time);
                self.has_moved = report.is_move;
            }
            MatterStep::Closed | MatterStep::Updated => {}
            MatterStep::Opened | MatterStep::Reopened => {
                self.pauses.extend(self.closed.take().map(|closed| (closed, report.time)));
                self.has_moved = false;
            }
        }
        if step != MatterStep::Updated {
            self.details.remove("status");
        }
        self.updated = report.time;
        self.subject = report.subject.or(self.subject.take());
        self.agent = report.agent.or(self.agent.take());
        self.due = report.due.or(self.due);
        self.account = report.account.filter(|_| !report.sender.public).or(self.account.take());
        extend(&mut self.details, report.details);
    }
}
