//! Questions about a population, and the terms that one customer adds to their answers.

use std::borrow::Cow;
use std::collections::{BTreeMap, BTreeSet};
use std::fmt;
use std::ops::Range;

use acquaint_profile::reading::{Data, Scale};
use acquaint_profile::{Currency, Day, Timestamp};

use super::contribution::{DatedFact, Fact};
use super::kinds::STAGE;
use super::measure::{Basis, MONEY, POINTS, Shape, Term, promotion};
use crate::journey::SUPPORT;
use crate::number::ONE;
use crate::{Contribution, Definitions, Invalid, Measure};

/// The last days of a period that have groups, if a measure is computed again for each of them.
const ROLLING_DAYS_MAX: u32 = 400;
/// The days without an order after which a buyer is lost, as in the stage `lapsed`.
const LAPSE_DAYS: u32 = 180;

/// The grouping of a measure.
#[derive(Debug, Clone, Copy, PartialEq, Eq, PartialOrd, Ord, Hash)]
pub enum By {
    /// The day.
    Day,
    /// The week, named by its Monday.
    Week,
    /// The month, named as `2026-01`.
    Month,
    /// The channel.
    Channel,
    /// The touchpoint.
    Touchpoint,
    /// The agent.
    Agent,
    /// The class of the customer's last NPS answer at the end of the period.
    NpsClass,
    /// The class within the measure, such as `promoter`, or `yes` and `no`.
    Class,
    /// The stage at the end of the period. A transition is named `from>to`.
    Stage,
    /// The kind of friction.
    Cause,
    /// The name of the survey.
    Survey,
    /// The topic of the message or the case.
    Topic,
}

impl By {
    const NAMES: [(&'static str, Self); 12] = [
        ("day", Self::Day),
        ("week", Self::Week),
        ("month", Self::Month),
        ("channel", Self::Channel),
        ("touchpoint", Self::Touchpoint),
        ("agent", Self::Agent),
        ("nps_class", Self::NpsClass),
        ("class", Self::Class),
        ("stage", Self::Stage),
        ("cause", Self::Cause),
        ("survey", Self::Survey),
        ("topic", Self::Topic),
    ];

    /// The group of a day, if this is a grouping by time.
    fn period(self, day: Day) -> Option<Group<'static>> {
        match self {
            Self::Day => Some(Group::Day(day)),
            Self::Week => Some(Group::Day(monday(day))),
            Self::Month => {
                let date = day.date();
                Some(Group::Month(date.year(), date.month()))
            }
            _ => None,
        }
    }

    /// The grouping with a name.
    pub fn parse(name: &str) -> Result<Self, Invalid> {
        let known = Self::NAMES.iter().find(|known| known.0 == name).map(|known| known.1);
        known.ok_or_else(|| Invalid::unknown("", "a grouping", name, &Self::NAMES.map(|one| one.0)))
    }
}

/// A question about a population.
#[derive(Debug, Clone, PartialEq, Eq, PartialOrd, Ord, Hash)]
pub struct Question {
    /// The measure.
    pub measure: Measure,
    /// The first day.
    pub from: Day,
    /// The last day.
    pub to: Day,
    /// The grouping.
    pub by: Option<By>,
    /// Whether only the newest answer of each customer in the period counts.
    pub newest_only: bool,
    /// The currency or the scale. A mean has by default the most frequent one.
    pub unit: Option<String>,
    /// The present, up to which waiting cases have waited.
    pub now: Timestamp,
    /// The day of the present in the workspace.
    pub today: Day,
    /// Whether the first day was named. Whole months then follow whole months, while the last 30
    /// days always follow 30 days.
    pub is_dated: bool,
}

/// A currency or a scale.
#[derive(Debug, Clone, Copy, PartialEq, Eq, PartialOrd, Ord)]
pub(super) enum Unit {
    Currency(Currency),
    Scale(Scale),
}

/// The name of a group.
#[derive(Debug, Clone, PartialEq, Eq, PartialOrd, Ord)]
pub(super) enum Group<'a> {
    Total,
    Day(Day),
    /// The year and the month.
    Month(i16, i8),
    Named(Cow<'a, str>),
}

pub(super) type Emit<'e, 'a> = &'e mut dyn FnMut(Option<Unit>, Group<'a>, Term);

