//! The measures of one customer. `docs/reference/measures.md` has their formulas.

mod emotion;
mod named;
mod opt_outs;
mod purchases;
mod relation;
mod risk;
mod tasks;
mod trouble;
mod worth;

use std::cmp::Reverse;
use std::collections::BTreeMap;

use acquaint_profile::Timestamp;
use acquaint_profile::reading::MatterKind;
use acquaint_story::Matter;

pub use emotion::Emotion;
pub use risk::{Points, Reason};
pub use tasks::{About, Task};
pub use trouble::BadExperience;
pub use worth::Worth;

use crate::customer::{Event, ORDERED};
use crate::settings::MeasuredSurvey;
use crate::span::Span;
use crate::zone::DAY_MS;
use crate::{Moment, Number};

/// The longest list of channels, categories or emotions.
const RANKED_MAX: usize = 32;

/// The measures of a customer.
#[derive(Debug, Clone, PartialEq, Eq)]
pub struct Measures {
    /// The last answer on recommending.
    pub nps: Option<Score>,
    /// The last answer on satisfaction.
    pub csat: Option<Score>,
    /// The last answer on effort.
    pub ces: Option<Score>,
    /// The time of the last `Survey Sent`.
    pub last_asked: Option<Timestamp>,
    /// The number of orders.
    pub orders: u64,
    /// The value by currency, the most used one first.
    pub values: Vec<Worth>,
    /// The expected orders of the next 365 days, if the forecast is fitted.
    pub expected_orders: Option<Number>,
    /// The mean time between orders.
    pub mean_gap_days: Option<Number>,
    /// The days since the last order.
    pub days_since_order: Option<u32>,
    /// The last order plus the mean gap, from the third order on.
    pub next_order_at: Option<Timestamp>,
    /// The classes of recency, frequency and monetary value, from 1 to 5.
    pub rfm: Option<[u8; 3]>,
    /// The orders by category, the preferred one first.
    pub categories: Vec<(String, u64)>,
    /// The visits of 90 days by channel, the preferred one first.
    pub channels: Vec<(String, u64)>,
    /// The open tickets.
    pub open_cases: u64,
    /// The cases without a reply.
    pub waiting_cases: u64,
    /// The open promises.
    pub open_promises: u64,
    /// Those of them that are overdue.
    pub overdue_promises: u64,
    /// The cases that began within 7 days.
    pub contacts_7d: u64,
    /// The same within 30 days.
    pub contacts_30d: u64,
    /// The number of `Invite Sent`.
    pub invites: u64,
    /// The sentiment and the emotions.
    pub emotion: Emotion,
    /// The friction of 30 days.
    pub friction: Points,
    /// The risk that the customer leaves. None without any signal.
    pub risk: Option<Points>,
    /// The bad experiences of 90 days, oldest first.
    pub bad_experiences: Vec<BadExperience>,
    /// Whether older events are missing.
    pub truncated: bool,
}

/// An answer to a survey.
#[derive(Debug, Clone, PartialEq, Eq)]
pub struct Score {
    /// The score.
    pub score: Number,
    /// Its scale, such as `0-10`.
    pub scale: String,
    /// Its class, such as `detractor`.
    pub class: &'static str,
    /// The time.
    pub time: Timestamp,
}

impl<'a> Moment<'a> {
    /// All measures.
    pub fn measures(&self) -> Measures {
        Measures {
            nps: self.score(MeasuredSurvey::Nps),
            csat: self.score(MeasuredSurvey::Csat),
            ces: self.score(MeasuredSurvey::Ces),
            last_asked: self.last_asked(),
            orders: self.orders(),
            values: self.values(self.expected_orders()),
            expected_orders: self.expected_orders(),
            mean_gap_days: self.mean_gap_days(),
            days_since_order: self.days_since_order(),
            next_order_at: self.next_order_at(),
            rfm: self.rfm(),
            categories: self.categories(),
            channels: self.channels(),
            open_cases: self.open(MatterKind::Ticket).count() as u64,
            waiting_cases: self.waiting_cases().count() as u64,
            open_promises: self.open(MatterKind::Promise).count() as u64,
            overdue_promises: self.overdue_promises().count() as u64,
            contacts_7d: self.contacts(7) as u64,
            contacts_30d: self.contacts(30) as u64,
            invites: self.events("invite_sent", None).len() as u64,
            emotion: self.emotion(),
            friction: self.friction(),
            risk: self.risk(),
            bad_experiences: self.bad_experiences(Span::QUARTER),
            truncated: self.customer.is_truncated(),
        }
    }

