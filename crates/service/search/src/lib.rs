//! The search index: customers by half a name, a misspelt address, the last digits of a number, a
//! word from a chat.
//!
//! ```text
//! ProfileDocument ─► terms ─► index on disk ◄─ plan ◄─ query
//!                                  │
//!                                  └─► page ─► highlights, explanations
//! ```
//!
//! - [`SearchIndex`] is derived data: it can be deleted at any time, and built again from the
//!   profiles. [`Update`] changes it together with the cursor of its writer, so that the writer
//!   continues exactly there after a crash.
//! - A [`Searcher`] is for one workspace and one [`Visibility`]. Both are a part of every lookup in
//!   the dictionary, so a query cannot leave them out.
//! - A score depends on the query, the profile and the time, not on other profiles. It is therefore
//!   the same on every node, and can be explained from the profile alone.
//! - The crate knows neither the store nor the node. No other crate names tantivy.
//!
//! | module | contents |
//! |---|---|
//! | `text` | words, in the forms in which they are compared |
//! | `passages` | the searchable part of a long history |
//! | `index` | the index on disk, its terms, its updates |
//! | `query` | the query language |
//! | `searcher` | plans, scores, pages, highlights |

mod activity;
mod document;
mod error;
mod field;
mod index;
mod measure;
mod passages;
mod period;
mod query;
mod searcher;
mod span;
mod text;
mod visibility;

pub use activity::Activity;
pub use document::{
    Named, ProfileDocument, Reference, TEXT_BYTES_MAX, VALUE_BYTES_MAX, VALUES_MAX,
};
pub use error::Error;
pub use field::{Field, path_root};
pub use index::{IndexScrub, IndexSize, Mirror, Options, SearchIndex, Update};
pub use measure::Measure;
pub use passages::Passages;
pub use period::Period;
pub use query::QueryError;
pub use searcher::Searcher;
pub use visibility::Visibility;
