//! The part of one customer in the measures of any population and period.

use std::collections::{BTreeMap, BTreeSet};
use std::ops::Range;
use std::sync::Arc;

use acquaint_profile::reading::{MatterKind, Scale, Side};
use acquaint_profile::{Currency, Day, Money, Timestamp};
use acquaint_story::Matter;
use serde::{Deserialize, Serialize};

use crate::Moment;
use crate::customer::{
    Answer, Case, Event, ORDERED, Place, REPEAT_MS, invitations, late, shortened,
};
use crate::settings::{Cause, MeasuredSurvey};
use crate::span::Span;
use crate::zone::{DAY_MS, HOUR_MS};

/// The day of a visit, and the 30 silent days after it that make it a drop-off.
const SILENCE: Span = Span::Days(31);

/// The index of a name in its contribution, from 1. 0 is no name.
pub(super) type Label = u32;

/// The part of one customer in all measures.
#[derive(Debug, Clone, Default, PartialEq, Eq, Serialize, Deserialize)]
pub struct Contribution {
    names: Vec<String>,
    /// In the order of their days. Answers and stages are also in the order of time.
    pub(super) marks: Vec<DatedFact>,
    pub(super) last_complaint: Option<Day>,
    pub(super) truncated: bool,
    /// Whether the customer has only ids of browsers and devices.
    pub(super) is_anonymous: bool,
}

/// A fact with its day and its place.
#[derive(Debug, Clone, Copy, PartialEq, Eq, Serialize, Deserialize)]
pub(super) struct DatedFact {
    pub(super) day: Day,
    pub(super) fact: Fact,
    pub(super) channel: Label,
    pub(super) touchpoint: Label,
    pub(super) agent: Label,
    /// Most facts have none, which takes one byte.
    pub(super) gloss: Option<Gloss>,
}

/// The topic of a fact, and the part of a model in it.
#[derive(Debug, Clone, Copy, Default, PartialEq, Eq, Serialize, Deserialize)]
pub(super) struct Gloss {
    pub(super) topic: Label,
    pub(super) is_topic_inferred: bool,
    pub(super) is_fact_inferred: bool,
}

/// A fact. Scores are in thousandths, amounts in millionths, and durations in milliseconds.
#[derive(Debug, Clone, Copy, PartialEq, Eq, Serialize, Deserialize)]
pub(super) enum Fact {
    Touches {
        count: u32,
        has_visit: bool,
    },
    Answer(MeasuredSurvey, Scale, i32),
    /// An answer whose score is missing or outside its scale.
    Unscaled(MeasuredSurvey),
    Asked(Label),
    Answered(Label),
    Sentiment(i32),
    PeakEnd(i32),
    Order {
        currency: Currency,
        amount: i64,
    },
    Refund {
        currency: Currency,
        amount: i64,
    },
    Cart {
        is_abandoned: bool,
    },
    Cancelled,
    Opened {
        is_waiting: bool,
        handovers: u64,
    },
    /// The wait for a first response.
    Response(i64),
    /// A late case without one, with the time of its opening.
    Unanswered(Timestamp),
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
    /// A change of the stage, of the main stage, or of both.
    Stage {
        from: Label,
        to: Label,
        is_shown: bool,
        is_main: bool,
    },
    /// A later wait for a reply.
    NextResponse(i64),
    /// A late one that still lasts, with its start.
    UnansweredAgain(Timestamp),
}

impl Fact {
    /// The fact at a time. A wait lasts until the next full hour, so a figure holds for an hour.
    #[inline]
    pub(super) fn at(self, now: Timestamp) -> Self {
        let waited = |since: Timestamp| (now.max(since).0 / HOUR_MS + 1) * HOUR_MS - since.0;
        match self {
            Self::Unanswered(since) => Self::Response(waited(since)),
            Self::UnansweredAgain(since) => Self::NextResponse(waited(since)),
            fact => fact,
        }
    }
}

impl Contribution {
    /// The days with an order, ascending.
    pub fn order_days(&self) -> Vec<Day> {
        let orders = self.marks.iter().filter(|mark| matches!(mark.fact, Fact::Order { .. }));
        Vec::from_iter(BTreeSet::from_iter(orders.map(|mark| mark.day)))
    }

