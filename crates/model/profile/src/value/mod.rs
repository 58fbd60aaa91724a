//! Values of traits, properties and context.
//!
//! - The crate has its own type because the stored encoding is not self-describing and numbers must
//!   be exact. A number that is not a 64-bit integer is kept as canonical decimal text.
//! - Depth and size of a value are bounded, so that decoding it cannot overflow the stack.

mod amount;
mod decimal;
mod decode;
mod money;
mod packed;
mod timestamp;
mod zone;

use std::collections::BTreeMap;

use serde::{Serialize, Serializer};

pub(crate) use amount::Amount;
pub use money::{Currency, Money, Thousandths};
pub use packed::{List, Map};
pub use timestamp::{Day, Timestamp};
pub use zone::Zone;

use self::decimal::Decimal;
use self::packed::ValueRef;
use crate::Error;

/// A JSON value with exact numbers.
///
/// The order is structural. It only breaks ties between values with equal times.
#[derive(Debug, Clone, PartialEq, Eq, PartialOrd, Ord, Hash)]
pub enum Value {
    /// Null. As the value of a trait, it removes the trait.
    Null,
    /// A boolean.
    Bool(bool),
    /// An integer.
    Int(i64),
    /// Any other number, as canonical decimal text.
    Decimal(String),
    /// Text.
    String(String),
    /// A list.
    List(List),
    /// A map.
    Map(Map),
}

impl Value {
    /// The maximum nesting depth. A scalar has depth 1.
    pub const DEPTH_MAX: usize = 16;
    /// The maximum size of a value, measured by [`Value::size_bytes`].
    pub const BYTES_MAX: usize = 32_768;

    /// Converts a JSON value, if it is within the bounds.
    pub fn from_json(json: serde_json::Value) -> Result<Self, Error> {
        let value = from_json_at(json, Self::DEPTH_MAX)?;
        check_size(value.size_bytes())?;
        Ok(value)
    }

    /// Converts the members of a JSON object; `null` gives an empty map. `what` is the name of the
    /// field in errors.
    pub fn map_from_json(
        what: &str,
        json: serde_json::Value,
    ) -> Result<BTreeMap<String, Value>, Error> {
        match json {
            serde_json::Value::Object(members) => {
                let members = members_from_json(members, Self::DEPTH_MAX - 1)?;
                check_size(1 + map_size_bytes(&members))?;
                Ok(members)
            }
            serde_json::Value::Null => Ok(BTreeMap::new()),
            _ => Err(Error::Invalid { what: what.into(), expected: "a JSON object" }),
        }
    }

    /// Converts to a JSON value.
    pub fn to_json(&self) -> serde_json::Value {
        match self {
            Value::Null => serde_json::Value::Null,
            Value::Bool(bool) => serde_json::Value::Bool(*bool),
            Value::Int(integer) => serde_json::Value::from(*integer),
            // Canonical text is always a JSON number. If it were not, the text would be more useful
            // than an error.
            Value::Decimal(text) => serde_json::from_str(text)
                .map_or_else(|_| serde_json::Value::from(text.as_str()), serde_json::Value::Number),
            Value::String(text) => serde_json::Value::from(text.as_str()),
            Value::List(items) => items.iter().map(|item| item.to_json()).collect(),
            Value::Map(members) => {
                members.iter().map(|(name, value)| (name, value.to_json())).collect()
            }
        }
    }

    /// The approximate size in bytes: the length of all texts and names, eight bytes for each
    /// integer, and one more byte for each value.
    pub fn size_bytes(&self) -> usize {
        size_bytes(self.borrowed())
    }

    /// Whether it is what a form sends for an unused field: blank text, or a map of such fields.
    /// Only the white space of ASCII is blank, so that no version of Unicode matters.
    pub fn is_empty_field(&self) -> bool {
        match self {
            Value::String(text) => text.trim_ascii().is_empty(),
            Value::Map(members) => {
                members.iter().next().is_some()
                    && members.iter().all(|(_, member)| member.is_empty_field())
            }
            _ => false,
        }
    }

    /// The text, if the value is a string.
    pub fn as_str(&self) -> Option<&str> {
        match self {
            Value::String(text) => Some(text),
            _ => None,
        }
    }

    /// A copy of a member, if the value is a map.
    pub fn get(&self, name: &str) -> Option<Value> {
        match self {
            Value::Map(members) => members.get(name),
            _ => None,
        }
    }
}

/// Serializes a value as JSON without building a `serde_json::Value`. The `Serialize`
/// implementation of [`Value`] itself is the stored encoding.
#[derive(Debug, Clone, Copy)]
pub struct AsJson<'a>(pub &'a Value);

impl Serialize for AsJson<'_> {
    fn serialize<S: Serializer>(&self, serializer: S) -> Result<S::Ok, S::Error> {
        Json(self.0.borrowed()).serialize(serializer)
    }
}

/// The same for a value within a list or a map.
struct Json<'a>(ValueRef<'a>);

