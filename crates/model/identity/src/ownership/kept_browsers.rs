//! The browsers that a person keeps of too many: as many as the cap, those with the smallest ids.
//!
//! - The choice is a function of the set, and a further browser displaces at most one.
//! - Links, mails and claims are counted apart, so a public key displaces no browser of a server.
//! - Within the cap nothing is read. Beyond it, a command reads the kept ids once.

use crate::model::{KeyId, Rank, VertexRow};
use crate::store::bonds::{Bonds, End};
use crate::store::graph::Graph;
use crate::worklist::Worklist;
use crate::worklist::invalidate::{self, LinkChange};
use crate::worklist::neighbours::kept_limit;

/// Whether a neighbour of a vertex is a browser that the cap leaves out.
pub(crate) fn is_left_out<E>(
    graph: &mut Graph<'_, E>,
    bonds: Bonds,
    person: End,
    browser: End,
) -> Result<bool, E> {
    let rules = graph.rules;
    let Some(kept) = rules.kept_max(person.1, browser.1) else { return Ok(false) };
    let count = graph.vertex(person.0)?.map_or(0, |row| count(row, bonds, browser.1));
    if count <= kept || count > rules.cap(person.1, browser.1) {
        return Ok(count > kept);
    }
    let first_left_out = first_ids(graph, bonds, person, browser.1)?.last();
    Ok(first_left_out.is_some_and(|first| browser.0 >= *first))
}

/// Enqueues the browser that loses or gains its place, after a bond appeared or disappeared.
pub(crate) fn bond_changed<E>(
    graph: &mut Graph<'_, E>,
    bonds: Bonds,
    (a, b): (End, End),
    appeared: bool,
    work: &mut Worklist,
) -> Result<(), E> {
    let rules = graph.rules;
    let (person, (browser, rank)) = if rules.names_people(a.1) { (a, b) } else { (b, a) };
    if !rules.reports_cap(person.1, rank) {
        return Ok(());
    }
    let count = graph.vertex(person.0)?.map_or(0, |row| count(row, bonds, rank));
    let (with_it, cap) = (count + u32::from(!appeared), rules.neighbours_max(person.1, rank));
    if with_it <= cap {
        return Ok(());
    }
    if with_it - 1 == cap {
        // A capped profile has no extent.
        graph.rescope(person.0);
    }
    let key = (bonds, person.0, rank);
    let known = graph.first_browsers.remove(&key);
    if rules.kept_max(person.1, rank).is_none() || with_it - 1 > rules.cap(person.1, rank) {
        return Ok(());
    }
    let limit = kept_limit(rules, person.1, rank);
    if let Some(mut ids) = known.filter(|_| appeared) {
        ids.insert(ids.partition_point(|id| *id < browser), browser);
        ids.truncate(limit + 1);
        graph.first_browsers.insert(key, ids);
    }
    let ids = first_ids(graph, bonds, person, rank)?;
    let moved = ids.get(limit - usize::from(!appeared)).copied().filter(|moved| browser < *moved);
    if !appeared {
        graph.first_browsers.remove(&key);
    }
    let Some(moved) = moved else { return Ok(()) };
    if bonds == Bonds::Links {
        return invalidate::link_changed(graph, person, (moved, rank), LinkChange::Existence, work);
    }
    invalidate::claim_changed(graph, bonds, (person, (moved, rank)), LinkChange::Existence, work);
    Ok(())
}

/// The number of neighbours in a namespace.
pub(crate) fn count(row: &VertexRow, bonds: Bonds, rank: Rank) -> u32 {
    let counts = match bonds {
        Bonds::Links => &row.neighbours,
        Bonds::Mails => &row.mails,
        Bonds::Claims => &row.claims,
    };
    counts.get(&rank).copied().unwrap_or(0)
}

/// The kept browsers in order, and the first one that is left out.
fn first_ids<'g, E>(
    graph: &'g mut Graph<'_, E>,
    bonds: Bonds,
    person: End,
    rank: Rank,
) -> Result<&'g [KeyId], E> {
    let key = (bonds, person.0, rank);
    if !graph.first_browsers.contains_key(&key) {
        let limit = kept_limit(graph.rules, person.1, rank) + 1;
        let rows = graph.scan(&bonds.towards(person.0, rank), None, limit)?;
        let ids = rows.iter().filter_map(|(key, _)| Bonds::neighbour(key)).collect();
        graph.first_browsers.insert(key, ids);
    }
    Ok(&graph.first_browsers[&key])
}
