//! The values of computed traits.
//!
//! - Events are in the order of their times and message ids, and the items of a list in their own.
//!   This order decides every tie, so the order of arrival decides nothing.
//! - A value that an operator cannot read counts as missing.

use std::borrow::Cow;
use std::collections::{BTreeMap, BTreeSet};

use acquaint_profile::{Money, Timestamp, Value};
use unicode_normalization::UnicodeNormalization;
use xxhash_rust::xxh3::xxh3_64;

use super::comparison::{is_blank, spelled};
use crate::condition::{ComputedTrait, Operator};
use crate::customer::Event;
use crate::number::compare;
use crate::work::{ITEM_WORK, SEGMENT_WORK, UNICODE_WORK};
use crate::{Moment, Number};

/// The largest value of a trait.
const VALUE_BYTES_MAX: usize = 8 << 10;

/// A computed trait of one customer.
#[derive(Debug, Clone, Default, PartialEq, Eq)]
pub struct Computed {
    /// The value. None if no event has one, or if a limit was reached.
    pub value: Option<Value>,
    /// Whether a limit has shortened or removed the value.
    pub is_truncated: bool,
    /// The time of the latest selected event.
    pub(super) since: Option<Timestamp>,
}

impl Computed {
    /// Whether it differs from the value of a customer without any event.
    pub fn has_data(&self) -> bool {
        match &self.value {
            None | Some(Value::Int(0)) => self.is_truncated,
            Some(Value::List(items)) => items.iter().next().is_some(),
            Some(_) => true,
        }
    }

    fn refused() -> Self {
        Self { is_truncated: true, ..Self::default() }
    }

    fn single(value: Option<Value>) -> Self {
        match value {
            Some(value) if value.size_bytes() > VALUE_BYTES_MAX => Self::refused(),
            value => Self { value, ..Self::default() },
        }
    }

    /// The first items, as far as they fit.
    fn list<'v>(items: impl Iterator<Item = &'v Value>, limit: usize) -> Self {
        let (mut kept, mut bytes, mut is_truncated) = (Vec::new(), 0, false);
        for item in items {
            bytes += item.size_bytes();
            is_truncated = kept.len() == limit || bytes > VALUE_BYTES_MAX;
            if is_truncated {
                break;
            }
            kept.push(item.clone());
        }
        Self { value: Some(Value::List(kept.into())), is_truncated, since: None }
    }
}

impl Moment<'_> {
    /// The value of a trait of the definitions. It has the same allowance of work as a segment.
    pub fn computed(&self, definition: &ComputedTrait) -> Computed {
        self.work.allow(SEGMENT_WORK);
        self.work.whole(|| definition.evaluate(self)).unwrap_or_else(Computed::refused)
    }
}

impl ComputedTrait {
    pub(super) fn evaluate(&self, moment: &Moment<'_>) -> Computed {
        if self.operator == Operator::Count && self.unless.is_none() {
            // As in a condition, which can also count what a truncated history lacks.
            let mut counted = self.events.observe(moment);
            return Computed { since: counted.since, ..Computed::single(counted.values.pop()) };
        }
        let mut events = self.events.selected(moment);
        let Some(excluded) = self.excluded(moment) else { return Computed::refused() };
        let is_kept = |value: &Value| excluded.is_empty() || !excluded.contains(&*spelling(value));
        // If the trait has the compared values themselves, each goes alone, as from a viewed list.
        let same = self.unless.as_ref().map(|unless| &unless.same);
        let is_by_value = same == self.property.as_ref();
        if let Some(same) = same.filter(|_| !is_by_value) {
            events.retain(|event| moment.customer.values(event, same).iter().all(is_kept));
        }
        if let (Operator::Sum | Operator::Mean | Operator::Min | Operator::Max, Some(path)) =
            (&self.operator, &self.property)
        {
            moment.customer.keep_one_currency(&mut events, path);
        }
        let of_events = Vec::from_iter(events.iter().map(|event| self.values(event, moment)));
        let given = of_events.iter().flat_map(|values| values.iter());
        let values =
            Vec::from_iter(given.filter(|one| !is_blank(one) && (!is_by_value || is_kept(one))));
        if !moment.work.pay(values.iter().copied().map(work_of).sum()) {
            return Computed::refused();
        }
        Computed { since: events.last().map(|event| event.time), ..self.apply(&values) }
    }