impl Question {
    /// The question for the total of a period in UTC.
    pub fn new(measure: Measure, from: Day, to: Day, now: Timestamp) -> Self {
        let today = now.day();
        Self {
            measure,
            from,
            to,
            by: None,
            newest_only: false,
            unit: None,
            now,
            today,
            is_dated: false,
        }
    }

    /// The question for the total of the period before, if there is one.
    pub fn previous(&self) -> Option<Self> {
        let (from, to) = self.period_before(self.from, self.to)?;
        Some(Self { from, to, by: None, ..self.clone() })
    }

    /// The first and the last day of as many months or days before a period.
    fn period_before(&self, from: Day, to: Day) -> Option<(Day, Day)> {
        self.is_dated.then(|| months_before(from, to)).flatten().or_else(|| days_before(from, to))
    }

    /// The data that the measure and its grouping read.
    pub fn reads(&self, definitions: &Definitions) -> BTreeSet<Data> {
        let mut data = self.measure.reads();
        if self.by == Some(By::Stage) || self.measure.kinds() == STAGE {
            data.extend(definitions.stage_reads());
        }
        if self.by == Some(By::Topic) {
            data.extend([Data::Surveys, Data::Interactions]);
        }
        data.extend(match self.by {
            Some(By::NpsClass) => Some(Data::Surveys),
            Some(By::Channel | By::Touchpoint | By::Agent) => Some(Data::Interactions),
            _ => None,
        });
        data
    }

    /// The period whose total is the figure of a group of time.
    pub(super) fn days_of(&self, group: &str) -> Option<(Day, Day)> {
        // The newest answer of a week need not be that of the whole period.
        let by = self.by.filter(|_| !self.newest_only)?;
        let first = if by == By::Month { "-01" } else { "" };
        let start = Timestamp::parse_rfc3339(&format!("{group}{first}T00:00:00Z")).ok()?.day();
        let key = by.period(start).filter(|key| key.to_string() == group)?;
        let days = (start.max(self.from).0..=self.to.0).map(Day);
        let last = days.take_while(|day| by.period(*day).as_ref() == Some(&key)).last()?;
        Some(match self.is_rolling(self.by) {
            true => (Day(last.0.saturating_sub(self.to.0 - self.from.0)), last),
            false => (start.max(self.from), last),
        })
    }

    /// Checks the question, and returns its unit.
    pub(super) fn check(&self) -> Result<Option<Unit>, Invalid> {
        let (name, has_scale) = (self.measure.name(), self.measure.survey().is_some());
        let refuse = |expected: String| Err(Invalid::new("", expected));
        if self.from > self.to {
            return refuse("a period whose `from` is not after its `to`".to_owned());
        }
        if self.newest_only && !has_scale {
            return refuse(format!("no basis, because {name} is no score of a survey"));
        }
        let Some(text) = &self.unit else { return Ok(None) };
        match (Scale::parse(text), Currency::parse(text)) {
            (Some(scale), _) if has_scale => Ok(Some(Unit::Scale(scale))),
            (_, Some(currency)) if !has_scale => Ok(Some(Unit::Currency(currency))),
            _ if has_scale => refuse("a scale such as 1-5".to_owned()),
            _ => refuse("a currency such as EUR".to_owned()),
        }
    }

    /// Whether each day, week or month stands for the period of the same length that ends with it.
    #[inline]
    pub(super) fn is_rolling(&self, by: Option<By>) -> bool {
        let basis = self.measure.basis();
        matches!(by, Some(By::Day | By::Week | By::Month))
            && (basis == Basis::Standing
                || basis != Basis::Each && self.measure.shape() != Shape::Count)
    }

    fn first_rolling_day(&self) -> Day {
        self.from.max(Day(self.to.0.saturating_sub(ROLLING_DAYS_MAX - 1)))
    }

    /// Whether a customer has data on days of the period that get no group.
    pub(super) fn lacks_days(&self, own: &Contribution) -> bool {
        let is_early = |mark: &DatedFact| mark.day < self.first_rolling_day();
        self.is_rolling(self.by) && own.between(self.from, self.to).first().is_some_and(is_early)
    }

