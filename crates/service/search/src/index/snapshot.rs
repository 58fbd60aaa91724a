//! The state of an index after one commit.

use tantivy::{DocAddress, Searcher};

use super::{Amendments, Schema};
use crate::{Error, ProfileDocument};

/// The state of an index after one commit. Cheap to clone.
#[derive(Clone)]
pub(crate) struct Snapshot {
    pub(crate) searcher: Searcher,
    pub(crate) schema: Schema,
    pub(crate) amendments: Amendments,
    /// The cursor of this commit.
    pub(crate) cursor: Vec<u8>,
}

impl Snapshot {
    /// A document with its newest measures. Its workspace and its edition are not stored.
    pub(crate) fn document(&self, address: DocAddress) -> Result<ProfileDocument, Error> {
        let mut document = self.schema.read(&self.searcher.doc(address)?)?;
        let segment = self.searcher.segment_reader(address.segment_ord).segment_id();
        if let Some(amendment) = self.amendments.get(segment, address.doc_id) {
            document.replace_measures(amendment.measures);
        }
        Ok(document)
    }
}
