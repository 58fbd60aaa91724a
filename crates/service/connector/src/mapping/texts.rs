//! The filters of strings.

use acquaint_profile::reading::readable;
use acquaint_story::{Certainty, Wording};
use data_encoding::{BASE64, BASE64_NOPAD, HEXLOWER};
use percent_encoding::{AsciiSet, NON_ALPHANUMERIC, utf8_percent_encode};
use ring::digest::{SHA256, digest};

use super::budget::{Budget, Stop};
use super::functions::Function;
use super::{Value, times};

/// The characters that `@uri` encodes.
const RESERVED: &AsciiSet = &NON_ALPHANUMERIC.remove(b'-').remove(b'_').remove(b'.').remove(b'~');

pub(super) fn find(name: &str, arity: usize) -> Option<Function> {
    Some(match (name, arity) {
        ("tostring" | "@text", 0) => to_string,
        ("tojson" | "@json", 0) => |input, _, budget| Value::text(&input.write(budget)?, budget),
        ("hash", 0) => {
            |input, _, budget| Value::text(&short_digest(input.write(budget)?.as_bytes()), budget)
        }
        ("fromjson", 0) => |input, _, budget| Value::parse(input.as_text()?.as_bytes(), budget),
        ("tonumber", 0) => |input, _, budget| match input {
            Value::Integer(_) | Value::Float(_) => Ok(input.clone()),
            _ => Value::parse_number(read(input, budget)?.trim()),
        },
        ("utf8bytelength", 0) => |input, _, _| Ok(Value::count(input.as_text()?.len())),
        ("ascii_downcase", 0) => |input, _, budget| change(input, str::to_ascii_lowercase, budget),
        ("ascii_upcase", 0) => |input, _, budget| change(input, str::to_ascii_uppercase, budget),
        ("trim", 0) => |input, _, budget| Value::text(read(input, budget)?.trim(), budget),
        ("ltrim", 0) => |input, _, budget| Value::text(read(input, budget)?.trim_start(), budget),
        ("rtrim", 0) => |input, _, budget| Value::text(read(input, budget)?.trim_end(), budget),
        ("startswith", 1) => |input, given, budget| {
            Ok(Value::Bool(input.as_text()?.starts_with(read(&given[0], budget)?)))
        },
        ("endswith", 1) => |input, given, budget| {
            Ok(Value::Bool(input.as_text()?.ends_with(read(&given[0], budget)?)))
        },
        ("_find", 1) => |input, given, budget| {
            let text = read(input, budget)?;
            let found = text.find(read(&given[0], budget)?);
            Ok(found.map_or(Value::Null, |start| Value::count(text[..start].chars().count())))
        },
        ("split", 1) => |input, given, budget| split(input.as_text()?, given[0].as_text()?, budget),
        ("join", 1) => {
            |input, given, budget| join(input.as_list()?, given[0].as_text()?, "", budget)
        }
        ("opt_out", 1) => opt_out,
        ("explode", 0) => explode,
        ("implode", 0) => implode,
        ("_uri", 0) => |input, _, budget| {
            change(input, |text| utf8_percent_encode(text, RESERVED).to_string(), budget)
        },
        ("_base64", 0) => {
            |input, _, budget| change(input, |text| BASE64.encode(text.as_ref()), budget)
        }
        ("@base64d", 0) => |input, _, budget| {
            let bytes = BASE64_NOPAD.decode(read(input, budget)?.trim_end_matches('=').as_bytes());
            Value::text(&String::from_utf8_lossy(&bytes.map_err(|_| invalid("base64"))?), budget)
        },
        _ => return times::find(name, arity),
    })
}

/// The first half of SHA-256. Message ids depend on it.
pub(crate) fn short_digest(bytes: &[u8]) -> String {
    HEXLOWER.encode(&digest(&SHA256, bytes).as_ref()[..16])
}

/// The certainty that a text refuses the messages of a channel. The story marks by the same rules.
fn opt_out(input: &Value, given: &[Value], budget: &Budget) -> Result<Value, Stop> {
    if matches!(input, Value::Null) {
        return Ok(Value::Null);
    }
    let wording = Wording::of(&readable(read(input, budget)?), given[0].as_text()?);
    let name = wording.map(|wording| match wording.certainty {
        Certainty::Possible => "possible",
        Certainty::Ambiguous => "ambiguous",
        Certainty::Clear => "clear",
        Certainty::Keyword => "keyword",
    });
    name.map_or(Ok(Value::Null), |name| Value::text(name, budget))
}

fn invalid(what: &str) -> Stop {
    Stop::Fault(format!("invalid {what}"))
}

/// The text of a string, after paying for a pass over its characters.
pub(super) fn read<'a>(value: &'a Value, budget: &Budget) -> Result<&'a str, Stop> {
    let text = value.as_text()?;
    budget.step(text.len())?;
    Ok(text)
}

fn change(input: &Value, change: fn(&str) -> String, budget: &Budget) -> Result<Value, Stop> {
    Value::text(&change(read(input, budget)?), budget)
}

pub(super) fn to_string(input: &Value, _: &[Value], budget: &Budget) -> Result<Value, Stop> {
    match input {
        Value::Text(_) => Ok(input.clone()),
        Value::Integer(integer) => Value::text(&integer.to_string(), budget),
        _ => Value::text(&input.write(budget)?, budget),
    }
}

/// The texts of some values as one string, with `null` as the text of null.
pub(super) fn join(
    parts: &[Value],
    separator: &str,
    null: &str,
    budget: &Budget,
) -> Result<Value, Stop> {
    budget.step(parts.len())?;
    let mut whole = String::new();
    let mut add = |text: &str| budget.allocate(text.len()).map(|()| whole.push_str(text));
    for (place, part) in parts.iter().enumerate() {
        add(if place > 0 { separator } else { "" })?;
        match part {
            Value::Null => add(null)?,
            _ => add(to_string(part, &[], budget)?.as_text()?)?,
        }
    }
    Value::text(&whole, budget)
}

pub(super) fn split(text: &str, separator: &str, budget: &Budget) -> Result<Value, Stop> {
    budget.step(text.len() + separator.len())?;
    let has_empty_parts = !text.is_empty() && !separator.is_empty();
    let mut parts = Vec::new();
    for part in text.split(separator).filter(|part| has_empty_parts || !part.is_empty()) {
        budget.push(&mut parts, Value::text(part, budget)?)?;
    }
    Value::list(parts, budget)
}

fn explode(input: &Value, _: &[Value], budget: &Budget) -> Result<Value, Stop> {
    let mut codes = Vec::new();
    for character in input.as_text()?.chars() {
        budget.push(&mut codes, Value::count(character as usize))?;
    }
    Value::list(codes, budget)
}

fn implode(input: &Value, _: &[Value], budget: &Budget) -> Result<Value, Stop> {
    let mut text = String::new();
    for code in input.as_list()? {
        budget.step(1)?;
        text.push(char::from_u32(code.as_number()? as u32).ok_or_else(|| invalid("code point"))?);
    }
    Value::text(&text, budget)
}
