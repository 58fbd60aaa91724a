//! Applies a comparison to values.

use acquaint_profile::{Timestamp, Value};

use crate::Moment;
use crate::condition::{Comparison, Test};
use crate::number::compare;
use crate::span::{DAY_MS, Span, instant};
use crate::work::ITEM_WORK;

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
            if self.excluded.iter().any(|test| test.passes(value, moment)) {
                return false;
            }
            has_match |= self.required.iter().all(|test| test.passes(value, moment));
        }
        has_match
    }
}

impl Test {
    fn passes(&self, value: &Value, moment: &Moment<'_>) -> bool {
        let (text, time) = (value.as_str(), || value.as_str().and_then(instant));
        match self {
            Self::Exists => true,
            Self::In(values) => values.binary_search(value).is_ok(),
            Self::Beyond(bound, side, is_inclusive) => compare(value, bound)
                .is_some_and(|order| order == *side || *is_inclusive && order.is_eq()),
            Self::Contains(part) => text.is_some_and(|text| text.contains(part)),
            Self::StartsWith(part) => text.is_some_and(|text| text.starts_with(part)),
            Self::EndsWith(part) => text.is_some_and(|text| text.ends_with(part)),
            Self::Before(bound) => time().is_some_and(|time| time < *bound),
            Self::After(bound) => time().is_some_and(|time| time > *bound),
            Self::WithinLast(span) => time().is_some_and(|time| {
                moment.has_passed(span.start(time)) && moment.is_within(time, *span)
            }),
            Self::WithinNext(span) => time().is_some_and(|time| {
                let over = span.start(time).0 + if let Span::Days(_) = span { DAY_MS } else { 0 };
                moment.has_passed(Timestamp(over - span.ms()))
                    && !moment.has_passed(Timestamp(over))
            }),
        }
    }
}
