//! The BG/NBD model of repeat purchases (Fader, Hardie and Lee, 2005).
//!
//! A customer orders at a rate from a gamma distribution (`r`, `alpha`), and leaves after each
//! repeat order with a probability from a beta distribution (`a`, `b`). Time is in weeks, and the
//! orders of one day are one. Sums have a fixed order, and results are rounded.
#![allow(clippy::disallowed_types, reason = "a likelihood needs floats")]

use std::array;
use std::collections::BTreeMap;

use acquaint_profile::Day;
use serde::{Deserialize, Serialize};

use crate::{Invalid, Number};

/// The days that a forecast covers.
pub(crate) const HORIZON_DAYS: u32 = 365;
/// The customers with a repeat order that a fit needs.
const REPEATERS_MIN: u64 = 10;
/// The bound of the logarithm of a parameter. Without one, equal customers drive them to infinity.
const LOGARITHM_MAX: f64 = 9.0;
const ITERATIONS_MAX: usize = 1_000;
const ORDERS_MAX: u32 = 10_000;

/// The parameters of the model.
#[derive(Debug, Clone, Copy, PartialEq, Eq, Serialize, Deserialize)]
#[allow(missing_docs, reason = "the names are those of the model")]
pub struct Parameters {
    pub r: Number,
    pub alpha: Number,
    pub a: Number,
    pub b: Number,
}

/// The result of a fit.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize)]
pub struct Fit {
    /// The parameters for all orders.
    pub parameters: Parameters,
    /// The number of customers.
    pub customers: u64,
    /// The last day of the data.
    pub until: Day,
    /// The test of the model, if the earlier orders are enough for one.
    pub holdout: Option<Holdout>,
}

/// A fit without the last days, compared with the orders of these days.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize)]
pub struct Holdout {
    /// The number of days.
    pub days: u32,
    /// The customers before them.
    pub customers: u64,
    /// The parameters of this fit.
    pub parameters: Parameters,
    /// The mean absolute error of a customer's orders.
    pub mae: Number,
    /// The predicted orders of all these customers.
    pub predicted: Number,
    /// Their real orders.
    pub actual: u64,
}

/// The days with orders of many customers, and how many customers have each such list.
#[derive(Debug, Default)]
pub struct Buyers(BTreeMap<Vec<Day>, u64>);

/// The repeat orders of a customer, and the days from the first order to the last and to now.
#[derive(Clone, Copy, PartialEq, Eq, PartialOrd, Ord)]
struct Summary {
    repeats: usize,
    last_days: u32,
    age_days: u32,
}

impl Buyers {
    /// Adds a customer.
    pub fn add(&mut self, mut days: Vec<Day>) {
        days.sort_unstable();
        days.dedup();
        *self.0.entry(days).or_default() += 1;
    }

    /// Fits the model to the orders until a day, by default that of the last order. The hold-out
    /// period is by default the second half, and at most a year.
    pub fn fit(&self, until: Option<Day>, holdout_days: Option<u32>) -> Result<Fit, Invalid> {
        let days = || self.0.keys().flatten().copied();
        let until = until.or_else(|| days().max()).unwrap_or(Day(0));
        let (parameters, customers) = self.estimate(until).ok_or_else(|| {
            Invalid::new("", format!("at least {REPEATERS_MIN} customers with orders on two days"))
        })?;
        let half = (until.0 - days().min().unwrap_or(until).0).div_ceil(2);
        let holdout = self.hold_out(until, holdout_days.unwrap_or(half.min(HORIZON_DAYS)));
        Ok(Fit { parameters, customers, until, holdout })
    }

    fn hold_out(&self, until: Day, days: u32) -> Option<Holdout> {
        let split = Day(until.0.checked_sub(days).filter(|_| days > 0)?);
        let (parameters, customers) = self.estimate(split)?;
        let (mut error, mut predicted, mut actual) = (0.0, 0.0, 0);
        for (own, count) in &self.0 {
            let Some(summary) = Summary::of(own, split) else { continue };
            let real = own.iter().filter(|day| split < **day && **day <= until).count() as u64;
            let expected = summary.expected(parameters, days);
            error += *count as f64 * (expected - real as f64).abs();
            predicted += *count as f64 * expected;
            actual += count * real;
        }
        let (mae, predicted) =
            (Number::rounded(error / customers as f64, 3), Number::rounded(predicted, 1));
        Some(Holdout { days, customers, parameters, mae, predicted, actual })
    }

    /// The parameters of maximum likelihood, and the number of customers.
    fn estimate(&self, until: Day) -> Option<(Parameters, u64)> {
        let mut summaries = BTreeMap::<Summary, u64>::new();
        for (days, count) in &self.0 {
            if let Some(summary) = Summary::of(days, until) {
                *summaries.entry(summary).or_default() += count;
            }
        }
        let repeaters = summaries.iter().filter(|(one, _)| one.repeats > 0).map(|(_, n)| n);
        if repeaters.sum::<u64>() < REPEATERS_MIN {
            return None;
        }
        let customers: u64 = summaries.values().sum();
        let bounded = |point: [f64; 4]| point.map(|x| x.clamp(-LOGARITHM_MAX, LOGARITHM_MAX).exp());
        let cost = |point| -log_likelihood(bounded(point), &summaries) / customers as f64;
        // A simplex can collapse early, so the search starts again from its result.
        let best = minimum(&cost, minimum(&cost, [0.0; 4]));
        let [r, alpha, a, b] = bounded(best).map(|parameter| Number::rounded(parameter, 6));
        Some((Parameters { r, alpha, a, b }, customers))
    }
}

