//! The terms that a word of a query matches.
//!
//! | matcher | finds |
//! |---|---|
//! | [`WordMatcher`] | words, in any field |
//! | [`NameMatcher`] | names by their first letters, without their gaps, and by their sound |
//! | [`IdentifierMatcher`] | identifiers as a whole |
//! | [`AddressMatcher`] | domains, email addresses and URLs as a whole, in any field |
//! | [`NumberMatcher`] | traits with a number or a date in a range |

use std::collections::{BTreeMap, BTreeSet};
use std::fmt;
use std::ops::{Bound, RangeBounds};

use acquaint_identity::NameRules;

use super::ranking::Quality;
use super::terms_query::{Lookup, TermMatcher};
use super::typos::{TypoBudget, Typos};
use crate::Field;
use crate::field::SEPARATOR;
use crate::index::{Class, START_CHARS_MAX, Terms};
use crate::text::{self, Word};

/// The shortest beginning of an identifier that matches.
const IDENTIFIER_PREFIX_MIN: usize = 3;

/// Finds a word in any field.
pub(super) struct WordMatcher {
    /// The words that match as a whole.
    whole: BTreeMap<String, Quality>,
    /// The other forms of a first name, which only match in names.
    nicknames: BTreeSet<String>,
    /// The beginnings of words that match.
    prefixes: Vec<String>,
    /// The beginnings that only match in names.
    beginnings: Vec<String>,
    typos: Vec<Typos>,
}

impl WordMatcher {
    /// The same word only, as in a phrase.
    pub(super) fn exact(word: &Word) -> Self {
        Self {
            whole: BTreeMap::from([(word.main().to_owned(), Quality::EXACT)]),
            nicknames: BTreeSet::new(),
            prefixes: Vec::new(),
            beginnings: Vec::new(),
            typos: Vec::new(),
        }
    }

    /// A word with its other forms. `compounds` are the words that it forms with those beside it.
    pub(super) fn new(
        word: &Word,
        compounds: &[String],
        is_prefix: bool,
        typos: Option<&TypoBudget>,
        names: &NameRules,
    ) -> Self {
        let mut matcher = Self::exact(word);
        for form in word.forms.iter().skip(1) {
            matcher.whole.entry(form.clone()).or_insert(Quality::SCRIPT);
        }
        for compound in compounds {
            matcher.whole.entry(compound.clone()).or_insert(Quality::COMPOUND);
        }
        for form in names.other_forms(word.main()) {
            matcher.nicknames.extend(text::words(&form).first().map(|word| word.main().to_owned()));
        }
        if is_prefix {
            let is_long = |form: &&String| form.chars().count() > START_CHARS_MAX;
            matcher.prefixes = word.forms.iter().filter(is_long).cloned().collect();
        }
        if let Some(budget) = typos {
            let typos = word.forms.iter().flat_map(|form| budget.typos(form, is_prefix));
            matcher.typos = typos.collect();
        }
        matcher
    }

    /// Also finds the names that begin with the word.
    pub(super) fn add_beginnings(&mut self, word: &Word) {
        let is_long = |form: &&String| {
            form.chars().count() > START_CHARS_MAX && !form.contains(char::is_numeric)
        };
        self.beginnings.extend(word.forms.iter().filter(is_long).cloned());
    }
}

impl TermMatcher for WordMatcher {
    fn has_positions(&self) -> bool {
        true
    }

    fn lookups(&self, terms: Terms) -> Vec<Lookup> {
        let whole =
            self.whole.keys().chain(&self.nicknames).map(|word| {
                Lookup::Prefix(format!("{}{SEPARATOR}", terms.start(Class::Word, word)))
            });
        let prefixes = self
            .prefixes
            .iter()
            .chain(&self.beginnings)
            .map(|prefix| Lookup::Prefix(terms.start(Class::Word, prefix)));
        let typos = self.typos.iter().map(|typos| Lookup::Typos(typos.terms(terms)));
        whole.chain(prefixes).chain(typos).collect()
    }

