//! Cases: the requests of a customer. A ticket and the conversations about it are one case.

use std::collections::BTreeMap;

use acquaint_profile::reading::{MatterKind, Role, Side, id_in, is_reference};
use acquaint_profile::{Thousandths, Timestamp};
use acquaint_story::{Conversation, Details, Matter, Mood, Request, Story, Topic, Unclaimed};

use super::event::shortened;
use super::{Customer, Event, Place};
use crate::zone::{DAY_MS, HOUR_MS};

/// The time after a case in which another one on its topic repeats it.
pub(crate) const REPEAT_MS: i64 = 7 * DAY_MS;
/// The longest wait for a reply that is no friction.
pub(crate) const RESPONSE_MS_MAX: i64 = 2 * HOUR_MS;
/// The lowest peak of the sentiment in a friendly contact.
const FRIENDLY: Thousandths = Thousandths(500);
/// The references that do not say what a case is about.
const OWN_REFERENCES: [&str; 3] = ["ticket_", "case_", "application_"];
/// The latest cases among which a message without an id looks for its own.
const SEARCHED_MAX: usize = 16;

/// A case.
pub(crate) struct Case {
    ids: Vec<String>,
    /// Its topic and its references, each with its name.
    subjects: BTreeMap<String, String>,
    pub(crate) is_ticket: bool,
    pub(crate) place: Place,
    pub(crate) opened: Timestamp,
    /// The time of the last message in its conversations.
    updated: Timestamp,
    /// Whether a message reports the opening. Only then are its durations known.
    pub(crate) has_opening: bool,
    /// Whether the customer waits from the opening until the first response.
    expects_reply: bool,
    /// The requests of all its parts, oldest first. Those without a reply are the last ones.
    pub(crate) requests: Vec<Request>,
    /// The part in which a reply ends the wait.
    pub(crate) waiting_part: Option<Part>,
    /// Its ticket and its conversations.
    parts: Vec<Part>,
    pub(crate) has_bot: bool,
    /// None without a sentiment.
    is_friendly: Option<bool>,
    pub(crate) responded: Option<Timestamp>,
    pub(crate) closed: Option<Timestamp>,
    /// Each earlier end, with the time at which it was opened again.
    pub(crate) pauses: Vec<(Timestamp, Timestamp)>,
    /// Whether it goes on with another customer.
    pub(crate) has_moved: bool,
    pub(crate) handovers: u64,
    /// The remembered sentiment, with the time of the last message.
    pub(crate) peak_end: Option<(Timestamp, Thousandths)>,
    /// Whether it repeats an earlier case.
    pub(crate) is_repeat: bool,
    /// Whether a later one repeats it.
    pub(crate) is_repeated: bool,
    pub(crate) inferred: InferredOfCase,
}

/// A ticket or a conversation, by its index in the story.
#[derive(Clone, Copy, PartialEq, Eq, PartialOrd, Ord)]
pub(crate) enum Part {
    Ticket(usize),
    Conversation(usize),
}

/// The findings about a case that rest on inferred values.
#[derive(Default)]
pub(crate) struct InferredOfCase {
    pub(crate) peak_end: bool,
    pub(crate) repeat: bool,
    pub(crate) repeated: bool,
}

impl Case {
    fn new(place: Place, opened: Timestamp, has_opening: bool, closed: Option<Timestamp>) -> Self {
        Self {
            ids: Vec::new(),
            subjects: BTreeMap::new(),
            is_ticket: false,
            expects_reply: false,
            requests: Vec::new(),
            waiting_part: None,
            parts: Vec::new(),
            has_bot: false,
            is_friendly: None,
            place,
            opened,
            updated: opened,
            has_opening,
            responded: None,
            closed,
            pauses: Vec::new(),
            has_moved: false,
            handovers: 0,
            peak_end: None,
            is_repeat: false,
            is_repeated: false,
            inferred: InferredOfCase::default(),
        }
    }

