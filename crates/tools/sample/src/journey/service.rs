//! Phone and chat, with surveys and refunds.

use serde_json::json;

use super::Journey;
use super::message::{Draft, hundredths, money};
use crate::{spelling, words};

/// The share of a helped customer's calls that her helper makes.
const BY_HELPER_PERCENT: u64 = 50;
/// The share of the calls from home, if there is a landline.
const BY_LANDLINE_PERCENT: u64 = 40;
/// The share of the calls in which the agent notes the name of the customer.
const NAMED_PERCENT: u64 = 50;

impl Journey<'_> {
    pub(super) fn phone_call(&mut self, at: i64) {
        let customer = self.customer;
        let helper = customer.helper_phone.as_deref();
        let helper = helper.filter(|_| self.sharing.percent(BY_HELPER_PERCENT));
        let landline = customer.landline.as_deref();
        let landline = landline.filter(|_| self.sharing.percent(BY_LANDLINE_PERCENT));
        let Some(digits) = helper.or(landline).or(customer.phone_on(Self::day(at))) else {
            return self.chat(at);
        };
        let caller = spelling::phone(&mut self.rng, digits);
        let sentiment = self.sentiment();
        let product = self.liked_product();
        let call = json!({
            "direction": "inbound",
            "seconds": self.rng.between(40, 1_400),
            "text": words::text(&mut self.rng, product.name, sentiment),
            "sentiment": hundredths(sentiment),
        });
        let draft = Draft::track("Call Ended", "phone", at, call).external("phone", &caller);
        // The agent finds the account in 30 % of the calls.
        let found = self.rng.percent(30);
        let mut draft = match &customer.user_id {
            Some(user_id) if found => draft.with("userId", user_id.as_str()),
            // A helper has to say whom the call is about.
            _ if helper.is_some() => draft.external("email", customer.email_on(Self::day(at))),
            _ => draft,
        };
        if !customer.is_showcase() && self.sharing.percent(NAMED_PERCENT) {
            let name = json!({ "firstName": customer.first, "lastName": customer.last });
            draft = draft.context("traits", name);
        }
        self.emit(draft);
        if sentiment < -30 && self.orders > 0 {
            let at = self.later(at);
            self.refund(at);
        }
        if self.rng.percent(35) {
            let at = self.later(at);
            self.survey("phone", at, "ces", |draft| draft.external("phone", &caller));
        }
    }

    pub(super) fn chat(&mut self, at: i64) {
        let cookie = self.customer.browser_on(Self::day(at)).to_owned();
        let email = self.customer.email_on(Self::day(at)).to_owned();
        let started = Draft::track("Chat Started", "chat", at, json!({ "page": "/help" }));
        self.emit(started.anonymous(&cookie));
        let mut at = self.later(at);
        if self.rng.percent(60) {
            let traits = json!({ "email": email, "firstName": self.customer.first });
            self.emit(Draft::identify("chat", at, traits).anonymous(&cookie));
        }
        let product = self.liked_product();
        for _ in 0..self.rng.between(1, 3) {
            at = self.later(at);
            let sentiment = self.sentiment();
            let said = json!({
                "text": words::text(&mut self.rng, product.name, sentiment),
                "sentiment": hundredths(sentiment),
            });
            let message = Draft::track("Chat Message Received", "chat", at, said);
            self.emit(message.anonymous(&cookie));
        }
        if self.rng.percent(40) {
            at = self.later(at);
            self.survey("chat", at, "csat", |draft| draft.anonymous(&cookie));
        }
    }

    /// A refund of the last order, in full or in part.
    fn refund(&mut self, at: i64) {
        let order_id = format!("O-{:06}-{:03}", self.customer.number, self.orders);
        let properties = json!({
            "order_id": order_id,
            "total": money(self.rng.between(10, 80) * 100),
            "currency": self.customer.currency(),
        });
        let draft = Draft::track("Order Refunded", "phone", at, properties);
        let draft = match &self.customer.user_id {
            Some(user_id) => draft.with("userId", user_id.as_str()),
            None => draft.external("email", self.customer.email_on(Self::day(at))),
        };
        self.emit(draft);
    }

    /// NPS runs from 0 to 10, CSAT from 1 to 5, CES from 1 to 7.
    pub(super) fn survey(
        &mut self,
        channel: &'static str,
        at: i64,
        survey: &str,
        who: impl Fn(Draft) -> Draft,
    ) {
        let sentiment = self.sentiment();
        let (low, high) = match survey {
            "nps" => (0, 10),
            "csat" => (1, 5),
            _ => (1, 7),
        };
        let answer = json!({
            "survey": survey,
            "score": low + (sentiment + 100) * (high - low) / 200,
            "comment": words::comment(&mut self.rng, sentiment),
        });
        let draft = Draft::track("Survey Answered", channel, at, answer);
        self.emit(who(draft));
    }
}
