//! The tool `customer_timeline`: interactions by time or by words, and the parts of the story.

use std::fmt::Write;

use acquaint_api::profiles::{InteractionBody, RecallQuery, TimelinePage};
use acquaint_api::story::StoryQuery;
use acquaint_api::{ErrorCode, Service, ServiceError, TimelineQuery};
use acquaint_context::{change_text, clean, fence, hits_text};
use jiff::civil::Date;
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

pub(super) async fn page<S: Service>(
    service: &S,
    arguments: Timeline,
) -> Result<Answer, ToolError> {
    let Timeline { customer, show, id, state, q, from, to, channel, event, limit, page } =
        arguments;
    let page = page.as_deref().map(str::parse).transpose();
    let page = page.map_err(|error| ToolError::Arguments(format!("`page`: {error}")))?;
    let limit = Some(limit.unwrap_or(INTERACTIONS_DEFAULT).clamp(1, INTERACTIONS_MAX));
    let unused = match show {
        Shown::Interactions => vec![&id, &state],
        _ => vec![&q, &from, &to, &channel, &event],
    };
    if unused.iter().any(|filter| filter.is_some()) {
        let message = "`q`, `from`, `to`, `channel` and `event` filter interactions; `id` and \
            `state` need `show` with orders, matters or conversations";
        return Err(ToolError::Arguments(message.into()));
    }
    let query = StoryQuery { id, state, limit, page, ..StoryQuery::default() };
    if let Some(answer) = story::page(service, &customer, show, &query).await? {
        return Ok(answer);
    }
    let from = from.map(|from| midnight(from, Some));
    let to = to.map(|to| midnight(to, |last| last.tomorrow().ok()));
    let timeline = TimelineQuery { channel, event, from, to, limit, page, ..Default::default() };
    let query = RecallQuery { q: q.filter(|q| !q.trim().is_empty()), timeline };
    Ok(answer(&read(service, &customer, &query).await?, query.q.is_some()))
}

/// The start of the day that `bound` gives for a date. Any other text stays as it is.
fn midnight(text: String, bound: fn(Date) -> Option<Date>) -> String {
    let day = Date::strptime("%Y-%m-%d", &text).ok().and_then(bound);
    day.map_or(text, |day| format!("{day}T00:00:00Z"))
}

async fn read<S: Service>(
    service: &S,
    customer: &str,
    query: &RecallQuery,
) -> Result<TimelinePage, ServiceError> {
    match service.recall(customer, query).await {
        // A node of an earlier release has the page without its changes.
        Err(error) if query.q.is_none() && error.code() == ErrorCode::InvalidRequest => {
            service.timeline(customer, &query.timeline).await
        }
        page => page,
    }
}

fn answer(page: &TimelinePage, is_search: bool) -> Answer {
    let mut list = hits_text(&page.hits);
    if is_search {
        for change in page.changes.iter().filter(|change| change.before.is_some()) {
            let _ = writeln!(list, "- {} changed {}", minute(&change.time), change_text(change));
        }
    } else {
        list.extend(page.interactions.iter().map(|one| line(one, page)));
    }
    let (mut text, mut structured) = (fence(&list), json!({"id": page.id}));
    if is_search && list.is_empty() {
        text.push_str("Nothing that you may see has these words. Try others, also in the customer's language.\n");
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
fn line(one: &InteractionBody, page: &TimelinePage) -> String {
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
    format!("- {} {} {}\n", minute(&one.time), one.channel, Vec::from_iter(parts).join(" "))
}

fn minute(time: &str) -> &str {
    time.get(..16).unwrap_or(time)
}
