//! Reads all interactions of an anchor through the cache of rows.
//!
//! A message changes one anchor of its customer. The others then need no iterator, which costs more
//! than the few rows that it finds. An entry has the form of a pack.

use std::ops::ControlFlow;

use super::pack::{Pack, PackedRow, Tables};
use super::place::owner_of_range;
use super::reader::Reader;
use super::walk::Visit;
use crate::keys::kind;
use crate::store::row_cache::{CacheKey, ROW_BYTES_MAX};
use crate::{Error, KeyRange, Order, RowBytes};

impl Reader<'_> {
    /// Like an ascending [`Reader::walk`]. The range must be the whole history of an anchor.
    pub(crate) fn walk_history(&self, range: &KeyRange, visit: Visit<'_>) -> Result<(), Error> {
        let Some(entry) = owner_of_range(range).map(CacheKey::of_history) else {
            return self.walk(range, Order::Ascending, true, visit);
        };
        let (prefix, at) = (&range.from[..], self.at());
        if let Some(cached) = self.records.cached(entry, at) {
            let pack = Pack(cached);
            // An early end is the wish of the caller.
            let _ = pack.rows().try_for_each(|row| visit(&[prefix, row.rest].concat(), row.value));
            return Ok(());
        }
        let (mut rows, mut bytes) = (Some(Vec::new()), 0);
        self.walk(range, Order::Ascending, true, &mut |key, value| -> ControlFlow<()> {
            let flow = visit(key, value);
            bytes += key.len() + value.len();
            match &mut rows {
                Some(rows) if flow.is_continue() && bytes <= ROW_BYTES_MAX => {
                    rows.push((key[prefix.len()..].to_vec(), value.to_vec()));
                }
                _ => rows = None,
            }
            flow
        })?;
        if let Some(rows) = rows {
            self.records.add_to_cache(entry, pack_of(&rows).0, at);
        }
        Ok(())
    }
}

fn pack_of(rows: &[RowBytes]) -> Pack {
    let rows = rows.iter().map(|(rest, value)| PackedRow { table: kind::INTERACTION, rest, value });
    Pack::encode(Tables::default(), &rows.collect::<Vec<_>>())
}
