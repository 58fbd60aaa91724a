//! The operators `+`, `-`, `*`, `/` and `%`. Integers stay exact where the result is one.

use jaq_core::ops::Math;

use super::budget::{Budget, Stop};
use super::{Value, texts};

pub(super) fn math(
    math: Math,
    left: &Value,
    right: &Value,
    budget: &Budget,
) -> Result<Value, Stop> {
    use Value::{Float, Integer, List, Null, Object, Text};
    match (math, left, right) {
        (_, Integer(_) | Float(_), Integer(_) | Float(_)) => arithmetic(math, left, right),
        (Math::Add, Null, only) | (Math::Add, only, Null) => Ok(only.clone()),
        (Math::Add, Text(_) | List(_) | Object(_), _) => {
            sum(&[left.clone(), right.clone()], budget)
        }
        (Math::Sub, List(all), List(removed)) => {
            budget.read(all.items.len().saturating_mul(right.bytes()))?;
            let kept = all.items.iter().filter(|item| !removed.items.contains(item));
            Value::list(kept.cloned().collect(), budget)
        }
        (Math::Mul, Text(text), times) | (Math::Mul, times, Text(text)) => {
            let times = times.as_number()? as usize;
            budget.allocate(text.len().max(1).saturating_mul(times))?;
            if times == 0 { Ok(Null) } else { Value::text(&text.repeat(times), budget) }
        }
        (Math::Mul, Object(_), Object(_)) => merge(left, right, budget),
        (Math::Div, Text(text), Text(separator)) => texts::split(text, separator, budget),
        _ => {
            let (left, sign, right) = (left.kind(), math.as_str(), right.kind());
            Err(Stop::Fault(format!("cannot compute {left} {sign} {right}")))
        }
    }
}

fn arithmetic(math: Math, left: &Value, right: &Value) -> Result<Value, Stop> {
    if let (Value::Integer(left), Value::Integer(right)) = (left, right) {
        let exact = match math {
            Math::Add => left.checked_add(*right),
            Math::Sub => left.checked_sub(*right),
            Math::Mul => left.checked_mul(*right),
            Math::Div => left.checked_div(*right).filter(|_| left % right == 0),
            Math::Rem => left.checked_rem(*right),
        };
        if let Some(exact) = exact {
            return Ok(Value::Integer(exact));
        }
    }
    let (left, right) = (left.as_number()?, right.as_number()?);
    Value::number(match math {
        Math::Rem => (left as i64).checked_rem(right as i64).map_or(f64::NAN, |rest| rest as f64),
        _ => math.run(left, right),
    })
}

/// The sum of values, of which each is copied once.
pub(super) fn sum(values: &[Value], budget: &Budget) -> Result<Value, Stop> {
    budget.step(values.len())?;
    let mut present = values.iter().filter(|value| !matches!(value, Value::Null));
    match present.clone().next() {
        Some(Value::Text(_)) => {
            present.try_for_each(|value| value.as_text().map(drop))?;
            texts::join(values, "", "", budget)
        }
        Some(Value::List(_)) => {
            let lists = present.map(Value::as_list).collect::<Result<Vec<_>, _>>()?;
            Value::list(lists.concat(), budget)
        }
        Some(Value::Object(_)) => {
            let objects = present.map(Value::as_object).collect::<Result<Vec<_>, _>>()?;
            Value::object(objects.concat(), budget)
        }
        _ => present.try_fold(Value::Null, |sum, value| math(Math::Add, &sum, value, budget)),
    }
}

/// Merges objects at every depth.
fn merge(left: &Value, right: &Value, budget: &Budget) -> Result<Value, Stop> {
    let (Value::Object(old), Value::Object(new)) = (left, right) else { return Ok(right.clone()) };
    let mut members = old.items.clone();
    for (key, value) in &new.items {
        let earlier = left.member(key).unwrap_or(&Value::Null);
        members.push((key.clone(), merge(earlier, value, budget)?));
    }
    Value::object(members, budget)
}
