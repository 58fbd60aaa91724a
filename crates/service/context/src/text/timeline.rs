//! Hits and changes of traits as lines, for tools and terminals.

use std::collections::btree_map::{BTreeMap, Entry};
use std::fmt::Write;

use acquaint_api::profiles::{HitBody, PassageBody, TraitChangeBody};

use crate::facts::{passage_fact, value_text};
use crate::{Calendar, clean};

/// The longest id or name.
const NAME_CHARS_MAX: usize = 100;

/// The hits by their places, with each interaction once. A hit that stands below a better one
/// brings its related interactions there.
pub fn distinct_hits(hits: &[HitBody]) -> BTreeMap<usize, HitBody> {
    let (mut shown, mut places) = (BTreeMap::new(), BTreeMap::new());
    for (own, hit) in hits.iter().enumerate() {
        let place = *places.entry((&hit.passage.time, &hit.passage.message_id)).or_insert(own);
        let head =
            shown.entry(place).or_insert_with(|| HitBody { related: Vec::new(), ..hit.clone() });
        for related in &hit.related {
            if let Entry::Vacant(unknown) = places.entry((&related.time, &related.message_id)) {
                unknown.insert(place);
                head.related.push(related.clone());
            }
        }
        head.related.sort_by(|one, other| one.time.cmp(&other.time));
    }
    shown
}

/// A line for each hit, with its related interactions indented below it. None stands twice.
pub fn hits_text(hits: &[HitBody], calendar: &Calendar) -> String {
    let passage_line =
        |one: &PassageBody| format!("{} {}", calendar.minute(&one.time), passage_text(one));
    let mut text = String::new();
    for hit in distinct_hits(hits).values() {
        let id = hit.passage.conversation.as_ref().map(|id| clean(id, NAME_CHARS_MAX));
        let place = id.map(|id| format!(" (conversation {id})")).unwrap_or_default();
        let _ = writeln!(text, "- {}{place}", passage_line(&hit.passage));
        for related in &hit.related {
            let _ = writeln!(text, "  {}", passage_line(related));
        }
    }
    text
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

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn a_hit_below_another_keeps_its_replies() {
        let turn = |number: u8| PassageBody {
            time: number.to_string(),
            event: "Chat".to_owned(),
            channel: "server".to_owned(),
            ..PassageBody::default()
        };
        let hit = |own, related: [u8; 2]| HitBody {
            score: 50,
            passage: turn(own),
            related: related.map(turn).into(),
        };
        let hits = [hit(1, [2, 5]), hit(7, [5, 8]), hit(2, [1, 3])];
        assert_eq!(
            hits_text(&hits, &Calendar::utc()),
            "- 1 Chat\n  2 Chat\n  3 Chat\n  5 Chat\n- 7 Chat\n  8 Chat\n"
        );
    }
}
