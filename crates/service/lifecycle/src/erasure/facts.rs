//! The operator facts that concern erased people.

use std::collections::{BTreeMap, BTreeSet};

use acquaint_access::Workspace;
use acquaint_customer_view::ReadContext;
use acquaint_error::Error;
use acquaint_identity::{Fact, FactId, Reader, RowPrefix, RowValue, SourceId, Statement};
use acquaint_profile::{Identifier, IdentifierId, StrandId};
use acquaint_storage::command::StrandPlace;
use acquaint_storage::row::{ErasurePlan, ErasureRow};

use super::plan::identifier;
use crate::rows;

/// The result of one pass through the facts.
#[derive(Default)]
pub(super) struct Facts {
    /// The facts that name a person, undone ones included.
    erased: Vec<FactId>,
    /// The facts with a time after the erasure, each with an identifier of the person.
    later: Vec<(FactId, Identifier)>,
    /// The revoked sources. No vertex leads to their strands.
    pub(super) sources: BTreeSet<SourceId>,
    /// The strands of revoked messages, for which the same can hold.
    pub(super) strands: BTreeSet<StrandPlace>,
}

impl Facts {
    pub(super) fn read(context: &ReadContext<'_>, erasures: &[ErasureRow]) -> Result<Self, Error> {
        let mut facts = Self::default();
        let tombstones: BTreeSet<_> =
            erasures.iter().flat_map(ErasureRow::tombstones).map(|(id, _)| id).collect();
        rows::each_of_graph(context, RowPrefix::Facts, |_, row| {
            let RowValue::Fact(row) = row else { return Ok(()) };
            let subjects = Subjects::of(context.workspace, &row.fact);
            if erasures.iter().any(|one| row.fact.at_ms <= one.time.0 && subjects.meet(&one.plan)) {
                facts.erased.push(row.fact.id);
            } else {
                for (id, name) in subjects.identifiers {
                    if tombstones.contains(&id) {
                        facts.later.push((row.fact.id, name));
                    }
                }
            }
            match (&row.fact.statement, &row.undone) {
                // The graph counts a source again in steps, after its revocation is undone.
                (Statement::Revoke(source), undone)
                    if undone.is_none() || is_pending(context, source.id())? =>
                {
                    facts.sources.insert(source.id());
                }
                (_, None) => facts.strands.extend(subjects.strands),
                _ => {}
            }
            Ok(())
        })?;
        Ok(facts)
    }

    /// The facts to erase, once the graph has the removal of the messages. A later fact stays only
    /// if the person has returned. Otherwise it was stated before the tombstones were in force.
    pub(super) fn erased(self, context: &ReadContext<'_>) -> Result<BTreeSet<FactId>, Error> {
        let mut erased = BTreeSet::from_iter(self.erased);
        for (fact, identifier) in self.later {
            if !context.has_evidence(&identifier)? {
                erased.insert(fact);
            }
        }
        Ok(erased)
    }
}

fn is_pending(context: &ReadContext<'_>, source: SourceId) -> Result<bool, Error> {
    Ok(!context.rows().scan(&RowPrefix::PendingOf(source.0), None, 1)?.is_empty())
}

/// The identifiers and the strands that a fact names.
pub(crate) struct Subjects {
    /// The identifiers, by the id that their spellings have in common.
    identifiers: BTreeMap<IdentifierId, Identifier>,
    strands: Vec<StrandPlace>,
}

impl Subjects {
    pub(crate) fn of(workspace: &Workspace, fact: &Fact) -> Self {
        let (mut ends, mut strands) = (fact.statement.ends(), Vec::new());
        if let Statement::RevokeMessage(message) = &fact.statement {
            ends.push(&message.identifier);
            for (anchor, strand) in &message.strands {
                strands.push(StrandPlace {
                    anchor: IdentifierId(anchor.0),
                    strand: StrandId(strand.0),
                });
            }
        }
        let ends =
            ends.into_iter().filter_map(|end| identifier(workspace, end.rank, &end.canonical));
        Self { identifiers: ends.map(|end| (workspace.common_id(&end), end)).collect(), strands }
    }

    /// Whether one of them belongs to the person.
    pub(crate) fn meet(&self, plan: &ErasurePlan) -> bool {
        let has = |place: &StrandPlace| {
            plan.own.contains_key(&place.anchor)
                || plan.parts.iter().any(|part| part.strand == Some(place.strand))
        };
        plan.own
            .iter()
            .any(|(id, own)| self.identifiers.contains_key(&own.matching_key.unwrap_or(*id)))
            || self.strands.iter().any(has)
    }
}
