//! One measure with its groups, and the customers behind the number that the viewer has chosen.

use acquaint_api::experience::{MeasureBody, MeasureQuery, PopulationQuery};
use acquaint_api::{ReadOptions, Service, ServiceError};
use acquaint_context::{interval_text, measure_caveats, measure_text};
use maud::{Markup, html};

use super::period;
use crate::Viewer;
use crate::layout::{Area, Page};
use crate::request::Fields;
use crate::view::{
    Url, card, empty, heading, hidden, members, more, number, sentence, spaced, text, trend,
};

/// The measures that the overview shows first.
pub(super) const TITLES: [(&str, &str); 15] = [
    ("nps", "Net Promoter Score"),
    ("csat", "Satisfaction (CSAT)"),
    ("ces", "Customer effort (CES)"),
    ("revenue", "Revenue"),
    ("revenue.net", "Revenue after refunds"),
    ("orders", "Orders"),
    ("aov", "Order value"),
    ("retention", "Retention"),
    ("churn", "Churn"),
    ("repeat_purchase_rate", "Repeat purchases"),
    ("loop_closed", "Feedback addressed"),
    ("waiting", "Unanswered cases"),
    ("first_response", "First response, median"),
    ("resolution", "Resolution, median"),
    ("fcr", "Resolved at first contact"),
];
const GROUPINGS: [&str; 9] =
    ["month", "week", "day", "channel", "touchpoint", "topic", "stage", "nps_class", "agent"];

pub(super) fn query(fields: &Fields) -> MeasureQuery {
    let PopulationQuery { segment, from, to, within } = period::population(fields);
    let [by, currency, scale] = ["by", "currency", "scale"].map(|name| fields.text(name));
    MeasureQuery { segment, from, to, within, by, currency, scale, ..MeasureQuery::default() }
}

pub(super) fn url(measure: &MeasureBody, fields: &Fields) -> Url {
    Url::measure(&measure.name, fields).keeping(fields, &["currency", "scale"])
}

pub(super) fn title(measure: &MeasureBody) -> &str {
    TITLES.iter().find(|(name, _)| *name == measure.name).map_or(measure.says.as_str(), |one| one.1)
}

pub(super) fn n(count: u64) -> Markup {
    html! { span.n { "n = " (number(count)) } }
}

/// The mark of a number that rests on inferred values.
pub(super) fn inferred(count: Option<u64>) -> Markup {
    html! {
        @if let Some(count) = count {
            " " span.badge title={ "Values from a language model: " (number(count)) } { "inferred" }
        }
    }
}

/// The value with its n. That of a share of customers leads to those who make it up.
pub(super) fn figure(measure: &MeasureBody, url: &Url) -> Markup {
    let class = measure.classes.contains_key("yes").then_some("yes");
    html! {
        p.figure {
            a.number href=(url.clone().with("class", class)) {
                strong { (text(&measure_text(measure, measure.value.as_ref()))) }
            }
            a.number href=(url) { (n(measure.n)) } (inferred(measure.inferred))
            @if !measure_caveats(measure).is_empty() {
                span.badge title=(measure_caveats(measure).join("; ")) { "in part" }
            }
        }
    }
}

/// The interval of a measure, and its value in the period before.
pub(super) fn comparison(measure: &MeasureBody) -> Markup {
    html! {
        @if let Some(interval) = &measure.interval {
            small { "95 % interval: " (text(&interval_text(measure, interval))) }
        }
        @if let Some(before) = &measure.previous {
            small title={ (before.from) " to " (before.to) } {
                "Period before: " (text(&measure_text(measure, before.value.as_ref())))
                @if before.interval.is_some() { ", " (n(before.n)) }
            }
        }
    }
}

