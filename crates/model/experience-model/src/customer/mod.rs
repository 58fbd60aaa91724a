//! A customer: all that follows from the profile and the history, whatever the time is.

mod answer;
mod case;
mod event;
mod events;
mod friction;
mod history;
mod questionnaire;
mod signal;
mod statements;

use std::borrow::Cow;
use std::cell::OnceCell;
use std::cmp::Reverse;
use std::collections::{BTreeMap, BTreeSet};

use acquaint_profile::reading::{Aliases, MatterKind, Role, plain_name};
use acquaint_profile::rollup::Purchases;
use acquaint_profile::{
    Currency, Day, Identifier, MessageId, Money, OrderRules, Profile, Refund, Thousandths,
    Timestamp, Value,
};
use acquaint_story::{Matter, Order, Story};

pub(crate) use answer::Answer;
pub(crate) use case::{Case, Part, REPEAT_MS, RESPONSE_MS_MAX, late};
pub(crate) use event::{Event, ORDER_COMPLETED, Place, Properties, Shape, shortened};
pub(crate) use events::ORDERED;
pub(crate) use friction::Friction;
pub(crate) use history::is_event;
pub use history::{History, NOTABLE_MAX, ROUTINE_MAX};
pub(crate) use questionnaire::invitations;
pub(crate) use signal::{Sign, Signal};
pub use statements::Statements;
pub(crate) use statements::earlier_profiles;

use self::questionnaire::keep_last_answers;
use crate::condition::Path;
use crate::{Definitions, Number, Zone};

/// A customer. Its lists are in the order of time.
pub struct Customer<'a> {
    pub(crate) profile: &'a Profile,
    pub(crate) identifiers: &'a [Identifier],
    pub(crate) aliases: &'a Aliases,
    pub(crate) definitions: &'a Definitions,
    pub(crate) story: Story,
    /// Of the messages that place one order, or answer one survey, it has only one.
    pub(crate) events: Vec<&'a Event>,
    by_name: events::ByName<'a>,
    pub(crate) answers: Vec<(&'a Event, &'a Answer)>,
    pub(crate) sentiments: Vec<(Timestamp, Thousandths)>,
    /// The starts of the days with a visit.
    pub(crate) active_days: Vec<Timestamp>,
    pub(crate) cancellations: Vec<Timestamp>,
    /// The times of the words from which a model has inferred that the customer means to leave.
    pub(crate) leavings: Vec<Timestamp>,
    pub(crate) purchases: Vec<Purchase>,
    /// The times of the payments that are no orders.
    pub(crate) payments: Vec<Timestamp>,
    /// The totals of the profile, which also cover orders that the history lacks.
    pub(crate) totals: Totals,
    pub(crate) cases: Vec<Case>,
    pub(crate) frictions: Vec<Friction>,
    pub(crate) signals: Vec<Signal>,
    cases_by_id: OnceCell<BTreeMap<String, usize>>,
    pub(crate) history: &'a History,
    rules: OrderRules<'a>,
    /// The ascending times at which a message has changed an earlier order or replaced an answer.
    pub(crate) revisions: Vec<Timestamp>,
}

/// All that a customer is made of.
#[derive(Clone, Copy)]
struct Inputs<'a> {
    profile: &'a Profile,
    identifiers: &'a [Identifier],
    history: &'a History,
    rules: OrderRules<'a>,
    aliases: &'a Aliases,
    definitions: &'a Definitions,
}

/// The orders by currency, the most used one first.
pub(crate) type Totals = Vec<(Currency, Purchases)>;

/// An order that counts.
pub(crate) struct Purchase {
    pub(crate) time: Timestamp,
    pub(crate) currency: Currency,
    pub(crate) amount: Option<Money>,
    /// The id of the message that placed it.
    message_id: MessageId,
    pub(crate) place: Place,
    pub(crate) categories: BTreeSet<String>,
}

/// An answer or a review with a text.
#[derive(Debug, Clone, PartialEq, Eq)]
#[allow(missing_docs, reason = "the members are those of the message")]
pub struct Comment {
    pub time: Timestamp,
    pub survey: &'static str,
    pub score: Number,
    /// Whether the score is in the lowest class.
    pub is_negative: bool,
    pub text: String,
    pub touchpoint: String,
    pub channel: String,
}

impl<'a> Customer<'a> {
    /// Joins a profile with its history, under the rules of its workspace.
    pub fn new(
        profile: &'a Profile,
        identifiers: &'a [Identifier],
        history: &'a History,
        rules: OrderRules<'a>,
        aliases: &'a Aliases,
        definitions: &'a Definitions,
    ) -> Self {
        let inputs = Inputs { profile, identifiers, history, rules, aliases, definitions };
        Self::of(inputs, history.events().collect())
    }

