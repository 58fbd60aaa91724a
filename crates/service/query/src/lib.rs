//! The reads of customers.
//!
//! ```text
//! lookup ─► cached answer? ─┬─► small, disk is quick? ─► on the thread of the request
//! short page of a timeline ─┘       └ no ─┐
//! every other read ───────────────────────┴─► pool: fair between workspaces, bounded
//! ```
//!
//! - Every query reads one consistent view. A lookup uses point reads and short ranges
//!   ([`ReadContext`]).
//! - Every query has a budget of bytes (`read.bytes_max`), for the rows and for the response. A
//!   profile or a page that exceeds its part of it is truncated and marked as such. Everything else
//!   fails.
//! - A query ends when its caller has gone.
//! - Every query names its action in the audit log.
//! - Every query has a `Disclosure`: what its caller may see.

pub mod accounts;
mod addressee;
pub mod changes;
mod context;
mod disclosed;
pub mod erased;
pub mod explain;
mod fold;
mod identity_rows;
mod lookup;
mod metrics;
mod options;
pub mod parsed;
pub mod profile_api;
mod profile_changes;
mod query;
mod recall;
pub mod record;
pub mod render;
mod safeguards;
mod story;
mod tally;
mod threads;
pub mod timeline;

pub use addressee::{Addressee, CLAIMANTS_MAX, Claimants, Holders, Reach, SharersPage};
pub use changes::ChangesPage;
pub use context::ReadContext;
pub use disclosed::{identifiers, is_complete};
pub use fold::anchor_consents::AnchorConsents;
pub use fold::attribution::Attribution;
pub use fold::extent::{Part, certain};
pub use fold::shelves::Depth;
pub use fold::{Fold, Folded, astray};
pub use lookup::one;
pub use options::{
    AuditFilters, ExperienceFields, LookupOptions, TimelineOptions, page_size, profile_key,
};
pub use query::Query;
pub use recall::RecallOptions;
pub use render::customer_name;
pub use render::event_names::EventNames;
pub use render::experience::{MEASURED_DATA, json_number};
pub use render::notes::{self, notes};
pub use story::{Past, Steps, StoryOptions, StoryPart, Told, WholeStory};
pub use threads::names_sharers;
