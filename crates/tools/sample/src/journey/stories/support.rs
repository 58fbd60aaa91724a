//! Questions and complaints: conversations, tickets, promises, and the surveys after them.

use serde_json::{Value, json};

use super::orders::Order;
use crate::calendar::{DAY_MS, HOUR_MS, MINUTE_MS, rfc3339};
use crate::journey::Journey;
use crate::journey::message::{Draft, hundredths, money};
use crate::spelling;

/// The agents, and the most minutes that each lets a customer wait.
const AGENTS: [(&str, u64); 5] =
    [("Dana", 3), ("Miguel", 4), ("Tessa", 6), ("Arjun", 9), ("Robin", 25)];
/// The topic, the question and its answer. `{}` is a product.
const QUESTIONS: [[&str; 3]; 4] = [
    ["stock", "Do you have the {} in my store?", "Yes, there are three left."],
    ["care", "How do I clean the {}?", "By hand, with lukewarm water and no softener."],
    ["vouchers", "Can I use two vouchers for the {}?", "Sorry, it is one for each order."],
    ["returns", "How long could I return the {}?", "For 30 days, by post or in any store."],
];

/// A fault in an order. `{}` is its first product.
#[derive(Clone, Copy)]
pub(super) struct Trouble {
    topic: &'static str,
    complaint: &'static str,
    promise: &'static str,
    comment: &'static str,
    is_refunded: bool,
}

pub(super) const TROUBLES: [Trouble; 4] = [
    Trouble {
        topic: "Damaged in transit",
        complaint: "The {} arrived damaged, and I need it for a trip next week.",
        promise: "Send a replacement for the {} by express",
        comment: "The {} came damaged, and I had to chase the replacement.",
        is_refunded: false,
    },
    Trouble {
        topic: "Wrong article",
        complaint: "I ordered the {} and got something else.",
        promise: "Send the {} with a return label",
        comment: "I ordered the {}, and you packed something else.",
        is_refunded: false,
    },
    Trouble {
        topic: "Faulty product",
        complaint: "The {} broke on the first day. I want my money back.",
        promise: "Refund the {}",
        comment: "At this price, the {} should last longer than a day.",
        is_refunded: true,
    },
    Trouble {
        topic: "Missing article",
        complaint: "The parcel came open, and the {} is missing.",
        promise: "Refund the {}",
        comment: "I never got the {}. Please find another carrier.",
        is_refunded: true,
    },
];

/// A conversation, at the time of its latest message.
pub(super) struct Talk {
    id: String,
    channel: &'static str,
    agent: (&'static str, u64),
    at: i64,
}

impl Trouble {
    pub(super) fn comment_on(&self, order: &Order) -> String {
        about(self.comment, order)
    }
}

fn about(text: &str, order: &Order) -> String {
    text.replace("{}", &order.products[0].name.to_lowercase())
}

impl Journey<'_> {
    pub(super) fn question(&mut self, channel: &'static str, at: i64) {
        let [topic, question, answer] = self.rng.pick(&QUESTIONS);
        let question = question.replace("{}", &self.liked_product().name.to_lowercase());
        let mut talk = self.talk(channel, at);
        let sentiment = (self.sentiment() + 50) / 2;
        self.exchange(&mut talk, [topic, &question, answer], [0, sentiment]);
        self.rate(&talk, sentiment - 2 * talk.agent.1 as i64);
    }

    pub(super) fn complaint(&mut self, order: &Order, trouble: Trouble, at: i64) {
        let channel = self.rng.pick(&["chat", "chat", "phone", "email"]);
        let mut talk = self.talk(channel, at);
        let [ticket, promise] = self.open_ticket(&mut talk, order, trouble);
        let is_late = self.rng.percent(30);
        self.rate(&talk, if is_late { -70 } else { -10 });
        let at = self.after(talk.at, if is_late { (96, 400) } else { (4, 60) }, HOUR_MS);
        if trouble.is_refunded {
            self.refund_first(order, at, &trouble.topic.to_lowercase());
        }
        self.tell("Promise Kept", talk.channel, at, json!({ "promise_id": promise }));
        self.tell("Ticket Solved", talk.channel, at, json!({ "ticket_id": ticket }));
        if self.rng.percent(75) {
            let score = if is_late { self.rng.between(0, 4) } else { self.rng.between(4, 8) };
            self.nps(talk.at + 3 * DAY_MS, "delivery", score, &trouble.comment_on(order));
        }
    }

