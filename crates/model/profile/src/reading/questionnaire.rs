//! The survey that a message sends or answers, and the rule by which an answer replaces another.
//!
//! The profile applies the rule to its ledger, and the measures apply it to their events. It reads
//! no setting of a workspace, so both always agree.

use std::collections::BTreeMap;

use serde::{Deserialize, Serialize};
use xxhash_rust::xxh3::{xxh3_64, xxh3_64_with_seed};

use super::{ORDER_IDS, Reading, Role, Scale};
use crate::{Thousandths, Timestamp};

/// Properties with the score of an answer, best first.
pub(crate) const SCORES: [&str; 2] = ["score", "rating"];
/// The time that it takes to fill in a form.
const FORM_MS: i64 = 3_600_000;
/// The time in which a survey that was sent, or has an id, can be answered again.
const OPEN_MS: i64 = 30 * 24 * FORM_MS;

/// The name and the ids of a survey.
#[derive(Debug, Clone, PartialEq, Eq, PartialOrd, Ord, Serialize, Deserialize)]
pub struct Questionnaire {
    /// The name in lower case, such as `nps`.
    pub name: Option<String>,
    /// Whether it is a review, which nobody sends.
    pub is_review: bool,
    id: Option<String>,
    /// The case, the order and the product that it is about.
    subjects: [Option<String>; 3],
    /// The id of the answer, if it has no subject.
    response: Option<String>,
}

/// The part of a message about a survey that decides which answers count.
#[derive(Debug, Clone, Copy, PartialEq, Eq, PartialOrd, Ord, Serialize, Deserialize)]
pub struct SurveyStep {
    /// The hash of the name of the survey.
    name: Option<u32>,
    is_public: bool,
    /// None if the message sends the survey.
    response: Option<Response>,
}

#[derive(Debug, Clone, Copy, PartialEq, Eq, PartialOrd, Ord, Serialize, Deserialize)]
struct Response {
    /// The hash that the answers which can replace each other share.
    key: u64,
    term: Term,
    is_review: bool,
    has_valid_score: bool,
}

/// The time in which an answer can be replaced.
#[derive(Debug, Clone, Copy, PartialEq, Eq, PartialOrd, Ord, Serialize, Deserialize)]
enum Term {
    /// It has no ids, so the time depends on whether its survey was sent.
    Plain,
    /// It has only the id of its survey.
    Named,
    /// A customer gets its survey only once.
    Unlimited,
}

impl Reading<'_> {
    /// The score of an answer.
    pub fn score(&self) -> Option<Thousandths> {
        self.value(&SCORES).and_then(Thousandths::parse)
    }
}

impl Questionnaire {
    /// The survey of a message that sends or answers one.
    pub fn of(reading: &Reading<'_>) -> Option<Self> {
        if reading.role != Role::Answer && reading.event != "survey_sent" {
            return None;
        }
        let id = |names: &[&str]| reading.id(names).map(String::from);
        let subjects =
            [id(&["conversation_id", "ticket_id"]), id(ORDER_IDS), id(&["product_id", "sku"])];
        let has_subject = subjects.iter().any(Option::is_some);
        Some(Self {
            name: id(&["survey"]).map(|name| name.to_lowercase()),
            is_review: !reading.event.starts_with("survey_"),
            id: id(&["survey_id"]),
            response: id(&["response_id", "review_id"]).filter(|_| !has_subject),
            subjects,
        })
    }

    /// Whether a customer gets it only once.
    pub fn is_unique(&self) -> bool {
        self.response.is_some() || self.subjects.iter().any(Option::is_some)
    }

    /// Whether no name and no id tells it from another one.
    pub fn agrees_with(&self, other: &Self) -> bool {
        let named = [(&self.name, &other.name), (&self.id, &other.id)];
        let mut pairs = named.into_iter().chain(self.subjects.iter().zip(&other.subjects));
        pairs.all(|(own, other)| own.is_none() || other.is_none() || own == other)
    }

