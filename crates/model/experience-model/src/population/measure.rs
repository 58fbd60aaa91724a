//! The measures of a population: the term that each takes of a fact, and how terms give a value.

use std::collections::BTreeSet;

use acquaint_profile::Timestamp;
use acquaint_profile::reading::{Data, Scale};

use self::Basis::{Buyers, Each, Lapsed, Lost, Purchasers, Repeaters, Retained, Standing};
use self::Shape::{Count, Mean, PerThousand, Percent, Quantile, Score, Total};
use super::contribution::Fact;
use super::kinds::{
    ANSWER, CART, CASE, FEEDBACK, FRICTION, INVITATION, Kinds, LEAVING, MOOD, SALE, STAGE, TOUCH,
};
use crate::Invalid;
use crate::customer::RESPONSE_MS_MAX;
use crate::number::ONE;
use crate::settings::MeasuredSurvey::{Ces, Csat, Nps, Review};
use crate::settings::{MeasuredSurvey, Tone};
use crate::zone::DAY_MS;

/// The upper edges of the classes of durations in seconds, and their names.
pub(super) const EDGES: [(i64, &str); 13] = [
    (30, "30s"),
    (60, "1m"),
    (120, "2m"),
    (300, "5m"),
    (600, "10m"),
    (1_800, "30m"),
    (3_600, "1h"),
    (7_200, "2h"),
    (14_400, "4h"),
    (28_800, "8h"),
    (86_400, "1d"),
    (172_800, "2d"),
    (604_800, "7d"),
];

const SURVEYS: &[Data] = &[Data::Surveys];
const ASKED: &[Data] = &[Data::Surveys, Data::Interactions];
const SENTIMENT: &[Data] = &[Data::Sentiment, Data::Interactions];
const ORDERS: &[Data] = &[Data::Orders];
const SHOPPING: &[Data] = &[Data::Orders, Data::Activity];
const ACTIVITY: &[Data] = &[Data::Activity];
const EVENTS: &[Data] = &[Data::Interactions];
const ALL: &[Data] = Data::EXPERIENCE;

/// A part of a numerator, in millionths, and of a denominator.
#[derive(Clone, Copy)]
pub(super) struct Term {
    pub(super) num: i128,
    pub(super) den: u64,
    pub(super) class: Option<&'static str>,
    pub(super) is_inferred: bool,
    /// The index of its latest mark in the contribution.
    pub(super) mark: u32,
}

impl Term {
    pub(super) fn one(num: i128) -> Self {
        Self { num, den: 1, class: None, is_inferred: false, mark: 0 }
    }

    pub(super) fn flag(is_set: bool) -> Self {
        Self {
            class: Some(if is_set { "yes" } else { "no" }),
            ..Self::one(ONE * i128::from(is_set))
        }
    }
}

/// The unit that a measure counts.
#[derive(Clone, Copy, PartialEq, Eq)]
pub(super) enum Basis {
    /// Each term.
    Each,
    /// Each customer with terms, with their sum.
    Buyers,
    /// The same, with whether the sum is at least 1.
    Purchasers,
    /// The same for 2.
    Repeaters,
    /// Each customer with terms in the period before, with whether the period has some.
    Retained,
    /// The same, with whether it has none.
    Lost,
    /// The same for two fixed spans up to the end of the period, whatever its length.
    Lapsed,
    /// Each customer with a stage at the end of the period.
    Standing,
}

