//! An interaction in the readable form of a hit.

use acquaint_access::Disclosed;
use acquaint_api::profiles::PassageBody;
use acquaint_profile::reading::{
    Aliases, CONVERSATION_IDS, MatterKind, Reading, Role, SIDES, Side, WORDS, plain_name,
};
use acquaint_profile::{Interaction, Kind, Value};
use acquaint_recall::Ranking;
use acquaint_story::{AGENTS, NOTES, Report, channel_of};

use super::documents::{as_read, names_side};
use crate::render;

/// The characters of a text, and of another value.
const TEXT_CHARS_MAX: usize = 400;
const DETAIL_CHARS_MAX: usize = 200;
/// The details of a passage.
const DETAILS_MAX: usize = 16;

/// The passage of a visible interaction.
pub(super) fn passage(
    disclosed: &Disclosed<'_>,
    aliases: &Aliases,
    ranking: &Ranking<'_>,
    interaction: &Interaction,
) -> PassageBody {
    let redacted = disclosed.redacted(interaction);
    let shown = Reading::of(redacted.as_ref().unwrap_or(interaction), aliases);
    let report = Report::of(&shown, &shown);
    let words = shown.property(WORDS).or_else(|| shown.property(NOTES));
    let words = words.filter(|_| report.text.is_some());
    let speaker = match report.role {
        _ if words.is_none() || report.is_reported || report.is_internal => None,
        Role::Contact(_) | Role::Matter(..) => report.side,
        Role::Answer => Some(Side::Customer),
        _ => None,
    };
    let conversation = shown.id(CONVERSATION_IDS).map(Into::into);
    let ticket = report.id.filter(|_| matches!(report.role, Role::Matter(MatterKind::Ticket, _)));
    let agent = shown.property(AGENTS).filter(|_| report.agent.is_some());

    let mut passage = PassageBody {
        message_id: disclosed.message_id(interaction.message_id.as_str()).into_owned(),
        time: interaction.time.to_string(),
        event: match (interaction.kind, report.event) {
            (Kind::Group, Some(id)) => format!("group {id}"),
            (kind, event) => event.unwrap_or_else(|| kind.as_str().to_owned()),
        },
        channel: channel_of(report.role, &report.name, &report.channel).as_str().to_owned(),
        source: report.sender.source,
        claimed: report.sender.public,
        internal: report.is_internal,
        speaker: speaker.map(|side| render::story::side(Some(side))),
        agent: report.agent.filter(|_| speaker != Some(Side::Customer)),
        conversation: conversation.or(ticket),
        text: words.map(|words| ranking.excerpt(&whole_text(words.value), TEXT_CHARS_MAX)),
        ..PassageBody::default()
    };
    let is_side_known = passage.speaker.is_some() || passage.internal;
    let properties = shown.properties.iter().filter(|one| {
        let is_taken = words.iter().chain(&agent).any(|taken| taken.given == one.given);
        !(is_taken
            || CONVERSATION_IDS.contains(&&*one.name)
            || words.is_some() && one.name.contains("html")
            || is_side_known && names_side(&one.name, one.value))
    });
    let properties = properties.map(|one| (plain_name(one.given).into(), whole_text(one.value)));
    let disclosed = disclosed.within(interaction);
    let traits = render::traits(&disclosed, interaction).map(|(name, value)| {
        let text = whole_text(&disclosed.value(name, value).into_value());
        (plain_name(&disclosed.text(name)).into(), text)
    });
    add_details(&mut passage, ranking, properties.chain(traits));
    passage
}

/// Adds the members that fit the question best.
fn add_details(
    passage: &mut PassageBody,
    ranking: &Ranking<'_>,
    members: impl Iterator<Item = (String, String)>,
) {
    let weighed = members
        .filter(|(_, text)| !text.is_empty())
        .map(|(name, text)| (ranking.weight_of(&name) + ranking.weight_of(&text), name, text));
    let mut weighed = Vec::from_iter(weighed);
    weighed.sort_by(|(a, ..), (b, ..)| b.total_cmp(a));
    for (weight, name, text) in weighed.into_iter().take(DETAILS_MAX) {
        let name = ranking.excerpt(&name, DETAIL_CHARS_MAX);
        passage.matched.extend((weight > 0.0).then(|| name.clone()));
        passage.details.insert(name, ranking.excerpt(&text, DETAIL_CHARS_MAX));
    }
}

/// A value in one line. A product begins with its name, and a turn with its speaker.
pub(super) fn whole_text(value: &Value) -> String {
    match value {
        Value::Null => String::new(),
        Value::Bool(value) => value.to_string(),
        Value::Int(number) => number.to_string(),
        Value::Decimal(text) | Value::String(text) => as_read(text).trim().to_owned(),
        Value::List(items) => Vec::from_iter(items.iter().map(|item| whole_text(&item))).join("; "),
        Value::Map(members) => {
            let first = |names: &[&str]| names.iter().find_map(|name| members.get(name));
            if let Some((side, words)) = first(SIDES).zip(first(WORDS)) {
                return format!("{}: {}", whole_text(&side), whole_text(&words));
            }
            let name = members.get("name").map(|name| whole_text(&name));
            let others =
                members.iter().filter(|(name, one)| *name != "name" && *one != Value::Null);
            let others = others.map(|(name, one)| format!("{name} {}", whole_text(&one)));
            Vec::from_iter(name.into_iter().chain(others)).join(", ")
        }
    }
}
