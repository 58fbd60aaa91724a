//! Whether a column of a table of orders belongs to the order or to the item.

use std::collections::HashMap;

use super::Planner;
use super::sample::{Column, number};
use crate::values::numbers::currency;

impl Planner<'_> {
    /// The lines of the further rows of orders, each with the line of the first row.
    fn pairs(&self) -> Vec<(u64, u64)> {
        let mut first = HashMap::new();
        let ids = self.column("properties.order_id").into_iter().flat_map(|column| &column.cells);
        let pairs = ids.map(|(line, id)| (*first.entry(id).or_insert(*line), *line));
        pairs.filter(|(first, line)| first != line).collect()
    }

    /// Whether two rows of one order have different values.
    pub(super) fn varies(&self, column: &Column) -> bool {
        let mut values =
            self.pairs().into_iter().filter_map(|(one, two)| column.at(one).zip(column.at(two)));
        values.any(|(one, two)| one != two)
    }

    /// Takes the currency from the header, and warns of what the orders lack.
    pub(super) fn check_orders(&mut self) {
        let amount = ["properties.revenue", "item.total", "item.price"]
            .iter()
            .find_map(|one| self.column(one));
        if let Some(code) = amount.and_then(|column| currency(&column.name)) {
            self.constant("properties.currency", code);
        }
        let has_sign =
            amount.is_some_and(|column| column.values().any(|one| currency(one).is_some()));
        for (is_there, text) in [
            (amount.is_some(), "no amount: map a column to properties.revenue:number"),
            (
                has_sign || self.has("properties.currency"),
                "no currency: add, for example, --constant properties.currency=USD",
            ),
            (self.has("timestamp"), "no time, and count for today: map a column to timestamp"),
        ] {
            if !is_there {
                self.warnings.add(&format!("the orders have {text}"));
            }
        }
    }

    /// The target of a column such as `Total`.
    pub(super) fn amount_target(&self, column: &Column) -> &'static str {
        let (of_order, of_item) = ("properties.revenue:number", "item.total:number");
        if self.has("properties.revenue") || self.varies(column) {
            return of_item;
        }
        let pairs = self.pairs();
        if pairs.is_empty() || self.has("item.total") {
            return of_order;
        }
        let value = |target, line| number(self.column(target)?.at(line)?);
        let is_product = |line| {
            let product = value("item.price", line)? * value("item.quantity", line).unwrap_or(1.0);
            Some((product - number(column.at(line)?)?).abs() < 0.01)
        };
        let is_copy =
            |one, two| self.sample.columns.iter().all(|column| column.at(one) == column.at(two));
        let is_item = pairs.iter().all(|&(one, two)| {
            is_product(two).unwrap_or_else(|| self.has("item.") && is_copy(one, two))
        });
        if !self.has("item.price") && pairs.iter().all(|(_, two)| column.at(*two).is_some()) {
            let (taken, other) = if is_item { ("item", of_order) } else { ("order", of_item) };
            self.warnings.add(&format!(
                "`{}` is equal in the rows of an order, and counts once for each {taken}; \
                 otherwise map it to {other}",
                column.name
            ));
        }
        if is_item { of_item } else { of_order }
    }
}