impl Serialize for Json<'_> {
    fn serialize<S: Serializer>(&self, serializer: S) -> Result<S::Ok, S::Error> {
        match self.0.clone() {
            ValueRef::Null => serializer.serialize_unit(),
            ValueRef::Bool(bool) => serializer.serialize_bool(bool),
            ValueRef::Int(integer) => serializer.serialize_i64(integer),
            ValueRef::String(text) => serializer.serialize_str(text),
            // Decimals are rare, and `to_json` has the rules for their text.
            decimal @ ValueRef::Decimal(_) => Value::from(decimal).to_json().serialize(serializer),
            ValueRef::List(items) => serializer.collect_seq(items.map(Json)),
            ValueRef::Map(members) => {
                serializer.collect_map(members.map(|(name, value)| (name, Json(value))))
            }
        }
    }
}

fn size_bytes(value: ValueRef<'_>) -> usize {
    1 + match value {
        ValueRef::Null | ValueRef::Bool(_) => 0,
        ValueRef::Int(_) => 8,
        ValueRef::Decimal(text) | ValueRef::String(text) => text.len(),
        ValueRef::List(items) => items.map(size_bytes).sum(),
        ValueRef::Map(members) => members.map(|(name, value)| name.len() + size_bytes(value)).sum(),
    }
}

fn check_size(bytes: usize) -> Result<(), Error> {
    if bytes > Value::BYTES_MAX {
        return Err(Error::ValuesTooLarge { bytes, bytes_max: Value::BYTES_MAX });
    }
    Ok(())
}

/// The size of the members of a map, measured as in [`Value::size_bytes`].
pub(crate) fn map_size_bytes(members: &BTreeMap<String, Value>) -> usize {
    members.iter().map(|(name, value)| name.len() + value.size_bytes()).sum()
}

fn from_json_at(json: serde_json::Value, depth_left: usize) -> Result<Value, Error> {
    let Some(depth_left) = depth_left.checked_sub(1) else {
        return Err(Error::TooDeep { depth_max: Value::DEPTH_MAX });
    };
    Ok(match json {
        serde_json::Value::Null => Value::Null,
        serde_json::Value::Bool(bool) => Value::Bool(bool),
        serde_json::Value::Number(number) => match number.as_i64() {
            Some(integer) => Value::Int(integer),
            None => {
                let text = number.to_string();
                Decimal::parse(&text).map_or(Value::Decimal(text), |decimal| decimal.to_value())
            }
        },
        serde_json::Value::String(text) => Value::String(text),
        serde_json::Value::Array(items) => {
            let items = items.into_iter().map(|item| from_json_at(item, depth_left));
            Value::List(items.collect::<Result<_, _>>()?)
        }
        serde_json::Value::Object(members) => {
            Value::Map(members_from_json(members, depth_left)?.into())
        }
    })
}

fn members_from_json(
    members: serde_json::Map<String, serde_json::Value>,
    depth_left: usize,
) -> Result<BTreeMap<String, Value>, Error> {
    let mut map = BTreeMap::new();
    for (name, member) in members {
        map.insert(name, from_json_at(member, depth_left)?);
    }
    Ok(map)
}

#[cfg(test)]
mod tests {
    #![allow(clippy::unwrap_used)]
    use super::*;

    fn nested(depth: usize) -> serde_json::Value {
        (1..depth).fold(serde_json::Value::Null, |inner, _| serde_json::json!([inner]))
    }

    #[test]
    fn json_survives() {
        let text = r#"{"a":[1,-2.5,true,null,"x",18446744073709551615,1e+300],"b":{"c":{}}}"#;
        let value = Value::from_json(serde_json::from_str(text).unwrap()).unwrap();
        assert_eq!(value.to_json().to_string(), text);
    }

    #[test]
    fn equal_numbers_are_equal() {
        let read = |text| Value::from_json(serde_json::from_str(text).unwrap()).unwrap();
        assert_eq!(read("5.0"), Value::Int(5));
        assert_eq!(read("-0.0"), Value::Int(0));
        assert_eq!(read("49.90"), read("4.99e1"));
    }

    #[test]
    fn depth_is_bounded() {
        assert!(Value::from_json(nested(Value::DEPTH_MAX)).is_ok());
        let error = Value::from_json(nested(Value::DEPTH_MAX + 1)).unwrap_err();
        assert_eq!(error, Error::TooDeep { depth_max: Value::DEPTH_MAX });
    }

    #[test]
    fn size_is_bounded() {
        let text = |bytes| serde_json::Value::from("x".repeat(bytes));
        assert!(Value::from_json(text(Value::BYTES_MAX - 1)).is_ok());
        assert!(matches!(
            Value::from_json(text(Value::BYTES_MAX)),
            Err(Error::ValuesTooLarge { bytes_max: Value::BYTES_MAX, .. })
        ));
        let zeros = Value::from_json(vec![0; 4_000].into()).unwrap_err().to_string();
        assert!(zeros.starts_with("the values count as 36001 bytes") && zeros.contains("integer"));
    }

    #[test]
    fn only_objects_have_members() {
        assert_eq!(Value::map_from_json("traits", serde_json::Value::Null), Ok(BTreeMap::new()));
        let error = Value::map_from_json("traits", serde_json::json!([1])).unwrap_err();
        assert_eq!(error.to_string(), "traits is not a JSON object");
    }
}
