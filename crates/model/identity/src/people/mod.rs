//! The partition of people's identifiers into profiles, and what it depends on.

pub(crate) mod candidates;
pub(crate) mod co_occurrence;
mod component;
mod lent_days;
mod login_evidence;
pub(crate) mod mailbox;
mod parties;
pub(crate) mod partition;
pub(crate) mod proxy;
pub(crate) mod refusal;
pub(crate) mod region;
pub(crate) mod region_reader;
pub(crate) mod repair;
mod replaced;
pub(crate) mod sighting;
pub(crate) mod staff;
mod succession;
pub(crate) mod traits;
pub(crate) mod users;
