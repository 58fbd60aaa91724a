//! Runs with layouts: nine nodes in three zones, between which the boards move.
//!
//! ```text
//! one node ─► nine ─► new layouts, and faults at the steps of their moves ─► settled
//!          ─► a zone is lost ─► every board takes writes ─► a layout on six nodes ─► settled
//! ```

pub(crate) mod growth;
pub(crate) mod interruptions;
pub(crate) mod reference;
pub(crate) mod settled;
