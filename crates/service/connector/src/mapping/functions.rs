//! The filters with one result that `library.jq` cannot define, or only slowly.

use super::budget::{Budget, Stop};
use super::{Value, operators, paths, texts};

/// A function of the input and the arguments. The compiler has checked their number.
pub(super) type Function = fn(&Value, &[Value], &Budget) -> Result<Value, Stop>;

pub(super) fn find(name: &str, arity: usize) -> Option<Function> {
    Some(match (name, arity) {
        ("error", 0) => |input, _, _| Err(Stop::Raised(input.clone())),
        ("not", 0) => |input, _, _| Ok(Value::Bool(!input.is_true())),
        ("type", 0) => |input, _, budget| Value::text(input.kind(), budget),
        ("length", 0) => length,
        ("keys" | "keys_unsorted", 0) => keys,
        ("has", 1) => has,
        ("to_entries", 0) => to_entries,
        ("from_entries", 0) => from_entries,
        ("floor", 0) => |input, _, _| rounded(input, f64::floor),
        ("ceil", 0) => |input, _, _| rounded(input, f64::ceil),
        ("round", 0) => |input, _, _| rounded(input, f64::round),
        ("pow", 2) => {
            |_, given, _| Value::number(given[0].as_number()?.powf(given[1].as_number()?))
        }
        ("setpath", 2) => {
            |input, given, budget| paths::replace(input, given[0].as_list()?, given.get(1), budget)
        }
        ("_delete", 1) => {
            |input, given, budget| paths::replace(input, given[0].as_list()?, None, budget)
        }
        ("_slice", 3) => |_, given, budget| paths::slice(&given[0], &given[1], &given[2], budget),
        ("_sum", 0) => |input, _, budget| operators::sum(input.as_list()?, budget),
        ("_group", 1) => group,
        ("_leave_out", 0) => {
            |input, _, budget| budget.leave_out(input.as_text()?).map(|()| Value::Null)
        }
        _ => return texts::find(name, arity),
    })
}

fn length(input: &Value, _: &[Value], budget: &Budget) -> Result<Value, Stop> {
    Ok(match input {
        Value::Null => Value::count(0),
        Value::Bool(_) => return Err(input.is_not("a value with a length")),
        Value::Integer(integer) => Value::Integer(integer.saturating_abs()),
        Value::Float(float) => Value::Float(float.abs()),
        Value::Text(_) => Value::count(texts::read(input, budget)?.chars().count()),
        Value::List(list) => Value::count(list.items.len()),
        Value::Object(object) => Value::count(object.items.len()),
    })
}

fn keys(input: &Value, _: &[Value], budget: &Budget) -> Result<Value, Stop> {
    let keys = match input {
        Value::List(list) => (0..list.items.len()).map(Value::count).collect(),
        _ => input.as_object()?.iter().map(|(key, _)| Value::Text(key.clone())).collect(),
    };
    Value::list(keys, budget)
}

fn has(input: &Value, given: &[Value], budget: &Budget) -> Result<Value, Stop> {
    Ok(Value::Bool(match input {
        Value::Null => false,
        Value::List(list) => (0.0..list.items.len() as f64).contains(&given[0].as_number()?),
        Value::Object(_) => input.member(texts::read(&given[0], budget)?).is_some(),
        _ => return Err(input.is_not("an object or an array")),
    }))
}

fn to_entries(input: &Value, _: &[Value], budget: &Budget) -> Result<Value, Stop> {
    let names = ["key", "value"].map(std::sync::Arc::<str>::from);
    let mut entries = Vec::new();
    for key in keys(input, &[], budget)?.as_list()? {
        let values = [key.clone(), paths::index(input, key, budget)?];
        entries.push(Value::object(names.iter().cloned().zip(values).collect(), budget)?);
    }
    Value::list(entries, budget)
}

fn from_entries(input: &Value, _: &[Value], budget: &Budget) -> Result<Value, Stop> {
    let mut members = Vec::new();
    for entry in input.as_list()? {
        budget.step(1)?;
        let first = |names: &[&str]| names.iter().find_map(|name| entry.member(name));
        let key = first(&["key", "name", "Key", "Name"]).ok_or_else(|| entry.is_not("an entry"))?;
        let value = first(&["value", "Value"]).cloned().unwrap_or_default();
        members.push((texts::to_string(key, &[], budget)?.as_text()?.clone(), value));
    }
    Value::object(members, budget)
}

fn rounded(input: &Value, round: fn(f64) -> f64) -> Result<Value, Stop> {
    match input {
        Value::Integer(_) => Ok(input.clone()),
        _ => Value::number(round(input.as_number()?)),
    }
}

/// The items in groups with equal keys, in order of the keys. The argument has their keys.
fn group(input: &Value, given: &[Value], budget: &Budget) -> Result<Value, Stop> {
    let (items, keys) = (input.as_list()?, given[0].as_list()?);
    budget.sort(keys.len(), given[0].bytes())?;
    let mut keyed: Vec<_> = keys.iter().zip(items).collect();
    keyed.sort_by_key(|(key, _)| *key);
    let mut groups = Vec::new();
    for group in keyed.chunk_by(|(left, _), (right, _)| left == right) {
        groups.push(Value::list(group.iter().map(|&(_, item)| item.clone()).collect(), budget)?);
    }
    Value::list(groups, budget)
}
