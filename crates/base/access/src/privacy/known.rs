//! Finds the known identifiers of a customer in a text, in one pass (Aho-Corasick).
//!
//! - Letter case is ignored. An identifier is also found in the encoding of URLs.
//! - A long identifier is found anywhere. A short one is a part of many words and numbers, so it is
//!   found only where it does not continue one.
//! - A state keeps only its longest match. Libraries keep all, which takes quadratic time and
//!   memory for identifiers such as `aaa`, `aaaa` and so on.

use std::cell::OnceCell;
use std::collections::{BTreeSet, VecDeque};
use std::ops::Range;

/// The fewest characters of an identifier that is searched for.
const CHARACTERS_MIN: usize = 3;
/// The fewest characters of an identifier that is also found within a word.
const LONG_CHARACTERS_MIN: usize = 6;
/// The first state. As a link, it stands for none.
const ROOT: u32 = 0;

/// A set of identifiers.
#[derive(Debug)]
pub(super) struct KnownIdentifiers {
    values: BTreeSet<String>,
    /// It is built for the first text.
    automaton: OnceCell<Automaton>,
}

impl KnownIdentifiers {
    pub(super) fn new<'a>(values: impl IntoIterator<Item = &'a str>) -> Self {
        let values = values.into_iter().filter(|value| value.chars().count() >= CHARACTERS_MIN);
        Self { values: values.map(str::to_owned).collect(), automaton: OnceCell::new() }
    }

    pub(super) fn contains(&self, value: &str) -> bool {
        self.values.contains(value)
    }

    /// Adds the places of the identifiers in a text. They can overlap.
    pub(super) fn find(&self, text: &str, places: &mut Vec<Range<usize>>) {
        if self.values.is_empty() || text.len() < CHARACTERS_MIN {
            return;
        }
        let automaton = self.automaton.get_or_init(|| Automaton::new(&self.values));
        // For each byte in lower case, the start of its character in the text.
        let mut starts = Vec::with_capacity(text.len());
        let mut at = ROOT;
        for (start, character) in text.char_indices() {
            for_each_lower(character, |byte| {
                at = automaton.next(at, byte);
                starts.push(start);
            });
            let place =
                |bytes: u32| starts[starts.len() - bytes as usize]..start + character.len_utf8();
            let State { long_bytes, short_bytes, .. } = *automaton.state(at);
            if long_bytes > 0 {
                places.push(place(long_bytes));
            } else if short_bytes != 0 {
                let lengths = (1..u32::BITS).rev().filter(|bytes| short_bytes & (1 << bytes) != 0);
                places.extend(lengths.map(place).find(|place| stands_alone(text, place)));
            }
        }
    }
}

/// A trie of the identifiers, with a link from each state to that of its longest proper suffix.
#[derive(Debug)]
struct Automaton(Vec<State>);

#[derive(Clone, Copy, Debug, Default)]
struct State {
    byte: u8,
    child: u32,
    sibling: u32,
    suffix: u32,
    /// The length of the longest long identifier that ends here.
    long_bytes: u32,
    /// The lengths of the short ones, as a bit set.
    short_bytes: u32,
}

impl Automaton {
    fn new(values: &BTreeSet<String>) -> Self {
        let mut new = Self(vec![State::default()]);
        for value in values {
            new.insert(value);
            if !value.bytes().all(is_plain_in_urls) {
                new.insert(&url_encoded(value));
                new.insert(&decoded_signs(value));
            }
        }
        let mut queue: VecDeque<u32> = new.children(ROOT).collect();
        while let Some(parent) = queue.pop_front() {
            let mut child = new.state(parent).child;
            while child != ROOT {
                queue.push_back(child);
                let suffix = new.next(new.state(parent).suffix, new.state(child).byte);
                let inherited = *new.state(suffix);
                let state = &mut new.0[child as usize];
                state.suffix = suffix;
                state.long_bytes = state.long_bytes.max(inherited.long_bytes);
                state.short_bytes |= inherited.short_bytes;
                child = state.sibling;
            }
        }
        new
    }

    fn insert(&mut self, value: &str) {
        let (mut at, mut bytes) = (ROOT, 0);
        for character in value.chars() {
            for_each_lower(character, |byte| {
                at = self.child(at, byte).unwrap_or_else(|| self.add_child(at, byte));
                bytes += 1;
            });
        }
        let state = &mut self.0[at as usize];
        match value.chars().count() {
            LONG_CHARACTERS_MIN.. => state.long_bytes = bytes,
            _ => state.short_bytes |= 1 << bytes,
        }
    }

