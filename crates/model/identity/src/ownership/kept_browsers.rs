//! The browsers that a person keeps of too many.
//!
//! - A *sample* of as many as the cap, those with the smallest ids, counts in every way. A further
//!   browser displaces at most one of them.
//! - A browser with messages of its own is *used*. If a person has no more of these than the cap,
//!   all of them follow the person. Outside the sample they join no people.
//! - Both are functions of the set. Links, mails and claims are counted apart, and so are the
//!   browsers that servers have used. A public key therefore displaces no browser of a server.
//! - Within the cap nothing is read. Beyond it, a command reads the ids of the sample once.

use crate::model::{Evidence, KeyId, Rank, Rules, SortedMap, Stage, Trust, VertexRow};
use crate::store::bonds::{Bonds, End};
use crate::store::graph::Graph;
use crate::worklist::Worklist;
use crate::worklist::invalidate::{self, LinkChange};
use crate::worklist::neighbours::{sample_size, towards};

/// The limit of people in one table of bonds for whom a browser counts as used. One with more is a
/// kiosk. The limit bounds the rows that its first message changes.
const PEOPLE_MAX: u32 = 32;

/// The most trusted sender of the messages of a browser. It is an index of the counts in a row.
#[derive(Clone, Copy, PartialEq, Eq)]
enum Sender {
    Server,
    Page,
}

/// The weight of a bond for the owner of an asset.
#[derive(Clone, Copy, PartialEq, Eq)]
pub(crate) enum Kept {
    /// The cap does not concern it.
    Fully,
    /// It counts if no other bond of its sender's class names an owner. Anybody can send a message
    /// from a browser, and must not take it from its owner in this way.
    AsSpare,
    /// The cap leaves it out.
    Not,
}

/// The weight of the bond between a vertex and a neighbour, which may be one of too many browsers.
pub(crate) fn kept<E>(
    graph: &mut Graph<'_, E>,
    bonds: Bonds,
    person: End,
    browser: End,
) -> Result<Kept, E> {
    if !is_left_out(graph, bonds, person, browser)? {
        return Ok(Kept::Fully);
    }
    let rules = graph.rules;
    let row = graph.vertex(browser.0)?.filter(|row| people_count(rules, row, bonds) <= PEOPLE_MAX);
    let Some(sender) = row.and_then(sender) else { return Ok(Kept::Not) };
    let keeps_used = graph.vertex(person.0)?.is_some_and(|row| {
        count(row, bonds, browser.1) <= rules.cap(person.1, browser.1)
            && row.used_browsers[bonds as usize][sender as usize] <= used_max(rules, person.1)
    });
    Ok(match sender {
        _ if !keeps_used => Kept::Not,
        Sender::Page if bonds != Bonds::Claims => Kept::AsSpare,
        _ => Kept::Fully,
    })
}

/// Whether a neighbour of a vertex is a browser outside its sample.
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
    count_bond(graph, bonds, (person, (browser, rank)), appeared, work)?;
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
    let limit = sample_size(rules, person.1, rank);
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

/// Counts evidence that appeared or disappeared, if its anchor is a browser.
pub(crate) fn count_anchor<E>(
    graph: &mut Graph<'_, E>,
    evidence: &Evidence,
    by: i32,
    work: &mut Worklist,
) -> Result<(), E> {
    let rules = graph.rules;
    let anchor = evidence.identifiers.iter().find(|one| one.id == evidence.anchor);
    let Some(anchor) = anchor.filter(|one| rules.is_browser(one.rank)) else { return Ok(()) };
    let browser = (graph.key_of(anchor).vertex, anchor.rank);
    let Some(row) = graph.vertex_mut(browser.0)? else { return Ok(()) };
    let before = sender(row);
    let own = if evidence.trust == Trust::Server { Sender::Server } else { Sender::Page };
    row.anchors[own as usize] = row.anchors[own as usize].saturating_add_signed(by);
    let after = sender(row);
    if before == after {
        return Ok(());
    }
    for bonds in [Bonds::Links, Bonds::Mails, Bonds::Claims] {
        if graph.vertex(browser.0)?.is_none_or(|row| people_count(rules, row, bonds) > PEOPLE_MAX) {
            continue;
        }
        for person in people(graph, bonds, browser.0)? {
            for (sender, by) in [(before, -1), (after, 1)] {
                let Some(sender) = sender else { continue };
                count_used(graph, (bonds, sender), (person, browser), by, work)?;
            }
        }
    }
    Ok(())
}

