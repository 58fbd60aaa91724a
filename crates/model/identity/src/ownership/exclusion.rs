//! Never-links between a person and an asset. They only exclude this owner.
//!
//! - The asset stays an asset, so another person can own it, and the browsers that were seen with
//!   it stay with their people.
//! - Any other fact between two identifiers lets an asset take part in the partition of people.

use crate::model::{Class, FactId, KeyId, Stage, Statement, VertexRow};
use crate::ownership::membership::profile_root;
use crate::store::bonds::End;
use crate::store::graph::Graph;
use crate::worklist::Worklist;

/// Computes the class of an asset whose facts changed.
pub(crate) fn classify<E>(
    graph: &mut Graph<'_, E>,
    asset: KeyId,
    work: &mut Worklist,
) -> Result<(), E> {
    let rules = graph.rules;
    let Some(row) = graph.shared_vertex(asset)? else { return Ok(()) };
    if rules.names_people(row.rank) {
        return Ok(());
    }
    let only_excludes = !row.facts.is_empty() && exclusions(graph, &row)?.len() == row.facts.len();
    work.add(Stage::ownership(rules.namespace(row.rank).layer), asset);
    if let Some(row) = graph.vertex_mut(asset)? {
        row.class = if only_excludes { Class::Excluding } else { Class::Plain };
    }
    Ok(())
}

/// The fact that keeps an asset out of the profile with this root.
pub(crate) fn excluding<E>(
    graph: &mut Graph<'_, E>,
    asset: &VertexRow,
    root: KeyId,
) -> Result<Option<(FactId, KeyId)>, E> {
    if asset.class == Class::Excluding {
        for (fact, (person, _)) in exclusions(graph, asset)? {
            if profile_root(graph, person)? == Some(root) {
                return Ok(Some((fact, person)));
            }
        }
    }
    Ok(None)
}

/// Enqueues the assets that exclude a person whose profile may have changed.
pub(crate) fn profile_changed<E>(
    graph: &Graph<'_, E>,
    person: &VertexRow,
    work: &mut Worklist,
) -> Result<(), E> {
    let rules = graph.rules;
    if rules.names_people(person.rank) {
        for (_, (asset, rank)) in exclusions(graph, person)? {
            work.add(Stage::ownership(rules.namespace(rank).layer), asset);
        }
    }
    Ok(())
}

/// The never-links of an asset with people, or of a person with assets, and their other ends.
fn exclusions<E>(graph: &Graph<'_, E>, row: &VertexRow) -> Result<Vec<(FactId, End)>, E> {
    let rules = graph.rules;
    let mut found = Vec::new();
    for id in &row.facts {
        if let Some(fact) = graph.fact(*id)?
            && let Statement::NeverLink(a, b) = &fact.fact.statement
        {
            let other = [a, b]
                .into_iter()
                .find(|end| rules.names_people(end.rank) != rules.names_people(row.rank));
            found.extend(other.map(|end| (*id, (graph.key_of(end).vertex, end.rank))));
        }
    }
    Ok(found)
}
