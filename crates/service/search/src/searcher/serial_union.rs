//! A union of any number of queries. It runs one after the other, so only one holds its buffers.

use tantivy::index::SegmentReader;
use tantivy::query::{EnableScoring, Explanation, Query, Scorer, Weight};
use tantivy::{DocId, Score};

use super::terms_query::{PointsScorer, explain};

/// The profiles that match one of the queries. Their score is 1.
#[derive(Debug)]
pub(super) struct SerialUnion(pub(super) Vec<Box<dyn Query>>);

impl Clone for SerialUnion {
    fn clone(&self) -> Self {
        Self(self.0.iter().map(|query| query.box_clone()).collect())
    }
}

impl Query for SerialUnion {
    fn weight(&self, _: EnableScoring<'_>) -> tantivy::Result<Box<dyn Weight>> {
        Ok(Box::new(self.clone()))
    }
}

impl Weight for SerialUnion {
    fn scorer(&self, reader: &SegmentReader, boost: Score) -> tantivy::Result<Box<dyn Scorer>> {
        let mut scored = Vec::new();
        for query in &self.0 {
            let weight = query.weight(EnableScoring::disabled_from_schema(reader.schema()))?;
            let mut add = |docs: &[DocId]| scored.extend(docs.iter().map(|doc| (*doc, 1)));
            weight.for_each_no_score(reader, &mut add)?;
        }
        scored.sort_unstable();
        scored.dedup();
        Ok(Box::new(PointsScorer::new(scored, boost)))
    }

    fn explain(&self, reader: &SegmentReader, doc: DocId) -> tantivy::Result<Explanation> {
        explain(self, reader, doc)
    }
}
