//! The score of a partition: its agreement with a truth that names the person behind each message.
//!
//! ```text
//! truth ──┐
//! owners ─┼─► Tally ─► joint counts ───► scores ─► ScoreReport
//! export ─┘     ├────► the oracle's ───────┤
//!               └────► the bound's ────────┘
//! ```
//!
//! - Everything that is known of the partition comes from one export, so from one snapshot.
//! - Whatever is not scored is counted and reported.

mod bound;
mod components;
mod numbering;
mod oracle;
mod owners;
mod partition_scores;
mod report;
mod table;
mod tally;
mod truth;

pub use owners::Owners;
pub use report::{
    BCubedReport, BoundReport, LargestReport, MessagesReport, MixedProfile, OracleReport,
    PairwiseReport, PersonsReport, ScoreReport, SpreadReport,
};
pub use tally::{ClassCount, Tally};
pub use truth::Truth;