    pub(super) fn name(&self, label: Label) -> Option<&str> {
        self.names.get((label as usize).checked_sub(1)?).map(String::as_str)
    }

    pub(super) fn between(&self, from: Day, to: Day) -> &[DatedFact] {
        &self.marks[self.indexes(from, to)]
    }

    #[inline]
    pub(super) fn indexes(&self, from: Day, to: Day) -> Range<usize> {
        // Most periods have all marks of a customer at one of their ends, or at both.
        let end = match self.marks.last() {
            Some(last) if last.day > to => self.marks.partition_point(|mark| mark.day <= to),
            _ => self.marks.len(),
        };
        match self.marks.first() {
            Some(first) if first.day < from => {
                self.marks[..end].partition_point(|mark| mark.day < from)..end
            }
            _ => 0..end,
        }
    }

    pub(super) fn mark(&self, index: u32) -> &DatedFact {
        &self.marks[index as usize]
    }
}

impl Moment<'_> {
    /// The part of this customer in the measures of a population.
    pub fn contribution(&self) -> Contribution {
        let mut writer = Writer::new(self);
        writer.touches();
        writer.answers();
        writer.orders();
        writer.service();
        writer.journey();
        writer.own.marks.sort_by_key(|mark| mark.day);
        writer.own.marks.shrink_to_fit();
        writer.own.truncated = self.customer.is_truncated() || self.journey().truncated;
        writer.own.is_anonymous = self.customer.history.is_anonymous;
        writer.own
    }
}

pub(super) struct Writer<'m, 'a> {
    moment: &'m Moment<'a>,
    pub(super) own: Contribution,
    labels: BTreeMap<String, Label>,
}

impl<'m, 'a> Writer<'m, 'a> {
    pub(super) fn new(moment: &'m Moment<'a>) -> Self {
        Self { moment, own: Contribution::default(), labels: BTreeMap::new() }
    }

    fn label(&mut self, name: Option<&str>) -> Label {
        let Some(name) = name.filter(|name| !name.is_empty()) else { return 0 };
        if let Some(known) = self.labels.get(name) {
            return *known;
        }
        self.own.names.push(name.to_owned());
        let label = self.own.names.len() as Label;
        self.labels.insert(name.to_owned(), label);
        label
    }

    fn add(&mut self, time: Timestamp, place: &Place, fact: Fact) {
        self.add_marked(time, place, fact, false);
    }

    fn add_marked(&mut self, time: Timestamp, place: &Place, fact: Fact, is_inferred: bool) {
        if self.moment.knows(time) {
            let names = [Some(&*place.channel), Some(&*place.touchpoint), place.agent.as_deref()];
            let [channel, touchpoint, agent] = names.map(|name| self.label(name));
            let topic = place.topic.as_deref();
            let gloss = Gloss {
                topic: self.label(topic.map(|topic| &*topic.name)),
                is_topic_inferred: topic.is_some_and(|topic| topic.is_inferred),
                is_fact_inferred: is_inferred,
            };
            self.own.marks.push(DatedFact {
                day: self.moment.zone().day(time),
                fact,
                channel,
                touchpoint,
                agent,
                gloss: (gloss != Gloss::default()).then_some(gloss),
            });
        }
    }

    fn touches(&mut self) {
        let (events, zone) = (self.moment.all_events(None), self.moment.zone());
        for event in events {
            self.sentiment(event);
            let has_left =
                event.is_cancellation && !self.moment.customer.as_of(event.time).has_subscription();
            if has_left || event.name == "trial_ended" {
                self.add(event.time, &event.place, Fact::Cancelled);
            }
        }
        let (mut rest, mut visited) = (events, Vec::new());
        while let Some(first) = rest.first() {
            let (day, end) = (zone.midnight(first.time, 0), zone.midnight(first.time, 1));
            let of_day;
            (of_day, rest) =
                rest.split_at(1 + rest[1..].iter().take_while(|one| one.time < end).count());
            self.touches_of_day(day, of_day);
            visited.extend(of_day.iter().any(|event| event.is_visit).then_some(day));
        }
        let active_days = self.moment.customer.active_days.iter();
        for day in active_days.filter(|day| visited.binary_search(day).is_err()) {
            self.add(*day, &Place::default(), Fact::Touches { count: 0, has_visit: true });
        }
    }