    fn of_ticket(ticket: &Matter, place: Place) -> Self {
        let place = Place {
            agent: ticket.agent.as_deref().map(shortened),
            topic: ticket.topic.clone(),
            ..place
        };
        let opened = ticket.opened.unwrap_or(ticket.origin.0);
        Self {
            ids: ticket.keys.clone(),
            subjects: subjects(&ticket.details, ticket.subject.as_ref()),
            is_ticket: true,
            requests: ticket.turns.requests.clone(),
            expects_reply: ticket.expects_reply(),
            is_friendly: is_friendly(ticket.mood),
            responded: ticket.responded,
            pauses: ticket.pauses.clone(),
            has_moved: ticket.has_moved,
            peak_end: ticket.mood.peak_end().map(|score| (ticket.updated, score)),
            inferred: InferredOfCase { peak_end: ticket.mood.is_inferred, ..Default::default() },
            ..Self::new(place, opened, ticket.opened.is_some(), ticket.closed)
        }
    }

    fn add(&mut self, conversation: &Conversation) {
        if let Some(asked) = conversation.asked {
            (self.opened, self.has_opening) = (self.opened.min(asked), true);
        }
        let responded = conversation.responded.filter(|time| *time >= self.opened);
        self.responded = self.responded.into_iter().chain(responded).min();
        self.updated = self.updated.max(conversation.updated);
        self.handovers += conversation.handovers;
        let peak_end = conversation.mood.peak_end().map(|score| (conversation.updated, score));
        if peak_end > self.peak_end {
            (self.peak_end, self.inferred.peak_end) = (peak_end, conversation.mood.is_inferred);
        }
        Topic::add(&mut self.place.topic, conversation.topic.as_ref());
        for (name, value) in subjects(&conversation.details, conversation.subject.as_ref()) {
            self.subjects.entry(name).or_insert(value);
        }
        self.expects_reply |= conversation.expects_reply;
        self.requests.extend(&conversation.turns.requests);
        self.has_bot |= conversation.messages.contains_key(&Some(Side::Bot));
        self.is_friendly = self.is_friendly.into_iter().chain(is_friendly(conversation.mood)).min();
        let agent = || conversation.agents.last().map(|agent| shortened(agent));
        self.place.agent = self.place.agent.take().or_else(agent);
    }

    /// Sorts the requests of its parts. The reply to one of them answers all earlier ones.
    fn join_requests(&mut self) {
        self.requests.sort_unstable();
        let mut next = None;
        for request in self.requests.iter_mut().rev() {
            next = request.answered.into_iter().chain(next).min();
            request.answered = next;
        }
    }

    /// Whether the customer has the last word.
    pub(crate) fn is_waiting(&self) -> bool {
        self.requests.last().is_some_and(|last| last.answered.is_none())
    }

    /// Whether the customer has waited since the opening.
    pub(crate) fn lacks_first_response(&self) -> bool {
        let is_unanswered = self.requests.first().is_some_and(|first| first.answered.is_none());
        self.expects_reply && self.responded.is_none() && is_unanswered
    }

    /// The oldest request of each wait that follows a reply, or an opening by the company.
    pub(crate) fn later_waits(&self) -> impl Iterator<Item = Request> {
        let waits = self.requests.chunk_by(|a, b| a.answered == b.answered).map(|wait| wait[0]);
        waits.enumerate().filter_map(|(place, wait)| {
            let follows_response = self.responded.is_some_and(|time| time < wait.asked);
            (place > 0 || follows_response || !self.expects_reply).then_some(wait)
        })
    }

    /// The wait for the first response.
    pub(crate) fn response_ms(&self) -> Option<i64> {
        self.responded.filter(|_| self.has_opening).map(|time| time.0 - self.opened.0)
    }
}

/// The time from which a request is late without a reply.
pub(crate) fn late(asked: Timestamp) -> Timestamp {
    Timestamp(asked.0 + RESPONSE_MS_MAX)
}

