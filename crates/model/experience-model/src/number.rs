//! Exact decimal numbers.

use std::cmp::Ordering;
use std::fmt;

use acquaint_profile::{Money, Thousandths, Value};
use serde::{Deserialize, Serialize};

/// The number 1, in millionths.
pub(crate) const ONE: i128 = 1_000_000;

/// A number in millionths.
#[derive(Debug, Clone, Copy, Default, PartialEq, Eq, PartialOrd, Ord, Serialize, Deserialize)]
pub struct Number(pub i128);

impl Number {
    pub(crate) fn whole(number: impl Into<i128>) -> Self {
        Self(number.into() * ONE)
    }

    /// The quotient with at most 6 decimal places, rounded half away from zero.
    pub(crate) fn over(self, divisor: u64, places: u32) -> Option<Self> {
        let step = 10_i128.pow(6 - places);
        let divisor = i128::from(divisor) * step;
        Some(Self((2 * self.0 + self.0.signum() * divisor).checked_div(2 * divisor)? * step))
    }

    pub(crate) fn to_value(self) -> Value {
        match i64::try_from(self.0 / ONE) {
            Ok(whole) if self.0 % ONE == 0 => Value::Int(whole),
            _ => Value::Decimal(self.to_string()),
        }
    }

    /// The number in JSON.
    pub fn to_json(self) -> serde_json::Value {
        self.to_value().to_json()
    }

    /// A float with at most 6 decimal places.
    #[allow(clippy::disallowed_types, reason = "intervals and the forecast need floats")]
    pub(crate) fn rounded(number: f64, places: u32) -> Self {
        let scaled = (number * f64::from(10_u32.pow(places))).round() as i64;
        Self(i128::from(scaled) * 10_i128.pow(6 - places))
    }

    /// The nearest float.
    #[allow(clippy::disallowed_types, reason = "gauges and the forecast need floats")]
    pub fn to_f64(self) -> f64 {
        self.0 as f64 / ONE as f64
    }
}

impl From<Thousandths> for Number {
    fn from(number: Thousandths) -> Self {
        Self(i128::from(number.0) * 1_000)
    }
}

impl fmt::Display for Number {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        f.write_str(Money(self.0).to_string().trim_end_matches('0').trim_end_matches('.'))
    }
}

/// The exact order of two values, if both are numbers.
pub(crate) fn compare(a: &Value, b: &Value) -> Option<Ordering> {
    if let (Value::Int(a), Value::Int(b)) = (a, b) {
        return Some(a.cmp(b));
    }
    let (a, b) = (scientific(a)?, scientific(b)?);
    Some(if a.0 < 0 && b.0 < 0 { b.cmp(&a) } else { a.cmp(&b) })
}

/// The sign, the position of the decimal point, and the significant digits.
fn scientific(value: &Value) -> Option<(i8, i64, String)> {
    let text = match value {
        Value::Int(number) => &number.to_string(),
        Value::Decimal(text) => text,
        _ => return None,
    };
    let (sign, text) = text.strip_prefix('-').map_or((1, text.as_str()), |rest| (-1, rest));
    let (mantissa, exponent) = text.split_once('e').unwrap_or((text, "0"));
    let (whole, fraction) = mantissa.split_once('.').unwrap_or((mantissa, ""));
    let digits = format!("{whole}{fraction}");
    let digits = digits.trim_start_matches('0');
    let point = digits.len() as i64 - fraction.len() as i64 + exponent.parse::<i64>().ok()?;
    Some(match digits.trim_end_matches('0') {
        "" => (0, 0, String::new()),
        digits => (sign, point, digits.to_owned()),
    })
}
