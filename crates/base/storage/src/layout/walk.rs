//! Reads a range of rows in the order of their keys, by merging packs and loose records.
//!
//! - A range within one id reads its pack, and loose records only if the table has spilled.
//! - A range over several ids passes their packs once for each of its tables.

use std::ops::ControlFlow;

use acquaint_priority::yield_to_lookups;
use rocksdb::{DBRawIterator, ReadOptions};

use super::marks;
use super::pack::{Pack, PackedRow};
use super::place::{Place, Shape, family_of, table_at};
use super::reader::Reader;
use crate::compact::Expander;
use crate::keys::{hex, successor};
use crate::store::damage::Damage;
use crate::store::engine::{HISTORY, PACKS, ROWS, family, range_options, row_range_options};
use crate::{Error, KeyRange, Order};

pub(crate) type Visit<'v> = &'v mut dyn FnMut(&[u8], &[u8]) -> ControlFlow<()>;

/// The early end of a walk.
enum Stop {
    Asked,
    Failed(Error),
}

impl From<Error> for Stop {
    fn from(error: Error) -> Self {
        Self::Failed(error)
    }
}

/// The records of a range in one column family.
struct Cursor<'a> {
    records: DBRawIterator<'a>,
    order: Order,
    damage: &'a Damage,
}

impl Cursor<'_> {
    fn advance(&mut self) -> Result<(), Error> {
        match self.order {
            Order::Ascending => self.records.next(),
            Order::Descending => self.records.prev(),
        }
        self.check()
    }

    /// An iterator with an error looks like one at its end.
    fn check(&self) -> Result<(), Error> {
        match self.records.valid() {
            true => Ok(()),
            false => self.records.status().map_err(self.damage.read_error("read a range")),
        }
    }
}

struct Walk<'w> {
    reader: &'w Reader<'w>,
    range: &'w KeyRange,
    order: Order,
    fills_cache: bool,
    loose: Vec<Cursor<'w>>,
    expander: Expander,
    visit: Visit<'w>,
}

impl Reader<'_> {
    /// Calls `visit` with the key and the value of each row in a range, until it breaks.
    pub(crate) fn walk(
        &self,
        range: &KeyRange,
        order: Order,
        fills_cache: bool,
        visit: Visit<'_>,
    ) -> Result<(), Error> {
        if range.is_empty() {
            return Ok(());
        }
        let (loose, expander) = Default::default();
        match (Walk { reader: self, range, order, fills_cache, loose, expander, visit }).run() {
            Ok(()) | Err(Stop::Asked) => Ok(()),
            Err(Stop::Failed(error)) => Err(error),
        }
    }
}

impl<'w> Walk<'w> {
    fn run(mut self) -> Result<(), Stop> {
        let range = self.range;
        if let Some(place) = Place::of(&range.from)
            && range.is_within(place.shape.prefix_bytes())
        {
            let pack = self.reader.pack(place.pack)?;
            if pack.spilled().has(place.table) {
                self.add_loose(family_of(&range.from))?;
            }
            self.pack(place.shape, &place.pack, &pack, place.table)?;
        } else if range.is_within(table_at(&range.from) + 1) {
            self.add_loose(family_of(&range.from))?;
            if let Some(shape) = Shape::of(&range.from) {
                self.table(shape, &range.from[..=shape.scope_bytes])?;
            }
        } else {
            self.add_loose(ROWS)?;
            self.add_loose(HISTORY)?;
            self.scopes()?;
        }
        self.loose_before(None)
    }

