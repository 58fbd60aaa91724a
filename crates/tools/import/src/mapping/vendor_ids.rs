//! The ids that other systems give their customers, by which their connectors find them.
//!
//! The export of a known system has them without a `--map`. They are added to the finished message,
//! so no derived id depends on them.

use acquaint_profile::Namespaces;
use csv::StringRecord;
use serde_json::{Value, json};

use super::column_names::comparable;
use super::columns::Columns;
use super::draft::{Members, object};
use super::layouts::Layout;
use crate::values::cells::is_missing;

/// The column of an export with the system's ids of customers.
pub(crate) struct VendorColumn {
    system: &'static str,
    index: usize,
}

impl VendorColumn {
    /// The column in the layout of the table, unless the mapping leaves it out.
    pub(crate) fn of(columns: &Columns) -> Option<Self> {
        let names: Vec<String> = columns.names.iter().map(|name| comparable(name)).collect();
        let vendor = Layout::system(&names)?.vendor.as_ref()?;
        let ranked = names
            .iter()
            .zip(0..)
            .filter_map(|(name, index)| Some((vendor.column.position(name)?, index)));
        let (_, index): (usize, usize) = ranked.min()?;
        let is_wanted = columns.targets[index].as_ref()?.namespace() != Some(Namespaces::VENDOR_ID);
        is_wanted.then_some(Self { system: &vendor.system, index })
    }

    pub(crate) fn id(&self, columns: &Columns, row: &StringRecord) -> Option<String> {
        vendor_id(self.system, columns.formats.text(row.get(self.index)?))
    }
}

/// The vendor id in a cell. A spreadsheet's `7.1E+12` is none: many customers would share it.
pub(crate) fn vendor_id(system: &str, cell: &str) -> Option<String> {
    let id = cell.trim().trim_start_matches('\'');
    let is_rounded = id.contains('+') && id.starts_with(|c: char| c.is_ascii_digit());
    let is_id = !id.is_empty() && !is_missing(id) && !is_rounded;
    is_id.then(|| format!("{system}:{}", id.strip_suffix(".0").unwrap_or(id)))
}

/// Adds the id of a [`VendorColumn`] to a message.
pub(crate) fn add(message: &mut Members, id: &str) {
    let (kind, collection) = (Namespaces::VENDOR_ID, Namespaces::VENDOR_COLLECTION);
    if let Ok(context) = object(message, "context")
        && let Value::Array(all) = context.entry("externalIds").or_insert(json!([]))
    {
        all.push(json!({ "type": kind, "id": id, "collection": collection }));
    }
}