    /// Refunds the first product of an order.
    pub(super) fn refund_first(&mut self, order: &Order, at: i64, reason: &str) {
        let (total, currency) = (money(order.products[0].price_cents), self.customer.currency());
        let refund = json!({ "total": total, "currency": currency, "reason": reason });
        self.step(order, "Order Refunded", at, refund);
    }

    /// A complaint, its ticket, and a promise that is due in three days. Returns their ids.
    pub(super) fn open_ticket(
        &mut self,
        talk: &mut Talk,
        order: &Order,
        trouble: Trouble,
    ) -> [String; 2] {
        let (complaint, what) = (about(trouble.complaint, order), about(trouble.promise, order));
        let answer = format!("I am sorry. We will {} within three days.", what.to_lowercase());
        let sentiments = [-(self.rng.between(55, 90) as i64), self.rng.between(0, 70) as i64 - 50];
        self.exchange(talk, [trouble.topic, &complaint, &answer], sentiments);
        let [ticket, promise] = ['T', 'P'].map(|letter| self.reference(letter));
        let (agent, due) = (talk.agent.0, rfc3339(self.moved(talk.at) + 3 * DAY_MS));
        let opened = json!({
            "ticket_id": ticket, "subject": trouble.topic, "order_id": order.id,
            "conversation_id": talk.id, "agent_name": agent,
        });
        self.tell("Ticket Opened", talk.channel, talk.at + 1_000, opened);
        let made =
            json!({ "promise_id": promise, "what": what, "due_at": due, "agent_name": agent });
        self.tell("Promise Made", talk.channel, talk.at + 2_000, made);
        [ticket, promise]
    }

    pub(super) fn talk(&mut self, channel: &'static str, at: i64) -> Talk {
        let cannot_call = channel == "phone" && self.customer.phone_on(Self::day(at)).is_none();
        let channel = if cannot_call { "chat" } else { channel };
        Talk { id: self.reference('C'), channel, agent: self.rng.pick(&AGENTS), at }
    }

    /// The customer's words, the agent's answer and the end, with the first and the last sentiment.
    fn exchange(&mut self, talk: &mut Talk, [topic, words, answer]: [&str; 3], mood: [i64; 2]) {
        let (events, unit_ms) = match talk.channel {
            "phone" => (["Call Started", "Call Answered", "Call Ended"], MINUTE_MS / 3),
            "email" => (["Email Received", "Email Replied", "Conversation Ended"], HOUR_MS),
            _ => (
                [
                    "Live Chat Message Sent",
                    "Live Chat Message Received",
                    "Live Chat Conversation Ended",
                ],
                MINUTE_MS,
            ),
        };
        let [first, last] = mood.map(hundredths);
        let said = json!({ "from": "customer", "topic": topic, "text": words, "sentiment": first });
        self.say(talk, events[0], said);
        talk.at = self.after(talk.at + 5_000, (0, talk.agent.1), unit_ms);
        let said = json!({ "from": "agent", "agent_name": talk.agent.0, "text": answer });
        self.say(talk, events[1], said);
        talk.at = self.after(talk.at, (1, 9), MINUTE_MS);
        self.say(talk, events[2], json!({ "sentiment": last }));
    }

    /// Sends an event of a conversation. The phone system knows only the number of a caller.
    fn say(&mut self, talk: &Talk, event: &str, mut properties: Value) {
        properties["conversation_id"] = talk.id.as_str().into();
        match self.customer.phone_on(Self::day(talk.at)).filter(|_| talk.channel == "phone") {
            Some(digits) => {
                let caller = spelling::phone(&mut self.rng, digits);
                let draft = Draft::track(event, talk.channel, talk.at, properties);
                self.emit(draft.external("phone", &caller));
            }
            None => self.tell(event, talk.channel, talk.at, properties),
        }
    }

    /// Some customers rate a call by its ease, and other conversations by their satisfaction.
    fn rate(&mut self, talk: &Talk, sentiment: i64) {
        let (survey, top) = if talk.channel == "phone" { ("ces", 7) } else { ("csat", 5) };
        let score = (1 + (sentiment + self.rng.between(90, 170) as i64) * top / 200).clamp(1, top);
        if self.rng.percent(65) {
            let answer = json!({ "survey": survey, "score": score, "scale": format!("1-{top}") });
            self.say(talk, "Survey Answered", answer);
        }
    }
}
