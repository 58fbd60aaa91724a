//! Reads measures: from the amendment of a document if it has one, else from the columns.

use std::ops::{Bound, RangeInclusive};

use tantivy::columnar::Column;
use tantivy::index::SegmentReader;
use tantivy::query::{
    BitSetDocSet, ConstScorer, EmptyScorer, EnableScoring, Explanation, Query, Scorer, Weight,
};
use tantivy::{BitSet, DocId, Score};

use super::terms_query::explain;
use crate::Measure;
use crate::index::{Amendments, Placed, SegmentAmendments, Snapshot};

/// The values of a measure in one segment.
pub(super) struct MeasureColumn {
    measure: Measure,
    written: Column<i64>,
    amendments: SegmentAmendments,
    /// The index of the first amendment after the last read document.
    next: usize,
}

impl MeasureColumn {
    pub(super) fn open(
        measure: Measure,
        reader: &SegmentReader,
        amendments: &Amendments,
    ) -> tantivy::Result<Self> {
        let written = reader.fast_fields().i64(measure.as_str())?;
        let amendments = amendments.of_segment(reader.segment_id());
        Ok(Self { measure, written, amendments, next: 0 })
    }

    /// The value of a document. Documents must be read in ascending order.
    pub(super) fn value(&mut self, doc: DocId) -> Option<i64> {
        let is_before = |(other, _): &Placed| *other < doc;
        if self.amendments.get(self.next).is_some_and(is_before) {
            self.next += self.amendments[self.next..].partition_point(is_before);
        }
        match self.amendments.get(self.next) {
            Some((amended, amendment)) if *amended == doc => {
                self.next += 1;
                amendment.measures.get(self.measure)
            }
            _ => self.written.first(doc),
        }
    }
}

/// The profiles with a measure in a range.
///
/// Tantivy's own range query cannot read amendments. In version 0.27 it also overflows when it
/// excludes documents.
#[derive(Clone, Debug)]
pub(super) struct MeasureQuery {
    measure: Measure,
    /// None if the range is empty.
    range: Option<RangeInclusive<i64>>,
    amendments: Amendments,
}

impl MeasureQuery {
    pub(super) fn new(
        index: &Snapshot,
        measure: Measure,
        from: Bound<i64>,
        to: Bound<i64>,
    ) -> Self {
        let included = |bound: Bound<i64>, step, end| match bound {
            Bound::Included(value) => Some(value),
            Bound::Excluded(value) => value.checked_add(step),
            Bound::Unbounded => Some(end),
        };
        let ends = included(from, 1, i64::MIN).zip(included(to, -1, i64::MAX));
        let range = ends.filter(|(first, last)| first <= last).map(|(first, last)| first..=last);
        Self { measure, range, amendments: index.amendments.clone() }
    }
}

impl Query for MeasureQuery {
    fn weight(&self, _: EnableScoring<'_>) -> tantivy::Result<Box<dyn Weight>> {
        Ok(Box::new(self.clone()))
    }
}

impl Weight for MeasureQuery {
    fn scorer(&self, reader: &SegmentReader, boost: Score) -> tantivy::Result<Box<dyn Scorer>> {
        let Some(range) = &self.range else {
            return Ok(Box::new(EmptyScorer));
        };
        let column = MeasureColumn::open(self.measure, reader, &self.amendments)?;
        let mut written = Vec::new();
        // For a range below all of its values, a column would return the smallest ones.
        if *range.end() >= column.written.min_value() {
            let all = 0..reader.max_doc();
            column.written.get_docids_for_value_range(range.clone(), all, &mut written);
        }
        let mut docs = BitSet::with_max_value(reader.max_doc());
        for doc in written {
            docs.insert(doc);
        }
        for (doc, amendment) in column.amendments.iter() {
            let value = amendment.measures.get(self.measure);
            if value.is_some_and(|value| range.contains(&value)) {
                docs.insert(*doc);
            } else {
                docs.remove(*doc);
            }
        }
        Ok(Box::new(ConstScorer::new(BitSetDocSet::from(docs), boost)))
    }

    fn explain(&self, reader: &SegmentReader, doc: DocId) -> tantivy::Result<Explanation> {
        explain(self, reader, doc)
    }
}
