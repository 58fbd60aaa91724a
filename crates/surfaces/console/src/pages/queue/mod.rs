//! The queues: customers who wait for a reply, a promise or an opt-out, oldest first.

mod answer;
mod opt_outs;

use acquaint_api::experience::{QueueEntryBody, QueueName, QueueSizeBody, QueuesQuery, TaskKind};
use acquaint_api::{ReadOptions, Service, ServiceError};
use jiff::Timestamp;
use maud::{Markup, html};

use crate::Viewer;
use crate::layout::{Area, Page};
use crate::request::Fields;
use crate::view::{
    Url, counted, duration, heading, members, minute, more, number, terms, text, zone_name,
};
pub(super) use answer::store;
pub(super) use opt_outs::size as opt_outs_size;

/// The words of a queue.
struct Wording {
    title: &'static str,
    task: &'static str,
    rule: &'static str,
    since: &'static str,
    done: &'static str,
}

fn wording(queue: QueueName) -> Wording {
    match queue {
        QueueName::Waiting => Wording {
            title: "Waiting for a reply",
            task: "request",
            rule: "Tickets, chats, mails and missed calls in which the customer has the last word.",
            since: "asked",
            done: "Nobody is waiting for a reply.",
        },
        QueueName::Overdue => Wording {
            title: "Overdue promises",
            task: "promise",
            rule: "Promises that are still open after their due time.",
            since: "overdue since",
            done: "No promise is overdue.",
        },
        QueueName::Detractors => Wording {
            title: "Unanswered detractors",
            task: "score",
            rule: "Their latest score for recommending you is low, and no employee has written to \
                them since.",
            since: "scored",
            done: "No detractor is without an answer.",
        },
    }
}

pub(super) async fn page(
    service: &dyn Service,
    viewer: &Viewer,
    fields: &Fields,
) -> Result<Page, ServiceError> {
    let at = ReadOptions { after: fields.optional("after")?, ..ReadOptions::default() };
    if fields.get("name") == Some(opt_outs::NAME) {
        return opt_outs::page(service, viewer, fields, &at).await;
    }
    let queue = chosen(fields)?;
    let query = QueuesQuery { name: Some(queue), limit: None, page: fields.text("page") };
    let body = service.queues(&query, &at).await?;
    let opt_outs = opt_outs::size(service, &at).await;
    let size = body.queues.iter().find(|size| size.name == queue);
    let content = html! {
        (top()) (tabs(&body.queues, opt_outs, Some(queue)))
        (answer::outcome(fields))
        (members::building(body.building))
        @if let Some(size) = size { (summary(size, body.building.is_none())) }
        (notices(body.truncated, query.page.is_some().then(|| url(queue))))
        ul #items .card.rows.story.queue {
            @for one in &body.entries {
                li {
                    (age(&one.since, wording(queue).since)) (task(one, queue))
                    @if viewer.may(&["ingest"]) { (answer::form(one, fields)) }
                }
            }
        }
        (more(url(queue), body.next))
    };
    Ok(Area::Queue.page("Queue", content))
}

fn top() -> Markup {
    heading("Queue", format!("The longest wait comes first. Times are in {}.", zone_name()))
}

/// The tabs of the visible queues. Without a chosen name, the page is that of the opt-outs.
fn tabs(sizes: &[QueueSizeBody], opt_outs: Option<u64>, chosen: Option<QueueName>) -> Markup {
    let tab = |url: Url, title: &str, customers: u64, name: Option<QueueName>| {
        html! {
            a href=(url) aria-current=[(name == chosen).then_some("page")] {
                (title) " " span.badge { (number(customers)) }
            }
        }
    };
    html! {
        nav.tabs aria-label="Section" {
            @for one in sizes {
                (tab(url(one.name), wording(one.name).title, one.customers, Some(one.name)))
            }
            @if let Some(size) = opt_outs { (tab(opt_outs::url(), opt_outs::TITLE, size, None)) }
        }
    }
}

fn notices(is_truncated: bool, first_page: Option<Url>) -> Markup {
    html! {
        @if is_truncated {
            p.notice.warn { "Some histories are so long that their oldest parts were not read." }
        }
        @if let Some(url) = first_page { p { a href=(url) { "Back to the oldest" } } }
    }
}