    /// The same customer without the messages about orders and the answers from a time on. Before
    /// that time, its orders and answers are what they were then.
    pub(crate) fn before(&self, end: Timestamp) -> Self {
        let Self { profile, identifiers, history, rules, aliases, definitions, .. } = *self;
        let is_known = |event: &&Event| {
            event.time < end
                || !(matches!(event.role, Role::Order(_) | Role::Answer) || event.fails_refund())
        };
        let inputs = Inputs { profile, identifiers, history, rules, aliases, definitions };
        Self::of(inputs, history.events().filter(is_known).collect())
    }

    fn of(inputs: Inputs<'a>, mut events: Vec<&'a Event>) -> Self {
        let Inputs { profile, identifiers, history, rules, aliases, definitions } = inputs;
        let reports = events.iter().filter_map(|event| event.report.as_deref());
        let story = Story::of(reports.cloned().collect(), &profile.order_rules(rules));
        events.sort();
        let mut revisions = keep_last_answers(&mut events);
        revisions.extend(story.orders.iter().flat_map(|order| &order.revised));
        revisions.extend(events.iter().filter(|one| one.fails_refund()).map(|one| one.time));
        revisions.sort_unstable();
        revisions.dedup();
        let (events, by_name) = events::counted(&events, &story);
        let totals = profile.orders(rules).into_iter();
        let zone = definitions.settings.zone();
        let mut customer = Self {
            profile,
            identifiers,
            aliases,
            definitions,
            story,
            payments: events::payments(&by_name),
            by_name,
            answers: events.iter().filter_map(|one| Some((*one, one.answer.as_deref()?))).collect(),
            sentiments: events.iter().filter_map(|one| Some((one.time, one.sentiment?))).collect(),
            cancellations: events
                .iter()
                .filter(|one| one.is_cancellation)
                .map(|one| one.time)
                .collect(),
            leavings: events
                .iter()
                .filter(|one| one.inferred.is_leaving)
                .map(|one| one.time)
                .collect(),
            events,
            active_days: profile
                .rollup
                .active_days
                .in_zone(zone)
                .map(|day| zone.start(day))
                .collect(),
            purchases: Vec::new(),
            totals: ranked(totals.map(|(currency, orders)| (currency, orders.counted))),
            cases: Vec::new(),
            frictions: Vec::new(),
            signals: Vec::new(),
            cases_by_id: OnceCell::new(),
            history,
            rules,
            revisions,
        };
        customer.purchases = customer.find_purchases();
        if definitions.is_narrow {
            return customer;
        }
        customer.cases = customer.find_cases();
        customer.frictions = customer.find_frictions();
        customer.signals = customer.find_signals();
        customer
    }

    /// The story of its notable events.
    pub fn into_story(self) -> Story {
        self.story
    }

    /// Whether older events are missing.
    pub fn is_truncated(&self) -> bool {
        self.history.truncated
    }

    pub(crate) fn zone(&self) -> &Zone {
        self.definitions.settings.zone()
    }

    /// The days with an order, ascending.
    pub fn order_days(&self) -> Vec<Day> {
        Vec::from_iter(BTreeSet::from_iter(
            self.purchases.iter().map(|one| self.zone().day(one.time)),
        ))
    }

    /// The answers with a text, newest first.
    pub fn comments(&self) -> Vec<Comment> {
        let comments = self.answers.iter().rev().filter_map(|(event, answer)| {
            Some(Comment {
                time: event.time,
                survey: answer.survey.name(),
                score: answer.score?.0.into(),
                is_negative: answer.is_negative(),
                text: answer.text.clone()?,
                touchpoint: event.place.touchpoint.clone(),
                channel: event.place.channel.clone(),
            })
        });
        comments.collect()
    }

    /// The events with a plain name.
    pub(crate) fn named(&self, name: &str) -> &[&'a Event] {
        self.by_name.get(name).map_or(&[], Vec::as_slice)
    }

    /// The first other event with a name that is not earlier than this one.
    pub(crate) fn next_after(&self, event: &Event, name: &str) -> Option<Timestamp> {
        let named = self.named(name);
        let later = &named[named.partition_point(|one| one.time < event.time)..];
        later.iter().find(|one| **one != event).map(|one| one.time)
    }

