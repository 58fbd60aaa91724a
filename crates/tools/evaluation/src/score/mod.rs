//! The score of a partition: its agreement with a truth that names the person behind each message.
//!
//! ```text
//! truth ──┐
//! owners ─┼─► Tally ─► joint counts ───► scores ─► ScoreReport
//! export ─┘     ├────► the oracle's ───────┤
//!               ├────► the bound's ────────┤
//!               └────► messages ─► harm ───┘    of the export, and of flat matching
//! ```
//!
//! - Everything that is known of the partition comes from one export, so from one snapshot.
//! - Whatever is not scored is counted and reported.

mod bound;
mod components;
mod flat_matching;
mod harm;
mod message;
mod numbering;
mod oracle;
mod owners;
mod partition_scores;
mod report;
mod signs;
mod table;
mod tally;
#[cfg(test)]
mod tests;
mod truth;

pub use harm::HarmReport;
pub use message::Content;
pub use owners::Owners;
pub use report::{
    BCubedReport, BoundReport, LargestReport, MessagesReport, MixedProfile, OracleReport,
    PairwiseReport, PersonsReport, ScoreReport, SpreadReport,
};
pub use tally::{ClassCount, Tally};
pub use truth::Truth;
