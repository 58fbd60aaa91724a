//! The search for customers, and the index that it reads.
//!
//! ```text
//! reader of the feed ─► documents ─► queue ─► Indexing ─► search index ◄─ Search::search
//!                                                ▲
//!          whole workspaces: for a new index, and after a change of their rules
//! ```
//!
//! - The index is derived data. Its directory can be deleted, which only costs a new build.
//! - Lookups never read it.

mod directory;
mod document;
mod error;
mod feeding;
mod indexer;
mod indexing;
mod metrics;
mod progress;
mod queue;
mod search;
mod story;
mod story_cache;
mod visibility;

pub use acquaint_search::IndexScrub;
pub use document::person_document;
pub use error::index_error;
pub use indexer::SearchIndexer;
pub use search::Search;
