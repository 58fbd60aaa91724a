//! Spelling: the words of a text without letter case, accents and punctuation.

use unicode_normalization::UnicodeNormalization;
use unicode_normalization::char::is_combining_mark;

/// The words of a text, in their common spelling. Everything between letters separates words,
/// except for apostrophes and invisible characters.
pub(super) fn words(text: &str) -> Vec<String> {
    fold(text).split(' ').filter(|word| !word.is_empty()).map(str::to_owned).collect()
}

/// The text in lower case, without accents, with a space for everything that is no letter.
fn fold(text: &str) -> String {
    let mut folded = String::with_capacity(text.len());
    let mut previous = ' ';
    // Some apostrophes decompose into a space and an accent, others only appear by decomposition.
    for letter in text.chars().filter(|letter| !is_ignored(*letter)).nfkd() {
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
            match plain(lower) {
                Some(plain) => folded.push_str(plain),
                None => folded.push(hiragana(lower)),
            }
        }
    }
    folded.nfc().collect()
}

/// Whether the character is written or omitted without a difference: an apostrophe, as in O'Neil,
/// or an invisible character.
fn is_ignored(letter: char) -> bool {
    matches!(letter,
        '\'' | '`' | '\u{b4}' | '\u{2b9}'..='\u{2bf}' | '\u{2018}'..='\u{201b}' | '\u{2032}' | '\u{ff07}'
        | '\u{ad}' | '\u{61c}' | '\u{200b}'..='\u{200f}' | '\u{202a}'..='\u{202e}'
        | '\u{2060}'..='\u{2069}' | '\u{feff}')
}

/// Whether the mark is omitted in everyday writing: accents, and the vowel signs of Hebrew and
/// Arabic. The vowel signs of Indian scripts are letters.
fn is_accent(letter: char) -> bool {
    matches!(letter,
        '\u{300}'..='\u{36f}' | '\u{591}'..='\u{5c7}' | '\u{640}' | '\u{64b}'..='\u{65f}' | '\u{670}')
}

/// The plain letters for a letter that is no combination of a letter and a mark.
fn plain(letter: char) -> Option<&'static str> {
    Some(match letter {
        'ø' => "o",
        'ł' => "l",
        'đ' | 'ð' => "d",
        'þ' => "th",
        'æ' => "ae",
        'œ' => "oe",
        'ħ' => "h",
        'ə' => "a",
        // Arabic letters with a second form, which keyboards of other countries write.
        'ى' | 'ی' => "ي",
        'ک' => "ك",
        'ة' => "ه",
        _ => return None,
    })
}

/// The Hiragana letter for a Katakana letter. Forms in Japan ask for one or the other.
fn hiragana(letter: char) -> char {
    const DISTANCE: u32 = 0x60;
    let hiragana = match letter {
        '\u{30a1}'..='\u{30f6}' => char::from_u32(u32::from(letter) - DISTANCE),
        _ => None,
    };
    hiragana.unwrap_or(letter)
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

/// The letters of a text without spaces, with `ae`, `oe`, `ue` and `aa` as one letter. At the end
/// of a text they are two: Joe is not Jo.
fn plain_vowels(text: &str) -> impl Iterator<Item = char> {
    let mut letters = text.chars().filter(|letter| *letter != ' ').peekable();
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
