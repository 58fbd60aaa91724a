//! The effect of other rules: two partitions of the same evidence, and their differences.
//!
//! ```text
//! evidence ─┬─► partition under the live rules ─┐
//!           └─► partition under the new rules ──┴─► comparison ─► report
//! ```
//!
//! - The live partition is computed, too. Its digest tells whether it equals the node's.
//! - Examples are drawn in order of vertex, which is a keyed hash: the same evidence and rules give
//!   the same examples.

mod comparison;
mod examples;
mod partition;
mod report;
#[cfg(test)]
mod tests;
mod words;

use acquaint_identity::{Memory, Rules};
use acquaint_storage::PartitionDigest;
use data_encoding::HEXLOWER;

use self::comparison::Comparison;
use self::examples::Examples;
use self::partition::Partition;
use crate::error::EvaluationError;
use crate::in_memory::{self, infallible};
use crate::live_evidence::LiveEvidence;

pub use partition::Ownership;
pub use report::{
    Agreement, Example, LargestProfile, Link, MergesReport, MovesReport, PartExample, SideReport,
    SplitsReport, WhatIfReport,
};

/// Compares the live partition with that under new rules, and draws so many examples.
///
/// # Errors
/// A fact of the node is refused, or a partition cannot be computed.
pub fn what_if(
    live: &LiveEvidence,
    new: &Rules,
    examples_max: usize,
) -> Result<WhatIfReport, EvaluationError> {
    let new = &Rules { matching: live.rules.matching.clone(), ..new.clone() };
    let (before, after) = both(live, new)?;
    let sides = (Partition::of(&before, &live.rules), Partition::of(&after, new));
    let comparison = Comparison::of(&sides.0, &sides.1);
    let examples =
        Examples { before: (&before, &live.rules, &sides.0), after: (&after, new, &sides.1) };
    Ok(WhatIfReport {
        rules: live.rules.changes_to(new),
        agreement: agreement(live, &before),
        before: examples.summary(&sides.0),
        after: examples.summary(&sides.1),
        merges: comparison.merges_report(),
        splits: comparison.splits_report(),
        moves: comparison.moves_report(),
        examples: examples.draw(&comparison, examples_max),
    })
}

/// Both partitions, at the same time.
fn both(live: &LiveEvidence, new: &Rules) -> Result<(Memory, Memory), EvaluationError> {
    let compute = |rules| in_memory::partition(rules, &live.evidence, &live.facts);
    std::thread::scope(|scope| {
        let after = scope.spawn(|| compute(new));
        let before = compute(&live.rules)?;
        let after = after.join().map_err(|_| EvaluationError::Panicked)??;
        Ok((before, after))
    })
}

/// Compares the computed live partition with that of the node.
fn agreement(live: &LiveEvidence, before: &Memory) -> Agreement {
    let computed = infallible(PartitionDigest::of(before)).digest;
    if HEXLOWER.encode(&computed) == live.partition.digest {
        Agreement::Same
    } else if live.partition.pending {
        Agreement::Pending
    } else {
        Agreement::Differs
    }
}
