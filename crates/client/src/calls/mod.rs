//! The calls of the HTTP API: one method per route.
//!
//! `declared` has those of the table of operations. The others have a special header, format or
//! query string, or send several requests.

mod customers;
mod declared;
mod overview;
pub(crate) mod personalization;
mod statements;
mod workspace;
