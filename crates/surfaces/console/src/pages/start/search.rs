//! The search for customers.
//!
//! A viewer who may not search, such as one with a masked token, finds a customer by a whole
//! identifier. So does everyone on a node without a search index.

use acquaint_api::profiles::{LookupAnswer, LookupRequest};
use acquaint_api::search::{CustomerMatch, Highlight, Matching, SearchBody, SearchRequest};
use acquaint_api::{ErrorCode, ProfileKey, ReadOptions, Service, ServiceError};
use maud::{Markup, html};

use crate::ROOT;
use crate::layout::{Area, Page};
use crate::pages::customer;
use crate::request::Fields;
use crate::view::{
    Url, amount, cards, counted, day, heading, identifier, more, options, problem, sentence,
    spaced, terms, text,
};

const ORDERS: [(&str, &str); 5] = [
    ("", "Best match"),
    ("last_seen", "Last seen"),
    ("revenue", "Revenue"),
    ("orders", "Orders"),
    ("interactions", "Interactions"),
];
/// Queries that have a link.
const FILTERS: [(&str, &str); 5] = [
    ("open:any", "Open matters"),
    ("overdue:any", "Overdue matters"),
    ("nps:<7", "NPS below 7"),
    ("sentiment:<0", "Negative sentiment"),
    ("orders:>=3", "Three orders or more"),
];
/// The identifiers and the matching values of one result, at most.
const DETAILS_MAX: usize = 3;

/// The results of a search.
pub(super) struct Found {
    pub(super) list: Markup,
    /// None if the search did not run.
    pub(super) total: Option<u64>,
}

pub(super) async fn run(service: &dyn Service, fields: &Fields) -> Result<Found, ServiceError> {
    let request = SearchRequest {
        query: fields.text("q").unwrap_or_default(),
        // Without words to match, the most active customers come first.
        sort: fields.text("sort").or(fields.get("q").is_none().then(|| "interactions".into())),
        page: fields.text("page"),
        ..SearchRequest::default()
    };
    let outcome = service.search(&request, &ReadOptions::default()).await;
    let total = outcome.as_ref().ok().map(|found| found.total);
    let list = match outcome {
        Ok(found) => results(&found, &orders(service, &found).await, fields),
        Err(error) if request.page.is_some() => return Err(error),
        Err(error) if matches!(error.code(), ErrorCode::Forbidden | ErrorCode::Unavailable) => {
            look_up(service, &request.query, &error).await
        }
        Err(error) => problem(&error),
    };
    Ok(Found { list, total })
}

/// The page with the form. Typing replaces `results`.
pub(super) fn page(fields: &Fields, results: Markup) -> Page {
    let about = html! {
        "Search by name, email, phone, order number, product or words from a chat. Filter with "
        code { "orders:>=3" }
        " or " code { "channel:store" } "."
    };
    let content = html! {
        (heading("Customers", about))
        p.actions.shortcuts {
            @for (query, label) in FILTERS { a href=(Url::of("").with("q", query)) { (label) } }
        }
        form.controls role="search" action=(ROOT) data-updates="results" {
            label.wide {
                "Find a customer"
                input type="search" name="q" value=[fields.get("q")] autocomplete="off"
                    spellcheck="false" autofocus;
            }
            label { "Order" select name="sort" { (options(ORDERS, fields.get("sort"))) } }
            button.primary { "Search" }
        }
        #results .stack { (results) }
    };
    Area::Customers.page("Customers", content)
}

async fn look_up(service: &dyn Service, query: &str, refusal: &ServiceError) -> Markup {
    if query.parse::<ProfileKey>().is_err() {
        return html! {
            p.notice {
                (sentence(&refusal.to_string())) " Enter a whole identifier, such as "
                code { "email:ada@example.com" } ", or a profile id."
            }
        };
    }
    match customer::read(service, query, ReadOptions::default()).await {
        Ok(profile) => html! {
            p.quiet { "1 customer" }
            ul #items .card.rows.found {
                li { a href=(Url::customer(&profile.id, "")) { (cards::name(&profile)) } }
            }
        },
        Err(error) => problem(&error),
    }
}

