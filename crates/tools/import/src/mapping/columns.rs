//! A mapping that is applied to a header. It turns rows into messages.

use acquaint_profile::readable::counted;
use csv::StringRecord;
use jiff::tz::TimeZone;
use serde_json::Value;

use super::column_names::member;
use super::consents::has_grant;
use super::csv_target::Target;
use super::draft::{Draft, object};
use super::formats::Formats;
use super::orders::Outcome;
use crate::values::cells::is_missing;
use crate::values::numbers::number;
use crate::values::phones::{Country, is_national};

/// The target of each column of one file.
#[derive(Debug)]
pub(crate) struct Columns {
    /// By the index of the column; `None` for a column that is left out.
    pub(super) targets: Vec<Option<Target>>,
    pub(super) constants: Vec<(Target, String)>,
    pub(super) formats: Formats,
    pub(super) names: Vec<String>,
    pub(super) is_events: bool,
    /// Whether rows are the items of orders.
    pub(crate) is_orders: bool,
    /// Whether the spaces around a text belong to it.
    pub(crate) keeps_spaces: bool,
}

impl Columns {
    /// The trait or property that a column of deliveries, tags or countries fills too. The derived
    /// ids of stored orders depend on it.
    fn copy_of(&self, index: usize, target: &Target) -> Option<Target> {
        let root = if self.is_events { "properties" } else { "traits" };
        let has_copy =
            target.is_delivery() || target.is_opt_out_tags() || target.is_at(&["phone", "country"]);
        let copy = has_copy.then(|| target.as_member(root, member(&self.names[index])))?;
        let constants = self.constants.iter().map(|(target, _)| target);
        let is_taken =
            self.targets.iter().flatten().chain(constants).any(|one| one.excludes(&copy));
        (!is_taken && !copy.is_identifier()).then_some(copy)
    }

