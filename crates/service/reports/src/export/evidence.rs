//! Exports the inputs of the partition as NDJSON: rules, facts in force and evidence. The last line
//! is the digest of the partition.
//!
//! - These lines are sufficient to compute the partition again, in another order or by other rules.
//! - All lines come from one view, so the digest belongs to exactly this evidence.

use acquaint_api::profiles::{EvidenceLine, PartitionBody};
use acquaint_customer_view::ReadContext;
use acquaint_error::Error;
use acquaint_identity::{ALGORITHM, EvidenceIdentifier, Reader, RowKey, RowPrefix, RowValue};
use acquaint_storage::PartitionDigest;
use data_encoding::HEXLOWER;
use serde::Serialize;

use super::chunks::{Chunks, Ended};

/// Rows in one read.
const ROWS: usize = 256;

/// Sends all lines. It blocks, so it needs a thread of its own.
pub(crate) fn write(context: &ReadContext<'_>, mut chunks: Chunks<'_>) -> Result<(), Error> {
    let done = lines(context, &mut chunks);
    chunks.end(done)
}

fn lines(context: &ReadContext<'_>, chunks: &mut Chunks<'_>) -> Result<(), Ended> {
    let serving = &*context.serving_rules().rules;
    let mut rules = json(serving)?;
    rules["algorithm"] = ALGORITHM.into();
    chunks.line(&EvidenceLine::Rules(rules))?;
    for prefix in [RowPrefix::Facts, RowPrefix::Evidence, RowPrefix::AllWithheld] {
        rows(context, &prefix, chunks)?;
    }
    let live = PartitionDigest::of(&context.rows())?;
    chunks.line(&EvidenceLine::Partition(PartitionBody {
        digest: HEXLOWER.encode(&live.digest),
        nodes: live.nodes,
        profiles: live.profiles,
        pending: live.pending,
    }))
}

fn rows(
    context: &ReadContext<'_>,
    prefix: &RowPrefix,
    chunks: &mut Chunks<'_>,
) -> Result<(), Ended> {
    let rows = context.rows();
    let matching = &context.serving_rules().rules.matching;
    let key_of = |one: &EvidenceIdentifier| matching.key_of(one.rank, &one.canonical);
    let mut after: Option<RowKey> = None;
    loop {
        let page = rows.scan(prefix, after.as_ref(), ROWS)?;
        let full = page.len() == ROWS;
        for (key, value) in page {
            after = Some(key);
            match value {
                RowValue::Evidence(evidence) => {
                    let identifiers = evidence.identifiers.iter();
                    chunks.line(&EvidenceLine::Evidence {
                        evidence: json(&evidence)?,
                        keys: json(&identifiers.map(key_of).collect::<Vec<_>>())?,
                    })?;
                }
                // An undone fact has no effect on the partition.
                RowValue::Fact(row) if row.undone.is_none() => {
                    let identifiers = row.fact.statement.ends().into_iter();
                    chunks.line(&EvidenceLine::Fact {
                        fact: json(&row.fact)?,
                        keys: json(&identifiers.map(key_of).collect::<Vec<_>>())?,
                    })?;
                }
                _ => {}
            }
        }
        if !full {
            return Ok(());
        }
    }
}

fn json(value: &impl Serialize) -> Result<serde_json::Value, Error> {
    serde_json::to_value(value)
        .map_err(|error| Error::Inconsistent(format!("cannot export a row: {error}")))
}
