//! Evaluates and explains conditions.

mod comparison;
mod computed;
mod coverage;
mod events;
mod terms;
mod threshold;

use acquaint_profile::rollup::folded_name;
use acquaint_profile::{Timestamp, Value};
use serde_json::Value as Json;

pub use computed::Computed;
pub use coverage::{Coverage, FieldCoverage};
pub use terms::{Term, TermKind};

use crate::Moment;
use crate::condition::{Condition, Leaf, Named, Node, Source, items};
use crate::customer::Event;
use crate::span::Span;
use crate::work::{ITEM_WORK, SEGMENT_WORK};

/// The result of a condition, leaf by leaf.
#[derive(Debug, Clone, PartialEq, Eq)]
pub struct Explanation {
    /// Whether the condition holds.
    pub holds: bool,
    /// The leaves, in the order of the definition.
    pub leaves: Vec<Finding>,
}

/// The result of one leaf.
#[derive(Debug, Clone, PartialEq, Eq)]
pub struct Finding {
    /// Its place in the definition.
    pub pointer: String,
    /// The leaf as it was written.
    pub condition: Json,
    /// Whether it holds.
    pub holds: bool,
    /// Whether the result of the whole condition follows from it.
    pub decides: bool,
    /// The compared value: null if it is missing, and a list if there are several.
    pub value: Json,
    /// The time of the latest message behind the value.
    pub since: Option<Timestamp>,
    /// Whether the value rests on an inferred one.
    pub is_inferred: bool,
}

/// The values of a source.
#[derive(Default)]
struct Observed {
    values: Vec<Value>,
    since: Option<Timestamp>,
}

impl Observed {
    fn of(value: Option<Value>, since: Option<Timestamp>) -> Self {
        Self { values: value.map(items).unwrap_or_default(), since }
    }
}

impl Node {
    fn holds(&self, leaf: &impl Fn(usize) -> bool) -> bool {
        match self {
            Self::All(parts) => parts.iter().all(|part| part.holds(leaf)),
            Self::Any(parts) => parts.iter().any(|part| part.holds(leaf)),
            Self::Not(part) => !part.holds(leaf),
            Self::Leaf(index) => leaf(*index),
        }
    }

    /// Marks the leaves that give it this result.
    fn mark(&self, result: bool, findings: &mut [Finding]) {
        if self.holds(&|index| findings[index].holds) != result {
            return;
        }
        match self {
            Self::All(parts) | Self::Any(parts) => {
                parts.iter().for_each(|part| part.mark(result, findings));
            }
            Self::Not(part) => part.mark(!result, findings),
            Self::Leaf(index) => findings[*index].decides = true,
        }
    }
}

