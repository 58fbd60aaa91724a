//! Conditions on events: `did`, `did_not`, `first_did` and `last_did`.

use acquaint_profile::reading::plain_name;
use acquaint_profile::rollup::Tally;
use acquaint_profile::{Money, Monoid, Timestamp, Value};

use super::comparison::{Comparison, OF_NUMBERS, Type, time};
use super::evaluate::Observed;
use super::{Path, parse};
use crate::customer::{Event, ORDER_COMPLETED};
use crate::invalid::{Cursor, Invalid};
use crate::span::Span;
use crate::{Moment, Number};

/// The properties in one `where`.
const FILTERS_MAX: usize = 16;

/// The name of an event.
#[derive(Debug, Clone, PartialEq, Eq)]
pub(crate) struct Name {
    pub(super) written: String,
    pub(crate) plain: String,
}

/// A selection of events, and the value that is taken of them.
#[derive(Debug, Clone, PartialEq, Eq)]
pub(crate) struct Events {
    pub(crate) name: Name,
    filters: Vec<(Path, Comparison)>,
    channel: Option<String>,
    within: Option<Span>,
    not_within: Option<Span>,
    before: Option<Timestamp>,
    after: Option<Timestamp>,
    pub(super) take: Take,
}

#[derive(Debug, Clone, PartialEq, Eq)]
pub(super) enum Take {
    Count,
    /// The sum of a property. It is missing unless the count passes.
    Sum(Path, Comparison),
    /// Whether the first event of the name is selected.
    First,
    Last,
    /// Whether another event follows one of them in time.
    Then(Name, Span),
    /// Whether the time after the last one has run out without another event.
    ThenNot(Name, Span),
}

impl Name {
    fn parse(at: &Cursor<'_>) -> Result<Self, Invalid> {
        let written = at.name()?;
        Ok(Self { plain: plain_name(&written).into_owned(), written })
    }
}

impl Events {
    /// Parses a leaf whose kind is `head`.
    pub(super) fn parse(head: &str, at: &Cursor<'_>) -> Result<(Self, Comparison), Invalid> {
        let (take, test) = Self::parse_take(head, at)?;
        let mut own = Self {
            name: Name::parse(&at.require(head)?)?,
            filters: at.optional("where", filters)?.unwrap_or_default(),
            channel: at.optional("channel", parse::channel)?,
            within: None,
            not_within: None,
            before: None,
            after: at.optional("after", time)?,
            take,
        };
        if !matches!(own.take, Take::Then(..) | Take::ThenNot(..)) {
            own.within = at.optional("within", Span::parse)?;
        }
        if let Some(before) = at.get("before") {
            (own.not_within, own.before) = (Span::parse(&before).ok(), time(&before).ok());
            if own.not_within.is_none() && own.before.is_none() {
                return Err(before.expected("a duration such as 30d, or a day such as 2026-01-31"));
            }
        }
        if let Some(between) = at.get("between") {
            let ends = between.items(2, 2)?;
            let (far, near) = (Span::parse(&ends[0])?, Span::parse(&ends[1])?);
            if own.within.or(own.not_within).is_some() {
                return Err(between.expected("either `between`, or `within` and `before`"));
            }
            if far.ms() <= near.ms() {
                return Err(between.expected(r#"the longer duration first, as in ["90d", "30d"]"#));
            }
            (own.within, own.not_within) = (Some(far), Some(near));
        }
        Ok((own, test))
    }

    fn parse_take(head: &str, at: &Cursor<'_>) -> Result<(Take, Comparison), Invalid> {
        let common = [head, "where", "channel", "within", "between", "before", "after"];
        let only = |further: &[&str]| at.only(&[&common, further].concat());
        let is_true = Comparison::is(Value::Bool(true));
        if let "first_did" | "last_did" = head {
            only(&[])?;
            return Ok((if head == "first_did" { Take::First } else { Take::Last }, is_true));
        }
        if let Some(then) = ["then", "then_not"].into_iter().find(|name| at.get(name).is_some()) {
            only(&[then])?;
            let take = if then == "then" { Take::Then } else { Take::ThenNot };
            let span = Span::parse(&at.require("within")?)?;
            return Ok((take(Name::parse(&at.require(then)?)?, span), is_true));
        }
        let times = parse::times(at)?;
        let Some(sum) = at.get("sum") else {
            if let Some(loose) = OF_NUMBERS.iter().find_map(|name| at.get(name)) {
                return Err(loose.expected("a comparison within `times`, or beside `sum`"));
            }
            only(&["times", "sum", "then", "then_not"])?;
            return Ok((Take::Count, times));
        };
        only(&[&["times", "sum"], OF_NUMBERS].concat())?;
        // Here `before` and `after` select events, and do not compare the sum.
        let mut json = at.json.clone();
        json.as_object_mut()
            .into_iter()
            .for_each(|all| all.retain(|name, _| !common.contains(&&**name)));
        let rest = Cursor { json: &json, pointer: at.pointer.clone() };
        let take = Take::Sum(Path(sum.name()?.into()), times);
        Ok((take, Comparison::required_in(&rest, Type::Number)?))
    }

    /// The properties that it reads.
    pub(crate) fn paths(&self) -> impl Iterator<Item = Path> {
        let summed = if let Take::Sum(path, _) = &self.take { Some(path) } else { None };
        self.filters.iter().map(|(path, _)| path).chain(summed).cloned()
    }

    pub(super) fn observe(&self, moment: &Moment<'_>) -> Observed {
        let mut events = moment.events(&self.name.plain, self.within);
        if let Some(span) = self.not_within {
            events = moment.split(events, span, |event| event.time).0;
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
                let amounts =
                    selected.flat_map(|event| event.values(path)).filter_map(Money::parse);
                let sum = Number(amounts.map(|amount| amount.0).sum());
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

    fn takes_any(&self) -> bool {
        self.filters.is_empty() && self.channel.is_none()
    }

    fn covers(&self, time: Timestamp, moment: &Moment<'_>) -> bool {
        self.within.is_none_or(|span| moment.is_within(time, span))
            && self.not_within.is_none_or(|span| !moment.is_within(time, span))
            && self.before.is_none_or(|before| time < before)
            && self.after.is_none_or(|after| time > after)
    }

    fn selects(&self, event: &Event, moment: &Moment<'_>) -> bool {
        self.covers(event.time, moment)
            && self.channel.as_ref().is_none_or(|channel| *channel == event.place.channel)
            && self.filters.iter().all(|(path, test)| test.holds(event.values(path), moment))
    }
}

fn filters(at: &Cursor<'_>) -> Result<Vec<(Path, Comparison)>, Invalid> {
    let fields = at.fields()?;
    if fields.len() > FILTERS_MAX {
        return Err(at.expected(format!("at most {FILTERS_MAX} properties")));
    }
    let filters = fields.iter().map(|(name, at)| {
        Ok((Path(at.checked_name(name)?.into()), Comparison::parse(at, Type::Any)?))
    });
    filters.collect()
}