/// The way from a sum of terms to a value.
#[derive(Clone, Copy, PartialEq, Eq)]
pub(super) enum Shape {
    Percent,
    /// The difference of two percentages.
    Score,
    PerThousand,
    /// A mean with its unit and its decimal places.
    Mean(&'static str, u32),
    Count,
    /// A sum of money.
    Total,
    /// A percentile of durations.
    Quantile(u64),
}

/// Means that never mix currencies, or scales.
pub(super) const MONEY: Shape = Mean("money", 2);
pub(super) const POINTS: Shape = Mean("score", 1);
const SECONDS: Shape = Mean("seconds", 1);
pub(super) const FEELING: Shape = Mean("sentiment", 3);

type Row =
    (&'static str, &'static [Data], Basis, Shape, fn(Fact) -> Option<Term>, &'static str, Kinds);

#[rustfmt::skip]
static MEASURES: &[Row] = &[
    ("nps", SURVEYS, Each, Score, promotion, "Promoters minus detractors, of 100 answers", ANSWER),
    ("csat", SURVEYS, Each, Percent, |f| positive(f, Csat), "Answers in the top two boxes", ANSWER),
    ("csat.mean", SURVEYS, Each, POINTS, |f| score(f, Csat), "Mean satisfaction", ANSWER),
    ("ces", SURVEYS, Each, POINTS, |f| score(f, Ces), "Mean customer effort score", ANSWER),
    ("ces.easy", SURVEYS, Each, Percent, |f| ease(f).and(positive(f, Ces)), "Answers from 5 to 7", ANSWER),
    ("ces.net", SURVEYS, Each, Score, ease, "Answers of 6 and 7 minus those up to 3, of 100", ANSWER),
    ("response_rate", ASKED, Each, Percent, response, "Surveys answered, of those sent", INVITATION),
    ("review.mean", EVENTS, Each, POINTS, |f| score(f, Review), "Mean rating of reviews", ANSWER),
    ("sentiment", SENTIMENT, Each, FEELING, sentiment, "Mean sentiment", MOOD),
    ("peak_end", SENTIMENT, Each, FEELING, peak_end, "Mean remembered sentiment of cases", MOOD),
    ("orders", ORDERS, Each, Count, order, "Orders", SALE),
    ("aov", ORDERS, Each, MONEY, |f| revenue(f, false), "Average order value", SALE),
    ("clv.historic", ORDERS, Buyers, MONEY, |f| revenue(f, true), "Net revenue of a buyer", SALE),
    ("purchase_frequency", ORDERS, Buyers, Mean("count", 2), order, "Orders of a buyer", SALE),
    ("repeat_purchase_rate", ORDERS, Repeaters, Percent, order, "Buyers with two or more orders", SALE),
    ("purchase_rate", SHOPPING, Purchasers, Percent, |f| order(f).or(visit(f)), "Visitors who buy", SALE | TOUCH),
    ("cart_abandoned", EVENTS, Each, Percent, cart, "Carts without an order in 24 hours", CART),
    ("retention", ACTIVITY, Retained, Percent, visit, "Visitors of the period before who returned", TOUCH),
    ("churn", ACTIVITY, Lost, Percent, visit, "Visitors of the period before who stayed away", TOUCH),
    ("cancelled", EVENTS, Buyers, Count, |f| once(f == Fact::Cancelled), "Customers who cancelled", LEAVING),
    ("first_response", EVENTS, Each, Quantile(50), wait, "Median time to the first response", CASE),
    ("first_response.p90", EVENTS, Each, Quantile(90), wait, "Time of 9 in 10 first responses", CASE),
    ("first_response.mean", EVENTS, Each, SECONDS, wait, "Mean time to the first response", CASE),
    ("within_2h", EVENTS, Each, Percent, timely, "First responses within two hours", CASE),
    ("resolution", EVENTS, Each, Quantile(50), resolution, "Median time to close a case", CASE),
    ("resolution.p90", EVENTS, Each, Quantile(90), resolution, "Time to close 9 in 10 cases", CASE),
    ("resolution.mean", EVENTS, Each, SECONDS, resolution, "Mean time to close a case", CASE),
    ("fcr", EVENTS, Each, Percent, settled, "Cases resolved at the first contact", CASE),
    ("reopen_rate", EVENTS, Each, Percent, reopened, "Closed cases that were opened again", CASE),
    ("handovers", EVENTS, Each, Mean("count", 2), handovers, "Handovers in a case", CASE),
    ("loop_closed", EVENTS, Each, Percent, |f| addressed(f, false), "Feedback that was addressed", FEEDBACK),
    ("loop_closed.days", EVENTS, Each, Mean("days", 1), loop_days, "Mean time to address feedback", FEEDBACK),
    ("loop_closed.employees", EVENTS, Each, Percent, |f| addressed(f, true), "Feedback of employees that was addressed", FEEDBACK),
    ("stages", ALL, Standing, Count, |_| None, "Customers in a stage at the end of the period", STAGE),
    ("transitions", ALL, Each, Count, |f| transition(f, false), "Changes from one stage to another", STAGE),
    ("touches", EVENTS, Each, Count, touches, "Events, page views and screen views", TOUCH),
    ("friction", ALL, Each, PerThousand, friction_rate, "Friction events in 1,000 touches", FRICTION | TOUCH),
    ("friction.events", ALL, Each, Count, friction, "Friction events", FRICTION),
    ("drop_offs", EVENTS, Each, Count, |f| once(f == Fact::DropOff), "Last visits before 30 silent days", LEAVING),
    ("revenue", ORDERS, Each, Total, |f| revenue(f, false), "Revenue before refunds", SALE),
    ("revenue.net", ORDERS, Each, Total, |f| revenue(f, true), "Revenue minus refunds", SALE),
    ("waiting", EVENTS, Each, Count, waiting, "Cases that wait for a reply", CASE),
    ("next_response", EVENTS, Each, Quantile(50), later_wait, "Median time to each later response", CASE),
    ("churn.buyers", ORDERS, Lapsed, Percent, order, "Buyers of the 180 days before who did not order in the last 180", SALE),
    ("stages.main", ALL, Standing, Count, |_| None, "Customers in a stage, with support as a mark on it", STAGE),
    ("transitions.main", ALL, Each, Count, |f| transition(f, true), "Changes between the stages beneath support", STAGE),
];

/// A measure of a population.
#[derive(Debug, Clone, Copy, PartialEq, Eq, PartialOrd, Ord, Hash)]
pub struct Measure(usize);

impl Measure {
    /// All measures.
    pub fn all() -> impl Iterator<Item = Self> {
        (0..MEASURES.len()).map(Self)
    }

    /// The measure with a name.
    pub fn parse(name: &str) -> Result<Self, Invalid> {
        Self::all().find(|known| known.name() == name).ok_or_else(|| {
            Invalid::unknown("", "a measure", name, &Vec::from_iter(Self::all().map(Self::name)))
        })
    }

    /// The name.
    pub fn name(self) -> &'static str {
        MEASURES[self.0].0
    }

    /// The description.
    pub fn says(self) -> &'static str {
        MEASURES[self.0].5
    }

