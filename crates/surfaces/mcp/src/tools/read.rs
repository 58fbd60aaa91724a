//! The tools that read.

use std::fmt::Write;

use acquaint_api::context::ContextQuery;
use acquaint_api::story::Period;
use acquaint_api::{ReadOptions, Service};
use acquaint_context::{clean, fence};
use jiff::Timestamp;
use serde::Deserialize;
use serde_json::json;

use super::{Answer, ToolError, text};

/// The longest line of an explanation.
const LINE_CHARS_MAX: usize = 400;

/// The arguments of `customer_context`.
#[derive(Deserialize)]
#[serde(deny_unknown_fields)]
pub(super) struct Context {
    customer: String,
    topic: Option<String>,
    from: Option<String>,
    to: Option<String>,
    budget: Option<usize>,
}

pub(super) async fn context(
    service: &dyn Service,
    Context { customer, topic, from, to, budget }: Context,
    now: Timestamp,
) -> Result<Answer, ToolError> {
    let query =
        ContextQuery { budget, topic, period: Period { from, to }, ..ContextQuery::default() };
    read(service, &customer, &query, now).await
}

/// The arguments of `what_changed`.
#[derive(Deserialize)]
#[serde(deny_unknown_fields)]
pub(super) struct Changes {
    customer: String,
    since: String,
}

pub(super) async fn changes(
    service: &dyn Service,
    Changes { customer, since }: Changes,
    now: Timestamp,
) -> Result<Answer, ToolError> {
    let query = ContextQuery { since: Some(since), ..ContextQuery::default() };
    read(service, &customer, &query, now).await
}

async fn read(
    service: &dyn Service,
    customer: &str,
    query: &ContextQuery,
    now: Timestamp,
) -> Result<Answer, ToolError> {
    let context = acquaint_context::context(service, customer, query, now).await?;
    Ok(Answer { text: text(&context), structured: json!(context) })
}

/// The arguments of `explain_identity`.
#[derive(Deserialize)]
#[serde(deny_unknown_fields)]
pub(super) struct Explain {
    a: String,
    b: String,
}

pub(super) async fn explain(
    service: &dyn Service,
    Explain { a, b }: Explain,
) -> Result<Answer, ToolError> {
    let explained = service.explain(&a, &b, &ReadOptions::default()).await?;
    let mut list = format!("{}\n", clean(&explained.summary, LINE_CHARS_MAX));
    for link in &explained.path {
        let line = format!("{} and {}: {}, {} days", link.a, link.b, link.rule, link.days);
        let _ = writeln!(list, "- {}", clean(&line, LINE_CHARS_MAX));
    }
    for refusal in &explained.refusals {
        let line = format!("{} and {}: {}", refusal.a, refusal.b, refusal.detail);
        let _ = writeln!(list, "- refused: {}", clean(&line, LINE_CHARS_MAX));
    }
    Ok(Answer { text: fence(&list), structured: json!({"verdict": explained.verdict}) })
}
