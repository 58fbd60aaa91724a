//! The part of one customer in the measures of any population and period.

use std::collections::{BTreeMap, BTreeSet};

use acquaint_profile::reading::{MatterKind, Side};
use acquaint_profile::{Currency, Day, Money, Timestamp};
use serde::{Deserialize, Serialize};

use crate::Moment;
use crate::customer::{ORDER_COMPLETED, Place, REPEAT_MS};
use crate::settings::{Cause, Scale, Survey};
use crate::span::{DAY_MS, Span};

/// The day of a visit, and the 30 silent days after it that make it a drop-off.
const SILENCE: Span = Span::Days(31);

/// The index of a name in its contribution, from 1. 0 is no name.
pub(super) type Label = u32;

/// The part of one customer in all measures.
#[derive(Debug, Clone, Default, PartialEq, Eq, Serialize, Deserialize)]
pub struct Contribution {
    names: Vec<String>,
    /// In the order of their days. Answers and stages are also in the order of time.
    marks: Vec<Mark>,
    last_complaint: Option<Day>,
    pub(super) truncated: bool,
}

/// A fact with its day and its place.
#[derive(Debug, Clone, Copy, PartialEq, Eq, Serialize, Deserialize)]
pub(super) struct Mark {
    pub(super) day: Day,
    pub(super) fact: Fact,
    pub(super) channel: Label,
    pub(super) touchpoint: Label,
    pub(super) agent: Label,
}

/// A fact. Scores are in thousandths, amounts in millionths, and durations in milliseconds.
#[derive(Debug, Clone, Copy, PartialEq, Eq, Serialize, Deserialize)]
pub(super) enum Fact {
    Touches {
        count: u32,
        has_visit: bool,
    },
    Answer(Survey, Scale, i32),
    /// An answer whose score is missing or outside its scale.
    Unscaled(Survey),
    Asked(Label),
    Answered(Label),
    Sentiment(i32),
    PeakEnd(i32),
    Order {
        currency: Currency,
        amount: i64,
        refunded: i64,
    },
    Cart {
        is_abandoned: bool,
    },
    Cancelled,
    Opened {
        response: Option<i64>,
        handovers: u64,
    },
    Closed {
        resolution: Option<i64>,
        was_reopened: bool,
    },
    Settled {
        is_first_contact: bool,
    },
    Feedback {
        addressed: Option<i64>,
        of_employee: bool,
    },
    Friction(Cause),
    DropOff,
    Stage {
        from: Label,
        to: Label,
    },
}

impl Contribution {
    /// The days with an order, ascending.
    pub fn order_days(&self) -> Vec<Day> {
        let orders = self.marks.iter().filter(|mark| matches!(mark.fact, Fact::Order { .. }));
        Vec::from_iter(BTreeSet::from_iter(orders.map(|mark| mark.day)))
    }

    /// The day of the last negative answer with a text.
    pub fn last_complaint(&self) -> Option<Day> {
        self.last_complaint
    }

    /// The approximate size in memory.
    pub fn size_bytes(&self) -> usize {
        let names = self.names.iter().map(|name| size_of::<String>() + name.len());
        size_of::<Self>() + size_of_val(self.marks.as_slice()) + names.sum::<usize>()
    }

    pub(super) fn name(&self, label: Label) -> Option<&str> {
        self.names.get((label as usize).checked_sub(1)?).map(String::as_str)
    }

    pub(super) fn between(&self, from: Day, to: Day) -> &[Mark] {
        let marks = &self.marks[..self.marks.partition_point(|mark| mark.day <= to)];
        &marks[marks.partition_point(|mark| mark.day < from)..]
    }
}

impl Moment<'_> {
    /// The part of this customer in the measures of a population.
    pub fn contribution(&self) -> Contribution {
        let mut writer =
            Writer { moment: self, own: Contribution::default(), labels: BTreeMap::new() };
        writer.touches();
        writer.answers();
        writer.orders();
        writer.service();
        writer.journey();
        writer.own.marks.sort_by_key(|mark| mark.day);
        writer.own.marks.shrink_to_fit();
        writer.own.truncated = self.customer.is_truncated() || self.journey().truncated;
        writer.own
    }
}

struct Writer<'m, 'a> {
    moment: &'m Moment<'a>,
    own: Contribution,
    labels: BTreeMap<String, Label>,
}

impl Writer<'_, '_> {
    fn label(&mut self, name: Option<&str>) -> Label {
        let Some(name) = name.filter(|name| !name.is_empty()) else { return 0 };
        if !self.labels.contains_key(name) {
            self.own.names.push(name.to_owned());
            self.labels.insert(name.to_owned(), self.own.names.len() as Label);
        }
        self.labels[name]
    }

    fn add(&mut self, time: Timestamp, place: &Place, fact: Fact) {
        if self.moment.knows(time) {
            let names = [Some(&*place.channel), Some(&*place.touchpoint), place.agent.as_deref()];
            let [channel, touchpoint, agent] = names.map(|name| self.label(name));
            self.own.marks.push(Mark { day: time.day(), fact, channel, touchpoint, agent });
        }
    }

