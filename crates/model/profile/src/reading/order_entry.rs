//! The part of a message about an order that decides on its totals.

use std::cmp::Ordering;

use serde::{Deserialize, Serialize};
use xxhash_rust::xxh3::xxh3_64;

use super::payment::INVOICE_IDS;
use super::{OrderStep, Reading, Role, id_of, is_unique};
use crate::value::Amount;
use crate::{Currency, MessageId, Money, Sequence, Timestamp, Value};

/// Properties with the id of an order, best first.
pub const ORDER_IDS: &[&str] = &["order_id", "order_number", "order_no"];
/// Properties with the amount of an order, best first.
pub const AMOUNTS: &[&str] = &["revenue", "total", "value", "amount"];
/// The same for a refund.
const REFUND_AMOUNTS: &[&str] = &["refund_amount", "total", "revenue", "value", "amount"];
/// Properties with the id of a refund, best first.
const REFUND_IDS: &[&str] = &["refund_id", "credit_note_id", "credit_note_number"];
/// The products of an order whose prices a refund can take.
const LINES_MAX: usize = 16;
/// The quantity 1, in the scale of money.
const ONE: Money = Money(1_000_000);

/// A step of an order, without its texts. Steps that state the same time have their natural order,
/// and the versions of one step have that of their sequences.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize)]
pub struct OrderEntry {
    /// The time of the message.
    pub time: Timestamp,
    /// The sequence of the message, or only its [instant](Sequence::instant) if it comes from a
    /// connector or a table. Their versions of an order arrive in any order.
    pub sequence: Sequence,
    /// The step.
    pub step: OrderStep,
    /// The hash of the id of the order.
    pub order: Option<u64>,
    /// The amount. A refund without one is for the whole order.
    pub amount: Option<Money>,
    /// The currency.
    pub currency: Option<Currency>,
    /// The hash of the id of a refund, or of the invoice of a recurring payment.
    pub refund: Option<u64>,
    /// Products by the hash of their id: in an order with their price, in a refund without prices
    /// with their quantity.
    pub lines: Vec<(u32, Money)>,
    /// Whether the id of the order is unique in all systems.
    pub is_unique: bool,
    /// The way in which the message tells the step.
    pub told: Told,
}

/// The way in which a message tells a step of an order.
#[derive(Debug, Clone, Copy, PartialEq, Eq, PartialOrd, Ord, Serialize, Deserialize)]
pub enum Told {
    /// As an event with a date.
    AsEvent,
    /// As the status in a record of the order.
    AsStatus,
    /// As a refund, with the sum of the order's refunds up to this one.
    WithTotal(Money),
}

impl Ord for OrderEntry {
    fn cmp(&self, other: &Self) -> Ordering {
        let place = |one: &Self| (one.moment(), one.step, one.order, one.sequence);
        let money = |one: &Self| (one.amount, one.currency, one.refund);
        let marks = |one: &Self| (one.is_unique, one.told);
        place(self)
            .cmp(&place(other))
            .then_with(|| money(self).cmp(&money(other)))
            .then_with(|| self.lines.cmp(&other.lines))
            .then_with(|| marks(self).cmp(&marks(other)))
    }
}

impl PartialOrd for OrderEntry {
    fn partial_cmp(&self, other: &Self) -> Option<Ordering> {
        Some(self.cmp(other))
    }
}

impl OrderEntry {
    /// Whether it has the id under which an import has the sum of an order's refunds.
    pub(crate) fn has_id_of_sum(&self) -> bool {
        self.refund == Some(hash("part"))
    }

    /// When it happened. Messages that state the same time have the same moment.
    pub(crate) fn moment(&self) -> (Timestamp, Sequence) {
        (self.time, self.sequence.instant())
    }

    /// Its place among the statements about one step. The greater one corrects the others.
    pub(crate) fn version(&self) -> (Timestamp, Sequence) {
        (self.time, self.sequence)
    }

    /// The amount of a refund, with the prices of this order for the products that have none.
    pub(crate) fn refunded(&self, prices: &[(u32, Money)]) -> Option<Money> {
        let priced = self.lines.iter().filter_map(|(product, quantity)| {
            Some(times(prices.iter().find(|(known, _)| known == product)?.1, *quantity))
        });
        Some(Money(self.amount?.0 + priced.sum::<i128>()))
    }
}

