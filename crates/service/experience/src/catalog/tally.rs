//! Counts the customers of names and values in bounded memory.
//!
//! A full list takes no further entry, and drops none. So each count is exact within the sample.

use std::borrow::Cow;
use std::cmp::Reverse;
use std::collections::BTreeMap;

use acquaint_api::experience::{CatalogNameBody, CatalogValueBody};
use acquaint_experience_model::{Term, TermKind};
use acquaint_profile::Value;
use acquaint_profile::reading::plain_name;

/// The names of one kind or the properties of one event, and the properties of all events.
const NAMES_MAX: usize = 300;
const PROPERTIES_MAX: usize = 2_000;
/// The values of a name that are counted, and those that are listed.
const COUNTED_VALUES_MAX: usize = 128;
const LISTED_VALUES_MAX: usize = 30;
const VALUE_BYTES_MAX: usize = 80;
/// The value of a single customer is personal, and proposes no segment.
const VALUE_SHARERS_MIN: u64 = 2;

/// Names by the form in which a condition matches them.
type Names = BTreeMap<String, Name>;

#[derive(Default)]
pub(super) struct Tally {
    /// The customers so far. Terms belong to the last one.
    pub(super) customers: u64,
    pub(super) is_truncated: bool,
    kinds: BTreeMap<TermKind, Names>,
    properties: usize,
}

#[derive(Default)]
struct Name {
    spelling: String,
    count: Count,
    values: BTreeMap<Value, Count>,
    /// The properties of an event.
    properties: Names,
}

#[derive(Default)]
struct Count {
    customers: u64,
    last_customer: u64,
}

impl Count {
    fn add(&mut self, customer: u64) {
        self.customers += u64::from(self.last_customer != customer);
        self.last_customer = customer;
    }
}

impl Tally {
    pub(super) fn add(&mut self, term: Term<'_>) {
        let customer = self.customers;
        let Some(name) = self.place_of(term) else {
            self.is_truncated = true;
            return;
        };
        name.count.add(customer);
        let is_short = |value: &&Value| value.as_str().unwrap_or_default().len() <= VALUE_BYTES_MAX;
        let Some(value) = term.value.filter(is_short) else { return };
        if let Some(count) = name.values.get_mut(value) {
            count.add(customer);
        } else if name.values.len() < COUNTED_VALUES_MAX {
            name.values.entry(value.clone()).or_default().add(customer);
        }
    }

    /// The entry of a name, unless it is new and its list is full.
    fn place_of(&mut self, term: Term<'_>) -> Option<&mut Name> {
        let is_property = term.kind == TermKind::Property;
        let names = if is_property {
            let events = self.kinds.get_mut(&TermKind::Event)?;
            &mut events.get_mut(&*plain_name(term.event))?.properties
        } else {
            self.kinds.entry(term.kind).or_default()
        };
        let is_folded = term.kind == TermKind::Event || is_property && !term.name.contains('.');
        let key = if is_folded { plain_name(term.name) } else { Cow::Borrowed(term.name) };
        if !names.contains_key(&*key) {
            if names.len() == NAMES_MAX || is_property && self.properties == PROPERTIES_MAX {
                return None;
            }
            self.properties += usize::from(is_property);
            names.insert(key.to_string(), Name { spelling: term.name.into(), ..Name::default() });
        }
        names.get_mut(&*key)
    }

    /// The names and values that at least this many customers share, the most frequent first.
    pub(super) fn finish(self, sharers_min: u64) -> Vec<CatalogNameBody> {
        let mut bodies = Vec::new();
        for (kind, names) in &self.kinds {
            for name in names.values() {
                bodies.push(name.body(*kind, sharers_min));
                bodies.extend(name.properties.values().map(|property| CatalogNameBody {
                    event: Some(name.spelling.clone()),
                    ..property.body(TermKind::Property, sharers_min)
                }));
            }
        }
        bodies.retain(|body| body.customers >= sharers_min);
        bodies.sort_by_key(|body| Reverse(body.customers));
        bodies
    }
}

impl Name {
    fn body(&self, kind: TermKind, sharers_min: u64) -> CatalogNameBody {
        let mut values = Vec::from_iter(&self.values);
        values.retain(|(_, count)| count.customers >= sharers_min.max(VALUE_SHARERS_MIN));
        values.sort_by_key(|(_, count)| Reverse(count.customers));
        let listed = values.into_iter().take(LISTED_VALUES_MAX).map(|(value, count)| {
            CatalogValueBody { value: value.to_json(), customers: count.customers }
        });
        CatalogNameBody {
            kind: kind.as_str().to_owned(),
            event: None,
            name: self.spelling.clone(),
            customers: self.count.customers,
            values: listed.collect(),
        }
    }
}
