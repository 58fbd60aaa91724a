//! Splits a text into words, with their places in it.

use acquaint_identity::NameRules;

use super::latin;

/// The limit of a word. The rest of a longer one does not count.
const WORD_CHARS_MAX: usize = 64;
/// The limit of a run of characters that also counts as one word, as a full Chinese name does.
const UNSPACED_NAME_CHARS_MAX: usize = 6;

/// A word of a text.
#[derive(Clone, Debug, PartialEq, Eq)]
pub(crate) struct Word {
    /// The place of the word in the text, in bytes.
    pub(crate) start: usize,
    pub(crate) end: usize,
    /// The forms of the word, main form first. There is at least one.
    pub(crate) forms: Vec<String>,
}

impl Word {
    /// The main form.
    pub(crate) fn main(&self) -> &str {
        self.forms.first().map_or("", String::as_str)
    }

    /// Adds a form, unless the word has it.
    pub(crate) fn add_form(&mut self, form: String) {
        if !form.is_empty() && !self.forms.contains(&form) {
            self.forms.push(form);
        }
    }
}

/// The words of a text in order.
pub(crate) fn words(text: &str) -> Vec<Word> {
    let mut words: Vec<Word> = Vec::new();
    for (start, end) in runs(text) {
        let main = folded(&text[start..end]);
        if main.is_empty() {
            continue;
        }
        let other = latin(&main);
        let mut word = Word { start, end, forms: vec![main] };
        other.into_iter().for_each(|form| word.add_form(form));
        words.push(word);
    }
    join_compounds(text, &mut words);
    words
}

/// The letters and digits of a text in Latin letters, as one word: the form in which identifiers
/// are compared as a whole.
pub(crate) fn compact(text: &str) -> String {
    let mut letters = if text.is_ascii() { text.to_owned() } else { any_ascii::any_ascii(text) };
    letters.retain(|letter| letter.is_ascii_alphanumeric());
    letters.make_ascii_lowercase();
    letters
}

/// The first and the last group of a UUID, which people quote. None for any other text.
///
/// The groups between them have four characters, and match numbers in queries by chance.
pub(crate) fn uuid_ends(text: &str) -> Option<[Word; 2]> {
    let is_uuid = text.split('-').map(str::len).eq([8, 4, 4, 4, 12])
        && text.bytes().all(|letter| letter == b'-' || letter.is_ascii_hexdigit());
    let word = |start, end| Word { start, end, forms: vec![text[start..end].to_ascii_lowercase()] };
    is_uuid.then(|| [word(0, 8), word(24, 36)])
}

/// The places of the words.
fn runs(text: &str) -> Vec<(usize, usize)> {
    let mut runs = Vec::new();
    let mut start = None;
    for (index, letter) in text.char_indices() {
        if is_unspaced(letter) {
            runs.extend(start.take().map(|start| (start, index)));
            runs.push((index, index + letter.len_utf8()));
        } else if letter.is_alphanumeric() {
            start.get_or_insert(index);
        } else if !is_inner(letter) {
            runs.extend(start.take().map(|start| (start, index)));
        }
    }
    runs.extend(start.map(|start| (start, text.len())));
    runs
}

/// Whether the character continues a word without being a letter: an apostrophe, a vowel sign or an
/// invisible mark.
fn is_inner(letter: char) -> bool {
    matches!(letter,
        '\'' | '`' | '\u{b4}' | '\u{2b9}'..='\u{2bf}' | '\u{2018}'..='\u{201b}' | '\u{2032}' | '\u{ff07}'
        | '\u{ad}' | '\u{200b}'..='\u{200f}' | '\u{2060}'..='\u{2069}' | '\u{feff}'
        | '\u{300}'..='\u{36f}' | '\u{591}'..='\u{5c7}' | '\u{64b}'..='\u{65f}' | '\u{670}'
        | '\u{900}'..='\u{903}' | '\u{93a}'..='\u{94f}')
}

