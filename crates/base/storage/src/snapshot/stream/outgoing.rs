//! Reads the pages of a group from a view.
//!
//! No iterator outlasts a page, so compactions still delete their tables. The view only keeps the
//! rows that are overwritten or deleted meanwhile.

use rocksdb::{ReadOptions, Snapshot};

use super::page::{ACTION, PAGE_BYTES_MAX, Record, StreamPage, failed, parts};
use crate::keys::Meta;
use crate::store::engine::{META, family, range_options};
use crate::{Error, GroupId, KeyRange, Manifest, SlotMap, Store};

self_cell::self_cell!(
    struct OwnedView {
        owner: Store,
        #[covariant]
        dependent: Snapshot,
    }
);

/// The state of a group at one time, as pages for another store.
pub struct OutgoingStream {
    view: OwnedView,
    manifest: Manifest,
    /// The range of the present part begins at its first unread key.
    parts: Vec<(&'static str, KeyRange)>,
    part: u8,
    /// The bytes that are read and in no page yet.
    pending: Vec<u8>,
    pages: u64,
}

impl OutgoingStream {
    /// Takes a view of the present state of a group.
    pub fn new(store: &Store, group: GroupId, slot_map: SlotMap) -> Result<Self, Error> {
        let take = || OwnedView::new(store.clone(), |store| store.db().snapshot());
        let (view, (replaced, _)) = store.replacements().during(take);
        slot_map.ranges(group).iter().try_for_each(|range| replaced.check_range(range))?;
        let meta = family(store.db(), META)?;
        let read = |fact: Meta| view.borrow_dependent().get_cf(meta, fact.key(group));
        let applied = read(Meta::Applied).map_err(store.read_error(ACTION))?;
        let membership = read(Meta::Membership).map_err(store.read_error(ACTION))?;
        let manifest = Manifest { group, slot_map, applied, membership, files: Vec::new() };
        Ok(Self { view, parts: parts(&manifest), manifest, part: 0, pending: Vec::new(), pages: 0 })
    }

    /// The description of the state. It names no files.
    pub fn manifest(&self) -> &Manifest {
        &self.manifest
    }

    /// The next page, with up to `bytes_max` and at most 1 MiB before compression. Fails once a
    /// scrub waits for the end of the view.
    pub fn next_page(&mut self, bytes_max: usize) -> Result<StreamPage, Error> {
        if self.view.borrow_owner().delays_scrub(self.view.borrow_dependent().sequence_number()) {
            return Err(failed("a scrub has begun"));
        }
        let bytes_max = bytes_max.clamp(1, PAGE_BYTES_MAX);
        self.read_beyond(bytes_max)?;
        let length = self.pending.len().min(bytes_max);
        let is_last = length == self.pending.len();
        let page = StreamPage::new(self.pages, is_last, &self.pending[..length])?;
        self.pending.drain(..length);
        self.pages += 1;
        Ok(page)
    }

    /// Reads until more than `bytes` are pending, or no record is left.
    fn read_beyond(&mut self, bytes: usize) -> Result<(), Error> {
        while self.pending.len() <= bytes
            && let Some(&mut (name, ref mut range)) = self.parts.get_mut(usize::from(self.part))
        {
            let mut options = range_options(ReadOptions::default(), range);
            options.fill_cache(false);
            let family = family(self.view.borrow_owner().db(), name)?;
            let mut records = self.view.borrow_dependent().raw_iterator_cf_opt(family, options);
            records.seek_to_first();
            while self.pending.len() <= bytes
                && let Some((key, value)) = records.item()
            {
                Record { part: self.part, key, value }.append_to(&mut self.pending);
                records.next();
            }
            // An iterator with an error looks like one at its end.
            records.status().map_err(self.view.borrow_owner().read_error(ACTION))?;
            match records.key() {
                Some(unread) => range.from = unread.to_vec(),
                None => self.part += 1,
            }
        }
        Ok(())
    }
}