    /// The filled cells of the mapped columns, with their indexes.
    pub(super) fn cells<'a>(
        &'a self,
        record: &'a StringRecord,
    ) -> impl Iterator<Item = (usize, &'a Target, &'a str)> {
        self.targets.iter().zip(record).enumerate().filter_map(|(index, (target, cell))| {
            let text = if self.keeps_spaces { cell } else { self.formats.text(cell) };
            let text = self.formats.replacement(&self.names[index], text).unwrap_or(text);
            (!text.is_empty()).then_some((index, target.as_ref()?, text))
        })
    }

    /// The consent purposes of its targets, each with its column unless it is that of a constant.
    pub(crate) fn purposes(&self) -> Vec<(Option<String>, String)> {
        let columns = self.names.iter().zip(&self.targets);
        let columns = columns.filter_map(|(name, target)| Some((Some(name), target.as_ref()?)));
        let constants = self.constants.iter().map(|(target, _)| (None, target));
        let mut all = Vec::new();
        for (column, target) in columns.chain(constants) {
            all.extend(target.purposes().into_iter().map(|one| (column.cloned(), one.to_owned())));
        }
        all
    }

    /// Whether `--skip` leaves the row out.
    pub(crate) fn is_skipped(&self, record: &StringRecord) -> bool {
        self.names.iter().zip(record).any(|(name, cell)| self.formats.is_skipped(name, cell))
    }

    /// The name that the rows of one message share. A credit is no row of the order that it names.
    pub(crate) fn group(&self, record: &StringRecord) -> Option<String> {
        let id = self.order_id(record)?;
        if !self.is_credit(record) {
            return Some(format!("order {id}"));
        }
        let is_product = |one: &Target| one.is_at(&["item", "name"]) || one.is_at(&["item", "sku"]);
        self.targets.iter().flatten().any(is_product).then(|| format!("credit {id}"))
    }

    fn is_credit(&self, record: &StringRecord) -> bool {
        let is_negative = |text| {
            let amount = number(text, self.formats.decimal).ok().and_then(|one| one.as_f64());
            amount.is_some_and(|amount| amount < 0.0)
        };
        self.cells(record).any(|(_, target, text)| {
            target.is_outcome() && text.parse() == Ok(Outcome::Credit)
                || target.is_at(&["properties", "revenue"]) && is_negative(text)
        })
    }

    fn order_id<'a>(&'a self, record: &'a StringRecord) -> Option<&'a str> {
        let is_id = |target: &Target| {
            ["order_id", "order_number"].iter().any(|name| target.is_at(&["properties", name]))
        };
        self.cells(record).find(|cell| is_id(cell.1) && !is_missing(cell.2)).map(|cell| cell.2)
    }

    /// Whether a row has a named item and nothing else, and so continues the order above it.
    pub(crate) fn is_only_item(&self, record: &StringRecord) -> bool {
        self.targets.iter().flatten().any(|target| target.is_at(&["properties", "order_id"]))
            && self.cells(record).all(|cell| cell.1.is_at(&["item"]))
            && self.cells(record).any(|cell| !cell.1.is_typed())
    }

    /// The message of a row, or the error of a cell.
    pub(crate) fn draft(&self, record: &StringRecord) -> Result<Draft, String> {
        let columns = self.targets.len();
        let surplus = record.iter().skip(columns).any(|cell| !cell.trim().is_empty());
        if record.len() < columns && self.formats.keeps_short_rows != Some(true) || surplus {
            let cells = counted(record.len() as u64, "cell");
            return Err(format!("row has {cells}: expected {columns}"));
        }
        let mut draft = Draft { is_event: self.is_events, ..Draft::default() };
        for (target, text) in &self.constants {
            target.put(&mut draft, text, &self.formats)?;
        }
        let mut currency = None;
        for (index, target, text) in self.cells(record) {
            let named = |text: &str| format!("column `{}`: {text}", self.names[index]);
            let before = draft.remarks.len();
            target.put(&mut draft, text, &self.formats).map_err(|error| named(&error))?;
            if let Some(copy) = self.copy_of(index, target) {
                // The remarks on the cell are made already.
                let remarks = draft.remarks.len();
                copy.put(&mut draft, text, &self.formats).map_err(|error| named(&error))?;
                draft.remarks.truncate(remarks);
            }
            draft.remarks[before..].iter_mut().for_each(|remark| *remark = named(remark));
            currency = currency.or(target.currency(text));
        }
        self.complete_phones(&mut draft, record)?;
        let message = &mut draft.message;
        // A grant in a guessed zone can be earlier than an opt-out that it seems to follow.
        if self.formats.dates.zone.as_ref().is_some_and(TimeZone::is_unknown) && has_grant(message)
        {
            object(message, "context")?.insert("undated".to_owned(), true.into());
        }
        if let Some(code) = currency {
            let stated = object(message, "properties")?.entry("currency").or_insert(code.into());
            if !stated.as_str().is_some_and(|stated| stated.eq_ignore_ascii_case(code)) {
                return Err(format!("the amount is in {code}, but the currency is {stated}"));
            }
        }
        if !message.contains_key("type") {
            let kind = if message.contains_key("event") { "track" } else { "identify" };
            message.insert("type".to_owned(), kind.into());
        }
        Ok(draft)
    }

    /// Gives the national numbers of a row the calling code of its country.
    fn complete_phones(&self, draft: &mut Draft, record: &StringRecord) -> Result<(), String> {
        let Some(phone) = draft.message.remove("phone") else { return Ok(()) };
        let mut country = phone["country"].as_str().unwrap_or_default();
        if let Some(name) = phone["country_column"].as_str().filter(|_| country.is_empty()) {
            let index = self.names.iter().position(|own| own == name).ok_or_else(|| {
                let names = self.names.join(", ");
                format!("phone.country_column: unknown column `{name}`: expected {names}")
            })?;
            let text = self.formats.text(record.get(index).unwrap_or_default());
            country = self.formats.replacement(name, text).unwrap_or(text);
        }
        if !country.is_empty() && !is_missing(country) {
            add_calling_code(draft, country);
        }
        Ok(())
    }
}

fn add_calling_code(draft: &mut Draft, text: &str) {
    let country = Country::parse(text);
    let mut complete = |value: &mut Value| {
        let Some(number) = value.as_str().filter(|number| is_national(number)) else { return };
        match country.as_ref().and_then(|country| country.complete(number)) {
            Some(whole) => *value = whole.into(),
            None => draft
                .remarks
                .push(format!("`{text}` is not the country of a phone, and is left out")),
        }
    };
    let first = draft.message.get_mut("traits").and_then(|traits| traits.get_mut("phone"));
    first.into_iter().for_each(&mut complete);
    let ids = draft.message.get_mut("context").and_then(|all| all.get_mut("externalIds"));
    let ids = ids.and_then(Value::as_array_mut).into_iter().flatten();
    ids.filter(|id| id["type"] == "phone").filter_map(|id| id.get_mut("id")).for_each(complete);
}
