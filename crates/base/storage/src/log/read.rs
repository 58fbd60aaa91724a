//! Reading the Raft logs.
//!
//! A read returns all entries of the requested range, up to a limit in bytes, or an error. The
//! consensus library would mistake a short result for the end of the log.

use std::ops::{ControlFlow, Range};

use rocksdb::ReadOptions;

use crate::{
    Error, GroupId, KeyRange, LogMeta, Order, Store,
    keys::{log_key, log_key_end, parse_log_key},
    store::compression::Expander,
    store::engine::{LOG, family, for_each, range_options},
};

impl Store {
    /// The entries of a range of indexes. The result stops early only after at least one entry,
    /// when more would exceed `bytes_max`. A missing entry is an [`Error::LogHole`].
    pub fn read_log(
        &self,
        group: GroupId,
        range: Range<u64>,
        bytes_max: usize,
    ) -> Result<Vec<(u64, Vec<u8>)>, Error> {
        let (mut rows, mut bytes, mut full, mut hole) = (Vec::new(), 0, false, None);
        if range.is_empty() {
            return Ok(rows);
        }
        let keys = KeyRange {
            from: log_key(group, range.start).to_vec(),
            to: log_key(group, range.end).to_vec(),
        };
        self.for_each_log(&keys, Order::Ascending, |key, value| {
            let next = range.start + rows.len() as u64;
            match parse_log_key(key) {
                Ok((_, index)) if index == next => {}
                _ => {
                    hole = Some(next);
                    return ControlFlow::Break(());
                }
            }
            bytes += value.len();
            if !rows.is_empty() && bytes > bytes_max {
                full = true;
                return ControlFlow::Break(());
            }
            rows.push((next, value.to_vec()));
            ControlFlow::Continue(())
        })?;
        let end = range.start + rows.len() as u64;
        if hole.is_some() || (!full && end < range.end) {
            return Err(Error::LogHole { group, index: end });
        }
        Ok(rows)
    }

    /// The last entry of a group's log.
    pub fn last_log(&self, group: GroupId) -> Result<Option<(u64, Vec<u8>)>, Error> {
        let keys = KeyRange { from: log_key(group, 0).to_vec(), to: log_key_end(group).to_vec() };
        let mut last = None;
        self.for_each_log(&keys, Order::Descending, |key, value| {
            last = Some(parse_log_key(key).map(|(_, index)| (index, value.to_vec())));
            ControlFlow::Break(())
        })?;
        last.transpose()
    }

    /// Calls `row` with the index and the size of each entry of a group's log, in order.
    pub fn for_each_log_size(
        &self,
        group: GroupId,
        mut row: impl FnMut(u64, u64),
    ) -> Result<(), Error> {
        let keys = KeyRange { from: log_key(group, 0).to_vec(), to: log_key_end(group).to_vec() };
        let mut broken = None;
        self.for_each_log(&keys, Order::Ascending, |key, value| {
            match parse_log_key(key) {
                Ok((_, index)) => row(index, value.len() as u64),
                Err(error) => {
                    broken = Some(error);
                    return ControlFlow::Break(());
                }
            }
            ControlFlow::Continue(())
        })?;
        broken.map_or(Ok(()), Err)
    }

    /// Metadata of a group's log.
    pub fn log_meta(&self, group: GroupId, fact: LogMeta) -> Result<Option<Vec<u8>>, Error> {
        self.meta(group, fact.into())
    }

    pub(crate) fn for_each_log(
        &self,
        keys: &KeyRange,
        order: Order,
        mut row: impl FnMut(&[u8], &[u8]) -> ControlFlow<()>,
    ) -> Result<(), Error> {
        let options = range_options(ReadOptions::default(), keys);
        let entries = self.db().raw_iterator_cf_opt(family(self.db(), LOG)?, options);
        let (mut expander, mut broken) = (Expander::default(), None);
        for_each(entries, order, self.read_error("read the log"), |key, record| {
            match expander.value(record) {
                Ok(entry) => row(key, entry),
                Err(error) => {
                    broken = Some(error);
                    ControlFlow::Break(())
                }
            }
        })?;
        broken.map_or(Ok(()), Err)
    }
}
