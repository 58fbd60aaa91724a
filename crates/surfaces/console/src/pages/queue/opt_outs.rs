//! The queue of possible opt-outs, with the forms that take a customer off it.

use acquaint_api::experience::{OptOutEntryBody, OptOutsBody, OptOutsQuery, QueuesQuery};
use acquaint_api::profiles::StatementRequest;
use acquaint_api::story::OPT_OUT_REVIEW_ID;
use acquaint_api::{ReadOptions, Service, ServiceError};
use acquaint_context::{statement, typed_consent_statement};
use maud::{Markup, html};
use serde_json::json;

use super::{age, answer, notices, tabs, top};
use crate::Viewer;
use crate::layout::{Area, Page};
use crate::pages::statement::CHARS_MAX;
use crate::request::Fields;
use crate::view::{Url, counted, hidden, members, more, terms, text};

/// The purposes that one form refuses, at most.
const PURPOSES_MAX: usize = acquaint_profile::rollup::CONSENTS_MAX;
/// The name of the queue in the address of its page.
pub(super) const NAME: &str = "opt-outs";
pub(super) const TITLE: &str = "Possible opt-outs";

pub(super) fn url() -> Url {
    Url::of("/queue").with("name", NAME)
}

/// The number of customers, if the viewer may see the queue.
pub(crate) async fn size(service: &dyn Service, at: &ReadOptions) -> Option<u64> {
    let mut query = OptOutsQuery::default();
    query.limit = Some(0);
    service.opt_outs(&query, at).await.ok().map(|body| body.customers)
}

pub(super) async fn page(
    service: &dyn Service,
    viewer: &Viewer,
    fields: &Fields,
    at: &ReadOptions,
) -> Result<Page, ServiceError> {
    let mut query = OptOutsQuery::default();
    query.page = fields.text("page");
    let body = service.opt_outs(&query, at).await?;
    let others = service.queues(&QueuesQuery::default(), at).await?;
    let content = html! {
        (top()) (tabs(&others.queues, Some(body.customers), None))
        (answer::outcome(fields))
        (members::building(body.building))
        (summary(&body))
        (notices(body.truncated, query.page.is_some().then(url)))
        ul #items .card.rows.story.queue {
            @for one in &body.entries {
                li {
                    (age(&one.since, "written")) (task(one))
                    @if viewer.may(&["ingest"]) { (forms(one, fields)) }
                }
            }
        }
        (more(url(), body.next))
    };
    Ok(Area::Queue.page("Queue", content))
}

fn summary(body: &OptOutsBody) -> Markup {
    html! {
        p.count {
            @if body.customers == 0 && body.building.is_none() {
                "No opt-out is waiting."
            } @else {
                (counted(body.customers, "customer"))
                @if body.tasks != body.customers { " with " (counted(body.tasks, "message")) }
            }
            small { "Messages that read like an opt-out, without a later decision or review." }
        }
    }
}

fn task(entry: &OptOutEntryBody) -> Markup {
    html! {
        .what {
            p {
                (members::link(&entry.customer))
                @if entry.claimed {
                    " " span.badge title="No trusted source has reported it" { "unverified" }
                }
            }
            p { (text(&entry.text)) }
            small.facts {
                span { a href=(Url::customer(&entry.customer.id, "/timeline")) { "Timeline" } }
                @if entry.channel != "server" { span { (text(&terms::channel(&entry.channel))) } }
                @if entry.tasks > 1 { span { (counted(entry.tasks - 1, "more message")) } }
            }
        }
    }
}

fn forms(entry: &OptOutEntryBody, fields: &Fields) -> Markup {
    let form = |kind: &str, controls: Markup| {
        html! {
            form.stack method="post" action=(Url::of("/queue")) {
                (answer::place(fields))
                (hidden("customer", &entry.customer.id)) (hidden("kind", kind))
                .controls { (controls) }
            }
        }
    };
    html! {
        details.opens {
            summary.button {
                "Decide…"
                @if let Some(name) = &entry.customer.name { span.unseen { " " (text(name)) } }
            }
            (form("refusal", html! {
                label.wide {
                    "Purposes, with commas between them"
                    input name="purpose" value=(entry.purposes.join(", ")) required;
                }
                button.primary { "Record the refusal" }
            }))
            (form("review", html! {
                label.wide { "Note" input name="text" maxlength=(CHARS_MAX) required; }
                button { "Mark as reviewed" }
            }))
        }
    }
}

/// The statements of a form of this queue. None for another form.
pub(super) async fn read(
    service: &dyn Service,
    customer: &str,
    form: &Fields,
) -> Result<Option<Vec<StatementRequest>>, ServiceError> {
    Ok(match form.get("kind") {
        Some("refusal") => Some(opt_outs(service, customer, form).await?),
        Some("review") => {
            let text: String = form.required("text")?;
            Some(vec![statement("Note Added", json!({"id": OPT_OUT_REVIEW_ID, "text": text}))])
        }
        _ => None,
    })
}

/// An opt-out for each typed purpose. All are checked before the first is stored.
async fn opt_outs(
    service: &dyn Service,
    customer: &str,
    form: &Fields,
) -> Result<Vec<StatementRequest>, ServiceError> {
    let typed: String = form.required("purpose")?;
    let purposes = Vec::from_iter(typed.split(',').map(str::trim).filter(|one| !one.is_empty()));
    if !(1..=PURPOSES_MAX).contains(&purposes.len()) {
        return Err(Fields::invalid("purpose"));
    }
    let mut statements = Vec::new();
    for purpose in purposes {
        statements.push(typed_consent_statement(service, customer, purpose, false).await?);
    }
    Ok(statements)
}
