//! The orders and refunds of a file, settled by the rules of a node.

use std::collections::{BTreeMap, BTreeSet, HashMap};

use acquaint_profile::reading::{Aliases, OrderEntry, OrderStep, Reading, System};
use acquaint_profile::rollup::Sender;
use acquaint_profile::{
    Channel, Currency, Flags, Identifier, Identifiers, Interaction, Kind, MessageId, Money,
    OrderRules, Sequence, Settlement, Timestamp, Trust, Value,
};
use serde::{Serialize, Serializer};

use crate::values::cells::NAMESPACES;

/// The steps that wait for further messages about their orders.
const OPEN_STEPS_MAX: usize = 200_000;

/// The totals in one currency.
#[derive(Debug, Default, Serialize)]
pub struct Totals {
    /// The orders that count.
    pub orders: u64,
    /// Their sum, before refunds.
    #[serde(serialize_with = "as_text")]
    pub revenue: Money,
    /// The number of refunds.
    pub refunds: u64,
    /// Their sum.
    #[serde(serialize_with = "as_text")]
    pub refunded: Money,
    /// The orders that are cancelled or unpaid.
    pub uncounted: u64,
}

fn as_text<S: Serializer>(money: &Money, serializer: S) -> Result<S::Ok, S::Error> {
    serializer.collect_str(money)
}

/// The orders so far.
#[derive(Default)]
pub(super) struct OrderTally {
    /// By customer and by the hash of the order's id.
    open: HashMap<(Identifier, u64), Vec<OrderEntry>>,
    open_steps: usize,
    totals: BTreeMap<String, Totals>,
}

impl OrderTally {
    pub(super) fn add(
        &mut self,
        customer: &Identifier,
        event: &str,
        time: Option<jiff::Timestamp>,
        properties: &serde_json::Value,
    ) {
        let Some(interaction) = interaction(event, time, properties) else { return };
        let aliases = Aliases::default();
        let reading = Reading::of(&interaction, &aliases);
        let Some(entry) = reading.order_entry() else { return };
        // The further messages of a row stay with the order that it places.
        let is_between_rows = entry.step == OrderStep::Placed;
        if self.open_steps >= OPEN_STEPS_MAX * if is_between_rows { 1 } else { 2 } {
            self.settle_all();
        }
        let order = entry.order;
        let steps: Vec<OrderEntry> = [entry].into_iter().chain(reading.status_entry()).collect();
        match order {
            Some(order) => {
                self.open_steps += steps.len();
                self.open.entry((customer.clone(), order)).or_default().extend(steps);
            }
            None => self.settle(&steps),
        }
    }

    pub(super) fn finish(mut self) -> BTreeMap<String, Totals> {
        self.settle_all();
        self.totals
    }

    fn settle_all(&mut self) {
        self.open_steps = 0;
        std::mem::take(&mut self.open).values().for_each(|steps| self.settle(steps));
    }

    fn settle(&mut self, steps: &[OrderEntry]) {
        let sender = Sender { public: false, source: String::new(), system: System::Source };
        let none = BTreeSet::new();
        let rules = OrderRules { sources: &none, separate: &none, servers_only: false };
        let sent: Vec<_> = steps.iter().map(|step| (&sender, step)).collect();
        for order in Settlement::all(&sent, &rules) {
            let currency = order.currency.unwrap_or(Currency::NONE);
            if order.counts() {
                let totals = self.totals_in(currency);
                totals.orders += 1;
                totals.revenue.0 += order.amount.unwrap_or_default().0;
            } else if order.placed.is_some() {
                self.totals_in(currency).uncounted += 1;
            }
            for refund in order.refunds {
                let totals = self.totals_in(refund.currency);
                totals.refunds += 1;
                totals.refunded.0 += refund.amount.0;
            }
        }
    }

    fn totals_in(&mut self, currency: Currency) -> &mut Totals {
        self.totals.entry(currency.to_string()).or_default()
    }
}

/// An interaction with the members that decide on money.
fn interaction(
    event: &str,
    time: Option<jiff::Timestamp>,
    properties: &serde_json::Value,
) -> Option<Interaction> {
    let time = Timestamp(time.unwrap_or_default().as_millisecond());
    let anybody = Identifier::parse(NAMESPACES.get("user_id")?.1, "preview-1").ok()?;
    Some(Interaction {
        message_id: MessageId::derived(&[]),
        kind: Kind::Track,
        event: Some(event.to_owned()),
        channel: Channel::of_library(""),
        time,
        sequence: Sequence::NONE,
        received: time,
        identifiers: Identifiers::new(&NAMESPACES, vec![anybody]).ok()?,
        traits: BTreeMap::new(),
        properties: Value::map_from_json("properties", properties.clone()).ok()?,
        context: BTreeMap::new(),
        source: String::new(),
        trust: Trust::Server,
        flags: Flags(0),
    })
}
