//! The surveys among a customer's events. Each counts once, with its last answer.

use std::collections::BTreeSet;

use acquaint_profile::Timestamp;
use acquaint_profile::reading::{Questionnaire, SurveyStep};

use super::Event;

/// The unanswered surveys among which an answer looks for its own.
const SEARCHED_MAX: usize = 100;

/// The surveys of sorted events with their places. One is sent before an answer at the same time.
fn surveys<'a>(events: &[&'a Event]) -> Vec<(usize, &'a Event, &'a Questionnaire, SurveyStep)> {
    let mut surveys =
        Vec::from_iter(events.iter().copied().enumerate().filter_map(|(place, one)| {
            let (survey, step) = one.questionnaire.as_deref()?;
            Some((place, one, survey, *step))
        }));
    surveys.sort_by_key(|(_, event, _, step)| (event.time, step.is_answer()));
    surveys
}

/// Removes the answers that another one replaces. Returns the times at which one has ceased to
/// count.
pub(super) fn keep_last_answers(events: &mut Vec<&Event>) -> Vec<Timestamp> {
    let steps = surveys(events).into_iter().map(|(place, one, _, step)| (place, one.time, step));
    let mut ends = Vec::new();
    for (place, end) in SurveyStep::replaced(steps).into_iter().rev() {
        let answer = events.remove(place);
        ends.extend((answer.time < end).then_some(end));
    }
    ends
}

/// A survey that was sent.
pub(crate) struct Invitation<'a> {
    pub(crate) event: &'a Event,
    pub(crate) survey: &'a Questionnaire,
    pub(crate) is_answered: bool,
}

/// The surveys that sorted events send, without reminders.
pub(crate) fn invitations<'a>(events: &[&'a Event]) -> Vec<Invitation<'a>> {
    let (mut all, mut known) = (Vec::<Invitation<'a>>::new(), BTreeSet::new());
    for (_, event, survey, step) in surveys(events) {
        if survey.is_review {
            continue;
        }
        if step.is_answer() {
            let mut latest = all.iter_mut().rev().take(SEARCHED_MAX);
            if let Some(own) = latest.find(|one| !one.is_answered && one.survey.agrees_with(survey))
            {
                own.is_answered = true;
            }
        } else if !survey.is_unique() || known.insert(survey) {
            all.push(Invitation { event, survey, is_answered: false });
        }
    }
    all
}
