//! A union of a few scorers that reads no further than it is asked to. The union of tantivy reads
//! thousands of documents ahead after each seek.

use tantivy::query::{EmptyScorer, Scorer};
use tantivy::{DocId, DocSet, Score, TERMINATED};

/// The documents of any of its parts, each with its best score.
pub(super) struct BestScorer {
    parts: Vec<Box<dyn Scorer>>,
    doc: DocId,
}

impl BestScorer {
    pub(super) fn of(mut parts: Vec<Box<dyn Scorer>>) -> Box<dyn Scorer> {
        if parts.len() <= 1 {
            // Other queries of tantivy know the empty scorer, and leave it out.
            return parts.pop().unwrap_or_else(|| Box::new(EmptyScorer));
        }
        let doc = parts.iter().map(DocSet::doc).min().unwrap_or(TERMINATED);
        Box::new(Self { parts, doc })
    }
}

impl DocSet for BestScorer {
    fn advance(&mut self) -> DocId {
        self.seek((self.doc + 1).min(TERMINATED))
    }

    fn seek(&mut self, target: DocId) -> DocId {
        // A part must not be asked for a document before its own.
        let docs = self.parts.iter_mut().map(|part| match part.doc() {
            doc if doc < target => part.seek(target),
            doc => doc,
        });
        self.doc = docs.min().unwrap_or(TERMINATED);
        self.doc
    }

    fn doc(&self) -> DocId {
        self.doc
    }

    fn size_hint(&self) -> u32 {
        self.parts.iter().map(DocSet::size_hint).fold(0, u32::saturating_add)
    }
}

impl Scorer for BestScorer {
    fn score(&mut self) -> Score {
        let present = self.parts.iter_mut().filter(|part| part.doc() == self.doc);
        present.map(Scorer::score).fold(0.0, Score::max)
    }
}
