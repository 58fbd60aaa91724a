//! Follows the documents of one workspace, for a reader that keeps a copy of a part of them.
//!
//! It compares the segments of two commits, so it costs the writer nothing, and is right after
//! merges and new builds, too. Only documents with a new digest are read.

use std::collections::{BTreeMap, BTreeSet};

use acquaint_profile::{ProfileId, WorkspaceId};
use tantivy::index::{SegmentId, SegmentReader};
use tantivy::schema::IndexRecordOption;
use tantivy::{DocAddress, DocId, DocSet, TERMINATED, Term};

use super::schema::DIGEST;
use super::{Class, Snapshot, Terms};
use crate::{Error, ProfileDocument};

/// The documents that a reader has seen.
#[derive(Debug, Default)]
pub struct Mirror {
    segments: BTreeMap<SegmentId, Seen>,
}

#[derive(Debug)]
struct Seen {
    deleted: u32,
    /// The documents with their digests.
    documents: Vec<(DocId, u64, ProfileId)>,
}

impl Mirror {
    pub(super) fn is_current(&self, snapshot: &Snapshot) -> bool {
        let readers = snapshot.searcher.segment_readers();
        let is_seen = |reader: &SegmentReader| {
            let seen = self.segments.get(&reader.segment_id());
            seen.is_some_and(|seen| seen.deleted == reader.num_deleted_docs())
        };
        readers.len() == self.segments.len() && readers.iter().all(is_seen)
    }

    /// See [`SearchIndex::follow`](super::SearchIndex::follow).
    pub(super) fn follow(
        &mut self,
        snapshot: &Snapshot,
        workspace: WorkspaceId,
        mut changed: impl FnMut(ProfileId, Option<&ProfileDocument>) -> bool,
    ) -> Result<bool, Error> {
        let readers = snapshot.searcher.segment_readers();
        let mut gone = self.take_gone(readers);
        let everyone = Terms(workspace).start(Class::Everyone, "");
        let everyone = Term::from_field_text(snapshot.schema.keys, &everyone);
        let mut replaced = BTreeSet::new();
        for (ordinal, reader) in (0..).zip(readers) {
            if self.segments.contains_key(&reader.segment_id()) {
                continue;
            }
            let digests = reader.fast_fields().column_first_or_default::<u64>(DIGEST)?;
            let mut documents = Vec::new();
            for doc in alive(reader, &everyone)? {
                let digest = digests.get_val(doc);
                if let Some(moved) = gone.remove(&digest) {
                    documents.push((doc, digest, moved));
                    continue;
                }
                let document = snapshot.document(DocAddress::new(ordinal, doc))?;
                if !changed(document.id, Some(&document)) {
                    return Ok(false);
                }
                replaced.extend((!gone.is_empty()).then_some(document.id));
                documents.push((doc, digest, document.id));
            }
            self.segments.insert(
                reader.segment_id(),
                Seen { deleted: reader.num_deleted_docs(), documents },
            );
        }
        Ok(gone.into_values().filter(|id| !replaced.contains(id)).all(|id| changed(id, None)))
    }

    /// Removes the documents that are no longer at their place, and returns them by digest.
    fn take_gone(&mut self, readers: &[SegmentReader]) -> BTreeMap<u64, ProfileId> {
        let mut gone = BTreeMap::new();
        self.segments.retain(|id, seen| {
            let reader = readers.iter().find(|reader| reader.segment_id() == *id);
            let deleted = reader.map(SegmentReader::num_deleted_docs);
            if deleted != Some(seen.deleted) {
                let left = seen.documents.extract_if(.., |(doc, ..)| {
                    reader.is_none_or(|reader| reader.is_deleted(*doc))
                });
                gone.extend(left.map(|(_, digest, id)| (digest, id)));
                seen.deleted = deleted.unwrap_or_default();
            }
            reader.is_some()
        });
        gone
    }
}

/// The documents with a term that are not deleted.
fn alive(reader: &SegmentReader, term: &Term) -> tantivy::Result<Vec<DocId>> {
    let mut found = Vec::new();
    if let Some(mut docs) =
        reader.inverted_index(term.field())?.read_postings(term, IndexRecordOption::Basic)?
    {
        while docs.doc() != TERMINATED {
            found.extend(Some(docs.doc()).filter(|doc| !reader.is_deleted(*doc)));
            docs.advance();
        }
    }
    Ok(found)
}
