//! The order of the documents for a question: BM25, in which the words of neighbours count in part.
//!
//! - A hit has a term itself, or is the turn after one that has.
//! - Of equal scores, the latest document comes first. The others lose a little each, so that a
//!   daily event does not fill the page.

use std::cmp::Reverse;

use crate::Corpus;
use crate::question::{Match, Question, SAME_STEM, Terms};
use crate::words::Splitter;

/// BM25's `k1`, and its `b`. A long turn seldom says less about a word than a short one.
const SATURATION: f32 = 1.2;
const LENGTH_EFFECT: f32 = 0.4;
/// The share of a word in the next turns, and in the turns before it. A reply needs no subject.
const IN_LATER_TURNS: [f32; 2] = [0.4, 0.15];
const IN_EARLIER_TURNS: [f32; 2] = [0.25, 0.15];
/// The frequency of a term in all other turns of its conversation.
const IN_THREAD: f32 = 0.1;
/// The number of equal scores after which one counts half.
const REPEATS_HALF: u64 = 10;
/// Scores are compared in these parts, so that the last digit of a float decides nothing.
const SCORE_PARTS: f32 = 100_000.0;

/// A document that fits a question.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub struct Hit {
    /// Its number in the corpus.
    pub document: usize,
    /// Its score in percent of the best one, at least 1.
    pub score: u32,
}

/// The occurrences of a term in a document, adjusted for its length.
#[derive(Clone, Copy)]
struct Posting {
    document: u32,
    frequency: f32,
}

/// A corpus under one question.
pub struct Ranking<'a> {
    corpus: &'a Corpus,
    /// The match of each word of the corpus, by its number.
    matches: Vec<Option<Match>>,
    /// The documents of each term.
    postings: Vec<Vec<Posting>>,
    /// The weight of each term. A rare one has more.
    weights: Vec<f32>,
    /// The terms of each wording of the question.
    wordings: Vec<Terms>,
}

impl<'a> Ranking<'a> {
    /// Compares the words of a corpus with a question.
    pub fn new(corpus: &'a Corpus, question: &str) -> Self {
        let occurrences = |word: &str| corpus.number_of(word).map_or(0, |one| corpus.counts[one]);
        let question = Question::new(question, occurrences);
        let mut matches = vec![None; corpus.counts.len()];
        for (word, number) in &corpus.vocabulary {
            matches[*number as usize] = question.match_of(word);
        }
        let postings = postings(corpus, &matches, question.terms.len());
        let weights = question.terms.iter().zip(&postings).map(|(term, postings)| {
            let (all, with_term) = (corpus.documents.len() as f32, postings.len() as f32);
            term.weight * ((all + 1.0) / (with_term + 0.5)).ln()
        });
        let weights = weights.collect();
        Self { corpus, matches, weights, postings, wordings: question.wordings }
    }

    /// Whether a document has each word of one wording, in any form. `|` separates wordings.
    pub fn is_match(&self, document: usize) -> bool {
        let words = &self.corpus.words[self.corpus.documents[document].words.clone()];
        let found = words.iter().filter_map(|word| self.matches[*word as usize]);
        let same = found.filter(|found| found.strength >= SAME_STEM);
        let terms: Terms = same.fold(0, |terms, found| terms | 1 << found.term);
        self.wordings.iter().any(|wording| wording & !terms == 0)
    }

    /// All hits, best first.
    pub fn hits(&self) -> Vec<Hit> {
        let mut scores = vec![0.0; self.corpus.documents.len()];
        let mut is_hit = vec![false; scores.len()];
        for (postings, weight) in self.postings.iter().zip(&self.weights) {
            for document in postings.iter().map(|posting| posting.document as usize) {
                is_hit[document] = true;
                self.corpus.turns_after(document).take(1).for_each(|next| is_hit[next] = true);
            }
            for (score, frequency) in scores.iter_mut().zip(self.frequencies(postings)) {
                *score += weight * frequency / (frequency + SATURATION);
            }
        }
        let hits = scores.into_iter().enumerate().filter(|(document, _)| is_hit[*document]);
        in_order(hits.collect())
    }

    /// The frequency of a term in each document, with the shares of the neighbours.
    fn frequencies(&self, postings: &[Posting]) -> Vec<f32> {
        let documents = &self.corpus.documents;
        let mut frequencies = vec![0.0_f32; documents.len()];
        let mut is_in_thread = vec![false; documents.len()];
        for posting in postings {
            let document = posting.document as usize;
            frequencies[document] += posting.frequency;
            is_in_thread[documents[document].thread] = true;
            let later = self.corpus.turns_after(document).zip(IN_LATER_TURNS);
            let earlier = self.corpus.turns_before(document).zip(IN_EARLIER_TURNS);
            for (turn, share) in later.chain(earlier) {
                frequencies[turn] += share * posting.frequency;
            }
        }
        for (frequency, document) in frequencies.iter_mut().zip(documents) {
            if is_in_thread[document.thread] {
                *frequency = frequency.max(IN_THREAD);
            }
        }
        frequencies
    }

    /// The weight of the different terms in a text of the corpus. 0 if it has none.
    pub fn weight_of(&self, text: &str) -> f32 {
        let mut strengths = vec![0.0_f32; self.weights.len()];
        Splitter::default().split(text, &mut |word| {
            if let Some(found) = self.corpus.number_of(word).and_then(|one| self.matches[one]) {
                strengths[found.term] = strengths[found.term].max(found.strength);
            }
        });
        strengths.iter().zip(&self.weights).map(|(strength, weight)| strength * weight).sum()
    }
}

fn postings(corpus: &Corpus, matches: &[Option<Match>], terms: usize) -> Vec<Vec<Posting>> {
    let mean_length = corpus.words.len().max(1) as f32 / corpus.documents.len().max(1) as f32;
    let mut postings = vec![Vec::<Posting>::new(); terms];
    for (number, document) in (0..).zip(&corpus.documents) {
        let words = &corpus.words[document.words.clone()];
        let length = 1.0 - LENGTH_EFFECT + LENGTH_EFFECT * words.len() as f32 / mean_length;
        for found in words.iter().filter_map(|word| matches[*word as usize]) {
            let frequency = found.strength / length;
            match postings[found.term].last_mut() {
                Some(last) if last.document == number => last.frequency += frequency,
                _ => postings[found.term].push(Posting { document: number, frequency }),
            }
        }
    }
    postings
}

/// Sorts documents with their scores.
fn in_order(scores: Vec<(usize, f32)>) -> Vec<Hit> {
    let best = scores.iter().map(|(_, score)| *score).fold(f32::MIN_POSITIVE, f32::max);
    let parts = |(document, score): (usize, f32)| {
        (Reverse((score / best * SCORE_PARTS).round() as u64), document)
    };
    let mut sorted = Vec::from_iter(scores.into_iter().map(parts));
    sorted.sort_unstable();
    for equals in sorted.chunk_by_mut(|(a, _), (b, _)| a == b) {
        for (repeats, (Reverse(score), _)) in (0..).zip(equals) {
            *score = *score * REPEATS_HALF / (REPEATS_HALF + repeats);
        }
    }
    sorted.sort_unstable();
    let hit = |(Reverse(parts), document): (Reverse<u64>, usize)| Hit {
        document,
        score: (parts * 100 / SCORE_PARTS as u64).max(1) as u32,
    };
    sorted.into_iter().map(hit).collect()
}