    fn quality(&self, class: Class, content: &str, field: Field<'_>) -> Option<Quality> {
        if class != Class::Word {
            return None;
        }
        let whole = self.whole.get(content).copied();
        let is_nickname = field == Field::Name && self.nicknames.contains(content);
        let prefixes = self.prefixes.iter().filter(|prefix| content.starts_with(prefix.as_str()));
        let begins = field.is_name() && self.beginnings.iter().any(|one| content.starts_with(one));
        // A reference with another letter is that of another customer.
        let typos = self.typos.iter().filter(|_| !matches!(field, Field::Reference(..)));
        let typos = typos.filter_map(|typos| typos.quality(content));
        whole
            .into_iter()
            .chain(begins.then_some(Quality::BEGINNING))
            .chain(is_nickname.then_some(Quality::NICKNAME))
            .chain(prefixes.map(|prefix| Quality::prefix(prefix, content)))
            .chain(typos)
            .max()
    }
}

impl fmt::Debug for WordMatcher {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        f.debug_struct("WordMatcher").field("whole", &self.whole).finish_non_exhaustive()
    }
}

/// Finds names by their first letters, without their gaps, and by their sound.
#[derive(Debug)]
pub(super) struct NameMatcher {
    start: Option<String>,
    sound: Option<String>,
    joined: Vec<String>,
}

impl NameMatcher {
    /// The matcher of a word and its compounds.
    pub(super) fn new(
        word: &Word,
        compounds: &[String],
        is_prefix: bool,
        is_similar: bool,
    ) -> Self {
        let start = word.main();
        let is_start = is_prefix && start.chars().count() <= START_CHARS_MAX;
        let sound = word.forms.iter().find_map(|form| text::sound(form));
        // The other forms of `Anna-Lena` are among the compounds.
        let joined = word.forms.iter().take(1).chain(compounds).cloned().collect();
        Self {
            start: is_start.then(|| start.to_owned()),
            sound: sound.filter(|_| is_similar),
            joined,
        }
    }
}

impl TermMatcher for NameMatcher {
    fn lookups(&self, terms: Terms) -> Vec<Lookup> {
        let lookup = |class, content: &String| {
            Lookup::Prefix(format!("{}{SEPARATOR}", terms.start(class, content)))
        };
        let start = self.start.iter().map(|start| lookup(Class::Start, start));
        let sound = self.sound.iter().map(|sound| lookup(Class::Sound, sound));
        let joined = self.joined.iter().map(|joined| lookup(Class::Joined, joined));
        start.chain(sound).chain(joined).collect()
    }

    fn quality(&self, class: Class, content: &str, _: Field<'_>) -> Option<Quality> {
        let (expected, quality) = match class {
            Class::Start => (&self.start, Quality::START),
            Class::Sound => (&self.sound, Quality::SOUND),
            Class::Joined if self.joined.iter().any(|one| one == content) => {
                return Some(Quality::COMPOUND);
            }
            _ => return None,
        };
        (expected.as_deref() == Some(content)).then_some(quality)
    }
}

/// Finds identifiers as a whole, in any punctuation.
#[derive(Debug)]
pub(super) struct IdentifierMatcher {
    text: String,
    is_prefix: bool,
}

impl IdentifierMatcher {
    /// The matcher of a text. None if it is too short.
    pub(super) fn new(text: &str, is_prefix: bool) -> Option<Self> {
        let text = text::compact(text);
        let is_prefix = is_prefix && text.len() >= IDENTIFIER_PREFIX_MIN;
        (!text.is_empty()).then_some(Self { text, is_prefix })
    }
}

impl TermMatcher for IdentifierMatcher {
    fn lookups(&self, terms: Terms) -> Vec<Lookup> {
        let start = terms.start(Class::Whole, &self.text);
        vec![Lookup::Prefix(if self.is_prefix { start } else { format!("{start}{SEPARATOR}") })]
    }

