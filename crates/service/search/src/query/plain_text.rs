//! Reads text that was not written as a query: a subject, a sentence, a pasted mail.
//!
//! Colons, brackets, quotation marks and dashes have no meaning in it.

use super::parser::{CLAUSES_MAX, parse};
use super::{Clause, Node, QueryError, Value};
use crate::Measure;

/// The limit of a text, in characters.
const CHARS_MAX: usize = 10_000;
/// The limit of the words that are taken from it, in characters for all of them.
const TAKEN_CHARS_MAX: usize = 500;
/// The fillers from which a text is a sentence.
const SENTENCE_FILLERS_MIN: usize = 3;
/// The length from which digits alone, or capital letters, can name a customer.
const KEY_CHARS_MIN: usize = 4;
/// The beginnings of links to an address or a number, and of subjects. They are no fields.
pub(super) const SCHEMES: [&str; 5] = ["mailto:", "tel:", "re:", "fwd:", "aw:"];
/// English and German words that tell no customer from another. None is a common name.
const FILLERS: &str = "\
    re fw fwd aw wg from to cc subject sent hi hello dear thanks thank regards please name order \
    ticket parcel tracking number a about am and are as at be been but by for had has have here \
    how i i'm if in is it it's me my no not of on or our still that the there this was we were \
    what when where why with you your betreff hallo danke bitte bestellung nummer auf bin die ein \
    eine für habe ich ist mein meine mit nicht noch sie und wir wo";

/// Reads a query, or else plain text. Plain text has a note that says why it is no query.
pub(crate) fn read(text: &str, is_typing: bool) -> Result<(Node, Option<String>), QueryError> {
    if text.chars().nth(CHARS_MAX).is_some() {
        let message = format!("the text exceeds the limit of {CHARS_MAX} characters");
        return Err(QueryError::new(CHARS_MAX + 1, message));
    }
    let parsed = parse(text, is_typing);
    let has_filter = text.split_whitespace().any(|word| word == "OR" || is_filter(word));
    let unquoted = text.split('"').step_by(2).flat_map(str::split_whitespace);
    let is_sentence = unquoted.filter(|word| is_filler(word)).count() >= SENTENCE_FILLERS_MIN;
    let reason = match &parsed {
        // Without its filter, a query with a mistake would find the wrong customers.
        Err(error) if is_sentence || !has_filter => error.to_string(),
        Ok(Node::All(parts)) if is_sentence && !has_filter && !parts.iter().all(is_word) => {
            "it is a sentence".to_owned()
        }
        _ => return Ok((parsed?, None)),
    };
    let (words, left_out) = telling_words(text);
    if words.is_empty() {
        return Ok((parsed?, None));
    }
    let clause = |word: &str| {
        let is_prefix = is_typing && text.ends_with(word);
        let value = Value::Word { text: word.to_owned(), is_prefix };
        Node::Clause(Clause { field: None, value, column: 1 })
    };
    let cut =
        if left_out > 0 { format!(", without {left_out} of its words") } else { String::new() };
    let note = format!("the query was read as plain text{cut} ({reason})");
    Ok((Node::All(words.into_iter().map(clause).collect()), Some(note)))
}

/// Whether the word tells no customer from another.
pub(crate) fn is_filler(word: &str) -> bool {
    let word = bare(word).to_lowercase().replace('’', "'");
    FILLERS.split(' ').any(|filler| filler == word)
}

/// Whether the word has the form of an address, a number or a code.
pub(crate) fn is_key(word: &str) -> bool {
    let word = bare(word);
    let is_code = word.bytes().all(|letter| letter.is_ascii_uppercase());
    let has_digit = word.contains(char::is_numeric);
    word.contains('@')
        || has_digit && word.contains(char::is_alphabetic)
        || (is_code || has_digit) && word.len() >= KEY_CHARS_MIN
}

/// The word without the punctuation around it.
pub(crate) fn bare(word: &str) -> &str {
    word.trim_matches(|letter: char| letter.is_ascii_punctuation() && !"+()".contains(letter))
}

pub(super) fn is_word(part: &Node) -> bool {
    matches!(part, Node::Clause(Clause { value: Value::Word { .. }, .. }))
}

fn is_filter(word: &str) -> bool {
    let word = word.trim_start_matches(['-', '(']);
    let is_named = word.starts_with(char::is_alphabetic)
        && !SCHEMES.iter().any(|one| word.to_lowercase().starts_with(one));
    is_named
        && word.split_once(':').is_some_and(|(name, value)| {
            Measure::parse(name).is_some()
                || !value.is_empty() && !value.starts_with(['/', '(', ')'])
        })
}

/// The words to search for in their order, and the number of those beyond the limits. Numbers and
/// addresses are taken first, then words with a capital letter.
fn telling_words(text: &str) -> (Vec<&str>, usize) {
    let words = text.split(|letter: char| letter.is_whitespace() || "\"<>[];,".contains(letter));
    let words = words.map(|word| match word.split_once(':') {
        Some((_, value)) if is_key(value) && !value.starts_with('/') => bare(value),
        _ => bare(word),
    });
    let words = words.filter(|word| word.contains(char::is_alphanumeric) && !is_filler(word));
    let mut words: Vec<(usize, &str)> = words.enumerate().collect();
    let (all, mut chars_left) = (words.len(), TAKEN_CHARS_MAX);
    words.sort_by_key(|(_, word)| {
        let is_telling = is_key(word) || word.contains(char::is_numeric);
        (word.contains("://"), !is_telling, !word.starts_with(char::is_uppercase))
    });
    words.retain(|(_, word)| {
        let rest = chars_left.checked_sub(word.chars().count());
        chars_left = rest.unwrap_or(chars_left);
        rest.is_some()
    });
    words.truncate(CLAUSES_MAX);
    words.sort_unstable();
    (words.iter().map(|(_, word)| *word).collect(), all - words.len())
}
