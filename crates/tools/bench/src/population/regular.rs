//! Regulars: customers with a history of visits, for live traffic.
//!
//! - A history has 4 to 2,000 interactions, with a median of 100 and a mean of about 180.
//! - A visit has 4 to 12 events from the customer's logged-in browser. One in ten ends with an
//!   order, and one in twenty with a chat.
//! - A history ends on the day before its load, so that windows of days select a part of it.

use rand::rngs::ChaCha8Rng;
use rand::{RngExt, SeedableRng};

use super::customers::{CITIES, DAY_MILLIS, FIRST_NAMES, PLANS, mixed, uuid};
use crate::client::{Message, Properties, Traits};

/// Shares of the customers, each with the most interactions among them. The lengths between two of
/// these grow geometrically.
const QUANTILES: [(f64, f64); 8] = [
    (0.0, 4.0),
    (0.1, 20.0),
    (0.25, 48.0),
    (0.5, 100.0),
    (0.75, 210.0),
    (0.9, 410.0),
    (0.99, 1_300.0),
    (1.0, 2_000.0),
];
/// Its multiples spread evenly between 0 and 1, so a population of any size has all lengths.
const GOLDEN_RATIO: f64 = 0.618_033_988_749_894_9;

const VISIT_EVENTS_MEAN: i64 = 8;
const EVENT_GAP_MILLIS: i64 = 40_000;
/// The visits of a history spread over about this time.
const HISTORY_DAYS: i64 = 365;
const VISIT_GAP_DAYS_MAX: i64 = 30;

const PRODUCTS: usize = 2_000;
const PAGES: [&str; 5] = ["Home", "Catalogue", "Offers", "Account", "Cart"];
const CATEGORIES: [&str; 8] =
    ["tents", "boots", "jackets", "stoves", "maps", "lamps", "ropes", "packs"];
/// Questions with their replies.
const CHATS: [[&str; 2]; 4] = [
    ["Does this jacket run small?", "It is true to size, and returns are free."],
    ["My parcel has not arrived yet.", "The carrier will deliver it tomorrow."],
    ["Can I change the address of my order?", "Yes, I have changed it for you."],
    ["Which tent is best for winter?", "The four-season model with two poles."],
];

/// A customer with a history.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord)]
pub struct Regular {
    /// From zero.
    pub number: usize,
}

impl Regular {
    /// The login.
    pub fn user(self) -> String {
        format!("regular-{}", self.number)
    }

    /// The key of a lookup.
    pub fn key(self) -> String {
        format!("user_id:{}", self.user())
    }

    /// The length of this customer's history in a population.
    pub fn interactions(self) -> usize {
        let share = (self.number as f64 * GOLDEN_RATIO).fract();
        let above = QUANTILES.partition_point(|(quantile, _)| *quantile <= share);
        let [(from, fewest), (to, most)] = [QUANTILES[above - 1], QUANTILES[above]];
        (fewest * (most / fewest).powf((share - from) / (to - from))).round() as usize
    }

    /// A sign-up and the visits after it, with this number of messages in all. The oldest is first.
    pub fn history(self, interactions: usize, seed: u64, now_millis: i64) -> Vec<Message> {
        let mut rng = ChaCha8Rng::seed_from_u64(mixed([seed, self.number as u64, 0]));
        let visits = interactions as i64 / VISIT_EVENTS_MEAN + 1;
        let gap_millis = (HISTORY_DAYS / visits).clamp(1, VISIT_GAP_DAYS_MAX) * DAY_MILLIS;
        let mut at = now_millis - DAY_MILLIS;
        // From the latest message back in time.
        let mut messages = Vec::with_capacity(interactions);
        while messages.len() + 1 < interactions {
            let id = format!("load-regular-{}-{}", self.number, messages.len());
            let room = interactions - 1 - messages.len();
            for event in self.visit(&id, &mut rng).into_iter().rev().take(room) {
                messages.push(Message { timestamp: Some(at), ..event });
                at -= EVENT_GAP_MILLIS;
            }
            at -= gap_millis;
        }
        messages.push(Message { timestamp: Some(at), ..self.sign_up(&mut rng) });
        messages.reverse();
        messages
    }

    /// The events of a visit, whose ids begin with `id`.
    pub(crate) fn visit(self, id: &str, rng: &mut impl RngExt) -> Vec<Message> {
        let length = rng.random_range(4..=12);
        let event_id = |place: usize| format!("{id}-{place}");
        let end = match rng.random_range(0..100) {
            0..10 => vec![self.order(event_id(length - 1), rng)],
            10..15 => self.chat([length - 2, length - 1].map(event_id), rng),
            _ => Vec::new(),
        };
        let browse = |place| match rng.random_range(0..100) {
            30..85 if place > 0 => self.click(event_id(place), rng),
            85.. if place > 0 => self.click(event_id(place), rng).event("Product Added"),
            _ => self.page(event_id(place), rng),
        };
        (0..length - end.len()).map(browse).chain(end).collect()
    }

