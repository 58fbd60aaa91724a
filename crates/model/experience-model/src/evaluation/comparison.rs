//! Applies a comparison to values, as people send them: a number or a flag can be a text.

use std::borrow::Cow;

use acquaint_profile::{Timestamp, Value};
use jiff::civil::Date;

use crate::Moment;
use crate::condition::{Comparison, Test};
use crate::number::compare;
use crate::work::ITEM_WORK;
use crate::zone::{When, anniversary};

impl Comparison {
    pub(super) fn holds(&self, values: &[Value], moment: &Moment<'_>) -> bool {
        let mut has_match = self.required.is_empty();
        let tests = self.required.len() + self.excluded.len();
        for value in values {
            let text = value.as_str().unwrap_or_default();
            if !moment.work.pay((ITEM_WORK + text.len()) * tests) {
                return false;
            }
            let (shared, own);
            let value = if text.is_ascii() {
                own = self.normal(value);
                &*own
            } else {
                shared =
                    moment.work.form(text, self.folds_case, || self.normal(value).into_owned());
                let Some(form) = &shared else { return false };
                &**form
            };
            if self.excluded.iter().any(|test| self.result(test, value, moment) == Some(true)) {
                return false;
            }
            has_match |=
                self.required.iter().all(|test| self.result(test, value, moment) == Some(true));
        }
        has_match
    }

    /// Whether every test can read a value.
    pub(super) fn can_compare(&self, value: &Value, moment: &Moment<'_>) -> bool {
        let mut tests = self.required.iter().chain(&self.excluded);
        tests.all(|test| self.result(test, value, moment).is_some())
    }

    /// Whether a value passes a test. None if it has another type, or an ambiguous spelling.
    fn result(&self, test: &Test, value: &Value, moment: &Moment<'_>) -> Option<bool> {
        let zone = moment.zone();
        let time = || Some(When::parse(value.as_str()?)?.instant(zone));
        let times = || match self.is_yearly {
            Some(true) => Some(anniversaries(day_of_year(value.as_str()?)?, moment)),
            _ => Some(vec![time()?]),
        };
        Some(match test {
            Test::In(operands) => is_among(value, operands)?,
            _ if is_blank(value) => false,
            Test::Exists => true,
            Test::Beyond(bound, side, is_inclusive) => {
                let order = compare(&value.to_number()?, bound)?;
                order == *side || *is_inclusive && order.is_eq()
            }
            Test::Contains(part) => spelled(value)?.contains(part),
            Test::StartsWith(part) => spelled(value)?.starts_with(part),
            Test::EndsWith(part) => spelled(value)?.ends_with(part),
            Test::Before(bound) => time()? < bound.instant(zone),
            Test::After(bound) => time()? >= bound.instant(zone),
            Test::WithinLast(span) => times()?.into_iter().any(|time| {
                moment.has_passed(span.start(time, zone)) && moment.is_within(time, *span)
            }),
            Test::WithinNext(span) => times()?.into_iter().any(|time| {
                let (start, end) = span.ahead(time, zone);
                moment.has_passed(start) && !moment.has_passed(end)
            }),
        })
    }
}

pub(super) fn is_blank(value: &Value) -> bool {
    value.as_str().is_some_and(|text| text.trim().is_empty())
}

/// A text, or the spelling of a number or a flag.
pub(super) fn spelled(value: &Value) -> Option<Cow<'_, str>> {
    match value {
        Value::String(text) | Value::Decimal(text) => Some(text.into()),
        Value::Int(number) => Some(number.to_string().into()),
        Value::Bool(flag) => Some(flag.to_string().into()),
        _ => None,
    }
}

/// Whether a value is one of the operands. These are sorted: flags, then numbers, then texts.
fn is_among(value: &Value, operands: &[Value]) -> Option<bool> {
    let (flags, rest) =
        operands.split_at(operands.partition_point(|one| matches!(one, Value::Bool(_))));
    let (numbers, texts) = rest.split_at(rest.partition_point(|one| one.as_str().is_none()));
    let as_flag = || match value {
        Value::Bool(_) => Some(value.clone()),
        _ => value.as_str()?.trim().to_ascii_lowercase().parse().ok().map(Value::Bool),
    };
    let mut result = None;
    if !flags.is_empty() {
        result = as_flag().map(|flag| flags.contains(&flag));
    }
    if !numbers.is_empty() {
        result = result.max(value.to_number().map(|number| numbers.binary_search(&number).is_ok()));
    }
    if !texts.is_empty() {
        let has =
            |text: Cow<'_, str>| texts.binary_search_by_key(&Some(&*text), Value::as_str).is_ok();
        result = result.max(spelled(value).map(has));
    }
    result
}

/// The day as it is written, whatever time follows it. `--03-14` is a day without a year.
fn day_of_year(text: &str) -> Option<Date> {
    let text = text.trim();
    match text.strip_prefix("--") {
        Some(rest) => format!("2000-{rest}").parse().ok(),
        None => text.split(['T', 't', ' ']).next()?.parse().ok(),
    }
}

/// The anniversaries of a day in the last, this and the next year.
fn anniversaries(day: Date, moment: &Moment<'_>) -> Vec<Timestamp> {
    let zone = moment.zone();
    let today = zone.day(moment.at).date();
    if let Some(new_year) = anniversary(today.first_of_year(), today.year() + 1, zone) {
        moment.has_passed(new_year);
    }
    let years = day.year().max(today.year() - 1)..=today.year() + 1;
    years.filter_map(|year| anniversary(day, year, zone)).collect()
}
