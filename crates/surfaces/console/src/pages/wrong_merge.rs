//! The report of a wrong merge, for the person who must decide whom to notify.
//!
//! ```text
//! customer: privacy ─┐
//! a split ───────────┴─► report ─► signed file
//! ```

use acquaint_api::review::wrong_merge::{WrongMergeBody, WrongMergeQuery};
use acquaint_api::{Service, ServiceError};
use maud::{Markup, html};

use super::erasure::NEEDS_EXPORT;
use crate::Viewer;
use crate::layout::{Area, Page};
use crate::request::Fields;
use crate::view::{Url, card, empty, heading, problem, sentence, time_text};

const TITLE: &str = "Report of a wrong merge";

/// The link to the report on a customer, and on another one if that is known.
pub(super) fn link(viewer: &Viewer, label: &str, a: &str, b: Option<&str>) -> Markup {
    let url = Url::of("/wrong-merge").with("a", a).with("b", b);
    html! { @if viewer.may_export_all() { a.button href=(url) { (label) } } }
}

pub(crate) async fn report(
    service: &dyn Service,
    fields: &Fields,
) -> Result<WrongMergeBody, ServiceError> {
    service.wrong_merge(&WrongMergeQuery { a: fields.required("a")?, b: fields.text("b") }).await
}

pub(super) async fn page(service: &dyn Service, viewer: &Viewer, fields: &Fields) -> Page {
    let about = "Who could see the data of two people while they were one customer.";
    let content = match viewer.may_export_all() {
        true => form_and_report(service, fields).await,
        false => empty(NEEDS_EXPORT),
    };
    Area::Review.page(TITLE, html! { (heading(TITLE, about)) (content) })
}

async fn form_and_report(service: &dyn Service, fields: &Fields) -> Markup {
    let found = match fields.get("a") {
        Some(_) => report(service, fields).await.as_ref().map_or_else(problem, sections),
        None => Markup::default(),
    };
    html! {
        form.controls action=(Url::of("/wrong-merge")) {
            label.wide {
                "Customer"
                input name="a" value=[fields.get("a")] placeholder="email:ada@example.com"
                    autocomplete="off" required;
            }
            label.wide {
                "Other customer, if you know them"
                input name="b" value=[fields.get("b")] autocomplete="off";
            }
            button { "Report" }
        }
        (found)
    }
}

fn sections(report: &WrongMergeBody) -> Markup {
    let id = |place: usize| report.customers.get(place).map(|one| one.profile_id.as_str());
    let file = Url::of("/wrong-merge/report.json").with("a", id(0)).with("b", id(1));
    let time = |time: &str| time_text(time).unwrap_or_default();
    html! {
        .actions {
            a.button download href=(file) { "Download the signed report" }
            @for (label, one) in ["First customer", "Second customer"].iter().zip(&report.customers) {
                a.button href=(Url::customer(&one.profile_id, "")) { (label) }
            }
        }
        @for (title, sentences) in report.outline(&time) {
            (card(title, html! { ul.rows { @for one in &sentences { li { p { (sentence(one)) } } } } }))
        }
    }
}
