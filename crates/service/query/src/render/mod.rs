//! Profiles and interactions as JSON.
//!
//! - Lists are sorted and times have the form of RFC 3339, so equal profiles give equal bytes.
//! - A renderer needs to know what the caller may see: a
//!   [`Disclosed`](acquaint_access::Disclosed) customer.

pub(crate) mod accounts;
mod body;
mod computed;
mod evaluated;
pub(crate) mod event_names;
pub(crate) mod experience;
mod identifiers;
mod interaction;
mod name;
pub mod notes;
mod profile;
mod statements;
pub mod story;
pub(crate) mod trait_rules;

use acquaint_error::Error;
use acquaint_profile::{Day, IdentifierId, ProfileId};

pub use evaluated::ExperienceJson;
pub(crate) use identifiers::identifiers;
pub use interaction::{exported, interaction, stored_interaction, traits};
pub use name::customer_name;
pub(crate) use name::stated_name;
pub use profile::{ProfileJson, ProfileLine};

/// The text of a profile id.
pub fn profile_id(id: acquaint_identity::IdentifierId) -> String {
    ProfileId(IdentifierId(id.0)).to_string()
}

/// A day as a date, `2026-01-31`.
pub(crate) fn date(day: Day) -> String {
    day.to_string()
}

/// The error for a response that cannot be serialized.
pub fn unwritten(error: serde_json::Error) -> Error {
    Error::Inconsistent(format!("cannot write a response: {error}"))
}
