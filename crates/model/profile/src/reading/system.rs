//! The system of the ids in a message: its source, or the one that it names.

use std::borrow::Cow;

use serde::{Deserialize, Serialize};

use super::Reading;

/// The property by which a server names the system of the ids in a message.
pub const ID_SYSTEM: &str = "id_system";

/// The system of the ids in a message, as far as the message tells it.
#[derive(Debug, Clone, Default, PartialEq, Eq, PartialOrd, Ord, Serialize, Deserialize)]
pub enum System {
    /// It comes through a key or a token, which can repeat the ids of any system.
    #[default]
    Source,
    /// It comes through a connector, which speaks for one account at a vendor.
    Connector,
    /// It names its system.
    Named(String),
}

impl System {
    pub(crate) fn of(reading: &Reading<'_>) -> Self {
        if reading.is_public() {
            return Self::Source;
        }
        if let Some(name) = reading.id(&[ID_SYSTEM]) {
            return Self::Named(name.into_owned());
        }
        if reading.is_of_connector() { Self::Connector } else { Self::Source }
    }
}

impl<'a> Reading<'a> {
    /// Whether a connector has sent it, which begins each message id with its name.
    pub(super) fn is_of_connector(&self) -> bool {
        let interaction = self.interaction;
        let rest = interaction.message_id.as_str().strip_prefix(interaction.source.as_str());
        !self.is_public() && rest.is_some_and(|rest| rest.starts_with(':'))
    }

    /// The name of the system of its ids: the one that a server names, or else its source.
    pub fn system(&self) -> Cow<'a, str> {
        let named = self.id(&[ID_SYSTEM]).filter(|_| !self.is_public());
        named.unwrap_or_else(|| self.interaction.source.as_str().into())
    }
}
