//! One consistent view of a workspace, and the way from a key to the stored data of its customer.
//!
//! ```text
//! key ─► profile ─► what the key reaches ─┬─► fold of the rollups
//!                                         ├─► interactions, story
//!                                         └─► addressee of a statement
//! ```
//!
//! Reads, writes and the workers that derive data all use it. It renders no response, and does not
//! know segments or measures.
//!
//! - Every read has one view, a [`ReadContext`], with a `Disclosure`: what its caller may see.
//! - Every request has a budget of bytes (`read.bytes_max`), for the rows and for the response. A
//!   profile or a page that exceeds its part of it is truncated and marked as such. Everything else
//!   fails.
//! - A read ends when its caller has gone, and names its action in the audit log ([`Reads`]).

mod addressee;
mod audited;
mod contact;
mod context;
mod dependencies;
mod disclosed;
mod fold;
mod identity_rows;
mod keys;
pub mod notes;
mod parameters;
mod reads;
mod safeguards;
mod samples;
mod story;
mod things;
pub mod timeline;
mod vertices;

pub use addressee::linked::Linked;
pub use addressee::{Addressee, CLAIMANTS_MAX, Claimants, Holders, Reach, SharersPage};
pub use context::{ReadContext, unwritten};
pub use dependencies::Dependencies;
pub use disclosed::{identifiers, is_complete};
pub use fold::anchor_consents::AnchorConsents;
pub use fold::attribution::{Attribution, current_profile};
pub use fold::compared::Compared;
pub use fold::extent::{Part, certain, extent};
pub use fold::kept::{Row, TimelinePosition, position_of};
pub use fold::shelves::{Depth, Place, Shelves};
pub use fold::{Fold, Folded, astray, interactions_at_once, lags};
pub use keys::{ID_TYPES, namespace_of, profile_id, profile_key};
pub use notes::notes;
pub use parameters::{check_page, page_size, parse_time, time};
pub use reads::pool::ReadPool;
pub use reads::{Reads, names_sharers};
pub use samples::{first_message, sample_message_ids};
pub use story::index::shelves;
pub use story::{Told, WholeStory};
pub use things::Held;
pub use things::thing::{HOLDERS_MAX, Thing, ThingMessage};
pub use timeline::event_names::{EventNames, event_name};
pub use timeline::options::TimelineOptions;
