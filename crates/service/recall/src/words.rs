//! Splits a text into words in lower case.
//!
//! - Words with hyphens also count as one: `wi`, `fi` and `wifi`.
//! - A script without spaces gives its pairs of characters, and each character that can be a word.

use unicode_normalization::char::is_combining_mark;
use unicode_normalization::{UnicodeNormalization, is_nfkc};

/// The longest word. A longer one is a token or a hash, of which the start is enough.
const WORD_BYTES_MAX: usize = 96;

/// A splitter with its buffers.
#[derive(Default)]
pub(crate) struct Splitter {
    /// The current word, after those that hyphens join to it.
    joined: String,
    /// The start of the current word in `joined`.
    start: usize,
}

impl Splitter {
    /// Calls `add` with each word of a text.
    pub(crate) fn split(&mut self, text: &str, add: &mut impl FnMut(&str)) {
        if text.is_ascii() {
            text.bytes().for_each(|byte| self.push_ascii(char::from(byte), add));
        } else if is_nfkc(text) {
            self.push_all(text, add);
        } else {
            self.push_all(&String::from_iter(text.nfkc()), add);
        }
        self.end_words(add);
    }

    fn push_ascii(&mut self, letter: char, add: &mut impl FnMut(&str)) {
        if letter.is_ascii_alphanumeric() {
            self.push(letter.to_ascii_lowercase());
        } else if letter == '-' {
            self.end_word(add);
        } else {
            self.end_words(add);
        }
    }

    fn push_all(&mut self, text: &str, add: &mut impl FnMut(&str)) {
        let mut last_unspaced = None;
        for (place, letter) in text.char_indices() {
            let before = last_unspaced.take();
            if letter.is_ascii() {
                self.push_ascii(letter, add);
            } else if is_unspaced(letter) {
                self.end_words(add);
                let end = place + letter.len_utf8();
                before.into_iter().for_each(|start| add(&text[start..end]));
                if can_stand_alone(letter) {
                    add(&text[place..end]);
                }
                last_unspaced = Some(place);
            } else if letter.is_alphanumeric() || self.is_accent(letter) {
                letter.to_lowercase().take(1).for_each(|small| self.push(small));
            } else if letter != '\u{ad}' {
                self.end_words(add);
            }
        }
    }

    fn is_accent(&self, letter: char) -> bool {
        self.joined.len() > self.start && is_combining_mark(letter)
    }

    fn push(&mut self, letter: char) {
        if self.joined.len() - self.start < WORD_BYTES_MAX {
            self.joined.push(letter);
        }
    }

    fn end_word(&mut self, add: &mut impl FnMut(&str)) {
        if self.joined.len() > self.start {
            add(&self.joined[self.start..]);
            self.start = self.joined.len();
        }
    }

    fn end_words(&mut self, add: &mut impl FnMut(&str)) {
        let is_compound = (1..self.joined.len()).contains(&self.start);
        self.end_word(add);
        if is_compound && self.joined.len() <= WORD_BYTES_MAX {
            add(&self.joined);
        }
        self.joined.clear();
        self.start = 0;
    }
}

/// The words of a text in order.
pub(crate) fn words(text: &str) -> Vec<String> {
    let mut words = Vec::new();
    Splitter::default().split(text, &mut |word| words.push(word.to_owned()));
    words
}

/// Whether a character is of Chinese, Japanese, Korean, Thai, Lao, Burmese or Khmer.
pub(crate) fn is_unspaced(letter: char) -> bool {
    can_stand_alone(letter)
        || is_hiragana(letter)
        || matches!(letter,
            '\u{30a1}'..='\u{30fa}' | '\u{30fc}' | '\u{e01}'..='\u{eff}'
            | '\u{1000}'..='\u{109f}' | '\u{1780}'..='\u{17d3}')
}

/// Whether it is a Chinese character or a Korean syllable.
fn can_stand_alone(letter: char) -> bool {
    matches!(letter, '\u{3400}'..='\u{9fff}' | '\u{ac00}'..='\u{d7af}' | '\u{20000}'..='\u{323af}')
}

/// Whether it is of the Japanese script for endings and particles.
pub(crate) fn is_hiragana(letter: char) -> bool {
    matches!(letter, '\u{3041}'..='\u{309f}')
}
