//! The imports that have stored messages, from whichever terminal or browser.

use std::time::{Duration, Instant};

use acquaint_api::imports::{ImportRunBody, ImportRunsBody, ImportsQuery};
use acquaint_api::{Service, ServiceError};
use maud::{Markup, html};

use super::{frame, undo};
use crate::Viewer;
use crate::request::Fields;
use crate::response::Response;
use crate::view::{Url, counted, minute, more, number, spaced, text, zone_name};

/// The time after which the page reads no further part of the workspace.
const TIME_MAX: Duration = Duration::from_secs(10);

/// The link to the list.
pub(super) fn offer(viewer: &Viewer) -> Markup {
    html! {
        @if viewer.may(&["erase"]) {
            .actions { a.button href=(Url::of("/import/runs")) { "Earlier imports" } }
        }
    }
}

pub(super) async fn list(
    service: &dyn Service,
    viewer: &Viewer,
    fields: &Fields,
) -> Result<Response, ServiceError> {
    let (begun, mut found) = (Instant::now(), ImportRunsBody::default());
    found.next = fields.text("page");
    let is_later_part = found.next.is_some();
    loop {
        let query = ImportsQuery::at(found.next.take());
        found.add(service.import_runs(&query).await?);
        if found.next.is_none() || begun.elapsed() > TIME_MAX {
            break;
        }
    }
    let content = html! {
        @if is_later_part || found.next.is_some() {
            p.notice {
                "The workspace is read in parts, and each line counts one part. An undo deletes the "
                "whole import."
            }
        }
        ul #items .card.rows {
            @for run in &found.runs { (row(viewer, run)) }
            @if found.runs.is_empty() && found.next.is_none() {
                li.quiet { @if is_later_part { "No more." } @else { "No import has stored anything." } }
            }
        }
        (more(Url::of("/import/runs"), found.next.as_ref()))
    };
    let about = "From the console and the command line, latest first. An undone import is gone.";
    Ok(frame::page(viewer, "Earlier imports", about, content))
}

fn row(viewer: &Viewer, run: &ImportRunBody) -> Markup {
    html! {
        li {
            div { (minute(&run.began)) " " (zone_name()) small { "by " (text(&run.source)) } }
            .wide {
                (counted(run.messages, "record"))
                @if let Some(name) = &run.snapshot { " of the snapshot " code { (text(name)) } }
                small.facts {
                    @for (event, count) in &run.events {
                        @let name = if event == "identify" { "contacts" } else { event };
                        span { (spaced(name)) ": " (number(*count)) }
                    }
                }
            }
            @if let Ok(id) = run.run.parse() { span { (undo::offer(viewer, id)) } }
        }
    }
}
