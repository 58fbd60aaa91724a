//! Whether a column of a table of orders belongs to the order or to the item.
//!
//! Each order with several rows is a vote. Without a clear majority, the user decides on an amount.

use std::collections::{BTreeMap, BTreeSet};

use super::Planner;
use super::question::{Question, map};
use super::sample::{Column, number};
use crate::mapping::orders::Outcome;

pub(super) const OF_ORDER: &str = "properties.revenue:number";
pub(super) const OF_ITEM: &str = "item.total:number";
/// The factor by which a meaning must lead.
const LEAD_MIN: usize = 3;
/// The different amounts from which their repetition in the rows of each order is no chance.
const REPEATED_MIN: usize = 2;

/// The evidence in the amounts of one order.
#[derive(PartialEq)]
enum Vote {
    Item,
    Order,
    /// The rows have this amount, in cents, and no price explains it.
    Equal(i64),
}

impl Planner<'_> {
    /// Finds the orders again, after a target has changed their ids or their credits.
    pub(super) fn group_rows(&mut self) {
        self.orders = self.find_orders();
    }

    fn find_orders(&self) -> Vec<Vec<u64>> {
        let ids = self.column("properties.order_id").filter(|_| self.kind.has_money());
        let Some(ids) = ids else { return Vec::new() };
        let (mut orders, credits) = (BTreeMap::<&str, Vec<u64>>::new(), self.credits());
        for (line, id) in ids.cells.iter().filter(|(line, _)| !credits.contains(line)) {
            orders.entry(id).or_default().push(*line);
        }
        orders.into_values().filter(|lines| lines.len() > 1).collect()
    }

    fn has_products(&self) -> bool {
        self.expects("item.name") || self.expects("item.sku")
    }

    fn credits(&self) -> BTreeSet<u64> {
        let mut lines = BTreeSet::new();
        let amount =
            self.column("properties.revenue").or_else(|| Some(self.named("amount").first()?.1));
        // Without products, a negative row is a refund of its order.
        for (line, cell) in
            amount.filter(|_| !self.has_products()).iter().flat_map(|column| &column.cells)
        {
            lines.extend(number(cell).is_some_and(|one| one < 0.0).then_some(*line));
        }
        for (column, target) in self.sample.columns.iter().zip(&self.targets) {
            if target.as_deref() == Some("order.outcome") {
                let credits = column.cells.iter().filter(|(_, cell)| {
                    let text = self.formats.replacement(&column.key, cell).unwrap_or(cell);
                    text.parse() == Ok(Outcome::Credit)
                });
                lines.extend(credits.map(|(line, _)| *line));
            }
        }
        lines
    }

    /// Whether the rows of orders have different values, and not only by one odd cell.
    pub(super) fn varies(&self, column: &Column) -> bool {
        let orders = &self.orders;
        let differs = |lines: &&Vec<u64>| {
            let mut values = lines.iter().filter_map(|line| column.at(*line));
            values.next().is_some_and(|first| values.any(|other| !is_same(first, other)))
        };
        let count = orders.iter().filter(differs).count();
        count > 1 || count == 1 && orders.len() <= 2
    }

    /// The target of a column such as `Total`, if the rows show it.
    pub(super) fn amount_target(&self, column: &Column) -> Option<&'static str> {
        let votes: Vec<Vote> =
            self.orders.iter().filter_map(|lines| self.vote(column, lines)).collect();
        let items = votes.iter().filter(|vote| **vote == Vote::Item).count();
        let others = votes.len() - items;
        let repeated = BTreeSet::from_iter(votes.iter().filter_map(|vote| match vote {
            Vote::Equal(cents) => Some(cents),
            Vote::Item | Vote::Order => None,
        }));
        let is_shown = votes.contains(&Vote::Order) || repeated.len() >= REPEATED_MIN;
        if votes.is_empty() || is_shown && others >= LEAD_MIN * items {
            Some(OF_ORDER)
        } else {
            (items >= LEAD_MIN * others).then_some(OF_ITEM)
        }
    }

    fn vote(&self, column: &Column, lines: &[u64]) -> Option<Vote> {
        let value = |target, line| number(self.column(target)?.at(line)?);
        let of_item = |line| {
            let quantity = value("item.quantity", line).unwrap_or(1.0);
            value("item.total", line).or(value("item.price", line).map(|price| price * quantity))
        };
        let amounts = lines.iter().filter_map(|line| Some((*line, number(column.at(*line)?)?)));
        let mut amounts: Vec<(u64, f64)> = amounts.collect();
        if amounts.len() == 1 {
            return Some(Vote::Order);
        }
        amounts.retain(|(_, amount)| *amount >= 0.0 || self.has_products());
        let [(_, first), _, ..] = amounts[..] else { return None };
        if amounts.iter().any(|(_, amount)| *amount != first) {
            return Some(Vote::Item);
        }
        let is_near = |one: f64, other: f64| (one - other).abs() < 0.01;
        let items: Option<Vec<f64>> = amounts.iter().map(|(line, _)| of_item(*line)).collect();
        Some(match items {
            _ if first == 0.0 => return None,
            Some(items) if items.iter().all(|item| is_near(*item, first)) => Vote::Item,
            Some(items) if is_near(items.iter().sum(), first) => Vote::Order,
            Some(items) if items.iter().any(|item| !is_near(*item, items[0])) => Vote::Order,
            _ => Vote::Equal((first * 100.0).round() as i64),
        })
    }
}

pub(super) fn question(column: &Column) -> Question {
    Question::new(format!("`{}` can be the total of an order or of one of its rows", column.name))
        .or("it counts once for each order", [map(column, OF_ORDER)])
        .or("the rows of an order are added up", [map(column, OF_ITEM)])
}

fn is_same(one: &str, other: &str) -> bool {
    one.eq_ignore_ascii_case(other) || number(one).is_some_and(|one| Some(one) == number(other))
}
