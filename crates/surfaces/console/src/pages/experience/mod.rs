//! The experience of all customers or of a segment: trends, the journey, and what goes wrong.
//!
//! Every number is a link to the page of its measure, which lists its customers.

pub(crate) mod customers;
mod figure;
mod journey;
pub(crate) mod measure;
mod period;
mod topics;
mod trend;
mod words;

use acquaint_api::experience::{
    CommentsBody, JourneyBody, MeasureBody, Overview, SegmentBody, SegmentState,
};
use acquaint_api::{ErrorCode, ReadOptions, Service, ServiceError};
use futures::FutureExt;
use futures::future::join;
use maud::{Markup, html};

use crate::layout::{Area, Page};
use crate::request::Fields;
use crate::view::{
    Url, card, counted, day, empty, heading, members, name_text, number, options, problem, table,
    terms, text,
};

const TRENDS: [&str; 4] = ["nps", "revenue", "csat", "ces"];
const HEADLINES: [&str; 12] = [
    "revenue.net",
    "orders",
    "aov",
    "repeat_purchase_rate",
    "retention",
    "churn",
    "cart_abandoned",
    "loop_closed",
    "waiting",
    "first_response",
    "resolution",
    "fcr",
];
/// The measures whose absence in a period leads to a look at other periods.
const BASICS: [&str; 3] = ["orders", "nps", "touches"];
/// The measure and the heading of each column of touchpoints.
const COLUMNS: [(&str, &str); 7] = [
    ("friction", "Problems per 1,000"),
    ("touches", "Interactions"),
    ("drop_offs", "Drop-offs"),
    ("nps", "NPS"),
    ("csat", "Satisfied"),
    ("ces", "Effort score"),
    ("peak_end", "Impression"),
];
const COMMENTS_MAX: usize = 6;
const TOUCHPOINTS_MAX: usize = 12;

pub(super) async fn page(service: &impl Service, fields: &Fields) -> Result<Page, ServiceError> {
    let (query, at) = (measure::query(fields), ReadOptions::default());
    // Each read waits a moment for a node that is behind, so they wait together.
    let (segments, overview) =
        join(service.segments(&at).boxed(), service.overview(&query, &TRENDS, &at).boxed()).await;
    let (segments, overview) = (segments?.segments, overview?);
    let undated = Url::of("/experience").keeping(fields, &["segment"]);
    let elsewhere = elsewhere(service, &overview, fields, &undated).boxed().await;
    let topics = topics::of_detractors(&overview, fields);
    let Overview { measures: all, trends, journey, comments: said, .. } = overview;
    let forecast = service.experience().boxed().await.ok().and_then(|body| body.forecast);
    let trends = TRENDS.iter().zip(&trends).filter_map(|(name, trend)| {
        let total = with_data(&all, name)?;
        Some(match trend {
            Ok(trend) => course(trend, fields),
            // A purpose can show a sum without its days.
            Err(error) if error.code() == ErrorCode::Forbidden => course(total, fields),
            Err(error) => problem(error),
        })
    });
    let content = html! {
        .outcome {
            (heading("Experience", all.first().map(period::days).unwrap_or_default()))
            (controls(&segments, fields))
        }
        (period::links(all.first(), fields, &undated))
        @if let Some(one) = all.first() {
            (members::building(one.building)) (members::warnings(&one.warnings))
        }
        (elsewhere.unwrap_or_default())
        .trends { @for trend in trends { (trend) } }
        (headlines(&all, fields))
        (journey.as_ref().map_or_else(problem, |journey| journey::map(journey, fields)))
        (topics.unwrap_or_default())
        .columns {
            @if let Some(journey) = journey.iter().find(|one| !one.touchpoints.is_empty()) {
                .wider { (touchpoints(journey, fields)) }
            }
            (said.as_ref().map_or_else(problem, comments))
        }
        @if let Some(doubtful) = forecast.filter(|fit| !fit.warnings.is_empty()) {
            (card("Forecast of orders", members::warnings(&doubtful.warnings)))
        }
        (all_measures(&all, fields))
    };
    Ok(Area::Experience.page("Experience", content))
}

fn controls(segments: &[SegmentBody], fields: &Fields) -> Markup {
    let enabled = segments.iter().filter(|one| one.state != SegmentState::Disabled);
    let labelled = Vec::from_iter(enabled.map(|one| (&*one.name, name_text(&one.name))));
    let choices = labelled.iter().map(|(name, label)| (*name, label.as_str()));
    let choices = [("", "All customers")].into_iter().chain(choices);
    html! {
        form.controls action=(Url::of("/experience")) {
            (period::inputs(fields))
            label { "Segment" select name="segment" { (options(choices, fields.get("segment"))) } }
            button { "Show" }
        }
    }
}

