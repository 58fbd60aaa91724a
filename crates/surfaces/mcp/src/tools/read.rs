//! The tools that read.

use std::fmt::Write;

use acquaint_api::context::ContextQuery;
use acquaint_api::story::StoryQuery;
use acquaint_api::{ReadOptions, Service, TimelineQuery};
use acquaint_context::{clean, fence};
use jiff::Timestamp;
use serde::Deserialize;
use serde_json::json;

use super::story::{self, Shown};
use super::{Answer, ToolError, text};

/// The default and the maximum number of interactions.
const INTERACTIONS: (usize, usize) = (10, 30);
/// The longest text of a property in a timeline.
const PROPERTIES_CHARS_MAX: usize = 400;

/// The arguments of `customer_context`.
#[derive(Deserialize)]
#[serde(deny_unknown_fields)]
pub(super) struct Context {
    customer: String,
    topic: Option<String>,
    budget: Option<usize>,
}

pub(super) async fn context<S: Service>(
    service: &S,
    Context { customer, topic, budget }: Context,
    now: Timestamp,
) -> Result<Answer, ToolError> {
    let query = ContextQuery { budget, topic, ..ContextQuery::default() };
    read(service, &customer, &query, now).await
}

/// The arguments of `what_changed`.
#[derive(Deserialize)]
#[serde(deny_unknown_fields)]
pub(super) struct Changes {
    customer: String,
    since: String,
}

pub(super) async fn changes<S: Service>(
    service: &S,
    Changes { customer, since }: Changes,
    now: Timestamp,
) -> Result<Answer, ToolError> {
    let query = ContextQuery { since: Some(since), ..ContextQuery::default() };
    read(service, &customer, &query, now).await
}

async fn read<S: Service>(
    service: &S,
    customer: &str,
    query: &ContextQuery,
    now: Timestamp,
) -> Result<Answer, ToolError> {
    let context = acquaint_context::context(service, customer, query, now).await?;
    Ok(Answer { text: text(&context), structured: json!(context) })
}

/// The arguments of `customer_timeline`.
#[derive(Deserialize)]
#[serde(deny_unknown_fields)]
pub(super) struct Timeline {
    customer: String,
    #[serde(default)]
    show: Shown,
    id: Option<String>,
    state: Option<String>,
    channel: Option<String>,
    event: Option<String>,
    limit: Option<usize>,
    page: Option<String>,
}

pub(super) async fn timeline<S: Service>(
    service: &S,
    arguments: Timeline,
) -> Result<Answer, ToolError> {
    let Timeline { customer, show, id, state, channel, event, limit, page } = arguments;
    let page = page.as_deref().map(str::parse).transpose();
    let page = page.map_err(|error| ToolError::Arguments(format!("`page`: {error}")))?;
    let limit = Some(limit.unwrap_or(INTERACTIONS.0).clamp(1, INTERACTIONS.1));
    let unused = if show == Shown::Interactions { [&id, &state] } else { [&channel, &event] };
    if unused.iter().any(|filter| filter.is_some()) {
        let message = "`channel` and `event` filter interactions; `id` and `state` need `show` \
            with orders, matters or conversations";
        return Err(ToolError::Arguments(message.into()));
    }
    let query = StoryQuery { id, state, limit, page, ..StoryQuery::default() };
    if let Some(answer) = story::page(service, &customer, show, &query).await? {
        return Ok(answer);
    }
    let query = TimelineQuery { channel, event, limit, page, ..TimelineQuery::default() };
    let page = service.timeline(&customer, &query).await?;
    let mut list = String::new();
    for one in &page.interactions {
        let event = clean(one.event.as_deref().unwrap_or(&one.kind), PROPERTIES_CHARS_MAX);
        let properties = match one.properties.is_empty() {
            true => String::new(),
            false => clean(&json!(one.properties).to_string(), PROPERTIES_CHARS_MAX),
        };
        let time = one.time.get(..16).unwrap_or(&one.time);
        let _ = writeln!(list, "- {time} {} {event} {properties}", one.channel);
    }
    let structured = match page.next {
        Some(next) => json!({"id": page.id, "next": next.to_string()}),
        None => json!({"id": page.id}),
    };
    Ok(Answer { text: fence(&list), structured })
}

/// The arguments of `explain_identity`.
#[derive(Deserialize)]
#[serde(deny_unknown_fields)]
pub(super) struct Explain {
    a: String,
    b: String,
}

pub(super) async fn explain<S: Service>(
    service: &S,
    Explain { a, b }: Explain,
) -> Result<Answer, ToolError> {
    let explained = service.explain(&a, &b, &ReadOptions::default()).await?;
    let mut list = format!("{}\n", clean(&explained.summary, PROPERTIES_CHARS_MAX));
    for link in &explained.path {
        let line = format!("{} and {}: {}, {} days", link.a, link.b, link.rule, link.days);
        let _ = writeln!(list, "- {}", clean(&line, PROPERTIES_CHARS_MAX));
    }
    for refusal in &explained.refusals {
        let line = format!("{} and {}: {}", refusal.a, refusal.b, refusal.detail);
        let _ = writeln!(list, "- refused: {}", clean(&line, PROPERTIES_CHARS_MAX));
    }
    Ok(Answer { text: fence(&list), structured: json!({"verdict": explained.verdict}) })
}
