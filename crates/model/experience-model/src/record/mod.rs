//! The entries of a customer's record: all that an evaluation needs of each interaction.
//!
//! - An entry depends on its interaction and on the [`Basis`] alone, never on other interactions or
//!   on the time. So a record grows by the entries of new messages.
//! - The history of entries equals that of their interactions.

mod basis;
mod interest;
mod page;

use acquaint_profile::reading::{Reading, Shelf};
use acquaint_profile::{MessageId, Timestamp};
use serde::{Deserialize, Serialize};

pub use basis::Basis;
pub use page::PageError;

use crate::customer::{Event, is_event};
use crate::{Definitions, History, Statements};

/// One interaction in a record.
#[derive(Debug, Clone, PartialEq, Eq)]
pub struct Entry {
    /// The time of the interaction.
    pub time: Timestamp,
    /// The way in which it has arrived.
    pub arrival: Arrival,
    /// None for a message such as `identify`. It still has a place among the latest interactions.
    event: Option<Event>,
    /// Its statements that stages read. They need the rules of its workspace, so its maker adds
    /// them.
    pub statements: Option<Statements>,
}

/// The arrival of an interaction. Delays are milliseconds after its time.
#[derive(Debug, Clone, Copy, PartialEq, Eq, Serialize, Deserialize)]
pub struct Arrival {
    /// The delay of its receipt.
    pub delay_ms: i64,
    /// That of its annotation, unless this was made for stored history.
    pub annotation_delay_ms: Option<i64>,
    /// Whether an import has derived its id.
    pub is_line: bool,
    /// Whether it names nobody, and is the customer's through the id of its thing.
    pub is_by_id: bool,
    /// The size of its stored row.
    pub bytes: usize,
}

impl Entry {
    /// The entry of an interaction whose row has this size. One that is in no count of its
    /// profile has none.
    pub fn of(reading: &Reading<'_>, bytes: usize, definitions: &Definitions) -> Option<Self> {
        let interaction = reading.interaction;
        if !interaction.is_counted() {
            return None;
        }
        let delay_ms = |received: Timestamp| received.0 - interaction.time.0;
        let annotation = interaction.stored_annotation().filter(|one| !one.is_history);
        let arrival = Arrival {
            delay_ms: delay_ms(interaction.received),
            annotation_delay_ms: annotation.map(|one| delay_ms(one.received)),
            is_line: interaction.message_id.is(MessageId::LINE),
            is_by_id: interaction.is_by_id(),
            bytes,
        };
        let event = is_event(reading).then(|| Event::of(reading, reading, definitions));
        Some(Self { time: interaction.time, arrival, event, statements: None })
    }

    /// Whether a public key has sent it, and its shelf. None unless it is notable.
    #[inline]
    pub fn shelf(&self) -> Option<(bool, Shelf)> {
        let event = self.event.as_ref()?;
        Some((event.is_public, event.role.shelf()?))
    }
}

impl History {
    /// The history of entries whose basis covers the definitions.
    pub fn of_entries(entries: impl Iterator<Item = Entry>, definitions: &Definitions) -> Self {
        let mut statements = Vec::new();
        let events = entries.filter_map(|entry| {
            statements.extend(entry.statements);
            entry.event
        });
        let mut history = Self::of(events, definitions);
        history.statements = statements;
        history
    }
}
