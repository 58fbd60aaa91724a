//! The experience of all customers or of a segment: trends, the journey, and what goes wrong.
//!
//! Every number is a link to the page of its measure, which lists its customers.

mod topics;

use std::cmp::Reverse;

use acquaint_api::experience::{
    CommentsBody, JourneyBody, MeasureBody, MeasureQuery, SegmentState,
};
use acquaint_api::{ReadOptions, Service, ServiceError};
use futures::FutureExt;
use futures::future::{join, join_all, join5};
use maud::{Markup, html};

use super::measure::{self, TITLES};
use super::period;
use crate::layout::{Area, Page};
use crate::request::Fields;
use crate::view::{
    Url, card, day, empty, heading, members, number, options, problem, spaced, table, text, trend,
};

const TRENDS: [&str; 3] = ["nps", "csat", "ces"];
/// The measures whose absence in a period leads to a look at older data.
const BASICS: [&str; 3] = ["orders", "touches", "nps"];
/// The measure and the heading of each column of touchpoints.
const COLUMNS: [(&str, &str); 7] = [
    ("friction", "Friction ‰"),
    ("touches", "Touches"),
    ("drop_offs", "Drop-offs"),
    ("nps", "NPS"),
    ("csat", "CSAT %"),
    ("ces", "CES"),
    ("peak_end", "Peak–end"),
];
const COMMENTS_MAX: usize = 6;
const TOUCHPOINTS_MAX: usize = 12;

pub(super) async fn page(service: &impl Service, fields: &Fields) -> Result<Page, ServiceError> {
    let (population, at) = (period::population(fields), ReadOptions::default());
    let by = period::grouping(fields);
    let query = MeasureQuery { by: Some(by.into()), ..measure::query(fields) };
    // Each read waits a moment for a node that is behind, so they wait together.
    let (segments, all, trends, journey, (said, topics)) = join5(
        service.segments(&at).boxed(),
        service.measures(&population, &at).boxed(),
        join_all(TRENDS.map(|name| service.measure(name, &query, &at).boxed())),
        service.journey(&population, &at).boxed(),
        join(
            service.comments(&population, &at).boxed(),
            topics::of_detractors(service, fields).boxed(),
        ),
    )
    .boxed()
    .await;
    let (segments, all) = (segments?.segments, all?.measures);
    let older = older_data(service, &all, fields).boxed().await;
    let forecast = service.experience().boxed().await.ok().and_then(|body| body.forecast);
    let segments = segments.iter().filter(|one| one.state != SegmentState::Disabled);
    let segments = [("", "All customers")]
        .into_iter()
        .chain(segments.map(|one| (one.name.as_str(), one.name.as_str())));
    let content = html! {
        .outcome {
            (heading("Experience", "Every number leads to its customers."))
            form.controls action=(Url::of("/experience")) data-updates="results" {
                (period::inputs(fields))
                label {
                    "Segment" select name="segment" { (options(segments, fields.get("segment"))) }
                }
                button { "Show" }
            }
        }
        #results .stack {
            @if let Some(one) = all.first() {
                p.quiet { (period::days(one)) }
                (members::building(one.building)) (members::warnings(&one.warnings))
            }
            (older.unwrap_or_default())
            .trends {
                @for one in &trends {
                    (one.as_ref().map_or_else(problem, |one| course(one, by, fields)))
                }
            }
            (headlines(&all, fields))
            (topics.unwrap_or_default())
            (journey.as_ref().map_or_else(problem, |journey| map(journey, fields)))
            .columns {
                @if let Ok(journey) = &journey { .wider { (touchpoints(journey, fields)) } }
                (said.as_ref().map_or_else(problem, comments))
            }
            @if let Some(doubtful) = forecast.filter(|fit| !fit.warnings.is_empty()) {
                (card("Forecast of orders", members::warnings(&doubtful.warnings)))
            }
            (all_measures(&all, fields))
        }
    };
    Ok(Area::Experience.page("Experience", content))
}

async fn older_data(
    service: &impl Service,
    all: &[MeasureBody],
    fields: &Fields,
) -> Option<Markup> {
    for name in BASICS {
        let Some(one) = all.iter().find(|one| one.name == name) else { continue };
        let notice = period::older_data(service, one, fields, Url::of("/experience")).await;
        if notice.is_some() {
            return notice;
        }
    }
    None
}

fn course(one: &MeasureBody, by: &str, fields: &Fields) -> Markup {
    let url = measure::url(one, fields);
    let content = html! {
        (measure::figure(one, &url)) div { (measure::comparison(one)) }
        (trend::plot(one, by, &url).unwrap_or_else(|| empty("No survey was answered.")))
        (measure::classes(one, &url))
    };
    card(measure::title(one), content)
}

