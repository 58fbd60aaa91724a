//! Counts interactions by the things that they are about.
//!
//! - The messages of one order, matter or conversation are one match.
//! - A step of an order that was placed outside the period is an event of its own, so each order
//!   is in the sum of one period only.

use std::collections::BTreeMap;

use acquaint_access::Disclosed;
use acquaint_api::story::TallyBody;
use acquaint_customer_view::{Depth, ReadContext, TimelineOptions};
use acquaint_error::Error;
use acquaint_identity::ProfileView;
use acquaint_profile::reading::{AMOUNTS, CONVERSATION_IDS, OrderStep, Reading, Role, Shelf};
use acquaint_profile::rollup::Sender;
use acquaint_profile::{Channel, Currency, Interaction, Kind, MessageId, Money, Timestamp, Value};
use acquaint_story::{Order, Story, longest_pause_ms};

use super::{Amount, CONVERSATION, Tally, WITHOUT_AMOUNT};

/// The thing that several interactions can be about.
#[derive(PartialEq, Eq, PartialOrd, Ord)]
enum Thing {
    /// An order, by its place in the story.
    Order(usize),
    /// A matter or a conversation, by its kind and its id.
    Named(&'static str, String),
    /// A conversation without an id, by the number of its match.
    Unnamed(u64),
}

/// The matches among the interactions of a customer.
pub(crate) struct Matches<'a> {
    context: &'a ReadContext<'a>,
    view: &'a ProfileView,
    disclosed: &'a Disclosed<'a>,
    filters: &'a TimelineOptions,
    /// They are read for the first step of an order.
    orders: Option<Orders>,
    numbers: BTreeMap<Thing, u64>,
    /// The conversation without an id on each channel, with its earliest time so far.
    unnamed: BTreeMap<Channel, (u64, Timestamp)>,
    count: u64,
    tally: Tally,
}

impl<'a> Matches<'a> {
    pub(crate) fn new(
        context: &'a ReadContext<'a>,
        view: &'a ProfileView,
        disclosed: &'a Disclosed<'a>,
        filters: &'a TimelineOptions,
    ) -> Self {
        let (numbers, unnamed, tally) = Default::default();
        Self { context, view, disclosed, filters, orders: None, numbers, unnamed, count: 0, tally }
    }

    /// Adds a visible interaction, and returns the number of its match. The latest comes first.
    pub(crate) fn add(&mut self, interaction: &Interaction) -> Result<u64, Error> {
        let sent = Reading::of(interaction, &self.context.workspace.story.aliases);
        let (kind, thing) = match sent.role {
            // A filter on refunds sums the refunds, and not their orders.
            Role::Order(step) if self.filters.event.is_some() && step != OrderStep::Placed => {
                (None, None)
            }
            Role::Order(_) => (None, self.order_of(&sent)?.map(Thing::Order)),
            Role::Matter(kind, _) => {
                let id = sent.id(kind.ids());
                (Some(kind.as_str()), id.map(|id| Thing::Named(kind.as_str(), id.into())))
            }
            Role::Contact(_) => (Some(CONVERSATION), Some(self.conversation_of(&sent))),
            _ => (None, None),
        };
        if let Some(number) = thing.as_ref().and_then(|thing| self.numbers.get(thing)) {
            return Ok(*number);
        }
        match (kind, &thing, &self.orders) {
            (Some(kind), ..) => self.tally.add(kind),
            (_, Some(Thing::Order(place)), Some(orders)) => {
                self.tally.add_order(&orders.all[*place].settlement);
            }
            _ => self.add_event(interaction),
        }
        self.numbers.extend(thing.map(|thing| (thing, self.count)));
        self.count += 1;
        Ok(self.count - 1)
    }

    /// The tally. `truncated` says that older interactions were not read.
    pub(crate) fn body(self, truncated: bool) -> TallyBody {
        self.tally.body(truncated || self.orders.is_some_and(|orders| orders.truncated))
    }