    fn add_child(&mut self, parent: u32, byte: u8) -> u32 {
        let child = u32::try_from(self.0.len()).expect("the identifiers of a profile are bounded");
        let sibling = std::mem::replace(&mut self.0[parent as usize].child, child);
        self.0.push(State { byte, sibling, ..State::default() });
        child
    }

    fn state(&self, at: u32) -> &State {
        &self.0[at as usize]
    }

    fn children(&self, at: u32) -> impl Iterator<Item = u32> {
        let next = |child: &u32| Some(self.state(*child).sibling);
        std::iter::successors(Some(self.state(at).child), next).take_while(|child| *child != ROOT)
    }

    fn child(&self, at: u32, byte: u8) -> Option<u32> {
        self.children(at).find(|child| self.state(*child).byte == byte)
    }

    fn next(&self, mut at: u32, byte: u8) -> u32 {
        loop {
            match self.child(at, byte) {
                Some(child) => return child,
                None if at == ROOT => return ROOT,
                None => at = self.state(at).suffix,
            }
        }
    }
}

/// Calls a function with the bytes of a character in lower case.
fn for_each_lower(character: char, mut call: impl FnMut(u8)) {
    for lower in character.to_lowercase() {
        let lower = if lower == 'ς' { 'σ' } else { lower };
        lower.encode_utf8(&mut [0; 4]).bytes().for_each(&mut call);
    }
}

/// Whether a part of a text continues no word, number or date on either side.
fn stands_alone(text: &str, place: &Range<usize>) -> bool {
    let part = &text[place.clone()];
    !continues(part.chars().next(), text[..place.start].chars().rev())
        && !continues(part.chars().next_back(), text[place.end..].chars())
}

fn continues(edge: Option<char>, mut outside: impl Iterator<Item = char>) -> bool {
    // Many scripts without letter case have no spaces between words.
    let is_letter = |c: char| c.is_lowercase() || c.is_uppercase();
    match (edge, outside.next()) {
        (Some('0'..='9'), Some('-' | '.')) => outside.next().is_some_and(|c| c.is_ascii_digit()),
        (Some('0'..='9'), Some(next)) => next.is_ascii_digit(),
        (Some(edge), Some(next)) => is_letter(edge) && is_letter(next),
        _ => false,
    }
}

/// A text with `@` and `+` in place of their encoding in URLs. Texts are searched in this form.
pub(super) fn decoded_signs(text: &str) -> String {
    text.replace("%40", "@").replace("%2B", "+").replace("%2b", "+")
}

fn is_plain_in_urls(byte: u8) -> bool {
    byte.is_ascii_alphanumeric() || b"-._~@+".contains(&byte)
}

fn url_encoded(value: &str) -> String {
    let encoded = |byte| match is_plain_in_urls(byte) {
        true => char::from(byte).to_string(),
        false => format!("%{byte:02x}"),
    };
    value.bytes().map(encoded).collect()
}

#[cfg(test)]
mod tests {
    use proptest::collection::vec;
    use proptest::prelude::*;
    use proptest::test_runner::RngSeed;

    use super::*;

    proptest! {
        #![proptest_config(ProptestConfig { rng_seed: RngSeed::Fixed(1), ..Default::default() })]

        #[test]
        fn it_finds_what_a_comparison_at_every_place_finds(
            values in vec("[aä|]{3,7}", 0..24),
            text in "[aAäÄ|]{0,200}",
        ) {
            let mut found = Vec::new();
            KnownIdentifiers::new(values.iter().map(String::as_str)).find(&text, &mut found);
            let (lower, mut expected) = (text.to_lowercase(), BTreeSet::new());
            for (start, _) in lower.char_indices() {
                for value in values.iter().filter(|value| lower[start..].starts_with(*value)) {
                    let place = start..start + value.len();
                    if value.chars().count() >= LONG_CHARACTERS_MIN || stands_alone(&text, &place) {
                        expected.extend(place);
                    }
                }
            }
            prop_assert_eq!(found.into_iter().flatten().collect::<BTreeSet<_>>(), expected);
        }
    }
}
