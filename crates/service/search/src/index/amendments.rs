//! The measures that have changed since their document was written.
//!
//! Most messages change only the times and counts of a profile. Tantivy cannot change a part of a
//! document, and a whole one costs about as much as the message. Such a change is therefore held
//! beside the segments, and searches read it instead of the columns.
//!
//! - Every amendment belongs to a document that is not deleted.
//! - A merge gives documents other addresses. Their amendments are then placed again by profile id.
//! - They are in memory, and the [journal](super::journal) restores them.

use std::collections::BTreeMap;
use std::sync::Arc;

use acquaint_profile::{ProfileId, WorkspaceId};
use serde::{Deserialize, Serialize};
use tantivy::DocId;
use tantivy::index::SegmentId;

use super::locator::Locator;
use super::{Profile, Snapshot};
use crate::document::id_text;
use crate::measure::Measures;

/// The newest measures of a profile.
#[derive(Clone, Copy, Debug, Serialize, Deserialize)]
pub(crate) struct Amendment {
    pub(super) workspace: WorkspaceId,
    #[serde(with = "id_text")]
    pub(super) id: ProfileId,
    /// The edition of the document.
    pub(super) edition: u32,
    pub(crate) measures: Measures,
}

impl Amendment {
    pub(super) fn profile(&self) -> Profile {
        (self.workspace, self.id)
    }
}

/// An amendment with the number of its document in a segment.
pub(crate) type Placed = (DocId, Amendment);

/// The amendments of a segment, in the order of its documents. The conversion to a shared slice
/// would copy megabytes in each update.
pub(crate) type SegmentAmendments = Arc<Vec<Placed>>;

/// New amendments by segment and document. None ends an amendment.
pub(super) type Edits = BTreeMap<SegmentId, BTreeMap<DocId, Option<Amendment>>>;

/// The amendments of each segment. Cheap to clone.
#[derive(Clone, Debug, Default)]
pub(crate) struct Amendments(BTreeMap<SegmentId, SegmentAmendments>);

impl Amendments {
    /// The number of amended documents.
    pub(crate) fn len(&self) -> usize {
        self.0.values().map(|placed| placed.len()).sum()
    }

    /// The amendments of a segment.
    pub(crate) fn of_segment(&self, segment: SegmentId) -> SegmentAmendments {
        self.0.get(&segment).cloned().unwrap_or_default()
    }

    /// The amendment of a document.
    pub(super) fn get(&self, segment: SegmentId, doc: DocId) -> Option<&Amendment> {
        let placed = self.0.get(&segment)?;
        let index = placed.binary_search_by_key(&doc, |(doc, _)| *doc).ok()?;
        Some(&placed[index].1)
    }

    /// All amendments with their segments.
    pub(super) fn iter(&self) -> impl Iterator<Item = (SegmentId, &Placed)> {
        self.0.iter().flat_map(|(segment, placed)| placed.iter().map(|one| (*segment, one)))
    }

    /// The amendments after edits.
    pub(super) fn edit(mut self, edits: Edits) -> Self {
        for (segment, edits) in edits {
            let before = self.of_segment(segment);
            let mut rest = &before[..];
            let mut after = Vec::with_capacity(before.len() + edits.len());
            for (doc, amendment) in edits {
                after.extend_from_slice(&rest[..rest.partition_point(|(other, _)| *other < doc)]);
                after.extend(amendment.map(|amendment| (doc, amendment)));
                rest = &rest[rest.partition_point(|(other, _)| *other <= doc)..];
            }
            after.extend_from_slice(rest);
            self.0.insert(segment, after.into());
        }
        self
    }

    /// Adds amendments at the addresses that their documents have in a snapshot.
    pub(super) fn place(self, new: Vec<Amendment>, snapshot: &Snapshot) -> tantivy::Result<Self> {
        if new.is_empty() {
            return Ok(self);
        }
        let locator = Locator::new(snapshot)?;
        let mut edits = Edits::new();
        for amendment in new {
            let found = locator.find(&snapshot.schema.profile(amendment.profile()))?;
            let found = found.ok_or_else(|| {
                let message = format!("the amendment of {} has no document", amendment.id);
                tantivy::TantivyError::InternalError(message)
            })?;
            edits.entry(found.segment).or_default().insert(found.doc, Some(amendment));
        }
        Ok(self.edit(edits))
    }

    /// The same amendments for a later snapshot, in which segments may have been merged.
    pub(super) fn after_merges(&self, snapshot: &Snapshot) -> tantivy::Result<Self> {
        let mut merged = self.0.clone();
        let segments = snapshot.searcher.segment_readers().iter();
        let kept = segments.filter_map(|segment| merged.remove_entry(&segment.segment_id()));
        let kept = Self(kept.collect());
        let moved = merged.values().flat_map(|placed| placed.iter());
        kept.place(moved.map(|(_, amendment)| *amendment).collect(), snapshot)
    }
}