/// Updates the numbers of used browsers after a bond appeared or disappeared.
fn count_bond<E>(
    graph: &mut Graph<'_, E>,
    bonds: Bonds,
    (person, browser): (End, End),
    appeared: bool,
    work: &mut Worklist,
) -> Result<(), E> {
    let rules = graph.rules;
    let Some(row) = graph.vertex(browser.0)? else { return Ok(()) };
    let Some(sender) = sender(row) else { return Ok(()) };
    let with_it = people_count(rules, row, bonds) + u32::from(!appeared);
    let by = if appeared { 1 } else { -1 };
    if with_it <= PEOPLE_MAX {
        return count_used(graph, (bonds, sender), (person, browser), by, work);
    }
    // This bond makes the browser a kiosk, or has made it one.
    if with_it == PEOPLE_MAX + 1 {
        for other in people(graph, bonds, browser.0)?.into_iter().filter(|one| *one != person) {
            count_used(graph, (bonds, sender), (other, browser), -by, work)?;
        }
    }
    Ok(())
}

/// Adds a used browser to the number of a person or removes it, and enqueues the browsers whose
/// owner can change.
fn count_used<E>(
    graph: &mut Graph<'_, E>,
    (bonds, sender): (Bonds, Sender),
    (person, browser): (End, End),
    by: i32,
    work: &mut Worklist,
) -> Result<(), E> {
    let rules = graph.rules;
    let Some(row) = graph.vertex_mut(person.0)? else { return Ok(()) };
    let used = &mut row.used_browsers[bonds as usize][sender as usize];
    let before = *used;
    *used = before.saturating_add_signed(by);
    if before.min(*used) == used_max(rules, person.1) {
        work.add(Stage::ALL_ASSETS, person.0);
    }
    if rules.is_capped(row) {
        work.add(Stage::ownership(rules.namespace(browser.1).layer), browser.0);
    }
    Ok(())
}

/// The sender of the messages of a used browser. Other vertices have none.
fn sender(row: &VertexRow) -> Option<Sender> {
    [Sender::Server, Sender::Page].into_iter().find(|sender| row.anchors[*sender as usize] > 0)
}

/// The number of people among the neighbours of a browser.
fn people_count(rules: &Rules, row: &VertexRow, bonds: Bonds) -> u32 {
    let people = counts(row, bonds).iter().filter(|(rank, _)| rules.names_people(**rank));
    people.map(|(_, count)| count).sum()
}

/// The people among the neighbours of a browser.
fn people<E>(graph: &mut Graph<'_, E>, bonds: Bonds, browser: KeyId) -> Result<Vec<End>, E> {
    let Some(row) = graph.shared_vertex(browser)? else { return Ok(Vec::new()) };
    let mut found = Vec::new();
    for rank in counts(&row, bonds).keys().filter(|rank| graph.rules.names_people(**rank)) {
        found.extend(towards(graph, bonds, browser, *rank)?);
    }
    Ok(found)
}

/// The limit of used browsers that a person keeps: the smallest of its caps of browsers.
fn used_max(rules: &Rules, person: Rank) -> u32 {
    let ranks = (0..=u8::MAX).map(Rank).take(rules.namespaces.len());
    ranks.filter_map(|rank| rules.kept_max(person, rank)).min().unwrap_or(0)
}

/// The number of neighbours in a namespace.
pub(crate) fn count(row: &VertexRow, bonds: Bonds, rank: Rank) -> u32 {
    counts(row, bonds).get(&rank).copied().unwrap_or(0)
}

fn counts(row: &VertexRow, bonds: Bonds) -> &SortedMap<Rank, u32> {
    match bonds {
        Bonds::Links => &row.neighbours,
        Bonds::Mails => &row.mails,
        Bonds::Claims => &row.claims,
    }
}

/// The sample in order, and the first one that is left out.
fn first_ids<'g, E>(
    graph: &'g mut Graph<'_, E>,
    bonds: Bonds,
    person: End,
    rank: Rank,
) -> Result<&'g [KeyId], E> {
    let key = (bonds, person.0, rank);
    if !graph.first_browsers.contains_key(&key) {
        let limit = sample_size(graph.rules, person.1, rank) + 1;
        let rows = graph.scan(&bonds.towards(person.0, rank), None, limit)?;
        let ids = rows.iter().filter_map(|(key, _)| Bonds::neighbour(key)).collect();
        graph.first_browsers.insert(key, ids);
    }
    Ok(&graph.first_browsers[&key])
}
