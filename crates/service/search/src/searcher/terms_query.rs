//! A query of tantivy for terms that a matcher chooses and weighs.
//!
//! ```text
//! dictionary ─► ranges of the matcher ─► terms ─► points ─► best points of each profile
//! ```
//!
//! - The matcher decides on each term by its text. The same function decides on the words of a
//!   stored profile, so highlights and explanations always agree with the search.
//! - Points are whole numbers below 256. Their sums are exact, so scores do not depend on the order
//!   of addition, nor on the segments of the index.
//! - The profiles of the most frequent terms are skipped as far as the other words allow, so the
//!   common parts of an address cost little.

use std::cmp::Reverse;
use std::fmt::Debug;
use std::sync::Arc;

use tantivy::index::{InvertedIndexReader, SegmentReader};
use tantivy::postings::TermInfo;
use tantivy::query::{ConstScorer, EnableScoring, Explanation, Query, Scorer, Weight};
use tantivy::schema::{Field as IndexField, IndexRecordOption};
use tantivy::termdict::TermStreamer;
use tantivy::{DocId, DocSet, Score, TERMINATED, TantivyError};
use tantivy_fst::Automaton;

use super::best_scorer::BestScorer;
use super::ranking::Quality;
use super::typos::TermAutomaton;
use crate::field::Selector;
use crate::index::{Class, Terms};
use crate::{Field, Visibility};

/// The terms of a word that are read only on demand. Each adds to the cost of every match.
const SKIPPING_TERMS_MAX: usize = 4;
/// The profiles of a segment that can be passed in the time that sorting takes for one.
const PASSED_PER_SORTED: u64 = 32;

/// A part of the dictionary.
pub(super) enum Lookup {
    /// The terms that begin with a text.
    Prefix(String),
    /// The terms from the first text on that begin with the second one.
    Range(String, String),
    /// The terms of words with typing errors.
    Typos(TermAutomaton),
}

/// Chooses terms.
pub(super) trait TermMatcher: Debug + Send + Sync + 'static {
    /// Whether its terms have positions. They are in another dictionary than those without.
    fn has_positions(&self) -> bool {
        false
    }

    /// The parts of the dictionary that contain all terms that match.
    fn lookups(&self, terms: Terms) -> Vec<Lookup>;

    /// The quality of a term. None if it does not match.
    fn quality(&self, class: Class, content: &str, field: Field<'_>) -> Option<Quality>;
}

/// The fields that a part of a query can match.
#[derive(Clone, Debug)]
pub(super) struct Scope {
    pub(super) terms: Terms,
    pub(super) selector: Selector,
    pub(super) visibility: Visibility,
}

impl Scope {
    pub(super) fn includes(&self, field: Field<'_>) -> bool {
        self.selector.selects(field) && self.visibility.sees(field)
    }
}

/// The profiles with a term that the matcher chooses. Their score is that of the best term.
#[derive(Clone, Debug)]
pub(super) struct TermsQuery {
    pub(super) field: IndexField,
    pub(super) scope: Scope,
    pub(super) matcher: Arc<dyn TermMatcher>,
}

impl Query for TermsQuery {
    fn weight(&self, _: EnableScoring<'_>) -> tantivy::Result<Box<dyn Weight>> {
        Ok(Box::new(self.clone()))
    }
}

impl Weight for TermsQuery {
    fn scorer(&self, reader: &SegmentReader, boost: Score) -> tantivy::Result<Box<dyn Scorer>> {
        let index = reader.inverted_index(self.field)?;
        let mut terms = self.terms(&index)?;
        terms.sort_unstable_by_key(|(term, _)| Reverse(term.doc_freq));
        let (frequent, others) = terms.split_at(terms.len().min(SKIPPING_TERMS_MAX));
        let mut parts: Vec<Box<dyn Scorer>> = Vec::new();
        for (term, points) in frequent {
            let postings = index.read_postings_from_terminfo(term, IndexRecordOption::Basic)?;
            parts.push(Box::new(ConstScorer::new(postings, Score::from(*points) * boost)));
        }
        if !others.is_empty() {
            let scored = best_points(&index, others, reader.max_doc())?;
            parts.push(Box::new(PointsScorer::new(scored, boost)));
        }
        Ok(BestScorer::of(parts))
    }

    fn explain(&self, reader: &SegmentReader, doc: DocId) -> tantivy::Result<Explanation> {
        explain(self, reader, doc)
    }
}