impl Customer<'_> {
    pub(super) fn find_cases(&self) -> Vec<Case> {
        let mut cases = self.cases_in(&self.story);
        if let Some(unclaimed) = &self.story.unclaimed {
            self.keep_waiting(&mut cases, unclaimed);
        }
        cases.sort_by_key(|case| case.opened);
        mark_repeats(&mut cases);
        cases
    }

    /// Lets each case wait that does so without the messages of public keys. These can link it to
    /// an answered case, or make it too old to count.
    fn keep_waiting(&self, cases: &mut Vec<Case>, unclaimed: &Unclaimed) {
        let mut places = BTreeMap::new();
        for (place, case) in cases.iter().enumerate() {
            places.extend(case.parts.iter().map(|part| (*part, place)));
        }
        for mut owed in self.cases_in(&unclaimed.story).into_iter().filter(Case::is_waiting) {
            owed.waiting_part = owed.waiting_part.and_then(|part| match part {
                Part::Ticket(own) => unclaimed.matters[own].map(Part::Ticket),
                Part::Conversation(own) => unclaimed.conversations[own].map(Part::Conversation),
            });
            debug_assert!(owed.waiting_part.is_some(), "the whole story has each server's request");
            let Some(place) = owed.waiting_part.and_then(|part| places.get(&part).copied()) else {
                // A claim has joined it with another case that waits.
                cases.push(owed);
                continue;
            };
            let case = &mut cases[place];
            for part in &case.parts {
                places.remove(part);
            }
            (case.expects_reply, case.responded) = (owed.expects_reply, owed.responded);
            (case.opened, case.waiting_part) = (owed.opened, owed.waiting_part);
            case.requests = owed.requests;
            case.closed.take_if(|closed| *closed < owed.opened);
            if owed.is_ticket {
                // A claimed end would let the wait lapse.
                (case.is_ticket, case.closed) = (true, owed.closed);
            }
        }
    }

    fn cases_in(&self, story: &Story) -> Vec<Case> {
        let (mut cases, mut tickets) = (Vec::new(), BTreeMap::new());
        let matters = story.matters.iter().enumerate();
        for (number, ticket) in matters.filter(|(_, one)| one.kind == MatterKind::Ticket) {
            let mut case = Case::of_ticket(ticket, self.place(&ticket.origin));
            case.waiting_part = ticket.waiting.map(|_| Part::Ticket(number));
            case.parts.push(Part::Ticket(number));
            tickets.extend(case.ids.iter().map(|id| (id.clone(), (cases.len(), ticket.opened))));
            cases.push(case);
        }
        for (number, one) in story.conversations.iter().enumerate() {
            let ids = one.keys.clone();
            let is_outbound =
                one.asked.is_none() && one.messages.keys().next().is_some_and(Option::is_some);
            let mut named = ids.iter().filter_map(|id| tickets.get(id));
            let ticket =
                named.find(|(_, opened)| !opened.is_some_and(|at| one.is_settled_before(at)));
            let index = match ticket {
                Some((index, _)) => *index,
                None if is_outbound => continue,
                None => {
                    let place = Place { agent: None, ..self.place(&one.origin) };
                    let has_opening = one.started < one.updated;
                    let opened = one.asked.unwrap_or(one.started);
                    cases.push(Case::new(place, opened, has_opening, one.ended));
                    cases.len() - 1
                }
            };
            cases[index].ids.extend(ids);
            cases[index].parts.push(Part::Conversation(number));
            cases[index].add(one);
            if one.waiting.is_some() {
                cases[index].waiting_part.get_or_insert(Part::Conversation(number));
            }
        }
        cases.iter_mut().for_each(Case::join_requests);
        cases
    }

    /// The index of the case that an event is a part of, or is about.
    pub(crate) fn case_of(&self, event: &Event) -> Option<usize> {
        let report = event.report.as_ref()?;
        let is_contact = matches!(event.role, Role::Contact(_));
        let is_part = is_contact || matches!(event.role, Role::Matter(MatterKind::Ticket, _));
        let by_id = self.cases_by_id.get_or_init(|| {
            let cases = self.cases.iter().enumerate();
            cases
                .flat_map(|(index, case)| case.ids.iter().map(move |id| (id.clone(), index)))
                .collect()
        });
        let mut ids = report.key().filter(|_| is_part).into_iter().chain(report.links());
        let named = ids.find_map(|id| by_id.get(id).copied());
        if named.is_some() || !is_contact || report.key().is_some() {
            return named;
        }
        let begun = self.cases.partition_point(|case| case.opened <= event.time);
        (0..begun).rev().take(SEARCHED_MAX).find(|index| {
            let case = &self.cases[*index];
            case.ids.is_empty() && event.time <= case.updated
        })
    }
}

