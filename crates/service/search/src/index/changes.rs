//! Turns an update into documents to write and amendments.
//!
//! ```text
//! document ─► the same digest? ─┬─ yes ─► an amendment
//!                               └─ no ──► written, its amendment ends
//! activity ─► an amendment
//! ```
//!
//! - The digest covers everything except the measures.
//! - Beyond the limit of amendments, the profiles that were seen longest ago are written again.

use std::collections::BTreeMap;

use acquaint_priority::yield_to_lookups;
use acquaint_profile::WorkspaceId;
use sha2::{Digest, Sha256};
use tantivy::index::SegmentId;
use tantivy::{DocAddress, DocId, IndexWriter, Term};

use super::amendments::{Amendment, Amendments, Edits};
use super::journal::Record;
use super::locator::Locator;
use super::terms::{Class, Terms};
use super::{Profile, Snapshot};
use crate::measure::Measures;
use crate::{Activity, Error, Measure, ProfileDocument};

/// The change of one profile.
enum Change {
    Remove,
    /// A new state, which may need only an amendment.
    Replace(ProfileDocument),
    /// A state that must be written.
    Write(ProfileDocument),
    /// New measures, whose document the writer has found to be amendable.
    Amend(Amendment),
}

/// An update in progress. Nothing of it is visible before the writer commits.
pub(super) struct Changes<'a> {
    last: &'a Snapshot,
    locator: Locator<'a>,
    writer: &'a IndexWriter,
    edits: Edits,
}

impl<'a> Changes<'a> {
    /// Begins an update after the last commit of the writer.
    pub(super) fn new(last: &'a Snapshot, writer: &'a IndexWriter) -> Result<Self, Error> {
        Ok(Self { last, locator: Locator::new(last)?, writer, edits: Edits::new() })
    }

    /// Removes profiles, then replaces profiles. The amendments of the last commit are reduced to
    /// `amendments_max`, so their number exceeds it by one update at most.
    pub(super) fn apply(
        &mut self,
        removed: Vec<Profile>,
        documents: Vec<ProfileDocument>,
        activities: Vec<Activity>,
        amendments_max: usize,
    ) -> Result<(), Error> {
        // The last change of a profile counts. The locator would not find an earlier one.
        let mut changes = BTreeMap::new();
        for document in self.surplus(amendments_max)? {
            changes.insert((document.workspace, document.id), Change::Write(document));
        }
        for activity in activities {
            let Activity { workspace, id, edition, .. } = activity;
            let measures = activity.measures();
            match changes.get_mut(&(workspace, id)) {
                Some(Change::Write(document)) => {
                    document.replace_measures(measures);
                }
                _ => {
                    let amendment = Amendment { workspace, id, edition, measures };
                    changes.insert((workspace, id), Change::Amend(amendment));
                }
            }
        }
        changes.extend(removed.into_iter().map(|profile| (profile, Change::Remove)));
        for document in documents {
            let profile = (document.workspace, document.id);
            let change = match changes.get(&profile) {
                Some(Change::Write(_)) => Change::Write(document),
                _ => Change::Replace(document),
            };
            changes.insert(profile, change);
        }
        changes.into_iter().try_for_each(|(profile, change)| self.change(profile, change))
    }

    /// Removes the documents of editions. Returns all amendments, and the records of their changes.
    pub(super) fn finish(mut self, expired: &[(WorkspaceId, u32)]) -> (Amendments, Vec<Record>) {
        let before = &self.last.amendments;
        for (workspace, edition) in expired {
            let term = Terms(*workspace).start(Class::Edition, &edition.to_string());
            self.writer.delete_term(Term::from_field_text(self.last.schema.keys, &term));
        }
        if !expired.is_empty() {
            for (segment, (doc, one)) in before.clone().edit(self.edits.clone()).iter() {
                if expired.contains(&(one.workspace, one.edition)) {
                    self.edit(segment, *doc, None);
                }
            }
        }
        let mut records = Vec::new();
        for (segment, edits) in &self.edits {
            records.extend(edits.iter().filter_map(|(doc, edit)| match edit {
                Some(amendment) => Some(Record::Amend(*amendment)),
                None => before.get(*segment, *doc).map(|ended| Record::End(*ended)),
            }));
        }
        (before.clone().edit(self.edits), records)
    }

    fn change(&mut self, profile: Profile, change: Change) -> Result<(), Error> {
        let term = self.last.schema.profile(profile);
        let found = self.locator.find(&term)?;
        if let Change::Amend(amendment) = change {
            debug_assert!(found.is_some(), "only the one writer removes documents");
            found.iter().for_each(|old| self.edit(old.segment, old.doc, Some(amendment)));
            return Ok(());
        }
        let may_amend = matches!(change, Change::Replace(_));
        let mut row = None;
        if let Change::Replace(mut document) | Change::Write(mut document) = change {
            yield_to_lookups();
            document.bound();
            let measures = document.replace_measures(Measures::NONE);
            let digest = digest(&document)?;
            if let Some(same) = found.as_ref().filter(|old| may_amend && old.digest == digest) {
                let ProfileDocument { workspace, id, edition, .. } = document;
                let amendment = Amendment { workspace, id, edition, measures };
                self.edit(same.segment, same.doc, Some(amendment));
                return Ok(());
            }
            document.replace_measures(measures);
            row = Some(self.last.schema.document(&document, digest)?);
        }
        if let Some(old) = found {
            self.writer.delete_term(term);
            if self.last.amendments.get(old.segment, old.doc).is_some() {
                self.edit(old.segment, old.doc, None);
            }
        }
        if let Some(row) = row {
            self.writer.add_document(row)?;
        }
        Ok(())
    }

    fn edit(&mut self, segment: SegmentId, doc: DocId, amendment: Option<Amendment>) {
        self.edits.entry(segment).or_default().insert(doc, amendment);
    }

    /// The amended documents beyond the limit: those of the profiles that were seen longest ago.
    fn surplus(&self, amendments_max: usize) -> Result<Vec<ProfileDocument>, Error> {
        let Snapshot { amendments, searcher, .. } = self.last;
        let count = amendments.len().saturating_sub(amendments_max);
        if count == 0 {
            return Ok(Vec::new());
        }
        let mut all = Vec::with_capacity(amendments.len());
        for (ordinal, segment) in (0..).zip(searcher.segment_readers()) {
            let placed = amendments.of_segment(segment.segment_id());
            all.extend(placed.iter().map(|(doc, one)| {
                let last_seen = one.measures.get(Measure::LastSeen);
                (last_seen, DocAddress::new(ordinal, *doc), one.workspace, one.edition)
            }));
        }
        all.select_nth_unstable(count - 1);
        let document = |&(_, address, workspace, edition)| {
            Ok(ProfileDocument { workspace, edition, ..self.last.document(address)? })
        };
        all[..count].iter().map(document).collect()
    }
}

/// The digest of a document. It is cryptographic, because senders choose parts of the content, and
/// an equal digest would hide a change such as a withdrawn consent.
fn digest(document: &ProfileDocument) -> Result<u64, Error> {
    let content = serde_json::to_vec(&(document.edition, document)).map_err(Error::Document)?;
    let [a, b, c, d, e, f, g, h, ..]: [u8; 32] = Sha256::digest(content).into();
    Ok(u64::from_be_bytes([a, b, c, d, e, f, g, h]))
}
