//! The line that says what a search has found, such as `12 matches, 360 EUR, 6 shown`.

use std::collections::BTreeSet;

use acquaint_api::profiles::{TimelinePage, WithheldReason};
use acquaint_api::story::TallyBody;

use super::Subject;
use super::results::IDENTIFY;
use crate::facts::{Fact, Rank};
use crate::fence::clean;
use crate::section::Section;
use crate::text::tally::{matches_text, tally_text, whole_orders_text};

/// The longest text of the end of a period.
const END_CHARS_MAX: usize = 40;

/// The first line about a topic or a period.
pub(crate) struct Headline {
    /// The period, if there is one.
    before: String,
    tally: TallyBody,
    /// The reasons why the tally can be too low.
    caveats: String,
    has_topic: bool,
}

impl Headline {
    /// None if the page has no tally.
    pub(crate) fn of(found: &TimelinePage, subject: &Subject<'_>) -> Option<Self> {
        let mut tally = found.tally.clone()?;
        // The traits and their changes stand for these messages.
        let identifies = tally.kinds.extract_if(.., |kind| kind.event.as_deref() == Some(IDENTIFY));
        tally.count -= identifies.map(|kind| kind.count).sum::<u64>();
        let ends = [("from", &subject.period.from), ("to", &subject.period.to)];
        let ends = ends.iter().filter_map(|(word, end)| {
            Some(format!("{word} {}", clean(end.as_ref()?, END_CHARS_MAX)))
        });
        let period = Vec::from_iter(ends).join(" ");
        let is_hidden = found.withheld.iter().any(|one| one.reason != WithheldReason::Masked);
        let caveats = [
            (
                tally.truncated,
                "; only the later part of a long history was searched, the timeline has the rest",
            ),
            (is_hidden, "; data that is withheld from you was not searched"),
        ];
        Some(Self {
            before: if period.is_empty() { period } else { period + ": " },
            caveats: caveats.iter().filter(|(holds, _)| *holds).map(|(_, text)| *text).collect(),
            has_topic: subject.topic.is_some(),
            tally,
        })
    }

    /// The fact for a card that has all of these facts. No choice among them makes it longer.
    pub(crate) fn fact(&self, facts: &[Fact]) -> Fact {
        let (text, brief) = (self.text(facts, true), self.text(facts, false));
        let fact = Fact { rank: Rank::Headline, ..Fact::new(Section::Topic, text) };
        Fact { brief: Some(brief).filter(|brief| *brief != fact.text), ..fact }
    }

    /// Corrects the number of the shown matches after the choice.
    pub(crate) fn count_shown(&self, chosen: &mut [Fact]) {
        let Some(own) = chosen.iter().position(|fact| fact.rank == Rank::Headline) else { return };
        if self.tally.count > 0 {
            let is_whole = chosen[own].brief.as_ref() != Some(&chosen[own].text);
            chosen[own].text = self.text(chosen, is_whole);
        }
    }

    fn text(&self, facts: &[Fact], is_whole: bool) -> String {
        let results = || facts.iter().filter_map(|fact| fact.found.as_ref());
        let found = if self.tally.count > 0 {
            let numbers = |here: bool| {
                let results =
                    results().filter(move |found| (found.section == Section::Topic) == here);
                BTreeSet::from_iter(results.flat_map(|found| &found.matches))
            };
            let (here, elsewhere) = (numbers(true), numbers(false));
            let matches =
                if is_whole { tally_text(&self.tally) } else { matches_text(self.tally.count) };
            let mut text = format!("{matches}, {} shown", here.union(&elsewhere).count());
            text.extend(
                (!elsewhere.is_empty())
                    .then(|| format!(" ({} in other sections)", elsewhere.len())),
            );
            text.extend((is_whole && self.has_topic).then(|| whole_orders_text(&self.tally)));
            text
        } else if results().any(|found| found.section == Section::Topic) {
            "no message has all the words; the nearest follow".to_owned()
        } else if let Some(first) = results().map(|found| found.section).min() {
            format!("see under {}", first.as_str())
        } else if self.has_topic {
            "no match; try other words".to_owned()
        } else {
            "no match".to_owned()
        };
        format!("{}{found}{}", self.before, self.caveats)
    }
}
