//! The messages that read like opt-outs, and that nobody has dealt with.

use acquaint_api::story::{OPT_OUT_DETAIL, StoryBody};

use super::line::Line;
use super::{Fact, named_channel};
use crate::section::Section;

/// The weight of the first one. It comes before the open matters.
const WEIGHT: u64 = 1_000;

pub(super) fn add(story: &StoryBody, facts: &mut Vec<Fact>) {
    let conversations = story.conversations.iter().map(|one| (&one.details, &one.channel));
    let matters = story.matters.iter().map(|one| (&one.details, &one.channel));
    let events = story.events.iter().map(|one| (&one.details, &one.channel));
    let all = conversations.chain(matters).chain(events);
    let marked = all.filter_map(|(details, channel)| Some((details.get(OPT_OUT_DETAIL)?, channel)));
    for (rank, (words, channel)) in (1..).zip(marked) {
        let mut line = Line::new(OPT_OUT_DETAIL);
        line.add(" on ", named_channel(channel));
        line.quote(", to be recorded or reviewed: ", Some(words));
        facts.push(line.fact(Section::Avoid).weighing(WEIGHT / (rank * rank)));
    }
}