    fn quality(&self, class: Class, content: &str, _: Field<'_>) -> Option<Quality> {
        if class != Class::Whole || !content.starts_with(&self.text) {
            return None;
        }
        match content.len() == self.text.len() {
            true => Some(Quality::IDENTIFIER),
            false => self.is_prefix.then(|| Quality::prefix(&self.text, content)),
        }
    }
}

/// Finds a domain, an email address or a URL as a whole.
#[derive(Debug)]
pub(super) struct AddressMatcher {
    pub(super) address: String,
}

impl TermMatcher for AddressMatcher {
    fn lookups(&self, terms: Terms) -> Vec<Lookup> {
        vec![Lookup::Prefix(format!("{}{SEPARATOR}", terms.start(Class::Address, &self.address)))]
    }

    fn quality(&self, class: Class, content: &str, _: Field<'_>) -> Option<Quality> {
        (class == Class::Address && content == self.address).then_some(Quality::ADDRESS)
    }
}

/// Finds traits with a value in a range.
#[derive(Debug)]
pub(super) struct NumberMatcher {
    /// The name of the trait, and the separator.
    pub(super) name: String,
    /// The ends of the range, in the form of [`sortable`](crate::span::sortable).
    pub(super) from: Bound<String>,
    pub(super) to: Bound<String>,
}

impl TermMatcher for NumberMatcher {
    fn lookups(&self, terms: Terms) -> Vec<Lookup> {
        let start = terms.start(Class::Number, &self.name);
        let (Bound::Included(from) | Bound::Excluded(from)) = &self.from else {
            return vec![Lookup::Prefix(start)];
        };
        // `quality` decides on the other end.
        vec![Lookup::Range(format!("{start}{from}"), start)]
    }

    fn quality(&self, class: Class, content: &str, _: Field<'_>) -> Option<Quality> {
        let value = content.strip_prefix(&self.name)?;
        let range = (self.from.as_ref().map(String::as_str), self.to.as_ref().map(String::as_str));
        (class == Class::Number && RangeBounds::<str>::contains(&range, value))
            .then_some(Quality::EXACT)
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    fn quality(matcher: &dyn TermMatcher, class: Class, content: &str) -> Option<Quality> {
        matcher.quality(class, content, Field::Name)
    }

    #[test]
    fn a_word_matches_its_forms() {
        let words = text::words("Bob");
        let compounds = ["boblee".to_owned()];
        let matcher = WordMatcher::new(
            &words[0],
            &compounds,
            true,
            Some(&TypoBudget::default()),
            NameRules::standard(),
        );
        for (content, expected) in [
            ("bob", Some(Quality::EXACT)),
            ("robert", Some(Quality::NICKNAME)),
            ("boblee", Some(Quality::COMPOUND)),
            ("bobby", Some(Quality::prefix("bob", "bobby").max(Quality::NICKNAME))),
            ("bobsled", Some(Quality::prefix("bob", "bobsled"))),
            ("rob", Some(Quality::NICKNAME)),
            ("peter", None),
        ] {
            assert_eq!(quality(&matcher, Class::Word, content), expected, "{content}");
        }
        assert_eq!(matcher.quality(Class::Word, "robert", Field::Trait("city")), None);
        assert_eq!(quality(&matcher, Class::Start, "bob"), None);
    }

    #[test]
    fn identifiers_match_as_a_whole_or_from_their_start() {
        let matcher = IdentifierMatcher::new("Ada@ex", true);
        let matcher = matcher.expect("it has letters");
        assert_eq!(quality(&matcher, Class::Whole, "adaex"), Some(Quality::IDENTIFIER));
        assert!(quality(&matcher, Class::Whole, "adaexamplecom").is_some());
        assert_eq!(quality(&matcher, Class::Whole, "xadaex"), None);
        assert!(IdentifierMatcher::new("—", true).is_none());
    }
}
