//! The amounts of orders and payments: their column, unit, sign and currency.

use std::collections::BTreeSet;

use acquaint_profile::Currency;

use super::Planner;
use super::question::{Question, constant, map, skip, translation};
use super::sample::{Column, number};
use super::totals::{self, OF_ITEM, OF_ORDER};
use crate::mapping::orders::{ORDER_EVENT, REFUND_EVENT};
use crate::mapping::{Kind, WORDS, member};
use crate::order_part::OrderPart;
use crate::values::cells::is_missing;
use crate::values::numbers::currency;
use crate::warnings::excerpt;

/// The targets from which an order gets its amount, the best first.
const AMOUNTS: [&str; 6] = [
    "properties.revenue",
    "properties.total",
    "properties.value",
    "properties.amount",
    "item.total",
    "item.price",
];
/// The targets that have the unit of the amount.
const MONEY: [&str; 4] = ["properties.revenue", "item.total", "item.price", "order.refunded"];
/// The credit notes that one answer can leave out.
const SKIPS_MAX: usize = 100;

impl<'a> Planner<'a> {
    pub(super) fn map_orders(&mut self) {
        self.read_statuses();
        // A later file changes the status of an order by its id.
        if let [(index, id), ..] = self.named("id")[..]
            && (self.kind == Kind::Payments || self.has("order.") || !id.is_unique())
        {
            self.assign(index, "properties.order_id");
        }
        self.group_rows();
        self.map_amounts();
        self.check_credit_notes();
        self.check_credit_ids();
        match self.amount() {
            Some(amount) => {
                self.check_unit(amount);
                self.check_sign(amount);
                self.check_empty_amounts(amount);
                self.check_currency(amount);
            }
            // A refund needs no total of its order.
            None if !self.questions.is_empty() || self.has_only_refunds() => {}
            None => {
                let reason = "the orders have no amount: map a column to properties.revenue:number";
                self.ask_if_lacking(OrderPart::Amount, Question::new(reason), "they count with 0");
            }
        }
        self.constant("event", ORDER_EVENT);
        if !self.has("item.") && !self.has("order.") && !self.orders.is_empty() {
            // It joins the rows of an order, so that different totals are noticed.
            self.constant("order.outcome", "counted");
        }
    }

    /// Adds a question with this confirmation as its last choice, unless the user has given it.
    pub(super) fn ask_if_lacking(&mut self, part: OrderPart, question: Question, label: &str) {
        if !self.orders_lack.contains(&part) {
            self.questions.push(question.or(label, [part.flag()]));
        }
    }

    /// Whether some rows become orders, also in a table of events.
    pub(super) fn has_orders(&self) -> bool {
        let Some(events) = self.column("event").filter(|_| !self.kind.has_money()) else {
            return self.kind.has_money();
        };
        let mut values = events.values();
        values.any(|one| self.formats.replacement(&events.key, one).unwrap_or(one) == ORDER_EVENT)
    }

    fn has_only_refunds(&self) -> bool {
        self.constants.iter().any(|one| one.target() == REFUND_EVENT)
    }

    fn check_empty_amounts(&mut self, amount: &Column) {
        // An order without a total has the sum of its items.
        let has_other = AMOUNTS.iter().filter(|target| self.has(target)).count() > 1;
        let Some(line) = self.first_gap(amount).filter(|_| !has_other) else { return };
        let mut question = Question::new(format!("`{}` has no value in line {line}", amount.name));
        // The further rows of an order need no amount of their own.
        if self.orders.is_empty() {
            let flags = [skip(amount, ""), OrderPart::Amount.flag()];
            question = question.or("leave such rows out", flags);
        }
        self.ask_if_lacking(OrderPart::Amount, question, "such orders count with 0");
    }