/// The links to the queues with their numbers of customers, for the first page. It has that of the
/// opt-outs only while some wait.
pub(super) fn overview(sizes: &[QueueSizeBody], opt_outs: Option<u64>) -> Markup {
    html! {
        @for one in sizes {
            a.tally href=(url(one.name)) {
                (wording(one.name).title) " " strong { (number(one.customers)) }
            }
        }
        @if let Some(size @ 1..) = opt_outs {
            a.tally href=(opt_outs::url()) { (opt_outs::TITLE) " " strong { (number(size)) } }
        }
    }
}

/// The customers who wait for a reply, as a tile among the figures of all customers.
pub(super) async fn tile(service: &dyn Service) -> Option<Markup> {
    let body = service.queues(&QueuesQuery::default(), &ReadOptions::default()).await.ok()?;
    let size = body.queues.iter().find(|size| size.name == QueueName::Waiting)?;
    let Wording { title, rule, .. } = wording(size.name);
    Some(html! {
        li title=(rule) {
            small { (title) }
            p.figure {
                a.number href=(url(size.name)) { strong { (number(size.customers)) } }
                a.number.n href=(url(size.name)) {
                    @if size.customers == 1 { "customer" } @else { "customers" }
                }
            }
            small { "Now, in the queue" }
        }
    })
}

fn chosen(fields: &Fields) -> Result<QueueName, ServiceError> {
    let Some(name) = fields.get("name") else { return Ok(QueueName::Waiting) };
    let known = QueueName::ALL.into_iter().find(|queue| queue.as_str() == name);
    known.ok_or_else(|| Fields::invalid("name"))
}

fn url(queue: QueueName) -> Url {
    Url::of("/queue").with("name", queue.as_str())
}

fn summary(size: &QueueSizeBody, is_complete: bool) -> Markup {
    let Wording { task, rule, done, .. } = wording(size.name);
    let measure = Url::of("/experience/measure").with("name", "waiting");
    let all_unanswered = measure.with("within", "all").with("order", "oldest");
    html! {
        p.count {
            @if size.customers == 0 && is_complete {
                (done)
            } @else {
                (counted(size.customers, "customer"))
                @if size.tasks != size.customers { " with " (counted(size.tasks, task)) }
            }
            small {
                (rule)
                @if size.lapsed > 0 {
                    " Not listed: " (counted(size.lapsed, "unanswered conversation"))
                    " without an open ticket, older than 30 days. "
                    a href=(all_unanswered) { "See the oldest" }
                }
            }
        }
    }
}

fn age(time: &str, verb: &str) -> Markup {
    let now = Timestamp::now();
    let since = time.parse().unwrap_or(now);
    // The clock of a sender can be ahead.
    let seconds = u64::try_from(now.as_second() - since.as_second()).unwrap_or(0);
    html! {
        p.age {
            strong { (duration(seconds)) }
            small { (verb) " " (minute(time)) }
        }
    }
}

fn task(entry: &QueueEntryBody, queue: QueueName) -> Markup {
    let (kind, part) = match entry.kind {
        TaskKind::Ticket => ("Ticket", "/matters"),
        TaskKind::Conversation => ("Conversation", "/conversations"),
        TaskKind::Promise => ("Promise", "/matters"),
        TaskKind::Survey => ("Survey", "/timeline"),
    };
    let further = format!("more {}", wording(queue).task);
    html! {
        .what {
            p {
                (members::link(&entry.customer))
                @if let Some(score) = &entry.score { " " span.badge.bad { "score " (score) } }
                @if entry.claimed {
                    " " span.badge title="No trusted source has reported it" { "unverified" }
                }
            }
            @if let Some(subject) = &entry.subject { p { strong { (text(subject)) } } }
            @if let Some(words) = &entry.text { p { (text(words)) } }
            @if entry.subject.is_none() && entry.text.is_none() { p.quiet { "No comment" } }
            small.facts {
                span { a href=(Url::customer(&entry.customer.id, part)) { (kind) } }
                @if entry.channel != "server" { span { (text(&terms::channel(&entry.channel))) } }
                @if let Some(email) = &entry.customer.email {
                    span translate="no" { (text(email)) }
                }
                @if let Some(agent) = &entry.agent { span { "with " (text(agent)) } }
                @if entry.tasks > 1 { span { (counted(entry.tasks - 1, &further)) } }
            }
        }
    }
}
