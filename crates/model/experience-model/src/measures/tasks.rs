//! Tasks: the replies and promises that the company owes a customer.
//!
//! - Queues list them, and the measures of conditions count them, so both agree.
//! - A task that follows from the messages of servers stays, whatever a public key sends.

use acquaint_profile::Timestamp;
use acquaint_profile::reading::{MatterKind, MatterStep, Role};
use acquaint_story::{Conversation, Matter, Report};

use crate::customer::{Case, Part};
use crate::settings::MeasuredSurvey;
use crate::span::Span;
use crate::{Moment, Number};

/// A task.
pub struct Task<'a> {
    /// The time from which it is owed.
    pub since: Timestamp,
    /// Its part of the story.
    pub about: About<'a>,
}

/// The part of a story that a task is about.
#[derive(Clone, Copy)]
pub enum About<'a> {
    /// A ticket without a reply.
    Ticket(&'a Matter),
    /// A conversation without a reply.
    Conversation(&'a Conversation),
    /// An overdue promise.
    Promise(&'a Matter),
    /// The answer of a detractor, with its score.
    Survey(&'a Report, Number),
}

impl Moment<'_> {
    /// The cases in which the customer has the last word.
    pub(super) fn waiting_cases(&self) -> impl Iterator<Item = &Case> {
        self.customer.cases.iter().filter(|case| {
            let Some(last) = self.window(&case.requests, None, |one| one.asked).last() else {
                return false;
            };
            // Nobody closes a conversation or a closed ticket, so these count for 30 days.
            let is_open = || case.is_ticket && !self.is_closed(case.closed, &case.pauses);
            last.answered.is_none_or(|time| !self.knows(time))
                && (is_open() || self.is_within(last.asked, Span::MONTH))
        })
    }

    /// The oldest request without a reply of each case that waits in the present.
    pub fn waiting_requests(&self) -> impl Iterator<Item = Task<'_>> {
        let story = &self.customer.story;
        self.waiting_cases().filter_map(|case| {
            let about = match case.waiting_part? {
                Part::Ticket(index) => About::Ticket(&story.matters[index]),
                Part::Conversation(index) => About::Conversation(&story.conversations[index]),
            };
            let oldest = case.requests.iter().find(|one| one.answered.is_none())?;
            Some(Task { since: oldest.asked, about })
        })
    }

    /// The number of cases without a reply that are too old to count as waiting.
    pub fn lapsed_requests(&self) -> usize {
        let unanswered = self.customer.cases.iter().filter(|case| case.is_waiting()).count();
        unanswered.saturating_sub(self.waiting_cases().count())
    }

    /// The open promises that are past their due times.
    pub fn overdue_promises(&self) -> impl Iterator<Item = Task<'_>> {
        self.open(MatterKind::Promise).filter_map(|promise| {
            let since = promise.due?.end(self.zone());
            self.has_passed(since).then_some(Task { since, about: About::Promise(promise) })
        })
    }

    /// The last NPS answer, if it is that of a detractor and no employee has responded since. The
    /// last one that a server has reported comes first.
    pub fn unanswered_detractor(&self) -> Option<Task<'_>> {
        self.last_detractor(|report| !report.sender.public)
            .or_else(|| self.last_detractor(|_| true))
    }

    fn last_detractor(&self, counts: fn(&Report) -> bool) -> Option<Task<'_>> {
        let mut answers = self.window(&self.customer.answers, None, |(event, _)| event.time).iter();
        let (event, answer) = answers.rfind(|(event, one)| {
            one.survey == MeasuredSurvey::Nps
                && one.score.is_some()
                && event.report.as_deref().is_some_and(counts)
        })?;
        let (score, _) = answer.score.filter(|_| answer.is_negative())?;
        let later = self.all_events(None).iter().rev().take_while(|one| one.time > event.time);
        let is_answered = later.filter_map(|one| one.report.as_deref()).any(is_response);
        let about = About::Survey(event.report.as_deref()?, score.into());
        (!is_answered).then_some(Task { since: event.time, about })
    }
}

/// Anybody has a public key, so it takes no detractor out of the queue.
fn is_response(report: &Report) -> bool {
    let closes_loop = report.role == Role::Matter(MatterKind::Feedback, MatterStep::Closed);
    !report.sender.public && (report.is_reply || closes_loop)
}
