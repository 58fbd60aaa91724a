//! The languages of a question and of a history, told by their function words.

use std::collections::{BTreeMap, BTreeSet};
use std::sync::LazyLock;

use frostem::Stemmer;

use crate::words::words;

/// The language of the names of events and properties.
const STANDARD: &str = "english";
/// Stemmers that change only words of their own script, and therefore always apply.
const OF_OWN_SCRIPT: [&str; 2] = ["russian", "greek"];
/// The function words that show the language of a question. `hat` alone is not German.
const TELLING_WORDS_MIN: usize = 2;
/// The name of the list that is no language.
const EARLIER: &str = "earlier";

type WordList = BTreeSet<&'static str>;

static LISTS: LazyLock<BTreeMap<&str, WordList>> = LazyLock::new(|| {
    let mut lists: BTreeMap<_, WordList> = BTreeMap::new();
    let lines = include_str!("languages.txt").lines().filter(|line| !line.starts_with('#'));
    for (name, words) in lines.filter_map(|line| line.split_once(' ')) {
        lists.entry(name).or_default().extend(words.split(' '));
    }
    lists
});

/// The languages of a search.
pub(crate) struct Languages {
    /// The stemmers of the question and of the history.
    pub(crate) stemmers: Vec<Stemmer>,
    /// The function words of the question's language.
    pub(crate) function_words: &'static WordList,
}

/// The function words of one language that were found.
#[derive(PartialEq, Eq, PartialOrd, Ord)]
struct Count {
    in_question: usize,
    in_history: u32,
    name: &'static str,
}

impl Languages {
    /// The languages of the words of a question, and of a history with these counts of words.
    pub(crate) fn of(question: &[String], occurrences: impl Fn(&str) -> u32) -> Self {
        let lists = LISTS.iter().filter(|(name, _)| **name != EARLIER);
        let counts = Vec::from_iter(lists.map(|(name, list)| Count {
            in_question: question.iter().filter(|word| list.contains(word.as_str())).count(),
            // Single letters are mostly parts of ids.
            in_history: list.iter().filter(|word| word.len() > 1).map(|w| occurrences(w)).sum(),
            name,
        }));
        let most = counts.iter().map(|count| count.in_history).max().unwrap_or(0);
        let is_used = |count: &&Count| count.name == STANDARD || 2 * count.in_history > most;
        let possible =
            counts.iter().filter(|count| is_used(count) || count.in_question >= TELLING_WORDS_MIN);
        let of_question = possible.max().map_or(STANDARD, |count| count.name);

        let mut names = BTreeSet::from_iter(counts.iter().filter(is_used).map(|count| count.name));
        names.insert(of_question);
        names.extend(OF_OWN_SCRIPT);
        let stemmers = names.into_iter().filter_map(|name| Stemmer::try_from_name(name).ok());
        Self { stemmers: stemmers.collect(), function_words: &LISTS[of_question] }
    }
}

/// Whether a question asks for an earlier value, as "Where did she live before?" does.
pub fn asks_for_earlier(question: &str) -> bool {
    words(question).iter().any(|word| LISTS[EARLIER].contains(word.as_str()))
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn each_language_has_a_stemmer() {
        for name in LISTS.keys().filter(|name| **name != EARLIER) {
            assert!(Stemmer::try_from_name(name).is_ok(), "{name}");
        }
    }
}