    /// The step of the message that it was read from.
    pub fn step(&self, reading: &Reading<'_>) -> SurveyStep {
        SurveyStep {
            name: self.name.as_ref().map(|name| xxh3_64(name.as_bytes()) as u32),
            is_public: reading.is_public(),
            response: (reading.role == Role::Answer).then(|| self.response(reading)),
        }
    }

    fn response(&self, reading: &Reading<'_>) -> Response {
        let term = match self.id {
            _ if self.is_unique() => Term::Unlimited,
            Some(_) => Term::Named,
            None => Term::Plain,
        };
        let touchpoint = reading.id(&["touchpoint"]);
        let place = touchpoint.as_deref().unwrap_or(reading.interaction.channel.as_str());
        let ids = [&self.name, &self.id, &self.response].into_iter().chain(&self.subjects);
        let texts = ids.map(Option::as_deref).chain([(term != Term::Unlimited).then_some(place)]);
        // A review never replaces the answer to a survey.
        let key = texts.fold(u64::from(reading.event == "survey_answered"), |key, text| {
            xxh3_64_with_seed(text.unwrap_or_default().as_bytes(), key)
        });
        let has_valid_score = self.has_valid_score(reading);
        Response { key, term, is_review: self.is_review, has_valid_score }
    }

    /// Whether an answer has a score within the scale that it states, or else within the widest.
    fn has_valid_score(&self, reading: &Reading<'_>) -> bool {
        let is_nps = self.name.as_deref() == Some("nps");
        let widest = if is_nps { Scale::NPS } else { Scale::PERCENT };
        let stated = reading.id(&["scale"]);
        let scale = stated.map_or(Some(widest), |text| Scale::parse_property(&text));
        let scale = scale.filter(|scale| !is_nps || scale.max == widest.max);
        scale.zip(reading.score()).is_some_and(|(scale, score)| scale.contains(score))
    }
}

impl SurveyStep {
    /// Whether it answers its survey. If not, it sends it.
    pub fn is_answer(self) -> bool {
        self.response.is_some()
    }

    /// Whether a key other than a server's has sent it.
    pub(crate) fn is_public(self) -> bool {
        self.is_public
    }

    /// The answers that do not count, by their places, each with the time at which it has ceased
    /// to. The steps are in the order of time, and a survey is sent before an answer of its time.
    pub fn replaced(
        steps: impl Iterator<Item = (usize, Timestamp, Self)>,
    ) -> BTreeMap<usize, Timestamp> {
        let mut sent = BTreeMap::new();
        let mut replaced = BTreeMap::new();
        let mut kept: BTreeMap<u64, (usize, Timestamp, (bool, bool))> = BTreeMap::new();
        for (place, time, step) in steps {
            let Some(response) = step.response else {
                sent.insert(step.name, time);
                continue;
            };
            let last_sent = sent.get(&step.name).max(sent.get(&None)).copied();
            let last_sent = last_sent.filter(|_| !response.is_review);
            let earlier = kept.get(&response.key).copied();
            let earlier =
                earlier.filter(|(_, given, _)| response.term.is_open(last_sent, *given, time));
            let rank = (response.has_valid_score, !step.is_public);
            if earlier.is_some_and(|(.., other)| other > rank) {
                replaced.insert(place, time);
            } else {
                replaced.extend(earlier.map(|(place, ..)| (place, time)));
                kept.insert(response.key, (place, time, rank));
            }
        }
        replaced
    }
}

impl Term {
    /// Whether two answers belong to the same round of a survey, which was last sent at `sent`.
    fn is_open(self, sent: Option<Timestamp>, earlier: Timestamp, later: Timestamp) -> bool {
        let was_sent = sent.is_some_and(|sent| later.0 - sent.0 <= OPEN_MS);
        let open_ms = match self {
            Self::Unlimited => return true,
            Self::Plain if !was_sent => FORM_MS,
            Self::Plain | Self::Named => OPEN_MS,
        };
        sent <= Some(earlier) && later.0 - earlier.0 <= open_ms
    }
}
