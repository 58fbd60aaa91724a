//! The reason why a customer is in a segment, or is not.

use acquaint_api::experience::{ConditionBody, EvaluationBound, MembershipBody, SegmentState};
use acquaint_api::{ReadOptions, Service};
use maud::{Markup, html};

use super::draft::words::finding;
use super::{Outcome, read_back};
use crate::layout::Page;
use crate::pages::customer;
use crate::request::Fields;
use crate::view::{Url, empty, minute, name_text, options, spaced, text, zone_name};

pub(crate) async fn membership(service: &dyn Service, key: &str, fields: &Fields) -> Outcome<Page> {
    let at = ReadOptions::default();
    let profile = customer::read(service, key, at.clone()).await?;
    let mut segments = service.segments(&at).await?.segments;
    segments.retain(|one| one.state != SegmentState::Disabled);
    let Some(name) = fields.get("segment").or(segments.first().map(|one| one.name.as_str())) else {
        return Ok(customer::framed(&profile, "Segments", empty("No segment is enabled.")));
    };
    let explained = service.explain_membership(key, name, &at).await?;
    let labels = Vec::from_iter(segments.iter().map(|one| name_text(&one.name)));
    let names = segments.iter().zip(&labels).map(|(one, label)| (&*one.name, label.as_str()));
    let content = html! {
        form.controls action=(Url::customer(&profile.id, "/segments")) data-updates="results" {
            label { "Segment" select name="segment" { (options(names, Some(name))) } }
            button { "Explain" }
        }
        #results .card {
            p.count {
                @if explained.member { "A member of " } @else { "Not a member of " }
                a href=(Url::segment(name, "")) { (spaced(name)) }
            }
            @for one in segments.iter().filter(|one| one.name == name) {
                @if explained.conditions.iter().all(|part| part.condition != one.when) {
                    p.quiet { (read_back(&one.when)) }
                }
            }
            (conditions(&explained, !profile.withheld.is_empty()))
        }
    };
    Ok(customer::framed(&profile, "Segments", content))
}

fn conditions(explained: &MembershipBody, is_restricted: bool) -> Markup {
    html! {
        ul.rows { @for one in &explained.conditions { (condition(one, is_restricted)) } }
        @if let Some(time) = &explained.next_change {
            small { "Unless something new happens, this stays so until at least "
                (minute(time)) " " (zone_name()) "." }
        }
        (bounds(&explained.bounds))
    }
}

fn condition(one: &ConditionBody, is_restricted: bool) -> Markup {
    html! {
        li {
            .what {
                (read_back(&one.condition))
                small {
                    @if let Some(value) = finding(&one.condition, &one.value) {
                        "This customer: " (text(&value))
                        @if one.value.is_null() && is_restricted { ", or hidden from you" } ". "
                    }
                    @if one.inferred { "A language model has inferred it. " }
                    @if let Some(time) = &one.since {
                        "Last recorded " (minute(time)) " " (zone_name()) "."
                    }
                }
            }
            .actions {
                @if one.decides { small { "Decisive" } }
                @if one.holds { span.badge.good { "applies" } }
                @else { span.badge.bad { "does not apply" } }
            }
        }
    }
}

/// The notes on the limits that the evaluation of a segment has reached.
pub(super) fn bounds(bounds: &[EvaluationBound]) -> Markup {
    let words = |bound: &EvaluationBound| match bound {
        EvaluationBound::CustomerInteractions => {
            "of a very long history, only the newer part counts"
        }
        EvaluationBound::CustomerWork => "a customer has too much data to check, and is left out",
        EvaluationBound::WorkspaceTurn => "the latest changes are not counted yet",
        other => other.says(),
    };
    html! { @for bound in bounds { small { "Note: " (words(bound)) "." } } }
}
