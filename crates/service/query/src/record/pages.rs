//! The pages of one record. Each is read when it is needed, and written when it has changed.

use std::collections::BTreeMap;

use acquaint_customer_view::{Depth, Place};
use acquaint_error::Error;
use acquaint_experience_model::Entry;
use acquaint_experience_rows::Write;
use acquaint_experience_rows::records::{Coverage, Head, Records, Summary};
use acquaint_experience_rows::{damaged, encode};
use acquaint_identity::IdentifierId;
use acquaint_profile::Timestamp;

use super::past::latest_max;

/// The entries at which a page is full. Each message writes the latest page again.
const PAGE_ENTRIES: usize = 64;
/// The routine entries that take the room of a notable one.
const NOTABLE_WEIGHT: usize = 6;

enum Content {
    /// It has a row of its own, which was not read yet.
    Stored,
    /// The bytes that came with the head.
    Encoded(Vec<u8>),
    Read(Vec<Entry>),
    Changed(Vec<Entry>),
}

struct Page {
    summary: Summary,
    content: Content,
}

/// The pages in the order of time. There is at least one.
pub(super) struct Pages<'a> {
    records: Records<'a>,
    id: IdentifierId,
    all: Vec<Page>,
    /// The numbers of the pages that have a row in the store.
    stored: Vec<u32>,
}

impl<'a> Pages<'a> {
    /// The pages of these entries, in the place of those with the `stored` numbers.
    pub(super) fn new(
        records: Records<'a>,
        id: IdentifierId,
        entries: Vec<Entry>,
        stored: Vec<u32>,
    ) -> Self {
        Self { records, id, all: vec![Page::changed(entries)], stored }
    }

    /// The stored record of a profile id.
    pub(super) fn read(
        records: Records<'a>,
        id: IdentifierId,
    ) -> Result<Option<(Coverage, Self)>, Error> {
        let Some((Head { coverage, mut pages }, latest)) = records.head(id)? else {
            return Ok(None);
        };
        let summary = pages.pop().ok_or_else(|| damaged("a record has no page"))?;
        let stored = pages.iter().map(|page| page.number).collect();
        let earlier = pages.into_iter().map(|summary| Page { summary, content: Content::Stored });
        let all = earlier.chain([Page { summary, content: Content::Encoded(latest) }]).collect();
        Ok(Some((coverage, Self { records, id, all, stored })))
    }

    pub(super) fn stored_numbers(&self) -> &[u32] {
        &self.stored
    }

    /// The number of entries with this time.
    pub(super) fn count_at(&mut self, time: Timestamp) -> Result<usize, Error> {
        let entries = self.entries(self.place_of(time))?;
        let end = entries.partition_point(|entry| entry.time <= time);
        Ok(end - entries[..end].partition_point(|entry| entry.time < time))
    }

    /// Replaces the entries with this time.
    pub(super) fn replace(
        &mut self,
        time: Timestamp,
        new: impl Iterator<Item = Entry>,
    ) -> Result<(), Error> {
        let place = self.place_of(time);
        let mut entries = std::mem::take(self.entries(place)?);
        let start = entries.partition_point(|entry| entry.time < time);
        entries.splice(start..entries.partition_point(|entry| entry.time <= time), new);
        self.all[place] = Page::changed(entries);
        Ok(())
    }

    /// The writes that store the changes.
    pub(super) fn writes(&mut self, coverage: Coverage) -> Result<Vec<Write>, Error> {
        self.divide();
        let records = self.records;
        let id = self.id;
        let mut next_number = self.stored.iter().max().map_or(0, |last| last + 1);
        let mut writes = Vec::new();
        let mut gone = self.stored.clone();
        let earlier = self.all.len() - 1;
        for Page { summary, content } in &mut self.all[..earlier] {
            if let Content::Changed(entries) = content {
                summary.number = next_number;
                next_number += 1;
                writes.push((
                    records.page_key(id, summary.number),
                    Some(page_after(Vec::new(), entries)?),
                ));
            } else {
                gone.retain(|number| *number != summary.number);
            }
        }
        writes.extend(gone.into_iter().map(|number| (records.page_key(id, number), None)));
        let head =
            encode(&Head { coverage, pages: self.all.iter().map(|page| page.summary).collect() })?;
        writes.push((records.head_key(id), Some(page_after(head, self.entries(earlier)?)?)));
        Ok(writes)
    }

