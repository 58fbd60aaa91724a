//! One measure with its groups, above the customers behind the number that the viewer has chosen.

use acquaint_api::experience::{MeasureBody, MeasureQuery, PopulationQuery};
use acquaint_api::{ReadOptions, Service, ServiceError};
use futures::FutureExt;
use futures::future::join;
use maud::{Markup, html};

use super::{customers, figure, period, trend, words};
use crate::Viewer;
use crate::layout::{Area, Page};
use crate::request::Fields;
use crate::view::{Url, card, empty, heading, hidden, spaced, text};

const TIMES: [&str; 3] = ["month", "week", "day"];
const GROUPINGS: [&str; 6] = ["channel", "touchpoint", "topic", "stage", "nps_class", "agent"];

pub(super) fn query(fields: &Fields) -> MeasureQuery {
    let PopulationQuery { segment, from, to, within } = period::population(fields);
    let [currency, scale] = ["currency", "scale"].map(|name| fields.text(name));
    let by = Some(grouping(fields).to_owned());
    MeasureQuery { segment, from, to, within, by, currency, scale, ..MeasureQuery::default() }
}

pub(super) fn grouping(fields: &Fields) -> &str {
    fields.get("by").unwrap_or_else(|| period::grouping(fields))
}

pub(super) fn url(measure: &MeasureBody, fields: &Fields) -> Url {
    Url::measure(&measure.name, fields).keeping(fields, &["currency", "scale"])
}

/// The page. `refusal` is the reason why its list was not saved as a segment.
pub(crate) async fn page(
    service: &dyn Service,
    viewer: &Viewer,
    fields: &Fields,
    refusal: Option<&ServiceError>,
) -> Result<Page, ServiceError> {
    let (name, at) = (fields.required::<String>("name")?, ReadOptions::default());
    let (measure, ranking) = join(
        service.measure(&name, &query(fields), &at).boxed(),
        customers::page(service, fields).boxed(),
    )
    .await;
    let (measure, ranking) = (measure?, ranking?);
    // Another period keeps the choice of customers, unless that is a time itself.
    let mut kept = vec!["name", "segment", "currency", "scale", "class", "order"];
    if !TIMES.contains(&grouping(fields)) {
        kept.extend(["by", "group"]);
    }
    let address = Url::of("/experience/measure");
    let undated = address.clone().keeping(fields, &kept);
    let elsewhere = period::elsewhere(service, &measure, fields, &undated).boxed().await;
    let overview = Url::of("/experience").keeping(fields, &["within", "from", "to", "segment"]);
    let about = html! {
        (period::days(&measure))
        @if let Some(segment) = fields.get("segment") { ", in the segment " (spaced(segment)) }
        ". " a href=(overview) { "All numbers" }
    };
    let content = html! {
        .outcome {
            (heading(words::of(&measure).title, about))
            form.controls action=(address) {
                (hidden_fields(fields, &kept)) (period::inputs(fields)) button { "Show" }
            }
        }
        (period::links(Some(&measure), fields, &undated))
        (elsewhere.unwrap_or_default())
        .columns.measure {
            (summary(&measure, fields)) (groups(&measure, viewer, fields, &undated))
        }
        (customers::list(&measure, &ranking, viewer, fields, refusal))
    };
    Ok(Area::Experience.page("Measure", content))
}

pub(super) fn hidden_fields(fields: &Fields, names: &[&str]) -> Markup {
    html! {
        @for name in names { @if let Some(value) = fields.get(name) { (hidden(name, value)) } }
    }
}

fn summary(measure: &MeasureBody, fields: &Fields) -> Markup {
    let url = url(measure, fields);
    let unit = if measure.unit == "money" { "currency" } else { "scale" };
    let content = html! {
        (figure::value(measure, &url)) (figure::change(measure)) (figure::classes(measure, &url))
        @if measure.interval.is_some() {
            div {
                (figure::certainty(measure))
                small { "Chance alone can move a number within its interval." }
            }
        }
        @for caveat in figure::caveats(measure) { small { (caveat) } }
        .actions {
            @for other in &measure.also_in {
                a.button href=(Url::measure(&measure.name, fields).with(unit, other.as_str())) {
                    "Show " (words::measured_in(other))
                }
            }
        }
    };
    card(words::meaning(measure), content)
}

fn groups(measure: &MeasureBody, viewer: &Viewer, fields: &Fields, undated: &Url) -> Markup {
    let (by, url) = (grouping(fields), url(measure, fields));
    let causes = (measure.name == "friction.events").then_some("cause");
    let offered = TIMES.into_iter().chain(causes).chain(GROUPINGS);
    let rows = rows(measure, by, &url, undated);
    html! {
        section.card.wider aria-label="Groups of the number" {
            nav.tabs aria-label="Groups" {
                span.quiet { "By" }
                @for one in offered.filter(|one| *one != "agent" || viewer.may(&["admin"])) {
                    a href=(url.clone().with("by", one))
                        aria-current=[(one == by).then_some("page")] { (words::grouping(one)) }
                }
            }
            @if measure.groups.is_empty() {
                (empty("There is nothing to show in this period."))
            } @else if let Some(plot) = trend::plot(measure, by, &url) {
                (plot) details { summary { "The numbers of each " (by) } (rows) }
            } @else {
                (rows)
            }
        }
    }
}

fn rows(measure: &MeasureBody, by: &str, url: &Url, undated: &Url) -> Markup {
    html! {
        ul.rows.groups {
            @for group in &measure.groups {
                @let name = text(&words::group(&measure.name, by, &group.key));
                li {
                    .what {
                        @match trend::days_of(by, &group.key) {
                            Some(days) => a href=(days.on(undated)) { (name) },
                            None => (name),
                        }
                        (figure::inferred(group.inferred))
                    }
                    @if let Some(interval) = &group.interval {
                        small { "interval " (figure::interval(measure, interval)) }
                    }
                    a.number href=(url.clone().with("by", by).with("group", group.key.as_str())) {
                        (words::value(measure, group.value.as_ref()))
                        @if measure.unit != "count" || group.value != Some(group.n.into()) {
                            " " span.n { (words::n(measure, group.n)) }
                        }
                    }
                }
            }
        }
    }
}
