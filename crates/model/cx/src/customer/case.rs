//! Cases: the requests of a customer. A ticket and the conversations about it are one case.

use std::collections::{BTreeMap, BTreeSet};
use std::ops::Bound;

use acquaint_profile::reading::MatterKind;
use acquaint_profile::{Thousandths, Timestamp};
use acquaint_story::{Conversation, Details, Matter};

use super::event::shortened;
use super::{Answer, Customer, Place};
use crate::span::{DAY_MS, HOUR_MS};

/// The time after a case in which another one on its topic repeats it.
pub(crate) const REPEAT_MS: i64 = 7 * DAY_MS;
/// The longest wait for a first response that is no friction.
pub(crate) const RESPONSE_MS_MAX: i64 = 2 * HOUR_MS;

/// A case.
pub(crate) struct Case {
    ids: Vec<String>,
    topic: Option<String>,
    pub(crate) place: Place,
    pub(crate) opened: Timestamp,
    /// Whether a message reports the opening. Only then are its durations known.
    pub(crate) has_opening: bool,
    pub(crate) responded: Option<Timestamp>,
    pub(crate) closed: Option<Timestamp>,
    pub(crate) reopened: Vec<Timestamp>,
    pub(crate) handovers: u64,
    /// The remembered sentiment, with the time of the last message.
    pub(crate) peak_end: Option<(Timestamp, Thousandths)>,
    /// Whether it repeats an earlier case.
    pub(crate) is_repeat: bool,
    /// Whether a later one repeats it.
    pub(crate) is_repeated: bool,
}

impl Case {
    fn new(place: Place, opened: Timestamp, has_opening: bool, closed: Option<Timestamp>) -> Self {
        Self {
            ids: Vec::new(),
            topic: None,
            place,
            opened,
            has_opening,
            responded: None,
            closed,
            reopened: Vec::new(),
            handovers: 0,
            peak_end: None,
            is_repeat: false,
            is_repeated: false,
        }
    }

    fn of_ticket(ticket: &Matter, place: Place) -> Self {
        let place = Place { agent: ticket.agent.as_deref().map(shortened), ..place };
        let opened = ticket.opened.unwrap_or(ticket.origin.0);
        Self {
            ids: ids([Some(&ticket.key), ticket.details.get("conversation_id")]),
            topic: topic(&ticket.details, ticket.subject.as_ref()),
            responded: ticket.responded,
            reopened: ticket.reopened.clone(),
            peak_end: ticket.mood.peak_end().map(|score| (ticket.updated, score)),
            ..Self::new(place, opened, ticket.opened.is_some(), ticket.closed)
        }
    }

    fn add(&mut self, conversation: &Conversation) {
        if let Some(asked) = conversation.asked {
            (self.opened, self.has_opening) = (self.opened.min(asked), true);
        }
        let responded = conversation.responded.filter(|time| *time >= self.opened);
        self.responded = self.responded.into_iter().chain(responded).min();
        self.handovers += conversation.handovers;
        let peak_end = conversation.mood.peak_end().map(|score| (conversation.updated, score));
        self.peak_end = self.peak_end.max(peak_end);
        let own = || topic(&conversation.details, conversation.subject.as_ref());
        self.topic = self.topic.take().or_else(own);
        let agent = || conversation.agents.last().map(|agent| shortened(agent));
        self.place.agent = self.place.agent.take().or_else(agent);
    }

    /// The wait for the first response.
    pub(crate) fn response_ms(&self) -> Option<i64> {
        self.responded.filter(|_| self.has_opening).map(|time| time.0 - self.opened.0)
    }

    pub(crate) fn is_subject_of(&self, answer: &Answer) -> bool {
        answer.case.as_ref().is_some_and(|id| self.ids.contains(id))
    }
}

impl Customer<'_> {
    pub(super) fn find_cases(&self) -> Vec<Case> {
        let (mut cases, mut tickets) = (Vec::new(), BTreeMap::new());
        for ticket in self.matters(MatterKind::Ticket) {
            let case = Case::of_ticket(ticket, self.place(&ticket.origin));
            tickets.extend(case.ids.iter().map(|id| (id.clone(), cases.len())));
            cases.push(case);
        }
        for one in &self.story.conversations {
            let ids = ids([one.id.as_ref(), one.details.get("ticket_id")]);
            let is_outbound =
                one.asked.is_none() && one.messages.keys().next().is_some_and(Option::is_some);
            let index = match ids.iter().find_map(|id| tickets.get(id)) {
                Some(index) => *index,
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
            cases[index].add(one);
        }
        cases.sort_by_key(|case| case.opened);
        mark_repeats(&mut cases);
        cases
    }
}

/// A case repeats one on its topic that opened earlier, until 7 days after the end of that one.
fn mark_repeats(cases: &mut [Case]) {
    let mut openings = BTreeMap::<_, BTreeSet<_>>::new();
    for (index, case) in cases.iter().enumerate() {
        openings.entry(case.topic.clone()).or_default().insert((case.opened.0, index));
    }
    let mut ends = BTreeMap::new();
    for (index, case) in cases.iter_mut().enumerate() {
        let end = case.closed.unwrap_or(case.opened).0 + REPEAT_MS;
        let after = (Bound::Excluded((case.opened.0, index)), Bound::Unbounded);
        let next = openings[&case.topic].range(after).next();
        case.is_repeated = next.is_some_and(|(opened, _)| *opened <= end);
        let latest = ends.entry(case.topic.clone()).or_insert(i64::MIN);
        case.is_repeat = case.opened.0 <= *latest;
        *latest = end.max(*latest);
    }
}

fn ids(given: [Option<&String>; 2]) -> Vec<String> {
    given.into_iter().flatten().map(|id| id.trim_start_matches('#').to_owned()).collect()
}

fn topic(details: &Details, subject: Option<&String>) -> Option<String> {
    details.get("topic").or(subject).map(|topic| topic.to_lowercase())
}
