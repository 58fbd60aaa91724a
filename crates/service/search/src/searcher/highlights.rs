//! Shows where a profile matches.

use acquaint_api::search::{Fragment, Highlight};

use super::values::{Found, Values};

/// Highlights of one customer, at most.
const HIGHLIGHTS_MAX: usize = 5;
/// The text before and after the matches of a long value, in characters.
const CONTEXT_CHARS: usize = 40;
/// The mark of omitted text.
const OMITTED: &str = "…";

/// The values with matches, most important first.
pub(super) fn highlights(values: &Values<'_>, found: &[Found]) -> Vec<Highlight> {
    let mut places: Vec<(usize, usize, usize)> =
        found.iter().map(|found| (found.value, found.start, found.end)).collect();
    places.sort_unstable();
    let mut highlights = Vec::new();
    for places in places.chunk_by(|a, b| a.0 == b.0).take(HIGHLIGHTS_MAX) {
        let value = &values.all[places[0].0];
        let places: Vec<(usize, usize)> =
            places.iter().map(|(_, start, end)| (*start, *end)).collect();
        let field = value.field.to_string();
        highlights.push(Highlight { field, fragments: fragments(value.text, &places) });
    }
    highlights
}

/// The text in pieces. `places` are sorted, and can overlap.
fn fragments(text: &str, places: &[(usize, usize)]) -> Vec<Fragment> {
    let (Some((first, _)), Some(last)) = (places.first(), places.iter().map(|(_, end)| *end).max())
    else {
        return Vec::new();
    };
    let before = text[..*first].char_indices().rev().take(CONTEXT_CHARS).last();
    let from = before.map_or(*first, |(index, _)| index);
    let after = text[last..].char_indices().nth(CONTEXT_CHARS);
    let to = after.map_or(text.len(), |(index, _)| last + index);

    let mut fragments: Vec<Fragment> = Vec::new();
    let mut add = |text: &str, matches| {
        if !text.is_empty() {
            fragments.push(Fragment { text: text.to_owned(), matches });
        }
    };
    add(if from > 0 { OMITTED } else { "" }, false);
    let mut at = from;
    for (start, end) in places {
        let start = (*start).max(at);
        if *end > start {
            add(&text[at..start], false);
            add(&text[start..*end], true);
            at = *end;
        }
    }
    add(&text[at..to], false);
    add(if to < text.len() { OMITTED } else { "" }, false);
    fragments
}

#[cfg(test)]
mod tests {
    use super::*;

    fn check(text: &str, places: &[(usize, usize)], expected: &str) {
        let fragments = fragments(text, places);
        let shown = fragments.iter().map(|Fragment { text, matches }| match matches {
            true => format!("[{text}]"),
            false => text.clone(),
        });
        assert_eq!(shown.collect::<String>(), expected);
    }

    #[test]
    fn matches_are_marked() {
        check("Anna Vogt", &[(0, 4)], "[Anna] Vogt");
        check("Anna Vogt", &[(0, 4), (5, 7)], "[Anna] [Vo]gt");
        check("Anna Vogt", &[(0, 6), (2, 4), (5, 9)], "[Anna V][ogt]");
        check("王伟", &[(3, 6)], "王[伟]");
        check("x", &[], "");
    }

    #[test]
    fn long_values_are_shortened() {
        let text = format!("{}lamp{}", "ä".repeat(100), "ö".repeat(100));
        let context = CONTEXT_CHARS;
        let expected = format!("…{}[lamp]{}…", "ä".repeat(context), "ö".repeat(context));
        check(&text, &[(200, 204)], &expected);
    }
}
