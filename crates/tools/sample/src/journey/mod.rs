//! The year of one customer: visits, calls and purchases, until the number of messages is reached.

mod message;
mod online;
mod service;
mod store;
mod stories;

use serde_json::Value;

use self::message::Draft;
use self::stories::Stories;
use crate::calendar::{DAY_MS, DAYS, END_MS, HOUR_MS, START_MS};
use crate::customer::Customer;
use crate::line::Line;
use crate::rng::Rng;

/// The messages of one customer, in the making.
pub(crate) struct Journey<'a> {
    customer: &'a Customer,
    rng: Rng,
    /// Decides on shared numbers and cards, so that these change none of the other messages.
    sharing: Rng,
    budget: u32,
    lines: &'a mut Vec<Line>,
    orders: u32,
    /// Absent in the sample of 2025.
    stories: Option<Stories>,
}

/// The kind of a visit.
#[derive(Clone, Copy)]
enum Visit {
    Web,
    App,
    Campaign,
    Till,
    Call,
    Chat,
    Store,
    Social,
    Tablet,
}

/// The share of each kind in percent.
const VISITS: [(u64, Visit); 9] = [
    (34, Visit::Web),
    (14, Visit::App),
    (14, Visit::Campaign),
    (9, Visit::Till),
    (7, Visit::Call),
    (8, Visit::Chat),
    (6, Visit::Store),
    (4, Visit::Social),
    (4, Visit::Tablet),
];

impl<'a> Journey<'a> {
    pub(crate) fn new(
        customer: &'a Customer,
        seed: u64,
        budget: u32,
        lines: &'a mut Vec<Line>,
    ) -> Self {
        let rng = Rng::new(seed, "journey", customer.number);
        let sharing = Rng::new(seed, "sharing", customer.number);
        Self { rng, sharing, customer, budget, lines, orders: 0, stories: None }
    }

    pub(crate) fn run(mut self) {
        let registered = self.moment(0, 20);
        self.registration(registered);
        let mut round = 0;
        while self.budget > 0 {
            let at = self.moment(20, DAYS - 1);
            let visit = self.draw(round);
            self.visit(visit, at);
            round += 1;
        }
    }

    fn draw(&mut self, round: usize) -> Visit {
        // The showcase takes the kinds in turn, so that it uses every channel.
        if self.customer.is_showcase() {
            return VISITS[round % VISITS.len()].1;
        }
        let mut roll = self.rng.below(100);
        for (share, visit) in VISITS {
            if roll < share {
                return visit;
            }
            roll -= share;
        }
        Visit::Web
    }

    fn visit(&mut self, visit: Visit, at: i64) {
        match visit {
            Visit::Web => self.web_visit(at),
            Visit::App => self.app_session(at),
            Visit::Campaign => self.campaign(at),
            Visit::Till => self.purchase_at_till(at),
            Visit::Call => self.phone_call(at),
            Visit::Chat => self.chat(at),
            Visit::Store => self.store_visit(at),
            Visit::Social => self.social_message(at),
            Visit::Tablet => self.tablet_visit(at),
        }
    }

    /// A random time of day between 7:00 and 21:00, on one of the days.
    fn moment(&mut self, from_day: u32, to_day: u32) -> i64 {
        let day = self.rng.between(from_day.into(), to_day.into()) as i64;
        let hour = self.rng.between(7, 20) as i64;
        START_MS + day * DAY_MS + hour * HOUR_MS + self.rng.below(HOUR_MS as u64) as i64
    }

    /// A time up to four minutes later.
    fn later(&mut self, at: i64) -> i64 {
        at + self.rng.between(3_000, 240_000) as i64
    }

    fn day(at: i64) -> u32 {
        ((at - START_MS) / DAY_MS) as u32
    }

    /// A time as it is sent.
    fn moved(&self, at: i64) -> i64 {
        at + self.stories.as_ref().map_or(0, |stories| stories.shift_ms)
    }

    /// Adds the message, unless the number of messages or the end of the stories is reached.
    fn emit(&mut self, mut draft: Draft) {
        let message_id = self.rng.uuid();
        if self.budget == 0 || self.stories.is_some() && draft.time_ms > END_MS {
            return;
        }
        self.budget -= 1;
        draft.time_ms = self.moved(draft.time_ms);
        let (arrival_ms, channel) = (draft.time_ms, draft.channel);
        self.lines.push(Line {
            arrival_ms,
            json: draft.line(&message_id),
            message_id,
            customer: self.customer.number,
            household: self.customer.household,
            channel,
        });
    }

    fn order_id(&mut self) -> String {
        self.orders += 1;
        format!("O-{:06}-{:03}", self.customer.number, self.orders)
    }

    /// The sentiment of one interaction, in hundredths.
    fn sentiment(&mut self) -> i64 {
        let swing = self.rng.between(0, 80) as i64 - 40;
        (self.customer.mood + swing).clamp(-100, 100)
    }

    /// The traits of the customer at a time.
    fn traits(&mut self, at: i64) -> Value {
        let customer = self.customer;
        let mut traits = serde_json::json!({
            "firstName": customer.first,
            "lastName": customer.last,
            "email": customer.email_on(Self::day(at)),
        });
        if let Some(date) = &customer.birth_date {
            traits["birthday"] = date.as_str().into();
        }
        traits
    }
}