    /// The view of a product.
    pub fn click(self, id: String, rng: &mut impl RngExt) -> Message {
        let product = rng.random_range(0..PRODUCTS);
        self.message("track", "web", id).event("Product Viewed").properties(Properties {
            sku: Some(format!("sku-{product}")),
            category: Some(CATEGORIES[product % CATEGORIES.len()]),
            ..Properties::default()
        })
    }

    fn page(self, id: String, rng: &mut impl RngExt) -> Message {
        self.message("page", "web", id).named(PAGES[rng.random_range(0..PAGES.len())])
    }

    fn order(self, id: String, rng: &mut impl RngExt) -> Message {
        let properties = Properties {
            order_id: Some(format!("order-{id}")),
            revenue: Some(f64::from(rng.random_range(500..20_000)) / 100.0),
            currency: Some("EUR"),
            ..Properties::default()
        };
        self.message("track", "web", id).event("Order Completed").properties(properties)
    }

    /// A question and its reply.
    fn chat(self, ids: [String; 2], rng: &mut impl RngExt) -> Vec<Message> {
        let conversation = format!("chat-{}", ids[0]);
        let texts = CHATS[rng.random_range(0..CHATS.len())];
        let turn = |((id, from), text)| {
            self.message("track", "chat", id).event("Chat Message").properties(Properties {
                conversation_id: Some(conversation.clone()),
                from: Some(from),
                text: Some(text),
                ..Properties::default()
            })
        };
        ids.into_iter().zip(["customer", "agent"]).zip(texts).map(turn).collect()
    }

    fn sign_up(self, rng: &mut impl RngExt) -> Message {
        self.message("identify", "web", format!("load-regular-{}", self.number)).traits(Traits {
            email: Some(format!("{}@example.com", self.user())),
            first_name: Some(FIRST_NAMES[rng.random_range(0..FIRST_NAMES.len())]),
            city: Some(CITIES[rng.random_range(0..CITIES.len())]),
            plan: Some(PLANS[rng.random_range(0..PLANS.len())]),
            ..Traits::default()
        })
    }

    fn message(self, kind: &'static str, channel: &'static str, id: String) -> Message {
        Message::live(kind, channel, id).user(self.user()).anonymous(uuid(17, self.number as u64))
    }
}

#[cfg(test)]
mod tests {
    use std::collections::BTreeSet;

    use super::*;

    const NOW: i64 = 1_800_000_000_000;

    #[test]
    fn histories_have_4_to_2000_interactions_and_a_median_near_100() {
        for (customers, longest_min) in [(100, 1_000), (1_000, 1_900)] {
            let lengths = (0..customers).map(|number| Regular { number }.interactions());
            let mut lengths: Vec<usize> = lengths.collect();
            lengths.sort_unstable();
            assert_eq!(lengths[0], 4);
            assert!((95..=105).contains(&lengths[customers / 2]), "{lengths:?}");
            assert!((longest_min..=2_000).contains(&lengths[customers - 1]), "{lengths:?}");
        }
    }

    #[test]
    fn a_history_has_its_length_and_ends_a_day_ago() {
        for length in [4, 5, 128, 2_000] {
            let history = Regular { number: 7 }.history(length, 1, NOW);
            let ids: BTreeSet<_> = history.iter().map(|message| &message.message_id).collect();
            assert_eq!((history.len(), ids.len()), (length, length));
            assert_eq!(history[0].kind, "identify");
            assert!(history.is_sorted_by(|a, b| a.timestamp < b.timestamp));
            assert_eq!(history[length - 1].timestamp, Some(NOW - DAY_MILLIS));
            assert!(history[0].timestamp > Some(NOW - 2 * HISTORY_DAYS * DAY_MILLIS));
        }
    }

    #[test]
    fn visits_have_about_eight_events_and_some_orders_and_chats() {
        let (regular, mut rng) = (Regular { number: 7 }, ChaCha8Rng::seed_from_u64(1));
        let events: Vec<Message> = (0..1_000).flat_map(|_| regular.visit("v", &mut rng)).collect();
        let count = |name| events.iter().filter(|event| event.event == Some(name)).count();
        assert!((7_700..8_300).contains(&events.len()), "{}", events.len());
        assert!((70..130).contains(&count("Order Completed")));
        assert!((60..140).contains(&count("Chat Message")));
        let identifiers: BTreeSet<_> = events.iter().map(Message::identifiers).collect();
        assert_eq!(identifiers.iter().map(Vec::len).collect::<Vec<_>>(), [2], "login and browser");
    }
}
