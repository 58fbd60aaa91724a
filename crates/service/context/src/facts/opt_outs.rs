//! The messages that read like opt-outs, and that nobody has dealt with.

use acquaint_api::story::{OPT_OUT_DETAIL, StoryBody, WordsBody};

use super::line::Line;
use super::{Fact, named_channel};
use crate::section::Section;

/// The weight of the first one. It comes before the open matters.
const WEIGHT: u64 = 1_000;

pub(super) fn add(story: &StoryBody, facts: &mut Vec<Fact>) {
    let conversations = story.conversations.iter();
    let conversations =
        conversations.map(|one| (&one.details, &one.channel, &one.words[..], &one.updated_at));
    let matters = story
        .matters
        .iter()
        .map(|one| (&one.details, &one.channel, &one.words[..], &one.updated_at));
    let events = story.events.iter().map(|one| (&one.details, &one.channel, &[][..], &one.time));
    let all = conversations.chain(matters).chain(events);
    let marked = all.filter_map(|(details, channel, thread, latest)| {
        let words = details.get(OPT_OUT_DETAIL)?;
        let has_them = |one: &&WordsBody| one.text.contains(words.trim_matches(['…', ' ']));
        Some((words, channel, thread.iter().rfind(has_them).map_or(latest, |one| &one.time)))
    });
    for (rank, (words, channel, time)) in (1..).zip(marked) {
        let mut line = Line::new(OPT_OUT_DETAIL);
        line.add(" on ", named_channel(channel));
        line.quote(", to be recorded or reviewed: ", Some(words));
        facts.push(line.fact(Section::Avoid).of(time, "").weighing(WEIGHT / (rank * rank)));
    }
}