impl Reading<'_> {
    /// The entry of a step of an order.
    pub fn order_entry(&self) -> Option<OrderEntry> {
        let Role::Order(step) = self.role else {
            return None;
        };
        let names = if step == OrderStep::Refunded { REFUND_AMOUNTS } else { AMOUNTS };
        let amount = self.amount(names);
        let own_step = if step == OrderStep::Placed { self.placement() } else { step };
        let is_status = step.confirms() && matches!(self.verb(), "updated" | "changed");
        let mut entry = OrderEntry {
            amount: amount.as_ref().map(|amount| amount.money),
            currency: self.currency().or(amount.and_then(|amount| amount.currency)),
            told: if is_status { Told::AsStatus } else { Told::AsEvent },
            ..self.bare_entry(own_step, self.order_ids())
        };
        match step {
            OrderStep::Placed | OrderStep::Updated => {
                let priced = self.products().filter_map(|one| product_id(&one).zip(price(&one)));
                entry.lines = priced.take(LINES_MAX).collect();
            }
            OrderStep::Refunded => self.complete_refund(&mut entry),
            _ => {}
        }
        if matches!(entry.step, OrderStep::Billed | OrderStep::Renewed) {
            entry.refund = self.id(INVOICE_IDS).map(|id| hash(&id));
        }
        Some(entry)
    }

    /// The second entry of a message that places or updates an order, and has its status.
    pub fn status_entry(&self) -> Option<OrderEntry> {
        let step = self.status_step()?;
        Some(OrderEntry { told: Told::AsStatus, ..self.bare_entry(step, self.order_ids()) })
    }

    /// The entry of a server's message that a refund has failed.
    pub fn failure_entry(&self) -> Option<OrderEntry> {
        if self.role != Role::Failure || self.event != "refund_failed" || self.is_public() {
            return None;
        }
        let entry = OrderEntry {
            amount: self.amount(REFUND_AMOUNTS).map(|amount| Money(amount.money.0.abs())),
            refund: self.id(REFUND_IDS).map(|id| hash(&id)),
            ..self.bare_entry(OrderStep::RefundFailed, ORDER_IDS)
        };
        (entry.order.is_some() || entry.refund.is_some()).then_some(entry)
    }

    fn bare_entry(&self, step: OrderStep, ids: &[&str]) -> OrderEntry {
        let id = self.id(ids);
        let sequence = self.interaction.sequence;
        let is_unordered =
            self.is_of_connector() || self.interaction.message_id.is(MessageId::LINE);
        OrderEntry {
            time: self.interaction.time,
            sequence: if is_unordered { sequence.instant() } else { sequence },
            step,
            order: id.as_deref().map(hash),
            amount: None,
            currency: None,
            refund: None,
            lines: Vec::new(),
            is_unique: id.as_deref().is_some_and(is_unique),
            told: Told::AsEvent,
        }
    }

    fn currency(&self) -> Option<Currency> {
        self.value(&["currency"]).and_then(Value::as_str).and_then(Currency::parse)
    }

    /// The first of these properties that is an amount in the currency of the message.
    pub(super) fn amount(&self, names: &[&str]) -> Option<Amount> {
        let mut amounts = names.iter().filter_map(|name| Amount::parse(self.value(&[name])?));
        amounts.find(|amount| amount.currency.is_none() || amount.fits(self.currency()))
    }

    fn complete_refund(&self, entry: &mut OrderEntry) {
        entry.refund = self.id(REFUND_IDS).map(|id| hash(&id));
        if let Some(total) = self.amount(&["total_refunded"]) {
            entry.told = Told::WithTotal(total.money);
        }
        if let Some(amount) = &mut entry.amount {
            // Some senders write the refunded amount as a negative number.
            amount.0 = amount.0.abs();
            return;
        }
        // An amount that cannot be read does not mean the whole order.
        if self.value(REFUND_AMOUNTS).is_some() || self.has_word(&["partially"]) {
            entry.amount = Some(Money(0));
        }
        for product in self.products() {
            let quantity = product.get("quantity").as_ref().and_then(Money::parse).unwrap_or(ONE);
            let amount = entry.amount.get_or_insert_default();
            match price(&product) {
                Some(price) => amount.0 += times(price, quantity),
                None => entry.lines.extend(product_id(&product).map(|id| (id, quantity))),
            }
        }
        entry.lines.truncate(LINES_MAX);
    }

    /// The members of the list of products.
    pub fn products(&self) -> impl Iterator<Item = Value> {
        let list = match self.value(&["products", "items", "line_items"]) {
            Some(Value::List(list)) => Some(list),
            _ => None,
        };
        list.into_iter().flat_map(|list| list.iter())
    }
}

fn hash(id: &str) -> u64 {
    xxh3_64(id.as_bytes())
}

fn product_id(product: &Value) -> Option<u32> {
    let names = ["product_id", "productId", "sku", "id", "name"];
    names.iter().find_map(|name| Some(hash(&id_of(&product.get(name)?)?) as u32))
}

fn price(product: &Value) -> Option<Money> {
    Some(Amount::parse(&product.get("price")?)?.money)
}

fn times(price: Money, quantity: Money) -> i128 {
    (price.0 * quantity.0 / ONE.0).abs().min(Money::UNITS_MAX * ONE.0)
}