/// The documents of some terms in order, each with its best points.
fn best_points(
    index: &InvertedIndexReader,
    terms: &[(TermInfo, u8)],
    max_doc: DocId,
) -> tantivy::Result<Vec<(DocId, u8)>> {
    let postings: u64 = terms.iter().map(|(term, _)| u64::from(term.doc_freq)).sum();
    if postings * PASSED_PER_SORTED < u64::from(max_doc) {
        let mut scored = Vec::new();
        for (term, points) in terms {
            for_each_doc(index, term, |doc| scored.push((doc, *points)))?;
        }
        scored.sort_unstable_by_key(|(doc, points)| (*doc, Reverse(*points)));
        scored.dedup_by_key(|(doc, _)| *doc);
        return Ok(scored);
    }
    let mut best = vec![0_u8; max_doc as usize];
    for (term, points) in terms {
        for_each_doc(index, term, |doc| {
            let best = &mut best[doc as usize];
            *best = (*best).max(*points);
        })?;
    }
    Ok((0..).zip(best).filter(|(_, points)| *points > 0).collect())
}

/// The score of a document, as tantivy requires it of every query.
pub(super) fn explain(
    weight: &dyn Weight,
    reader: &SegmentReader,
    doc: DocId,
) -> tantivy::Result<Explanation> {
    let mut scorer = weight.scorer(reader, 1.0)?;
    if scorer.doc() > doc || scorer.seek(doc) != doc {
        return Err(TantivyError::InvalidArgument(format!("document {doc} does not match")));
    }
    Ok(Explanation::new("points", scorer.score()))
}

impl TermsQuery {
    /// The terms of a segment that match, with their points.
    fn terms(&self, index: &InvertedIndexReader) -> tantivy::Result<Vec<(TermInfo, u8)>> {
        let dictionary = index.terms();
        let mut terms = Vec::new();
        for lookup in self.matcher.lookups(self.scope.terms) {
            match lookup {
                Lookup::Prefix(prefix) => {
                    let range = dictionary.range().ge(&prefix).lt(after(&prefix));
                    self.choose(range.into_stream()?, &mut terms);
                }
                Lookup::Range(from, prefix) => {
                    let range = dictionary.range().ge(&from).lt(after(&prefix));
                    self.choose(range.into_stream()?, &mut terms);
                }
                Lookup::Typos(automaton) => {
                    let start = automaton.range_start();
                    let range = dictionary.search(automaton).ge(&start).lt(after(&start));
                    self.choose(range.into_stream()?, &mut terms);
                }
            }
        }
        Ok(terms)
    }

    fn choose<A: Automaton>(&self, mut found: TermStreamer<'_, A>, terms: &mut Vec<(TermInfo, u8)>)
    where
        A::State: Clone,
    {
        while found.advance() {
            let Some((class, content, field)) = Terms::parse(found.key()) else {
                continue;
            };
            if let Some(quality) = self.matcher.quality(class, content, field)
                && self.scope.includes(field)
            {
                terms.push((found.value().clone(), quality.points(field)));
            }
        }
    }
}

/// The first text after all those that begin with `prefix`. A prefix ends with a letter, so the
/// highest byte is after everything that can follow.
pub(super) fn after(prefix: &str) -> Vec<u8> {
    let mut end = prefix.as_bytes().to_vec();
    end.push(u8::MAX);
    end
}

/// Calls a function with each document that has the term, also with deleted ones.
pub(super) fn for_each_doc(
    index: &InvertedIndexReader,
    term: &TermInfo,
    mut call: impl FnMut(DocId),
) -> tantivy::Result<()> {
    let mut postings = index.read_block_postings_from_terminfo(term, IndexRecordOption::Basic)?;
    while !postings.docs().is_empty() {
        postings.docs().iter().for_each(|doc| call(*doc));
        postings.advance();
    }
    Ok(())
}

/// Documents in order, with their points.
pub(super) struct PointsScorer {
    scored: Vec<(DocId, u8)>,
    at: usize,
    boost: Score,
}

impl PointsScorer {
    pub(super) fn new(scored: Vec<(DocId, u8)>, boost: Score) -> Self {
        Self { scored, at: 0, boost }
    }
}

impl DocSet for PointsScorer {
    fn advance(&mut self) -> DocId {
        self.at = (self.at + 1).min(self.scored.len());
        self.doc()
    }

    fn seek(&mut self, target: DocId) -> DocId {
        let rest = &self.scored[self.at..];
        self.at += rest.partition_point(|(doc, _)| *doc < target);
        self.doc()
    }

    fn doc(&self) -> DocId {
        self.scored.get(self.at).map_or(TERMINATED, |(doc, _)| *doc)
    }

    fn size_hint(&self) -> u32 {
        u32::try_from(self.scored.len()).unwrap_or(u32::MAX)
    }
}

impl Scorer for PointsScorer {
    fn score(&mut self) -> Score {
        let points = self.scored.get(self.at).map_or(0, |(_, points)| *points);
        Score::from(points) * self.boost
    }
}