    fn touches(&mut self) {
        let mut touches = BTreeMap::<_, (u32, bool)>::new();
        let mut visited = BTreeSet::new();
        for event in self.moment.all_events(None) {
            let own = touches.entry((event.time.day(), &event.place)).or_default();
            *own = (own.0 + 1, own.1 || event.is_visit);
            visited.extend(event.is_visit.then(|| event.time.day()));
            if let Some(score) = event.sentiment {
                self.add(event.time, &event.place, Fact::Sentiment(score.0));
            }
            let fact = match event.name.as_str() {
                "survey_sent" => Fact::Asked(self.label(event.survey.as_deref())),
                "survey_answered" => Fact::Answered(self.label(event.survey.as_deref())),
                "account_deleted" | "trial_ended" => Fact::Cancelled,
                _ => continue,
            };
            self.add(event.time, &event.place, fact);
        }
        for ((day, place), (count, has_visit)) in touches {
            self.add(day.start(), place, Fact::Touches { count, has_visit });
        }
        for day in self.moment.customer.active_days.iter().filter(|day| !visited.contains(*day)) {
            self.add(day.start(), &Place::default(), Fact::Touches { count: 0, has_visit: true });
        }
    }

    fn answers(&mut self) {
        let customer = self.moment.customer;
        for (event, answer) in self.moment.window(&customer.answers, None, |one| one.0.time) {
            let mut place = event.place.clone();
            if place.agent.is_none() && answer.case.is_some() {
                let case = customer.cases.iter().find(|case| case.is_subject_of(answer));
                place.agent = case.and_then(|case| case.place.agent.clone());
            }
            let fact =
                answer.score.map(|(score, scale)| Fact::Answer(answer.survey, scale, score.0));
            self.add(event.time, &place, fact.unwrap_or(Fact::Unscaled(answer.survey)));
            if answer.is_negative() && answer.text.is_some() {
                self.own.last_complaint = Some(event.time.day());
            }
        }
    }

    fn orders(&mut self) {
        let moment = self.moment;
        for one in moment.purchases() {
            // One amount always fits. Only the sum of absurd refunds does not.
            let narrow = |money: Money| i64::try_from(money.0).unwrap_or(i64::MAX);
            let (currency, amount, refunded) =
                (one.currency, narrow(one.amount), narrow(one.refunded));
            self.add(one.time, &one.place, Fact::Order { currency, amount, refunded });
        }
        // A cart ends with an order, or with 24 hours in which nothing is added.
        let added = moment.events("product_added", None);
        for (index, event) in added.iter().enumerate() {
            let end = Timestamp(event.time.0 + DAY_MS);
            let ordered = moment.customer.next_after(event, ORDER_COMPLETED);
            let ordered = ordered.filter(|time| *time <= end);
            let is_last =
                added.get(index + 1).is_none_or(|next| next.time > ordered.unwrap_or(end));
            if is_last && (ordered.is_some() || moment.has_passed(end)) {
                self.add(event.time, &event.place, Fact::Cart { is_abandoned: ordered.is_none() });
            }
        }
    }

    fn service(&mut self) {
        let customer = self.moment.customer;
        for case in &customer.cases {
            let (response, handovers) = (case.response_ms(), case.handovers);
            self.add(case.opened, &case.place, Fact::Opened { response, handovers });
            if let Some((time, score)) = case.peak_end {
                self.add(time, &case.place, Fact::PeakEnd(score.0));
            }
            // A ticket that is open again was closed before.
            let Some(ended) = case.closed.or(case.reopened.last().copied()) else { continue };
            let was_reopened = !case.reopened.is_empty();
            let resolution =
                case.closed.filter(|closed| case.has_opening && *closed >= case.opened);
            let resolution = resolution.map(|closed| closed.0 - case.opened.0);
            self.add(ended, &case.place, Fact::Closed { resolution, was_reopened });
            let settled = Timestamp(ended.0 + REPEAT_MS);
            if self.moment.has_passed(settled) {
                let is_first_contact = !case.is_repeated && !was_reopened;
                self.add(settled, &case.place, Fact::Settled { is_first_contact });
            }
        }
        for feedback in customer.matters(MatterKind::Feedback) {
            let Some(given) = feedback.opened else { continue };
            let addressed = feedback.closed.map(|closed| closed.0 - given.0);
            let of_employee = feedback.side == Some(Side::Agent);
            let place = Place { agent: feedback.agent.clone(), ..customer.place(&feedback.origin) };
            self.add(given, &place, Fact::Feedback { addressed, of_employee });
        }
    }

    fn journey(&mut self) {
        let moment = self.moment;
        for friction in moment.frictions(None) {
            self.add(friction.time, &friction.place, Fact::Friction(friction.cause));
        }
        let mut visits = moment.all_events(None).iter().filter(|event| event.is_visit).peekable();
        while let Some(visit) = visits.next() {
            let gone = SILENCE.end(visit.time);
            if visits.peek().is_none_or(|next| next.time >= gone) && moment.has_passed(gone) {
                self.add(gone, &visit.place, Fact::DropOff);
            }
        }
        let mut from = 0;
        for (time, stage) in &moment.journey().changes {
            let to = self.label(*stage);
            self.add(*time, &Place::default(), Fact::Stage { from, to });
            from = to;
        }
    }
}
