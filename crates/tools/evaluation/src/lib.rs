//! Evaluation of identity: scores against a truth, the order test, and the effect of other rules.
//!
//! ```text
//! truth, owners, export lines ─► Tally ─► ScoreReport
//! evidence lines ─► LiveEvidence ─┬─► test_orders ─► OrdersReport
//!                                 └─► what_if ─────► WhatIfReport
//! ```
//!
//! - Everything is computed in memory from the lines that a node exports; no node is changed.
//! - The same input gives the same report: examples are drawn in order of hash, random orders from
//!   a seed.
//! - Reports are data. The caller reads the files, sends the requests and prints the results.

mod error;
#[cfg(test)]
mod fixtures;
mod in_memory;
mod live_evidence;
mod orders;
mod score;
mod what_if;

pub use error::{EvaluationError, Malformed};
pub use live_evidence::{EvidenceReader, LiveEvidence};
pub use orders::{OrdersReport, test_orders};
pub use score::{
    BCubedReport, BoundReport, ClassCount, Content, HarmReport, LargestReport, MessagesReport,
    MixedProfile, OracleReport, Owners, PairwiseReport, PersonsReport, ScoreReport, SpreadReport,
    Tally, Truth,
};
pub use what_if::{
    Agreement, Example, LargestProfile, Link, MergesReport, MovesReport, Ownership, PartExample,
    SideReport, SplitsReport, WhatIfReport, what_if,
};
