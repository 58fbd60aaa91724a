//! The reader of changed customers, for data that a node derives from its state.
//!
//! ```text
//! feed ─► Reader ─► changed profiles ─► Workers ─┬─► documents ─► queue of the search index
//!                                     find, fold └─► the evaluator of segments
//! ```
//!
//! - A node has one reader. It never blocks ingest, and its threads yield to requests.
//! - Derived data can be deleted. A new build gives the same answers.

mod change;
mod customer;
mod feed_tail;
mod index;
mod index_feeder;
mod reader;
mod workers;

pub use change::{Change, Changed};
pub use customer::Customer;
pub use feed_tail::{FeedPart, FeedRead, FeedTail, WorkspaceChanges};
pub use index::{Ending, Index, IndexPart};
pub use index_feeder::IndexFeeder;
pub use reader::{Part, Reader};
pub use workers::Workers;