    fn add_event(&mut self, interaction: &Interaction) {
        let redacted = self.disclosed.redacted(interaction);
        let shown = redacted.as_ref().unwrap_or(interaction);
        let name = shown.event.clone().filter(|_| shown.kind == Kind::Track);
        let amount = amount(&Reading::of(shown, &self.context.workspace.story.aliases));
        self.tally.add_event(name.unwrap_or_else(|| shown.kind.as_str().to_owned()), amount);
    }

    fn conversation_of(&mut self, sent: &Reading<'_>) -> Thing {
        if let Some(id) = sent.id(CONVERSATION_IDS) {
            return Thing::Named(CONVERSATION, id.into());
        }
        let Interaction { channel, time, .. } = sent.interaction;
        let (number, next) = self.unnamed.entry(channel.clone()).or_insert((self.count, *time));
        if next.0 - time.0 > longest_pause_ms(channel) {
            *number = self.count;
        }
        *next = *time;
        Thing::Unnamed(*number)
    }

    /// The place of the order of a step, if it was placed in the period.
    fn order_of(&mut self, step: &Reading<'_>) -> Result<Option<usize>, Error> {
        let orders = match &mut self.orders {
            Some(orders) => orders,
            none => none.insert(Orders::read(self.context, self.view, self.disclosed)?),
        };
        let placed = |place: &usize| orders.all[*place].settlement.placed;
        let is_in_period =
            |place: &usize| placed(place).is_some_and(|time| self.filters.covers(time));
        Ok(orders.place_of(step).filter(is_in_period))
    }
}

/// The amount of an event. Without a currency, a `value` can be anything.
fn amount(shown: &Reading<'_>) -> Amount {
    let currency = shown.value(&["currency"]).and_then(Value::as_str).and_then(Currency::parse);
    let names = AMOUNTS.iter().filter(|name| currency.is_some() || **name != "value");
    let value = ["refund_amount"].iter().chain(names).find_map(|name| shown.value(&[name]));
    let money = Money::parse(value.ok_or(WITHOUT_AMOUNT)?).ok_or("with_unreadable_amount")?;
    if shown.is_public() { Err("unconfirmed") } else { Ok((money, currency)) }
}

/// The visible orders of a customer.
struct Orders {
    all: Vec<Order>,
    /// Their places by the messages that placed them, and by their ids as they were sent.
    by_origin: BTreeMap<(Timestamp, MessageId), usize>,
    by_id: BTreeMap<String, Vec<usize>>,
    truncated: bool,
}

impl Orders {
    fn read(
        context: &ReadContext<'_>,
        view: &ProfileView,
        disclosed: &Disclosed<'_>,
    ) -> Result<Self, Error> {
        // The story has limits of its own, and is not a part of the response.
        let (spent, folded) = (context.view.spent(), context.fold(view)?);
        let (reports, truncated) =
            context.reports(view, &folded, disclosed, Depth::Shelf(Shelf::Orders))?;
        context.view.refund(context.view.spent().saturating_sub(spent));
        let ids = Vec::from_iter(reports.iter().filter_map(|report| {
            Some(((report.time, report.message_id.clone()), report.key()?.to_owned()))
        }));
        let rules = folded.profile.order_rules(context.workspace.order_rules());
        let all = Story::of(reports, &rules).orders;
        let by_origin = BTreeMap::from_iter(all.iter().map(|order| order.origin.clone()).zip(0..));
        let mut by_id = BTreeMap::<_, Vec<usize>>::new();
        for (message, id) in ids {
            by_id.entry(id).or_default().extend(by_origin.get(&message));
        }
        Ok(Self { all, by_origin, by_id, truncated })
    }

    /// Renewals share an id, and so can the orders of different sources.
    fn place_of(&self, step: &Reading<'_>) -> Option<usize> {
        let Interaction { time, message_id, .. } = step.interaction;
        if let Some(place) = self.by_origin.get(&(*time, message_id.clone())) {
            return Some(*place);
        }
        let (places, sender) = (self.by_id.get(&*step.id(step.order_ids())?)?, Sender::of(step));
        let renewed = |place: &usize| self.all[*place].settlement.renewed;
        let begun = places.iter().copied().filter(|place| renewed(place) <= Some(*time));
        begun.max_by_key(|place| (self.all[*place].sender == sender, renewed(place)))
    }
}
