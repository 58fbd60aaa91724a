//! Conversations: one fact for each text, and one for the course of the conversation.
//!
//! - The last contact is the latest ticket, or the latest conversation in which the business did
//!   not speak alone.
//! - A recent conversation without a reply is an open matter.

use acquaint_api::story::{ConversationBody, MatterKind, Side, StoryBody, WordsBody};

use super::fact::keep_replies;
use super::feelings::number;
use super::line::Line;
use super::{Fact, counted, named_channel};
use crate::calendar::{Calendar, duration};
use crate::section::Section;

/// The characters below which a text is seldom more than a greeting or thanks.
const SHORT_CHARS: usize = 20;
/// The days after its last request for which a conversation is open, as in `waiting_cases`.
pub(super) const OPEN_DAYS: i64 = 30;

fn is_real(one: &ConversationBody) -> bool {
    one.messages.is_empty()
        || one.messages.keys().any(|side| !matches!(side.as_str(), "agent" | "bot"))
}

/// The place of the ticket that is the last contact, if no conversation is later.
pub(super) fn last_ticket(story: &StoryBody) -> Option<usize> {
    let instant = |time: &String| time.parse::<jiff::Timestamp>().ok();
    let tickets =
        story.matters.iter().enumerate().filter(|(_, one)| one.kind == MatterKind::Ticket);
    // A step without words, such as an automatic end, is no contact.
    let contacts = tickets.filter_map(|(place, one)| {
        Some((instant(one.words.last().map(|last| &last.time).or(one.opened_at.as_ref())?)?, place))
    });
    let (time, place) = contacts.max()?;
    let conversation = story.conversations.iter().find(|one| is_real(one));
    (conversation.and_then(|one| instant(&one.updated_at)) < Some(time)).then_some(place)
}

/// Adds the conversations. `has_last` says that one of them is the last contact.
pub(super) fn add(
    conversations: &[ConversationBody],
    has_last: bool,
    calendar: &Calendar,
    facts: &mut Vec<Fact>,
) {
    let last = has_last.then(|| conversations.iter().position(is_real).unwrap_or(0));
    let mut open_rank = 0;
    for (index, one) in conversations.iter().enumerate() {
        let waited = last_request(one);
        let as_open = waited.is_some_and(|asked| calendar.is_within(OPEN_DAYS, asked)).then(|| {
            open_rank += 1;
            (Section::Open, calendar.recency(&one.updated_at) / open_rank)
        });
        let as_earlier =
            (Section::Contacts, calendar.recency(&one.updated_at) * 4 / (index as u64 + 3));
        let (section, weight) = match Some(index) == last {
            true => (Section::LastContact, 100),
            false => as_open.unwrap_or(as_earlier),
        };
        let request = one.words.iter().position(|words| {
            words.side == Side::Customer && words.text.chars().count() >= SHORT_CHARS
        });
        let turns = (0..).zip(one.words.iter().enumerate().rev()).map(|(later, (place, words))| {
            let share = match is_slight(words) {
                true => 15,
                false if request == Some(place) => 100,
                false => 200 / (later + 2),
            };
            (words.side, said(words, &one.channel, section).weighing(weight * share / 100))
        });
        facts.extend(keep_replies(turns));
        let is_notable = one.words.is_empty() || one.handovers > 0 || waited.is_some();
        let share = if is_notable { 70 } else { 25 };
        let (section, weight) = as_open.unwrap_or((section, weight * share / 100));
        facts.extend(
            course(one, calendar)
                .map(|line| line.fact(section).of(&one.updated_at, &one.source).weighing(weight)),
        );
    }
}

/// The time of the customer's latest words, if the conversation waits for a reply.
fn last_request(one: &ConversationBody) -> Option<&String> {
    let latest = one.words.iter().rfind(|words| words.side == Side::Customer);
    latest.map(|words| &words.time).into_iter().chain([one.waiting_since.as_ref()?]).max()
}

/// Whether a text is that of a bot, or too short to say much.
pub(super) fn is_slight(words: &WordsBody) -> bool {
    words.text.chars().count() < SHORT_CHARS || words.side == Side::Bot
}

/// A line with a text. It begins with its side, or else its event. A summary is not quoted.
pub(super) fn spoken(words: &WordsBody, before_place: &str, place: Option<&str>) -> Line {
    let is_unknown = words.side == Side::Unknown || words.reported;
    let mut line = Line::new(if is_unknown { words.event.as_str() } else { words.side.as_str() });
    line.add(if is_unknown { " with " } else { " " }, words.agent.as_ref());
    line.add(" ", (words.claimed && words.side == Side::Agent).then_some("(unverified)"));
    line.add(before_place, place);
    match words.reported {
        true => line.text(": ", Some(&words.text)),
        false => line.quote(": ", Some(&words.text)),
    }
    line
}

fn said(words: &WordsBody, channel: &str, section: Section) -> Fact {
    let fact = spoken(words, " on ", named_channel(channel)).fact(section);
    fact.of(&words.time, &words.source).saying(&words.text)
}

/// All about a conversation that its texts do not show.
fn course(one: &ConversationBody, calendar: &Calendar) -> Option<Line> {
    let start = match (one.words.is_empty(), named_channel(&one.channel)) {
        (true, Some(channel)) => format!("{} on {channel}", one.event),
        (true, None) => one.event.clone(),
        (false, channel) => channel.unwrap_or("conversation").to_owned(),
    };
    let mut line = Line::new(start.as_str());
    line.text(" about ", one.subject.as_ref());
    line.text(", inferred topic ", one.inferred_topic.as_ref());
    line.add(", unanswered since ", one.waiting_since.as_deref().map(|time| calendar.day(time)));
    let has_spoken = |agent| one.words.iter().any(|words| words.agent.as_ref() == Some(agent));
    line.add(", ", (one.handovers > 0).then(|| counted(one.handovers, "hand-over")));
    let names_agents =
        one.handovers > 0 && one.agents.len() > 1 || !one.agents.iter().all(has_spoken);
    line.add(", with ", names_agents.then(|| one.agents.join(", then ")));
    line.add(", first response after ", one.first_response_seconds.map(duration));
    let sentiment = one.sentiment.as_ref().filter(|scores| scores.peak != scores.end);
    line.add(", sentiment peak ", sentiment.map(|scores| number(scores.peak)));
    line.add(", end ", sentiment.map(|scores| number(scores.end)));
    if let Some(scores) = one.sentiment.as_ref().filter(|scores| scores.inferred) {
        // The fact about the sentiment has only the scores of senders.
        line.add(", sentiment ", sentiment.is_none().then(|| number(scores.end)));
        line.add(" ", Some("(inferred)"));
    }
    let left_out = (one.words_left_out > 0).then(|| counted(one.words_left_out, "more message"));
    line.add(", ", left_out);
    line.properties(&one.details, true);
    (one.words.is_empty() || line.exceeds(start.len())).then_some(line)
}
