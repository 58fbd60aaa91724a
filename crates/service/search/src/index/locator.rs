//! Finds the documents of profiles.

use std::sync::Arc;

use tantivy::columnar::ColumnValues;
use tantivy::index::{InvertedIndexReader, SegmentId, SegmentReader};
use tantivy::schema::IndexRecordOption;
use tantivy::{DocId, DocSet, TERMINATED, Term};

use super::Snapshot;
use super::schema::{DIGEST, Schema};
use super::terms::{Class, Terms};
use crate::Activity;

/// Finds documents in the segments of one snapshot.
pub(super) struct Locator<'a> {
    schema: &'a Schema,
    segments: Vec<Segment<'a>>,
}

struct Segment<'a> {
    reader: &'a SegmentReader,
    keys: Arc<InvertedIndexReader>,
    digests: Arc<dyn ColumnValues<u64>>,
}

/// The address and the digest of a document.
pub(super) struct Located {
    pub(super) segment: SegmentId,
    pub(super) doc: DocId,
    pub(super) digest: u64,
}

impl<'a> Locator<'a> {
    pub(super) fn new(snapshot: &'a Snapshot) -> tantivy::Result<Self> {
        let mut segments = Vec::new();
        for reader in snapshot.searcher.segment_readers() {
            let keys = reader.inverted_index(snapshot.schema.keys)?;
            let digests = reader.fast_fields().column_first_or_default(DIGEST)?;
            segments.push(Segment { reader, keys, digests });
        }
        Ok(Self { schema: &snapshot.schema, segments })
    }

    /// The document that an activity can amend.
    pub(super) fn find_amendable(&self, activity: &Activity) -> tantivy::Result<Option<Located>> {
        let Some(found) = self.find(&self.schema.profile((activity.workspace, activity.id)))?
        else {
            return Ok(None);
        };
        let mark = Terms(activity.workspace).start(Class::Activity, &activity.mark());
        let mark = Term::from_field_text(self.schema.keys, &mark);
        let own = self.segments.iter().find(|one| one.reader.segment_id() == found.segment);
        let marked = own.map(|own| own.keys.read_postings(&mark, IndexRecordOption::Basic));
        let has_mark = marked
            .transpose()?
            .flatten()
            .is_some_and(|mut docs| docs.doc() <= found.doc && docs.seek(found.doc) == found.doc);
        Ok(has_mark.then_some(found))
    }

    /// The document with the term of a profile, unless it is deleted.
    pub(super) fn find(&self, profile: &Term) -> tantivy::Result<Option<Located>> {
        for Segment { reader, keys, digests } in &self.segments {
            let Some(mut docs) = keys.read_postings(profile, IndexRecordOption::Basic)? else {
                continue;
            };
            while docs.doc() != TERMINATED {
                let doc = docs.doc();
                if !reader.is_deleted(doc) {
                    let (segment, digest) = (reader.segment_id(), digests.get_val(doc));
                    return Ok(Some(Located { segment, doc, digest }));
                }
                docs.advance();
            }
        }
        Ok(None)
    }
}
