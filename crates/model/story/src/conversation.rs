//! Conversations: the messages with one id, or those on one channel without a long pause.

use std::cmp::Reverse;
use std::collections::BTreeMap;
use std::sync::Arc;

use acquaint_profile::reading::{ContactStep, Role, Side};
use acquaint_profile::rollup::Sender;
use acquaint_profile::{Channel, Interaction, MessageId, Timestamp};

use crate::fields::{LIST_MAX, extend};
use crate::waiting::Moment;
use crate::{Details, Mood, Report, Thread, Topic, Turns};

const HOUR_MS: i64 = 3_600_000;
/// The longest pause within a conversation without an id, and the same for mails.
const PAUSE_MS: i64 = HOUR_MS;
const MAIL_PAUSE_MS: i64 = 72 * HOUR_MS;

/// A conversation.
#[derive(Debug, Clone, PartialEq, Eq)]
pub struct Conversation {
    /// The id.
    pub id: Option<String>,
    /// The channel.
    pub channel: Channel,
    /// The name of its latest event.
    pub event: String,
    /// The sender of its first message.
    pub sender: Sender,
    /// The time and the id of this message.
    pub origin: (Timestamp, MessageId),
    /// The subject or topic.
    pub subject: Option<String>,
    /// The time of the first message.
    pub started: Timestamp,
    /// The time of the latest one.
    pub updated: Timestamp,
    /// The time of its end, if a message reports it.
    pub ended: Option<Timestamp>,
    /// The number of messages by side.
    pub messages: BTreeMap<Option<Side>, u64>,
    /// The time from the customer's first message to the next one of an employee.
    pub first_response_ms: Option<i64>,
    /// The agents, in the order in which they took part.
    pub agents: Vec<String>,
    /// The number of changes from a bot to an employee, or between employees.
    pub handovers: u64,
    /// The texts.
    pub thread: Thread,
    /// The sentiment.
    pub mood: Mood,
    /// The topic.
    pub topic: Option<Arc<Topic>>,
    /// The other properties.
    pub details: Details,
    /// The time of the customer's first message.
    pub asked: Option<Timestamp>,
    /// The time of the next message of an employee, or of the first one if the customer has none.
    pub responded: Option<Timestamp>,
    /// Whether the customer has written, or has called in vain.
    pub expects_reply: bool,
    /// The time since which the customer waits for a reply, here or in its ticket.
    pub waiting: Option<Timestamp>,
    /// The requests and the replies.
    pub turns: Turns,
    /// The ids by which a ticket can name it, without any mask.
    pub keys: Vec<String>,
    /// The id of its messages, or without one their channel.
    pub(crate) joined_by: Result<String, Channel>,
    /// The times at which a help desk has resolved it. They are replies once its ticket is known.
    pub(crate) resolutions: Vec<Moment>,
    handler: Option<Handler>,
}

/// The bot or employee who has the conversation.
#[derive(Debug, Clone, PartialEq, Eq)]
struct Handler {
    is_bot: bool,
    key: Option<String>,
    name: Option<String>,
}

/// Joins sorted reports. Without ids, a reply answers all earlier requests on its channel.
pub(crate) fn join(mut reports: Vec<Report>) -> Vec<Conversation> {
    // A reply can have the time of its question.
    reports.sort_by_key(|report| (report.time, report.instant, report.role, report.is_reply));
    let mut unanswered: BTreeMap<Channel, Vec<usize>> = BTreeMap::new();
    let mut all: Vec<Conversation> = Vec::new();
    let mut latest: BTreeMap<(Result<String, Channel>, usize), usize> = BTreeMap::new();
    for report in reports {
        let key = report.key.clone().ok_or_else(|| report.channel.clone());
        let known = latest.get(&(key.clone(), report.series)).copied();
        let known = known.filter(|index| key.is_ok() || all[*index].continues_with(&report));
        let index = known.unwrap_or_else(|| {
            all.push(Conversation::new(&report, key.clone()));
            latest.insert((key, report.series), all.len() - 1);
            all.len() - 1
        });
        if report.key.is_none() {
            let waiting = unanswered.entry(all[index].channel.clone()).or_default();
            waiting.extend((report.is_request && waiting.last() != Some(&index)).then_some(index));
            if report.is_reply || report.name == "call_completed" {
                for earlier in waiting.drain(..) {
                    all[earlier].answer(report.moment());
                }
            } else if report.is_resolution {
                for earlier in waiting.drain(..) {
                    all[earlier].resolutions.push(report.moment());
                }
            }
        }
        all[index].add(report);
    }
    all.sort_by_key(|one| Reverse(one.updated));
    all
}

/// The channel of an event. A chat tool that reports from its server seldom names it.
pub fn channel_of(role: Role, event: &str, sent: &Channel) -> Channel {
    let is_unnamed = matches!(role, Role::Contact(_)) && sent.as_str() == "server";
    let mut media = ["chat", "call", "email", "sms"].into_iter().filter(|_| is_unnamed);
    let named = media.find(|medium| event.split('_').any(|word| word == *medium));
    named.and_then(|name| name.parse().ok()).unwrap_or_else(|| sent.clone())
}

