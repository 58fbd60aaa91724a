//! The last weeks of the showcase: orders in each state, a complaint, and an overdue promise.

use serde_json::json;

use super::orders::Order;
use super::support::TROUBLES;
use crate::calendar::{DAY_MS, END_MS, HOUR_MS, MINUTE_MS};
use crate::catalog::PRODUCTS;
use crate::journey::Journey;

/// The last days of the year, in which the showcase has no random visit.
pub(super) const DAYS: u32 = 50;

fn days_ago(days: i64) -> i64 {
    END_MS - days * (DAY_MS + 37 * MINUTE_MS) - 2 * HOUR_MS
}

impl Journey<'_> {
    pub(super) fn showcase(&mut self, registered: i64) {
        let customer = self.customer;
        self.card_application(registered + DAY_MS, &customer.email);
        self.inferred_preference(days_ago(40));

        let boots = self.place(38, &["Winter boot", "Wool socks"]);
        self.step(&boots, "Order Delivered", days_ago(35), json!({}));
        self.refund_first(&boots, days_ago(30), "the boots are too small");
        let jacket = self.place(19, &["Rain jacket"]);
        self.step(&jacket, "Order Cancelled", days_ago(18), json!({ "reason": "out of stock" }));

        let tent = self.place(9, &["Two-person tent", "Gas stove"]);
        self.ship(&tent, days_ago(8));
        self.step(&tent, "Order Delivered", days_ago(6), json!({}));
        let mut talk = self.talk("chat", days_ago(5));
        self.open_ticket(&mut talk, &tent, TROUBLES[0]);

        let lamp = self.place(2, &["Head lamp"]);
        self.ship(&lamp, days_ago(1));
        self.nps(END_MS, "delivery", 4, &TROUBLES[0].comment_on(&tent));
    }

    fn place(&mut self, days: i64, names: &[&str]) -> Order {
        let products = PRODUCTS.iter().filter(|product| names.contains(&product.name)).collect();
        let order = Order { id: self.reference('A'), at: days_ago(days), channel: "web", products };
        self.tell("Order Completed", order.channel, order.at, self.content(&order));
        order
    }
}
