//! The experience of all customers or of a segment: trends, the journey, and what goes wrong.
//!
//! Every number is a link to the page of its measure, which lists its customers.

pub(crate) mod customers;
mod figure;
mod journey;
pub(crate) mod measure;
mod period;
mod topics;
mod touchpoints;
mod trend;
mod words;

use acquaint_api::experience::{CommentsBody, MeasureBody, Overview, SegmentBody, SegmentState};
use acquaint_api::{ErrorCode, ReadOptions, Service, ServiceError};
use futures::FutureExt;
use futures::future::join;
use maud::{Markup, html};

use super::queue;
use crate::layout::{Area, Page};
use crate::request::Fields;
use crate::view::{
    Url, card, day, empty, heading, members, name_text, options, problem, table, terms, text,
};

const TRENDS: [&str; 4] = ["nps", "revenue", "csat", "ces"];
const HEADLINES: [&str; 3] = ["first_response", "fcr", "churn.buyers"];
/// The measures whose absence in a period leads to a look at other periods.
const BASICS: [&str; 3] = ["orders", "nps", "touches"];
const COMMENTS_MAX: usize = 6;

pub(super) async fn page(service: &dyn Service, fields: &Fields) -> Result<Page, ServiceError> {
    let (query, at) = (measure::query(fields), ReadOptions::default());
    // Each read waits a moment for a node that is behind, so they wait together.
    let (segments, overview) =
        join(service.segments(&at).boxed(), service.overview(&query, &TRENDS, &at).boxed()).await;
    let (segments, overview) = (segments?.segments, overview?);
    let undated = Url::of("/experience").keeping(fields, &["segment"]);
    let elsewhere = elsewhere(service, &overview, fields, &undated).boxed().await;
    let topics = topics::of_detractors(&overview, fields);
    let Overview { measures: all, trends, journey, comments: said, main_journey, .. } = overview;
    // The queue has all customers, so its count would not be that of a segment.
    let waiting = match fields.get("segment") {
        None => queue::tile(service).boxed().await,
        Some(_) => None,
    };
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
        (headlines(&all, waiting, fields))
        .trends { @for trend in trends { (trend) } }
        (absent(&all, fields))
        @match (&journey, &main_journey) {
            (Ok(whole), Some(main)) => (journey::map(whole, main, fields)),
            (Ok(_), None) => {}
            (Err(error), _) => (problem(error)),
        }
        (topics.unwrap_or_default())
        .columns {
            @if let Some(journey) = journey.iter().find(|one| !one.touchpoints.is_empty()) {
                .wider { (touchpoints::worst(journey, fields)) }
            }
            (said.as_ref().map_or_else(problem, comments))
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
    service: &dyn Service,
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

fn headlines(all: &[MeasureBody], waiting: Option<Markup>, fields: &Fields) -> Markup {
    html! {
        ul.figures.headlines {
            (waiting.unwrap_or_default())
            @for one in HEADLINES.iter().filter_map(|name| with_data(all, name)) {
                li title=(words::meaning(one)) {
                    small { (words::of(one).title) }
                    (figure::value(one, &measure::url(one, fields))) (figure::change(one))
                }
            }
        }
    }
}

/// The links to the measures that have no tile or trend for lack of data.
fn absent(all: &[MeasureBody], fields: &Fields) -> Markup {
    let names = TRENDS.iter().chain(&HEADLINES).filter(|name| with_data(all, name).is_none());
    let absent = Vec::from_iter(names.filter_map(|name| all.iter().find(|one| one.name == *name)));
    html! {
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
                td {
                    (words::meaning(one))
                    // The returns of visitors have a start also in the whole history.
                    @if let Some(from) = one.from.as_ref().filter(|_| one.from != all[0].from) {
                        ", since " (day(from))
                    }
                }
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
