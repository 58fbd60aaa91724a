//! The survey that a message sends or answers. Each counts once, with its last answer.

use std::collections::{BTreeMap, BTreeSet};

use acquaint_profile::Timestamp;
use acquaint_profile::reading::{ORDER_IDS, Reading, Role};
use serde::{Deserialize, Serialize};

use super::Event;
use super::event::label;
use crate::zone::{DAY_MS, HOUR_MS};

const SENT: &str = "survey_sent";
/// The time in which a survey that was sent, or has an id, can be answered again.
const OPEN_MS: i64 = 30 * DAY_MS;
/// The same for any other survey: the time that it takes to fill in a form.
const FORM_MS: i64 = HOUR_MS;
/// The unanswered surveys among which an answer looks for its own.
const SEARCHED_MAX: usize = 100;

/// The name and the ids of a survey.
#[derive(Debug, Clone, PartialEq, Eq, PartialOrd, Ord, Serialize, Deserialize)]
pub(crate) struct Questionnaire {
    pub(crate) name: Option<String>,
    is_review: bool,
    id: Option<String>,
    /// The case, the order and the product that it is about.
    subjects: [Option<String>; 3],
    /// The id of the answer, if it has no subject.
    response: Option<String>,
}

impl Questionnaire {
    pub(super) fn of(reading: &Reading<'_>) -> Option<Self> {
        if reading.role != Role::Answer && reading.event != SENT {
            return None;
        }
        let id = |names: &[&str]| reading.id(names).map(String::from);
        let subjects =
            [id(&["conversation_id", "ticket_id"]), id(ORDER_IDS), id(&["product_id", "sku"])];
        let has_subject = subjects.iter().any(Option::is_some);
        Some(Self {
            name: label(reading, &["survey"]).map(|name| name.to_lowercase()),
            is_review: !reading.event.starts_with("survey_"),
            id: id(&["survey_id"]),
            response: id(&["response_id", "review_id"]).filter(|_| !has_subject),
            subjects,
        })
    }

    /// Whether a customer gets it only once.
    fn is_unique(&self) -> bool {
        self.response.is_some() || self.subjects.iter().any(Option::is_some)
    }

    fn agrees_with(&self, other: &Self) -> bool {
        let named = [(&self.name, &other.name), (&self.id, &other.id)];
        let mut pairs = named.into_iter().chain(self.subjects.iter().zip(&other.subjects));
        pairs.all(|(own, other)| own.is_none() || other.is_none() || own == other)
    }
}

/// The surveys of sorted events with their places. One is sent before an answer at the same time.
fn surveys<'a>(events: &[&'a Event]) -> Vec<(usize, &'a Event, &'a Questionnaire)> {
    let numbered = events.iter().copied().enumerate();
    let mut surveys = Vec::from_iter(
        numbered.filter_map(|(place, one)| Some((place, one, one.questionnaire.as_deref()?))),
    );
    surveys.sort_by_key(|(_, event, _)| (event.time, event.name != SENT));
    surveys
}

/// Removes the answers that another one replaces.
pub(super) fn keep_last_answers(events: &mut Vec<&Event>) {
    let (mut sent, mut replaced) = (BTreeMap::new(), BTreeSet::new());
    let mut kept: BTreeMap<_, (usize, &Event)> = BTreeMap::new();
    for (place, event, survey) in surveys(events) {
        if event.name == SENT {
            sent.insert(&survey.name, event.time);
            continue;
        }
        let key = (survey, (!survey.is_unique()).then_some(&event.place.touchpoint));
        let last_sent = sent.get(&survey.name).max(sent.get(&&None)).filter(|_| !survey.is_review);
        let earlier = kept.get(&key).filter(|(_, earlier)| {
            survey.is_unique()
                || is_still_open(survey, last_sent.copied(), earlier.time, event.time)
        });
        if earlier.is_some_and(|(_, earlier)| weight(earlier) > weight(event)) {
            replaced.insert(place);
        } else {
            replaced.extend(earlier.map(|(place, _)| *place));
            kept.insert(key, (place, event));
        }
    }
    for place in replaced.into_iter().rev() {
        events.remove(place);
    }
}

/// Whether two answers belong to the same round of a survey that is asked again and again.
fn is_still_open(
    survey: &Questionnaire,
    sent: Option<Timestamp>,
    earlier: Timestamp,
    later: Timestamp,
) -> bool {
    let is_known = survey.id.is_some() || sent.is_some_and(|sent| later.0 - sent.0 <= OPEN_MS);
    sent <= Some(earlier) && later.0 - earlier.0 <= if is_known { OPEN_MS } else { FORM_MS }
}

/// The rank of an answer: whether it has a score, and whether a server has sent it.
fn weight(event: &Event) -> (bool, bool) {
    let has_score = event.answer.as_ref().is_some_and(|answer| answer.score.is_some());
    (has_score, event.report.as_ref().is_some_and(|report| !report.sender.public))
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
    for (_, event, survey) in surveys(events).into_iter().filter(|(.., one)| !one.is_review) {
        if event.name != SENT {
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
