//! The 95 % confidence intervals of rates and scores.
//!
//! They are computed from exact sums, so they do not depend on the order of the customers.
#![allow(clippy::disallowed_types, reason = "a square root needs floats")]

use std::ops::RangeInclusive;

use crate::Number;
use crate::number::ONE;

/// The 97.5 % quantile of the normal distribution.
const Z: f64 = 1.959_963_985;
/// The same for Student's distribution with 1 to 7 degrees of freedom.
const T: [f64; 7] = [12.706_2, 4.302_7, 3.182_4, 2.776_4, 2.570_6, 2.446_9, 2.364_6];

/// A confidence interval.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub struct Interval {
    /// The lower end.
    pub low: Number,
    /// The upper end.
    pub high: Number,
}

/// The sums of at least one value.
pub(super) struct Sample {
    n: f64,
    sum: f64,
    squares: f64,
}

impl Sample {
    /// The values are in millionths.
    pub(super) fn new(n: u64, sum: i128, squares: i128) -> Option<Self> {
        let (sum, squares) = (Number(sum).to_f64(), Number(squares / ONE).to_f64());
        (n > 0).then_some(Self { n: n as f64, sum, squares })
    }

    /// Wilson's interval of a share, in percent.
    pub(super) fn of_share(&self) -> Interval {
        let (n, weight) = (self.n, 100.0 / (self.n + Z * Z));
        let spread = Z * (self.sum * (n - self.sum) / n + Z * Z / 4.0).sqrt();
        around(weight * (self.sum + Z * Z / 2.0), weight * spread, 0..=100, 1)
    }

    /// The adjusted Wald interval of values that are −1, 0 or 1, in points. It adds three values,
    /// so that a few equal answers do not look certain.
    pub(super) fn of_net_score(&self) -> Interval {
        let n = self.n + 3.0;
        let mean = self.sum / n;
        let variance = (self.squares + 1.5) / n - mean * mean;
        around(100.0 * mean, 100.0 * Z * (variance / n).sqrt(), -100..=100, 1)
    }

    /// The score interval of a Poisson count, for a thousand occasions.
    pub(super) fn of_events(&self) -> Interval {
        let (weight, spread) = (1_000.0 / self.n, Z * (self.sum + Z * Z / 4.0).sqrt());
        around(weight * (self.sum + Z * Z / 2.0), weight * spread, 0..=i32::MAX, 1)
    }

    /// Student's interval of a mean. A single value has none.
    pub(super) fn of_mean(&self, scale: RangeInclusive<i32>, places: u32) -> Option<Interval> {
        let (mean, freedom) = (self.sum / self.n, self.n - 1.0);
        let variance = (self.squares - self.sum * mean).max(0.0) / freedom;
        (freedom > 0.0)
            .then(|| around(mean, t(freedom) * (variance / self.n).sqrt(), scale, places))
    }
}

/// Student's quantile. Beyond the table, its expansion in powers of 1/n is within 0.001.
fn t(freedom: f64) -> f64 {
    let expansion = Z + (2.372_27 + (2.822_50 + 2.555_85 / freedom) / freedom) / freedom;
    T.get(freedom as usize - 1).copied().unwrap_or(expansion)
}

fn around(centre: f64, spread: f64, scale: RangeInclusive<i32>, places: u32) -> Interval {
    let (min, max) = scale.into_inner();
    let end = |end: f64| Number::rounded(end.clamp(min.into(), max.into()), places);
    Interval { low: end(centre - spread), high: end(centre + spread) }
}