    fn touches_of_day(&mut self, day: Timestamp, events: &[&Event]) {
        let mut touches = BTreeMap::<_, (u32, bool)>::new();
        // The events of one page of a record share their shapes, which spares comparing names.
        for same in events.chunk_by(|one, next| Arc::ptr_eq(&one.shape, &next.shape)) {
            let (count, has_visit) = touches.entry(&same[0].place).or_default();
            *count += same.len() as u32;
            *has_visit |= same[0].is_visit;
        }
        for (place, (count, has_visit)) in touches {
            self.add(day, place, Fact::Touches { count, has_visit });
        }
    }

    pub(super) fn sentiment(&mut self, event: &Event) {
        if let Some(score) = event.sentiment {
            let fact = Fact::Sentiment(score.0);
            self.add_marked(event.time, &event.place, fact, event.inferred.sentiment);
        }
    }

    fn answers(&mut self) {
        let customer = self.moment.customer;
        for (event, answer) in self.moment.window(&customer.answers, None, |one| one.0.time) {
            self.answer(event, answer);
        }
        for sent in invitations(self.moment.all_events(None)) {
            let event = sent.event;
            let survey = self.label(sent.survey.name.as_deref().map(shortened).as_deref());
            self.add(event.time, &event.place, Fact::Asked(survey));
            if sent.is_answered {
                self.add(event.time, &event.place, Fact::Answered(survey));
            }
        }
    }

    pub(super) fn answer(&mut self, event: &Event, answer: &Answer) {
        let customer = self.moment.customer;
        let mut place = event.place.clone();
        if let Some(case) = customer.case_of(event).map(|index| &customer.cases[index]) {
            place.agent = place.agent.or_else(|| case.place.agent.clone());
            place.topic = place.topic.or_else(|| case.place.topic.clone());
        }
        let fact = answer.score.map(|(score, scale)| Fact::Answer(answer.survey, scale, score.0));
        self.add(event.time, &place, fact.unwrap_or(Fact::Unscaled(answer.survey)));
        if answer.is_negative() && answer.text.is_some() {
            self.own.last_complaint = Some(customer.zone().day(event.time));
        }
    }

    fn orders(&mut self) {
        let moment = self.moment;
        // One amount always fits. Only the sum of absurd products does not.
        let narrow = |money: Money| i64::try_from(money.0).unwrap_or(i64::MAX);
        for one in moment.purchases() {
            let (currency, amount) = (one.currency, narrow(one.amount.unwrap_or_default()));
            self.add(one.time, &one.place, Fact::Order { currency, amount });
        }
        for (refund, order) in moment.customer.refunds() {
            let fact = Fact::Refund { currency: refund.currency, amount: narrow(refund.amount) };
            self.add(refund.time, &moment.customer.place(&order.origin), fact);
        }
        // A cart ends with an order, or with 24 hours in which nothing is added.
        let added = moment.events("product_added", None);
        for (index, event) in added.iter().enumerate() {
            let end = Timestamp(event.time.0 + DAY_MS);
            let ordered = moment.customer.next_after(event, ORDERED);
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
            self.case(case);
        }
        for feedback in customer.matters(MatterKind::Feedback) {
            self.feedback(feedback);
        }
    }

    pub(super) fn feedback(&mut self, feedback: &Matter) {
        let customer = self.moment.customer;
        let Some(given) = feedback.opened else { return };
        let addressed = feedback.closed.map(|closed| closed.0 - given.0);
        let of_employee = feedback.side == Some(Side::Agent);
        let place = Place { agent: feedback.agent.clone(), ..customer.place(&feedback.origin) };
        self.add(given, &place, Fact::Feedback { addressed, of_employee });
    }

    pub(super) fn case(&mut self, case: &Case) {
        self.opening(case);
        self.later_waits(case);
        self.end(case);
    }

