//! The first page: the search for customers, and the start of every other job.

mod search;

use acquaint_api::experience::{QueuesBody, QueuesQuery};
use acquaint_api::{ReadOptions, Service, ServiceError};
use maud::{Markup, html};

use super::{connect, queue};
use crate::Viewer;
use crate::layout::{Area, Page};
use crate::request::Fields;
use crate::view::{Url, heading};

pub(super) async fn page(
    service: &dyn Service,
    viewer: &Viewer,
    fields: &Fields,
) -> Result<Page, ServiceError> {
    if !viewer.may(&["profiles:read"]) {
        let about = "This token reads no customers. The navigation has the pages that it can use.";
        let content = html! { (heading("Welcome", about)) (jobs(viewer, None, None)) };
        return Ok(Area::Customers.page("Welcome", content));
    }
    let found = search::run(service, fields).await?;
    if fields.get("q").is_some() || fields.get("page").is_some() {
        return Ok(search::page(fields, found.list));
    }
    // A purpose can hide all customers of a workspace that has some.
    if found.total == Some(0) && viewer.purpose.is_none() {
        let content = html! {
            p.count { "No customers yet" small { "There are three ways to send data." } }
            (connect::ways(viewer))
        };
        return Ok(search::page(fields, content));
    }
    // The page is of use without the sizes, too.
    let queues = service.queues(&QueuesQuery::default(), &ReadOptions::default()).await.ok();
    let opt_outs = queue::opt_outs_size(service, &ReadOptions::default()).await;
    Ok(search::page(fields, html! { (jobs(viewer, queues.as_ref(), opt_outs)) (found.list) }))
}

/// The jobs that the viewer may do.
fn jobs(viewer: &Viewer, queues: Option<&QueuesBody>, opt_outs: Option<u64>) -> Markup {
    let job = |path, title, about| {
        html! { li.card { a.name href=(Url::of(path)) { (title) } small { (about) } } }
    };
    html! {
        ul.jobs aria-label="Jobs" {
            @if let Some(body) = queues.filter(|body| !body.queues.is_empty()) {
                li.card.wide {
                    a.name href=(Url::of("/queue")) { "Work the queue" }
                    @match body.building {
                        None => div { (queue::overview(&body.queues, opt_outs)) },
                        Some(_) => small { "The customers who wait are being counted." },
                    }
                }
            }
            @if viewer.may(&["profiles:read"]) {
                (job("/experience", "Understand a number", "Satisfaction, service and revenue."))
                (job("/segment", "Build a segment", "Group customers by what they did."))
            }
            @if viewer.may(&["ingest"]) {
                (job("/import", "Import a list", "Contacts or orders from a spreadsheet."))
            }
            @if viewer.may(&["admin"]) || viewer.may(&["keys:admin"]) {
                (job("/connect", "Connect a system", "Keys bring data in, webhooks send it on."))
            }
        }
    }
}