/// The orders of each result. The search is of use without them, too.
async fn orders(service: &dyn Service, found: &SearchBody) -> Vec<LookupAnswer> {
    if found.customers.is_empty() {
        return Vec::new();
    }
    let keys = found.customers.iter().map(|customer| customer.id.clone()).collect();
    let request = LookupRequest { keys, fields: Some(vec!["orders".into()]), ..Default::default() };
    service.profiles(&request).await.map(|body| body.answers).unwrap_or_default()
}

fn results(found: &SearchBody, orders: &[LookupAnswer], fields: &Fields) -> Markup {
    let closeness = match found.matching {
        _ if found.total == 0 => "",
        Matching::Exact => "",
        Matching::Similar => ", with similar spellings",
        Matching::Partial => ", matching some of the words (partial match)",
    };
    html! {
        @for note in &found.notes { p.notice { (sentence(note)) } }
        p.quiet { (counted(found.total, "customer")) (closeness) }
        ul #items .card.rows.found {
            @for (at, one) in found.customers.iter().enumerate() { (result(one, orders.get(at))) }
        }
        (more(Url::of("").keeping(fields, &["q", "sort"]), found.next.as_ref()))
    }
}

fn result(customer: &CustomerMatch, orders: Option<&LookupAnswer>) -> Markup {
    let orders = orders.and_then(|answer| answer.profile.as_ref()?.orders.as_ref());
    let (names, others): (Vec<_>, Vec<_>) =
        customer.highlights.iter().partition(|highlight| highlight.field == "name");
    let name = customer.names.first().map_or("Customer without a name", String::as_str);
    let is_name = |highlight: &&Highlight| {
        highlight.fragments.iter().flat_map(|fragment| fragment.text.chars()).eq(name.chars())
    };
    html! {
        li {
            div {
                a href=(Url::customer(&customer.id, "")) {
                    (names.into_iter().find(is_name).map_or_else(|| text(name), marked))
                }
                p {
                    @for key in customer.identifiers.iter().take(DETAILS_MAX) {
                        (identifier(key)) " "
                    }
                }
                @for other in others.into_iter().take(DETAILS_MAX) {
                    small { (detail(other)) }
                }
                @if !customer.unmatched.is_empty() {
                    small { "does not match: " (text(&customer.unmatched.join(", "))) }
                }
            }
            @for (currency, money) in orders.into_iter().flatten() {
                p.amount {
                    (amount(&money.revenue, currency))
                    small { (counted(money.orders, "order")) }
                }
            }
            @if let Some(time) = &customer.last_seen { small.seen { "seen " (day(time)) } }
        }
    }
}

/// A matching value with the name of its field, in words.
fn detail(highlight: &Highlight) -> Markup {
    let field = highlight.field.as_str();
    if let Some(kind) = field.strip_prefix("open.") {
        let due: String = highlight.fragments.iter().map(|one| one.text.as_str()).collect();
        let has_due = due.starts_with(|first: char| first.is_ascii_digit());
        return html! { "open " (spaced(kind)) @if has_due { ", due " (day(&due)) } };
    }
    let label = match field {
        "nps" => "NPS".to_owned(),
        "csat" => "satisfaction".to_owned(),
        "ces" => "effort".to_owned(),
        _ => {
            let path = field.strip_prefix("traits.").unwrap_or(field);
            Vec::from_iter(path.split('.').map(terms::kind)).join(" ")
        }
    };
    html! { (text(&label)) ": " span translate="no" { (marked(highlight)) } }
}

/// A value with its matches marked. The fragments share one direction, and keep their spaces.
fn marked(highlight: &Highlight) -> Markup {
    const CHARS_MAX: usize = 200;
    html! {
        bdi {
            @for fragment in &highlight.fragments {
                @let shown = acquaint_context::clean(&fragment.text, CHARS_MAX);
                @if fragment.text.starts_with(char::is_whitespace) { " " }
                @if fragment.matches { mark { (shown) } } @else { (shown) }
                @if fragment.text.ends_with(char::is_whitespace) { " " }
            }
        }
    }
}
