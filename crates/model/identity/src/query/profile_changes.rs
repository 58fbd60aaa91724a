//! The changes of profiles that a command caused: which old ids became which new ones.

use std::collections::{BTreeMap, BTreeSet};

use crate::model::{IdentifierId, KeyId, Placement, ProfileChange, VertexRow};
use crate::store::graph::Graph;
use crate::worklist::Worklist;

/// Profiles before and after a command that have vertices in common.
#[derive(Default)]
struct Cluster {
    old: BTreeSet<IdentifierId>,
    new: BTreeSet<IdentifierId>,
    /// The index of the earliest cause.
    cause: usize,
}

/// The changes of a command, in order of the old ids.
pub(crate) fn changes<E>(
    graph: &mut Graph<'_, E>,
    work: &mut Worklist,
) -> Result<Vec<ProfileChange>, E> {
    let mut clusters: Vec<Cluster> = Vec::new();
    let mut of: BTreeMap<IdentifierId, usize> = BTreeMap::new();
    for (vertex, cause) in work.take_touched() {
        let mut cluster = Cluster { cause, ..Cluster::default() };
        // The profiles that it left and those that it joined, each before and after the command.
        let mut all = roots_before(graph, vertex)?;
        all.extend(roots(graph, vertex)?);
        all.sort_unstable();
        all.dedup();
        for root in all {
            cluster.old.extend(graph.profile_before(root)?.map(|p| p.canonical));
            cluster.new.extend(graph.profile(root)?.map(|p| p.canonical));
        }
        if cluster.old.is_empty() && cluster.new.is_empty() {
            continue;
        }
        // Clusters with a common id are one.
        let ids = cluster.old.iter().chain(&cluster.new);
        let mut met: Vec<usize> = ids.filter_map(|id| of.get(id).copied()).collect();
        met.sort_unstable();
        met.dedup();
        for at in met {
            let other = std::mem::take(&mut clusters[at]);
            cluster.old.extend(other.old);
            cluster.new.extend(other.new);
            cluster.cause = cluster.cause.min(other.cause);
        }
        let at = clusters.len();
        of.extend(cluster.old.iter().chain(&cluster.new).map(|id| (*id, at)));
        clusters.push(cluster);
    }
    let mut changes: Vec<ProfileChange> = clusters
        .into_iter()
        .filter(|cluster| !cluster.old.is_empty() || !cluster.new.is_empty())
        .map(|cluster| ProfileChange {
            old: cluster.old,
            new: cluster.new,
            cause: work.cause(cluster.cause),
        })
        .collect();
    changes.sort();
    Ok(changes)
}

/// The roots of the profiles of a vertex before the command.
fn roots_before<E>(graph: &Graph<'_, E>, vertex: KeyId) -> Result<Vec<KeyId>, E> {
    let mut roots = Vec::new();
    if let Some(row) = graph.vertex_before(vertex)? {
        for holder in row.holders.keys() {
            roots.extend(root(*holder, graph.vertex_before(*holder)?.as_deref()));
        }
    }
    Ok(roots)
}

/// The roots of the profiles of a vertex now.
pub(crate) fn roots<E>(graph: &mut Graph<'_, E>, vertex: KeyId) -> Result<Vec<KeyId>, E> {
    let mut roots = Vec::new();
    if let Some(row) = graph.shared_vertex(vertex)? {
        for holder in row.holders.keys() {
            roots.extend(root(*holder, graph.vertex(*holder)?));
        }
    }
    Ok(roots)
}

/// The root of the profile that a holder forms. An asset that is lent, or unowned on some days or
/// always, forms one by itself.
fn root(holder: KeyId, row: Option<&VertexRow>) -> Option<KeyId> {
    let row = row?;
    match &row.placement {
        Placement::Profile { root } => Some(*root),
        Placement::Owned { .. } => row.is_lent().then_some(holder),
        Placement::ByDay { .. } | Placement::Unowned { .. } => Some(holder),
    }
}