impl Moment<'_> {
    /// Whether the customer is in a segment. An undecided one has no member.
    pub fn is_member(&self, name: &str) -> bool {
        self.membership(name) == Some(true)
    }

    /// The same, or None if the segment needs more work than the budget has.
    pub fn membership(&self, name: &str) -> Option<bool> {
        self.work.allow(SEGMENT_WORK);
        self.decide(name)
    }

    fn decide(&self, name: &str) -> Option<bool> {
        let Some((name, when)) = self.customer.definitions.segments().get_key_value(name) else {
            return Some(false);
        };
        if let Some(known) = self.memberships.borrow().get(name.as_str()) {
            return *known;
        }
        // Two changes at once can make a cycle that neither check has seen. This ends it.
        self.memberships.borrow_mut().insert(name, Some(false));
        let holds = self.work.whole(|| self.holds(when));
        self.memberships.borrow_mut().insert(name, holds);
        holds
    }

    /// Whether a condition of the definitions holds.
    pub fn holds(&self, condition: &Condition) -> bool {
        condition.root.holds(&|index| self.leaf_holds(&condition.leaves[index]))
    }

    /// The result of a leaf whose value nobody sees.
    fn leaf_holds(&self, leaf: &Leaf) -> bool {
        if let Source::Events(events) = &leaf.source
            && let Some(count) = events.count_for(&leaf.test, self)
        {
            let is_paid = self.work.pay(ITEM_WORK);
            return (is_paid && leaf.test.holds(&[Value::Int(count as i64)], self))
                != leaf.is_negated;
        }
        self.evaluate(leaf).0
    }

    /// The same with the result of every leaf.
    pub fn explain(&self, condition: &Condition) -> Explanation {
        let mut leaves = Vec::from_iter(condition.leaves.iter().map(|leaf| {
            let (holds, Observed { values, mut since }) = self.evaluate(leaf);
            if leaf.source == Source::Stage {
                since = self.stage().map(|stage| stage.since);
            }
            let value = match values.as_slice() {
                [] => Json::Null,
                [one] => one.to_json(),
                several => several.iter().map(Value::to_json).collect(),
            };
            let (pointer, condition) = (leaf.pointer.clone(), leaf.json.clone());
            let is_inferred = !values.is_empty() && self.is_inferred(&leaf.source);
            Finding { pointer, condition, holds, decides: false, value, since, is_inferred }
        }));
        let holds = condition.root.holds(&|index| leaves[index].holds);
        condition.root.mark(holds, &mut leaves);
        // A shown age changes each day.
        self.today();
        Explanation { holds, leaves }
    }

    fn evaluate(&self, leaf: &Leaf) -> (bool, Observed) {
        let is_paid = self.work.pay(ITEM_WORK) && self.work.pay(self.work_of(&leaf.source));
        let observed = if is_paid { self.observe(leaf) } else { Observed::default() };
        (leaf.test.holds(&observed.values, self) != leaf.is_negated, observed)
    }

    /// The work to find the values of a source. Events and comparisons pay for themselves.
    fn work_of(&self, source: &Source) -> usize {
        let profile = self.stated;
        match source {
            Source::Trait(path) => {
                profile.trait_named(path.head()).map_or(0, |entry| entry.value.size_bytes())
            }
            Source::Group { path, reads_claims } => self.customer.group_bytes(path, *reads_claims),
            Source::Measure(Named::Orders | Named::DaysSinceOrder | Named::Cancelled, ..) => 0,
            Source::Measure(Named::WaitingCases, ..) => self.customer.cases.len() * ITEM_WORK / 4,
            Source::Channel(..) | Source::Emotion(..) | Source::Measure(..) => {
                self.customer.events.len() * ITEM_WORK / 4
            }
            _ => 0,
        }
    }

    fn observe(&self, leaf: &Leaf) -> Observed {
        let customer = self.customer;
        let profile = self.stated;
        let text = |text: &str| Value::String(text.to_owned());
        let flag = |flag, since| Observed::of(Some(Value::Bool(flag)), since);
        match &leaf.source {
            Source::Trait(path) => {
                let named = profile.trait_named(path.head());
                self.stated(named.map(|entry| (entry.time, path.below(&entry.value))))
            }
            Source::Group { path, reads_claims } => {
                self.stated(customer.group_values(path, *reads_claims))
            }
            Source::Preference { topic, scope } => self.preference(topic, scope.as_deref()),
            Source::Identifier(namespace) => {
                let own = customer.identifiers.iter();
                let own = own.filter(|one| one.namespace.as_str() == namespace);
                Observed { values: own.map(|one| text(&one.value)).collect(), since: None }
            }
            Source::Consent(purpose) => {
                let held = profile.consent(purpose);
                let entry = held.map(|held| held.entry).filter(|entry| self.knows(entry.time));
                let is_granted = entry.is_some_and(|entry| {
                    let expires = entry.value.expires();
                    expires.map_or(entry.value.is_unlimited(), |end| !self.has_passed(end))
                });
                flag(is_granted, entry.map(|entry| entry.time))
            }
            Source::Events(events) => events.observe(self),
            Source::Computed(name) => {
                let definition = customer.definitions.computed().get(name);
                let computed = definition.map(|one| one.evaluate(self)).unwrap_or_default();
                Observed::of(computed.value, computed.since)
            }
            Source::Seen(None) => flag(self.first_seen().is_some(), self.first_seen()),
            Source::Seen(Some(span)) => {
                let last = self.last_seen();
                flag(last.is_some_and(|last| self.is_within(last, *span)), last)
            }
            Source::Channel(channel, span) => {
                self.counted(*span, |event| event.is_visit && event.place.channel == *channel)
            }
            Source::Emotion(label, span) => {
                self.counted(*span, |event| event.emotion.as_ref() == Some(label))
            }
            Source::ActiveDays(span) => {
                let days = self.window(&customer.active_days, *span, |start| *start);
                Observed::of(Some(Value::Int(days.len() as i64)), self.last_seen())
            }
            Source::Measure(measure, currency, _) => {
                let (value, since) = self.measured(*measure, *currency, &leaf.test).unzip();
                Observed::of(value, since.flatten())
            }
            Source::Stage => Observed::of(self.stage_name().map(text), None),
            Source::Segment(name) => {
                let is_member = self.decide(name);
                if is_member.is_none() {
                    self.work.refuse();
                }
                flag(is_member == Some(true), None)
            }
        }
    }

    fn stated(&self, statements: impl IntoIterator<Item = (Timestamp, Vec<Value>)>) -> Observed {
        let mut observed = Observed::default();
        for (time, values) in statements.into_iter().filter(|(time, _)| self.knows(*time)) {
            observed.values.extend(values);
            observed.since = observed.since.max(Some(time));
        }
        observed
    }

    fn preference(&self, topic: &str, scope: Option<&str>) -> Observed {
        let profile = self.stated;
        if let Some(expiry) = profile.valid_until(self.at) {
            self.has_passed(expiry);
        }
        let held = profile.preferences(self.at).into_iter().filter(|held| {
            let own = held.subject.folded();
            own.0 == folded_name(topic) && (scope.is_none() || own.1 == scope.map(folded_name))
        });
        self.stated(held.map(|held| (held.entry.time, items(held.entry.value.value.clone()))))
    }

    fn counted(&self, span: Option<Span>, selects: impl Fn(&Event) -> bool) -> Observed {
        let selected = || self.all_events(span).iter().filter(|event| selects(event));
        let since = selected().next_back().map(|event| event.time);
        Observed::of(Some(Value::Int(selected().count() as i64)), since)
    }
}
