//! Paths to values in traits and properties, such as `address.city`.

use std::collections::BTreeSet;
use std::sync::Arc;

use acquaint_profile::reading::{Reading, plain_name};
use acquaint_profile::{Kind, Value};
use serde::{Deserialize, Serialize};

use crate::Number;

/// The plain names of a day of birth.
const BIRTHDAYS: [&str; 6] =
    ["birthday", "birth_day", "birthdate", "birth_date", "date_of_birth", "dob"];
/// The members of the context of a message that a path can lead into.
pub(crate) const IN_CONTEXT: [&str; 2] = ["campaign", "page"];
/// The paths that a preview chooses a proposal from, and the longest one.
const PATHS_MAX: usize = 1_000;
const PATH_BYTES_MAX: usize = 256;

/// Names with dots between them. A list on the way stands for each of its items.
#[derive(Debug, Clone, PartialEq, Eq, PartialOrd, Ord, Serialize, Deserialize)]
pub(crate) struct Path(pub(crate) Arc<str>);

impl Path {
    /// The first name.
    pub(crate) fn head(&self) -> &str {
        self.0.split('.').next().unwrap_or_default()
    }

    /// The member of the context that it leads into, as `context.campaign.name` does.
    pub(super) fn in_context(&self) -> Option<&str> {
        let member = self.0.strip_prefix("context.")?.split('.').next();
        member.filter(|member| IN_CONTEXT.contains(member))
    }

    /// Whether it leads to a day of birth.
    pub(crate) fn is_birthday(&self) -> bool {
        BIRTHDAYS.contains(&&*plain_name(self.0.rsplit('.').next().unwrap_or_default()))
    }

    /// The values below the value of the first name.
    pub(crate) fn below(&self, head: &Value) -> Vec<Value> {
        descend(head, self.0.split('.').skip(1))
    }

    /// The values in an object.
    pub(crate) fn within(&self, object: &Value) -> Vec<Value> {
        descend(object, self.0.split('.'))
    }

    /// The values in the properties of an event, or else in its context or its products.
    pub(crate) fn in_event(&self, reading: &Reading<'_>) -> Vec<Value> {
        let (head, mut properties) = (plain_name(self.head()), reading.properties.iter());
        if let Some(amount) = (head == "revenue").then(|| reading.order_entry()?.amount).flatten() {
            return vec![Number(amount.0).to_value()];
        }
        match properties.find(|one| one.name == head || plain_name(one.given) == head) {
            Some(property) => self.below(property.value),
            None if self.in_context().is_some() => {
                let value =
                    self.in_context().and_then(|name| reading.interaction.context.get(name));
                value.map(|value| descend(value, self.0.split('.').skip(2))).unwrap_or_default()
            }
            None if head == "name" && reading.interaction.kind != Kind::Track => {
                reading.interaction.event.iter().cloned().map(Value::String).collect()
            }
            None => reading.products().flat_map(|product| self.within(&product)).collect(),
        }
    }
}

/// The names or paths that occur, up to a limit.
#[derive(Debug, Clone, Default, PartialEq, Eq)]
pub(crate) struct Paths(pub(crate) BTreeSet<String>);

impl Paths {
    pub(crate) fn add_name(&mut self, name: &str) {
        if self.0.len() < PATHS_MAX && name.len() <= PATH_BYTES_MAX && !self.0.contains(name) {
            self.0.insert(name.to_owned());
        }
    }

    /// Adds the paths to all that is within a value.
    pub(crate) fn add(&mut self, path: &str, value: &Value) {
        match value {
            _ if path.len() > PATH_BYTES_MAX => {}
            Value::List(list) => list.iter().for_each(|item| self.add(path, &item)),
            Value::Map(members) => {
                members.iter().for_each(|(name, one)| self.add(&format!("{path}.{name}"), &one));
            }
            _ => self.add_name(path),
        }
    }
}

fn descend<'n>(value: &Value, names: impl Iterator<Item = &'n str>) -> Vec<Value> {
    names.fold(items(value.clone()), |values, name| {
        values.iter().filter_map(|value| value.get(name)).flat_map(items).collect()
    })
}

/// A value, or the items of a list. Null is no value.
pub(crate) fn items(value: Value) -> Vec<Value> {
    match value {
        Value::Null => Vec::new(),
        Value::List(list) => list.iter().flat_map(items).collect(),
        value => vec![value],
    }
}
