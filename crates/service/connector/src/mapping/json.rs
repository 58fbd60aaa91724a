//! Reads and writes values as JSON.
//!
//! - An integer beyond 64 bits is read as a string of its digits, because it is an id.
//! - Invalid UTF-8 and half a surrogate pair become U+FFFD. Senders cut texts at any place.

use std::cell::Cell;
use std::sync::{Arc, LazyLock};
use std::{fmt, io};

use regex::{Captures, Regex};
use serde::de::{self, DeserializeSeed, MapAccess, SeqAccess, Visitor};
use serde::{Deserializer, Serialize, Serializer};

use super::Value;
use super::budget::{Budget, Stop};

/// The price of a repair, in which every byte can be a token.
const REPAIR_STEPS_PER_BYTE: usize = 8;

impl Value {
    /// Reads JSON.
    pub(crate) fn parse(json: &[u8], budget: &Budget) -> Result<Self, Stop> {
        let reader = Reader { budget, stop: Cell::new(None), has_rounded: Cell::new(false) };
        match reader.read(json) {
            Ok(value) if !reader.has_rounded.get() => Ok(value),
            Err(limit @ Stop::Limit(..)) => Err(limit),
            _ => {
                budget.step(json.len() * REPAIR_STEPS_PER_BYTE)?;
                reader.read(repaired(&String::from_utf8_lossy(json)).as_bytes())
            }
        }
    }

    /// Writes JSON without a budget.
    pub(super) fn json(&self) -> String {
        serde_json::to_string(self).unwrap_or_default()
    }

    /// Writes JSON.
    pub(crate) fn write(&self, budget: &Budget) -> Result<String, Stop> {
        budget.read(self.bytes())?;
        let mut writer = Writer { budget, json: Vec::with_capacity(128), stop: None };
        // Only the budget can fail.
        let _ = serde_json::to_writer(&mut writer, self);
        writer.stop.map_or_else(|| Ok(String::from_utf8(writer.json).unwrap_or_default()), Err)
    }
}

/// The text with long integers in quotes, and without halves of surrogate pairs.
fn repaired(json: &str) -> String {
    static TOKENS: LazyLock<Regex> = LazyLock::new(|| {
        let pair = r"\\u[dD][89abAB][[:xdigit:]]{2}\\u[dD][c-fC-F][[:xdigit:]]{2}";
        let half = r"\\u[dD][89a-fA-F][[:xdigit:]]{2}";
        let tokens = format!(r#"{pair}|(?<half>{half})|\\.|"|[-+.eE0-9]{{19,}}"#);
        Regex::new(&tokens).expect("the pattern is valid")
    });
    let mut is_in_string = false;
    let repair = |found: &Captures<'_>| {
        let token = &found[0];
        is_in_string ^= token == "\"";
        if found.name("half").is_some() {
            char::REPLACEMENT_CHARACTER.to_string()
        } else if !is_in_string && is_long_integer(token) {
            format!("\"{token}\"")
        } else {
            token.to_owned()
        }
    };
    TOKENS.replace_all(json.trim_start_matches('\u{feff}'), repair).into_owned()
}

fn is_long_integer(token: &str) -> bool {
    let digits = token.strip_prefix('-').unwrap_or(token);
    let fits = token.parse::<i64>().is_ok() || token.parse::<u64>().is_ok();
    !fits && digits.bytes().all(|byte| byte.is_ascii_digit())
}

struct Reader<'a> {
    budget: &'a Budget,
    /// The reason of an error, which serde cannot carry.
    stop: Cell<Option<Stop>>,
    has_rounded: Cell<bool>,
}

