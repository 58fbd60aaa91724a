//! Adds up the customers of a population.

use std::cmp::Reverse;
use std::collections::BTreeMap;

use acquaint_profile::reading::Scale;

use super::contribution::Fact;
use super::interval::{Interval, Sample};
use super::measure::{EDGES, FEELING, POINTS, Shape, Term};
use super::question::{Group, Unit};
use crate::settings::MeasuredSurvey;
use crate::{By, Contribution, Invalid, Number, Question};

/// The maximum number of groups, over all currencies or scales.
const GROUPS_MAX: usize = 10_000;
/// The smallest `n` that is shown for an agent.
const AGENT_N_MIN: u64 = 5;
/// The leading bits that the durations of one bin share. They differ by less than 1 in 64.
const BIN_BITS: u32 = 7;

/// The value of a measure for a population or one of its groups.
#[derive(Debug, Clone, Default, PartialEq, Eq)]
pub struct Figure {
    /// The rounded value. Only a count or a sum has one if `n` is 0.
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
    /// The 95 % confidence interval of a rate or a score.
    pub interval: Option<Interval>,
    /// The number of terms whose value or topic is inferred.
    pub inferred: u64,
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
    survey: Option<MeasuredSurvey>,
    totals: BTreeMap<Option<Unit>, Cell>,
    groups: Groups,
    customers: u64,
    left_out: u64,
    truncated: bool,
}

