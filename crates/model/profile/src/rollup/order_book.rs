//! The orders of a rollup by their ids, so that a lookup can join them without their interactions.
//!
//! - Each sender has its own book. Whose orders count is decided when the ledger is read, and no
//!   sender displaces the entries of another.
//! - A book keeps as many entries as a story reads. Older ones are only added up, and so are plain
//!   orders without an id, which no other message can change.
//! - Payments, shipments and deliveries have a limit of their own, so they displace no order.

use std::collections::BTreeMap;

use serde::{Deserialize, Serialize};
use xxhash_rust::xxh3::xxh3_64_with_seed;

use super::ledger::{add_sorted, take_oldest};
use super::{CURRENCIES_MAX, Purchases, Sample, Sender};
use crate::reading::{OrderEntry, OrderStep, Reading};
use crate::{Currency, Flags, Monoid, OrderMessage, OrderRules, Orders, Settlement};

/// The maximum number of entries of one sender that are joined by their order.
pub const ORDER_ENTRIES_MAX: usize = 4_000;
/// The same for the entries that only confirm an order.
const CONFIRMATIONS_MAX: usize = 2 * ORDER_ENTRIES_MAX;
/// The maximum number of senders of orders.
pub const ORDER_SENDERS_MAX: usize = 32;

/// The entries of all senders.
#[derive(Debug, Clone, Default, PartialEq, Eq, Serialize, Deserialize)]
pub struct OrderBook {
    books: BTreeMap<Sender, Book>,
    /// Whether the book of a sender was dropped.
    pub(crate) lacks_senders: bool,
    /// Whether a server has placed an order that is not imported.
    pub(crate) has_server_order: bool,
}

#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize)]
struct Book {
    /// Sorted, oldest first.
    entries: Vec<OrderEntry>,
    sums: Sample<Currency, Purchases, CURRENCIES_MAX>,
}

impl Book {
    fn new() -> Self {
        Self { entries: Vec::new(), sums: Sample::empty() }
    }

    fn add_up(&mut self, entry: &OrderEntry) {
        let amount = entry.amount.unwrap_or_default();
        let purchases = match entry.step.plain() {
            OrderStep::Placed => Purchases::order(amount, entry.time),
            OrderStep::Refunded => Purchases::refunds(1, amount),
            _ => return,
        };
        self.sums.add(entry.currency.unwrap_or(Currency::NONE), &purchases);
    }

    fn absorb(&mut self, other: Self) {
        self.sums.absorb(other.sums);
        add_sorted(&mut self.entries, other.entries);
        if self.entries.len() > ORDER_ENTRIES_MAX {
            self.keep_newest(ORDER_ENTRIES_MAX, |step| !step.confirms());
            self.keep_newest(CONFIRMATIONS_MAX, OrderStep::confirms);
        }
    }

    fn keep_newest(&mut self, max: usize, is_limited: fn(OrderStep) -> bool) {
        for entry in take_oldest(&mut self.entries, max, |entry| is_limited(entry.step)) {
            self.sums.truncated = true;
            self.add_up(&entry);
        }
    }
}

impl OrderBook {
    /// The ledger of one interaction.
    pub(super) fn of(reading: &Reading<'_>) -> Self {
        let Some(mut entry) = reading.order_entry().or_else(|| reading.failure_entry()) else {
            return Self::default();
        };
        let mut status = reading.status_entry();
        if entry.step.confirms() {
            (entry.amount, entry.currency) = (None, None);
        }
        let is_needed = match entry.step {
            OrderStep::Shipped | OrderStep::Delivered => true,
            _ => Settlement::depends_on(&entry),
        };
        if !is_needed && status.is_none() {
            return Self::default();
        }
        let is_of_server = !reading.is_public();
        let is_imported = reading.interaction.flags.contains(Flags::ORDER_SOURCE);
        let has_server_order = entry.step.places() && is_of_server && !is_imported;

        let is_stopped = status.as_ref().is_some_and(|status| !status.step.confirms());
        let needs_settling = entry.step == OrderStep::Refunded || entry.step.places() && is_stopped;
        if entry.order.is_none() && needs_settling {
            // The message is an order of its own, as in a story.
            let id = reading.interaction.message_id.as_str().as_bytes();
            entry.order = Some(xxh3_64_with_seed(id, entry.time.0.unsigned_abs()));
            status = status.map(|status| OrderEntry { order: entry.order, ..status });
        }
        let mut book = Book::new();
        if entry.order.is_some() || entry.step == OrderStep::RefundFailed {
            book.entries.extend(is_needed.then_some(entry).into_iter().chain(status));
            book.entries.sort();
        } else {
            book.add_up(&entry);
        }
        let books = [(Sender::of(reading), book)].into();
        Self { books, lacks_senders: false, has_server_order }
    }

    /// Whether it has nothing.
    pub fn is_empty(&self) -> bool {
        self.books.is_empty()
    }

    /// The number of its entries, and that of the senders and their currencies.
    pub(super) fn size(&self) -> (usize, usize) {
        let books = || self.books.values();
        let entries = books().map(|book| book.entries.len()).sum();
        (entries, books().map(|book| 1 + book.sums.entries.len()).sum())
    }

    /// Whether some totals are sums of messages, and not of orders.
    pub(super) fn is_truncated(&self) -> bool {
        self.lacks_senders || self.books.values().any(|book| book.sums.truncated)
    }

    /// The totals by currency.
    pub(crate) fn totals(&self, rules: &OrderRules<'_>) -> BTreeMap<Currency, Orders> {
        let mut totals: BTreeMap<Currency, Orders> = BTreeMap::new();
        let mut messages = Vec::new();
        for (sender, book) in &self.books {
            for entry in &book.entries {
                messages.push(OrderMessage::new(messages.len(), sender, entry, None));
            }
            for (currency, sum) in &book.sums.entries {
                if rules.counts(sender) {
                    totals.entry(*currency).or_default().counted.merge(sum);
                } else if sum.orders > 0 {
                    totals.entry(*currency).or_default().claimed += sum.orders;
                }
            }
        }
        OrderMessage::settle(messages, rules, |_, settlements| {
            for settlement in &settlements {
                settlement.add_to(&mut totals);
            }
        });
        totals
    }
}

impl Monoid for OrderBook {
    fn empty() -> Self {
        Self::default()
    }

    fn merge(&mut self, other: &Self) {
        self.absorb(other.clone());
    }

    fn absorb(&mut self, other: Self) {
        if self.is_empty() {
            *self = other;
            return;
        }
        self.lacks_senders |= other.lacks_senders;
        self.has_server_order |= other.has_server_order;
        for (sender, book) in other.books {
            self.books.entry(sender).or_insert_with(Book::new).absorb(book);
        }
        while self.books.len() > ORDER_SENDERS_MAX {
            self.books.pop_last();
            self.lacks_senders = true;
        }
    }
}
