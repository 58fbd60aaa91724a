//! Converts messages to arrays, one per column, and groups those that share an identifier.

use std::collections::HashMap;

use tokio_postgres::types::ToSql;

use crate::peers::PeerMessage;

/// A parameter of a prepared statement.
pub(super) type Parameter<'a> = &'a (dyn ToSql + Sync);

/// The columns of interactions, with one element per message.
#[derive(Debug, Default)]
pub(super) struct Columns<'a> {
    message_ids: Vec<&'a str>,
    times: Vec<i64>,
    channels: Vec<&'a str>,
    kinds: Vec<&'a str>,
    events: Vec<&'a str>,
    bodies: Vec<String>,
}

impl<'a> Columns<'a> {
    pub(super) fn of(batch: &'a [PeerMessage]) -> Self {
        let mut columns = Self::default();
        for message in batch {
            columns.message_ids.push(&message.message_id);
            columns.times.push(message.time_millis);
            columns.channels.push(&message.channel);
            columns.kinds.push(&message.kind);
            columns.events.push(&message.event);
            columns.bodies.push(body(message));
        }
        columns
    }

    /// The columns in the order of both statements that write.
    pub(super) fn parameters(&self) -> [Parameter<'_>; 6] {
        [&self.message_ids, &self.times, &self.channels, &self.kinds, &self.events, &self.bodies]
    }
}

/// Traits and properties as one JSON object, if there are any.
pub fn body(message: &PeerMessage) -> String {
    match (message.traits.as_str(), message.properties.as_str()) {
        ("", "") => "{}".to_owned(),
        ("", properties) => format!(r#"{{"properties":{properties}}}"#),
        (traits, "") => format!(r#"{{"traits":{traits}}}"#),
        (traits, properties) => format!(r#"{{"traits":{traits},"properties":{properties}}}"#),
    }
}

/// An identifier in the form of the tables.
pub(super) fn name(namespace: &str, value: &str) -> String {
    format!("{namespace}:{value}")
}

/// Groups of messages that share identifiers within a batch, numbered from 1.
#[derive(Debug, Default, PartialEq, Eq)]
pub struct People {
    /// The group of each of `names`.
    pub groups: Vec<i32>,
    /// All distinct identifiers.
    pub names: Vec<String>,
    /// The group of each message.
    pub message_groups: Vec<i32>,
}

impl People {
    pub fn of(batch: &[PeerMessage]) -> Self {
        let mut places: HashMap<String, usize> = HashMap::new();
        let mut parents: Vec<usize> = Vec::new();
        let mut place_of = |name: String, parents: &mut Vec<usize>| {
            *places.entry(name).or_insert_with(|| {
                parents.push(parents.len());
                parents.len() - 1
            })
        };
        let mut firsts = Vec::with_capacity(batch.len());
        for message in batch {
            let mut first = None;
            for (namespace, value) in &message.identifiers {
                let place = place_of(name(namespace, value), &mut parents);
                unite(&mut parents, *first.get_or_insert(place), place);
            }
            // A message without an identifier is a person of its own.
            let alone = || place_of(name("message", &message.message_id), &mut parents);
            firsts.push(first.unwrap_or_else(alone));
        }
        let mut numbers: HashMap<usize, i32> = HashMap::new();
        let mut number = |place, parents: &mut [usize]| {
            let root = root(parents, place);
            let next = numbers.len() as i32 + 1;
            *numbers.entry(root).or_insert(next)
        };
        let mut people = Self::default();
        for first in firsts {
            people.message_groups.push(number(first, &mut parents));
        }
        for (name, place) in places {
            people.groups.push(number(place, &mut parents));
            people.names.push(name);
        }
        people
    }
}

fn root(parents: &mut [usize], mut place: usize) -> usize {
    while parents[place] != place {
        parents[place] = parents[parents[place]];
        place = parents[place];
    }
    place
}

fn unite(parents: &mut [usize], a: usize, b: usize) {
    let (a, b) = (root(parents, a), root(parents, b));
    parents[a.max(b)] = a.min(b);
}
