//! Evidence of sources, and the revocation of a source.
//!
//! ```text
//! stored evidence ─┬─ of a source in force ──► counted
//!                  └─ of a revoked source ───► not counted
//! ```
//!
//! - The stored state of a (strand, source) is complete, whether it is counted or not. The index
//!   entries of its vertices exist exactly while it is counted.
//! - A source can be an import of millions of messages, so its strands are processed in parts. New
//!   evidence of the source is counted according to the facts in force, so the parts can be
//!   processed in any order and more than once.

use std::sync::Arc;

use crate::intake::evidence_counts::replace_evidence;
use crate::model::{Evidence, KeyId, RowKey, RowPrefix, SourceId, Stage};
use crate::store::graph::Graph;
use crate::worklist::Worklist;

/// The number of strands that one task processes at a time.
const STRANDS_MAX: usize = 64;

/// Replaces the stored state of a (strand, source), and counts the new one if its source is not
/// revoked. `None` is the absence of evidence.
pub(crate) fn store<E>(
    graph: &mut Graph<'_, E>,
    old: Option<&Arc<Evidence>>,
    new: Option<&Arc<Evidence>>,
    work: &mut Worklist,
) -> Result<(), E> {
    let Some(any) = new.or(old) else {
        return Ok(());
    };
    let (strand, source) = (any.strand, any.source.id());
    let (row, by_source) =
        (RowKey::Evidence { strand, source }, RowKey::SourceStrand { source, strand });
    match new {
        Some(new) => {
            graph.put(row, new.clone())?;
            if old.is_none() {
                graph.put(by_source, new.source.clone())?;
            }
        }
        None => {
            graph.delete(row)?;
            graph.delete(by_source)?;
        }
    }
    let is_settled = graph.pending_before()? == 0 && !work.contains(Stage::SOURCE, KeyId(source.0));
    if is_settled && graph.revoked(source)?.is_none() {
        // All evidence of the source is counted, so the index entry need not be read.
        return replace_evidence(graph, old, new, work);
    }
    count(graph, old, new, work)
}

/// Counts a state of a (strand, source) instead of the old one.
pub(crate) fn count<E>(
    graph: &mut Graph<'_, E>,
    old: Option<&Arc<Evidence>>,
    new: Option<&Arc<Evidence>>,
    work: &mut Worklist,
) -> Result<(), E> {
    let Some(any) = new.or(old) else {
        return Ok(());
    };
    let is_revoked = graph.revoked(any.source.id())?.is_some();
    let counted = match old {
        Some(old) if graph.counts(old)? => Some(old),
        _ => None,
    };
    replace_evidence(graph, counted, new.filter(|_| !is_revoked), work)
}

/// Withholds or restores evidence of a source, after a fact about it changed. Returns the key from
/// which to continue, if there is more.
pub(crate) fn apply_revocation<E>(
    graph: &mut Graph<'_, E>,
    source: SourceId,
    after: Option<RowKey>,
    work: &mut Worklist,
) -> Result<Option<RowKey>, E> {
    let rows = graph.scan(&RowPrefix::SourceStrands(source), after.as_ref(), STRANDS_MAX)?;
    let last = (rows.len() == STRANDS_MAX).then(|| rows.last().map(|(key, _)| *key)).flatten();
    for (key, _) in rows {
        if let RowKey::SourceStrand { source, strand } = key
            && let Some(evidence) = graph.evidence(&RowKey::Evidence { strand, source })?
        {
            count(graph, Some(&evidence), Some(&evidence), work)?;
        }
    }
    Ok(last)
}
