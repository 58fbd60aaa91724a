//! The tool `customer_timeline`: interactions by time or by words, and the parts of the story.

use std::collections::BTreeSet;
use std::fmt::Write;

use acquaint_api::profiles::{InteractionBody, TimelinePage};
use acquaint_api::story::StoryQuery;
use acquaint_api::{Service, TimelineQuery};
use acquaint_context::{
    Calendar, change_text, claims_text, clean, fence, hits_text, tally_text, whole_orders_text,
};
use jiff::Timestamp;
use serde::Deserialize;
use serde_json::json;

use super::story::{self, Shown};
use super::{Answer, ToolError};

/// The default and the maximum number of interactions.
const INTERACTIONS_DEFAULT: usize = 10;
const INTERACTIONS_MAX: usize = 30;
/// The longest text of the properties, or the changes, of an interaction.
const PROPERTIES_CHARS_MAX: usize = 400;

/// The arguments.
#[derive(Deserialize)]
#[serde(deny_unknown_fields)]
pub(super) struct Timeline {
    customer: String,
    #[serde(default)]
    show: Shown,
    id: Option<String>,
    state: Option<String>,
    q: Option<String>,
    from: Option<String>,
    to: Option<String>,
    channel: Option<String>,
    event: Option<String>,
    limit: Option<usize>,
    page: Option<String>,
}

pub(super) async fn page(
    service: &dyn Service,
    arguments: Timeline,
    now: Timestamp,
) -> Result<Answer, ToolError> {
    let Timeline { customer, show, id, state, q, from, to, channel, event, limit, page } =
        arguments;
    let page = page.as_deref().map(str::parse).transpose();
    let page = page.map_err(|error| ToolError::Arguments(format!("`page`: {error}")))?;
    let limit = Some(limit.unwrap_or(INTERACTIONS_DEFAULT).clamp(1, INTERACTIONS_MAX));
    let unused = match show {
        Shown::Interactions => vec![&id, &state],
        _ => vec![&q, &channel, &event],
    };
    if unused.iter().any(|filter| filter.is_some()) {
        let message = "`q`, `channel` and `event` filter interactions; `id` and \
            `state` need `show` with orders, matters or conversations";
        return Err(ToolError::Arguments(message.into()));
    }
    let query = StoryQuery { id, state, from, to, tally: true, limit, page, ..Default::default() };
    if let Some(answer) = story::page(service, &customer, show, &query, now).await? {
        return Ok(answer);
    }
    let StoryQuery { from, to, tally, .. } = query;
    let query =
        TimelineQuery { q, tally, channel, event, from, to, limit, page, ..Default::default() };
    Ok(answer(&service.timeline(&customer, &query).await?, query.question().is_some(), now))
}

/// The line with the count and the sums of all pages.
fn headline(page: &TimelinePage) -> Option<String> {
    let tally = page.tally.as_ref()?;
    let shown = BTreeSet::from_iter(&tally.of_hits).len();
    let partial = page.hits.len().saturating_sub(tally.of_hits.len());
    let mut text = match tally.count {
        0 if partial > 0 => "no message has all the words; the nearest follow".to_owned(),
        0 => tally_text(tally),
        _ if page.hits.is_empty() => format!("in all pages: {}", tally_text(tally)),
        _ if partial > 0 => {
            format!("{}, {shown} shown; the hits after them lack a word", tally_text(tally))
        }
        _ => format!("{}, {shown} shown", tally_text(tally)),
    };
    text.extend((!page.hits.is_empty()).then(|| whole_orders_text(tally)));
    text.extend(tally.truncated.then_some("; older messages are not counted"));
    Some(text + "\n")
}

fn answer(page: &TimelinePage, is_search: bool, now: Timestamp) -> Answer {
    let calendar = &Calendar::new(now, page.time_zone.as_deref());
    let mut list = hits_text(&page.hits, calendar);
    if is_search {
        for change in page.changes.iter().filter(|change| change.before.is_some()) {
            let time = calendar.minute(&change.time);
            let _ = writeln!(list, "- {time} changed {}", change_text(change));
        }
    } else {
        list.extend(page.interactions.iter().map(|one| line(one, page, calendar)));
    }
    let mut text = fence(&(headline(page).unwrap_or_default() + &list));
    let _ = writeln!(text, "Today is {}. Times are in this zone.", calendar.today());
    let mut structured = json!({"id": page.id});
    if let Some(tally) = &page.tally {
        structured["total"] = tally.count.into();
    }
    if is_search && list.is_empty() {
        text.push_str("Nothing that you may see has these words. Try others, also in the customer's language.\n");
    }
    if let Some(warning) = claims_text(page.own_messages_only, &page.claims) {
        let _ = writeln!(text, "Note that {warning}.");
    }
    if !page.withheld.is_empty() {
        text.push_str("Some data is withheld from you, or masked.\n");
    }
    if let Some(older) = page.older {
        text.push_str("Older interactions were not searched: send `older` as `page`.\n");
        structured["older"] = older.to_string().into();
    }
    if let Some(next) = page.next {
        structured["next"] = next.to_string().into();
    }
    Answer { text, structured }
}

/// An interaction with its properties, and the traits that it changed.
fn line(one: &InteractionBody, page: &TimelinePage, calendar: &Calendar) -> String {
    let mut own = Vec::from_iter(page.changes.iter().filter(|change| {
        change.time == one.time && change.message_id.as_ref() == Some(&one.message_id)
    }));
    own.sort_by_key(|change| change.before.is_none());
    let parts = [
        Some(one.event.as_ref().unwrap_or(&one.kind).clone()),
        (!one.properties.is_empty()).then(|| json!(one.properties).to_string()),
        acquaint_context::annotation_text(one),
        (!own.is_empty()).then(|| Vec::from_iter(own.into_iter().map(change_text)).join("; ")),
    ];
    let parts = parts.iter().flatten().map(|part| clean(part, PROPERTIES_CHARS_MAX));
    format!(
        "- {} {} {}\n",
        calendar.minute(&one.time),
        one.channel,
        Vec::from_iter(parts).join(" ")
    )
}
