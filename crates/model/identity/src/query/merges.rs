//! The merges of a profile: how each vertex came into it, and the doubts about that.
//!
//! - The accepted links are a tree. It is read from the strongest vertex outwards, so each link
//!   joins one vertex to a known customer, whether or not that vertex ever had a profile.
//! - A `must-link` is a decision, and so has no doubts.

use std::collections::{BTreeMap, BTreeSet, VecDeque};

use crate::model::vendor_ids::VENDOR_PAIR_LAYER;
use crate::model::{
    Description, Doubt, KeyId, LinkRule, Merge, Placement, ProfileView, Refused, Step, VertexRow,
};
use crate::ownership::owner;
use crate::people::traits::names_and_dates;
use crate::query::explain::{around, step};
use crate::query::lookup::root_now;
use crate::query::origin::origin;
use crate::query::subgraph::owner_within;
use crate::store::graph::Graph;

/// The merges of a profile: those of its people, then those of its assets. The people of a region
/// that is too large to compute have none.
pub(crate) fn merges<E>(graph: &mut Graph<'_, E>, view: &ProfileView) -> Result<Vec<Merge>, E> {
    let mut people = Vec::new();
    let mut of_assets = BTreeMap::new();
    for member in &view.members {
        if let Some(owner) = owner_within(graph, view.root, member.vertex)? {
            of_assets.insert((member.rank, member.vertex), owner);
        } else {
            people.push(member.vertex);
        }
    }
    let Some(first) = strongest(graph, &people)? else { return Ok(Vec::new()) };
    let mut merges = if people.len() > 1 { tree(graph, view.root, first)? } else { Vec::new() };
    let outwards = Vec::from_iter([first].into_iter().chain(merges.iter().map(|one| one.joined)));
    let owned = |((_, asset), owner)| undoubted(owner, asset, LinkRule::Owned);
    merges.extend(of_assets.into_iter().map(owned));
    if merges.is_empty() {
        return Ok(merges);
    }
    let names = customer_names(graph, &outwards)?;
    let confirmed = confirmed_names(graph, &merges)?;
    for merge in merges.iter_mut().filter(|one| !matches!(one.rule, LinkRule::MustLink(_))) {
        merge.doubts = doubts(graph, view.root, first, merge)?;
        let differing = other_name(graph, &names, merge)?;
        merge.names = differing.filter(|[_, other]| !confirmed.contains(other));
        merge.doubts.extend(merge.names.is_some().then_some(Doubt::DifferentName));
    }
    Ok(merges)
}

/// The link of a merge with its evidence, from the known end to the joined one.
pub(crate) fn link<E>(graph: &mut Graph<'_, E>, merge: &Merge) -> Result<Step, E> {
    // A browser can follow its owner by way of their phone or device.
    let neighbour = match merge.rule {
        LinkRule::Owned => owner::linking_neighbour(graph, merge.joined, merge.known)?,
        _ => None,
    };
    step(graph, neighbour.unwrap_or(merge.known), merge.joined, merge.rule)
}

/// A refused link with the rule that would accept it. There is none without evidence.
pub(crate) fn if_accepted<E>(
    graph: &mut Graph<'_, E>,
    refused: &Refused,
) -> Result<Option<Step>, E> {
    let (from, to, rules) = (refused.from, refused.to, graph.rules);
    let (Some(a), Some(b)) = (graph.shared_vertex(from)?, graph.shared_vertex(to)?) else {
        return Ok(None);
    };
    let is_alias = graph.link((from, a.rank), (to, b.rank))?.is_some_and(|link| link.aliases > 0);
    let rule = match refused.seen.through {
        Some(asset) => match graph.vertex(asset)? {
            Some(asset) => LinkRule::SameAsset { layer: rules.pair_layer(asset.rank) },
            None => return Ok(None),
        },
        None if refused.seen.days == 0 => return Ok(None),
        None if rules.is_person(&a) != rules.is_person(&b) => LinkRule::Owned,
        None if is_alias => LinkRule::Alias,
        None => LinkRule::SeenTogether { tier: rules.tier(a.rank, b.rank) },
    };
    Ok(Some(Step { from, to, rule, seen: refused.seen.clone() }))
}

fn undoubted(known: KeyId, joined: KeyId, rule: LinkRule) -> Merge {
    Merge { known, joined, rule, doubts: BTreeSet::new(), names: None }
}

/// The vertex that stands for the customer: of the strongest namespace, the one with most evidence.
fn strongest<E>(graph: &mut Graph<'_, E>, vertices: &[KeyId]) -> Result<Option<KeyId>, E> {
    let mut ranked = Vec::new();
    for vertex in vertices {
        let row = graph.vertex(*vertex)?;
        ranked.extend(row.map(|row| (row.rank, u32::MAX - row.references, *vertex)));
    }
    Ok(ranked.into_iter().min().map(|(_, _, vertex)| vertex))
}

/// The accepted links between the people of a profile, breadth first from one of them.
fn tree<E>(graph: &mut Graph<'_, E>, root: KeyId, first: KeyId) -> Result<Vec<Merge>, E> {
    let Some((region, partition)) = around(graph, &BTreeSet::from([root]))? else {
        return Ok(Vec::new());
    };
    let mut adjacent: BTreeMap<KeyId, Vec<(KeyId, LinkRule)>> = BTreeMap::new();
    for link in &partition.accepted {
        let (from, to) = (region.vertices[link.from].id, region.vertices[link.to].id);
        adjacent.entry(from).or_default().push((to, link.rule));
        adjacent.entry(to).or_default().push((from, link.rule));
    }
    let mut merges = Vec::new();
    let mut queue = VecDeque::from([first]);
    while let Some(known) = queue.pop_front() {
        for (joined, rule) in adjacent.remove(&known).unwrap_or_default() {
            // The neighbour from which this vertex was reached has left the map.
            if adjacent.contains_key(&joined) {
                merges.push(undoubted(known, joined, rule));
                queue.push_back(joined);
            }
        }
    }
    Ok(merges)
}

