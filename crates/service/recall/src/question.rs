//! The terms of a question, and the words that match them.

use std::borrow::Cow;
use std::cell::LazyCell;

use crate::language::Languages;
use crate::words::{is_hiragana, is_unspaced, words};

/// The terms of a question that count.
const TERMS_MAX: usize = Terms::BITS as usize;
/// The character between two wordings of a question.
const OR: char = '|';
/// The strength of another form of a term, where the term itself has 1.
pub(crate) const SAME_STEM: f32 = 0.9;
/// The strength of a part of a compound, and of a form that no stemmer knows.
const SIMILAR: f32 = 0.4;
/// The letters that similar words have in common.
const SHARED_LETTERS_MIN: usize = 5;
/// The letters in which the endings of similar words can differ.
const ENDING_LETTERS_MAX: usize = 3;
/// The letters of each part of a compound.
const PART_LETTERS_MIN: usize = 4;

/// A set of terms, with a bit for each.
pub(crate) type Terms = u128;

/// A word of a question.
pub(crate) struct Term {
    /// The word without accents.
    plain: String,
    /// Its stem by each stemmer. Empty if only the word itself matches.
    stems: Vec<String>,
    /// Its share in a score, where a whole word has 1.
    pub(crate) weight: f32,
}

/// The term that a word matches best.
#[derive(Clone, Copy)]
pub(crate) struct Match {
    pub(crate) term: usize,
    pub(crate) strength: f32,
}

/// A question.
pub(crate) struct Question {
    pub(crate) terms: Vec<Term>,
    /// The terms of each wording.
    pub(crate) wordings: Vec<Terms>,
    languages: Languages,
}

impl Question {
    /// Reads a question about a history with these counts of words. Its function words count only
    /// if it has no others.
    pub(crate) fn new(text: &str, occurrences: impl Fn(&str) -> u32) -> Self {
        let mut words = words(text);
        let languages = Languages::of(&words, occurrences);
        let has_meaning = |word: &String| !languages.function_words.contains(word.as_str());
        if words.iter().any(has_meaning) {
            words.retain(has_meaning);
        }
        let mut question = Self { terms: Vec::new(), wordings: Vec::new(), languages };
        for word in &words {
            if question.terms.len() == TERMS_MAX {
                break;
            }
            if question.match_of(word).is_none_or(|known| known.strength < SAME_STEM) {
                let stems = if is_inflected(word) { question.stems(word) } else { Vec::new() };
                question.terms.push(Term {
                    plain: plain(word).into(),
                    stems,
                    weight: weight(word),
                });
            }
        }
        let wordings = text.split(OR).filter_map(|wording| question.terms_of(wording, &words));
        question.wordings = wordings.filter(|terms| *terms != 0).collect();
        question
    }

    /// The terms of the words of a wording that count. None if one is beyond the limit.
    fn terms_of(&self, wording: &str, counted: &[String]) -> Option<Terms> {
        words(wording).iter().filter(|word| counted.contains(word)).try_fold(0, |terms, word| {
            let found = self.match_of(word).filter(|found| found.strength >= SAME_STEM)?;
            Some(terms | 1 << found.term)
        })
    }

    /// The term that a word matches, if any.
    pub(crate) fn match_of(&self, word: &str) -> Option<Match> {
        let plain = plain(word);
        if let Some(term) = self.terms.iter().position(|term| term.plain == plain) {
            return Some(Match { term, strength: 1.0 });
        }
        if !is_inflected(word) {
            return None;
        }
        // Stemming is slow, and leaves the start of a word as it is.
        let stems = LazyCell::new(|| self.stems(word));
        let has_stem = |term: &Term| {
            shared_start(&term.plain, &plain) >= 2
                && term.stems.iter().zip(stems.iter()).any(|(own, other)| own == other)
        };
        let by_stem = self.terms.iter().position(has_stem);
        let found = by_stem.map(|term| Match { term, strength: SAME_STEM }).or_else(|| {
            let term = self.terms.iter().position(|term| term.is_similar_to(&plain))?;
            Some(Match { term, strength: SIMILAR })
        });
        found.filter(|_| !self.languages.function_words.contains(word))
    }

    fn stems(&self, word: &str) -> Vec<String> {
        let stemmers = self.languages.stemmers.iter();
        stemmers.map(|stemmer| plain(&stemmer.stem(word)).into_owned()).collect()
    }
}

impl Term {
    fn is_similar_to(&self, word: &str) -> bool {
        let Some(stem) = self.stems.iter().min_by_key(|stem| stem.len()) else { return false };
        let shared = shared_start(&self.plain, word);
        let ending = self.plain.len().max(word.len()) - shared;
        shared >= SHARED_LETTERS_MIN && ending <= ENDING_LETTERS_MAX
            || is_part(&self.plain, word)
            || stem.len() >= SHARED_LETTERS_MIN && is_part(stem, word)
            || word.len() >= SHARED_LETTERS_MIN && is_part(word, &self.plain)
    }
}

/// Whether a word is a part of a compound. A short one is within many words by chance.
fn is_part(part: &str, compound: &str) -> bool {
    if part.len() < PART_LETTERS_MIN || compound.len() < part.len() + PART_LETTERS_MIN {
        return false;
    }
    match part.len() > SHARED_LETTERS_MIN {
        true => compound.contains(part),
        false => compound.starts_with(part) || compound.ends_with(part),
    }
}

fn shared_start(a: &str, b: &str) -> usize {
    a.bytes().zip(b.bytes()).take_while(|(a, b)| a == b).count()
}

/// Whether a word can have other forms. A number or an id has none.
fn is_inflected(word: &str) -> bool {
    !word.contains(|letter: char| letter.is_numeric() || is_unspaced(letter))
}

/// A word in Latin letters without accents, as people type it in haste.
fn plain(word: &str) -> Cow<'_, str> {
    if word.is_ascii() || word.starts_with(is_unspaced) {
        return Cow::Borrowed(word);
    }
    let latin = any_ascii::any_ascii(word).to_ascii_lowercase();
    if latin.is_empty() { Cow::Borrowed(word) } else { Cow::Owned(latin) }
}

/// Pairs of characters overlap, and those in hiragana are mostly grammar.
fn weight(word: &str) -> f32 {
    match word {
        _ if !word.starts_with(is_unspaced) => 1.0,
        _ if word.contains(is_hiragana) => 0.15,
        _ if word.chars().count() == 1 => 0.3,
        _ => 0.6,
    }
}
