//! A text of a query, with all the ways in which it can match.
//!
//! ```text
//! "ada.byron@ex" ─┬─ words:       ada · byron · ex…
//!                 └─ identifier:  adabyronex…
//! "0170 1234"    ─┬─ words:       0170 · 1234
//!                 ├─ identifier:  01701234
//!                 └─ digits:      …1701234…
//! ```
//!
//! - The best way counts. A way that covers several words at once has the points of all of them.
//! - [`TextClause::query`] asks the index, and [`TextClause::find`] a single profile. Both use the
//!   same matchers, and a test compares them.

use std::collections::BTreeSet;
use std::sync::Arc;

use tantivy::query::{
    BooleanQuery, BoostQuery, ConstScoreQuery, DisjunctionMaxQuery, EmptyQuery, PhraseQuery, Query,
    TermQuery,
};
use tantivy::schema::IndexRecordOption;
use tantivy::{Score, Term};

use super::ranking::Quality;
use super::serial_union::SerialUnion;
use super::terms_query::{Scope, TermMatcher, TermsQuery, after};
use super::values::{FieldValue, Found, Values};
use crate::field::SEPARATOR;
use crate::index::{Class, PHONE, Schema, Snapshot, Terms, phone_digits, phone_parts};
use crate::{Field, Period};

/// Fields in which a phrase is searched, at most. Those with the highest weight come first.
const PHRASE_FIELDS_MAX: usize = 50;

/// A text of a query.
pub(super) struct TextClause {
    /// The text.
    pub(super) text: String,
    pub(super) scope: Scope,
    pub(super) ways: Vec<Way>,
    /// Whether a partial match can do without it.
    pub(super) is_optional: bool,
}

/// A way in which a text can match.
pub(super) enum Way {
    /// Each word matches, in any field.
    Words(Vec<WordPart>),
    /// An identifier or an address matches as a whole. The number is that of the words.
    Identifier(Arc<dyn TermMatcher>, usize),
    /// A phone number has these digits in a row. The number is that of the words.
    Digits(String, usize),
    /// A value has these words in a row.
    Phrase(Vec<String>),
}

/// A word, with its matchers.
pub(super) struct WordPart {
    pub(super) word: String,
    pub(super) matchers: Vec<Arc<dyn TermMatcher>>,
}

impl TextClause {
    /// The query for the index.
    pub(super) fn query(&self, index: &Snapshot) -> tantivy::Result<Box<dyn Query>> {
        let mut ways = Vec::new();
        for way in &self.ways {
            match way {
                Way::Words(parts) => {
                    let parts = parts.iter().map(|part| self.part_query(part, index)).collect();
                    ways.push(one_or(parts, |parts| Box::new(BooleanQuery::intersection(parts))));
                }
                Way::Identifier(matcher, words) => {
                    let query = self.terms_query(matcher, index);
                    ways.push(Box::new(BoostQuery::new(query, *words as Score)));
                }
                Way::Digits(digits, words) => {
                    ways.extend(self.digits_queries(digits, *words, index))
                }
                Way::Phrase(words) => ways.extend(self.phrase_queries(words, index)?),
            }
        }
        Ok(one_or(ways, |ways| Box::new(DisjunctionMaxQuery::new(ways))))
    }

    fn part_query(&self, part: &WordPart, index: &Snapshot) -> Box<dyn Query> {
        let queries = part.matchers.iter().map(|matcher| self.terms_query(matcher, index));
        one_or(queries.collect(), |queries| Box::new(DisjunctionMaxQuery::new(queries)))
    }

    fn terms_query(&self, matcher: &Arc<dyn TermMatcher>, index: &Snapshot) -> Box<dyn Query> {
        let Schema { words, keys, .. } = &index.schema;
        let field = if matcher.has_positions() { *words } else { *keys };
        let (scope, matcher) = (self.scope.clone(), Arc::clone(matcher));
        Box::new(TermsQuery { field, scope, matcher })
    }

    fn digits_queries(
        &self,
        digits: &str,
        words: usize,
        index: &Snapshot,
    ) -> impl Iterator<Item = Box<dyn Query>> {
        let field = Field::Identifier(PHONE);
        let is_included = self.scope.includes(field);
        [true, false].into_iter().filter(move |_| is_included).map(move |is_end| {
            let quality = Quality::digits(digits.len(), is_end);
            let parts = phone_parts(digits, is_end);
            let terms =
                parts.iter().map(|part| self.scope.terms.in_field(Class::Digits, part, field));
            in_a_row(terms.collect(), index, points(quality, field, words))
        })
    }

