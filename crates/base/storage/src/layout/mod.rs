//! The layout of the rows in RocksDB, which stores several rows in one *record*.
//!
//! ```text
//! row: scope | table | id | rest ─┬─► CF packs     scope | id: all small tables of this id
//!                                 ├─► CF history   rows that are written once
//!                                 └─► CF rows      all others
//! ```
//!
//! - A *pack* holds the rows of an anchor, of a vertex, or of one command in an outbox. A record
//!   costs RocksDB far more than its bytes, and a range within a pack needs no iterator.
//! - A table that outgrows its limit in a pack is *spilled*: from then on its rows are *loose*,
//!   with a record each. The work for a kiosk or a huge customer therefore stays bounded.
//! - Records have the [compact form](crate::compact). The cache holds them expanded.
//! - The layout is local to a node. Readers, digests and backups see rows, so two replicas may
//!   spill differently, and the limits can change without a migration.

#[cfg(test)]
mod form_tests;
mod history;
mod load;
mod marks;
mod pack;
mod place;
mod reader;
#[cfg(test)]
mod tests;
mod walk;
mod writer;

#[cfg(test)]
pub(crate) use pack::Pack;
pub use pack::expanded_record;
pub(crate) use place::{ShortKey, owner_of, owner_of_range, thing_of};
pub(crate) use reader::{Reader, Records};
pub(crate) use writer::{Changed, write_rows};
