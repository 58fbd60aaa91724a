//! Spelling: the words of a text without letter case, accents and punctuation.

use unicode_normalization::UnicodeNormalization;
use unicode_normalization::char::is_combining_mark;

use super::keyboards;
use super::person_name::GAPS;

/// The words of a text, in their common spelling. Everything between letters separates words,
/// except for apostrophes and invisible characters.
pub(super) fn words(text: &str) -> Vec<String> {
    let folded = fold(text);
    let words = folded.split(' ').filter(|word| !word.is_empty());
    let spelled = |word: &str| match word.is_ascii() {
        true => word.to_owned(),
        false => keyboards::common_word(word).nfc().collect(),
    };
    words.map(spelled).collect()
}

/// The decomposed text in lower case, without accents, with a space for everything that is no
/// letter.
fn fold(text: &str) -> String {
    let mut folded = String::with_capacity(text.len());
    let mut previous = ' ';
    // Some apostrophes decompose into a space and an accent, others only appear by decomposition.
    let visible = text.chars().filter(|letter| !is_ignored(*letter));
    for letter in visible.map(keyboards::combining_form).nfkd() {
        // The Russian й is a letter of its own.
        let is_short_i = letter == '\u{306}' && matches!(previous, 'и' | 'И');
        previous = letter;
        if is_ignored(letter) || is_accent(letter) && !is_short_i {
            continue;
        }
        if !letter.is_alphabetic() && !is_combining_mark(letter) {
            folded.push(' ');
            continue;
        }
        // ß, ς and ı have the same upper case as ss, σ and i. The capital ẞ must become ß first.
        let upper = letter.to_lowercase().flat_map(char::to_uppercase);
        for lower in upper.flat_map(char::to_lowercase) {
            keyboards::push_common_letter(lower, &mut folded);
        }
    }
    folded
}

/// Whether the character is written or omitted without a difference: an apostrophe, as in O'Neil,
/// or one that Unicode calls default ignorable, such as a joiner or a variation selector.
fn is_ignored(letter: char) -> bool {
    matches!(letter,
        '\'' | '`' | '\u{b4}' | '\u{2b9}'..='\u{2bf}' | '\u{55a}' | '\u{5f3}' | '\u{5f4}'
        | '\u{2018}'..='\u{201b}' | '\u{2032}' | '\u{a78b}' | '\u{a78c}' | '\u{ff07}'
        | '\u{ad}' | '\u{34f}' | '\u{61c}' | '\u{115f}' | '\u{1160}' | '\u{17b4}' | '\u{17b5}'
        | '\u{180b}'..='\u{180f}' | '\u{200b}'..='\u{200f}' | '\u{202a}'..='\u{202e}'
        | '\u{2060}'..='\u{206f}' | '\u{3164}' | '\u{fe00}'..='\u{fe0f}' | '\u{feff}' | '\u{ffa0}'
        | '\u{fff0}'..='\u{fff8}' | '\u{1bca0}'..='\u{1bca3}' | '\u{1d173}'..='\u{1d17a}'
        | '\u{e0000}'..='\u{e0fff}')
}

/// Whether the mark is omitted in everyday writing: accents, the vowel signs of Hebrew, Arabic and
/// Syriac, and the nukta of Hindi and Punjabi. The vowel signs of Indian scripts are letters.
fn is_accent(letter: char) -> bool {
    matches!(letter,
        '\u{300}'..='\u{36f}' | '\u{483}'..='\u{489}' | '\u{1ab0}'..='\u{1aff}'
        | '\u{1dc0}'..='\u{1dff}' | '\u{20d0}'..='\u{20ff}' | '\u{fe20}'..='\u{fe2f}'
        | '\u{591}'..='\u{5c7}' | '\u{610}'..='\u{61a}' | '\u{640}' | '\u{64b}'..='\u{65f}'
        | '\u{670}' | '\u{6d6}'..='\u{6ed}' | '\u{730}'..='\u{74a}' | '\u{8ca}'..='\u{8ff}'
        | '\u{93c}' | '\u{a3c}')
}

/// Whether the word is in a script that writes a full name without a space: Chinese, Japanese or
/// Korean.
pub(super) fn is_unspaced(word: &str) -> bool {
    let is_of_script = |letter| matches!(letter, '\u{3040}'..='\u{30ff}' | '\u{3400}'..='\u{9fff}' | '\u{ac00}'..='\u{d7af}');
    word.starts_with(is_of_script)
}

/// Whether the word is an initial. A single character of a script without letter case can be a
/// whole name.
pub(super) fn is_initial(word: &str) -> bool {
    let mut letters = word.chars();
    letters.next().is_some_and(char::is_lowercase) && letters.next().is_none()
}

/// Whether two words, or two lists of words, are the same name apart from spaces and the spelling
/// of umlauts: `jürgen` is written `juergen` or `jurgen`, and `anna lena` also `annalena`.
pub(super) fn is_same(a: &str, b: &str) -> bool {
    a == b || plain_vowels(a).eq(plain_vowels(b))
}

/// The letters of a text without gaps, with `ae`, `oe`, `ue` and `aa` as one letter. At the end of
/// a text they are two: Joe is not Jo.
fn plain_vowels(text: &str) -> impl Iterator<Item = char> {
    let letters = text.chars().filter(|letter| !GAPS.contains(letter));
    let mut letters = letters.map(keyboards::usual_shape).peekable();
    let mut previous = ' ';
    std::iter::from_fn(move || {
        let mut letter = letters.next()?;
        let is_second = matches!((previous, letter), ('a' | 'o' | 'u', 'e') | ('a', 'a'));
        if is_second && letters.peek().is_some() {
            letter = letters.next()?;
        }
        previous = letter;
        Some(letter)
    })
}
