//! Profiles and interactions as JSON.
//!
//! - Lists are sorted and times have the form of RFC 3339, so equal profiles give equal bytes.
//! - A renderer needs to know what the caller may see: a
//!   [`Disclosed`](acquaint_access::Disclosed) customer.

pub(crate) mod accounts;
mod active_days;
mod computed;
mod evaluated;
pub(crate) mod experience;
mod identifiers;
mod interaction;
mod name;
mod profile;
mod statements;
pub mod story;
pub mod time_zone;
pub(crate) mod trait_rules;

use acquaint_profile::Day;

pub use evaluated::ExperienceJson;
pub(crate) use identifiers::identifiers;
pub use interaction::{exported, interaction, stored_interaction, traits};
pub use name::customer_name;
pub(crate) use name::stated_name;
pub use profile::{Assurance, ProfileJson, ProfileLine};

/// A day as a date, `2026-01-31`.
pub(crate) fn date(day: Day) -> String {
    day.to_string()
}
