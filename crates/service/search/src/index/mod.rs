//! The index on disk.
//!
//! ```text
//! directory/
//!   7/    a complete index, which serves
//!   8/    one that is being built, and takes its place at the end
//! ```
//!
//! - An index is an ordinary directory of tantivy. Each commit holds the cursor of its writer.
//! - A document whose measures alone have changed is not written again. It gets an amendment.
//! - The last commit of a build marks the index as complete. This is the switch: a crash before it
//!   leaves the old one, and a crash after it the new one.
//! - A directory that is damaged is deleted. Its content is derived, so this only costs a build.

mod amendments;
mod changes;
mod checked_files;
mod index_directory;
mod journal;
mod locator;
mod mirror;
mod schema;
mod scrub;
mod search_index;
mod snapshot;
mod terms;
mod tokenizer;

use acquaint_profile::{ProfileId, WorkspaceId};

pub use mirror::Mirror;
pub use scrub::IndexScrub;
pub use search_index::{IndexSize, Options, SearchIndex, Update};

pub(crate) use amendments::{Amendments, Placed, SegmentAmendments};
pub(crate) use schema::Schema;
pub(crate) use snapshot::Snapshot;
pub(crate) use terms::{
    Class, DUE, PHONE, START_CHARS_MAX, Terms, ValueTerm, last_member, phone_digits, phone_parts,
    value_terms,
};

/// The key of a document.
type Profile = (WorkspaceId, ProfileId);
