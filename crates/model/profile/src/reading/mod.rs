//! The meaning of an interaction in the story of its customer.
//!
//! ```text
//! interaction ─► standard names ─► role ─┬─► shelf of the index
//!                  (aliases)             ├─► entry of the ledger of orders or of answers
//!                                        ├─► entries of the index of things
//!                                        └─► a visit of the customer, or not
//! ```
//!
//! Replicas store these results, so they are frozen (`story/tests/roles.rs`). A change needs
//! a new store format, whose conversion reads the stored interactions again.

mod aliases;
mod data;
mod internal;
mod opt_outs;
mod order_entry;
mod payment;
mod questionnaire;
mod removal;
mod role;
mod scale;
mod side;
mod subscription;
mod system;
mod text;
mod thing;
mod visit;

use std::borrow::Cow;

use serde::{Deserialize, Serialize};

pub use aliases::{Aliases, plain_name};
pub use data::Data;
pub use internal::{InternalPart, is_internal_mark, is_internal_name, is_internal_trait};
pub use opt_outs::{LIST_NAMES, OptOut, OptOuts};
pub use order_entry::{AMOUNTS, ORDER_IDS, OrderEntry, Told};
pub(crate) use questionnaire::SCORES;
pub use questionnaire::{Questionnaire, SurveyStep};
pub use removal::{ACCOUNT_IDS, ACCOUNT_IN_CONTEXT};
pub use role::{
    CONVERSATION_IDS, ContactStep, MatterKind, MatterStep, OrderStep, Role, WORDS, is_reference,
};
pub use scale::Scale;
pub use side::{SIDES, Side};
pub use subscription::{SUBSCRIPTION_IDS, SubscriptionStep};
pub use system::{ID_SYSTEM, System};
pub use text::readable;
pub use thing::{Fingerprint, ThingEntry, Tie, is_name_of_thing};

use crate::{Inference, Interaction, Trust, Value};

/// The length from which an id is taken as unique in all systems.
const UNIQUE_ID_CHARS_MIN: usize = 16;

/// A part of the index of notable interactions. Each has its own limits, so that many of one kind
/// hide none of another.
#[derive(Debug, Clone, Copy, PartialEq, Eq, PartialOrd, Ord, Hash, Serialize, Deserialize)]
pub enum Shelf {
    /// Tickets, promises, feedback, and the steps of subscriptions.
    Matters,
    /// Orders, and what happens to them.
    Orders,
    /// Messages and calls.
    Contacts,
    /// Notes, answers and failures.
    Remarks,
    /// Other events with a reference, a reason or a text.
    Events,
}

impl Shelf {
    /// All shelves, in the order of their numbers in keys.
    pub const ALL: [Self; 5] =
        [Self::Matters, Self::Orders, Self::Contacts, Self::Remarks, Self::Events];
}

/// A property with a value.
#[derive(Debug, Clone)]
pub struct Property<'a> {
    /// The standard name, such as `order_id`.
    pub name: Cow<'a, str>,
    /// The name in the message.
    pub given: &'a str,
    /// The value: neither null nor empty text.
    pub value: &'a Value,
}

/// An interaction under the standard names of its event and properties.
#[derive(Debug, Clone)]
pub struct Reading<'a> {
    /// The interaction.
    pub interaction: &'a Interaction,
    /// The standard name of the event, such as `order_completed`. Only track messages have one.
    pub event: Cow<'a, str>,
    /// The properties.
    pub properties: Vec<Property<'a>>,
    /// The role.
    pub role: Role,
}

impl<'a> Reading<'a> {
    /// Reads an interaction.
    pub fn of(interaction: &'a Interaction, aliases: &'a Aliases) -> Self {
        let event = interaction.tracked_event();
        let properties = interaction.properties.iter().filter(|(_, value)| match value {
            Value::Null => false,
            Value::String(text) => !text.trim().is_empty(),
            _ => true,
        });
        let properties = properties
            .map(|(given, value)| Property { name: aliases.property(given), given, value })
            .collect();
        let event = aliases.event(event.unwrap_or_default());
        let mut reading = Self { interaction, event, properties, role: Role::Routine };
        reading.role = role::of(&reading);
        reading
    }

    /// The first of these properties that the interaction has.
    pub fn property(&self, names: &[&str]) -> Option<&Property<'a>> {
        names.iter().find_map(|name| self.properties.iter().find(|one| one.name == *name))
    }

    /// The value of the first of these properties.
    pub fn value(&self, names: &[&str]) -> Option<&'a Value> {
        self.property(names).map(|property| property.value)
    }

    /// The first of these properties that is an id: a number, or a text without its leading `#`.
    /// Placeholders such as `undefined` are none.
    pub fn id(&self, names: &[&str]) -> Option<Cow<'a, str>> {
        names.iter().find_map(|name| id_of(self.value(&[name])?))
    }

    /// Whether the name of the event has one of these words.
    pub fn has_word(&self, words: &[&str]) -> bool {
        aliases::words_of(&self.event).any(|own| words.iter().any(|word| word.as_bytes() == own))
    }

    /// The last word of the name of the event.
    pub fn verb(&self) -> &str {
        let last = aliases::words_of(&self.event).next_back().unwrap_or_default();
        &self.event[self.event.len() - last.len()..]
    }

    /// The values of its annotation that count: those that the sender has not given.
    pub fn inferred(&self) -> Option<Inference> {
        let Inference { sentiment, emotion, topic, leaving } =
            self.interaction.annotation()?.inference;
        let lacks = |name| self.value(&[name]).is_none();
        Some(Inference {
            sentiment: sentiment.filter(|_| lacks("sentiment")),
            emotion: emotion.filter(|_| lacks("emotion")),
            topic: topic.filter(|_| lacks("topic")),
            leaving: leaving && self.value(&["leaving"]) != Some(&Value::Bool(false)),
        })
    }

    /// Whether a key other than a server's has sent it.
    pub fn is_public(&self) -> bool {
        self.interaction.trust != Trust::Server
    }

    /// Whether it was stated about the customer, and not tracked.
    pub fn is_statement(&self) -> bool {
        self.interaction.message_id.is_of_statement()
    }
}

/// The id in a value, as [`Reading::id`] reads it.
pub fn id_of(value: &Value) -> Option<Cow<'_, str>> {
    match value {
        Value::Int(number) => Some(Cow::Owned(number.to_string())),
        Value::String(text) | Value::Decimal(text) => id_in(text).map(Cow::Borrowed),
        _ => None,
    }
}

/// Whether an id is too long for two systems to give it out. Two help desks both have a ticket 7.
pub fn is_unique(id: &str) -> bool {
    id.chars().count() >= UNIQUE_ID_CHARS_MIN
}

/// A text without its leading `#`, unless it is a placeholder such as `undefined`.
pub fn id_in(text: &str) -> Option<&str> {
    const PLACEHOLDERS: [&str; 8] = ["", "-", "null", "undefined", "none", "n/a", "nan", "unknown"];
    let id = text.trim().trim_start_matches('#');
    let is_placeholder = PLACEHOLDERS.iter().any(|one| one.eq_ignore_ascii_case(id));
    (!is_placeholder).then_some(id)
}
