//! Lists and maps, each packed into one allocation.
//!
//! A tree of small maps takes more than a hundred times its stored size. A packed value takes at
//! most about twice that size, so a budget of stored bytes also bounds the decoded rows.
//!
//! ```text
//! value = length of the content, letter of the kind, content     {"a":[7,null]}    10m1sa5l1i70n
//! ```
//!
//! - The form exists only in memory, and only this file writes it.
//! - The members of a map are sorted by name, so equal values have equal texts.

use std::cmp::Ordering;
use std::collections::BTreeMap;
use std::fmt;

use serde::ser::{SerializeMap, SerializeSeq};
use serde::{Serialize, Serializer};

use super::Value;

/// A list of values.
#[derive(Clone, PartialEq, Eq, Hash)]
pub struct List(Box<str>);

/// A map from names to values.
#[derive(Clone, PartialEq, Eq, Hash)]
pub struct Map(Box<str>);

/// A borrowed [`Value`], with the same order and the same stored encoding.
#[derive(Debug, Clone, PartialEq, Eq, PartialOrd, Ord, Serialize)]
#[serde(rename = "Value")]
pub(super) enum ValueRef<'a> {
    Null,
    Bool(bool),
    Int(i64),
    Decimal(&'a str),
    String(&'a str),
    List(Items<'a>),
    Map(Members<'a>),
}

/// The iterator over the items of a list.
#[derive(Debug, Clone, PartialEq, Eq)]
pub(super) struct Items<'a>(&'a str);

/// The iterator over the members of a map. Names and values alternate in its items.
#[derive(Debug, Clone, PartialEq, Eq, PartialOrd, Ord)]
pub(super) struct Members<'a>(Items<'a>);

impl List {
    /// Copies of the items.
    pub fn iter(&self) -> impl Iterator<Item = Value> {
        Items(&self.0).map(Value::from)
    }
}

impl Map {
    /// The names in order, with copies of their values.
    pub fn iter(&self) -> impl Iterator<Item = (&str, Value)> {
        self.members().map(|(name, value)| (name, value.into()))
    }

    /// A copy of a member. The time is linear in the number of members.
    pub fn get(&self, name: &str) -> Option<Value> {
        self.members().find(|(own, _)| *own == name).map(|(_, value)| value.into())
    }

    /// Copies of all members, for repeated access.
    pub fn unpack(&self) -> BTreeMap<String, Value> {
        self.iter().map(|(name, value)| (name.to_owned(), value)).collect()
    }

    fn members(&self) -> Members<'_> {
        Members(Items(&self.0))
    }
}

impl FromIterator<Value> for List {
    fn from_iter<I: IntoIterator<Item = Value>>(items: I) -> Self {
        let mut packed = String::new();
        items.into_iter().for_each(|item| item.pack(&mut packed));
        Self(packed.into())
    }
}

impl From<Vec<Value>> for List {
    fn from(items: Vec<Value>) -> Self {
        items.into_iter().collect()
    }
}

impl From<BTreeMap<String, Value>> for Map {
    fn from(members: BTreeMap<String, Value>) -> Self {
        const FRAME_BYTES_USUAL: usize = 8;
        let sizes = members.iter().map(|(name, value)| name.len() + value.heap_bytes());
        let mut packed = String::with_capacity(sizes.map(|size| size + FRAME_BYTES_USUAL).sum());
        for (name, value) in members {
            push(&mut packed, 's', &name);
            value.pack(&mut packed);
        }
        Self(packed.into())
    }
}

impl Value {
    /// The size of the memory that the value has allocated.
    pub fn heap_bytes(&self) -> usize {
        match self {
            Self::Null | Self::Bool(_) | Self::Int(_) => 0,
            Self::Decimal(text) | Self::String(text) => text.len(),
            Self::List(List(packed)) | Self::Map(Map(packed)) => packed.len(),
        }
    }

    pub(super) fn borrowed(&self) -> ValueRef<'_> {
        match self {
            Self::Null => ValueRef::Null,
            Self::Bool(bool) => ValueRef::Bool(*bool),
            Self::Int(integer) => ValueRef::Int(*integer),
            Self::Decimal(text) => ValueRef::Decimal(text),
            Self::String(text) => ValueRef::String(text),
            Self::List(list) => ValueRef::List(Items(&list.0)),
            Self::Map(map) => ValueRef::Map(map.members()),
        }
    }

    fn pack(&self, packed: &mut String) {
        match self {
            Self::Null => push(packed, 'n', ""),
            Self::Bool(bool) => push(packed, if *bool { 't' } else { 'f' }, ""),
            Self::Int(integer) => push(packed, 'i', &integer.to_string()),
            Self::Decimal(text) => push(packed, 'd', text),
            Self::String(text) => push(packed, 's', text),
            Self::List(list) => push(packed, 'l', &list.0),
            Self::Map(map) => push(packed, 'm', &map.0),
        }
    }
}

fn push(packed: &mut String, kind: char, content: &str) {
    push_length(packed, content.len());
    packed.push(kind);
    packed.push_str(content);
}

fn push_length(packed: &mut String, length: usize) {
    if length >= 10 {
        push_length(packed, length / 10);
    }
    packed.push(b"0123456789"[length % 10].into());
}

impl From<ValueRef<'_>> for Value {
    fn from(value: ValueRef<'_>) -> Self {
        match value {
            ValueRef::Null => Self::Null,
            ValueRef::Bool(bool) => Self::Bool(bool),
            ValueRef::Int(integer) => Self::Int(integer),
            ValueRef::Decimal(text) => Self::Decimal(text.into()),
            ValueRef::String(text) => Self::String(text.into()),
            ValueRef::List(Items(packed)) => Self::List(List(packed.into())),
            ValueRef::Map(Members(Items(packed))) => Self::Map(Map(packed.into())),
        }
    }
}

