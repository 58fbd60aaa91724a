//! Evidence of sources, and the revocation of a source.
//!
//! ```text
//! evidence ─┬─ of a source in force ──► counted, under the vertex of its anchor
//!           └─ of a revoked source ───► withheld, under its source
//! ```
//!
//! - The state of a (strand, source) is complete, and in one of the two places.
//! - A source can be an import of millions of messages, so its evidence moves in parts. New
//!   evidence of the source is placed according to the facts in force, so the parts can be
//!   processed in any order and more than once.

use std::sync::Arc;

use crate::intake::evidence_counts::replace_evidence;
use crate::model::{Evidence, EvidenceChange, KeyId, RowKey, RowPrefix, SourceId, Stage};
use crate::store::graph::Graph;
use crate::worklist::Worklist;

/// The number of strands that one task reads at a time.
const STRANDS_MAX: usize = 64;

/// The stored state of a (strand, source), in one of its two places.
#[derive(Default)]
pub(crate) struct Stored {
    counted: Option<Arc<Evidence>>,
    withheld: Option<Arc<Evidence>>,
}

impl Stored {
    /// Reads the state that has the strand and the source of some evidence.
    pub(crate) fn of<E>(graph: &Graph<'_, E>, like: &Evidence, work: &Worklist) -> Result<Self, E> {
        if let Some(counted) = graph.counted_like(like)? {
            return Ok(Self { counted: Some(counted), withheld: None });
        }
        let source = like.source.id();
        let is_settled =
            graph.pending_before()? == 0 && !work.contains(Stage::SOURCE, KeyId(source.0));
        if is_settled && graph.revoked(source)?.is_none() {
            // All evidence of the source is counted.
            return Ok(Self::default());
        }
        Ok(Self { counted: None, withheld: graph.evidence(&like.withheld_key())? })
    }

    pub(crate) fn state(&self) -> Option<&Arc<Evidence>> {
        self.counted.as_ref().or(self.withheld.as_ref())
    }

    /// Replaces the state, and counts the new one unless its source is revoked. `None` is the
    /// absence of evidence.
    pub(crate) fn replace<E>(
        &self,
        graph: &mut Graph<'_, E>,
        new: Option<&Arc<Evidence>>,
        work: &mut Worklist,
    ) -> Result<(), E> {
        let Some(any) = new.or(self.state()) else {
            return Ok(());
        };
        let is_revoked = graph.revoked(any.source.id())?.is_some();
        match new.filter(|_| is_revoked) {
            Some(new) => graph.put(any.withheld_key(), new.clone())?,
            None if self.withheld.is_some() => graph.delete(any.withheld_key())?,
            None => {}
        }
        count(graph, self.counted.as_ref(), new.filter(|_| !is_revoked), work)
    }
}

/// Stores and counts a state of a (strand, source) instead of the old one.
pub(crate) fn count<E>(
    graph: &mut Graph<'_, E>,
    old: Option<&Arc<Evidence>>,
    new: Option<&Arc<Evidence>>,
    work: &mut Worklist,
) -> Result<(), E> {
    let Some(any) = new.or(old) else {
        return Ok(());
    };
    let key = graph.evidence_key(any);
    match new {
        Some(new) => graph.put(key, new.clone())?,
        None => graph.delete(key)?,
    }
    graph.evidence.push(EvidenceChange { key, evidence: any.clone(), is_counted: new.is_some() });
    replace_evidence(graph, old, new, work)
}

/// Withholds or restores evidence of a source, after a fact about it changed. Returns the key from
/// which to continue, if there is more.
pub(crate) fn apply_revocation<E>(
    graph: &mut Graph<'_, E>,
    source: SourceId,
    after: Option<RowKey>,
    work: &mut Worklist,
) -> Result<Option<RowKey>, E> {
    match graph.revoked(source)? {
        Some(_) => withhold(graph, source, after, work),
        None => restore(graph, source, after, work),
    }
}

fn withhold<E>(
    graph: &mut Graph<'_, E>,
    source: SourceId,
    after: Option<RowKey>,
    work: &mut Worklist,
) -> Result<Option<RowKey>, E> {
    let page = graph.evidence_from(source, after.as_ref(), STRANDS_MAX)?;
    for (key, _) in page.evidence {
        let stored = Stored { counted: graph.evidence(&key)?, withheld: None };
        stored.replace(graph, stored.state(), work)?;
    }
    Ok(page.last)
}

fn restore<E>(
    graph: &mut Graph<'_, E>,
    source: SourceId,
    after: Option<RowKey>,
    work: &mut Worklist,
) -> Result<Option<RowKey>, E> {
    let rows = graph.scan(&RowPrefix::Withheld(source), after.as_ref(), STRANDS_MAX)?;
    let last = rows.get(STRANDS_MAX - 1).map(|(key, _)| *key);
    for (_, value) in rows {
        let stored = Stored { counted: None, withheld: value.into_evidence() };
        stored.replace(graph, stored.state(), work)?;
    }
    Ok(last)
}
