//! The messages of a table: one for each row, or for each order.

use std::io;

use acquaint_api::imports::Aspect;
use acquaint_api::tracking::RejectReason;

use super::entries::Entries;
use super::entry::Reject;
use crate::error::Error;
use crate::mapping::vendor_ids::VendorColumn;
use crate::mapping::{Columns, Draft, Mapping, accounts, consents, orders, row_state, steps};
use crate::tables::kept_rows::KeptRows;
use crate::tables::{GroupedRows, Table};
use crate::text::Row;
use crate::warnings::excerpt;

/// A table with its mapping.
pub(crate) struct TableLines {
    table: Table,
    pub(crate) columns: Columns,
    vendor: Option<VendorColumn>,
    /// The parts of a row's state for which the table has columns.
    aspects: Vec<Aspect>,
    groups: Option<GroupedRows>,
    kept: Option<KeptRows>,
}

impl TableLines {
    /// An invalid mapping is an error before anything is sent.
    pub(crate) fn new(table: Table, mapping: &Mapping<'_>) -> Result<Self, Error> {
        let header = &table.header;
        let mut columns = mapping.columns(header).map_err(|error| {
            match header.len() == 1 && header[0].contains([',', ';', '\t', '|']) {
                true => Error::Invalid(format!(
                    "the header has one column, `{}`; is --delimiter missing?",
                    &header[0]
                )),
                false => {
                    Error::Invalid(format!("{error} (the header is line {})", table.header_line))
                }
            }
        })?;
        columns.keeps_spaces = table.is_members;
        let vendor = VendorColumn::of(&columns);
        let aspects = row_state::aspects(&columns);
        Ok(Self { table, columns, vendor, aspects, groups: None, kept: None })
    }

    /// Whether the rows of one order, ticket or subscription are read together.
    pub(crate) fn has_groups(&self) -> bool {
        self.columns.is_orders || !self.aspects.is_empty()
    }

    pub(crate) fn keep_rows(&mut self) -> KeptRows {
        self.kept.insert(KeptRows::new(&self.table.header, self.table.delimiter())).clone()
    }

    /// The next row, or the rows of the next group, without the skipped ones; none at the end.
    fn next_rows(&mut self) -> io::Result<Vec<Row>> {
        if self.groups.is_none() && self.has_groups() {
            self.groups = Some(GroupedRows::new(&mut self.table, &self.columns)?);
        }
        loop {
            let mut rows = match &mut self.groups {
                Some(groups) => groups.next()?,
                None => self.table.next()?.into_iter().collect(),
            };
            let is_end = rows.is_empty();
            rows.retain(|row| {
                !row.cells.as_ref().is_ok_and(|cells| self.columns.is_skipped(cells))
            });
            if is_end || !rows.is_empty() {
                return Ok(rows);
            }
        }
    }

    /// Adds the messages of the next row or group, if there is one.
    pub(crate) fn read(&mut self, entries: &mut Entries) -> io::Result<()> {
        let rows = self.next_rows()?;
        if self.columns.is_orders || rows.len() == 1 {
            return self.add_line(rows, true, entries);
        }
        // Several rows about one thing are its history, and none of them is its present state.
        rows.into_iter().try_for_each(|row| self.add_line(vec![row], false, entries))
    }

    /// Adds the messages of a row, or of the rows of an order.
    fn add_line(&self, rows: Vec<Row>, is_present: bool, entries: &mut Entries) -> io::Result<()> {
        let Some(line) = rows.first().map(|row| row.line) else { return Ok(()) };
        match self.draft(&rows) {
            Ok(mut draft) => {
                // Derived from the message, so that columns without a target and their order do
                // not matter.
                let content =
                    serde_json::to_string(draft.stands_for.as_ref().unwrap_or(&draft.message))?;
                if is_present && !self.aspects.is_empty() {
                    let mut cells = rows.iter().flat_map(|row| &row.cells);
                    let updated = cells.find_map(|cells| self.columns.updated(cells));
                    row_state::mark(&mut draft, &self.aspects, updated);
                }
                let is_warned = entries.float_id.is_some();
                entries.add(line, draft, &content)?;
                if let Some(id) = entries.float_id.as_ref().filter(|_| !is_warned) {
                    self.table
                        .warnings
                        .add(&format!("ids such as `{}` are read without `.0`", excerpt(id)));
                }
            }
            Err((reason, detail)) => {
                let content: Vec<&str> = rows.iter().map(|row| row.content.as_str()).collect();
                entries.ready.push_back(Err(Reject::new(
                    line,
                    reason,
                    detail,
                    &content.join("\n"),
                )));
            }
        }
        if let Some(kept) = &self.kept {
            kept.keep(line, rows);
        }
        Ok(())
    }

    fn draft(&self, rows: &[Row]) -> Result<Draft, (RejectReason, String)> {
        let invalid = |detail| (RejectReason::InvalidMember, detail);
        let of_row = |row: &Row| {
            self.columns.draft(row.cells.as_ref().map_err(Clone::clone)?).map_err(invalid)
        };
        let mut draft = match rows {
            [row] if !self.columns.is_orders => of_row(row)?,
            _ => {
                orders::join(rows.iter().map(of_row).collect::<Result<_, _>>()?).map_err(invalid)?
            }
        };
        draft.has_cells = !self.table.is_members;
        steps::add_all(&mut draft).map_err(invalid)?;
        consents::date(&mut draft).map_err(invalid)?;
        consents::delay_opt_outs(&mut draft);
        accounts::add_membership(&mut draft);
        if let Some(vendor) = &self.vendor {
            let mut cells = rows.iter().flat_map(|row| &row.cells);
            draft.vendor_id = cells.find_map(|cells| vendor.id(&self.columns, cells));
        }
        Ok(draft)
    }
}
