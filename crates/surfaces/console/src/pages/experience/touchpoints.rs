//! The touchpoints with the most problems and detractors for their interactions.

use acquaint_api::experience::{JourneyBody, TouchpointBody};
use maud::{Markup, html};

use super::figure;
use crate::request::Fields;
use crate::view::{Url, card, counted, number, table, terms, text};

const HEADINGS: [&str; 6] =
    ["Touchpoint", "Interactions", "Problems per 1,000", "Detractors", "NPS", "Satisfied"];
const ROWS_MAX: usize = 12;
/// The fewest interactions of a touchpoint that has a rate, and a place among the worst.
const TOUCHES_MIN: u64 = 30;

pub(super) fn worst(journey: &JourneyBody, fields: &Fields) -> Markup {
    let mut all = Vec::from_iter(&journey.touchpoints);
    all.sort_by_key(|one| is_rare(one));
    let rows = html! { @for one in all.into_iter().take(ROWS_MAX) { (row(one, fields)) } };
    let content = html! {
        (table("Touchpoints", &HEADINGS, rows))
        small.facts {
            span { "Problems and detractors together decide the order" }
            span { "★ marks a touchpoint that your company counts as decisive" }
            span { a href=(url("friction", fields)) { "All touchpoints" } }
            span {
                a href=(Url::measure("friction.events", fields).with("by", "cause")) {
                    "Causes of problems"
                }
            }
        }
    };
    card("Worst touchpoints", content)
}

fn is_rare(one: &TouchpointBody) -> bool {
    one.measures.get("touches").is_none_or(|touches| touches.n < TOUCHES_MIN)
}

fn url(measure: &str, fields: &Fields) -> Url {
    Url::measure(measure, fields).with("by", "touchpoint")
}

fn row(one: &TouchpointBody, fields: &Fields) -> Markup {
    let url = |measure| url(measure, fields).with("group", one.name.as_str());
    let (touches, friction) = (one.measures.get("touches"), one.measures.get("friction"));
    let detractors = one.measures.get("nps").and_then(|nps| nps.classes.get("detractor"));
    html! {
        tr {
            th scope="row" {
                (text(&terms::channel(&one.name))) @if one.moment_of_truth { "\u{a0}★" }
            }
            td { @if let Some(all) = touches { a.number href=(url("touches")) { (number(all.n)) } } }
            td {
                @if let Some(group) = friction {
                    // The rate rests on everybody. Its link leads to those who had a problem.
                    a.number href=(url("friction.events")) {
                        @match group.value.as_ref().filter(|_| !is_rare(one)) {
                            Some(rate) => (rate),
                            None => small { "too few interactions" },
                        }
                    }
                    (figure::inferred(group.inferred))
                }
            }
            td {
                @if let Some(count) = detractors {
                    a.number href=(url("nps").with("class", "detractor")) { (number(*count)) }
                }
            }
            @for (name, unit) in [("nps", ""), ("csat", " %")] {
                td {
                    @if let Some(group) = one.measures.get(name) {
                        a.number href=(url(name)) {
                            @if let Some(value) = &group.value { (value) (unit) }
                            small.n { (counted(group.n, "answer")) }
                        }
                    }
                }
            }
        }
    }
}