/// The cells of the groups. With their places in the map, a borrowed name finds its cell.
#[derive(Debug, Clone, Default)]
struct Groups {
    places: BTreeMap<(Group<'static>, Option<Unit>), usize>,
    cells: Vec<Cell>,
    /// Whether groups were dropped.
    truncated: bool,
}

impl Groups {
    /// The cell of a group. The last names stay, whatever the order of the customers is.
    fn cell(&mut self, group: Group<'_>, unit: Option<Unit>) -> Option<&mut Cell> {
        let key = (group, unit);
        let places: &BTreeMap<(Group<'_>, Option<Unit>), usize> = &self.places;
        if let Some(&place) = places.get(&key) {
            return Some(&mut self.cells[place]);
        }
        let mut place = self.cells.len();
        if place < GROUPS_MAX {
            self.cells.push(Cell::default());
        } else {
            self.truncated = true;
            places.first_key_value().filter(|(first, _)| **first < key)?;
            (_, place) = self.places.pop_first()?;
            self.cells[place] = Cell::default();
        }
        self.places.insert((key.0.into_owned(), unit), place);
        Some(&mut self.cells[place])
    }

    fn iter(&self) -> impl Iterator<Item = (&(Group<'static>, Option<Unit>), &Cell)> {
        self.places.iter().map(|(key, place)| (key, &self.cells[*place]))
    }
}

#[derive(Debug, Clone, Default)]
struct Cell {
    num: i128,
    den: u64,
    /// The sum of the squared terms of a score.
    squares: i128,
    /// The durations of a percentile, by the start of their bin.
    bins: BTreeMap<i128, Bin>,
    classes: BTreeMap<&'static str, u64>,
    customers: u64,
    last_customer: u64,
    inferred: u64,
}

#[derive(Debug, Clone, Default)]
struct Bin {
    count: u64,
    longest: i128,
}

impl Sum {
    /// The sum of no customers.
    pub fn new(question: Question) -> Result<Self, Invalid> {
        Ok(Self {
            unit: question.check()?,
            survey: question.measure.survey(),
            question,
            totals: BTreeMap::new(),
            groups: Groups::default(),
            customers: 0,
            left_out: 0,
            truncated: false,
        })
    }

    /// Adds a customer.
    pub fn add(&mut self, own: &Contribution) {
        let (question, shape) = (&self.question, self.question.measure.shape());
        self.customers += 1;
        self.truncated |= own.truncated || question.lacks_days(own);
        question.terms(own, None, self.unit, &mut |unit, _, term| {
            self.totals.entry(unit).or_default().add(self.customers, term, shape);
        });
        if question.by.is_some() {
            question.terms(own, question.by, self.unit, &mut |unit, group, term| {
                if let Some(cell) = self.groups.cell(group, unit) {
                    cell.add(self.customers, term, shape);
                }
            });
        }
        if let Some(survey) = self.survey {
            let marks = own.between(question.from, question.to).iter();
            self.left_out +=
                marks.filter(|mark| mark.fact == Fact::Unscaled(survey)).count() as u64;
        }
    }

    /// Adds the sum of other customers for the same question.
    pub fn merge(&mut self, other: &Self) {
        debug_assert_eq!(self.question, other.question);
        for (unit, cell) in &other.totals {
            self.totals.entry(*unit).or_default().merge(cell);
        }
        for ((group, unit), cell) in other.groups.iter() {
            self.groups.cell(group.clone(), *unit).into_iter().for_each(|own| own.merge(cell));
        }
        self.left_out += other.left_out;
        self.truncated |= other.truncated || other.groups.truncated;
    }

    /// The answer.
    pub fn finish(self) -> Outcome {
        self.finish_in(None)
    }

    /// The answer in the currency or scale of another one, if that has any.
    pub fn finish_in(mut self, wanted: Option<&str>) -> Outcome {
        if let Some(wanted) = wanted {
            self.totals.retain(|unit, _| unit.is_none_or(|unit| unit.to_string() == wanted));
        }
        let standard =
            (self.survey == Some(MeasuredSurvey::Ces)).then_some(Unit::Scale(Scale::EASE));
        let totals = self.totals.iter();
        let main = totals.min_by_key(|(unit, cell)| (**unit != standard, Reverse(cell.den)));
        let unit = main.and_then(|(unit, _)| *unit);
        let shape = self.question.measure.shape();
        let groups = self.groups.iter().filter(|((_, own), _)| *own == unit);
        let (hidden, groups): (Vec<_>, _) = groups
            .map(|((group, _), cell)| (group.to_string(), cell.figure(shape, unit)))
            .partition(|(_, figure)| self.question.by == Some(By::Agent) && figure.n < AGENT_N_MIN);
        Outcome {
            total: self.totals.remove(&unit).unwrap_or_default().figure(shape, unit),
            groups,
            unit: unit.or(self.unit).map(|unit| unit.to_string()),
            other_units: self.totals.keys().flatten().map(Unit::to_string).collect(),
            hidden_groups: hidden.len() as u64,
            left_out: self.left_out,
            truncated: self.truncated || self.groups.truncated,
        }
    }
}

impl Cell {
    fn add(&mut self, customer: u64, term: Term, shape: Shape) {
        self.num += term.num;
        self.den += term.den;
        self.inferred += if term.is_inferred { term.den.max(1) } else { 0 };
        match shape {
            Shape::Score | POINTS | FEELING => self.squares += term.num * term.num,
            Shape::Quantile(_) => {
                let ignored = (i128::BITS - term.num.leading_zeros()).saturating_sub(BIN_BITS);
                let bin = self.bins.entry(term.num >> ignored << ignored).or_default();
                bin.count += 1;
                bin.longest = bin.longest.max(term.num);
            }
            _ => {}
        }
        if let Some(class) = term.class {
            *self.classes.entry(class).or_default() += 1;
        }
        self.customers += u64::from(self.last_customer != customer);
        self.last_customer = customer;
    }

    fn merge(&mut self, other: &Self) {
        self.num += other.num;
        self.den += other.den;
        self.squares += other.squares;
        self.customers += other.customers;
        self.inferred += other.inferred;
        for (start, bin) in &other.bins {
            let own = self.bins.entry(*start).or_default();
            own.count += bin.count;
            own.longest = own.longest.max(bin.longest);
        }
        for (class, count) in &other.classes {
            *self.classes.entry(class).or_default() += count;
        }
    }

    fn figure(&self, shape: Shape, unit: Option<Unit>) -> Figure {
        let (num, den) = match shape {
            Shape::Count => (Number::whole(self.den), 1),
            Shape::Total => (Number(self.num), 1),
            _ => (Number(self.num), self.den),
        };
        let value = match shape {
            Shape::Percent | Shape::Score => Number(100 * num.0).over(den, 1),
            Shape::PerThousand => Number(1_000 * num.0).over(den, 1),
            Shape::Mean(_, places) => num.over(den, places),
            Shape::Count => Some(num),
            Shape::Quantile(percent) => self.quantile(percent),
            Shape::Total => num.over(den, 2),
        };
        let mut classes =
            Vec::from_iter(self.classes.iter().map(|(name, n)| ((*name).to_owned(), *n)));
        classes.sort_by_key(|(name, _)| EDGES.iter().take_while(|edge| edge.1 != name).count());
        Figure {
            value,
            n: self.den,
            customers: self.customers,
            num,
            den,
            classes,
            interval: self.interval(shape, unit),
            inferred: self.inferred,
        }
    }

    fn interval(&self, shape: Shape, unit: Option<Unit>) -> Option<Interval> {
        let sample = Sample::new(self.den, self.num, self.squares)?;
        match (shape, unit) {
            (Shape::Percent, _) => Some(sample.of_share()),
            (Shape::Score, _) => Some(sample.of_net_score()),
            (Shape::PerThousand, _) => Some(sample.of_events()),
            (FEELING, _) => sample.of_mean(-1..=1, 3),
            (POINTS, Some(Unit::Scale(scale))) => {
                let (min, max) = scale.ends();
                sample.of_mean(min.into()..=max.into(), 1)
            }
            _ => None,
        }
    }

    /// A percentile as a spreadsheet has it: between the two durations next to its rank.
    fn quantile(&self, percent: u64) -> Option<Number> {
        let rank = percent * self.den.checked_sub(1)?;
        let lower = self.duration(rank / 100)?;
        let upper = self.duration(rank.div_ceil(100))?;
        Number(100 * lower + i128::from(rank % 100) * (upper - lower)).over(100, 3)
    }

    /// The longest duration in the bin of the one that has so many shorter ones.
    fn duration(&self, shorter: u64) -> Option<i128> {
        let mut covered = 0;
        let bin = self.bins.values().find(|bin| {
            covered += bin.count;
            covered > shorter
        });
        Some(bin?.longest)
    }
}
