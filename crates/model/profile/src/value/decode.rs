//! Decodes values within their depth.
//!
//! A derived implementation recurses as deep as the bytes say, and damaged bytes could overflow the
//! stack.

use std::collections::BTreeMap;
use std::fmt;

use serde::Deserialize;
use serde::de::{
    DeserializeSeed, Deserializer, EnumAccess, Error, MapAccess, SeqAccess, VariantAccess, Visitor,
};

use super::{List, Map, Value};

/// The variants of [`Value`], in their order. It is stored.
#[derive(Deserialize)]
#[serde(variant_identifier)]
enum Kind {
    Null,
    Bool,
    Int,
    Decimal,
    String,
    List,
    Map,
}

const KINDS: [&str; 7] = ["Null", "Bool", "Int", "Decimal", "String", "List", "Map"];

impl<'de> Deserialize<'de> for Value {
    fn deserialize<D: Deserializer<'de>>(deserializer: D) -> Result<Self, D::Error> {
        Within(Self::DEPTH_MAX).deserialize(deserializer)
    }
}

impl<'de> Deserialize<'de> for Map {
    fn deserialize<D: Deserializer<'de>>(deserializer: D) -> Result<Self, D::Error> {
        Members(Value::DEPTH_MAX).deserialize(deserializer)
    }
}

/// A value of at most this depth.
struct Within(usize);

impl<'de> DeserializeSeed<'de> for Within {
    type Value = Value;

    fn deserialize<D: Deserializer<'de>>(self, deserializer: D) -> Result<Value, D::Error> {
        deserializer.deserialize_enum("Value", &KINDS, self)
    }
}

impl<'de> Visitor<'de> for Within {
    type Value = Value;

    fn expecting(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        f.write_str("a value")
    }

    fn visit_enum<A: EnumAccess<'de>>(self, value: A) -> Result<Value, A::Error> {
        let too_deep = || A::Error::custom(crate::Error::TooDeep { depth_max: Value::DEPTH_MAX });
        let inner = self.0.checked_sub(1).ok_or_else(too_deep)?;
        let (kind, content) = value.variant()?;
        Ok(match kind {
            Kind::Null => {
                content.unit_variant()?;
                Value::Null
            }
            Kind::Bool => Value::Bool(content.newtype_variant()?),
            Kind::Int => Value::Int(content.newtype_variant()?),
            Kind::Decimal => Value::Decimal(content.newtype_variant()?),
            Kind::String => Value::String(content.newtype_variant()?),
            Kind::List => Value::List(content.newtype_variant_seed(Items(inner))?),
            Kind::Map => Value::Map(content.newtype_variant_seed(Members(inner))?),
        })
    }
}

/// The items of a list, each of at most this depth.
struct Items(usize);

impl<'de> DeserializeSeed<'de> for Items {
    type Value = List;

    fn deserialize<D: Deserializer<'de>>(self, deserializer: D) -> Result<Self::Value, D::Error> {
        deserializer.deserialize_seq(self)
    }
}

impl<'de> Visitor<'de> for Items {
    type Value = List;

    fn expecting(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        f.write_str("a list of values")
    }

    fn visit_seq<A: SeqAccess<'de>>(self, mut list: A) -> Result<Self::Value, A::Error> {
        std::iter::from_fn(|| list.next_element_seed(Within(self.0)).transpose()).collect()
    }
}

/// The members of a map, each of at most this depth.
struct Members(usize);

impl<'de> DeserializeSeed<'de> for Members {
    type Value = Map;

    fn deserialize<D: Deserializer<'de>>(self, deserializer: D) -> Result<Self::Value, D::Error> {
        deserializer.deserialize_map(self)
    }
}

impl<'de> Visitor<'de> for Members {
    type Value = Map;

    fn expecting(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        f.write_str("a map of values")
    }

    fn visit_map<A: MapAccess<'de>>(self, mut map: A) -> Result<Self::Value, A::Error> {
        let mut members = BTreeMap::new();
        while let Some(name) = map.next_key()? {
            members.insert(name, map.next_value_seed(Within(self.0))?);
        }
        Ok(members.into())
    }
}

#[cfg(test)]
mod tests {
    #![allow(clippy::unwrap_used)]

    use super::*;

    /// Decodes a list in a list, so many times.
    fn decoded(depth: usize) -> Result<Value, String> {
        let config = bincode::config::standard();
        let list =
            bincode::serde::encode_to_vec(Value::List(vec![Value::Null].into()), config).unwrap();
        let null = bincode::serde::encode_to_vec(Value::Null, config).unwrap();
        let head = list.strip_suffix(null.as_slice()).unwrap();
        let bytes = [head.repeat(depth - 1), null].concat();
        let decoded = bincode::serde::decode_from_slice(&bytes, config);
        decoded.map(|(value, _)| value).map_err(|error| error.to_string())
    }

    #[test]
    fn the_depth_of_damaged_bytes_is_bounded() {
        let deepest =
            (1..Value::DEPTH_MAX).fold(Value::Null, |inner, _| Value::List(vec![inner].into()));
        assert_eq!(decoded(Value::DEPTH_MAX), Ok(deepest));
        for depth in [Value::DEPTH_MAX + 1, 1_000_000] {
            assert!(decoded(depth).unwrap_err().contains("16"), "{depth}");
        }
    }
}