/// The longest pause within a conversation without an id.
pub fn longest_pause_ms(channel: &Channel) -> i64 {
    if channel.as_str() == Interaction::MAIL_CHANNEL { MAIL_PAUSE_MS } else { PAUSE_MS }
}

impl Conversation {
    fn new(first: &Report, joined_by: Result<String, Channel>) -> Self {
        Self {
            id: first.id.clone(),
            channel: channel_of(first.role, &first.name, &first.channel),
            event: String::new(),
            origin: (first.time, first.message_id.clone()),
            sender: first.sender.clone(),
            subject: None,
            started: first.time,
            updated: first.time,
            ended: None,
            messages: BTreeMap::new(),
            first_response_ms: None,
            agents: Vec::new(),
            handovers: 0,
            thread: Thread::default(),
            mood: Mood::default(),
            topic: None,
            details: Details::new(),
            asked: None,
            responded: None,
            expects_reply: false,
            waiting: None,
            turns: Turns::default(),
            keys: Vec::from_iter(first.key.clone()),
            joined_by,
            resolutions: Vec::new(),
            handler: None,
        }
    }

    fn continues_with(&self, report: &Report) -> bool {
        let begins = report.role == Role::Contact(ContactStep::Started) && self.ended.is_some();
        !begins && report.time.0 - self.updated.0 <= longest_pause_ms(&self.channel)
    }

    fn add(&mut self, report: Report) {
        let Role::Contact(step) = report.role else { return };
        self.updated = report.time;
        self.event = report.event.clone().unwrap_or_default();
        // A mail can have its request in the subject, and nothing but thanks below it.
        let opens_subject = self.messages.is_empty() && report.has_new_subject();
        let is_aside = report.is_automatic || self.thread.is_closed_by(&report) && !opens_subject;
        match (step, report.side) {
            (ContactStep::Ended, _) => self.ended = Some(report.time),
            // A late reply to it would be slow, while no reply is needed.
            _ if is_aside => {}
            (_, Some(Side::Customer)) | (ContactStep::Started, None) => {
                self.responded = self.asked.and(self.responded);
                self.asked = self.asked.or(Some(report.time));
                self.ended = None;
            }
            _ => {}
        }
        if report.is_reply {
            self.answer(report.moment());
        }
        if report.is_move {
            // The request now waits with another customer.
            self.turns.reply(report.moment());
        } else if report.is_resolution {
            self.resolutions.push(report.moment());
        }
        if report.is_request && !is_aside {
            self.turns.ask(report.moment());
            self.responded = self.asked.and(self.responded);
            (self.asked, self.expects_reply) = (self.asked.or(Some(report.time)), true);
        }
        report.add_links(&mut self.keys);
        self.mood.add_report(&report);
        Topic::add(&mut self.topic, report.topic.as_ref());
        self.follow_handler(step, &report);
        self.add_words(step, &report);
        self.subject = self.subject.take().or(report.subject);
        let reason = report.reason.map(|reason| ("reason".to_owned(), reason));
        extend(&mut self.details, report.details.into_iter().chain(reason));
    }

    /// Notes the reply of an employee.
    pub(crate) fn answer(&mut self, moment: Moment) {
        self.turns.reply(moment);
        let first = *self.responded.get_or_insert(moment.0);
        self.first_response_ms = self.asked.map(|asked| first.0 - asked.0);
    }

    fn follow_handler(&mut self, step: ContactStep, report: &Report) {
        let agent = report.agent.clone().filter(|agent| !self.agents.contains(agent));
        self.agents.extend(agent.filter(|_| self.agents.len() < LIST_MAX));
        if step == ContactStep::Transferred {
            self.handovers += 1;
            self.handler = None;
        } else if let Some(side @ (Side::Agent | Side::Bot)) = report.side {
            let (key, name) = (report.agent_key.clone(), report.agent.clone());
            let next = Handler { is_bot: side == Side::Bot, key, name };
            // A notice of a bot takes the conversation from no employee.
            if next.is_bot && self.handler.is_some() {
                return;
            }
            self.handovers += u64::from(self.handler.as_ref().is_some_and(|last| {
                let compared = last.key.as_ref().zip(next.key.as_ref());
                let compared = compared.or(last.name.as_ref().zip(next.name.as_ref()));
                last.is_bot || compared.is_some_and(|(last, next)| last != next)
            }));
            self.handler = Some(next);
        }
    }

    fn add_words(&mut self, step: ContactStep, report: &Report) {
        // The start and the end of a chat repeat its first and its last message.
        let is_repeated = self.thread.words.last().is_some_and(|last| {
            Some(&last.text) == report.text.as_ref()
                && (step == ContactStep::Ended
                    || last.side == report.side && last.event != self.event)
        });
        if is_repeated || step != ContactStep::Message && report.text.is_none() {
            return;
        }
        *self.messages.entry(report.side).or_default() += 1;
        self.thread.add(report, report.side);
    }
}