impl Reader<'_> {
    fn read(&self, json: &[u8]) -> Result<Value, Stop> {
        self.budget.read(json.len())?;
        let mut parser = serde_json::Deserializer::from_slice(json);
        let value = self.deserialize(&mut parser).and_then(|value| parser.end().map(|()| value));
        let invalid = |error| Stop::Fault(format!("invalid JSON: {error}"));
        value.map_err(|error| self.stop.take().unwrap_or_else(|| invalid(error)))
    }

    fn checked<T, E: de::Error>(&self, result: Result<T, Stop>) -> Result<T, E> {
        result.map_err(|stop| {
            self.stop.set(Some(stop));
            E::custom("stopped")
        })
    }
}

impl<'de> DeserializeSeed<'de> for &Reader<'_> {
    type Value = Value;

    fn deserialize<D: Deserializer<'de>>(self, deserializer: D) -> Result<Value, D::Error> {
        deserializer.deserialize_any(self)
    }
}

impl<'de> Visitor<'de> for &Reader<'_> {
    type Value = Value;

    fn expecting(&self, formatter: &mut fmt::Formatter<'_>) -> fmt::Result {
        formatter.write_str("a value")
    }

    fn visit_unit<E>(self) -> Result<Value, E> {
        Ok(Value::Null)
    }

    fn visit_bool<E>(self, value: bool) -> Result<Value, E> {
        Ok(Value::Bool(value))
    }

    fn visit_i64<E>(self, value: i64) -> Result<Value, E> {
        Ok(Value::Integer(value.into()))
    }

    fn visit_u64<E>(self, value: u64) -> Result<Value, E> {
        Ok(Value::Integer(value.into()))
    }

    fn visit_f64<E: de::Error>(self, value: f64) -> Result<Value, E> {
        if value.abs() >= i64::MAX as f64 {
            self.has_rounded.set(true);
        }
        self.checked(Value::number(value))
    }

    fn visit_str<E: de::Error>(self, value: &str) -> Result<Value, E> {
        self.checked(Value::text(value, self.budget))
    }

    fn visit_seq<A: SeqAccess<'de>>(self, mut access: A) -> Result<Value, A::Error> {
        let mut items = Vec::new();
        while let Some(item) = access.next_element_seed(self)? {
            self.checked(self.budget.push(&mut items, item))?;
        }
        self.checked(Value::list(items, self.budget))
    }

    fn visit_map<A: MapAccess<'de>>(self, mut access: A) -> Result<Value, A::Error> {
        let mut members: Vec<(Arc<str>, Value)> = Vec::new();
        while let Some((Value::Text(key), value)) = access.next_entry_seed(self, self)? {
            self.checked(self.budget.push(&mut members, (key, value)))?;
        }
        self.checked(Value::object(members, self.budget))
    }
}

/// A buffer that pays as it grows. Escapes can make a text six times as long.
struct Writer<'a> {
    budget: &'a Budget,
    json: Vec<u8>,
    stop: Option<Stop>,
}

impl io::Write for Writer<'_> {
    fn write(&mut self, bytes: &[u8]) -> io::Result<usize> {
        if let Err(stop) = self.budget.allocate(bytes.len()) {
            self.stop = Some(stop);
            return Err(io::ErrorKind::OutOfMemory.into());
        }
        self.json.extend_from_slice(bytes);
        Ok(bytes.len())
    }

    fn flush(&mut self) -> io::Result<()> {
        Ok(())
    }
}

impl Serialize for Value {
    fn serialize<S: Serializer>(&self, serializer: S) -> Result<S::Ok, S::Error> {
        match self {
            Self::Null => serializer.serialize_unit(),
            Self::Bool(value) => serializer.serialize_bool(*value),
            Self::Integer(value) if (i64::MIN.into()..=u64::MAX.into()).contains(value) => {
                serializer.serialize_i128(*value)
            }
            Self::Integer(value) => serializer.collect_str(value),
            Self::Float(value) => serializer.serialize_f64(*value),
            Self::Text(text) => serializer.serialize_str(text),
            Self::List(list) => serializer.collect_seq(&list.items),
            Self::Object(object) => {
                serializer.collect_map(object.items.iter().map(|(key, value)| (&**key, value)))
            }
        }
    }
}