    /// The entries that a read of the stored interactions would have, with the number of the latest
    /// ones among them. These come first, latest first, and then older notable ones.
    pub(super) fn select(
        mut self,
        depth: Depth,
        bytes_max: usize,
    ) -> Result<(Vec<Entry>, u64), Error> {
        let mut selected = Vec::with_capacity(latest_max(depth).min(self.all.len() * PAGE_ENTRIES));
        let mut bytes = 0;
        let mut is_full = false;
        let mut shelves: BTreeMap<Place, (usize, Vec<Entry>)> = BTreeMap::new();
        for place in (0..self.all.len()).rev() {
            if is_full && !self.all[place].summary.has_notable {
                continue;
            }
            for entry in std::mem::take(self.entries(place)?).into_iter().rev() {
                if let Some(shelf) = entry.shelf() {
                    let (count, older) = shelves.entry(shelf).or_default();
                    *count += 1;
                    // The index gives one row beyond its limit.
                    if is_full && *count <= depth.rows_max(shelf.1) + 1 {
                        older.push(entry);
                        continue;
                    }
                }
                if !is_full {
                    bytes += entry.arrival.bytes;
                    selected.push(entry);
                    is_full = selected.len() >= latest_max(depth) || bytes >= bytes_max;
                }
            }
        }
        let latest = selected.len() as u64;
        let mut bytes_left = bytes_max;
        for (_, older) in shelves.into_values() {
            let reserved = bytes_left / 2;
            for entry in older {
                bytes_left = bytes_left.saturating_sub(entry.arrival.bytes);
                selected.push(entry);
                if bytes_left <= reserved {
                    break;
                }
            }
        }
        Ok((selected, latest))
    }

    /// The page that has the entries of a time, or gets them.
    fn place_of(&self, time: Timestamp) -> usize {
        self.all.partition_point(|page| page.summary.first <= time).saturating_sub(1)
    }

    fn entries(&mut self, place: usize) -> Result<&mut Vec<Entry>, Error> {
        let Page { summary, content } = &mut self.all[place];
        if let Content::Stored = content {
            let bytes = self.records.view.get(&self.records.page_key(self.id, summary.number))?;
            *content = Content::Encoded(bytes.ok_or_else(|| damaged("a record lacks a page"))?);
        }
        if let Content::Encoded(bytes) = content {
            *content = Content::Read(Entry::read_page(bytes).map_err(|error| damaged(error.0))?);
        }
        match content {
            Content::Read(entries) | Content::Changed(entries) => Ok(entries),
            Content::Stored | Content::Encoded(_) => unreachable!("the page was just decoded"),
        }
    }

    /// Divides the changed pages that are more than full.
    fn divide(&mut self) {
        for page in std::mem::take(&mut self.all) {
            let Content::Changed(entries) = page.content else {
                self.all.push(page);
                continue;
            };
            let mut own = Vec::<Entry>::new();
            let mut weight = 0;
            for entry in entries {
                if weight >= PAGE_ENTRIES && own.last().is_some_and(|last| last.time < entry.time) {
                    self.all.push(Page::changed(std::mem::take(&mut own)));
                    weight = 0;
                }
                weight += if entry.shelf().is_some() { NOTABLE_WEIGHT } else { 1 };
                own.push(entry);
            }
            self.all.push(Page::changed(own));
        }
    }
}

impl Page {
    fn changed(entries: Vec<Entry>) -> Self {
        debug_assert!(entries.is_sorted_by_key(|entry| entry.time));
        let summary = Summary {
            // It gets one when it is written.
            number: 0,
            first: entries.first().map_or(Timestamp::MIN, |entry| entry.time),
            has_notable: entries.iter().any(|entry| entry.shelf().is_some()),
        };
        Self { summary, content: Content::Changed(entries) }
    }
}

fn page_after(mut bytes: Vec<u8>, entries: &[Entry]) -> Result<Vec<u8>, Error> {
    Entry::write_page(entries, &mut bytes)
        .map_err(|error| Error::Inconsistent(format!("cannot write a record: {}", error.0)))?;
    Ok(bytes)
}