    /// A query for each field that has all words of a phrase.
    fn phrase_queries(
        &self,
        words: &[String],
        index: &Snapshot,
    ) -> tantivy::Result<Vec<Box<dyn Query>>> {
        let mut common: Option<BTreeSet<String>> = None;
        for word in words {
            let fields = self.fields_with(word, index)?;
            common = Some(match common {
                Some(common) => common.intersection(&fields).cloned().collect(),
                None => fields,
            });
        }
        let common = common.unwrap_or_default();
        // Each expiry is a field of its own, so the limit would leave out customers.
        let expires = |field: &Field<'_>| matches!(field, Field::Preference(_, period) if *period != Period::ALWAYS);
        let (expiring, mut fields): (Vec<_>, Vec<_>) =
            common.iter().filter_map(|field| Field::decode(field)).partition(expires);
        fields.sort_by_key(|field| std::cmp::Reverse(field.weight()));
        let query = |field: &Field<'_>| {
            let terms =
                words.iter().map(|word| self.scope.terms.in_field(Class::Word, word, *field));
            in_a_row(terms.collect(), index, points(Quality::PHRASE, *field, words.len()))
        };
        let mut queries: Vec<_> = fields.iter().take(PHRASE_FIELDS_MAX).map(query).collect();
        if let Some(field) = expiring.first() {
            let any = Box::new(SerialUnion(expiring.iter().map(query).collect()));
            let points = points(Quality::PHRASE, *field, words.len());
            queries.push(Box::new(ConstScoreQuery::new(any, points as Score)));
        }
        Ok(queries)
    }

    /// The fields that have a word in any profile.
    fn fields_with(&self, word: &str, index: &Snapshot) -> tantivy::Result<BTreeSet<String>> {
        let start = format!("{}{SEPARATOR}", self.scope.terms.start(Class::Word, word));
        let mut fields = BTreeSet::new();
        for segment in index.searcher.segment_readers() {
            let terms = segment.inverted_index(index.schema.words)?;
            let mut found = terms.terms().range().ge(&start).lt(after(&start)).into_stream()?;
            while found.advance() {
                if let Some((_, _, field)) = Terms::parse(found.key())
                    && self.scope.includes(field)
                {
                    fields.insert(field.encode());
                }
            }
        }
        Ok(fields)
    }

    /// The best matches of each word in a profile. None if the text does not match.
    pub(super) fn find(&self, values: &Values<'_>) -> Option<Vec<Found>> {
        let found = self.ways.iter().filter_map(|way| match way {
            Way::Words(parts) => {
                let found =
                    parts.iter().map(|part| self.find_term(&part.word, &part.matchers, values));
                found.collect()
            }
            Way::Identifier(matcher, words) => {
                let mut found =
                    self.find_term(&self.text, std::slice::from_ref(matcher), values)?;
                found.points *= *words as u64;
                Some(vec![found])
            }
            Way::Digits(digits, words) => self.find_digits(digits, *words, values),
            Way::Phrase(words) => self.find_phrase(words, values),
        });
        // The first of several ways with the same points: `max_by_key` returns the last.
        let found: Vec<Vec<Found>> = found.collect();
        found.into_iter().rev().max_by_key(|found| found.iter().map(|one| one.points).sum::<u64>())
    }

    /// The best term of a profile.
    fn find_term(
        &self,
        word: &str,
        matchers: &[Arc<dyn TermMatcher>],
        values: &Values<'_>,
    ) -> Option<Found> {
        let mut best: Option<Found> = None;
        for (index, value) in self.included(values) {
            // Fields are in descending order of their weight, so no later value has more points.
            // An address exceeds this maximum, but its first match is also its best.
            let quality_max = match value.field {
                Field::Note(_) | Field::Text(_) => Quality::EXACT,
                _ => Quality::IDENTIFIER,
            };
            let points_max = u64::from(quality_max.points(value.field));
            if best.as_ref().is_some_and(|best| best.points >= points_max) {
                break;
            }
            for term in value.terms() {
                let qualities = matchers
                    .iter()
                    .filter_map(|one| one.quality(term.class, &term.content, value.field));
                let Some(quality) = qualities.max() else {
                    continue;
                };
                let points = u64::from(quality.points(value.field));
                if best.as_ref().is_none_or(|best| best.points < points) {
                    let (word, kind) = (word.to_owned(), quality.kind);
                    let (start, end) = (term.start, term.end);
                    best = Some(Found { word, value: index, start, end, kind, points });
                }
            }
        }
        best
    }

    fn find_digits(&self, digits: &str, words: usize, values: &Values<'_>) -> Option<Vec<Found>> {
        let phones = self.included(values);
        let phones = phones.filter(|(_, value)| value.field == Field::Identifier(PHONE));
        let found = phones.filter_map(|(index, value)| {
            let number = phone_digits(value.text);
            if !number.contains(digits) {
                return None;
            }
            let quality = Quality::digits(digits.len(), number.ends_with(digits));
            let (start, end) = place_of_digits(value.text, digits)?;
            let points = points(quality, value.field, words);
            let word = self.text.clone();
            Some(Found { word, value: index, start, end, kind: quality.kind, points })
        });
        found.max_by_key(|found| found.points).map(|found| vec![found])
    }

    fn find_phrase(&self, words: &[String], values: &Values<'_>) -> Option<Vec<Found>> {
        let found = self.included(values).filter_map(|(index, value)| {
            let (start, end) = place_of_phrase(value, words)?;
            let points = points(Quality::PHRASE, value.field, words.len());
            let (word, kind) = (self.text.clone(), Quality::PHRASE.kind);
            Some(Found { word, value: index, start, end, kind, points })
        });
        found.max_by_key(|found| found.points).map(|found| vec![found])
    }

    fn included<'v, 'd>(
        &self,
        values: &'v Values<'d>,
    ) -> impl Iterator<Item = (usize, &'v FieldValue<'d>)> {
        values.all.iter().enumerate().filter(|(_, value)| self.scope.includes(value.field))
    }
}

