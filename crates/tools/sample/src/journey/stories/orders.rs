//! Orders from the cart to the delivery, and what the customer says of them.

use serde_json::{Value, json};

use super::support::TROUBLES;
use crate::calendar::{DAY_MS, END_MS, HOUR_MS, MINUTE_MS};
use crate::catalog::Product;
use crate::journey::Journey;
use crate::journey::message::{Draft, money};
use crate::journey::online::describe;

/// In the last days of the year, deliveries go wrong twice as often.
const BAD_DAYS: i64 = 28;
const PRAISE: [&str; 4] = [
    "It fits perfectly and arrived a day early.",
    "Good advice and fair prices.",
    "I have told my friends about you.",
    "Quick and easy, as always.",
];
const RESERVATIONS: [&str; 5] = [
    "Shipping costs too much for small orders.",
    "The size chart is hard to find.",
    "Too many newsletters.",
    "The checkout asked for my address twice.",
    "The color differs from the photo.",
];

/// An order that was placed.
pub(super) struct Order {
    pub(super) id: String,
    pub(super) at: i64,
    pub(super) channel: &'static str,
    pub(super) products: Vec<&'static Product>,
}

impl Journey<'_> {
    /// An order whose story follows after the visit.
    pub(in crate::journey) fn order_to_fulfil(
        &mut self,
        channel: &'static str,
        at: i64,
        product: &'static Product,
    ) -> Draft {
        let second = self.liked_product();
        let second = (self.rng.percent(40) && second.sku != product.sku).then_some(second);
        let products = [product].into_iter().chain(second).collect();
        let order = Order { id: self.reference('A'), at, channel, products };
        let draft = Draft::track("Order Completed", channel, at, self.content(&order));
        if let Some(stories) = &mut self.stories {
            stories.placed.push(order);
        }
        draft
    }

    /// The properties of `Order Completed`.
    pub(super) fn content(&self, order: &Order) -> Value {
        json!({
            "order_id": order.id,
            "revenue": money(order.products.iter().map(|product| product.price_cents).sum()),
            "currency": self.customer.currency(),
            "products": Vec::from_iter(order.products.iter().copied().map(describe)),
        })
    }

    pub(super) fn fulfil(&mut self, order: &Order) {
        if order.channel == "pos" {
            return self.recommend(order.at, "store");
        }
        self.tell("Checkout Started", order.channel, order.at - 2_000, json!({}));
        let at = self.after(order.at, (2, 30), HOUR_MS);
        if self.rng.percent(5) {
            let reason = self.rng.pick(&["ordered by mistake", "out of stock", "found it cheaper"]);
            return self.step(order, "Order Cancelled", at, json!({ "reason": reason }));
        }
        self.ship(order, at);
        let at = self.after(at, (1, 4), DAY_MS);
        self.step(order, "Order Delivered", at, json!({}));
        let chance = if self.customer.mood < -20 { 35 } else { 12 };
        let chance = if at > END_MS - BAD_DAYS * DAY_MS { 2 * chance } else { chance };
        if self.rng.percent(chance) && !self.customer.is_showcase() {
            let (trouble, at) = (self.rng.pick(&TROUBLES), self.after(at, (1, 20), HOUR_MS));
            self.complaint(order, trouble, at);
        } else {
            self.recommend(at, "delivery");
        }
    }

    pub(super) fn step(&mut self, order: &Order, event: &str, at: i64, mut properties: Value) {
        properties["order_id"] = order.id.as_str().into();
        self.tell(event, "server", at, properties);
    }

    pub(super) fn ship(&mut self, order: &Order, at: i64) {
        let number = format!("PX{:08X}", self.rng.below(1 << 32));
        let parcel = json!({ "tracking_number": number, "carrier": "Parcel Express" });
        self.step(order, "Order Shipped", at, parcel);
    }

    /// The answer of a customer for whom nothing went wrong. Some also write to the shop.
    fn recommend(&mut self, at: i64, touchpoint: &str) {
        let at = self.after(at, (3, 48), HOUR_MS);
        let score = ((self.sentiment() + 330) / 36).min(10);
        let text = self.rng.pick(if score >= 9 { &PRAISE[..] } else { &RESERVATIONS });
        if self.rng.percent(55) {
            self.nps(at, touchpoint, score as u64, text);
        } else if score < 9 && self.rng.percent(40) {
            let id = self.reference('F');
            self.tell("Feedback Given", "web", at, json!({ "feedback_id": id, "text": text }));
            if self.rng.percent(85) || self.customer.is_showcase() {
                let at = self.after(at, (1, 6), DAY_MS);
                self.tell("Feedback Addressed", "email", at, json!({ "feedback_id": id }));
            }
        }
    }

    pub(super) fn nps(&mut self, at: i64, touchpoint: &str, score: u64, text: &str) {
        let answer = json!({
            "survey": "nps", "score": score, "scale": "0-10", "touchpoint": touchpoint,
            "text": text,
        });
        self.tell("Survey Answered", "email", at, answer);
    }

    pub(super) fn leave_cart(&mut self, at: i64) {
        let product = describe(self.liked_product());
        self.tell("Product Added", "web", at, product);
        let (event, reason) = match self.rng.below(4) {
            0 => ("Coupon Denied", "the coupon has expired"),
            1 => ("Payment Failed", "the card was declined"),
            _ => return,
        };
        self.tell("Checkout Started", "web", at + MINUTE_MS, json!({}));
        self.tell(event, "web", at + 2 * MINUTE_MS, json!({ "reason": reason }));
    }
}