impl<'a> Items<'a> {
    /// The kind and the content of the next item.
    fn next_packed(&mut self) -> Option<(u8, &'a str)> {
        let mut length = 0;
        for (index, byte) in self.0.bytes().enumerate() {
            if !byte.is_ascii_digit() {
                let (content, rest) = self.0[index + 1..].split_at(length);
                self.0 = rest;
                return Some((byte, content));
            }
            length = length * 10 + usize::from(byte - b'0');
        }
        None
    }
}

impl<'a> Iterator for Items<'a> {
    type Item = ValueRef<'a>;

    fn next(&mut self) -> Option<Self::Item> {
        let (kind, content) = self.next_packed()?;
        Some(match kind {
            b't' | b'f' => ValueRef::Bool(kind == b't'),
            b'i' => ValueRef::Int(content.parse().expect("the text of an integer was packed")),
            b'd' => ValueRef::Decimal(content),
            b's' => ValueRef::String(content),
            b'l' => ValueRef::List(Items(content)),
            b'm' => ValueRef::Map(Members(Items(content))),
            _ => ValueRef::Null,
        })
    }
}

impl<'a> Iterator for Members<'a> {
    type Item = (&'a str, ValueRef<'a>);

    fn next(&mut self) -> Option<Self::Item> {
        Some((self.0.next_packed()?.1, self.0.next()?))
    }
}

/// Implements the order of the items, which is that of a `Vec` or a `BTreeMap`.
macro_rules! ordered_by_items {
    ($($packed:ty),*) => {$(
        impl Ord for $packed {
            fn cmp(&self, other: &Self) -> Ordering {
                Iterator::cmp(Items(&self.0), Items(&other.0))
            }
        }

        impl PartialOrd for $packed {
            fn partial_cmp(&self, other: &Self) -> Option<Ordering> {
                Some(Ord::cmp(self, other))
            }
        }
    )*};
}

ordered_by_items!(Items<'_>, List, Map);

impl Serialize for Items<'_> {
    fn serialize<S: Serializer>(&self, serializer: S) -> Result<S::Ok, S::Error> {
        let mut list = serializer.serialize_seq(Some(self.clone().count()))?;
        self.clone().try_for_each(|item| list.serialize_element(&item))?;
        list.end()
    }
}

impl Serialize for Members<'_> {
    fn serialize<S: Serializer>(&self, serializer: S) -> Result<S::Ok, S::Error> {
        let mut map = serializer.serialize_map(Some(self.clone().count()))?;
        self.clone().try_for_each(|(name, value)| map.serialize_entry(name, &value))?;
        map.end()
    }
}

impl Serialize for Value {
    fn serialize<S: Serializer>(&self, serializer: S) -> Result<S::Ok, S::Error> {
        self.borrowed().serialize(serializer)
    }
}

impl Serialize for Map {
    fn serialize<S: Serializer>(&self, serializer: S) -> Result<S::Ok, S::Error> {
        self.members().serialize(serializer)
    }
}

impl fmt::Debug for List {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        f.debug_list().entries(self.iter()).finish()
    }
}

impl fmt::Debug for Map {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        f.debug_map().entries(self.iter()).finish()
    }
}

#[cfg(test)]
mod tests {
    #![allow(clippy::unwrap_used)]

    use proptest::collection::{btree_map, vec};
    use proptest::prelude::*;
    use proptest::test_runner::RngSeed;

    use super::*;

    /// The definition of the order and of the encoding. Replicas must agree on both.
    #[derive(Debug, Clone, PartialEq, Eq, PartialOrd, Ord, Serialize)]
    enum Tree {
        Null,
        Bool(bool),
        Int(i64),
        Decimal(String),
        String(String),
        List(Vec<Tree>),
        Map(BTreeMap<String, Tree>),
    }

    fn trees() -> impl Strategy<Value = Tree> {
        let leaf = prop_oneof![
            Just(Tree::Null),
            any::<bool>().prop_map(Tree::Bool),
            prop_oneof![-12..12_i64, any::<i64>()].prop_map(Tree::Int),
            "[19]{1,2}\\.5".prop_map(Tree::Decimal),
            "[1sä]{0,12}".prop_map(Tree::String),
        ];
        leaf.prop_recursive(4, 32, 4, |inner| {
            prop_oneof![
                vec(inner.clone(), 0..4).prop_map(Tree::List),
                btree_map("[1ä]{0,2}", inner, 0..4).prop_map(Tree::Map),
            ]
        })
    }

    proptest! {
        #![proptest_config(ProptestConfig { rng_seed: RngSeed::Fixed(1), ..Default::default() })]

        #[test]
        fn a_packed_value_has_the_bytes_and_the_order_of_a_tree(trees in vec(trees(), 12)) {
            let config = bincode::config::standard();
            let mut known: Vec<(Tree, Value)> = Vec::new();
            for tree in trees {
                let bytes = bincode::serde::encode_to_vec(&tree, config).unwrap();
                let value: Value = bincode::serde::decode_from_slice(&bytes, config).unwrap().0;
                prop_assert!(value.heap_bytes() <= 3 * bytes.len());
                prop_assert_eq!(bincode::serde::encode_to_vec(&value, config).unwrap(), bytes);
                prop_assert_eq!(format!("{value:?}"), format!("{tree:?}"));
                for (other_tree, other) in &known {
                    prop_assert_eq!(value.cmp(other), tree.cmp(other_tree));
                    prop_assert_eq!(value == *other, tree == *other_tree);
                }
                known.push((tree, value));
            }
        }
    }
}
