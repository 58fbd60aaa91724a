//! The end of personal data: erasure, retention, and the undo of an import.
//!
//! ```text
//! erasure:    request ─► fence ─► plan ─┐                ┌─► traces ─► search ─► scrub, backups
//!                                       ├─► revisions ───┤
//! retention:  policy ─► daily sweep ────┘                └─► rollups, evidence, graph, feed
//! ```
//!
//! - The leader of the registry selects the rows, and commands name each of them.
//! - Every step can be repeated, so a new leader continues from the rows of the registry.
//! - Safeguards take the place of evidence before it goes, so nobody else gains anything.
//! - A profile remains the fold of the stored interactions.
//! - An undo uses the same revisions. Its caller drives it, and it needs no safeguards.
//!
//! `docs/internals/erasure.md` gives the reasons.

mod erasure;
mod gauges;
mod imports;
mod lifecycle;
mod metrics;
mod retention;
mod reviser;
mod rows;
mod safeguards;
mod scrub;

pub use erasure::eraser::Eraser;
pub use erasure::progress::ErasureTracker;
pub use lifecycle::Lifecycle;
pub use retention::sweeper::RetentionSweeper;
pub use scrub::Scrubber;