    pub(super) fn amount(&self) -> Option<&'a Column> {
        AMOUNTS.iter().find_map(|target| self.column(target))
    }

    fn map_amounts(&mut self) {
        if let Some(total) = self.guessed("properties.revenue")
            && self.amount_target(total) == Some(OF_ITEM)
            && self.varies(total)
            && !self.has(OF_ITEM)
        {
            // The rows contradict the name of the column.
            self.questions.push(totals::question(total));
        }
        for (index, column) in self.named("amount") {
            if column.cells.is_empty() {
                continue;
            }
            let target = match self.amount_target(column) {
                _ if self.has(OF_ORDER) => OF_ITEM,
                Some(target) => target,
                None if self.has(OF_ITEM) => &format!("item.file_{}:number", member(&column.name)),
                None => {
                    self.questions.push(totals::question(column));
                    OF_ORDER
                }
            };
            self.assign(index, target);
            if target == OF_ORDER && self.questions.is_empty() && !self.orders.is_empty() {
                self.warnings.add(&format!(
                    "`{}` counts once for each order, not for each row",
                    column.name
                ));
            }
        }
        if self.amount().is_none() {
            self.ask_for_amount();
        }
    }

    fn ask_for_amount(&mut self) {
        let mut candidates = self.unmapped();
        candidates.retain(|(_, column)| {
            let has_cents = column.mostly(|value| value.contains(['.', ',']));
            let (name, patterns) = (&column.name, &WORDS.patterns);
            let is_money = patterns.money.is_in(name);
            let is_other = patterns.discount.is_in(name) || patterns.quantity.is_in(name);
            column.kind() == ":number" && (is_money || has_cents && !is_other)
        });
        if candidates.is_empty() {
            return;
        }
        let mut question = Question::new("no column is certain to be the amount");
        for (_, column) in &candidates {
            let shown = self.amount_target(column);
            for (target, part) in [(OF_ORDER, "order"), (OF_ITEM, "row")] {
                if shown.is_none_or(|shown| shown == target) {
                    let label = format!("`{}` is the amount of its {part}", column.name);
                    question = question.or(label, [map(column, target)]);
                }
            }
        }
        let plain = candidates.iter().map(|(_, column)| self.as_plain(column));
        let flags = plain.chain([OrderPart::Amount.flag()]);
        self.questions.push(question.or("the orders have no amount", flags));
    }

    /// Payment providers count in cents.
    fn check_unit(&mut self, amount: &Column) {
        let guessed: Vec<(&str, &Column)> =
            MONEY.iter().filter_map(|target| Some((*target, self.guessed(target)?))).collect();
        let is_in_cents = |column: &Column| member(&column.name).ends_with("cents");
        for (target, _) in guessed.iter().filter(|(_, column)| is_in_cents(column)) {
            if let Some(index) = self.index(target) {
                self.targets[index] = Some(format!("{target}:cents"));
            }
        }
        let may_be_cents = |value: &str| value.parse::<i64>().is_ok_and(|whole| whole.abs() >= 100);
        if self.kind == Kind::Payments
            && !self.layouts.first().is_system
            && guessed.iter().any(|(_, column)| column.key == amount.key)
            && !is_in_cents(amount)
            && amount.mostly(may_be_cents)
        {
            let typed = |unit: &'static str| {
                guessed.iter().map(move |(target, column)| map(column, &format!("{target}:{unit}")))
            };
            let question = Question::new(format!("`{}` has only large whole numbers", amount.name))
                .or("1250 is 1,250.00", typed("number"))
                .or("1250 is 12.50", typed("cents"));
            self.questions.push(question);
        }
    }

    /// Refunds with positive amounts show only by their ids.
    fn check_credit_notes(&mut self) {
        let (patterns, columns) = (&WORDS.patterns, &self.sample.columns);
        let rows = self.sample.rows();
        let is_of_refunds =
            |one: &&Column| patterns.refund_id.is_in(&one.name) && 2 * one.cells.len() > rows;
        if let Some(ids) = columns.iter().find(is_of_refunds).filter(|_| !self.has("event")) {
            let question = Question::new(format!("most rows have a `{}`", ids.name))
                .or("all rows are refunds", [constant("event", REFUND_EVENT)])
                .or("they are orders", [constant("event", ORDER_EVENT)]);
            self.questions.push(question);
        }
    }

    /// A credit note with a positive amount would count as an order.
    fn check_credit_ids(&mut self) {
        let Some(ids) = self.guessed("properties.order_id") else { return };
        let signed = [self.amount(), self.column("item.quantity")];
        let is_negative = |line: u64| {
            let mut cells = signed.iter().flatten().filter_map(|column| column.at(line));
            cells.any(|cell| number(cell).is_some_and(|one| one < 0.0))
        };
        let credits = ids
            .cells
            .iter()
            .filter(|(line, id)| WORDS.patterns.credit_id.is_in(id) && !is_negative(*line));
        let credits = BTreeSet::from_iter(credits.map(|(_, id)| id.as_str()));
        let has_refunds = self.has_only_refunds();
        let Some(first) = credits.first().filter(|_| !has_refunds && !self.has("order.outcome"))
        else {
            return;
        };
        let mut question = Question::new(format!(
            "`{}` in `{}` looks like a credit note, but its amount is not negative",
            excerpt(first),
            ids.name
        ))
        .or("such rows are orders", [map(ids, "properties.order_id")]);
        if credits.len() <= SKIPS_MAX && self.sample.is_whole {
            question = question.or("leave such rows out", credits.iter().map(|id| skip(ids, id)));
        }
        self.questions.push(question);
    }

    fn check_sign(&mut self, amount: &'a Column) {
        let is_negative = |value: &str| number(value).is_some_and(|one| one < 0.0);
        let is_product = self.column("item.price").is_some_and(|price| price.key == amount.key);
        let quantity = self.column("item.quantity").filter(|_| is_product);
        for column in [amount].into_iter().chain(quantity) {
            let name = &column.name;
            let Some((line, _)) = column.cells.iter().find(|(_, cell)| is_negative(cell)) else {
                continue;
            };
            let negatives = column.values().filter(|value| is_negative(value)).count();
            if 2 * negatives > column.values().count() && !self.has("event") {
                let question = Question::new(format!("most numbers in `{name}` are negative"))
                    .or("all rows are refunds", [constant("event", REFUND_EVENT)])
                    .or("only the negative rows are refunds", [constant("event", ORDER_EVENT)]);
                return self.questions.push(question);
            }
            self.warnings.add(&format!(
                "`{name}` has negative numbers, first in line {line}: a negative total is a refund \
                 and no order, and a negative item lowers the total of its order"
            ));
        }
    }

    fn check_currency(&mut self, amount: &Column) {
        if let Some(code) = currency(&amount.name.to_uppercase()) {
            self.constant("properties.currency", code);
        }
        if let Some(codes) = self.column("properties.currency") {
            return self.ask_for_currency(codes);
        }
        let odd = amount.values().find(|one| currency(one).is_none());
        let Some(odd) = odd.filter(|_| !self.has("properties.currency")) else { return };
        if amount.values().any(|one| currency(one).is_some()) {
            let reason = format!("`{}` names no currency, but other amounts do", excerpt(odd));
            let question = Question::new(reason).or_currency();
            return self.ask_if_lacking(OrderPart::Currency, question, "such orders have none");
        }
        // Only the workspace shows whether that parts them from other orders.
        self.lacks_currency = !self.orders_lack.contains(&OrderPart::Currency);
        self.warnings.add(
            "the orders have no currency: add, for example, --constant properties.currency=USD",
        );
    }

    /// Orders with `Euro` would be in no total of `EUR`.
    fn ask_for_currency(&mut self, codes: &'a Column) {
        let mut unknown = self.untranslated(codes);
        unknown.retain(|code| Currency::parse(code).is_none() && !is_missing(code));
        let Some(code) = unknown.first() else { return };
        let reason = format!("`{}` in `{}` is no code of a currency", excerpt(code), codes.name);
        let question = Question::new(reason)
            .or("such orders have no currency", [translation(codes, code, "")])
            .or_text("--value", &format!("{}:{code}=", codes.key), "CODE");
        self.questions.push(question);
    }
}
