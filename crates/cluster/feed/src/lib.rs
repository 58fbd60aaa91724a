//! The feeds through which changes reach the rest of the system.
//!
//! The *local feed* has one row for each log entry that changed something, of every group, on every
//! node. The state machines write it in the batch of the entry. Everything that a node derives from
//! its state follows it, and so do clients that keep a copy of the profiles.
//!
//! ```text
//! apply ─► state, feed row, applied index ─► news ─► index published
//!             │                                │
//!             └─────────► Feed::after ◄────────┴─ readers, each with a cursor
//! ```
//!
//! The *outbox* of an anchors group has evidence for the identity groups.
//!
//! ```text
//! anchors-k  ── outbox rows ──►  Outbox::after  ──►  IdentityCommand::Observe  ──►  identity-j
//!     ▲                                                                                │
//!     └──────── a reply waits until  Watermarks::wait  ◄── watermark row of anchors-k ─┘
//! ```
//!
//! - Notifications are hints; the tables are the truth. A lost notification costs time but no data,
//!   because readers read the table again.
//! - The newest rows of an outbox are also kept in memory. Readers that lag behind, or that start
//!   after a restart, read the table.
//! - Positions and watermarks only increase.
//! - Delivery is at least once. The identity state machine skips rows up to its watermark, and a
//!   reader of the local feed applies a change twice without harm.
//! - Every page is bounded in rows and bytes.

mod backlog;
mod copy;
mod feed;
mod holds;
mod news;
mod outbox;
mod recent;
mod revisions;
mod trim;
mod watermark;
mod watermarks;
mod writer;

pub use acquaint_storage::row::FeedCursor;
pub use backlog::Backlog;
pub use copy::FeedCopy;
pub use feed::{Feed, FeedPage, NextChange, WorkspaceFeed};
pub use holds::FeedHolds;
pub use news::FeedNews;
pub use outbox::{Outbox, OutboxPage, PageLimits};
pub use recent::{Recent, row_bytes};
pub use revisions::Revisions;
pub use trim::FeedBounds;
pub use watermark::{Gap, Watermark};
pub use watermarks::Watermarks;
pub use writer::FeedWriter;
