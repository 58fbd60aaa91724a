//! Reduces the texts of a long history to passages that have each of its words.
//!
//! ```text
//! latest texts ─► whole      "Where is my parcel?"
//! older texts  ─► excerpts   "…and the lid of my kettle leaks when it boils…"
//!                            "…samovar…"
//! ```
//!
//! - An excerpt has a word that no earlier passage of the same event has. A purpose can hide one
//!   event and show another.
//! - The result depends only on the texts and their order. No text displaces one before it.
//! - Each passage is a value of its own, so no phrase spans a gap.

use std::borrow::Cow;
use std::collections::{BTreeMap, HashSet};
use std::ops::Range;

use serde::{Deserialize, Serialize};

use crate::document::TEXTS_MAX;
use crate::text::is_unspaced;
use crate::{Named, TEXT_BYTES_MAX};

/// The limit of the new words without digits.
const WORDS_BYTES_MAX: usize = 64 << 10;
/// The limit of those with digits. Each routine message can have a new number.
const NUMBERS_BYTES_MAX: usize = 16 << 10;
/// The least that a word counts, which limits their number.
const WORD_BYTES_MIN: usize = 8;
/// The limit of the known words that are kept for highlights.
const CONTEXT_BYTES_MAX: usize = 16 << 10;
/// The known words on each side of a new one.
const CONTEXT_WORDS: usize = 4;
/// The separator of excerpts. Thousands of them are copied and stored as one text.
const EXCERPT_END: char = '\n';
/// The mark of omitted text.
const OMITTED: char = '…';

/// The searchable part of any number of texts.
#[derive(Clone, Debug, Default, PartialEq, Eq, Serialize, Deserialize)]
pub struct Passages {
    whole: Vec<Named>,
    /// The excerpts of the other texts, by their event.
    #[serde(default, skip_serializing_if = "BTreeMap::is_empty")]
    excerpts: BTreeMap<String, String>,
}

impl Passages {
    /// The passages of texts with their events, which are in order of importance.
    pub fn of(mut texts: Vec<Named>) -> Self {
        let mut bytes = 0;
        let fitting = texts.iter().take(TEXTS_MAX).take_while(|text| {
            bytes += text.value.len();
            bytes <= TEXT_BYTES_MAX
        });
        let others = texts.split_off(fitting.count());
        texts.shrink_to_fit();
        let excerpts = if others.is_empty() { BTreeMap::new() } else { excerpts(&texts, &others) };
        Self { whole: texts, excerpts }
    }

    /// Whether it has all of a text.
    pub fn has_whole(&self, text: &Named) -> bool {
        self.whole.contains(text)
    }

    /// The approximate memory, without terms.
    pub fn memory_bytes(&self) -> usize {
        self.stored().map(|(event, text)| size_of::<Named>() + event.len() + text.len()).sum()
    }

    pub(crate) fn is_empty(&self) -> bool {
        self.whole.is_empty() && self.excerpts.is_empty()
    }

    /// The event and the text of each passage.
    pub(crate) fn iter(&self) -> impl Iterator<Item = (&str, &str)> {
        self.stored().flat_map(|(event, text)| {
            text.split_terminator(EXCERPT_END).map(move |passage| (event, passage))
        })
    }

    /// The same with the excerpts of each event in one text.
    pub(crate) fn stored(&self) -> impl Iterator<Item = (&str, &str)> {
        let whole = self.whole.iter().map(|text| (&text.name, &text.value));
        whole.chain(&self.excerpts).map(|(event, text)| (event.as_str(), text.as_str()))
    }
}

/// The words that the passages of one event have, in lower case.
type Known<'t> = HashSet<Cow<'t, str>>;

fn excerpts(whole: &[Named], others: &[Named]) -> BTreeMap<String, String> {
    let mut known: BTreeMap<&str, Known<'_>> = BTreeMap::new();
    for Named { name, value } in whole {
        let words = places(value).into_iter().map(|place| lower_case(&value[place]));
        known.entry(name).or_default().extend(words);
    }
    let mut left = BytesLeft {
        words: WORDS_BYTES_MAX,
        numbers: NUMBERS_BYTES_MAX,
        context: CONTEXT_BYTES_MAX,
    };
    let mut excerpts = BTreeMap::new();
    for Named { name, value } in others {
        let (known, places) = (known.entry(name).or_default(), places(value));
        let mut is_kept: Vec<bool> =
            places.iter().map(|place| left.take_new(&value[place.clone()], known)).collect();
        if is_kept.contains(&true) {
            left.take_context(&places, &mut is_kept);
            append(excerpts.entry(name.clone()).or_default(), value, &places, &is_kept);
        }
    }
    excerpts
}

/// The unused part of each limit.
struct BytesLeft {
    words: usize,
    numbers: usize,
    context: usize,
}

