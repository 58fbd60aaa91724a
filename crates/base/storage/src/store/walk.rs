//! Reads a range of records in the order of their keys, from the column families that can have it.

use acquaint_priority::yield_to_lookups;
use rocksdb::{DBRawIterator, ReadOptions};

use super::compression::Expander;
use super::engine::{CURRENT, family, range_options, row_range_options};
use super::place::families_of;
use super::reader::Reader;
use super::remote::OnRow;
use crate::{Error, KeyRange, Order};

impl<'a> Reader<'a> {
    /// Calls `visit` with the key and the value of each record in a range, until it breaks.
    pub(crate) fn walk(
        &self,
        range: &KeyRange,
        order: Order,
        fills_cache: bool,
        visit: OnRow<'_>,
    ) -> Result<(), Error> {
        if range.is_empty() {
            return Ok(());
        }
        let cursors = families_of(range).map(|name| self.open(name, range, order, fills_cache));
        let mut cursors = cursors.collect::<Result<Vec<_>, _>>()?;
        let mut expander = Expander::default();
        loop {
            let next = cursors.iter().enumerate();
            let next = next.filter_map(|(at, cursor)| Some((cursor.item()?, at)));
            let next = match order {
                Order::Ascending => next.min_by_key(|((key, _), _)| *key),
                Order::Descending => next.max_by_key(|((key, _), _)| *key),
            };
            let Some(((key, record), at)) = next else { return Ok(()) };
            yield_to_lookups();
            self.count();
            if visit(key, expander.value(record)?).is_break() {
                return Ok(());
            }
            match order {
                Order::Ascending => cursors[at].next(),
                Order::Descending => cursors[at].prev(),
            }
            self.check(&cursors[at])?;
        }
    }

    /// An iterator at the first record of a range in one column family.
    fn open(
        &self,
        name: &'static str,
        range: &KeyRange,
        order: Order,
        fills_cache: bool,
    ) -> Result<DBRawIterator<'a>, Error> {
        let db = self.records.db;
        let mut options = self.restricted(match name {
            // Its bloom filters have no prefixes.
            CURRENT => range_options(ReadOptions::default(), range),
            _ => row_range_options(range, order),
        });
        options.fill_cache(fills_cache);
        let mut cursor = db.raw_iterator_cf_opt(family(db, name)?, options);
        match order {
            Order::Ascending => cursor.seek_to_first(),
            Order::Descending => cursor.seek_to_last(),
        }
        self.check(&cursor).map(|()| cursor)
    }

    /// An iterator with an error looks like one at its end.
    fn check(&self, cursor: &DBRawIterator<'_>) -> Result<(), Error> {
        match cursor.valid() {
            true => Ok(()),
            false => cursor.status().map_err(self.records.damage.read_error("read a range")),
        }
    }
}
