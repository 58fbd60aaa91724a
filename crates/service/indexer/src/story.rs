//! The searchable part of a story: references, products, words and open matters.
//!
//! Each value has the event of its interaction, which decides whether a caller may find by it.

use std::cmp::Reverse;
use std::collections::BTreeSet;

use acquaint_customer_view::{Depth, Folded, ReadContext};
use acquaint_error::Error;
use acquaint_identity::ProfileView;
use acquaint_profile::reading::{Aliases, Reading, Role, WORDS, plain_name, readable};
use acquaint_profile::{Value, Zone};
use acquaint_search::{Named, ProfileDocument, Reference};
use acquaint_story::{Due, Matter, Report, Story};

use crate::visibility::text_origin;

/// The longest reference. A longer value is nothing that a caller reads out.
const REFERENCE_BYTES_MAX: usize = 64;
/// Properties that name a product outside of the lines of an order.
const PRODUCTS: [&str; 8] =
    ["product", "products", "product_name", "product_id", "item", "items", "item_name", "sku"];
/// The properties from which a report takes its text if it has none of [`WORDS`].
const REMARKS: &[&str] = &["note", "notes", "description", "review_body", "feedback"];
/// Nouns whose id or code belongs to a machine, to many customers, or to another person.
const NO_REFERENCES: &str = "\
    agent anonymous assignee author campaign cart category checkout country currency decline \
    device email error event group language list message phone postal reason request session \
    status store template trace user zip";

/// Adds the notable interactions of a profile, however many others have followed.
pub(crate) fn add_story(
    document: &mut ProfileDocument,
    context: &ReadContext<'_>,
    view: &ProfileView,
    folded: &Folded,
) -> Result<(), Error> {
    let disclosed = context.disclosed_of(view, folded);
    let (mut reports, _) =
        context.shelved_reports(view, folded, &disclosed, Depth::Notable, whole_report)?;
    // The lists have limits, within which a public key displaces nothing of a server.
    reports.sort_by(|a, b| (a.sender.public, Reverse(a)).cmp(&(b.sender.public, Reverse(b))));
    for report in &reports {
        add_report(document, report, &context.workspace.story.aliases);
    }
    keep_first(&mut document.references);
    for values in [&mut document.products, &mut document.notes, &mut document.texts] {
        keep_first(values);
    }
    reports.retain(|report| matches!(report.role, Role::Matter(..)));
    document.open = open(Story::of(reports, &context.workspace.order_rules()).matters);
    Ok(())
}

/// A report with all the words of a long mail or transcript. That of a story has their beginning.
fn whole_report(sent: &Reading<'_>, shown: &Reading<'_>) -> Report {
    let mut report = Report::of(sent, shown);
    let is_clipped = |text: &&mut String| text.ends_with('…');
    if let Some(text) = report.text.as_mut().filter(is_clipped)
        && let Some(value) = shown.value(WORDS).or_else(|| shown.value(REMARKS))
    {
        restore(text, value);
    }
    for (name, text) in report.details.iter_mut().filter(|(_, text)| is_clipped(text)) {
        let name = name.as_str();
        if (WORDS.contains(&name) || REMARKS.contains(&name))
            && let Some(value) = shown.value(&[name])
        {
            restore(text, value);
        }
    }
    report
}

/// Replaces a clipped text with the words of its property, if that has any.
fn restore(text: &mut String, property: &Value) {
    let whole = said(property);
    if !whole.trim().is_empty() {
        *text = whole;
    }
}

/// The words of a text, or of the turns of a transcript.
fn said(value: &Value) -> String {
    let parts: Vec<String> = match value {
        Value::String(text) => return readable(text),
        Value::List(turns) => turns.iter().map(|turn| said(&turn)).collect(),
        Value::Map(members) => {
            let words = members.iter().filter(|(name, _)| WORDS.contains(&&*plain_name(name)));
            words.map(|(_, member)| said(&member)).collect()
        }
        _ => Vec::new(),
    };
    parts.join(" ")
}

fn add_report(document: &mut ProfileDocument, report: &Report, aliases: &Aliases) {
    let origin = text_origin(report.kind, report.event.as_deref());
    let named = |value: &str| Named::new(origin.as_str(), value);
    let mut refer = |kind: &str, number: &str| {
        if number.len() <= REFERENCE_BYTES_MAX {
            document.references.push(Reference { kind: kind.to_owned(), number: named(number) });
        }
    };
    match (report.role, report.key()) {
        (Role::Order(_), Some(id)) => refer("order", id),
        (Role::Matter(kind, _), Some(id)) => refer(kind.as_str(), id),
        (Role::Contact(_), Some(id)) => refer("conversation", id),
        _ => {}
    }
    report.parcels.iter().for_each(|parcel| refer("parcel", &parcel.number));
    for product in &report.products {
        let parts = [&product.name, &product.variant, &product.id].into_iter().flatten();
        document.products.push(named(&parts.cloned().collect::<Vec<_>>().join(", ")));
    }
    let words = if report.role == Role::Note { &mut document.notes } else { &mut document.texts };
    words.extend(
        [&report.subject, &report.text, &report.reason]
            .into_iter()
            .flatten()
            .map(|text| named(text)),
    );
    for (name, value) in &report.details {
        match &*aliases.property(name) {
            "note" | "notes" => document.notes.push(named(value)),
            name if PRODUCTS.contains(&name) => document.products.push(named(value)),
            name if WORDS.contains(&name) || matches!(name, "subject" | "description") => {
                document.texts.push(named(value))
            }
            name => {
                if let Some(kind) = reference_kind(name) {
                    value.split(", ").for_each(|number| refer(kind, number));
                }
            }
        }
    }
}

/// The kind of reference in a property: `booking` for `booking_ref`.
fn reference_kind(property: &str) -> Option<&str> {
    if matches!(property, "reference" | "pnr" | "rma") {
        return Some(property);
    }
    let (thing, end) = property.rsplit_once('_')?;
    let is_number =
        matches!(end.trim_end_matches('s'), "id" | "number" | "no" | "ref" | "reference" | "code");
    let is_quoted = is_number && !NO_REFERENCES.split(' ').any(|other| other == thing);
    is_quoted.then_some(if thing == "tracking" { "parcel" } else { thing })
}

/// The kinds of open matters, each with its earliest due day and its earliest due time. Which of
/// the two comes first can depend on the time zone, which the index does not know.
fn open(mut matters: Vec<Matter>) -> Vec<Named> {
    matters.retain(Matter::is_open);
    let end = |matter: &Matter| matter.due.map_or(i64::MAX, |due| due.end(&Zone::default()).0);
    matters.sort_by_key(|matter| (matter.kind, end(matter)));
    let mut known = BTreeSet::new();
    matters.retain(|one| known.insert((one.kind, matches!(one.due, Some(Due::Day(_))))));
    let due = |matter: &Matter| {
        matter.due.map_or_else(|| "no due time".to_owned(), |due| due.to_string())
    };
    matters.iter().map(|matter| Named::new(matter.kind.as_str(), due(matter))).collect()
}

/// Removes repetitions.
fn keep_first<T: Clone + Ord>(values: &mut Vec<T>) {
    let mut known = BTreeSet::new();
    values.retain(|value| known.insert(value.clone()));
}
