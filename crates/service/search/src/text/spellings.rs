//! Further spellings of words: with written-out letters, without gaps, and as a quoted number.

use super::{Word, compact, uuid_ends, words};

/// The adjacent words that can be one name, at most: `de la Cruz Vega`.
pub(crate) const JOINED_WORDS_MAX: usize = 4;
/// The shortest part of a reference that finds it.
const PART_CHARS_MIN: usize = 3;

/// The words of a text, with the forms that a keyboard without umlauts gives them: `mueller`.
pub(crate) fn written_out_words(text: &str) -> Vec<Word> {
    let mut own = words(text);
    if text.is_ascii() {
        return own;
    }
    let (mut written, mut previous) = (String::with_capacity(text.len()), ' ');
    for letter in text.chars() {
        match (previous.to_ascii_lowercase(), letter) {
            (_, 'ä' | 'Ä') => written.push_str("ae"),
            (_, 'ö' | 'Ö' | 'ø' | 'Ø') => written.push_str("oe"),
            (_, 'ü' | 'Ü') => written.push_str("ue"),
            (_, 'å' | 'Å') => written.push_str("aa"),
            (_, 'đ' | 'Đ') => written.push_str("dj"),
            ('a' | 'o' | 'u', '\u{308}') => written.push('e'),
            ('a', '\u{30a}') => written.push('a'),
            _ => written.push(letter),
        }
        previous = letter;
    }
    if written != text {
        for (word, other) in own.iter_mut().zip(words(&written)) {
            other.forms.into_iter().for_each(|form| word.add_form(form));
        }
    }
    own
}

/// The first two words as one, then the first three, and so on. Each has its end in the text.
pub(crate) fn without_gaps(words: &[Word]) -> impl Iterator<Item = (String, usize)> {
    (2..=JOINED_WORDS_MAX.min(words.len()))
        .map(|count| (words[..count].iter().map(Word::main).collect(), words[count - 1].end))
}

/// A reference as one word. `WS-008842` is also `008842` and `8842`, but not `ws`: all orders of a
/// shop have that.
pub(crate) fn reference_words(text: &str) -> Vec<Word> {
    if let Some(ends) = uuid_ends(text) {
        return ends.into();
    }
    let mut word = Word { start: 0, end: text.len(), forms: Vec::new() };
    word.add_form(compact(text));
    let text = acquaint_profile::ascii_digits(text);
    let parts = text.split(|letter: char| !letter.is_ascii_alphanumeric());
    let last = parts.rev().find(|part| part.contains(char::is_numeric));
    // Of equally long numbers this is the last, since a year comes first.
    let number = text.split(|letter: char| !letter.is_ascii_digit()).max_by_key(|one| one.len());
    let digits: String = text.chars().filter(char::is_ascii_digit).collect();
    for part in last
        .into_iter()
        .chain(number)
        .chain([digits.as_str()])
        .flat_map(|one| [one, one.trim_start_matches('0')])
    {
        if part.len() >= PART_CHARS_MIN {
            word.add_form(part.to_ascii_lowercase());
        }
    }
    if word.forms.is_empty() { Vec::new() } else { vec![word] }
}
