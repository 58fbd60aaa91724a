//! The import of interactions from a file; safe to repeat.
//!
//! ```text
//! file ─► gunzip ─► UTF-8 ─► lines ─► batches ─┬─► POST /v1/batch ─┐
//!                              │               ├─► POST /v1/batch ─┼─► verdicts ─► summary, notes
//!                              │               └─► …               │
//!                              └───────────── rejects ─────────────┴─► rejects file
//! ```
//!
//! A caller takes these steps:
//!
//! 1. [`decompressed`] and [`File::open`] read a file with the user's [`Settings`]. They block.
//! 2. [`File::check`] compares a [`Proposal`] with the workspace. One with a [`Question`] must not
//!    be sent: [`Settings::answer`] and [`File::reopen`] give the next. [`File::preview`] and
//!    [`File::flags`] show the [`Effect`] and the mapping.
//! 3. [`load`] sends the [`Lines`] of the file and the facts of an export, writes [`Rejects`], and
//!    returns a [`Summary`].
//!
//! The crate prints nothing. Its messages name a setting by its flag in `acquaint import`.
//!
//! - A message without an id gets one derived from its line, so a repeated import adds nothing.
//! - A message with an email, a phone or an external id, but no user or anonymous id, gets an
//!   anonymous id derived from these.
//! - Several batches are in flight, since their order does not matter.
//! - Every line is accepted, duplicate, retried, rejected or erased. A batch with an unknown
//!   outcome is sent again.
//! - Memory is bounded by the batches in flight, by the facts of an export, and by the rows of a
//!   snapshot. What else must be known of earlier lines is in temporary files.
//! - An export is restored as it was.
//!
//! | folder | subject |
//! |---|---|
//! | `text` | bytes as lines, CSV rows and JSON values |
//! | `tables` | the header and the data rows of a text or a workbook |
//! | `mail` | the mails of a file or a folder, their threads and sides |
//! | `values` | numbers, dates and lists in cells |
//! | `mapping` | the targets of columns, and a row as a message |
//! | `proposal` | a mapping from the names and the values of columns |
//! | `messages` | the finished messages, with their derived ids |
//! | `effect` | the customers, money and consents that the messages change |
//! | `snapshot` | the changes since the last run of a repeated list |
//! | `transfer` | batches, retries, rejects and the summary |
//! | `upload` | the same steps within a node, for the console |

mod disk_map;
mod effect;
mod error;
mod file;
#[cfg(test)]
mod file_tests;
#[cfg(test)]
mod fuzz;
#[cfg(test)]
mod guess_tests;
#[cfg(test)]
mod kind_tests;
mod mail;
mod mapping;
mod messages;
#[cfg(test)]
mod opt_out_tests;
mod order_part;
mod preview;
mod proposal;
mod replay;
mod settings;
#[cfg(test)]
mod shape_tests;
pub mod snapshot;
mod tables;
mod text;
mod transfer;
pub mod upload;
mod values;
mod warnings;

pub use effect::{Comparison, Consents, Customers, Effect, Totals};
pub use error::Error;
pub use file::File;
pub use mapping::{Assignment, Formats, Kind};
pub use messages::{Entry, Exported, Item, Lines, Reject, Restored};
pub use order_part::OrderPart;
pub use preview::Preview;
pub use proposal::{Choice, MappedColumn, Proposal, Question};
pub use settings::{Flag, Format, Settings};
pub use tables::kept_rows::KeptRows;
pub use text::{Encoding, Source, decompressed, encoding_of};
pub use transfer::{Options, Rejects, Summary, load, with_retries};
pub use values::numbers::Decimal;
pub use values::{DateOrder, Dates, time_zone};
pub use warnings::Warnings;
