//! The messages of a file as they are sent, with their line numbers and derived ids.

mod contact_id;
mod entries;
mod entry;
mod exported;
mod float_ids;
mod lines;
mod message_id;
mod table_lines;

pub(crate) use contact_id::{ADDRESSES, identifier, identifiers, name_hash};
pub(crate) use entries::Entries;
pub use entry::{Entry, Item, Reject};
pub use exported::{Exported, Restored};
pub use lines::Lines;
pub(crate) use message_id::derive as derive_id;
