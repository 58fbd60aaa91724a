//! The reads of one customer: lookups, timelines, stories, recall, accounts and explanations.
//!
//! `acquaint-customer-view` finds the data and runs the reads. This crate evaluates the customer,
//! renders the responses, and caches those of lookups.

mod accounts;
pub mod explain;
mod lookup;
mod metrics;
mod options;
pub mod parsed;
pub mod profile_api;
mod query;
mod recall;
mod record;
pub mod render;
mod story_page;
mod story_places;
mod tally;
pub mod timeline_page;

pub use accounts::ties::account_ties;
pub use lookup::one;
pub use options::{AuditFilters, ExperienceFields, LookupOptions};
pub use query::Query;
pub use recall::RecallOptions;
pub use record::lookup::recorded_past;
pub use record::past::{Past, past_without_events, stored_past};
pub use record::{Record, current_record, past_in};
pub use render::customer_name;
pub use render::experience::{MEASURED_DATA, json_number};
pub use story_page::StoryPart;