/// The doubts about the way of a merge into the profile whose strongest vertex is `first`.
fn doubts<E>(
    graph: &mut Graph<'_, E>,
    root: KeyId,
    first: KeyId,
    merge: &Merge,
) -> Result<BTreeSet<Doubt>, E> {
    let rules = graph.rules;
    let is_login = |row: &VertexRow| rules.namespace(row.rank).exclusive;
    let rows = (graph.shared_vertex(merge.known)?, graph.shared_vertex(merge.joined)?);
    let (Some(known), Some(joined)) = rows else { return Ok(BTreeSet::new()) };
    let has_login = graph.vertex(first)?.is_some_and(is_login);
    let is_guest = |row: &VertexRow| {
        let mut seen_with = row.neighbours.keys().chain(row.claims.keys());
        rules.is_mailbox(row.rank) && !seen_with.any(|rank| rules.namespace(*rank).exclusive)
    };
    let (is_shared, has_guest) = match merge.rule {
        // A vendor id is the word of another system that the two are one customer.
        LinkRule::SameAsset { layer } => {
            (layer != VENDOR_PAIR_LAYER, is_guest(&joined) || !has_login && is_guest(&known))
        }
        // Only their mailbox says that two logins are one person.
        LinkRule::SeenTogether { .. } if has_login && is_login(&joined) && !is_login(&known) => {
            (true, graph.login(merge.joined)?.is_some_and(|login| login.days.len() == 1))
        }
        LinkRule::Owned => (is_used_by_others(graph, root, &joined)?, false),
        LinkRule::SeenTogether { .. } | LinkRule::Alias | LinkRule::MustLink(_) => (false, false),
    };
    let doubts = [is_shared.then_some(Doubt::SharedThing), has_guest.then_some(Doubt::Guest)];
    Ok(doubts.into_iter().flatten().collect())
}

/// Whether an asset was seen with a person outside the profile.
fn is_used_by_others<E>(
    graph: &mut Graph<'_, E>,
    root: KeyId,
    asset: &VertexRow,
) -> Result<bool, E> {
    for person in &asset.co_occurring {
        if root_now(graph, *person)? != Some(root) {
            return Ok(true);
        }
    }
    Ok(matches!(asset.placement, Placement::ByDay { .. }))
}

/// The names of the first of these vertices that has any, the most frequent first.
fn customer_names<E>(graph: &mut Graph<'_, E>, vertices: &[KeyId]) -> Result<Vec<String>, E> {
    for vertex in vertices {
        let names = names_of(graph, *vertex)?;
        if !names.is_empty() {
            return Ok(names);
        }
    }
    Ok(Vec::new())
}

/// The names of the people whom a `must-link` has joined. They are the customer's by a decision.
fn confirmed_names<E>(graph: &mut Graph<'_, E>, merges: &[Merge]) -> Result<BTreeSet<String>, E> {
    let mut joined = BTreeSet::new();
    let mut names = BTreeSet::new();
    // Each merge follows that of its known end.
    for merge in merges.iter().filter(|one| one.rule != LinkRule::Owned) {
        if matches!(merge.rule, LinkRule::MustLink(_)) || joined.contains(&merge.known) {
            joined.insert(merge.joined);
            names.extend(names_of(graph, merge.joined)?);
        }
    }
    Ok(names)
}

/// The customer's name, and another one that has come with a merge.
fn other_name<E>(
    graph: &mut Graph<'_, E>,
    customer: &[String],
    merge: &Merge,
) -> Result<Option<[String; 2]>, E> {
    let Some(own) = customer.first() else { return Ok(None) };
    let rules = graph.rules;
    let differs = |person: &Description, name: &str| {
        person.contradiction(&Description::named(name), rules).is_some()
    };
    let person =
        Description { names: customer.iter().cloned().collect(), ..Description::default() };
    let mut other = names_of(graph, merge.joined)?.into_iter().find(|name| differs(&person, name));
    // A name beside a login counts for the login, so only the evidence says what came with it.
    let usual = Description::named(own);
    if other.is_none() && customer.iter().any(|name| differs(&usual, name)) {
        let origin = origin(graph, merge.known, merge.joined)?;
        let evidence = origin.ways.iter().flatten().flat_map(|beginning| &beginning.evidence);
        let given = Vec::from_iter(evidence.flat_map(|one| one.first_names.keys()));
        if given.iter().all(|name| differs(&usual, name)) {
            other = given.first().map(|name| (*name).clone());
        }
    }
    Ok(other.map(|other| [own.clone(), other]))
}

fn names_of<E>(graph: &mut Graph<'_, E>, vertex: KeyId) -> Result<Vec<String>, E> {
    let Some(row) = graph.shared_vertex(vertex)? else { return Ok(Vec::new()) };
    let (mut names, _) = names_and_dates(graph, vertex, &row)?;
    names.sort_by_key(|(_, days)| u32::MAX - days);
    Ok(names.into_iter().map(|(name, _)| name).collect())
}
