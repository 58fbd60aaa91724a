//! The story of a customer: its beginning on the profile, and a page for each part.

use acquaint_api::story::{MatterBody, MatterState, StoryBody, StoryEventKind, StoryQuery};
use acquaint_api::{ReadOptions, Service, ServiceError};
use acquaint_context::StoryPage;
use maud::{Markup, html};

use super::customer;
use super::statement::Forms;
use crate::Viewer;
use crate::layout::Page;
use crate::request::{Fields, Part};
use crate::view::{Url, incomplete, more, number, story, zone_name};

/// The entries of each list on the profile, at most.
const LISTED_MAX: usize = 4;

/// The cards that open a profile: open matters, the last conversation, purchases and remarks.
pub(super) fn opening(recent: &StoryBody, forms: &Forms<'_>) -> Markup {
    // A customer can write to a ticket after its end.
    let is_open = |one: &&MatterBody| one.state == MatterState::Open || one.waiting_since.is_some();
    let open = recent.matters.iter().filter(is_open);
    let mut open = Vec::from_iter(open);
    open.sort_by_key(|one| (!one.overdue, one.waiting_since.is_none()));
    let waiting = recent.conversations.iter().skip(1).filter(|one| one.waiting_since.is_some());
    let remarks = recent.events.iter().filter(|one| one.kind != StoryEventKind::Routine);
    let list = |title: &str, path, all: &str, entries: Markup| {
        html! {
            @if !entries.0.is_empty() {
                section.card {
                    .outcome { h2 { (title) } a href=(Url::customer(forms.id, path)) { (all) } }
                    ul.rows.story { (entries) }
                }
            }
        }
    };
    html! {
        (list("Open matters", "/matters", "All matters", html! {
            @for one in &open { (story::matter(one, forms.close(one))) }
            @if open.len() == recent.matters.len() && recent.more.contains_key("matters") {
                li.quiet { "Further matters may be open." }
            }
        }))
        (list("Last conversation", "/conversations", "All conversations", html! {
            @if let Some(last) = recent.conversations.first() { (story::conversation(last)) }
        }))
        (list("Subscriptions", "/timeline", "All interactions", html! {
            @for one in &recent.subscriptions { (story::subscription(one)) }
        }))
        (list("Recent orders", "/orders", "All orders", html! {
            @for one in recent.orders.iter().take(LISTED_MAX) { (story::order(one)) }
        }))
        (list("Earlier, without a reply", "/conversations", "All conversations", html! {
            @for one in waiting.take(LISTED_MAX) { (story::conversation(one)) }
        }))
        (list("Notes and events", "/timeline", "All interactions", html! {
            @for one in remarks.take(LISTED_MAX) { (story::remark(one)) }
        }))
    }
}

pub(super) async fn page(
    service: &dyn Service,
    viewer: &Viewer,
    key: &str,
    part: Part,
    fields: &Fields,
) -> Result<Page, ServiceError> {
    let profile = customer::read(service, key, ReadOptions::default()).await?;
    let query = StoryQuery { page: fields.optional("page")?, ..StoryQuery::default() };
    let forms = Forms { viewer, id: &profile.id };
    let url = |path| Url::customer(&profile.id, path);
    let (title, content) = match part {
        Part::Orders => {
            let page = service.orders(key, &query).await?.into();
            ("Orders", entries(page, url("/orders"), story::order))
        }
        Part::Matters => {
            let page = service.matters(key, &query).await?.into();
            ("Matters", entries(page, url("/matters"), |one| story::matter(one, forms.close(one))))
        }
        Part::Conversations => {
            let page = service.conversations(key, &query).await?.into();
            ("Conversations", entries(page, url("/conversations"), story::conversation))
        }
    };
    Ok(customer::framed(&profile, title, content))
}

fn entries<T>(page: StoryPage<T>, url: Url, entry: impl Fn(&T) -> Markup) -> Markup {
    html! {
        (incomplete(&page.withheld, page.pending))
        @if page.truncated {
            p.notice.warn { "A limit is reached. Older " (page.part) " are only in the timeline." }
        }
        p.quiet {
            (number(page.total as u64)) " in all"
            @if page.part == "orders" { ", with any cancelled or unpaid ones" }
            ". Times are in " (zone_name()) "."
        }
        ul #items .card.rows.story { @for one in &page.entries { (entry(one)) } }
        (more(url, page.next))
    }
}
