//! Reads, replaces and deletes the parts of a value.

use super::Value;
use super::budget::{Budget, Stop};
use super::value::DEPTH_MAX;

/// `base[key]`
pub(super) fn index(base: &Value, key: &Value, budget: &Budget) -> Result<Value, Stop> {
    let found = match (base, key) {
        (Value::Null, _) => None,
        (Value::Object(object), Value::Text(name)) => {
            budget.sort(object.items.len(), name.len())?;
            base.member(name)
        }
        (Value::List(list), Value::Integer(_) | Value::Float(_)) => {
            place(key, list.items.len())?.and_then(|place| list.items.get(place))
        }
        _ => return Err(Stop::Fault(format!("cannot index {} with {}", base.kind(), key.kind()))),
    };
    Ok(found.cloned().unwrap_or_default())
}

/// A place in a list, unless it is before the start. A negative key counts from the end.
fn place(key: &Value, length: usize) -> Result<Option<usize>, Stop> {
    let key = key.as_number()?.floor();
    Ok(if key < 0.0 { length.checked_sub(-key as usize) } else { Some(key as usize) })
}

/// `base[from:to]`
pub(super) fn slice(
    base: &Value,
    from: &Value,
    to: &Value,
    budget: &Budget,
) -> Result<Value, Stop> {
    let range = |length: usize| {
        let bound = |key: &Value, absent| match key {
            Value::Null => Ok(absent),
            _ => place(key, length).map(|place| place.unwrap_or(0).min(length)),
        };
        let start = bound(from, 0)?;
        Ok::<_, Stop>(start..bound(to, length)?.max(start))
    };
    match base {
        Value::Null => Ok(Value::Null),
        Value::List(list) => Value::list(list.items[range(list.items.len())?].to_vec(), budget),
        Value::Text(text) => {
            budget.read(text.len())?;
            let range = range(text.chars().count())?;
            let part: String = text.chars().skip(range.start).take(range.len()).collect();
            Value::text(&part, budget)
        }
        _ => Err(base.is_not("an array or a string")),
    }
}

/// A copy with a new value at a path, or without the value there.
pub(super) fn replace(
    base: &Value,
    path: &[Value],
    new: Option<&Value>,
    budget: &Budget,
) -> Result<Value, Stop> {
    if path.len() > DEPTH_MAX {
        return Err(Stop::Limit("depth of a value", DEPTH_MAX));
    }
    let [key, rest @ ..] = path else { return Ok(new.cloned().unwrap_or_default()) };
    let old = index(base, key, budget)?;
    let is_absent = matches!(base, Value::Null);
    let child = match new {
        None if rest.is_empty() && !is_absent => None,
        None if matches!(old, Value::Null) => return Ok(base.clone()),
        _ => Some(replace(&old, rest, new, budget)?),
    };
    if let Value::Text(name) = key {
        let members = if is_absent { &[] } else { base.as_object()? };
        let others = members.iter().filter(|(other, _)| other != name).cloned();
        return Value::object(others.chain(child.map(|new| (name.clone(), new))).collect(), budget);
    }
    let items = if is_absent { &[] } else { base.as_list()? };
    replace_item(items, key, child, budget)
}

fn replace_item(
    items: &[Value],
    key: &Value,
    new: Option<Value>,
    budget: &Budget,
) -> Result<Value, Stop> {
    let before_start = || Stop::Fault("the index is before the start of the array".to_owned());
    let place = place(key, items.len())?.ok_or_else(before_start)?;
    let mut items = items.to_vec();
    match new {
        Some(new) if place < items.len() => items[place] = new,
        Some(new) => {
            budget.allocate(place.saturating_mul(size_of::<Value>()))?;
            items.resize(place, Value::Null);
            items.push(new);
        }
        None if place < items.len() => drop(items.remove(place)),
        None => {}
    }
    Value::list(items, budget)
}
