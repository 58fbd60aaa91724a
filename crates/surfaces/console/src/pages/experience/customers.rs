//! The customers behind a number: as a sorted list, as a file, and as a segment.

use std::collections::BTreeSet;

use acquaint_api::experience::{
    MeasureBody, MeasureQuery, RANKING_CSV_HEADER, RankedCustomerBody, RankingBody, SegmentRequest,
};
use acquaint_api::limits::RANKING_PAGE_MAX;
use acquaint_api::{ErrorCode, ReadOptions, Service, ServiceError};
use maud::{Markup, html};
use serde_json::Number;

use super::{figure, measure, words};
use crate::Viewer;
use crate::request::Fields;
use crate::view::{Url, counted, day, hidden, members, more, number, problem, text};

const PAGE_CUSTOMERS: usize = 50;
/// The fields that choose the customers.
const CHOICE: [&str; 10] =
    ["name", "within", "from", "to", "segment", "currency", "scale", "by", "group", "class"];
const BY_VALUE: [(&str, &str); 2] = [("highest", "Highest first"), ("lowest", "Lowest first")];
const BY_DAY: [(&str, &str); 2] = [("newest", "Newest first"), ("oldest", "Oldest first")];
/// Without it, spreadsheets do not read a file as UTF-8.
const BYTE_ORDER_MARK: char = '\u{feff}';

fn order(fields: &Fields) -> &str {
    const OF_AMOUNTS: [&str; 6] =
        ["revenue", "orders", "aov", "clv", "first_response", "resolution"];
    let family = fields.get("name").and_then(|name| name.split('.').next()).unwrap_or_default();
    fields.get("order").unwrap_or(if OF_AMOUNTS.contains(&family) { "highest" } else { "newest" })
}

async fn read(
    service: &dyn Service,
    fields: &Fields,
    limit: usize,
    page: Option<String>,
) -> Result<RankingBody, ServiceError> {
    let name: String = fields.required("name")?;
    let [group, class] = ["group", "class"].map(|name| fields.text(name));
    let query = MeasureQuery { group, class, page, limit: Some(limit), ..measure::query(fields) };
    service.measure_ranking(&name, order(fields), &query, &ReadOptions::default()).await
}

pub(super) async fn page(
    service: &dyn Service,
    fields: &Fields,
) -> Result<RankingBody, ServiceError> {
    read(service, fields, PAGE_CUSTOMERS, fields.text("page")).await
}

/// The list as CSV. It is cut at the limit only if the viewer has asked for the `first` ones.
pub(crate) async fn file(service: &dyn Service, fields: &Fields) -> Result<String, ServiceError> {
    let refuse = |code, reason: &str| {
        Err(ServiceError::refused(code, format!("cannot write the file: {reason}")))
    };
    let mut file = format!("{BYTE_ORDER_MARK}{RANKING_CSV_HEADER}");
    let (mut written, mut next) = (BTreeSet::new(), None);
    loop {
        let page = read(service, fields, RANKING_PAGE_MAX - written.len(), next).await?;
        if page.building.is_some() {
            return refuse(ErrorCode::Unavailable, "the numbers are still being computed");
        }
        if page.total > RANKING_PAGE_MAX as u64 && fields.get("first").is_none() {
            let reason = format!("the list exceeds limit {RANKING_PAGE_MAX}; shorten the period");
            return refuse(ErrorCode::TooLarge, &reason);
        }
        // A customer whose value changes can be on two pages.
        for one in page.customers.iter().filter(|one| written.insert(one.customer.id.clone())) {
            file += &one.csv_line(&page.unit);
        }
        next = page.next;
        if next.is_none() || written.len() >= RANKING_PAGE_MAX {
            return Ok(file);
        }
    }
}

/// Stores the list as a new segment, and returns the address of its page.
pub(crate) async fn save(service: &dyn Service, form: &Fields) -> Result<Url, ServiceError> {
    let refuse = |reason: &str| {
        let message = format!("cannot save the segment: {reason}");
        Err(ServiceError::refused(ErrorCode::InvalidRequest, message))
    };
    let name = Vec::from_iter(form.get("title").unwrap_or_default().split_whitespace()).join("_");
    let known = service.segments(&ReadOptions::default()).await?.segments;
    if known.iter().any(|one| one.name == name) {
        return refuse("another one has this name");
    }
    let when = read(service, form, 1, None).await?.when;
    if when.is_none() {
        return refuse("no condition selects exactly these customers");
    }
    let request = SegmentRequest { says: form.text("says"), when, ..SegmentRequest::default() };
    service.put_segment(&name, &request).await?;
    Ok(Url::segment(&name, "").with("stated", name.as_str()))
}

pub(super) fn list(
    measure: &MeasureBody,
    ranking: &RankingBody,
    viewer: &Viewer,
    fields: &Fields,
    refusal: Option<&ServiceError>,
) -> Markup {
    let url = Url::of("/experience/measure").keeping(fields, &CHOICE);
    let orders = BY_VALUE.into_iter().filter(|_| ranking.values != "none").chain(BY_DAY);
    let choice = choice(measure, fields);
    html! {
        .outcome.behind {
            div {
                h2 {
                    span.count { (counted(ranking.total, "customer")) }
                    @if let Some(choice) = &choice { " · " (text(choice)) }
                }
                @if ranking.total > 0 { (explanation(measure, ranking, fields)) }
            }
            .actions {
                @if choice.is_some() {
                    a.button href=(measure::url(measure, fields)) { "Show everyone" }
                }
                @if ranking.total > 0 { (file_link(ranking, fields)) }
            }
        }
        @if let Some(error) = refusal { div tabindex="-1" autofocus { (problem(error)) } }
        @if viewer.may_define() && ranking.total > 0 { (segment_form(measure, ranking, fields)) }
        (members::building(ranking.building)) (members::warnings(&ranking.warnings))
        @if ranking.total > 1 {
            nav #order .tabs aria-label="Order" {
                @for (name, label) in orders {
                    a href={ (url.clone().with("order", name)) "#order" }
                        aria-current=[(name == order(fields)).then_some("page")] { (label) }
                }
            }
        }
        ul #items .card.rows.ranking {
            @for one in &ranking.customers { (row(measure, ranking, one)) }
        }
        (more(url.keeping(fields, &["order"]), ranking.next.as_ref()))
    }
}

