//! The words of consents, states and totals, from `config/import/words.toml`.

use std::collections::BTreeMap;
use std::sync::LazyLock;

use regex::Regex;
use serde::Deserialize;

use super::column_names::comparable;

pub(super) static WORDS: LazyLock<Words> = LazyLock::new(|| {
    toml::from_str(include_str!("../../../../../config/import/words.toml"))
        .expect("the words are valid")
});

/// The content of the file, which explains the members.
#[derive(Deserialize)]
pub(super) struct Words {
    pub(super) granted: List,
    pub(super) refused: List,
    pub(super) undecided: List,
    pub(super) subscriptions: List,
    pub(super) cancelled: List,
    pub(super) refunded: List,
    pub(super) patterns: Patterns,
    pub(super) purposes: BTreeMap<String, List>,
}

#[derive(Deserialize)]
pub(super) struct Patterns {
    pub(super) consent: Pattern,
    pub(super) refusal: Pattern,
    pub(super) negation: Pattern,
    pub(super) detail: Pattern,
    pub(super) filler: Pattern,
    pub(super) total: Pattern,
    pub(super) footer: Pattern,
}

/// Words with spaces between them.
#[derive(Deserialize)]
pub(super) struct List(String);

impl List {
    pub(super) fn has(&self, text: &str) -> bool {
        let text = comparable(text);
        self.0.split_ascii_whitespace().any(|word| word == text)
    }
}

/// A regular expression for the words of a text.
#[derive(Deserialize)]
#[serde(try_from = "String")]
pub(super) struct Pattern(Regex);

impl TryFrom<String> for Pattern {
    type Error = regex::Error;

    fn try_from(text: String) -> Result<Self, regex::Error> {
        Regex::new(&text).map(Self)
    }
}

impl Pattern {
    pub(super) fn is_in(&self, text: &str) -> bool {
        self.0.is_match(&words(text))
    }

    /// The words of a text without the matches.
    pub(super) fn removed(&self, text: &str) -> String {
        self.0.replace_all(&words(text), " ").trim().to_owned()
    }
}

/// Lower-case ASCII words. A capital after a small letter begins one.
fn words(text: &str) -> String {
    let (mut words, mut previous) = (String::with_capacity(text.len()), ' ');
    for character in any_ascii::any_ascii(text).chars() {
        if character.is_alphanumeric() {
            let is_start =
                !previous.is_alphanumeric() || previous.is_lowercase() && character.is_uppercase();
            if is_start && !words.is_empty() {
                words.push(' ');
            }
            words.push(character.to_ascii_lowercase());
        }
        previous = character;
    }
    words
}
