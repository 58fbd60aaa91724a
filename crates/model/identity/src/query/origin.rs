//! The origin of a link: the earliest evidence that connects its ends.
//!
//! - Two vertices that were only seen with the same assets are linked from the day on which the
//!   second of them was seen with one.
//! - The result depends on the set of evidence, and not on the order of its arrival.

use std::sync::Arc;

use crate::model::{Beginning, Day, Evidence, KeyId, Origin, Rank, RowPrefix, Trust, VertexRow};
use crate::people::sighting::SHARED_SEARCHED_MAX;
use crate::store::bonds::Bonds;
use crate::store::graph::Graph;

/// The limit of evidence entries that are searched for those of a link.
const EVIDENCE_SEARCHED_MAX: usize = 1_024;
/// The limit of evidence rows of the first day, and that of the assets between two vertices.
const KEPT_MAX: usize = 16;

/// The evidence of two neighbours.
struct Leg {
    beginning: Beginning,
    is_claimed: bool,
}

/// The origin of the link between two vertices. That of a vertex with itself is its first sighting.
pub(crate) fn origin<E>(graph: &mut Graph<'_, E>, a: KeyId, b: KeyId) -> Result<Origin, E> {
    let mut ways: Vec<Vec<Leg>> = Vec::from_iter(leg(graph, a, b)?.map(|direct| vec![direct]));
    if ways.is_empty() {
        for asset in common_assets(graph, a, b)? {
            let legs = leg(graph, a, asset)?.zip(leg(graph, asset, b)?);
            ways.extend(legs.map(|(one, other)| vec![one, other]));
        }
    }
    let is_claimed =
        !ways.is_empty() && ways.iter().all(|way| way.iter().any(|leg| leg.is_claimed));
    let complete_on = |way: &[Leg]| way.iter().map(|leg| leg.beginning.day).max();
    let earliest = ways.iter().filter_map(|way| complete_on(way)).min();
    ways.retain(|way| complete_on(way) == earliest);
    let beginnings = |way: Vec<Leg>| way.into_iter().map(|leg| leg.beginning).collect();
    Ok(Origin { ways: ways.into_iter().map(beginnings).collect(), is_claimed })
}

/// The assets that count for a pair of people.
fn common_assets<E>(graph: &mut Graph<'_, E>, a: KeyId, b: KeyId) -> Result<Vec<KeyId>, E> {
    let Some(row) = graph.shared_vertex(a)? else { return Ok(Vec::new()) };
    let tables =
        [(Bonds::Links, &row.neighbours), (Bonds::Mails, &row.mails), (Bonds::Claims, &row.claims)];
    let mut assets = Vec::new();
    for (bonds, counts) in tables {
        let ranks = counts.keys().copied().filter(|rank| !graph.rules.names_people(*rank));
        for rank in ranks.collect::<Vec<Rank>>() {
            for (key, _) in graph.scan(&bonds.towards(a, rank), None, SHARED_SEARCHED_MAX)? {
                let Some(asset) = Bonds::neighbour(&key) else { continue };
                let has_both =
                    |row: &VertexRow| [a, b].iter().all(|end| row.co_occurring.contains(end));
                if graph.vertex(asset)?.is_some_and(has_both) && !assets.contains(&asset) {
                    assets.push(asset);
                }
            }
        }
    }
    assets.truncate(KEPT_MAX);
    Ok(assets)
}

/// The evidence that contains both vertices, if there is any.
fn leg<E>(graph: &mut Graph<'_, E>, a: KeyId, b: KeyId) -> Result<Option<Leg>, E> {
    let (Some(a_row), Some(b_row)) = (graph.shared_vertex(a)?, graph.shared_vertex(b)?) else {
        return Ok(None);
    };
    let has_device = graph.rules.is_device(a_row.rank) || graph.rules.is_device(b_row.rank);
    // A device follows any claim. Between others, a claim before the link has joined nothing.
    let skips_claims = !has_device && graph.link((a, a_row.rank), (b, b_row.rank))?.is_some();
    let (few, many) = if a_row.references <= b_row.references { (a, b) } else { (b, a) };
    let entries = graph.scan(&RowPrefix::VertexEvidence(few), None, EVIDENCE_SEARCHED_MAX)?;
    let is_cut = entries.len() == EVIDENCE_SEARCHED_MAX;
    let mut found: Vec<Arc<Evidence>> = Vec::new();
    for (own, _) in entries {
        let Some(other) = own.indexed_under(many) else { continue };
        let counts = graph.has(&other)?
            && !(skips_claims && (graph.is_claim(&own)? || graph.is_claim(&other)?));
        if counts {
            found.extend(graph.indexed_evidence(&own)?);
        }
    }
    let first_day = |evidence: &Evidence| -> Option<Day> { evidence.days.first().copied() };
    let Some(day) = found.iter().filter_map(|one| first_day(one)).min() else { return Ok(None) };
    // The hash of a page proves a login and its browser, and not an address that was typed there.
    let proof = if has_device { Trust::Verified } else { Trust::Server };
    let is_claimed = !is_cut && found.iter().all(|one| one.trust < proof);
    found.retain(|one| first_day(one) == Some(day));
    let is_cut = is_cut || found.len() > KEPT_MAX;
    found.truncate(KEPT_MAX);
    Ok(Some(Leg { beginning: Beginning { day, evidence: found, is_cut }, is_claimed }))
}
