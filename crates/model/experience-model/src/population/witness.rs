//! The text behind a fact. A contribution holds no texts, so the history is asked for its source.

use acquaint_profile::Day;
use acquaint_profile::reading::{MatterKind, Role, Side};

use super::contribution::{DatedFact, Fact, Writer};
use crate::customer::Event;
use crate::{Contribution, Moment};

/// A fact that can have a text, with its day and its place.
#[derive(Debug, Clone, PartialEq, Eq)]
pub struct Witness {
    source: Source,
    day: Day,
    fact: Fact,
    place: [Option<String>; 4],
}

#[derive(Debug, Clone, Copy, PartialEq, Eq)]
enum Source {
    Answer,
    Sentiment,
    Feedback,
    Case,
}

impl Witness {
    /// Whether its text can be that of an answer to a survey.
    pub fn can_be_answer(&self) -> bool {
        matches!(self.source, Source::Answer | Source::Sentiment)
    }

    pub(super) fn of(own: &Contribution, mark: &DatedFact) -> Option<Self> {
        let source = match mark.fact {
            Fact::Answer(..) => Source::Answer,
            Fact::Sentiment(_) => Source::Sentiment,
            Fact::Feedback { .. } => Source::Feedback,
            Fact::Opened { .. }
            | Fact::Response(_)
            | Fact::Unanswered(_)
            | Fact::NextResponse(_)
            | Fact::UnansweredAgain(_)
            | Fact::Closed { .. }
            | Fact::Settled { .. }
            | Fact::PeakEnd(_) => Source::Case,
            _ => return None,
        };
        let topic = mark.gloss.unwrap_or_default().topic;
        let place = [mark.channel, mark.touchpoint, mark.agent, topic];
        let place = place.map(|label| own.name(label).map(str::to_owned));
        Some(Self { source, day: mark.day, fact: mark.fact, place })
    }
}

impl Moment<'_> {
    /// The text of the latest answer, message, feedback or case that gives this fact.
    pub fn text_of(&self, witness: &Witness) -> Option<String> {
        let customer = self.customer;
        let gives = |write: &dyn Fn(&mut Writer<'_, '_>)| {
            let mut writer = Writer::new(self);
            write(&mut writer);
            let mut marks = writer.own.marks.iter();
            marks.any(|mark| Witness::of(&writer.own, mark).as_ref() == Some(witness))
        };
        match witness.source {
            Source::Answer => {
                let mut answers = customer.answers.iter();
                let (_, answer) =
                    answers.rfind(|(event, answer)| gives(&|to| to.answer(event, answer)))?;
                answer.text.clone()
            }
            Source::Sentiment => {
                words(customer.events.iter().rfind(|event| gives(&|to| to.sentiment(event)))?)
            }
            Source::Feedback => {
                let all = customer.matters(MatterKind::Feedback);
                let feedback = all.filter(|one| gives(&|to| to.feedback(one))).last()?;
                feedback.text.clone().or_else(|| feedback.subject.clone())
            }
            Source::Case => {
                let case = customer.cases.iter().rposition(|case| gives(&|to| to.case(case)))?;
                let own = customer.events.iter().filter(|one| customer.case_of(one) == Some(case));
                own.filter(|event| event.role != Role::Answer).find_map(|event| words(event))
            }
        }
    }
}

/// The text of a message to the business. Other events can belong to data that a purpose hides.
fn words(event: &Event) -> Option<String> {
    let report = event.report.as_ref()?;
    let is_message = matches!(event.role, Role::Answer | Role::Matter(..) | Role::Contact(_));
    let is_reply = matches!(report.side, Some(Side::Agent | Side::Bot));
    report.text.as_ref().or(report.subject.as_ref()).filter(|_| is_message && !is_reply).cloned()
}