    pub(super) fn terms<'a>(
        &self,
        own: &'a Contribution,
        by: Option<By>,
        unit: Option<Unit>,
        emit: Emit<'_, 'a>,
    ) {
        let whole = Part { question: self, own, by, unit, from: self.from, to: self.to };
        if let Some(by) = by.filter(|_| self.is_rolling(by)) {
            for day in self.first_rolling_day().0..=self.to.0 {
                let (to, from) = (Day(day), Day(day.saturating_sub(self.to.0 - self.from.0)));
                let is_last = to == self.to || by.period(Day(day + 1)) != by.period(to);
                if let Some(key) = by.period(to).filter(|_| is_last) {
                    let part = Part { by: None, from, to, ..whole };
                    part.terms(&mut |unit, _, term| emit(unit, key.clone(), term));
                }
            }
        } else if let Some(By::Class | By::Cause) = by {
            Part { by: None, ..whole }.terms(&mut |unit, _, term| {
                term.class
                    .into_iter()
                    .for_each(|class| emit(unit, Group::Named(class.into()), term));
            });
        } else {
            whole.terms(emit);
        }
    }
}

/// One customer in one period.
#[derive(Clone, Copy)]
struct Part<'q, 'a> {
    question: &'q Question,
    own: &'a Contribution,
    by: Option<By>,
    unit: Option<Unit>,
    from: Day,
    to: Day,
}

impl<'a> Part<'_, 'a> {
    fn terms(&self, emit: Emit<'_, 'a>) {
        let basis = self.question.measure.basis();
        let (from, to) = if basis == Basis::Lapsed { self.horizon() } else { (self.from, self.to) };
        let marks = self.own.indexes(from, to);
        if basis == Basis::Each {
            return self.each(marks, emit);
        }
        if basis == Basis::Standing {
            return self.standing(emit);
        }
        let earlier = |period: Option<(Day, Day)>| match period {
            Some((from, to)) if !self.own.is_anonymous => self.own.indexes(from, to),
            _ => 0..0,
        };
        let counted = match basis {
            Basis::Lapsed => earlier(days_before(from, to)),
            Basis::Retained | Basis::Lost => earlier(self.question.period_before(from, to)),
            _ => marks.clone(),
        };
        // A customer with nothing but a refund is no buyer.
        let mut sums = BTreeMap::<_, Term>::new();
        self.each(counted, &mut |unit, group, term| {
            let sum = sums.entry((unit, group)).or_insert(Term { den: 0, ..Term::one(0) });
            sum.num += term.num;
            sum.den = sum.den.max(term.den);
            sum.mark = sum.mark.max(term.mark);
            sum.is_inferred |= term.is_inferred;
        });
        let marks = &self.own.marks[marks];
        let is_back = || marks.iter().any(|mark| self.question.measure.term(mark.fact).is_some());
        for ((unit, group), sum) in sums {
            let term = match basis {
                Basis::Purchasers => Term::flag(sum.num >= ONE),
                Basis::Repeaters => Term::flag(sum.num >= 2 * ONE),
                Basis::Retained => Term::flag(is_back()),
                Basis::Lost | Basis::Lapsed => Term::flag(!is_back()),
                _ => sum,
            };
            emit(unit, group, Term { is_inferred: sum.is_inferred, mark: sum.mark, ..term });
        }
    }

    /// The last days of the period in which a buyer must have ordered. None is in the future.
    fn horizon(&self) -> (Day, Day) {
        let last = self.to.min(self.question.today);
        (Day(last.0.saturating_sub(LAPSE_DAYS - 1)), last)
    }

    fn standing(&self, emit: Emit<'_, 'a>) {
        let is_main = self.question.measure.reads_main_stage();
        let Some((mark, _)) = self.stage(is_main) else { return };
        let is_marked = is_main && self.stage(false).is_some_and(|(_, name)| name == SUPPORT);
        let term =
            Term { mark: mark as u32, class: is_marked.then_some(SUPPORT), ..Term::one(ONE) };
        self.group_of_customer().into_iter().for_each(|group| emit(None, group, term));
    }

    fn each(&self, marks: Range<usize>, emit: Emit<'_, 'a>) {
        let (measure, of_customer) = (self.question.measure, self.group_of_customer());
        for (index, mark) in marks.clone().zip(&self.own.marks[marks]).rev() {
            let Some(mut term) = measure.term_at(&mark.fact, self.question.now) else { continue };
            term.mark = index as u32;
            term.is_inferred = mark.gloss.is_some_and(|gloss| {
                gloss.is_fact_inferred || gloss.is_topic_inferred && self.by == Some(By::Topic)
            });
            let unit = match mark.fact {
                Fact::Answer(_, scale, _) => Some(Unit::Scale(scale)),
                Fact::Order { currency, .. } | Fact::Refund { currency, .. } => {
                    Some(Unit::Currency(currency))
                }
                _ => None,
            };
            if self.unit.zip(unit).is_some_and(|(wanted, own)| wanted != own) {
                continue;
            }
            if let Some(group) = self.group_of(mark).or_else(|| of_customer.clone()) {
                emit(
                    unit.filter(|_| matches!(measure.shape(), MONEY | POINTS | Shape::Total)),
                    group,
                    term,
                );
            }
            if self.question.newest_only {
                break;
            }
        }
    }

    fn group_of(&self, mark: &DatedFact) -> Option<Group<'a>> {
        let name = |label| self.own.name(label);
        Some(Group::Named(match (self.by?, mark.fact) {
            (By::Channel, _) => name(mark.channel)?.into(),
            (By::Touchpoint, _) => name(mark.touchpoint)?.into(),
            (By::Agent, _) => name(mark.agent)?.into(),
            (By::Topic, _) => name(mark.gloss?.topic)?.into(),
            (By::Survey, Fact::Asked(survey) | Fact::Answered(survey)) => name(survey)?.into(),
            (By::Stage, Fact::Stage { from, to, .. }) => {
                format!("{}>{}", name(from)?, name(to)?).into()
            }
            (by, _) => return by.period(mark.day),
        }))
    }

    fn group_of_customer(&self) -> Option<Group<'a>> {
        let name = match self.by {
            None => return Some(Group::Total),
            Some(By::Stage) => Some(self.stage(self.question.measure.reads_main_stage())?.1),
            Some(By::NpsClass) => self.latest().find_map(promotion)?.class,
            Some(_) => None,
        };
        Some(Group::Named(name?.into()))
    }

    /// The stage or the main stage at the end of the period, after the index of its mark.
    fn stage(&self, of_main: bool) -> Option<(usize, &'a str)> {
        let mut marks = self.own.between(Day(0), self.to).iter().enumerate().rev();
        let (index, to) = marks.find_map(|(index, mark)| {
            let Fact::Stage { to, is_shown, is_main, .. } = mark.fact else { return None };
            (if of_main { is_main } else { is_shown }).then_some((index, to))
        })?;
        Some((index, self.own.name(to)?))
    }

    /// The facts until the end of the period, latest first.
    fn latest(&self) -> impl Iterator<Item = Fact> {
        self.own.between(Day(0), self.to).iter().rev().map(|mark| mark.fact)
    }
}