    fn opening(&mut self, case: &Case) {
        let Case { opened, handovers, .. } = *case;
        self.add(opened, &case.place, Fact::Opened { is_waiting: case.is_waiting(), handovers });
        if let Some(ms) = case.response_ms() {
            self.add(opened, &case.place, Fact::Response(ms));
        } else if case.lacks_first_response() && self.moment.has_passed(late(opened)) {
            self.add(opened, &case.place, Fact::Unanswered(opened));
        }
    }

    fn later_waits(&mut self, case: &Case) {
        for wait in case.later_waits() {
            let fact = match wait.answered {
                Some(answered) => Fact::NextResponse(answered.0 - wait.asked.0),
                None if self.moment.has_passed(late(wait.asked)) => {
                    Fact::UnansweredAgain(wait.asked)
                }
                None => continue,
            };
            self.add(wait.asked, &case.place, fact);
        }
    }

    fn end(&mut self, case: &Case) {
        if let Some((time, score)) = case.peak_end {
            self.add_marked(time, &case.place, Fact::PeakEnd(score.0), case.inferred.peak_end);
        }
        // Its end counts for the customer who has it now.
        if case.has_moved {
            return;
        }
        // A ticket that is open again was closed before.
        let ended = case.closed.or(case.pauses.last().map(|(_, reopened)| *reopened));
        let was_reopened = !case.pauses.is_empty();
        if let Some(ended) = ended.filter(|_| !case.is_waiting()) {
            let closed = case.closed.filter(|closed| case.has_opening && *closed >= case.opened);
            let resolution = closed.map(|closed| closed.0 - case.opened.0);
            self.add(ended, &case.place, Fact::Closed { resolution, was_reopened });
        }
        let is_in_progress = case.is_ticket && ended.is_none() && !case.is_waiting();
        let settled = Timestamp(ended.unwrap_or(case.opened).0 + REPEAT_MS);
        if !is_in_progress && self.moment.has_passed(settled) {
            let is_first_contact = !case.is_waiting() && !case.is_repeated && !was_reopened;
            let fact = Fact::Settled { is_first_contact };
            self.add_marked(settled, &case.place, fact, case.inferred.repeated);
        }
    }

    fn journey(&mut self) {
        let moment = self.moment;
        for friction in moment.frictions(None) {
            let fact = Fact::Friction(friction.cause);
            self.add_marked(friction.time, &friction.place, fact, friction.is_inferred);
        }
        let mut visits = moment.all_events(None).iter().filter(|event| event.is_visit).peekable();
        while let Some(visit) = visits.next() {
            // No calendar has 31 days in less than 28, and most visits follow much sooner.
            if visits.peek().is_some_and(|next| next.time.0 - visit.time.0 < 28 * DAY_MS) {
                continue;
            }
            let gone = SILENCE.end(visit.time, moment.zone());
            if visits.peek().is_none_or(|next| next.time >= gone) && moment.has_passed(gone) {
                self.add(gone, &visit.place, Fact::DropOff);
            }
        }
        self.stages();
    }

    /// Adds the changes in the order of time. Most are those of both stages, and are stored once.
    fn stages(&mut self) {
        let (journey, place) = (self.moment.journey(), Place::default());
        let mut main = self.moves(&journey.main_changes).into_iter().peekable();
        let only_main = |(_, from, to)| Fact::Stage { from, to, is_shown: false, is_main: true };
        for own @ (time, from, to) in self.moves(&journey.changes) {
            while let Some(other) = main.next_if(|other| other.0 <= time && *other != own) {
                self.add(other.0, &place, only_main(other));
            }
            let is_main = main.next_if_eq(&own).is_some();
            self.add(time, &place, Fact::Stage { from, to, is_shown: true, is_main });
        }
        main.for_each(|other| self.add(other.0, &place, only_main(other)));
    }

    /// Each change with the stages before and after it.
    fn moves(&mut self, changes: &[(Timestamp, Option<&str>)]) -> Vec<(Timestamp, Label, Label)> {
        let mut last = 0;
        let with_last = changes.iter().map(|(time, stage)| {
            let to = self.label(*stage);
            (*time, std::mem::replace(&mut last, to), to)
        });
        with_last.collect()
    }
}
