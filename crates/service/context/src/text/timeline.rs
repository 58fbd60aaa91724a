//! Hits and changes of traits as lines, for tools and terminals.

use std::collections::BTreeSet;
use std::fmt::Write;

use acquaint_api::profiles::{HitBody, PassageBody, TraitChangeBody};

use crate::clean;
use crate::facts::{passage_fact, value_text};

/// The longest id or name.
const NAME_CHARS_MAX: usize = 100;

/// A line for each hit, with its related interactions indented below it. None stands twice.
pub fn hits_text(hits: &[HitBody]) -> String {
    let (mut text, mut known) = (String::new(), BTreeSet::new());
    for hit in hits {
        let mut is_new =
            |one: &PassageBody| known.insert((one.time.clone(), one.message_id.clone()));
        if !is_new(&hit.passage) {
            continue;
        }
        let id = hit.passage.conversation.as_ref().map(|id| clean(id, NAME_CHARS_MAX));
        let place = id.map(|id| format!(" (conversation {id})")).unwrap_or_default();
        let _ = writeln!(text, "- {}{place}", passage_line(&hit.passage));
        for related in hit.related.iter().filter(|related| is_new(related)) {
            let _ = writeln!(text, "  {}", passage_line(related));
        }
    }
    text
}

fn passage_line(passage: &PassageBody) -> String {
    format!("{} {}", passage.time.get(..16).unwrap_or(&passage.time), passage_text(passage))
}

/// The speaker, the text and the main details of an interaction.
pub fn passage_text(passage: &PassageBody) -> String {
    let fact = passage_fact(passage);
    fact.brief.unwrap_or(fact.text)
}

/// A change, such as `city: Kiel (before: Bonn)`.
pub fn change_text(change: &TraitChangeBody) -> String {
    let name = clean(&change.name, NAME_CHARS_MAX);
    let value = value_text(&change.value).unwrap_or_else(|| "removed".to_owned());
    let doubt = if change.reduced { ", at this time or earlier" } else { "" };
    match change.before.as_ref().and_then(value_text) {
        Some(before) => format!("{name}: {value} (before: {before}){doubt}"),
        None => format!("{name}: {value}{doubt}"),
    }
}
