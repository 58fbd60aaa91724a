//! Reads names from the fields of a message, as different senders fill them.

use std::collections::BTreeSet;

use super::{NameRules, PersonName, first_names, spelling};

/// The limit of a field. Longer ones contain no name.
const FIELD_BYTES_MAX: usize = 4 * PersonName::BYTES_MAX;

/// Words that begin a first name and are none alone: Abd Allah and Abd Rahman are two people.
const FIRST_NAME_BEGINNINGS: [&str; 13] = [
    "abd", "abdal", "abdel", "abdu", "abdul", "abdur", "abou", "abu", "thi", "xiao", "عبد", "ابو",
    "ام",
];

/// The fields of a message that contain a name, unchanged.
#[derive(Clone, Copy, Debug, Default)]
pub struct NameFields<'a> {
    /// The first name.
    pub first: Option<&'a str>,
    /// The last name.
    pub last: Option<&'a str>,
    /// The full name. It counts if there is no first name.
    pub full: Option<&'a str>,
}

impl NameRules {
    /// The name that the fields contain. Titles are dropped, and a stand-in is no name.
    ///
    /// Senders write full names into the field for first names, repeat the last name, or write the
    /// last name first. A word that is no known first name then counts as a last name.
    #[must_use]
    pub fn read(&self, fields: &NameFields<'_>) -> Option<PersonName> {
        let field = |text: Option<&str>| {
            let text = text.filter(|text| text.len() <= FIELD_BYTES_MAX && !text.contains('@'));
            self.comma_order(text.unwrap_or_default())
        };
        let (mut first, mut last) = (field(fields.first), self.words(fields.last.unwrap_or("")));
        let is_full = first.is_empty();
        if is_full {
            first = field(fields.full);
            // The field also contains the names of companies.
            if !first.iter().any(|word| first_names::is_known(word)) {
                first.clear();
            }
        }
        let has_last = !last.is_empty();
        if !is_full && !has_last && is_one_hyphenated_name(fields.first.unwrap_or(""), &first) {
            // The alphabet of a word and a title at its end depend on all of its letters.
            first = self.words(&first.concat());
        }
        // Each change removes a word or moves it to the last name, so this ends.
        while self.clean(&mut first)
            | self.clean(&mut last)
            | remove_repeated(&mut first, &mut last)
            | (last.is_empty() && split(&mut first, &mut last, is_full && !has_last))
        {}
        let all = [first.as_slice(), last.as_slice()].concat();
        if is_phrases(&all, &self.stand_ins) {
            return None;
        }
        PersonName::of(&first, &last)
    }

    /// The words of a field. A comma separates a last name from the first name after it.
    fn comma_order(&self, text: &str) -> Vec<String> {
        if let Some((last, first)) = text.split_once([',', '\u{ff0c}']) {
            let (last, first) = (self.words(last), self.words(first));
            return [first, last].concat();
        }
        self.words(text)
    }

    fn words(&self, text: &str) -> Vec<String> {
        let mut found = Vec::new();
        if text.len() > FIELD_BYTES_MAX || text.contains('@') {
            return found;
        }
        for written in text.split_whitespace() {
            let words = spelling::words(written);
            // `Ph.D.` and `Sig.ra` are one word, `A.M.` is two initials.
            let joined = words.concat();
            if words.len() > 1 && joined.chars().count() > 2 && self.titles.contains(&joined) {
                found.push(joined);
            } else {
                found.extend(words.iter().map(|word| self.without_suffix(word).to_owned()));
            }
        }
        self.clean(&mut found);
        found
    }

    /// The word without a title that is written directly after the name, as in 山田様.
    fn without_suffix<'a>(&self, word: &'a str) -> &'a str {
        if !spelling::is_unspaced(word) {
            return word;
        }
        let names = self.titles.iter().filter_map(|title| word.strip_suffix(title.as_str()));
        names.filter(|name| !name.is_empty()).min_by_key(|name| name.len()).unwrap_or(word)
    }

    /// Removes titles at both ends, and everything if it is a stand-in.
    fn clean(&self, name: &mut Vec<String>) -> bool {
        let before = name.len();
        name.retain(|word| !is_repeated_letter(word));
        while let Some(length) = phrase_at_start(name, &self.titles) {
            name.drain(..length);
        }
        while let Some(length) = phrase_at_end(name, &self.titles) {
            name.truncate(name.len() - length);
        }
        if is_phrases(name, &self.stand_ins) {
            name.clear();
        }
        name.len() != before
    }
}

