//! Households, and the messages of their members.

use std::ops::Range;

use jiff::Timestamp;
use rand::RngExt;
use rand::rngs::StdRng;
use rand::seq::IndexedRandom;
use serde_json::{Value, json};

pub(super) const PURPOSE: &str = "email_marketing";
/// The ages of past acts, in days. None is near the end of a period of retention, so a seed gives
/// the same history at every time of the day.
const AGES: [Range<i64>; 3] = [0..17, 21..27, 31..60];
/// The members of each household.
const HOUSEHOLDS: [&[&str]; 4] =
    [&["anna", "bert", "carl"], &["dora", "emil"], &["fina", "gustav", "hedda"], &["ivo"]];

/// A customer. Every identifier that is theirs alone begins with their login.
#[derive(Clone, Debug)]
pub(super) struct Person {
    pub(super) login: String,
    /// The members of a household share a tablet and a mailbox.
    pub(super) household: usize,
    /// The name in their messages. Some never give one.
    name: Option<&'static str>,
    pub(super) is_erased: bool,
    /// The time of the latest refusal under their login.
    pub(super) refused: Option<Timestamp>,
}

/// The people, with what they have said.
pub(super) struct People {
    pub(super) all: Vec<Person>,
    /// The household and the time of each grant whose time is certain.
    pub(super) grants: Vec<(usize, Timestamp)>,
    messages: usize,
}

impl People {
    pub(super) fn new(random: &mut StdRng) -> Self {
        let mut all = Vec::new();
        for (household, members) in HOUSEHOLDS.into_iter().enumerate() {
            for name in members {
                let (login, name) = (format!("{name}-x"), random.random_bool(0.5).then_some(*name));
                all.push(Person { login, household, name, is_erased: false, refused: None });
            }
        }
        Self { all, grants: Vec::new(), messages: 0 }
    }

    /// The numbers of the people who are not erased.
    pub(super) fn present(&self) -> Vec<usize> {
        (0..self.all.len()).filter(|number| !self.all[*number].is_erased).collect()
    }

    /// The messages of something that a person did on an earlier day.
    pub(super) fn past_act(&mut self, number: usize, random: &mut StdRng) -> Vec<Value> {
        let time = past_time(random);
        let Person { login, household, name, .. } = self.all[number].clone();
        let (tablet, browser) = (format!("tablet-{household}"), format!("{login}-browser"));
        let traits = |mailbox: &str| json!({"traits": {"email": format!("{mailbox}@shop.example"), "firstName": name}});
        let signed_in = |device: &str| json!({"userId": login, "anonymousId": device});
        let order =
            json!({"order_id": format!("o-{}", self.messages), "total": 5, "currency": "EUR"});
        let acts = match random.random_range(0..9) {
            0 => vec![("Signed In", json!({"userId": login, "context": traits(&login)}))],
            1 => {
                let mailbox = format!("home-{household}");
                vec![("Signed In", json!({"userId": login, "context": traits(&mailbox)}))]
            }
            2 | 3 => {
                vec![("Signed In", signed_in(&tablet)), ("Viewed", json!({"anonymousId": tablet}))]
            }
            4 => vec![
                ("Signed In", signed_in(&browser)),
                ("Order Completed", json!({"anonymousId": browser, "properties": order})),
            ],
            5 => vec![("Order Completed", json!({"userId": login, "properties": order}))],
            6 => {
                self.grants.push((household, time));
                vec![(
                    "Consent Updated",
                    json!({"anonymousId": tablet, "properties": consent(true)}),
                )]
            }
            _ => return vec![self.decision(number, time, random)],
        };
        acts.into_iter().map(|(event, members)| self.message(event, time, members)).collect()
    }

    /// The message with which a person joins or leaves the segment, or decides on the consent.
    pub(super) fn live_act(&mut self, number: usize, random: &mut StdRng) -> Value {
        let time = Timestamp::now();
        if random.random_bool(0.5) {
            return self.decision(number, time, random);
        }
        let traits = json!({"traits": {"member": random.random_bool(0.8)}});
        self.message("Rated", time, json!({"userId": self.all[number].login, "context": traits}))
    }

    /// A grant, a grant of unknown age, a refusal, or the opt-out of a mail tool.
    fn decision(&mut self, number: usize, time: Timestamp, random: &mut StdRng) -> Value {
        let person = &mut self.all[number];
        let mut members = json!({"userId": person.login, "properties": consent(true)});
        let mut event = "Consent Updated";
        match random.random_range(0..6) {
            0..3 => self.grants.push((person.household, time)),
            3 => members["context"] = json!({"undated": true}),
            kind => {
                person.refused = person.refused.max(Some(time));
                (event, members["properties"]) = match kind {
                    4 => (event, consent(false)),
                    _ => ("Unsubscribed", json!({"list_id": "weekly"})),
                };
            }
        }
        self.message(event, time, members)
    }

    fn message(&mut self, event: &str, time: Timestamp, mut members: Value) -> Value {
        self.messages += 1;
        members["messageId"] = format!("m-{:04}", self.messages).into();
        members["timestamp"] = format!("{time:.3}").into();
        (members["type"], members["event"]) = ("track".into(), event.into());
        members
    }
}

fn past_time(random: &mut StdRng) -> Timestamp {
    const DAY_SECONDS: i64 = 86_400;
    let ages = AGES.choose(random).unwrap().clone();
    let day = Timestamp::now().as_second() / DAY_SECONDS - random.random_range(ages) - 1;
    Timestamp::from_second(day * DAY_SECONDS + random.random_range(0..DAY_SECONDS)).unwrap()
}

fn consent(granted: bool) -> Value {
    json!({"purpose": PURPOSE, "granted": granted})
}
