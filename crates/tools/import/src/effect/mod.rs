//! The effect of a file on a workspace, computed before anything is sent.

mod check;
mod customers;
mod money;
mod purposes;
mod targets;

use std::collections::BTreeMap;

use acquaint_api::{Service, ServiceError};
use jiff::Timestamp;
use serde::Serialize;
use serde_json::Value;

use self::customers::People;
pub use self::customers::{Comparison, Customers};
use self::money::OrderTally;
pub use self::money::Totals;
use crate::error::Error;
use crate::mapping::steps::chats;
use crate::messages::{Entry, Reject};

/// The events that are counted by name, and the purposes. The others share one entry.
const NAMES_MAX: usize = 64;

/// The sum of the messages of a file.
#[derive(Default, Serialize)]
#[serde(rename_all = "camelCase")]
pub struct Effect {
    /// The lines that would be sent. An order is one line.
    pub lines: u64,
    /// The lines that are malformed or have no identifier.
    pub rejected: u64,
    /// The first of them, with the reason.
    pub first_reject: Option<String>,
    /// The customers.
    pub customers: Customers,
    /// The orders and refunds by currency.
    pub orders: BTreeMap<String, Totals>,
    /// The grants and refusals by purpose.
    pub consents: BTreeMap<String, Consents>,
    /// The number of events by name.
    pub events: BTreeMap<String, u64>,
    /// The earliest time and the latest one, RFC 3339.
    pub times: Option<[String; 2]>,
    /// The lines without a time, which count at their receipt.
    pub undated: u64,
    #[serde(skip)]
    people: People,
}

/// The decisions on one purpose.
#[derive(Debug, Default, Serialize)]
pub struct Consents {
    /// The number of grants.
    pub granted: u64,
    /// The number of refusals.
    pub refused: u64,
}

impl Effect {
    /// Looks the customers up, and counts those that are new, changed and joined.
    pub async fn compare(&mut self, service: &dyn Service) -> Result<(), ServiceError> {
        self.customers.stored = Some(self.people.compare(service).await?);
        Ok(())
    }
}

/// An effect in the making.
#[derive(Default)]
pub(crate) struct Tally {
    effect: Effect,
    ledger: OrderTally,
    times: Option<[Timestamp; 2]>,
}

impl Tally {
    pub(crate) fn add(&mut self, item: &Result<Entry, Reject>) -> Result<(), Error> {
        match item {
            Ok(entry) => {
                let message = serde_json::from_str(&entry.json).map_err(Error::Preview)?;
                self.add_message(entry, &message);
            }
            Err(reject) => self.reject(reject.line, &reject.detail),
        }
        Ok(())
    }

    fn reject(&mut self, line: u64, detail: &str) {
        self.effect.rejected += 1;
        self.effect.first_reject.get_or_insert_with(|| format!("line {line}: {detail}"));
    }

    fn add_message(&mut self, entry: &Entry, message: &Value) {
        let (keys, decisions) = (customers::keys(message), decisions(message));
        let Some(customer) = keys.first() else {
            let has_conversation = !message["properties"]["conversation_id"].is_null();
            if has_conversation && message.as_object().is_some_and(chats::is_reply) {
                // A node joins a reply by the id of its conversation.
                self.effect.lines += 1;
                *bounded(&mut self.effect.events, message["event"].as_str().unwrap_or_default()) +=
                    1;
            } else if !entry.is_further {
                self.reject(entry.line, "the row has no identifier");
            }
            return;
        };
        let time = message["timestamp"].as_str().and_then(|text| text.parse::<Timestamp>().ok());
        if let Some(time) = time {
            let [first, last] = self.times.unwrap_or([time; 2]);
            self.times = Some([first.min(time), last.max(time)]);
        }
        let effect = &mut self.effect;
        if !entry.is_further {
            effect.lines += 1;
            effect.undated += u64::from(time.is_none());
        }
        if let Some(event) = message["event"].as_str() {
            *bounded(&mut effect.events, event) += 1;
            self.ledger.add(customer, event, time, &message["properties"]);
        }
        for (purpose, granted) in &decisions {
            let sum = bounded(&mut effect.consents, purpose);
            sum.granted += u64::from(*granted);
            sum.refused += u64::from(!granted);
        }
        effect.people.add(keys, message, &decisions, !entry.is_further);
    }

    pub(crate) fn finish(self) -> Effect {
        Effect {
            customers: self.effect.people.count(),
            orders: self.ledger.finish(),
            times: self.times.map(|times| times.map(|time| time.to_string())),
            ..self.effect
        }
    }
}

fn bounded<'a, T: Default>(sums: &'a mut BTreeMap<String, T>, name: &str) -> &'a mut T {
    let has_room = sums.len() < NAMES_MAX || sums.contains_key(name);
    sums.entry(if has_room { name } else { "(others)" }.to_owned()).or_default()
}

/// The purposes of a message, each with whether it is granted.
fn decisions(message: &Value) -> Vec<(&str, bool)> {
    let stated = message["context"]["consent"]["categoryPreferences"].as_object().into_iter();
    let stated = stated.flatten().filter_map(|(name, one)| Some((name.as_str(), one.as_bool()?)));
    let properties = &message["properties"];
    let dated = properties["purpose"].as_str().zip(properties["granted"].as_bool());
    stated.chain(dated.filter(|_| message["event"] == "Consent Updated")).collect()
}