    /// The unit of the value, such as `percent`, `seconds` or `money`.
    pub fn unit(self) -> &'static str {
        match self.shape() {
            Percent => "percent",
            Score => "points",
            PerThousand => "per_1000",
            Mean(unit, _) => unit,
            Count => "count",
            Total => "money",
            Quantile(_) => "seconds",
        }
    }

    /// The data that it reads. A [question](crate::Question::reads) can read more.
    pub fn reads(self) -> BTreeSet<Data> {
        MEASURES[self.0].1.iter().cloned().collect()
    }

    /// Whether it compares its period with the one before.
    #[inline]
    pub fn needs_period(self) -> bool {
        matches!(self.basis(), Retained | Lost)
    }

    /// Whether its stages are those beneath `support`.
    pub(super) fn reads_main_stage(self) -> bool {
        self.name().ends_with(".main")
    }

    /// The survey whose answers it reads.
    pub(super) fn survey(self) -> Option<MeasuredSurvey> {
        MeasuredSurvey::ALL.into_iter().find(|survey| self.name().starts_with(survey.name()))
    }

    /// Its place in a set of measures.
    #[inline]
    pub(super) fn bit(self) -> u64 {
        const { assert!(MEASURES.len() <= u64::BITS as usize) };
        1 << self.0
    }

    /// The kinds of the facts that can have a term.
    #[inline]
    pub(super) fn kinds(self) -> Kinds {
        MEASURES[self.0].6
    }

    #[inline]
    pub(super) fn basis(self) -> Basis {
        MEASURES[self.0].2
    }

    #[inline]
    pub(super) fn shape(self) -> Shape {
        MEASURES[self.0].3
    }

    /// The term of a fact at a time.
    #[inline]
    pub(super) fn term_at(self, fact: &Fact, now: Timestamp) -> Option<Term> {
        if self.kinds() & fact.kind() == 0 {
            debug_assert!(self.term(fact.at(now)).is_none(), "{} lacks a kind", self.name());
            return None;
        }
        self.term(fact.at(now))
    }

    pub(super) fn term(self, fact: Fact) -> Option<Term> {
        MEASURES[self.0].4(fact)
    }
}

fn once(counts: bool) -> Option<Term> {
    counts.then_some(Term::one(ONE))
}

fn thousandths(number: impl Into<i128>) -> i128 {
    number.into() * 1_000
}

fn answer(fact: Fact, wanted: MeasuredSurvey, num: fn(Tone, i32) -> i128) -> Option<Term> {
    let Fact::Answer(survey, scale, score) = fact else { return None };
    let tone = survey.tone(scale, score.into());
    (survey == wanted)
        .then(|| Term { class: Some(survey.class(tone)), ..Term::one(num(tone, score)) })
}

pub(super) fn promotion(fact: Fact) -> Option<Term> {
    answer(fact, Nps, |tone, _| ONE * (tone as i128 - Tone::Neutral as i128))
}

fn positive(fact: Fact, survey: MeasuredSurvey) -> Option<Term> {
    answer(fact, survey, |tone, _| ONE * i128::from(tone == Tone::Positive))
}

fn score(fact: Fact, survey: MeasuredSurvey) -> Option<Term> {
    answer(fact, survey, |_, score| thousandths(score))
}

