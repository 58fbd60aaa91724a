//! Selects and counts the events of a condition.

use acquaint_profile::reading::plain_name;
use acquaint_profile::rollup::Tally;
use acquaint_profile::{Money, Monoid, Timestamp, Value};

use super::Observed;
use crate::condition::{Events, Name, Take};
use crate::customer::{Event, ORDER_COMPLETED};
use crate::span::Span;
use crate::work::ITEM_WORK;
use crate::{Moment, Number};

impl Events {
    pub(super) fn observe(&self, moment: &Moment<'_>) -> Observed {
        let events = self.in_window(moment);
        let is_counted =
            self.takes_any() && self.take == Take::Count && self.before.or(self.after).is_none();
        if !is_counted && !moment.work.pay(events.len() * ITEM_WORK) {
            return Observed::default();
        }
        let mut selected = events.iter().copied().filter(|event| self.selects(event, moment));
        let last = selected.clone().next_back();
        let is_followed = |event: &Event, name: &Name, span: &Span| {
            let next = moment.customer.next_after(event, &name.plain);
            next.is_some_and(|next| next.0 <= event.time.0 + span.ms() && moment.knows(next))
        };
        let value = match &self.take {
            Take::Count => Value::Int(self.count(events, moment) as i64),
            Take::Sum(path, times) => {
                let count = Value::Int(selected.clone().count() as i64);
                let mut summed = Vec::from_iter(selected);
                moment.customer.keep_one_currency(&mut summed, path);
                let mut sum = Number::default();
                for event in summed {
                    let values = moment.customer.values(event, path);
                    let amounts = values.iter().filter_map(|one| Money::parse(&one.to_number()?));
                    sum.0 += amounts.map(|amount| amount.0).sum::<i128>();
                }
                if times.holds(&[count], moment) { sum.to_value() } else { Value::Null }
            }
            Take::First | Take::Last => return self.observe_one(moment),
            Take::Then(name, span) => Value::Bool(selected.any(|one| is_followed(one, name, span))),
            Take::ThenNot(name, span) => Value::Bool(last.is_some_and(|last| {
                !is_followed(last, name, span)
                    && moment.has_passed(Timestamp(last.time.0 + span.ms()))
            })),
        };
        let latest = || moment.events(&self.name.plain, None).last().copied();
        Observed::of(Some(value), last.or_else(latest).map(|event| event.time))
    }

    /// The selected events, oldest first, if the budget of work allows to find them.
    pub(super) fn selected<'a>(&self, moment: &Moment<'a>) -> Vec<&'a Event> {
        let events = self.in_window(moment);
        if !moment.work.pay(events.len() * ITEM_WORK) {
            return Vec::new();
        }
        let takes_all = self.takes_any() && self.before.or(self.after).is_none();
        events.iter().copied().filter(|event| takes_all || self.selects(event, moment)).collect()
    }

    fn in_window<'a>(&self, moment: &Moment<'a>) -> &'a [&'a Event] {
        let events = moment.events(&self.name.plain, self.within);
        self.not_within.map_or(events, |span| moment.split(events, span, |event| event.time).0)
    }

    fn count(&self, events: &[&Event], moment: &Moment<'_>) -> u64 {
        if !self.takes_any() || self.before.or(self.after).is_some() {
            return events.iter().filter(|event| self.selects(event, moment)).count() as u64;
        }
        let all = self.tally(moment);
        let ends = [all.first, all.last].into_iter().flatten();
        let known = match ends.filter(|time| self.covers(*time, moment)).count() {
            2 => all.count,
            ends => ends as u64,
        };
        known.max(events.len() as u64)
    }

    fn observe_one(&self, moment: &Moment<'_>) -> Observed {
        let (events, all) = (moment.events(&self.name.plain, None), self.tally(moment));
        let (event, time) = match self.take {
            Take::First => (events.first(), all.first),
            _ => (events.last(), all.last),
        };
        let time = time.or(event.map(|event| event.time));
        let is_selected = time.is_some_and(|time| {
            let event = event.filter(|event| event.time == time);
            self.covers(time, moment)
                && event.map_or(self.takes_any(), |event| self.selects(event, moment))
        });
        Observed::of(Some(Value::Bool(is_selected)), time)
    }

    /// The count of the profile, if the history is truncated. That of orders would have copies.
    fn tally(&self, moment: &Moment<'_>) -> Tally {
        let (customer, name, mut sum) = (moment.customer, &*self.name.plain, Tally::empty());
        let is_order =
            || [ORDER_COMPLETED, "order_placed"].contains(&&*customer.aliases.event(name));
        if !customer.is_truncated() || moment.is_past || is_order() {
            return sum;
        }
        for (sent, tally) in &customer.profile.rollup.events.entries {
            if plain_name(sent) == name || customer.aliases.event(sent) == name {
                sum.merge(tally);
            }
        }
        sum
    }

    pub(super) fn takes_any(&self) -> bool {
        self.filters.is_empty() && self.channel.is_none()
    }

    fn covers(&self, time: Timestamp, moment: &Moment<'_>) -> bool {
        self.within.is_none_or(|span| moment.is_within(time, span))
            && self.not_within.is_none_or(|span| !moment.is_within(time, span))
            && self.before.is_none_or(|before| time < before.instant(moment.zone()))
            && self.after.is_none_or(|after| time >= after.instant(moment.zone()))
    }

    fn selects(&self, event: &Event, moment: &Moment<'_>) -> bool {
        self.covers(event.time, moment)
            && self.channel.as_ref().is_none_or(|channel| *channel == event.place.channel)
            && self
                .filters
                .iter()
                .all(|(path, test)| test.holds(&moment.customer.values(event, path), moment))
    }
}
