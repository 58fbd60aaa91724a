//! Brings a store to this program's format while it is opened.
//!
//! ```text
//! format 1 ─► check the space ─► add column families ─► convert ─► marker ─► delete the flat rows
//! format 2 ─► marker
//! ```
//!
//! - The marker commits the conversion. It follows the new records in the write-ahead log.
//! - The records of format 2 stay, and each gets the compact form with its next change.
//! - A read-only store stays flat. So does one of release 25b63bb, which the node rebuilds.

use std::sync::Arc;

use super::engine::{FLAT, STATE, family_options};
use super::format_marker::{FLAT_FORMAT, PLAIN_FORMAT};
use super::{FORMAT, Inner, Store, format_marker};
use crate::layout::Layout;
use crate::legacy::legacy_node;
use crate::{Error, KeyRange};

impl Store {
    /// Finds the layout of a store that was just opened as a flat one, and converts it.
    pub(super) fn upgrade(&mut self) -> Result<(), Error> {
        let all = KeyRange::with_prefix(Vec::new());
        match format_marker::check(self)? {
            Some(PLAIN_FORMAT) if !self.is_read_only() => {
                format_marker::write(self)?;
                tracing::info!("the store now has format {FORMAT}");
            }
            Some(FLAT_FORMAT) if self.is_read_only() || legacy_node(self)?.is_some() => {
                return Ok(());
            }
            Some(FLAT_FORMAT) => {
                self.check_space_to_convert()?;
                tracing::info!("converting the store to format {FORMAT}");
                // It writes the whole store again.
                self.set_compactions(true)?;
                if self.conversion_progress()?.is_none() {
                    self.add_families()?;
                }
                let rows = self.convert_all()?;
                format_marker::write(self)?;
                tracing::info!(rows, "converted the store to format {FORMAT}");
            }
            Some(_) => {}
            None => {
                self.add_families()?;
                format_marker::write(self)?;
            }
        }
        self.unshared()?.layout = Layout::Packed;
        // Opening has written all flat rows to tables.
        if !self.is_read_only() && self.table_bytes(FLAT)? > 0 {
            self.delete_flat(&all)?;
        }
        Ok(())
    }

    /// The new records are smaller than the flat rows, and compactions need room beside them.
    fn check_space_to_convert(&self) -> Result<(), Error> {
        let space = self.disk_space()?;
        let mut needed_bytes = self.table_bytes(FLAT)?.saturating_add(space.free_bytes_min);
        // An interrupted conversion has used a part of it.
        for name in self.families().filter(|name| STATE.contains(name)) {
            needed_bytes = needed_bytes.saturating_sub(self.table_bytes(name)?);
        }
        if space.free_bytes >= needed_bytes {
            return Ok(());
        }
        let path = self.path().to_owned();
        Err(Error::NoSpaceToConvert { path, needed_bytes, free_bytes: space.free_bytes })
    }

    /// Creates the column families of the state. The records of a conversion that has left no
    /// progress are deleted.
    fn add_families(&mut self) -> Result<(), Error> {
        for name in STATE {
            let mut exists = self.db().cf_handle(name).is_some();
            let is_used = exists && self.table_bytes(name)? > 0;
            let Inner { db, cache, .. } = self.unshared()?;
            if is_used {
                db.drop_cf(name).map_err(Error::engine("drop a column family"))?;
                exists = false;
            }
            if !exists {
                db.create_cf(name, &family_options(name, cache))
                    .map_err(Error::engine("create a column family"))?;
            }
        }
        Ok(())
    }

    pub(super) fn table_bytes(&self, name: &'static str) -> Result<u64, Error> {
        Ok(self.property(name, "rocksdb.live-sst-files-size")?.unwrap_or(0))
    }

    fn unshared(&mut self) -> Result<&mut Inner, Error> {
        let path = self.path().to_owned();
        Arc::get_mut(&mut self.inner).ok_or(Error::Locked { path })
    }
}
