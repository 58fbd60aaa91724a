//! The senders of messages.

use serde::{Deserialize, Serialize};

use crate::reading::{Reading, System};

/// The origin of a message. Servers come first.
#[derive(Debug, Clone, PartialEq, Eq, PartialOrd, Ord, Serialize, Deserialize)]
pub struct Sender {
    /// Whether its key is not a server's.
    pub public: bool,
    /// The name of the write key or import.
    pub source: String,
    /// The system of its ids.
    pub system: System,
}

impl Sender {
    /// The sender of an interaction.
    pub fn of(reading: &Reading<'_>) -> Self {
        Self {
            public: reading.is_public(),
            source: reading.interaction.source.clone(),
            system: System::of(reading),
        }
    }
}
