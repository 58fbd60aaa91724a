//! An interaction as an entry of a timeline.

use acquaint_api::profiles::{HitBody, InteractionBody, PassageBody, TraitChangeBody};
use acquaint_context::{annotation_text, change_text, clean, passage_text};
use maud::{Markup, html};
use serde_json::Value;

use super::parts::card;
use super::terms::{channel, remark, source, term, trust};
use super::text::{identifier, minute, name_text, plain, spaced, text, value};

/// The properties that summarize an interaction, in the order in which they are read.
const SUMMARY: [&str; 15] = [
    "order_id",
    "ticket_id",
    "promise_id",
    "what",
    "subject",
    "name",
    "revenue",
    "total",
    "currency",
    "survey",
    "score",
    "topic",
    "value",
    "purpose",
    "reason",
];
/// The properties with words of the customer or of an employee.
const QUOTED: [&str; 3] = ["text", "message_body", "comment"];
/// The properties with a text that nobody said in these words.
const REPORTED: [&str; 2] = ["summary", "note"];
/// The other properties in the line, and the characters of each, at most.
const OTHERS_MAX: (usize, usize) = (4, 80);

/// One line that opens to everything in the interaction.
pub(crate) fn interaction(one: &InteractionBody) -> Markup {
    let present = |name: &&str| one.properties.get(*name);
    entry(
        one,
        html! {
            strong { (text(&one.event.clone().unwrap_or_else(|| term(&one.kind)))) }
            @for name in &SUMMARY {
                @if let Some(part) = present(name) {
                    // An order number and an amount must not read as one number.
                    @if matches!(*name, "revenue" | "total") { " for" }
                    " " (text(&property_text(name, part)))
                }
            }
            @for words in QUOTED.iter().filter_map(present) { q { (value(words)) } }
            @for words in REPORTED.iter().filter_map(present) { span.line { (value(words)) } }
            (others(one))
        },
    )
}

/// The same for a hit of a search, with its replies and related events.
pub(crate) fn hit(one: &InteractionBody, hit: &HitBody) -> Markup {
    entry(
        one,
        html! {
            strong { bdi { (passage(&hit.passage)) } }
            @for related in &hit.related {
                small.line { (minute(&related.time)) " " bdi { (passage(related)) } }
            }
        },
    )
}

/// The line of a search, with its details in words.
fn passage(found: &PassageBody) -> String {
    let mut worded = found.clone();
    for (name, detail) in &mut worded.details {
        *detail = property_text(name, &detail.as_str().into());
    }
    passage_text(&worded)
}

/// The traits that had other values.
pub(crate) fn changes(changes: &[TraitChangeBody]) -> Markup {
    let replaced = Vec::from_iter(changes.iter().filter(|change| change.before.is_some()));
    html! {
        @if !replaced.is_empty() {
            (card("Changed traits", html! {
                @for change in replaced {
                    p { small { (minute(&change.time)) } " " bdi { (change_text(change)) } }
                }
            }))
        }
    }
}

fn entry(one: &InteractionBody, what: Markup) -> Markup {
    let members = one.properties.iter().chain(&one.traits).chain(&one.context);
    html! {
        li { details {
            summary {
                (minute(&one.time))
                span.badge { (text(&channel(&one.channel))) }
                span.what {
                    (what)
                    @if let Some(inferred) = annotation_text(one) {
                        small.line { (text(&inferred)) }
                    }
                }
            }
            // Names and texts as they were sent, for whoever checks a source.
            @if members.clone().next().is_some() { small { "As sent, for engineers" } }
            dl translate="no" {
                @for (name, member) in members {
                    dt { (text(name)) } dd { (member.as_str().map_or_else(|| value(member), text)) }
                }
            }
            // A list of its own, so that no property can pose as the source.
            dl {
                dt { "Identifiers" } dd { @for key in &one.identifiers { (identifier(key)) " " } }
                dt { "Source" } dd { (text(source(&one.source))) " (" (trust(&one.trust)) ")" }
                dt { "Message id" } dd { code { (text(&one.message_id)) } }
                @if let Some(annotation) = &one.annotation {
                    dt { "Annotated by" } dd { (text(&annotation.source)) }
                }
                @for note in &one.notes { dt { "Note" } dd { (remark(note.as_str())) } }
            }
        } }
    }
}

/// The first properties and traits that the summary lacks, whatever their names.
fn others(one: &InteractionBody) -> Markup {
    let is_shown =
        |name: &str| SUMMARY.contains(&name) || QUOTED.contains(&name) || REPORTED.contains(&name);
    let others = one.properties.iter().filter(|(name, _)| !is_shown(name)).chain(&one.traits);
    html! {
        small.facts {
            @for (name, member) in others.take(OTHERS_MAX.0) {
                span { (spaced(name)) ": " bdi { (clean(&brief(member), OTHERS_MAX.1)) } }
            }
        }
    }
}

/// The value of a property. Some properties hold a name.
pub(super) fn property_text(property: &str, value: &Value) -> String {
    match (property, value.as_str()) {
        ("survey", Some(name)) => term(name),
        ("topic" | "purpose", Some(name)) => name_text(name),
        _ => plain(value),
    }
}

/// A value, in which objects with a name, such as products, have only this.
fn brief(value: &Value) -> String {
    match value {
        Value::Array(items) => Vec::from_iter(items.iter().map(brief)).join(", "),
        _ => plain(value.get("name").unwrap_or(value)),
    }
}