    pub(crate) fn matters(&self, kind: MatterKind) -> impl Iterator<Item = &Matter> {
        self.story.matters.iter().filter(move |matter| matter.kind == kind)
    }

    /// The place of a message of the story.
    pub(crate) fn place(&self, (time, id): &(Timestamp, MessageId)) -> Place {
        let later = &self.events[self.events.partition_point(|one| one.time < *time)..];
        let mut of_time = later.iter().take_while(|one| one.time == *time);
        of_time.find(|one| one.message_id == *id).map(|one| one.place.clone()).unwrap_or_default()
    }

    /// The values of a property of an event. The revenue of an order is its latest amount.
    pub(crate) fn values<'e>(&self, event: &'e Event, path: &Path) -> Cow<'e, [Value]> {
        if event.name == ORDER_COMPLETED
            && plain_name(&path.0) == "revenue"
            && let Some(amount) = self.purchase_of(event).and_then(|purchase| purchase.amount)
        {
            return Cow::Owned(vec![Number(amount.0).to_value()]);
        }
        let sent = event.values(path);
        match sent.is_empty().then(|| self.measured(event, path)).flatten() {
            Some(text) => Cow::Owned(vec![Value::String(text)]),
            None => Cow::Borrowed(sent),
        }
    }

    /// Leaves the orders in the currency that most of them have, if `path` is their amount. Of two
    /// currencies, the first code stays, as in the totals.
    pub(crate) fn keep_one_currency(&self, events: &mut Vec<&Event>, path: &Path) {
        if !matches!(&*plain_name(&path.0), "revenue" | "total") {
            return;
        }
        let currency = |event: &Event| Some(self.purchase_of(event)?.currency);
        let mut orders = BTreeMap::<Currency, usize>::new();
        for own in events.iter().filter_map(|event| currency(event)) {
            *orders.entry(own).or_default() += 1;
        }
        let main = orders.into_iter().min_by_key(|(_, count)| Reverse(*count)).map(|(own, _)| own);
        events.retain(|event| currency(event).is_none_or(|own| Some(own) == main));
    }

    /// A property as measures read it, such as `nps.class`.
    fn measured(&self, event: &Event, path: &Path) -> Option<String> {
        let (kind, name) = path.0.split_once('.')?;
        let answer = || event.answer.as_deref().filter(|answer| answer.survey.name() == kind);
        Some(match (kind, name) {
            ("order", "currency") => self.purchase_of(event)?.currency.to_string(),
            ("order", "touchpoint") => self.purchase_of(event)?.place.touchpoint.clone(),
            (_, "class") => answer()?.survey.class(answer()?.tone()?).to_owned(),
            (_, "scale") => answer()?.score.map(|(_, scale)| scale.to_string())?,
            (_, "touchpoint") => answer().map(|_| event.place.touchpoint.clone())?,
            _ => return None,
        })
    }

    fn purchase_of(&self, event: &Event) -> Option<&Purchase> {
        let wanted = (event.time, &event.message_id);
        let found = self.purchases.binary_search_by_key(&wanted, |one| (one.time, &one.message_id));
        self.purchases.get(found.ok()?)
    }

    /// The refunds that count, each with its order.
    pub(crate) fn refunds(&self) -> impl Iterator<Item = (&Refund, &Order)> {
        let orders = self.story.orders.iter();
        orders.flat_map(|order| order.settlement.refunds.iter().map(move |one| (one, order)))
    }

    fn find_purchases(&self) -> Vec<Purchase> {
        let counted = self.story.orders.iter().filter(|order| order.settlement.counts());
        let mut purchases = Vec::from_iter(counted.map(|order| {
            let of_products = order.products.iter().filter_map(|one| one.category.as_ref());
            let own = order.steps.iter().filter_map(|step| step.details.get("category"));
            Purchase {
                time: order.settlement.placed.unwrap_or(order.updated),
                currency: order.settlement.currency.unwrap_or(Currency::NONE),
                amount: order.settlement.amount,
                message_id: order.origin.1.clone(),
                place: self.place(&order.origin),
                categories: of_products.chain(own).cloned().collect(),
            }
        }));
        purchases.sort_by(|a, b| (a.time, &a.message_id).cmp(&(b.time, &b.message_id)));
        purchases
    }
}

pub(crate) fn ranked(totals: impl Iterator<Item = (Currency, Purchases)>) -> Totals {
    let mut totals = Vec::from_iter(totals.filter(|(_, sum)| sum.orders + sum.refunds > 0));
    totals.sort_by_key(|(currency, sum)| (Reverse(sum.orders), *currency));
    totals
}
