//! The names and values of the workspace, as the lists that inputs offer.
//!
//! The id of a list follows from what it is about. So the form names its lists without reading the
//! catalog, and a page reads it once.

use std::collections::BTreeMap;

use acquaint_api::experience::{CatalogBody, SegmentBody, SegmentState};
use acquaint_api::{ReadOptions, Service};
use acquaint_context::clean;
use maud::{Markup, html};
use serde_json::Value;
use xxhash_rust::xxh3::xxh3_64;

use crate::pages::segments::Outcome;
use crate::pages::segments::draft::{Type, typed, words};
use crate::view::{card, counted, empty, members, number, terms, text};

/// The events, and the traits, that have a button.
const BUTTONS_MAX: usize = 8;
const LABEL_CHARS_MAX: usize = 80;

/// The id of the list of names of a kind. Only properties have an event.
pub(super) fn names_id(kind: &str, event: &str) -> String {
    list_id(&[kind, &folded(event)])
}

pub(super) fn values_id(kind: &str, event: &str, name: &str) -> String {
    list_id(&[kind, &folded(event), name])
}

/// Capitals and the marks between words do not matter in the name of an event.
fn folded(event: &str) -> String {
    let is_mark = |letter: char| letter.is_ascii() && !letter.is_ascii_alphanumeric();
    event.replace(is_mark, "").to_ascii_lowercase()
}

fn list_id(parts: &[&str]) -> String {
    format!("list-{:x}", xxh3_64(parts.join("\n").as_bytes()))
}

pub(super) async fn read(service: &dyn Service) -> Outcome<Markup> {
    let at = ReadOptions::default();
    let (catalog, segments) = (service.catalog(&at).await?, service.segments(&at).await?.segments);
    Ok(html! { (overview(&catalog)) (lists(&catalog, &segments)) })
}

/// The customers of the workspace that a count of the sample stands for.
fn customers(catalog: &CatalogBody, count: u64) -> String {
    if catalog.sample == catalog.total {
        return counted(count, "customer");
    }
    let estimate = count * catalog.total / catalog.sample.max(1);
    // A sample gives no more than two digits.
    let step = 10_u64.pow(estimate.max(10).ilog10() - 1);
    let rounded = (estimate + step / 2) / step * step;
    format!("about {}", counted(rounded.min(catalog.total), "customer"))
}

fn lists(catalog: &CatalogBody, segments: &[SegmentBody]) -> Markup {
    let mut lists = BTreeMap::<String, Vec<Markup>>::new();
    let mut add = |id, value: &Value, expected, note: String| {
        let value = typed(value, expected);
        // Some browsers show only the label.
        let label = format!("{} ({note})", clean(&value, LABEL_CHARS_MAX));
        lists.entry(id).or_default().push(html! { option value=(value) label=(label) {} });
    };
    for one in &catalog.names {
        let (event, name) = (one.event.as_deref().unwrap_or_default(), one.name.as_str());
        let mut note = customers(catalog, one.customers);
        if one.kind == "channel" && terms::channel(name) != name {
            note = format!("{}, {note}", clean(&terms::channel(name), LABEL_CHARS_MAX));
        }
        add(names_id(&one.kind, event), &name.into(), Type::Text, note);
        for held in &one.values {
            let id = values_id(&one.kind, event, name);
            add(id, &held.value, Type::Any, customers(catalog, held.customers));
        }
    }
    for one in segments.iter().filter(|one| one.state != SegmentState::Disabled) {
        let name = one.name.as_str().into();
        add(names_id("in_segment", ""), &name, Type::Text, counted(one.total, "customer"));
    }
    html! { @for (id, options) in lists { datalist id=(id) { @for one in options { (one) } } } }
}

fn overview(catalog: &CatalogBody) -> Markup {
    let content = html! {
        (members::building(catalog.building))
        @if catalog.names.is_empty() { (empty("There are no events or traits that you may use.")) }
        (buttons(catalog, "event", "did", "Events")) (buttons(catalog, "trait", "trait", "Traits"))
        small {
            "Each field above proposes its names, and the values that customers share. "
            @if catalog.sample < catalog.total {
                "The counts are estimates from a sample of " (number(catalog.sample)) " of "
                (counted(catalog.total, "customer")) ", so a rare name can be missing. "
            }
            @if catalog.truncated { "There is too much data to propose every name. " }
            "You can type any other."
        }
    };
    card("In your data", content)
}

/// The most frequent names of a kind. Each adds a row.
fn buttons(catalog: &CatalogBody, kind: &str, row: &str, title: &str) -> Markup {
    let frequent = catalog.names.iter().filter(|one| one.kind == kind).take(BUTTONS_MAX);
    html! {
        @if frequent.clone().next().is_some() { h3 { (title) } }
        .actions {
            @for one in frequent {
                @let name = typed(&one.name.as_str().into(), Type::Text);
                button.proposal form="segment" name="do" value={ "take:" (row) ":" (name) } {
                    (text(&words::path_words(&one.name))) " "
                    small { (customers(catalog, one.customers)) }
                }
            }
        }
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn counts_from_a_sample_say_so() {
        let mut catalog = CatalogBody { total: 1_000, sample: 1_000, ..CatalogBody::default() };
        assert_eq!(customers(&catalog, 123), "123 customers");
        catalog.total = 100_000;
        assert_eq!(customers(&catalog, 123), "about 12,000 customers");
        assert!(overview(&catalog).0.contains("a sample of 1,000 of 100,000 customers"));
    }
}