impl Parameters {
    /// The parameters by their names.
    pub fn named(self) -> [(&'static str, Number); 4] {
        [("r", self.r), ("alpha", self.alpha), ("a", self.a), ("b", self.b)]
    }

    /// The names of those at a bound of the fit. The search slows down just before a bound.
    pub fn at_bounds(self) -> Vec<&'static str> {
        let is_at_bound = |value: Number| value.to_f64().ln().abs() > LOGARITHM_MAX - 0.5;
        self.named()
            .into_iter()
            .filter(|(_, value)| is_at_bound(*value))
            .map(|(name, _)| name)
            .collect()
    }

    /// The expected days with an order within a horizon, of a customer with these ascending days.
    pub fn expected_orders(self, days: &[Day], today: Day, horizon_days: u32) -> Option<Number> {
        let summary = Summary::of(days, today.max(*days.last()?))?;
        Some(Number::rounded(summary.expected(self, horizon_days), 3))
    }
}

impl Summary {
    fn of(days: &[Day], until: Day) -> Option<Self> {
        let days = &days[..days.partition_point(|day| *day <= until)];
        let (first, last) = (days.first()?.0, days.last()?.0);
        Some(Self { repeats: days.len() - 1, last_days: last - first, age_days: until.0 - first })
    }

    /// The logarithm of the probability that the customer has not left.
    fn log_alive(self, [r, alpha, a, b]: [f64; 4]) -> f64 {
        if self.repeats == 0 {
            return 0.0;
        }
        let x = self.repeats as f64;
        let silence = (alpha + weeks(self.age_days)) / (alpha + weeks(self.last_days));
        let odds = (a / (b + x - 1.0)).ln() + (r + x) * silence.ln();
        -(odds.max(0.0) + (-odds.abs()).exp().ln_1p())
    }

    /// Adds up the probability of each further order: that its time falls within the horizon, and
    /// that the customer stays until it. The closed form has a pole at `a` = 1, and overflows.
    fn expected(self, Parameters { r, alpha, a, b }: Parameters, horizon_days: u32) -> f64 {
        let all @ [r, alpha, a, b] = [r, alpha, a, b].map(Number::to_f64);
        let x = self.repeats as f64;
        let share = weeks(horizon_days) / (alpha + weeks(self.age_days) + weeks(horizon_days));
        let mut log_exactly = (r + x) * (-share).ln_1p();
        let (mut sum, mut more, mut stays) = (0.0, 1.0, 1.0);
        for n in (0..ORDERS_MAX).map(f64::from) {
            more -= log_exactly.exp();
            if more * stays < 1e-9 {
                break;
            }
            sum += more * stays;
            stays *= (b + x + n) / (a + b + x + n);
            log_exactly += (share * (r + x + n) / (n + 1.0)).ln();
        }
        sum * self.log_alive(all).exp()
    }
}

fn log_likelihood(all @ [r, alpha, a, b]: [f64; 4], summaries: &BTreeMap<Summary, u64>) -> f64 {
    // The ratios of gamma functions are products, which grow with the ascending repeats.
    let (mut sum, mut x, mut ratios) = (0.0, 0.0, r * alpha.ln());
    for (one, count) in summaries {
        while x < one.repeats as f64 {
            ratios += ((r + x) * (b + x) / (a + b + x)).ln();
            x += 1.0;
        }
        let own = ratios - (r + x) * (alpha + weeks(one.age_days)).ln() - one.log_alive(all);
        sum += *count as f64 * own;
    }
    sum
}

/// A local minimum, by the method of Nelder and Mead.
fn minimum(cost: &impl Fn([f64; 4]) -> f64, start: [f64; 4]) -> [f64; 4] {
    let between = |from: [f64; 4], to: [f64; 4], share: f64| {
        let point = array::from_fn(|axis| from[axis] + share * (to[axis] - from[axis]));
        (cost(point), point)
    };
    let mut simplex: [_; 5] = array::from_fn(|corner| {
        between(start, array::from_fn(|axis| start[axis] + f64::from(axis == corner)), 1.0)
    });
    for _ in 0..ITERATIONS_MAX {
        simplex.sort_by(|a, b| a.0.total_cmp(&b.0));
        let [best, .., second_worst, worst] = simplex;
        if worst.0 - best.0 < 1e-12 {
            break;
        }
        let centre = array::from_fn(|axis| simplex[..4].iter().map(|one| one.1[axis] / 4.0).sum());
        let reflected = between(centre, worst.1, -1.0);
        if reflected.0 < second_worst.0 {
            let expanded = (reflected.0 < best.0).then(|| between(centre, worst.1, -2.0));
            simplex[4] = expanded.filter(|one| one.0 < reflected.0).unwrap_or(reflected);
            continue;
        }
        let contracted = between(centre, worst.1, if reflected.0 < worst.0 { -0.5 } else { 0.5 });
        match contracted.0 < worst.0.min(reflected.0) {
            true => simplex[4] = contracted,
            false => simplex = simplex.map(|one| between(best.1, one.1, 0.5)),
        }
    }
    simplex[0].1
}

fn weeks(days: u32) -> f64 {
    f64::from(days) / 7.0
}