/// Whether a field is one first name with a hyphen, such as Ji-ho, that [`split`] would take for a
/// full name.
fn is_one_hyphenated_name(field: &str, words: &[String]) -> bool {
    let has_hyphen = field.contains(['-', '\u{2010}', '\u{2011}', '\u{2013}']);
    let is_unknown = |word: &String| !spelling::is_initial(word) && !first_names::is_known(word);
    has_hyphen
        && !field.trim().contains(|one: char| one.is_whitespace() || one == ',')
        && words.first().is_some_and(is_unknown)
}

/// Whether the word is one letter, three times or more, as in `xxx`.
fn is_repeated_letter(word: &str) -> bool {
    let first = word.chars().next().unwrap_or(' ');
    first.is_lowercase() && word.chars().count() > 2 && word.chars().all(|letter| letter == first)
}

/// Removes a last name that the other field repeats.
fn remove_repeated(first: &mut Vec<String>, last: &mut Vec<String>) -> bool {
    if first.is_empty() || last.is_empty() {
        return false;
    }
    if first == last {
        last.clear();
    } else if first.ends_with(last) {
        first.truncate(first.len() - last.len());
    } else if first.starts_with(last) {
        first.drain(..last.len());
    } else if last.starts_with(first) {
        last.drain(..first.len());
    } else if last.ends_with(first) {
        last.truncate(last.len() - first.len());
    } else {
        return false;
    }
    true
}

/// Moves words that are no first names to the last name. In a full name the last word is always one
/// of it.
fn split(first: &mut Vec<String>, last: &mut Vec<String>, is_full: bool) -> bool {
    let is_first_name = |word: &String| spelling::is_initial(word) || first_names::is_known(word);
    if first.len() < 2 {
        return false;
    }
    let leading = first.iter().take_while(|word| is_first_name(word)).count();
    let leading = leading.max(begun_name_words(first));
    if leading == first.len() {
        if is_full {
            last.extend(first.pop());
        }
        return is_full;
    }
    let trailing = first.iter().rev().take_while(|word| is_first_name(word)).count();
    if leading == 0 && trailing > 0 {
        // The last name comes first.
        *last = first.drain(..first.len() - trailing).collect();
    } else {
        *last = first.split_off(leading.max(1));
    }
    true
}

/// The number of words of a first name that begins with a word such as Abd. Zero for other names.
fn begun_name_words(name: &[String]) -> usize {
    match name {
        [first, article, _, ..] if first == "abd" && matches!(article.as_str(), "al" | "el") => 3,
        [first, _, ..] if FIRST_NAME_BEGINNINGS.contains(&first.as_str()) => 2,
        _ => 0,
    }
}

/// Whether the words are nothing but phrases of the list.
fn is_phrases(name: &[String], phrases: &BTreeSet<String>) -> bool {
    let mut rest = name;
    while let Some(length) = phrase_at_start(rest, phrases) {
        rest = &rest[length..];
    }
    rest.is_empty() && !name.is_empty()
}

/// The number of words of the longest phrase at the start.
fn phrase_at_start(name: &[String], phrases: &BTreeSet<String>) -> Option<usize> {
    let longest = name.len().min(NameRules::PHRASE_WORDS_MAX);
    (1..=longest).rev().find(|length| phrases.contains(&name[..*length].join(" ")))
}

fn phrase_at_end(name: &[String], phrases: &BTreeSet<String>) -> Option<usize> {
    let longest = name.len().min(NameRules::PHRASE_WORDS_MAX);
    (1..=longest).rev().find(|length| phrases.contains(&name[name.len() - length..].join(" ")))
}