async fn elsewhere(
    service: &impl Service,
    overview: &Overview,
    fields: &Fields,
    undated: &Url,
) -> Option<Markup> {
    for name in BASICS.into_iter().filter(|name| !overview.unused.contains(*name)) {
        let Some(one) = overview.measures.iter().find(|one| one.name == name) else { continue };
        let notice = period::elsewhere(service, one, fields, undated).await;
        if notice.is_some() {
            return notice;
        }
    }
    None
}

/// The measure with a name, if it has data in the period or in the one before.
fn with_data<'a>(all: &'a [MeasureBody], name: &str) -> Option<&'a MeasureBody> {
    let one = all.iter().find(|one| one.name == name)?;
    let had_data = one.previous.as_ref().is_some_and(|before| before.n > 0);
    (one.customers > 0 || had_data).then_some(one)
}

fn course(one: &MeasureBody, fields: &Fields) -> Markup {
    let url = measure::url(one, fields);
    let content = html! {
        .outcome { (figure::value(one, &url)) (figure::classes(one, &url)) }
        .compared { (figure::change(one)) (figure::certainty(one)) }
        (trend::plot(one, measure::grouping(fields), &url).unwrap_or_default())
    };
    card(words::of(one).title, content)
}

fn headlines(all: &[MeasureBody], fields: &Fields) -> Markup {
    let names = TRENDS.iter().chain(&HEADLINES).filter(|name| with_data(all, name).is_none());
    let absent = Vec::from_iter(names.filter_map(|name| all.iter().find(|one| one.name == *name)));
    html! {
        ul.figures.headlines {
            @for one in HEADLINES.iter().filter_map(|name| with_data(all, name)) {
                li title=(words::meaning(one)) {
                    small {
                        (words::of(one).title)
                        // Retention and churn have a start also in the whole history.
                        @if let Some(from) = one.from.as_ref().filter(|_| one.from != all[0].from) {
                            " since " (day(from))
                        }
                    }
                    (figure::value(one, &measure::url(one, fields))) (figure::change(one))
                }
            }
        }
        @if !absent.is_empty() {
            small.facts {
                span { "Nothing in this period" }
                @for one in absent {
                    span { a href=(measure::url(one, fields)) { (words::of(one).title) } }
                }
            }
        }
    }
}

fn touchpoints(journey: &JourneyBody, fields: &Fields) -> Markup {
    let url = |name| Url::measure(name, fields).with("by", "touchpoint");
    // The rate of friction rests on everybody. Its link leads to those who had some.
    let behind = |name| url(if name == "friction" { "friction.events" } else { name });
    let rows = html! {
        @for one in journey.touchpoints.iter().take(TOUCHPOINTS_MAX) {
            tr {
                th scope="row" {
                    (text(&terms::channel(&one.name))) @if one.moment_of_truth { "\u{a0}★" }
                }
                @for (name, _) in COLUMNS {
                    td {
                        @if let Some(group) = one.measures.get(name) {
                            a.number href=(behind(name).with("group", one.name.as_str())) {
                                @match (name, &group.value) {
                                    ("touches" | "drop_offs", _) => (number(group.n)),
                                    ("friction", Some(value)) => (value),
                                    ("peak_end", Some(value)) => {
                                        (words::short(value.as_f64().unwrap_or_default()))
                                        small.n { (counted(group.n, "case")) }
                                    }
                                    (_, Some(value)) => {
                                        (value) @if name == "csat" { " %" }
                                        small.n { (counted(group.n, "answer")) }
                                    }
                                    (_, None) => "no interactions",
                                }
                            }
                            (figure::inferred(group.inferred))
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
            span { "★ marks a touchpoint that your company counts as decisive" }
            span { "The impression of a case is from -1 to +1" }
            span { a href=(url("friction")) { "All touchpoints" } }
            span {
                a href=(Url::measure("friction.events", fields).with("by", "cause")) {
                    "Causes of problems"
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
                            @match one.survey.as_str() {
                                "nps" => "NPS",
                                "csat" => "Satisfaction",
                                "ces" => "Effort score",
                                _ => "Review",
                            }
                            @if let Some(score) = &one.score { " " (score) }
                        }
                        span.quiet {
                            " " (text(&terms::channel(&one.touchpoint))) ", " (day(&one.time))
                        }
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
                th scope="row" { (words::of(one).title) }
                td { (words::meaning(one)) }
                td { (figure::value(one, &measure::url(one, fields))) (figure::change(one)) }
            }
        }
    };
    html! {
        details.card {
            summary { "All measures" } (table("Measures", &["Name", "Meaning", "Value"], rows))
        }
    }
}