    pub(crate) fn events(&self, name: &str, span: Option<Span>) -> &'a [&'a Event] {
        self.window(self.customer.named(name), span, |event| event.time)
    }

    pub(crate) fn all_events(&self, span: Option<Span>) -> &'a [&'a Event] {
        self.window(&self.customer.events, span, |event| event.time)
    }

    pub(crate) fn first_seen(&self) -> Option<Timestamp> {
        self.customer.profile.rollup.seen.first.filter(|time| self.knows(*time))
    }

    pub(crate) fn last_seen(&self) -> Option<Timestamp> {
        let last = self.customer.profile.rollup.seen.last.filter(|time| self.knows(*time));
        last.or_else(|| Some(self.all_events(None).iter().rfind(|event| event.is_visit)?.time))
    }

    fn score(&self, survey: MeasuredSurvey) -> Option<Score> {
        let answers = self.window(&self.customer.answers, None, |one| one.0.time).iter().rev();
        answers.filter(|(_, answer)| answer.survey == survey).find_map(|(event, answer)| {
            let ((score, scale), class) = (answer.score?, survey.class(answer.tone()?));
            Some(Score { score: score.into(), scale: scale.to_string(), class, time: event.time })
        })
    }

    fn last_asked(&self) -> Option<Timestamp> {
        self.events("survey_sent", None).last().map(|event| event.time)
    }

    fn channels(&self) -> Vec<(String, u64)> {
        let visits = self.all_events(Some(Span::QUARTER)).iter().filter(|event| event.is_visit);
        by_use(visits.map(|event| &event.place.channel))
    }

    fn open(&self, kind: MatterKind) -> impl Iterator<Item = &Matter> {
        self.customer.matters(kind).filter(|matter| {
            self.knows(matter.origin.0) && !self.is_closed(matter.closed, &matter.pauses)
        })
    }

    /// Whether a matter has reached its last end, or is between an earlier one and its reopening.
    fn is_closed(&self, closed: Option<Timestamp>, pauses: &[(Timestamp, Timestamp)]) -> bool {
        closed.is_some_and(|closed| self.knows(closed))
            || pauses.iter().any(|(closed, reopened)| self.knows(*closed) && !self.knows(*reopened))
    }

    fn contacts(&self, days: u32) -> usize {
        self.window(&self.customer.cases, Some(Span::Days(days)), |case| case.opened).len()
    }

    fn has_abandoned_cart(&self) -> bool {
        self.events("product_added", None).last().is_some_and(|added| {
            !self.customer.next_after(added, ORDERED).is_some_and(|time| self.knows(time))
                && self.has_passed(Timestamp(added.time.0 + DAY_MS))
        })
    }
}

/// Counts names that come in the order of time. The most used one is first, and of two the later.
fn by_use<'n>(names: impl Iterator<Item = &'n String>) -> Vec<(String, u64)> {
    let mut uses = BTreeMap::<_, (u64, usize)>::new();
    for (index, name) in names.enumerate() {
        let own = uses.entry(name).or_default();
        *own = (own.0 + 1, index);
    }
    let mut uses = Vec::from_iter(uses);
    uses.sort_by_key(|(_, own)| Reverse(*own));
    uses.into_iter().take(RANKED_MAX).map(|(name, (count, _))| (name.clone(), count)).collect()
}