impl BytesLeft {
    /// Whether the word is new and fits. It is then known.
    fn take_new<'t>(&mut self, word: &'t str, known: &mut Known<'t>) -> bool {
        let key = lower_case(word);
        if known.contains(&key) {
            return false;
        }
        let is_number = word.contains(char::is_numeric);
        let left = if is_number { &mut self.numbers } else { &mut self.words };
        take(left, word.len().max(WORD_BYTES_MIN)) && known.insert(key)
    }

    /// Also keeps the words around the kept ones, as far as they fit.
    fn take_context(&mut self, places: &[Range<usize>], is_kept: &mut [bool]) {
        let is_new = is_kept.to_vec();
        for (index, place) in places.iter().enumerate().filter(|(index, _)| !is_new[*index]) {
            let first = index.saturating_sub(CONTEXT_WORDS);
            let last = (index + CONTEXT_WORDS).min(places.len() - 1);
            is_kept[index] =
                is_new[first..=last].contains(&true) && take(&mut self.context, place.len() + 1);
        }
    }
}

/// Subtracts the bytes if they fit, and returns whether they do.
fn take(left: &mut usize, bytes: usize) -> bool {
    let fits = bytes <= *left;
    if fits {
        *left -= bytes;
    }
    fits
}

/// Appends an excerpt for each run of kept words.
fn append(excerpts: &mut String, text: &str, places: &[Range<usize>], is_kept: &[bool]) {
    /// The longest punctuation after a word. A ruled line becomes a space.
    const GAP_BYTES_MAX: usize = 4;
    for (index, place) in places.iter().enumerate().filter(|(index, _)| is_kept[*index]) {
        if index > 0 && !is_kept[index - 1] {
            excerpts.push(OMITTED);
        }
        excerpts.push_str(&text[place.clone()]);
        let gap_end = places.get(index + 1).map_or(text.len(), |next| next.start);
        let gap = Some(&text[place.end..gap_end]).filter(|gap| gap.len() <= GAP_BYTES_MAX);
        match is_kept.get(index + 1) {
            Some(true) => excerpts.push_str(gap.unwrap_or(" ")),
            Some(false) => excerpts.extend([OMITTED, EXCERPT_END]),
            None => excerpts.extend(gap.unwrap_or_default().chars().chain([EXCERPT_END])),
        }
    }
}

/// The places of the words. Punctuation within a word belongs to it, so an address stays whole.
fn places(text: &str) -> Vec<Range<usize>> {
    let mut places = Vec::new();
    let mut word: Option<Range<usize>> = None;
    for (start, letter) in text.char_indices() {
        let end = start + letter.len_utf8();
        if is_unspaced(letter) {
            places.extend(word.take());
            places.push(start..end);
        } else if letter.is_alphanumeric() {
            word.get_or_insert(start..end).end = end;
        } else if letter.is_whitespace() {
            places.extend(word.take());
        }
    }
    places.extend(word);
    places
}

fn lower_case(word: &str) -> Cow<'_, str> {
    if word.contains(char::is_uppercase) { word.to_lowercase().into() } else { word.into() }
}

#[cfg(test)]
mod tests {
    use super::*;

    /// The excerpts of texts that follow a full page of the word `so`.
    fn older(texts: impl IntoIterator<Item = String>) -> Vec<String> {
        let latest = " so.".repeat(TEXT_BYTES_MAX / 4);
        let all = [latest].into_iter().chain(texts).map(|text| Named::new("chat", text));
        Passages::of(all.collect()).iter().skip(1).map(|(_, text)| text.to_owned()).collect()
    }

    /// A different word without digits for each number.
    fn word(number: usize) -> String {
        number.to_string().bytes().map(|digit| char::from(digit - b'0' + b'a')).collect()
    }

    #[test]
    fn a_new_word_is_kept_once_with_its_neighbours() {
        let long = format!("{0}kettle, {0}(ann@x.example)", "so ".repeat(9));
        let texts = [&long, "So, KETTLE!", "lid ------ leaks", "急須が割れた", "割れた"];
        let expected = [
            "…so so so so kettle, so so so so…",
            "…so so so so (ann@x.example)",
            "lid leaks",
            "急須が割れた",
        ];
        assert_eq!(older(texts.map(str::to_owned)), expected);
    }

    #[test]
    fn the_first_words_fit_however_many_numbers_precede() {
        let numbers = (0..5_000).map(|number| format!("so {number}"));
        let words = (0..10_000).map(|number| format!("so {}", word(number)));
        let kept = older(numbers.chain(words));
        assert_eq!(kept.len(), 2_048 + 8_192);
        assert_eq!(kept.last(), Some(&format!("…{}", word(8_191))));
    }
}