    /// The values that the events of `unless` have. None if they exceed the budget of work.
    fn excluded(&self, moment: &Moment<'_>) -> Option<BTreeSet<String>> {
        let mut excluded = BTreeSet::new();
        let Some(unless) = &self.unless else { return Some(excluded) };
        for event in unless.events.selected(moment) {
            for value in moment.customer.values(event, &unless.same).iter() {
                if !moment.work.pay(work_of(value)) {
                    return None;
                }
                excluded.extend((!is_blank(value)).then(|| spelling(value).into_owned()));
            }
        }
        Some(excluded)
    }

    fn values<'e>(&self, event: &'e Event, moment: &Moment<'_>) -> Cow<'e, [Value]> {
        match &self.property {
            // A trait has no mark for an inferred value.
            Some(path) if event.is_inferred(&path.0) => Cow::Borrowed(&[]),
            Some(path) => moment.customer.values(event, path),
            None => Cow::Owned(vec![Value::String(event.time.to_string())]),
        }
    }

    /// Applies the operator to values, of which the oldest is the first.
    fn apply(&self, values: &[&Value]) -> Computed {
        let all = || values.iter().copied();
        let numbers = || all().filter_map(Value::to_number);
        let amounts = || numbers().filter_map(|number| Money::parse(&number));
        let sum = || Number(amounts().map(|amount| amount.0).sum());
        let by_size = |a: &Value, b: &Value| compare(a, b).unwrap_or_else(|| a.cmp(b));
        Computed::single(match self.operator {
            Operator::Count => Some(Value::Int(values.len() as i64)),
            Operator::Sum => Some(sum().to_value()),
            Operator::Mean => sum().over(amounts().count() as u64, 6).map(Number::to_value),
            Operator::Min => numbers().min_by(by_size),
            Operator::Max => numbers().max_by(by_size),
            Operator::First => all().next().cloned(),
            Operator::Last => all().next_back().cloned(),
            Operator::MostFrequent => most_frequent(values).cloned(),
            Operator::UniqueCount => Some(Value::Int(distinct(all()).count() as i64)),
            Operator::Unique => return Computed::list(distinct(all()), self.limit),
            Operator::Recent => {
                return Computed::list(distinct(all().rev()).take(self.limit), self.limit);
            }
        })
    }
}

/// The units of work for reading a value, and for finding its equals.
fn work_of(value: &Value) -> usize {
    let is_ascii = value.as_str().is_none_or(str::is_ascii);
    4 * ITEM_WORK + value.size_bytes() * if is_ascii { 1 } else { UNICODE_WORK }
}

/// The text that equal values share: `7` equals `"7"`, and texts are in NFC.
fn spelling(value: &Value) -> Cow<'_, str> {
    let text = spelled(value).unwrap_or_else(|| value.to_json().to_string().into());
    if text.is_ascii() { text } else { text.nfc().collect() }
}

/// The spelling after its hash, which decides most comparisons without a call.
fn hashed(value: &Value) -> (u64, Cow<'_, str>) {
    let text = spelling(value);
    (xxh3_64(text.as_bytes()), text)
}

/// The first of each set of equal values.
fn distinct<'v>(values: impl Iterator<Item = &'v Value>) -> impl Iterator<Item = &'v Value> {
    let mut seen = BTreeSet::new();
    values.filter(move |value| seen.insert(hashed(value)))
}

/// The value that occurs most often. The latest one wins a tie.
fn most_frequent<'v>(values: &[&'v Value]) -> Option<&'v Value> {
    let mut counts = BTreeMap::<_, usize>::new();
    let (mut leader, mut highest) = (None, 0);
    for value in values {
        let count = counts.entry(hashed(value)).or_default();
        *count += 1;
        if *count >= highest {
            (leader, highest) = (Some(*value), *count);
        }
    }
    leader
}
