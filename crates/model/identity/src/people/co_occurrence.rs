//! Pairs of people who were seen with the same assets, counted per pair. A repair of people
//! therefore need not read their assets.
//!
//! - An asset counts for every pair of the people who were seen with it, unless it is public or
//!   isolated. People whose mails were opened on it count, too: two addresses with the same name
//!   in one browser are one person, whichever of them the mail was sent to.
//! - An asset with operator facts takes part in the partition itself. It is one of its own
//!   co-occurring vertices, so that a reader of any of them finds it. Mails say nothing about it.

use std::collections::BTreeSet;

use crate::model::{KeyId, Reach, RowKey, Rules, Stage};
use crate::ownership::kept_browsers::is_left_out;
use crate::store::bonds::Bonds;
use crate::store::graph::Graph;
use crate::worklist::{Worklist, neighbours};

/// Recomputes the people who were seen with an asset.
pub(crate) fn recount<E>(
    graph: &mut Graph<'_, E>,
    asset: KeyId,
    work: &mut Worklist,
) -> Result<(), E> {
    let rules = graph.rules;
    let Some(row) = graph.shared_vertex(asset)? else {
        return Ok(());
    };
    let mut co_occurring = BTreeSet::new();
    if !rules.names_people(row.rank)
        && !row.is_isolated()
        && !rules.is_public(&row)
        && !graph.safeguards(asset)?.is_hub()
    {
        let is_people = |rules: &Rules, rank| rules.names_people(rank);
        let mut people = Vec::new();
        for person in neighbours::neighbours(graph, asset, is_people)? {
            if !is_left_out(graph, Bonds::Links, person, (asset, row.rank))? {
                people.push(person);
            }
        }
        let receivers = row.mails.keys().filter(|rank| {
            rules.names_people(**rank)
                && !rules.mails_too_many(&row, **rank)
                && !rules.is_person(&row)
        });
        for rank in receivers {
            for receiver in neighbours::towards(graph, Bonds::Mails, asset, *rank)? {
                let person = graph.vertex(receiver.0)?;
                if person.is_some_and(|person| !rules.mails_too_many(person, row.rank))
                    && !is_left_out(graph, Bonds::Mails, receiver, (asset, row.rank))?
                {
                    people.push(receiver);
                }
            }
        }
        for (other, rank) in people {
            // Most people have few assets. Only beyond the cap do the days of the link count.
            let recurs = match graph.vertex(other)?.map(|person| rules.reach(person, row.rank)) {
                Some(Reach::Recurring) => {
                    graph.link((asset, row.rank), (other, rank))?.is_some_and(|link| link.recurs())
                }
                _ => false,
            };
            let Some(person) = graph.vertex(other)? else {
                continue;
            };
            if !person.is_isolated()
                && !rules.stops(person, row.rank, recurs)
                && !person.is_foreign_to_login(asset)
            {
                debug_assert_eq!(person.rank, rank);
                co_occurring.insert(other);
            }
        }
        if rules.is_person(&row) {
            co_occurring.insert(asset);
        }
    }
    drop(row);
    set_pairs(graph, asset, co_occurring, work)
}

/// Replaces the people who were seen with an asset, and updates the count of every pair.
pub(crate) fn set_pairs<E>(
    graph: &mut Graph<'_, E>,
    asset: KeyId,
    co_occurring: BTreeSet<KeyId>,
    work: &mut Worklist,
) -> Result<(), E> {
    let rules = graph.rules;
    let Some(row) = graph.vertex(asset)? else {
        return Ok(());
    };
    if row.co_occurring == co_occurring {
        return Ok(());
    }
    let layer = rules.pair_layer(row.rank);
    let old = row.co_occurring.clone();
    for (a, b) in pairs(&old) {
        if !(co_occurring.contains(&a) && co_occurring.contains(&b)) {
            count(graph, (a, b), layer, -1, work)?;
        }
    }
    for (a, b) in pairs(&co_occurring) {
        if !(old.contains(&a) && old.contains(&b)) {
            count(graph, (a, b), layer, 1, work)?;
        }
    }
    if let Some(row) = graph.vertex_mut(asset)? {
        row.co_occurring = co_occurring;
    }
    Ok(())
}

fn pairs(vertices: &BTreeSet<KeyId>) -> Vec<(KeyId, KeyId)> {
    let mut pairs = Vec::new();
    for (at, a) in vertices.iter().enumerate() {
        pairs.extend(vertices.iter().skip(at + 1).map(|b| (*a, *b)));
    }
    pairs
}

fn count<E>(
    graph: &mut Graph<'_, E>,
    (a, b): (KeyId, KeyId),
    layer: u8,
    by: i32,
    work: &mut Worklist,
) -> Result<(), E> {
    let mut row = graph.co_occurrence(a, b)?;
    let assets = row.assets.entry(layer).or_default();
    let before = *assets;
    *assets = assets.saturating_add_signed(by);
    let after = *assets;
    if after == 0 {
        row.assets.remove(&layer);
    }
    for (vertex, other) in [(a, b), (b, a)] {
        let key = RowKey::CoOccurrence { vertex, other };
        if row.assets.is_empty() {
            graph.delete(key)?;
        } else {
            graph.put(key, row.clone())?;
        }
    }
    if (before == 0) != (after == 0) {
        for vertex in [a, b] {
            if graph.vertex(vertex)?.is_some() {
                work.add(Stage::PEOPLE, vertex);
            }
        }
    }
    Ok(())
}
