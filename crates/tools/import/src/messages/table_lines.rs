//! The messages of a table: one for each row, or for each order.

use std::io;

use acquaint_api::tracking::RejectReason;

use super::entries::Entries;
use super::entry::Reject;
use crate::error::Error;
use crate::mapping::vendor_ids::VendorColumn;
use crate::mapping::{Columns, Draft, Mapping, accounts, consents, orders, steps};
use crate::tables::kept_rows::KeptRows;
use crate::tables::{OrderRows, Table};
use crate::text::Row;
use crate::warnings::excerpt;

/// A table with its mapping.
pub(crate) struct TableLines {
    table: Table,
    pub(crate) columns: Columns,
    vendor: Option<VendorColumn>,
    orders: Option<OrderRows>,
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
        Ok(Self { table, columns, vendor, orders: None, kept: None })
    }

    pub(crate) fn keep_rows(&mut self) -> KeptRows {
        self.kept.insert(KeptRows::new(&self.table.header, self.table.delimiter())).clone()
    }

    /// The next row, or the rows of the next order, without the skipped ones; none at the end.
    fn next_rows(&mut self) -> io::Result<Vec<Row>> {
        if self.orders.is_none() && self.columns.is_orders {
            self.orders = Some(OrderRows::new(&mut self.table, &self.columns)?);
        }
        loop {
            let mut rows = match &mut self.orders {
                Some(orders) => orders.next()?,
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

    /// Adds the messages of the next row or order, if there is one.
    pub(crate) fn read(&mut self, entries: &mut Entries) -> io::Result<()> {
        let rows = self.next_rows()?;
        let Some(line) = rows.first().map(|row| row.line) else { return Ok(()) };
        match self.draft(&rows) {
            Ok(draft) => {
                // Derived from the message, so that columns without a target and their order do
                // not matter.
                let content =
                    serde_json::to_string(draft.stands_for.as_ref().unwrap_or(&draft.message))?;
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
