//! Point of sale and store: loyalty cards, and the kiosks and staff tablets that customers share.

use serde_json::json;

use super::Journey;
use super::message::{Draft, hundredths};
use crate::spelling;

/// The share of the purchases with a family card whose receipt goes to the buyer's own address.
const RECEIPT_PERCENT: u64 = 30;

impl Journey<'_> {
    pub(super) fn purchase_at_till(&mut self, at: i64) {
        let customer = self.customer;
        let product = self.liked_product();
        let order =
            self.order("pos", at, product).context("store", json!({ "id": customer.store }));
        let email = customer.email_on(Self::day(at)).to_owned();
        let order = match customer.loyalty_id.as_ref().or(customer.family_card.as_ref()) {
            Some(card)
                if customer.loyalty_id.is_none() && self.sharing.percent(RECEIPT_PERCENT) =>
            {
                order.external("loyalty_id", card).external("email", &email)
            }
            Some(card) => order.external("loyalty_id", card),
            // Without a card the cashier enters an email address, with some typing errors.
            None if self.rng.percent(15) => {
                order.external("email", &spelling::typo(&mut self.rng, &email))
            }
            None => order.external("email", &email),
        };
        self.emit(order);
        if customer.loyalty_id.is_some() && (customer.is_showcase() || self.rng.percent(25)) {
            self.card_application(at + 30_000, &email);
        }
    }

    /// A paper form with card, email address, phone number and name, with some typing errors.
    pub(super) fn card_application(&mut self, at: i64, email: &str) {
        let customer = self.customer;
        let Some(card) = &customer.loyalty_id else {
            return;
        };
        let mistyped = !customer.is_showcase() && self.rng.percent(10);
        let first = match mistyped {
            true => spelling::typo(&mut self.rng, &customer.first),
            false => customer.first.clone(),
        };
        let mut traits = json!({ "email": email, "firstName": first, "lastName": customer.last });
        if let Some(digits) = customer.phone_on(Self::day(at)) {
            traits["phone"] = spelling::phone(&mut self.rng, digits).into();
        }
        self.emit(Draft::identify("pos", at, traits).external("loyalty_id", card));
    }

    pub(super) fn store_visit(&mut self, at: i64) {
        let customer = self.customer;
        if customer.is_showcase() || self.rng.percent(50) {
            return self.consultation(at);
        }
        let kiosk = format!("kiosk-{}", customer.store);
        let cookie = format!("{kiosk}-browser");
        let search = json!({ "query": self.liked_product().name.to_lowercase() });
        let draft = Draft::track("Products Searched", "store", at, search);
        self.emit(draft.device(&kiosk, None).anonymous(&cookie));
        if let Some(card) = &customer.loyalty_id {
            let at = self.later(at);
            let scanned = Draft::track("Card Scanned", "store", at, json!({ "kiosk": kiosk }));
            let scanned = scanned.device(&kiosk, None).anonymous(&cookie);
            self.emit(scanned.external("loyalty_id", card));
        }
    }

    /// A consultation: staff look up the customer on the tablet of the store and write a note.
    fn consultation(&mut self, at: i64) {
        let customer = self.customer;
        let sentiment = self.sentiment();
        let product = self.liked_product();
        let note = json!({
            "note": format!("asked about the {}", product.name.to_lowercase()),
            "sentiment": hundredths(sentiment),
            "store": customer.store,
        });
        let draft = Draft::track("Consultation Held", "store", at, note);
        let by_phone = customer
            .phone_on(Self::day(at))
            .filter(|_| self.rng.percent(50))
            .map(|digits| spelling::phone(&mut self.rng, digits));
        let draft = match (by_phone, &customer.loyalty_id) {
            (Some(phone), _) => draft.external("phone", &phone),
            (None, Some(card)) => draft.external("loyalty_id", card),
            (None, None) => draft.external("email", customer.email_on(Self::day(at))),
        };
        // The showcase has no message from a shared device.
        let draft = match customer.is_showcase() {
            true => draft,
            false => draft.device(&format!("staff-tablet-{}", customer.store), None),
        };
        self.emit(draft);
    }
}