/// Whether the script writes words without spaces: Chinese, Japanese, Korean.
pub(crate) fn is_unspaced(letter: char) -> bool {
    matches!(letter, '\u{3040}'..='\u{30ff}' | '\u{3400}'..='\u{9fff}' | '\u{ac00}'..='\u{d7af}')
}

/// The word without letter case and accents. Identity has the rules for letters; digits of all
/// scripts are those of ASCII.
fn folded(word: &str) -> String {
    if word.bytes().all(|letter| letter.is_ascii_alphanumeric()) {
        return word[..word.len().min(WORD_CHARS_MAX)].to_ascii_lowercase();
    }
    let mut folded = String::with_capacity(word.len());
    let mut letters = String::new();
    for letter in word.chars().take(WORD_CHARS_MAX) {
        if letter.is_numeric() {
            spell(&mut letters, &mut folded);
            folded.push_str(&compact(letter.encode_utf8(&mut [0; 4])));
        } else {
            letters.push(letter);
        }
    }
    spell(&mut letters, &mut folded);
    folded
}

fn spell(letters: &mut String, folded: &mut String) {
    if !letters.is_empty() {
        folded.push_str(&NameRules::spelled(letters).replace(' ', ""));
        letters.clear();
    }
}

/// Adds the joined form to the first word of compounds: `annalena` for Anna-Lena, `wangwei` for a
/// name in Chinese characters.
fn join_compounds(text: &str, words: &mut [Word]) {
    let mut index = 0;
    while index < words.len() {
        let is_joined = |pair: &[Word]| match &text[pair[0].end..pair[1].start] {
            "-" | "\u{2010}" | "\u{2011}" => true,
            "" => {
                [&pair[0], &pair[1]].iter().all(|word| text[word.start..].starts_with(is_unspaced))
            }
            _ => false,
        };
        let length = 1 + words[index..].windows(2).take_while(|pair| is_joined(pair)).count();
        if (2..=UNSPACED_NAME_CHARS_MAX).contains(&length) {
            let parts = words[index..index + length].iter();
            let joined = parts.map(|word| word.forms.last().map_or("", String::as_str)).collect();
            words[index].add_form(joined);
        }
        index += length;
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    fn check(text: &str, expected: &[&[&str]]) {
        let words = words(text);
        let forms: Vec<Vec<&str>> =
            words.iter().map(|word| word.forms.iter().map(String::as_str).collect()).collect();
        assert_eq!(forms, expected, "{text}");
    }

    #[test]
    fn words_have_forms_without_case_and_accents() {
        check("Anna MÜLLER", &[&["anna"], &["muller"]]);
        check("  O'Neil,  Łukasz! ", &[&["oneil"], &["lukasz"]]);
        check("anna.b+c@mail.example", &[&["anna"], &["b"], &["c"], &["mail"], &["example"]]);
        check("Haus 12b, ٣ Straße", &[&["haus"], &["12b"], &["3"], &["strasse"]]);
        check("Иванов", &[&["иванов", "ivanov"]]);
        check("— & …", &[]);
    }

    #[test]
    fn compounds_are_also_one_word() {
        check("Anna-Lena Vogt", &[&["anna", "annalena"], &["lena"], &["vogt"]]);
        check("王伟", &[&["王", "wang", "wangwei"], &["伟", "wei"]]);
        check("Anna - Lena", &[&["anna"], &["lena"]]);
    }

    #[test]
    fn places_are_those_in_the_text() {
        let text = "Zoë, 王 x\u{301}y";
        let places: Vec<&str> =
            words(text).iter().map(|word| &text[word.start..word.end]).collect();
        assert_eq!(places, ["Zoë", "王", "x\u{301}y"]);
    }

    #[test]
    fn identifiers_are_one_word() {
        assert_eq!(compact("Ada.Byron@Example.com"), "adabyronexamplecom");
        assert_eq!(compact("+49 (170) 123"), "49170123");
    }

    #[test]
    fn long_words_are_cut() {
        assert_eq!(words(&"x".repeat(1_000))[0].main().len(), WORD_CHARS_MAX);
    }
}