/// The points of a match that covers several words.
fn points(quality: Quality, field: Field<'_>, words: usize) -> u64 {
    u64::from(quality.points(field)) * words as u64
}

/// The only query, or a combination of several.
fn one_or(
    mut queries: Vec<Box<dyn Query>>,
    combine: impl FnOnce(Vec<Box<dyn Query>>) -> Box<dyn Query>,
) -> Box<dyn Query> {
    match queries.len() {
        0 => Box::new(EmptyQuery),
        1 => queries.remove(0),
        _ => combine(queries),
    }
}

/// A query for terms at adjacent positions.
fn in_a_row(terms: Vec<String>, index: &Snapshot, points: u64) -> Box<dyn Query> {
    let terms = terms.iter().map(|term| Term::from_field_text(index.schema.words, term));
    let mut terms: Vec<Term> = terms.collect();
    let query: Box<dyn Query> = match terms.len() {
        0 => return Box::new(EmptyQuery),
        1 => Box::new(TermQuery::new(terms.remove(0), IndexRecordOption::Basic)),
        _ => Box::new(PhraseQuery::new(terms)),
    };
    Box::new(ConstScoreQuery::new(query, points as Score))
}

/// The place of adjacent digits in a phone number with punctuation.
fn place_of_digits(number: &str, digits: &str) -> Option<(usize, usize)> {
    let places: Vec<(usize, char)> =
        number.char_indices().filter(|(_, letter)| letter.is_ascii_digit()).collect();
    let plain: String = places.iter().map(|(_, digit)| digit).collect();
    let first = plain.rfind(digits)?;
    let (start, end) = (places.get(first)?.0, places.get(first + digits.len() - 1)?.0);
    Some((start, end + 1))
}

/// The place of adjacent words in a value.
fn place_of_phrase(value: &FieldValue<'_>, words: &[String]) -> Option<(usize, usize)> {
    // The terms of one word have the same place.
    let mut places: Vec<(usize, usize, Vec<&str>)> = Vec::new();
    for term in value.terms().iter().filter(|term| term.class == Class::Word) {
        match places.last_mut() {
            Some((_, _, forms)) if term.is_form => forms.push(&term.content),
            _ => places.push((term.start, term.end, vec![&term.content])),
        }
    }
    let has_words = |part: &&[(usize, usize, Vec<&str>)]| {
        part.iter().zip(words).all(|((_, _, forms), word)| forms.contains(&word.as_str()))
    };
    let part = places.windows(words.len().max(1)).find(has_words)?;
    Some((part.first()?.0, part.last()?.1))
}