fn headlines(all: &[MeasureBody], fields: &Fields) -> Markup {
    let names = TITLES.iter().map(|(name, _)| *name).filter(|name| !TRENDS.contains(name));
    html! {
        ul.figures.headlines {
            @for one in names.filter_map(|name| all.iter().find(|one| one.name == name)) {
                li title=(one.says) {
                    small {
                        (measure::title(one))
                        // Retention and churn have a start also in the whole history.
                        @if let Some(from) = one.from.as_ref().filter(|_| one.from != all[0].from) {
                            " since " (day(from))
                        }
                    }
                    (measure::figure(one, &measure::url(one, fields))) (measure::comparison(one))
                }
            }
        }
    }
}

/// The stages with their customers, and below each the steps out of it.
fn map(journey: &JourneyBody, fields: &Fields) -> Markup {
    let most = journey.stages.iter().map(|stage| stage.customers).max().unwrap_or(0).max(1);
    let url = |name, key: &str| Url::measure(name, fields).with("by", "stage").with("group", key);
    let mut steps = Vec::from_iter(&journey.transitions);
    steps.sort_by_key(|step| Reverse(step.count));
    let content = html! {
        ol.stages {
            @for stage in &journey.stages {
                li {
                    a.stage href=(url("stages", &stage.name)) {
                        (spaced(&stage.name)) " " strong { (number(stage.customers)) }
                        svg aria-hidden="true" {
                            rect width={ (100 * stage.customers / most) "%" } height="4" rx="2" {}
                        }
                    }
                    @for step in steps.iter().filter(|step| step.from == stage.name) {
                        a.step href=(url("transitions", &format!("{}>{}", step.from, step.to))) {
                            span.quiet { "→ " (spaced(&step.to)) } " " (number(step.count))
                        }
                    }
                }
            }
        }
        small { "The customers in each stage on the last day, and the period's steps out of it." }
    };
    card("Journey map", content)
}

fn touchpoints(journey: &JourneyBody, fields: &Fields) -> Markup {
    let url = |name| Url::measure(name, fields).with("by", "touchpoint");
    // The rate of friction rests on everybody. Its link leads to those who had some.
    let behind = |name| url(if name == "friction" { "friction.events" } else { name });
    let rows = html! {
        @for one in journey.touchpoints.iter().take(TOUCHPOINTS_MAX) {
            tr {
                th scope="row" { (text(&one.name)) @if one.moment_of_truth { " ★" } }
                @for (name, _) in COLUMNS {
                    td {
                        @if let Some(group) = one.measures.get(name) {
                            a.number href=(behind(name).with("group", one.name.as_str())) {
                                @match (name, &group.value) {
                                    ("touches" | "drop_offs", _) => (number(group.n)),
                                    ("friction", Some(value)) => (value),
                                    (_, Some(value)) => { (value) " " (measure::n(group.n)) }
                                    (_, None) => "no touches",
                                }
                            }
                            (measure::inferred(group.inferred))
                        }
                    }
                }
            }
        }
    };
    let headings = Vec::from_iter(["Touchpoint"].into_iter().chain(COLUMNS.map(|one| one.1)));
    let content = html! {
        (table("Touchpoints", &headings, rows))
        small.facts {
            span { "★ is a moment of truth" }
            span { a href=(url("friction")) { "All touchpoints" } }
            span {
                a href=(Url::measure("friction.events", fields).with("by", "cause")) {
                    "Causes of friction"
                }
            }
        }
    };
    card("Worst touchpoints", content)
}

fn comments(said: &CommentsBody) -> Markup {
    let content = html! {
        @if said.comments.is_empty() { (empty("There are none in this period.")) }
        ul.rows.story {
            @for one in said.comments.iter().take(COMMENTS_MAX) {
                li { .what {
                    p {
                        (members::link(&one.customer)) " "
                        span.badge.bad {
                            (one.survey.to_uppercase())
                            @if let Some(score) = &one.score { " " (score) }
                        }
                        span.quiet { " " (text(&one.touchpoint)) ", " (day(&one.time)) }
                    }
                    q { (text(&one.text)) }
                } }
            }
        }
    };
    card("Recent comments of detractors", content)
}

fn all_measures(all: &[MeasureBody], fields: &Fields) -> Markup {
    let rows = html! {
        @for one in all {
            tr {
                th scope="row" { code { (one.name) } }
                td { (one.says) } td { (measure::figure(one, &measure::url(one, fields))) }
            }
        }
    };
    html! {
        details.card {
            summary { "All measures" } (table("Measures", &["Name", "Meaning", "Value"], rows))
        }
    }
}
