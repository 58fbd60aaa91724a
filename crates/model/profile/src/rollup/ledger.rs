//! The orders of a rollup by their ids, so that a lookup can join them without their interactions.
//!
//! - Each sender has its own book. Whose orders count is decided when the ledger is read, and no
//!   sender displaces the entries of another.
//! - A book keeps its newest entries. Older ones, and those without an id, are only added up.

use std::collections::BTreeMap;

use serde::{Deserialize, Serialize};

use super::{CURRENCIES_MAX, Purchases, Sample};
use crate::reading::{OrderEntry, OrderStep, Reading};
use crate::{Currency, Monoid, OrderRules, Orders, Settlement};

/// The maximum number of entries of one sender that are joined by their order.
pub const ORDER_ENTRIES_MAX: usize = 256;
/// The maximum number of senders of orders.
pub const ORDER_SENDERS_MAX: usize = 32;

/// The origin of a message. Servers come first.
#[derive(Debug, Clone, PartialEq, Eq, PartialOrd, Ord, Serialize, Deserialize)]
pub struct Sender {
    /// Whether its key is not a server's.
    pub public: bool,
    /// The name of the write key or import.
    pub source: String,
}

impl Sender {
    /// The sender of an interaction.
    pub fn of(reading: &Reading<'_>) -> Self {
        Self { public: reading.is_public(), source: reading.interaction.source.clone() }
    }
}

/// The entries of all senders.
#[derive(Debug, Clone, Default, PartialEq, Eq, Serialize, Deserialize)]
pub struct Ledger {
    books: BTreeMap<Sender, Book>,
    /// Whether the book of a sender was dropped.
    pub(crate) lacks_senders: bool,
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
        let purchases = match entry.step {
            OrderStep::Placed => Purchases::order(amount, entry.time),
            OrderStep::Refunded => Purchases::refunds(1, amount),
            _ => return,
        };
        self.sums.add(entry.currency.unwrap_or(Currency::NONE), &purchases);
    }

    fn absorb(&mut self, other: Self) {
        self.sums.absorb(other.sums);
        self.entries.extend(other.entries);
        self.entries.sort();
        let surplus = self.entries.len().saturating_sub(ORDER_ENTRIES_MAX);
        for entry in self.entries.drain(..surplus).collect::<Vec<_>>() {
            self.sums.truncated = true;
            self.add_up(&entry);
        }
    }
}

impl Ledger {
    /// The ledger of one interaction.
    pub(super) fn of(reading: &Reading<'_>) -> Self {
        let Some(entry) = reading.order_entry().filter(Settlement::depends_on) else {
            return Self::default();
        };
        let mut book = Book::new();
        match entry.order {
            Some(_) => book.entries.push(entry),
            None => book.add_up(&entry),
        }
        Self { books: [(Sender::of(reading), book)].into(), lacks_senders: false }
    }

    /// Whether it has nothing.
    pub fn is_empty(&self) -> bool {
        self.books.is_empty()
    }

    /// Whether some totals are sums of messages, and not of orders.
    pub(super) fn is_truncated(&self) -> bool {
        self.lacks_senders || self.books.values().any(|book| book.sums.truncated)
    }

    /// Whether a server has placed an order.
    pub(crate) fn has_server_order(&self) -> bool {
        self.books.iter().filter(|(sender, _)| !sender.public).any(|(_, book)| {
            book.entries.iter().any(|entry| entry.step == OrderStep::Placed)
                || book.sums.entries.values().any(|sum| sum.orders > 0)
        })
    }

    /// The totals by currency.
    pub(crate) fn totals(&self, rules: &OrderRules<'_>) -> BTreeMap<Currency, Orders> {
        let mut totals: BTreeMap<Currency, Orders> = BTreeMap::new();
        let mut entries = Vec::new();
        for (sender, book) in &self.books {
            entries.extend(book.entries.iter().map(|entry| (sender, entry)));
            for (currency, sum) in &book.sums.entries {
                if rules.counts(sender) {
                    totals.entry(*currency).or_default().counted.merge(sum);
                } else if sum.orders > 0 {
                    totals.entry(*currency).or_default().claimed += sum.orders;
                }
            }
        }
        entries.sort_by_key(|(sender, entry)| rules.key(sender, entry));
        for order in entries.chunk_by(|a, b| rules.key(a.0, a.1) == rules.key(b.0, b.1)) {
            Settlement::add_order(order, rules, &mut totals);
        }
        totals
    }
}

impl Monoid for Ledger {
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
        for (sender, book) in other.books {
            self.books.entry(sender).or_insert_with(Book::new).absorb(book);
        }
        while self.books.len() > ORDER_SENDERS_MAX {
            self.books.pop_last();
            self.lacks_senders = true;
        }
    }
}