/// A case repeats an earlier one with which it shares a subject, until 7 days after the end of
/// that.
fn mark_repeats(cases: &mut [Case]) {
    let mut by_subject = BTreeMap::<_, Vec<usize>>::new();
    for (index, case) in cases.iter_mut().enumerate() {
        for subject in std::mem::take(&mut case.subjects) {
            by_subject.entry(subject).or_default().push(index);
        }
    }
    by_subject.values().for_each(|indexes| mark_repeats_among(cases, indexes));
    let mut by_topic = BTreeMap::<_, Vec<usize>>::new();
    for (index, case) in cases.iter().enumerate() {
        if let Some(topic) = case.place.topic.as_ref().filter(|topic| topic.is_inferred) {
            by_topic.entry(("topic".to_owned(), topic.name.clone())).or_default().push(index);
        }
    }
    for (topic, mut indexes) in by_topic {
        indexes.extend(by_subject.remove(&topic).unwrap_or_default());
        indexes.sort_unstable();
        indexes.dedup();
        mark_inferred_repeats(cases, &indexes);
    }
}

/// Marks the further repeats that an inferred topic shows.
fn mark_inferred_repeats(cases: &mut [Case], indexes: &[usize]) {
    let marks = |index: &usize| (*index, cases[*index].is_repeat, cases[*index].is_repeated);
    let before = Vec::from_iter(indexes.iter().map(marks));
    mark_repeats_among(cases, indexes);
    for (index, was_repeat, was_repeated) in before {
        let case = &mut cases[index];
        case.inferred.repeat |= case.is_repeat && !was_repeat;
        case.inferred.repeated |= case.is_repeated && !was_repeated;
    }
}

/// Marks the repeats among cases with one subject.
fn mark_repeats_among(cases: &mut [Case], indexes: &[usize]) {
    let end = |case: &Case| case.closed.unwrap_or(case.opened).0 + REPEAT_MS;
    let (mut latest_end, mut unrepeated) = (i64::MIN, Vec::<usize>::new());
    for &index in indexes {
        let opened = cases[index].opened.0;
        if cases[index].is_friendly != Some(true) {
            cases[index].is_repeat |= opened <= latest_end;
            for earlier in unrepeated.drain(..) {
                cases[earlier].is_repeated |= opened <= end(&cases[earlier]);
            }
        }
        latest_end = latest_end.max(end(&cases[index]));
        unrepeated.push(index);
    }
}

fn is_friendly(mood: Mood) -> Option<bool> {
    Some(mood.peak? >= FRIENDLY && mood.end?.0 > 0)
}

fn subjects(details: &Details, subject: Option<&String>) -> BTreeMap<String, String> {
    let references =
        details.iter().map(|(name, value)| (name.as_str(), value)).filter(|(name, _)| {
            *name == "reference"
                || is_reference(name) && !OWN_REFERENCES.iter().any(|own| name.starts_with(own))
        });
    let topic = details.get("topic").or(subject).map(|topic| ("topic", topic));
    let named = references.chain(topic).filter_map(|(name, value)| {
        let thing = name.split('_').next()?;
        Some((thing.to_owned(), id_in(value)?.to_lowercase()))
    });
    named.collect()
}