/// The first and the last day of the equally long period before one.
fn days_before(from: Day, to: Day) -> Option<(Day, Day)> {
    let last = from.0.checked_sub(1)?;
    Some((Day(last.saturating_sub(to.0.saturating_sub(from.0))), Day(last)))
}

/// The same for a period of whole months, and as many months. None for any other period.
fn months_before(from: Day, to: Day) -> Option<(Day, Day)> {
    let end = Day(from.0.checked_sub(1)?);
    let first = from.date();
    let last = to.date();
    if first.day() != 1 || last != last.last_of_month() {
        return None;
    }
    let years = i32::from(last.year() - first.year());
    let months = 12 * years + i32::from(last.month() - first.month()) + 1;
    let start = first.checked_sub(jiff::Span::new().try_months(months).ok()?).ok()?;
    let days = u32::try_from(first.duration_since(start).as_hours() / 24).ok()?;
    Some((Day(from.0.saturating_sub(days)), end))
}

/// The Monday of a week. Day 0 is a Thursday.
fn monday(day: Day) -> Day {
    Day(day.0.saturating_sub((day.0 % 7 + 3) % 7))
}

impl Group<'_> {
    pub(super) fn into_owned(self) -> Group<'static> {
        match self {
            Self::Total => Group::Total,
            Self::Day(day) => Group::Day(day),
            Self::Month(year, month) => Group::Month(year, month),
            Self::Named(name) => Group::Named(name.into_owned().into()),
        }
    }
}

impl fmt::Display for Group<'_> {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        match self {
            Self::Total => Ok(()),
            Self::Day(day) => day.fmt(f),
            Self::Month(year, month) => write!(f, "{year}-{month:02}"),
            Self::Named(name) => f.write_str(name),
        }
    }
}

impl fmt::Display for Unit {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        match self {
            Self::Currency(currency) => currency.fmt(f),
            Self::Scale(scale) => scale.fmt(f),
        }
    }
}
