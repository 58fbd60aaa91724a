//! Adds up the customers of a population.

use std::cmp::Reverse;
use std::collections::BTreeMap;

use super::contribution::Fact;
use super::measure::{EDGES, Shape, Term};
use super::question::{Group, Unit};
use crate::settings::{Scale, Survey};
use crate::{By, Contribution, Invalid, Number, Question};

/// The maximum number of groups, over all currencies or scales.
const GROUPS_MAX: usize = 10_000;
/// The smallest `n` that is shown for an agent.
const AGENT_N_MIN: u64 = 5;

/// The value of a measure for a population or one of its groups.
#[derive(Debug, Clone, Default, PartialEq, Eq)]
pub struct Figure {
    /// The rounded value. Only a count has one if `n` is 0.
    pub value: Option<Number>,
    /// The number of answers, orders, cases or customers behind it.
    pub n: u64,
    /// The number of customers behind it.
    pub customers: u64,
    /// The exact numerator.
    pub num: Number,
    /// The denominator.
    pub den: u64,
    /// The counts by class.
    pub classes: Vec<(String, u64)>,
}

/// The answer to a question.
#[derive(Debug, Clone, Default, PartialEq, Eq)]
pub struct Outcome {
    /// The figure of the whole population.
    pub total: Figure,
    /// The figures of the groups with data, in the order of their names.
    pub groups: Vec<(String, Figure)>,
    /// The currency or the scale.
    pub unit: Option<String>,
    /// The currencies or scales that are left out.
    pub other_units: Vec<String>,
    /// The number of agents whose `n` is too small.
    pub hidden_groups: u64,
    /// The number of answers whose score is missing or outside its scale.
    pub left_out: u64,
    /// Whether groups, or older events of a customer, are missing.
    pub truncated: bool,
}

/// The sum of the customers so far.
#[derive(Debug, Clone)]
pub struct Sum {
    question: Question,
    unit: Option<Unit>,
    survey: Option<Survey>,
    totals: BTreeMap<Option<Unit>, Cell>,
    groups: BTreeMap<(Group<'static>, Option<Unit>), Cell>,
    customers: u64,
    left_out: u64,
    truncated: bool,
}

#[derive(Debug, Clone, Default)]
struct Cell {
    num: i128,
    den: u64,
    greatest: i128,
    classes: BTreeMap<&'static str, u64>,
    customers: u64,
    last_customer: u64,
}

impl Sum {
    /// The sum of no customers.
    pub fn new(question: Question) -> Result<Self, Invalid> {
        Ok(Self {
            unit: question.check()?,
            survey: question.measure.survey(),
            question,
            totals: BTreeMap::new(),
            groups: BTreeMap::new(),
            customers: 0,
            left_out: 0,
            truncated: false,
        })
    }

    /// Adds a customer.
    pub fn add(&mut self, own: &Contribution) {
        let question = &self.question;
        self.customers += 1;
        self.truncated |= own.truncated || question.lacks_days(own);
        question.terms(own, None, self.unit, &mut |unit, _, term| {
            self.totals.entry(unit).or_default().add(self.customers, term);
        });
        if question.by.is_some() {
            question.terms(own, question.by, self.unit, &mut |unit, group, term| {
                self.groups
                    .entry((group.into_owned(), unit))
                    .or_default()
                    .add(self.customers, term);
                // The last names stay, whatever the order of the customers is.
                if self.groups.len() > GROUPS_MAX {
                    self.groups.pop_first();
                    self.truncated = true;
                }
            });
        }
        if let Some(survey) = self.survey {
            let marks = own.between(question.from, question.to).iter();
            self.left_out +=
                marks.filter(|mark| mark.fact == Fact::Unscaled(survey)).count() as u64;
        }
    }

    /// The answer.
    pub fn finish(mut self) -> Outcome {
        let standard = (self.survey == Some(Survey::Ces)).then_some(Unit::Scale(Scale::EASE));
        let totals = self.totals.iter();
        let main = totals.min_by_key(|(unit, cell)| (**unit != standard, Reverse(cell.den)));
        let unit = main.and_then(|(unit, _)| *unit);
        let shape = self.question.measure.shape();
        let groups = self.groups.iter().filter(|((_, own), _)| *own == unit);
        let (hidden, groups): (Vec<_>, _) = groups
            .map(|((group, _), cell)| (group.to_string(), cell.figure(shape)))
            .partition(|(_, figure)| self.question.by == Some(By::Agent) && figure.n < AGENT_N_MIN);
        Outcome {
            total: self.totals.remove(&unit).unwrap_or_default().figure(shape),
            groups,
            unit: unit.or(self.unit).map(|unit| unit.to_string()),
            other_units: self.totals.keys().flatten().map(Unit::to_string).collect(),
            hidden_groups: hidden.len() as u64,
            left_out: self.left_out,
            truncated: self.truncated,
        }
    }
}

impl Cell {
    fn add(&mut self, customer: u64, term: Term) {
        self.num += term.num;
        self.den += term.den;
        self.greatest = self.greatest.max(term.num);
        if let Some(class) = term.class {
            *self.classes.entry(class).or_default() += 1;
        }
        self.customers += u64::from(self.last_customer != customer);
        self.last_customer = customer;
    }

    fn figure(&self, shape: Shape) -> Figure {
        let (num, den) = match shape {
            Shape::Count => (Number::whole(self.den), 1),
            _ => (Number(self.num), self.den),
        };
        let value = match shape {
            Shape::Percent | Shape::Score => Number(100 * num.0).over(den, 1),
            Shape::PerThousand => Number(1_000 * num.0).over(den, 1),
            Shape::Mean(_, places) => num.over(den, places),
            Shape::Count => Some(num),
            Shape::Quantile(percent) => (den > 0).then(|| self.quantile(percent)),
        };
        let mut classes =
            Vec::from_iter(self.classes.iter().map(|(name, n)| ((*name).to_owned(), *n)));
        classes.sort_by_key(|(name, _)| EDGES.iter().take_while(|edge| edge.1 != name).count());
        Figure { value, n: self.den, customers: self.customers, num, den, classes }
    }

    /// The upper edge of the class with a percentile. That of the last class is the longest time.
    fn quantile(&self, percent: u64) -> Number {
        let mut below = 0;
        let edge = EDGES.iter().find(|(_, name)| {
            below += self.classes.get(name).unwrap_or(&0);
            100 * below >= percent * self.den
        });
        edge.map_or(Number(self.greatest), |(seconds, _)| Number::whole(*seconds))
    }
}
