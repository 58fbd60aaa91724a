//! A year with stories: customers come and go, orders are delivered, and some go wrong.
//!
//! An episode is sent whole or not at all, so only the end of the year leaves one unfinished.

mod orders;
mod showcase;
mod support;

use serde_json::{Value, json};

use self::orders::Order;
use super::message::Draft;
use super::{Journey, Visit};
use crate::calendar::{DAYS, END_MS};
use crate::catalog::PAGES;

/// The state of a journey with stories.
pub(super) struct Stories {
    /// The distance from the year 2025 to the times that are sent.
    pub(super) shift_ms: i64,
    /// The orders of the current visit.
    placed: Vec<Order>,
    references: u32,
}

impl Journey<'_> {
    pub(crate) fn run_until(mut self, end: jiff::Timestamp) {
        let shift_ms = end.as_millisecond() - END_MS;
        self.stories = Some(Stories { shift_ms, placed: Vec::new(), references: 0 });
        let (first, last) = self.active_days();
        let registered = self.moment(first - 1, first - 1);
        self.registration(registered);
        if self.customer.is_showcase() {
            self.showcase(registered);
        }
        for round in 0.. {
            let (length, budget) = (self.lines.len(), self.budget);
            let (visit, at) = (self.draw(round), self.moment(first, last));
            self.episode(visit, at);
            if self.budget == 0 {
                self.lines.truncate(length);
                self.budget = budget;
                break;
            }
        }
        while self.budget > 0 {
            let (page, at) = (self.rng.pick(&PAGES), self.moment(first, last));
            let draft = self.signed_in(Draft::page(page, at), at);
            self.emit(draft);
        }
    }

    /// The first and the last day with visits. Unhappy customers leave more often.
    fn active_days(&mut self) -> (u32, u32) {
        if self.customer.is_showcase() {
            return (1, DAYS - showcase::DAYS);
        }
        let end = u64::from(DAYS - 1);
        let first = self.rng.between(1, if self.budget > 20 { end / 2 } else { end - 3 });
        let leaves = self.rng.percent(if self.customer.mood < -20 { 50 } else { 10 });
        (first as u32, if leaves { self.rng.between(first.midpoint(end), end) } else { end } as u32)
    }

    fn episode(&mut self, visit: Visit, at: i64) {
        match visit {
            Visit::Call => self.question("phone", at),
            Visit::Chat => self.question("chat", at),
            Visit::Web if self.rng.percent(15) => self.leave_cart(at),
            Visit::Web if self.rng.percent(25) => {
                let product = self.liked_product();
                let order = self.order("web", at, product);
                let order = self.signed_in(order, at);
                self.emit(order);
            }
            Visit::App if self.customer.app.is_some() && self.rng.percent(8) => {
                self.tell("Application Crashed", "app", at, json!({ "version": "5.2.0" }));
            }
            _ => self.visit(visit, at),
        }
        while let Some(order) = self.stories.as_mut().and_then(|stories| stories.placed.pop()) {
            self.fulfil(&order);
        }
    }

    /// Sends an event of a system that knows the customer.
    fn tell(&mut self, event: &str, channel: &'static str, at: i64, properties: Value) {
        let draft = self.signed_in(Draft::track(event, channel, at, properties), at);
        self.emit(draft);
    }

    /// A new number of an order, a ticket or the like.
    fn reference(&mut self, letter: char) -> String {
        let count = self.stories.as_mut().map_or(0, |stories| {
            stories.references += 1;
            stories.references
        });
        format!("{letter}-{}{count:02}", 4_170 + self.customer.number)
    }

    /// A time that is between two numbers of units later.
    fn after(&mut self, at: i64, (low, high): (u64, u64), unit_ms: i64) -> i64 {
        at + self.rng.between(low * unit_ms as u64, high * unit_ms as u64) as i64
    }
}