pub(super) fn classes(measure: &MeasureBody, url: &Url) -> Markup {
    html! {
        .actions {
            @for (class, count) in &measure.classes {
                @let tone = match class.as_str() {
                    "promoter" | "satisfied" | "easy" => "good",
                    "detractor" | "dissatisfied" | "difficult" => "bad",
                    _ => "quiet",
                };
                a.badge.(tone) href=(url.clone().with("class", class.as_str())) {
                    (spaced(class)) " " (number(*count))
                }
            }
        }
    }
}

pub(super) async fn page(
    service: &impl Service,
    viewer: &Viewer,
    fields: &Fields,
) -> Result<Page, ServiceError> {
    let (name, at) = (fields.required::<String>("name")?, ReadOptions::default());
    let by = fields.get("by").unwrap_or(period::grouping(fields));
    let query = MeasureQuery { by: Some(by.into()), ..query(fields) };
    let measure = service.measure(&name, &query, &at).await?;
    let [group, class, page] = ["group", "class", "page"].map(|name| fields.text(name));
    let query = MeasureQuery { group, class, page, ..query };
    let customers = service.measure_customers(&name, &query, &at).await?;
    let url = url(&measure, fields);
    let address = Url::of("/experience/measure");
    let without_period = address.clone().with("name", name.as_str());
    let older = period::older_data(service, &measure, fields, without_period).await;
    let about = html! {
        (period::days(&measure))
        @if let Some(segment) = &query.segment { ", in the segment " (text(segment)) }
    };
    let content = html! {
        .outcome {
            (heading(title(&measure), about))
            form.controls action=(address) {
                @for name in ["name", "segment", "by", "currency", "scale"] {
                    @if let Some(value) = fields.get(name) { (hidden(name, value)) }
                }
                (period::inputs(fields)) button { "Show" }
            }
        }
        (older.unwrap_or_default())
        .columns {
            .stack { (summary(&measure, fields)) (groups(&measure, by, &url, viewer)) }
            .stack {
                h2 {
                    "Behind the number"
                    @if let Some(group) = &query.group { " for " (spaced(by)) " " (text(group)) }
                    @if let Some(class) = &query.class { ", class " (spaced(class)) }
                }
                (members::list(&customers, None))
                (more(url.keeping(fields, &["by", "group", "class"]), customers.next))
            }
        }
    };
    Ok(Area::Experience.page("Measure", content))
}

fn summary(measure: &MeasureBody, fields: &Fields) -> Markup {
    let (url, unit) =
        (url(measure, fields), if measure.unit == "money" { "currency" } else { "scale" });
    let content = html! {
        (figure(measure, &url)) div { (comparison(measure)) } (classes(measure, &url))
        @for caveat in measure_caveats(measure) { small { (sentence(&caveat)) } }
        .actions {
            @for other in &measure.also_in {
                a.button href=(Url::measure(&measure.name, fields).with(unit, other.as_str())) {
                    span { "Show " (text(other)) }
                }
            }
        }
    };
    card(&measure.says, content)
}

fn groups(measure: &MeasureBody, by: &str, url: &Url, viewer: &Viewer) -> Markup {
    let offered = GROUPINGS.into_iter().filter(|one| *one != "agent" || viewer.may(&["admin"]));
    let content = html! {
        nav.tabs aria-label="Groups" {
            @for one in offered {
                a href=(url.clone().with("by", one)) aria-current=[(one == by).then_some("page")] {
                    (spaced(one))
                }
            }
        }
        (trend::plot(measure, by, url).unwrap_or_default())
        @if measure.groups.is_empty() { (empty("There are no such groups.")) }
        ul.rows {
            @for group in &measure.groups {
                li {
                    .what { (text(&group.key)) (inferred(group.inferred)) }
                    @if let Some(interval) = &group.interval {
                        small title="95 % interval" { (text(&interval_text(measure, interval))) }
                    }
                    a.number href=(url.clone().with("by", by).with("group", group.key.as_str())) {
                        (text(&measure_text(measure, group.value.as_ref()))) " " (n(group.n))
                    }
                }
            }
        }
    };
    card(html! { "By " (spaced(by)) }, content)
}
