//! The public API of Acquaint: requests, responses and errors, independent of storage.
//!
//! Servers write these types and clients read them, so the two always agree.
//!
//! - [`Service`] has one method per use case. The node and the HTTP client implement it.
//! - [`operations`] declares the plain ones, with their routes.
//! - [`tracking`] has messages and their verdicts. A [`tracking::Message`] accepts the variations
//!   between the SDKs.
//! - [`profiles`] has profiles, timelines, explanations and facts.
//! - [`accounts`] has companies and households.
//! - [`story`] has orders, matters and conversations.
//! - [`experience`] has measures, journeys, segments and their transitions.
//! - [`review`] has the open cases of identity, recent merges, and the preview of a fact.
//! - [`context`] has the context of a customer for a conversation.
//! - [`search`] has the search for customers, and [`changes`] their changes and webhooks.
//! - [`cluster`] has nodes, groups and consistency levels.
//! - [`keys`] has access keys, and [`privacy`] the policy for their purposes.
//! - [`audit`] has the audit log.
//! - [`erasure`] has erasures and their receipts, and [`retention`] the periods of data.
//! - [`imports`] has the runs of imports, and their undo.
//! - [`ErrorCode`] lists the stable error codes. Each has a page in `docs/errors/`.
//! - [`Position`], [`PageToken`], [`search::SearchPage`] and [`changes::ChangeCursor`] are opaque
//!   tokens with a checksum. A damaged token is always rejected. Positions and cursors name the
//!   data that they refer to ([`TokenOrigin`]).
//! - [`limits`] lists all limits.
//!
//! Invariants:
//!
//! - Names of JSON members are in camelCase; codes and enum values are in snake_case.
//! - Amounts of money are decimal strings. Scores are fixed-point integers, written as JSON
//!   numbers. This crate does no floating-point arithmetic on them.

pub mod accounts;
pub mod audit;
pub mod changes;
pub mod cluster;
pub mod context;
mod error_code;
pub mod experience;
#[cfg(test)]
mod fuzz;
pub mod keys;
mod lifecycle;
pub mod limits;
pub mod operations;
mod page_token;
mod position;
pub mod privacy;
mod profile_key;
pub mod profiles;
mod read_options;
pub mod review;
pub mod search;
mod service;
mod service_error;
mod shown_pages;
pub mod story;
mod token;
pub mod tracking;

pub use cluster::warning::WarningBody;
pub use error_code::{ErrorBody, ErrorCode, ErrorDetail, Successors};
pub use lifecycle::{erasure, imports, retention, scrub};
pub use page_token::PageToken;
pub use position::Position;
pub use profile_key::{ProfileKey, ProfileKeyError};
pub use profiles::{ProfileQuery, TimelineQuery};
pub use read_options::ReadOptions;
pub use service::{NdjsonStream, Reply, Service};
pub use service_error::ServiceError;
pub use shown_pages::{ListChanged, Shown, ShownPages};
pub use token::{TokenError, TokenOrigin};
