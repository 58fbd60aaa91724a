//! The name of a person in the form in which names are stored and compared.

use std::fmt;

use serde::{Deserialize, Serialize};

/// The name of a person, as one text: `anna maria|kowalska`.
///
/// The words are in lower case, without accents, punctuation and titles. The last name follows the
/// bar. A name without a last name has no bar, and one without a first name begins with it. Only
/// [`NameRules::read`](super::NameRules::read) creates names, so equal texts are equal names.
#[derive(Clone, Debug, PartialEq, Eq, PartialOrd, Ord, Hash, Serialize, Deserialize)]
#[serde(transparent)]
pub struct PersonName(String);

impl PersonName {
    /// The limit of the text. Longer names are not read.
    pub const BYTES_MAX: usize = 128;

    /// The name of these words, if there is any and the text is not too long.
    pub(super) fn of(first: &[String], last: &[String]) -> Option<Self> {
        let bar = if last.is_empty() { "" } else { "|" };
        let text = format!("{}{bar}{}", first.join(" "), last.join(" "));
        (1..=Self::BYTES_MAX).contains(&text.len()).then_some(Self(text))
    }

    /// The name with this text.
    pub(crate) fn of_text(text: &str) -> Self {
        Self(text.to_owned())
    }

    /// The text of a name for people to read: `Anna Maria Kowalska`.
    #[must_use]
    pub fn readable(text: &str) -> String {
        let capitalised = words(text).map(|word| {
            let mut letters = word.chars();
            letters.next().into_iter().flat_map(char::to_uppercase).chain(letters).collect()
        });
        capitalised.collect::<Vec<String>>().join(" ")
    }

    /// The text, which can be a key.
    #[must_use]
    pub fn as_str(&self) -> &str {
        &self.0
    }

    /// The first names, or an empty text.
    #[must_use]
    pub fn first(&self) -> &str {
        self.parts().first
    }

    /// The last names, or an empty text.
    #[must_use]
    pub fn last(&self) -> &str {
        self.parts().last
    }

    /// Whether the text of a name has a first name.
    pub(crate) fn has_first(text: &str) -> bool {
        !Parts::of(text).first.is_empty()
    }

    /// Whether the text of a name has a last name.
    pub(crate) fn has_last(text: &str) -> bool {
        !Parts::of(text).last.is_empty()
    }

    pub(super) fn parts(&self) -> Parts<'_> {
        Parts::of(&self.0)
    }
}

impl fmt::Display for PersonName {
    fn fmt(&self, formatter: &mut fmt::Formatter<'_>) -> fmt::Result {
        let Parts { first, last } = self.parts();
        let space = if first.is_empty() || last.is_empty() { "" } else { " " };
        write!(formatter, "{first}{space}{last}")
    }
}

/// The characters between the words of the text of a name.
pub(super) const GAPS: [char; 2] = [' ', '|'];

/// The two parts of the text of a name. Either may be empty.
#[derive(Clone, Copy, Debug)]
pub(super) struct Parts<'a> {
    pub(super) first: &'a str,
    pub(super) last: &'a str,
}

impl<'a> Parts<'a> {
    pub(super) fn of(text: &'a str) -> Self {
        let (first, last) = text.split_once('|').unwrap_or((text, ""));
        Self { first, last }
    }

    /// The ways to divide the text of a name later than it is, from the earliest on. A first part
    /// then has the bar as a gap.
    pub(super) fn later(text: &'a str) -> impl Iterator<Item = Self> {
        let bar = text.find('|').filter(|bar| *bar > 0);
        let ends = text.match_indices(' ').map(|(at, _)| at).chain([text.len()]);
        ends.filter(move |end| bar.is_some_and(|bar| *end > bar))
            .map(|end| Self { first: &text[..end], last: text[end..].trim_start() })
    }
}

/// The words of a part.
pub(super) fn words(part: &str) -> impl Iterator<Item = &str> + Clone {
    part.split(GAPS).filter(|word| !word.is_empty())
}
