//! The questions on columns of orders that have no meaning yet, and look as if they change revenue.

use super::Planner;
use super::question::{Question, map};
use super::sample::{Column, number};
use super::totals::{OF_ITEM, OF_ORDER};
use crate::mapping::orders::{Outcome, REFUND_EVENT};
use crate::mapping::{WORDS, is_code, is_nothing};

pub(super) const REFUNDED: &str = "order.refunded:number";

impl Planner<'_> {
    pub(super) fn ask_about_money(&mut self, index: usize, column: &Column) {
        // An open question can still give the orders their amount, or this column its meaning.
        if self.amount().is_none() || column.values().all(is_nothing) || self.is_asked(column) {
            return;
        }
        let question = if WORDS.patterns.loss.is_in(&column.name) {
            self.loss_question(column)
        } else if self.has(OF_ORDER) {
            None
        } else if WORDS.patterns.discount.is_in(&column.name) {
            self.discount_question(column)
        } else {
            self.sum_question(column)
        };
        if let Some(question) = question {
            let question = question.or("it does not change revenue", self.as_it_is(index));
            self.questions.push(question);
        }
    }

    fn loss_question(&self, column: &Column) -> Option<Question> {
        let is_amount = column.kind() == ":number";
        let mut losses = column.cells.iter().filter(|(_, cell)| !is_nothing(cell));
        // A reason or a date only describes a loss that is read. An amount can be a part of it.
        let is_read = |line: u64| {
            self.has_value("order.refunded", line) || !is_amount && self.is_uncounted(line)
        };
        let has_refunds = self.constants.iter().any(|one| one.target() == REFUND_EVENT);
        if has_refunds || losses.all(|(line, _)| is_read(*line)) {
            return None;
        }
        let name = &column.name;
        let mut question = Question::new(format!("`{name}` looks like a refund or a cancellation"));
        for (applies, label, target) in [
            (is_amount && !self.varies(column), "it is the refunded amount of its order", REFUNDED),
            (true, "an order with a value is refunded in full", "order.refunded:any"),
            (true, "an order with a value is cancelled", "order.cancelled:any"),
        ] {
            if applies && !self.has(target) {
                question = question.or(label, [map(column, target)]);
            }
        }
        Some(question)
    }

    fn has_value(&self, target: &str, line: u64) -> bool {
        self.column(target).and_then(|column| column.at(line)).is_some_and(|one| !is_nothing(one))
    }

    /// Whether the row is cancelled, unpaid, refunded or a refund by the columns that are read.
    fn is_uncounted(&self, line: u64) -> bool {
        let is_negative = |cell: &str| number(cell).is_some_and(|amount| amount < 0.0);
        let says_so = |(column, target): (&Column, &Option<String>)| {
            let Some(cell) = column.at(line) else { return false };
            let text = self.formats.replacement(&column.key, cell).unwrap_or(cell);
            let outcome = text.parse::<Outcome>().ok().or_else(|| WORDS.outcome(text));
            matches!(target.as_deref(), Some("order.status" | "order.outcome"))
                && outcome.is_some_and(|outcome| outcome != Outcome::Counted)
        };
        self.has_value("order.cancelled", line)
            || self.amount().and_then(|amount| amount.at(line)).is_some_and(is_negative)
            || self.sample.columns.iter().zip(&self.targets).any(says_so)
    }

    fn discount_question(&self, column: &Column) -> Option<Question> {
        let size = |value: &str| number(value.trim_end_matches('%').trim()).map(f64::abs);
        if is_code(&column.name) || !column.values().any(|value| size(value).is_some()) {
            return None;
        }
        let is_percent = column.values().any(|value| value.ends_with('%'));
        let largest = column.values().filter_map(size).fold(0.0, f64::max);
        let has_prices = !self.has(OF_ITEM);
        let of_order = !is_percent && !self.varies(column);
        let percent =
            if is_percent { "item.discount_percent" } else { "item.discount_percent:number" };
        let mut question =
            Question::new(format!("`{}` looks like a discount, and no total has it", column.name));
        for (applies, label, target) in [
            (has_prices && !is_percent, "it is an amount off its row", "item.discount:number"),
            (of_order, "it is an amount off its order, once", "order.discount:number"),
            (has_prices && largest <= 100.0, "10 is ten percent off its row", percent),
            (
                has_prices && !is_percent && largest <= 1.0,
                "0.1 is ten percent off its row",
                "item.discount_rate:number",
            ),
        ] {
            if applies && !self.is_given_target(target) {
                question = question.or(label, [map(column, target)]);
            }
        }
        Some(question)
    }

    fn is_given_target(&self, target: &str) -> bool {
        self.index(super::path(target)).is_some_and(|index| self.is_given[index])
    }

    /// A further number beside prices can be the real total, or the quantity.
    fn sum_question(&self, column: &Column) -> Option<Question> {
        let (name, patterns) = (&column.name, &WORDS.patterns);
        let is_quantity = patterns.quantity.is_in(name) && !self.has("item.quantity");
        let is_money = patterns.money.is_in(name) || column.has_amounts();
        if self.has(OF_ITEM) || column.kind() != ":number" || !is_quantity && !is_money {
            return None;
        }
        let question =
            Question::new(format!("revenue is price times quantity, but `{name}` can change it"));
        if is_quantity {
            return Some(question.or("it is the quantity", [map(column, "item.quantity:number")]));
        }
        let question = question.or("it is the amount of its row", [map(column, OF_ITEM)]);
        Some(match self.varies(column) {
            true => question,
            false => question.or("it is the amount of its order", [map(column, OF_ORDER)]),
        })
    }
}
