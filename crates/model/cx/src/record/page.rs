//! The stored form of entries. A page has each shape and each list of properties once, so a routine
//! entry takes about 15 bytes. It has the id of its message only if that orders the events of one
//! time.

use std::collections::BTreeMap;
use std::sync::Arc;

use acquaint_profile::{MessageId, Timestamp};
use serde::{Deserialize, Serialize};

use super::{Arrival, Entry};
use crate::customer::{Event, Properties, Shape};

/// The memory that the lengths in a damaged page can claim.
const DECODED_BYTES_MAX: usize = 256 << 20;

/// The reason why a page cannot be written or read.
#[derive(Debug)]
pub struct PageError(pub String);

#[derive(Serialize, Deserialize)]
struct Page<Id> {
    shapes: Vec<Arc<Shape>>,
    properties: Vec<Properties>,
    rows: Vec<Row<Id>>,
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
        let rows = Vec::from_iter(entries.iter().enumerate().map(|(place, entry)| Row {
            step_ms: entry.time.0 - std::mem::replace(&mut last, entry.time.0),
            arrival: entry.arrival,
            event: entry.event.as_ref().map(|event| {
                let around = &entries[place.saturating_sub(1)..entries.len().min(place + 2)];
                let is_alone = around.iter().filter(|one| one.time == entry.time).count() == 1;
                let id =
                    if is_alone && event.report.is_none() { "" } else { event.message_id.as_str() };
                (shapes.index(&event.shape), properties.index(&event.properties), id)
            }),
        }));
        let page = Page { shapes: shapes.values, properties: properties.values, rows };
        let written =
            bincode::serde::encode_into_std_write(page, bytes, bincode::config::standard());
        written.map(drop).map_err(|error| PageError(error.to_string()))
    }

    /// The entries of a page.
    pub fn read_page(bytes: &[u8]) -> Result<Vec<Self>, PageError> {
        let config = bincode::config::standard().with_limit::<DECODED_BYTES_MAX>();
        let (Page::<MessageId> { shapes, properties, rows }, _) =
            bincode::serde::decode_from_slice(bytes, config)
                .map_err(|error| PageError(error.to_string()))?;
        let (mut entries, mut time) = (Vec::with_capacity(rows.len() + 1), Timestamp(0));
        for Row { step_ms, arrival, event } in rows {
            time.0 = time.0.saturating_add(step_ms);
            let event = event.map(|(shape, values, id)| {
                let (shape, values) = shapes.get(shape).zip(properties.get(values))?;
                let (shape, properties) = (Arc::clone(shape), Arc::clone(values));
                Some(Event { time, message_id: id, shape, properties })
            });
            let event = event.map(|found| found.ok_or_else(|| PageError("invalid index".into())));
            entries.push(Self { time, arrival, event: event.transpose()? });
        }
        Ok(entries)
    }
}