/// The chosen class and group, in words.
fn choice(measure: &MeasureBody, fields: &Fields) -> Option<String> {
    let class = fields.get("class").map(|class| words::class(&measure.name, class));
    let by = measure::grouping(fields);
    let group = fields.get("group").map(|key| words::group(&measure.name, by, key));
    class.into_iter().chain(group).reduce(|class, group| format!("{class}, {group}"))
}

/// Says how the customers relate to the number that led here, and what their values are.
fn explanation(measure: &MeasureBody, ranking: &RankingBody, fields: &Fields) -> Markup {
    let group = measure.groups.iter().find(|one| Some(&*one.key) == fields.get("group"));
    let (all, classes) = group.map_or((measure.n, &measure.classes), |one| (one.n, &one.classes));
    let class = fields.get("class").and_then(|class| classes.get(class));
    let (n, noun) = match class {
        Some(count) if measure.name == "friction" => (*count, "problem"),
        _ => (class.copied().unwrap_or(all), words::of(measure).noun),
    };
    html! {
        small {
            @if n > ranking.total { "Together they have " (counted(n, noun)) ". " }
            @match (&*ranking.values, &*measure.name) {
                ("latest", _) => { "Each row has the latest such " (noun) "." }
                ("longest", _) => "Each row has the longest wait.",
                ("mean", _) => "Each row has the average and the latest day.",
                (_, "retention" | "churn") => "Each row has the last visit of the period before.",
                (_, "stages" | "stages.main") => "Each row has the day on which the stage began.",
                ("none", _) => "Each row has the latest day.",
                _ => "Each row has the total and the latest day.",
            }
        }
    }
}

fn file_link(ranking: &RankingBody, fields: &Fields) -> Markup {
    let url = Url::of("/experience/customers.csv").keeping(fields, &CHOICE);
    let (url, limit) = (url.keeping(fields, &["order"]), RANKING_PAGE_MAX as u64);
    html! {
        @if ranking.total > limit {
            a.button href=(url.with("first", "on")) {
                "Download the first " (number(limit)) " as CSV"
            }
        } @else {
            a.button href=(url) { "Download CSV" }
        }
    }
}

fn segment_form(measure: &MeasureBody, ranking: &RankingBody, fields: &Fields) -> Markup {
    let Some(when) = &ranking.when else {
        return html! { small { "No segment can select exactly these customers." } };
    };
    let first = when.pointer("/all/0").unwrap_or(when);
    let title = words::of(measure).title;
    let says = choice(measure, fields).map_or(title.to_owned(), |part| format!("{title}: {part}"));
    html! {
        details.opens open[fields.get("title").is_some()] {
            summary { "Save as segment…" }
            form.stack method="post" action=(Url::of("/experience/measure")) {
                (measure::hidden_fields(fields, &CHOICE)) (hidden("says", says))
                .controls {
                    label.wide {
                        "Name (letters A to Z, digits and spaces)"
                        input name="title" value=[fields.get("title")] required autocomplete="off";
                    }
                    button.primary { "Save the segment" }
                }
                small {
                    "It starts with " (counted(ranking.total, "customer")) ", and follows new data."
                    @if first.get("within").is_some() { " Its period moves on each day." }
                    @if first.get("before").is_some() { " Its period stays the same." }
                }
            }
        }
    }
}

fn row(measure: &MeasureBody, ranking: &RankingBody, one: &RankedCustomerBody) -> Markup {
    let value = one.value.as_ref().and_then(Number::as_f64).map(|value| {
        match (&*ranking.values, &*measure.name) {
            ("orders", _) => counted(value as u64, "order"),
            ("count", _) => words::n(measure, one.n),
            (_, "friction") => counted(value as u64, "problem"),
            (_, "handovers") => counted(value as u64, "handover"),
            _ => words::quantity(value, &ranking.unit, one.measured_in.as_deref()),
        }
    });
    let email = one.customer.email.as_ref().filter(|_| one.customer.name.is_some());
    html! {
        li {
            .what {
                (members::link(&one.customer))
                @if let Some(email) = email { small { (text(email)) } }
            }
            .own {
                @if let Some(value) = value { strong { (value) } " " }
                @if let Some(result) = &one.result {
                    @let label = words::class(&measure.name, result);
                    span.badge.(words::tone(result)) {
                        @if one.n > 1 && matches!(&*ranking.values, "count" | "sum") { "latest: " }
                        (text(&label))
                    }
                }
                (figure::inferred(one.inferred.then_some(1)))
                small {
                    (day(&one.day))
                    @if one.n > 1 && ranking.values != "count" { ", " (words::n(measure, one.n)) }
                }
            }
            @if let Some(comment) = &one.comment { .what.said { q { (text(comment)) } } }
        }
    }
}