    fn open(&self, name: &'static str, range: &KeyRange) -> Result<Cursor<'w>, Error> {
        let (db, order) = (self.reader.records.db, self.order);
        let mut options = self.reader.restricted(match name {
            PACKS => range_options(ReadOptions::default(), range),
            _ => row_range_options(range, order),
        });
        options.fill_cache(self.fills_cache);
        let mut records = db.raw_iterator_cf_opt(family(db, name)?, options);
        match order {
            Order::Ascending => records.seek_to_first(),
            Order::Descending => records.seek_to_last(),
        }
        let cursor = Cursor { records, order, damage: self.reader.records.damage };
        cursor.check().map(|()| cursor)
    }

    fn add_loose(&mut self, name: &'static str) -> Result<(), Error> {
        let cursor = self.open(name, self.range)?;
        self.loose.extend(cursor.records.valid().then_some(cursor));
        Ok(())
    }

    /// Passes every scope that has packs.
    fn scopes(&mut self) -> Result<(), Stop> {
        let KeyRange { from, to } = self.range;
        let mut rest = KeyRange {
            from: from[..table_at(from).min(from.len())].to_vec(),
            to: end_of(to, table_at(to)),
        };
        while !rest.is_empty()
            && let Some(first) = self.open(PACKS, &rest)?.records.key().map(<[u8]>::to_vec)
        {
            let shape = Shape::of(&first).filter(|shape| first.len() > shape.scope_bytes);
            let unknown = || Error::BadKey { key: hex(&first), message: "unknown kind of pack" };
            let shape = shape.ok_or_else(unknown)?;
            let (scope, order) = (&first[..shape.scope_bytes], self.order);
            let of_table =
                |(table, _): &(u8, usize)| self.table(shape, &[scope, &[*table]].concat());
            match order {
                Order::Ascending => {
                    shape.tables.iter().try_for_each(of_table)?;
                    rest.from = successor(scope.to_vec());
                }
                Order::Descending => {
                    shape.tables.iter().rev().try_for_each(of_table)?;
                    rest.to = scope.to_vec();
                }
            }
        }
        Ok(())
    }

    /// Passes the packs that can have rows of the range in one table of a scope.
    fn table(&mut self, shape: &Shape, prefix: &[u8]) -> Result<(), Stop> {
        let (scope, table) = (&prefix[..shape.scope_bytes], prefix[shape.scope_bytes]);
        let (from, to) = (&self.range.from[..], &self.range.to[..]);
        let is_outside = to <= prefix || from > prefix && !from.starts_with(prefix);
        if is_outside || shape.bytes_max(table).unwrap_or(0) == 0 {
            return Ok(());
        }
        let first = from.strip_prefix(prefix).unwrap_or_default();
        let packs = KeyRange {
            from: [scope, &first[..shape.id_bytes.min(first.len())]].concat(),
            to: match to.strip_prefix(prefix) {
                Some(last) => end_of(&[scope, last].concat(), scope.len() + shape.id_bytes),
                None => successor(scope.to_vec()),
            },
        };
        if self.order == Order::Ascending {
            self.loose_before(Some(prefix))?;
        }
        let mut cursor = self.open(PACKS, &packs)?;
        while let Some((key, record)) = cursor.records.item() {
            self.pack(shape, key, &Pack::decode(key, record)?, table)?;
            cursor.advance()?;
        }
        Ok(())
    }

    /// Visits the rows of a table in a pack, and the loose rows before them.
    fn pack(&mut self, shape: &Shape, key: &[u8], pack: &Pack, table: u8) -> Result<(), Stop> {
        let pack = if marks::stand_for(table) { &pack.without_marks() } else { pack };
        let (mut key, order) = (shape.row_key(key, table, &[]), self.order);
        let (prefix_bytes, mut is_empty) = (key.len(), true);
        let of_row = |row: PackedRow<'_>| {
            is_empty = false;
            key.truncate(prefix_bytes);
            key.extend_from_slice(row.rest);
            if key < self.range.from || key >= self.range.to {
                return Ok(());
            }
            self.loose_before(Some(&key))?;
            yield_to_lookups();
            (self.visit)(&key, row.value).continue_value().ok_or(Stop::Asked)
        };
        match order {
            Order::Ascending => pack.rows_of(table).try_for_each(of_row)?,
            Order::Descending => {
                pack.rows_of(table).collect::<Vec<_>>().into_iter().rev().try_for_each(of_row)?;
            }
        }
        // A reader with a limit may need no further pack.
        if is_empty { self.loose_before(Some(&key)) } else { Ok(()) }
    }

    /// Visits the loose rows that come before a key, or all of them.
    fn loose_before(&mut self, end: Option<&[u8]>) -> Result<(), Stop> {
        let is_ascending = self.order == Order::Ascending;
        let is_before = |a: &[u8], b: &[u8]| if is_ascending { a < b } else { a > b };
        loop {
            let heads = self.loose.iter().enumerate();
            let heads = heads.filter_map(|(at, cursor)| Some((cursor.records.item()?, at)));
            let next = heads.reduce(|a, b| if is_before(a.0.0, b.0.0) { a } else { b });
            let Some(((key, record), at)) = next else { return Ok(()) };
            if end.is_some_and(|end| !is_before(key, end)) {
                return Ok(());
            }
            let value = self.expander.value(key, record)?;
            yield_to_lookups();
            (self.visit)(key, value).continue_value().ok_or(Stop::Asked)?;
            self.loose[at].advance()?;
        }
    }
}

/// The upper bound for the first `bytes` bytes of the keys below `to`.
fn end_of(to: &[u8], bytes: usize) -> Vec<u8> {
    if to.len() > bytes { successor(to[..bytes].to_vec()) } else { to.to_vec() }
}
