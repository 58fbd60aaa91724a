//! The reason why a customer is in a segment, or is not.

use acquaint_api::experience::{MembershipBody, SegmentState};
use acquaint_api::{ReadOptions, Service};
use acquaint_context::condition_text;
use maud::{Markup, html};

use super::Outcome;
use crate::layout::Page;
use crate::pages::customer;
use crate::request::Fields;
use crate::view::{Url, empty, minute, options, table, text};

pub(crate) async fn membership(
    service: &impl Service,
    key: &str,
    fields: &Fields,
) -> Outcome<Page> {
    let at = ReadOptions::default();
    let profile = customer::read(service, key, at.clone()).await?;
    let mut segments = service.segments(&at).await?.segments;
    segments.retain(|one| one.state != SegmentState::Disabled);
    let Some(name) = fields.get("segment").or(segments.first().map(|one| one.name.as_str())) else {
        return Ok(customer::framed(&profile, "Segments", empty("No segment is enabled.")));
    };
    let explained = service.explain_membership(key, name, &at).await?;
    let names = segments.iter().map(|one| (one.name.as_str(), one.name.as_str()));
    let content = html! {
        form.controls action=(Url::customer(&profile.id, "/segments")) data-updates="results" {
            label { "Segment" select name="segment" { (options(names, Some(name))) } }
            button { "Explain" }
        }
        #results .card {
            p.count {
                @if explained.member { "A member of " } @else { "No member of " }
                a href=(Url::segment(name, "")) { (text(name)) }
            }
            @for one in segments.iter().filter(|one| one.name == name) {
                p.quiet { (text(&condition_text(&one.when))) }
            }
            (conditions(&explained))
        }
    };
    Ok(customer::framed(&profile, "Segments", content))
}

fn conditions(explained: &MembershipBody) -> Markup {
    let rows = html! {
        @for one in &explained.conditions {
            tr {
                th scope="row" { (text(&condition_text(&one.condition))) }
                td {
                    @if one.holds { span.badge.good { "holds" } }
                    @else { span.badge.bad { "fails" } }
                    @if one.decides { " " strong { "decides" } }
                }
                td {
                    @if one.value.is_null() { "none" } @else { (text(&one.value.to_string())) }
                    @if one.inferred { " (inferred)" }
                }
                td { @if let Some(time) = &one.since { (minute(time)) } }
            }
        }
    };
    html! {
        (table("Conditions", &["Condition", "Result", "The customer's value", "Since"], rows))
        @if let Some(time) = &explained.next_change {
            small { "Without a message, this holds at least until " (minute(time)) " UTC." }
        }
        @for bound in &explained.bounds { small { "Note: " (bound.says()) "." } }
    }
}
