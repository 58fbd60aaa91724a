//! The stored form of entries. A page has each shape, each path and each list of properties once,
//! so a routine entry takes about 15 bytes. It has the sequence and the id of its message only if
//! they order the events of one time.

use std::collections::BTreeMap;
use std::sync::Arc;

use acquaint_profile::{MessageId, Sequence, Timestamp, Value};
use serde::{Deserialize, Serialize};

use super::{Arrival, Entry};
use crate::condition::Path;
use crate::customer::{Event, Properties, Shape, Statements};

/// The memory that the lengths in a damaged page can claim.
const DECODED_BYTES_MAX: usize = 256 << 20;

/// The reason why a page cannot be written or read.
#[derive(Debug)]
pub struct PageError(pub String);

#[derive(Serialize, Deserialize)]
struct Page<Id, Values> {
    shapes: Vec<Arc<Shape>>,
    paths: Vec<Arc<str>>,
    /// The length of each list of properties.
    lengths: Vec<usize>,
    /// The properties of all lists, each with the index of its path.
    properties: Vec<(usize, Values)>,
    rows: Vec<Row<Id>>,
    /// The sequences of the events that have an id.
    sequences: Vec<Sequence>,
    /// The statements of the rows that have any, by the indexes of these.
    statements: BTreeMap<usize, Statements>,
}

#[derive(Serialize, Deserialize)]
struct Row<Id> {
    /// The milliseconds since the row before it.
    step_ms: i64,
    arrival: Arrival,
    /// The indexes of its shape and its properties, and its id.
    event: Option<(usize, usize, Id)>,
}

/// The distinct values of a page, in the order of their first use.
struct Table<'a, T: ?Sized> {
    values: Vec<Arc<T>>,
    indexes: BTreeMap<&'a T, usize>,
}

impl<'a, T: Ord + ?Sized> Table<'a, T> {
    fn new() -> Self {
        Self { values: Vec::new(), indexes: BTreeMap::new() }
    }

    fn index(&mut self, value: &'a Arc<T>) -> usize {
        *self.indexes.entry(value).or_insert_with(|| {
            self.values.push(Arc::clone(value));
            self.values.len() - 1
        })
    }
}

impl Entry {
    /// Appends the page of these entries, which are in the order of time, to `bytes`.
    pub fn write_page(entries: &[Self], bytes: &mut Vec<u8>) -> Result<(), PageError> {
        debug_assert!(entries.is_sorted_by_key(|entry| entry.time));
        let (mut shapes, mut properties, mut last) = (Table::new(), Table::new(), 0);
        let mut sequences = Vec::new();
        let rows = Vec::from_iter(entries.iter().enumerate().map(|(place, entry)| Row {
            step_ms: entry.time.0 - std::mem::replace(&mut last, entry.time.0),
            arrival: entry.arrival,
            event: entry.event.as_ref().map(|event| {
                let around = &entries[place.saturating_sub(1)..entries.len().min(place + 2)];
                let is_alone = around.iter().filter(|one| one.time == entry.time).count() == 1;
                let has_id = !is_alone || event.report.is_some();
                let id = if has_id { event.message_id.as_str() } else { "" };
                sequences.extend((!id.is_empty()).then_some(event.sequence));
                (shapes.index(&event.shape), properties.index(&event.properties), id)
            }),
        }));
        let (lists, mut paths) = (properties.values, Table::new());
        let lengths = lists.iter().map(|list| list.len()).collect();
        let all = lists.iter().flat_map(|list| list.iter());
        let properties = all.map(|(path, values)| (paths.index(&path.0), values)).collect();
        let numbered = entries.iter().enumerate();
        let statements = numbered.filter_map(|(place, one)| Some((place, one.statements.clone()?)));
        let page = Page {
            shapes: shapes.values,
            paths: paths.values,
            lengths,
            properties,
            rows,
            sequences,
            statements: statements.collect(),
        };
        let written =
            bincode::serde::encode_into_std_write(page, bytes, bincode::config::standard());
        written.map(drop).map_err(|error| PageError(error.to_string()))
    }

    /// The entries of a page.
    pub fn read_page(bytes: &[u8]) -> Result<Vec<Self>, PageError> {
        let config = bincode::config::standard().with_limit::<DECODED_BYTES_MAX>();
        let (page, _): (Page<MessageId, Vec<Value>>, _) =
            bincode::serde::decode_from_slice(bytes, config)
                .map_err(|error| PageError(error.to_string()))?;
        let Page { shapes, paths, lengths, properties, rows, sequences, mut statements } = page;
        let properties = lists(&paths, &lengths, properties)?;
        let (mut entries, mut time) = (Vec::with_capacity(rows.len() + 1), Timestamp(0));
        let mut sequences = sequences.into_iter();
        for Row { step_ms, arrival, event } in rows {
            time.0 = time.0.saturating_add(step_ms);
            let event = event.map(|(shape, values, id)| {
                let (shape, values) = shapes.get(shape).zip(properties.get(values))?;
                let (shape, properties) = (Arc::clone(shape), Arc::clone(values));
                let has_id = !id.as_str().is_empty();
                let sequence = if has_id { sequences.next()? } else { Sequence::NONE };
                Some(Event { time, sequence, message_id: id, shape, properties })
            });
            let event = event.map(|found| found.ok_or_else(|| PageError("invalid index".into())));
            let statements = statements.remove(&entries.len());
            entries.push(Self { time, arrival, event: event.transpose()?, statements });
        }
        Ok(entries)
    }
}

/// The lists of properties of a page. They share their paths.
fn lists(
    paths: &[Arc<str>],
    lengths: &[usize],
    properties: Vec<(usize, Vec<Value>)>,
) -> Result<Vec<Properties>, PageError> {
    let total = lengths.iter().try_fold(0_usize, |sum, length| sum.checked_add(*length));
    if total != Some(properties.len()) || properties.iter().any(|(path, _)| *path >= paths.len()) {
        return Err(PageError("invalid properties".into()));
    }
    let mut rest =
        properties.into_iter().map(|(at, values)| (Path(Arc::clone(&paths[at])), values));
    Ok(lengths.iter().map(|length| rest.by_ref().take(*length).collect()).collect())
}