fn ease(fact: Fact) -> Option<Term> {
    let Fact::Answer(_, Scale::EASE, _) = fact else { return None };
    answer(fact, Ces, |_, score| ONE * (i128::from(score >= 6_000) - i128::from(score <= 3_000)))
}

fn response(fact: Fact) -> Option<Term> {
    match fact {
        Fact::Asked(_) => Some(Term { class: Some("sent"), ..Term::one(0) }),
        Fact::Answered(_) => Some(Term { den: 0, class: Some("answered"), ..Term::one(ONE) }),
        _ => None,
    }
}

fn sentiment(fact: Fact) -> Option<Term> {
    let Fact::Sentiment(score) = fact else { return None };
    Some(Term::one(thousandths(score)))
}

fn peak_end(fact: Fact) -> Option<Term> {
    let Fact::PeakEnd(score) = fact else { return None };
    Some(Term::one(thousandths(score)))
}

fn order(fact: Fact) -> Option<Term> {
    once(matches!(fact, Fact::Order { .. }))
}

fn revenue(fact: Fact, is_net: bool) -> Option<Term> {
    match fact {
        Fact::Order { amount, .. } => Some(Term::one(amount.into())),
        Fact::Refund { amount, .. } if is_net => {
            Some(Term { den: 0, ..Term::one(-i128::from(amount)) })
        }
        _ => None,
    }
}

fn visit(fact: Fact) -> Option<Term> {
    matches!(fact, Fact::Touches { has_visit: true, .. }).then_some(Term::one(0))
}

fn cart(fact: Fact) -> Option<Term> {
    let Fact::Cart { is_abandoned } = fact else { return None };
    Some(Term::flag(is_abandoned))
}

fn duration(ms: i64) -> Term {
    let edge = EDGES.iter().find(|(seconds, _)| ms <= seconds * 1_000);
    Term { class: Some(edge.map_or("longer", |(_, name)| name)), ..Term::one(thousandths(ms)) }
}

fn wait(fact: Fact) -> Option<Term> {
    let Fact::Response(ms) = fact else { return None };
    Some(duration(ms))
}

fn later_wait(fact: Fact) -> Option<Term> {
    let Fact::NextResponse(ms) = fact else { return None };
    Some(duration(ms))
}

fn waiting(fact: Fact) -> Option<Term> {
    once(matches!(fact, Fact::Opened { is_waiting: true, .. }))
}

fn timely(fact: Fact) -> Option<Term> {
    Some(Term::flag(wait(fact)?.num <= thousandths(RESPONSE_MS_MAX)))
}

fn resolution(fact: Fact) -> Option<Term> {
    let Fact::Closed { resolution, .. } = fact else { return None };
    resolution.map(duration)
}

fn settled(fact: Fact) -> Option<Term> {
    let Fact::Settled { is_first_contact } = fact else { return None };
    Some(Term::flag(is_first_contact))
}

fn reopened(fact: Fact) -> Option<Term> {
    let Fact::Closed { was_reopened, .. } = fact else { return None };
    Some(Term::flag(was_reopened))
}

fn handovers(fact: Fact) -> Option<Term> {
    let Fact::Opened { handovers, .. } = fact else { return None };
    Some(Term { num: ONE * i128::from(handovers), ..Term::flag(handovers > 0) })
}

fn addressed(fact: Fact, of_employees: bool) -> Option<Term> {
    let Fact::Feedback { addressed, of_employee } = fact else { return None };
    (of_employee == of_employees).then(|| Term::flag(addressed.is_some()))
}

fn loop_days(fact: Fact) -> Option<Term> {
    let Fact::Feedback { addressed: Some(ms), of_employee: false } = fact else { return None };
    Some(Term::one(ONE * i128::from(ms) / i128::from(DAY_MS)))
}

fn transition(fact: Fact, of_main: bool) -> Option<Term> {
    let Fact::Stage { from: 1.., to: 1.., is_shown, is_main } = fact else { return None };
    once(if of_main { is_main } else { is_shown })
}

fn touches(fact: Fact) -> Option<Term> {
    let Fact::Touches { count: count @ 1.., .. } = fact else { return None };
    Some(Term { den: count.into(), ..Term::one(0) })
}

fn friction(fact: Fact) -> Option<Term> {
    let Fact::Friction(cause) = fact else { return None };
    Some(Term { class: Some(cause.name()), ..Term::one(ONE) })
}

fn friction_rate(fact: Fact) -> Option<Term> {
    friction(fact).map(|term| Term { den: 0, ..term }).or_else(|| touches(fact))
}
