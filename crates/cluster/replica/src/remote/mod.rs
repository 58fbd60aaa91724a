//! The anchors groups that a layout puts on other nodes.
//!
//! ```text
//! View ─► views ──────┐                ┌─ a held view of the rows
//! feed ◄─ feed_copier ├─► Question ─► host ─ its feed
//! waits ──────────────┘                └─ its outbox
//! ```
//!
//! Every node has the registry, the identity groups and all feeds. Lookups, search, segments and
//! changes therefore run as without a layout, and only their reads of anchors leave the node.

pub(crate) mod feed_copier;
pub(crate) mod host;
pub(crate) mod layout_reader;
mod question;
pub(crate) mod views;
mod waits;
