//! Selects and orders the elements of an image. `layout` computes their positions.

use std::cmp::Reverse;
use std::collections::{BTreeMap, VecDeque};

use acquaint_api::profiles::{GraphBody, GraphNodeBody, LinkBody, RefusalBody, Share};

use crate::{ASSETS_DRAWN_MAX, PEOPLE_DRAWN_MAX, REFUSED_DRAWN_MAX, Wording, words};

/// A drawn identifier.
pub(crate) struct Shown<'a> {
    pub(crate) node: &'a GraphNodeBody,
    /// The link that adds this identifier, and the identifier at its other end.
    pub(crate) link: Option<(&'a LinkBody, &'a str)>,
    /// The depth in the tree of the person.
    pub(crate) depth: u32,
}

/// The assets of a layer.
pub(crate) struct Group<'a> {
    pub(crate) layer: u8,
    pub(crate) assets: Vec<Shown<'a>>,
    /// The text for omitted identifiers.
    pub(crate) more: Option<String>,
}

/// An identifier of another customer, with its refused links.
pub(crate) struct RefusedIdentifier<'a> {
    pub(crate) node: &'a GraphNodeBody,
    pub(crate) refusals: Vec<&'a RefusalBody>,
}

/// An image without positions.
pub(crate) struct Plan<'a> {
    pub(crate) graph: &'a GraphBody,
    pub(crate) wording: Wording,
    /// The strongest layer of the profile: 0, or that of its assets if the person is unknown.
    pub(crate) layer: u8,
    /// The identifiers of this layer, as a tree in preorder.
    pub(crate) people: Vec<Shown<'a>>,
    pub(crate) people_more: Option<String>,
    pub(crate) groups: Vec<Group<'a>>,
    pub(crate) refused: Vec<RefusedIdentifier<'a>>,
    /// The number of refused links that are not drawn.
    pub(crate) refusals_left: u64,
}

/// The link to each node on the path from the root, and the previous node.
type Paths<'a> = BTreeMap<&'a str, (&'a LinkBody, &'a str)>;

pub(crate) fn plan(graph: &GraphBody, wording: Wording) -> Plan<'_> {
    let members: Vec<&GraphNodeBody> = members(graph).collect();
    let layer = members.iter().map(|node| node.layer).min().unwrap_or(0);
    let paths = paths(graph, &members);
    let all = in_preorder(&members, &paths, layer);
    let (people, hidden) = all.split_at(all.len().min(PEOPLE_DRAWN_MAX));
    let people: Vec<Shown<'_>> =
        people.iter().map(|(node, depth)| shown(node, &paths, *depth)).collect();
    let hidden = hidden.iter().map(|(node, _)| node.namespace.as_str());
    let people_more = more(graph, layer, hidden);
    let groups = groups(graph, &members, &paths, (layer, &people));
    let (refused, refusals_left) = refused(graph, &people, &groups);
    Plan { graph, wording, layer, people, people_more, groups, refused, refusals_left }
}

fn members(graph: &GraphBody) -> impl Iterator<Item = &GraphNodeBody> {
    graph.nodes.iter().filter(|node| node.share != Share::None)
}

fn shown<'a>(node: &'a GraphNodeBody, paths: &Paths<'a>, depth: u32) -> Shown<'a> {
    let link = paths.get(node.key.as_str()).copied();
    Shown { node, link, depth }
}

/// Finds the path to each node. The links form a forest, so there is only one.
fn paths<'a>(graph: &'a GraphBody, members: &[&'a GraphNodeBody]) -> Paths<'a> {
    let mut near: BTreeMap<&str, Vec<(&str, &LinkBody)>> = BTreeMap::new();
    for link in &graph.links {
        near.entry(&link.a).or_default().push((&link.b, link));
        near.entry(&link.b).or_default().push((&link.a, link));
    }
    let mut seen = std::collections::BTreeSet::new();
    let mut paths = Paths::new();
    for root in members {
        let mut queue = VecDeque::from([root.key.as_str()]);
        if !seen.insert(root.key.as_str()) {
            continue;
        }
        while let Some(at) = queue.pop_front() {
            for (next, link) in near.get(at).into_iter().flatten() {
                if seen.insert(next) {
                    paths.insert(next, (link, at));
                    queue.push_back(next);
                }
            }
        }
    }
    paths
}

/// Orders the nodes of a layer after their parents, with their depth. Siblings with more days come
/// first.
fn in_preorder<'a>(
    members: &[&'a GraphNodeBody],
    paths: &Paths<'a>,
    layer: u8,
) -> Vec<(&'a GraphNodeBody, u32)> {
    let of_layer: BTreeMap<&str, &GraphNodeBody> = members
        .iter()
        .filter(|node| node.layer == layer)
        .map(|node| (node.key.as_str(), *node))
        .collect();
    let mut children: BTreeMap<Option<&str>, Vec<(Reverse<u64>, &GraphNodeBody)>> = BTreeMap::new();
    for node in members.iter().filter(|node| node.layer == layer) {
        let way = paths.get(node.key.as_str());
        let parent = way.map(|(_, from)| *from);
        let parent = parent.filter(|from| of_layer.contains_key(from));
        let days = way.map_or(0, |(link, _)| link.days);
        children.entry(parent).or_default().push((Reverse(days), node));
    }
    for (parent, nodes) in &mut children {
        if parent.is_some() {
            nodes.sort_by(|(a_days, a), (b_days, b)| (a_days, &a.key).cmp(&(b_days, &b.key)));
        }
    }
    let mut order = Vec::new();
    let mut stack: Vec<(&GraphNodeBody, u32)> = Vec::new();
    let push = |stack: &mut Vec<_>, of: Option<&str>, depth| {
        let nodes = children.get(&of).into_iter().flatten().rev();
        stack.extend(nodes.map(|(_, node)| (*node, depth)));
    };
    push(&mut stack, None, 0);
    while let Some((node, depth)) = stack.pop() {
        order.push((node, depth));
        push(&mut stack, Some(&node.key), depth + 1);
    }
    order
}

/// Selects the most frequent assets of each layer and orders them by their parents.
fn groups<'a>(
    graph: &'a GraphBody,
    members: &[&'a GraphNodeBody],
    paths: &Paths<'a>,
    (least, people): (u8, &[Shown<'a>]),
) -> Vec<Group<'a>> {
    let layers = members.iter().map(|node| node.layer);
    let layers = layers.chain(graph.omitted.iter().map(|omitted| omitted.layer));
    let layers: std::collections::BTreeSet<u8> = layers.filter(|layer| *layer > least).collect();
    let index = |key: &str| people.iter().position(|shown| shown.node.key == key);
    let mut groups = Vec::new();
    for layer in layers {
        let of_layer = members.iter().filter(|node| node.layer == layer);
        let mut assets: Vec<Shown<'_>> = of_layer.map(|node| shown(node, paths, 0)).collect();
        let days = |shown: &Shown<'_>| shown.link.map_or(0, |(link, _)| link.days);
        assets.sort_by_key(|shown| (Reverse(days(shown)), shown.node.key.as_str()));
        let hidden = assets.split_off(assets.len().min(ASSETS_DRAWN_MAX));
        let hidden = hidden.iter().map(|shown| shown.node.namespace.as_str());
        let more = more(graph, layer, hidden);
        // The sort is stable, so assets with the same parent remain ordered by days.
        assets.sort_by_key(|shown| {
            let at = shown.link.and_then(|(_, from)| index(from));
            at.unwrap_or(usize::MAX)
        });
        groups.push(Group { layer, assets, more });
    }
    groups
}

/// Describes the omitted identifiers of a layer: `and 312 more browsers`.
fn more<'a>(graph: &GraphBody, layer: u8, hidden: impl Iterator<Item = &'a str>) -> Option<String> {
    let mut counts: BTreeMap<&str, u64> = BTreeMap::new();
    for namespace in hidden {
        *counts.entry(namespace).or_default() += 1;
    }
    for omitted in graph.omitted.iter().filter(|one| one.layer == layer) {
        *counts.entry(&omitted.namespace).or_default() += omitted.count;
    }
    let parts = counts.into_iter().map(|(namespace, count)| {
        let (one, many) = words::nouns(namespace);
        words::counted(count, &format!("more {one}"), &format!("more {many}"))
    });
    let parts: Vec<String> = parts.collect();
    (!parts.is_empty()).then(|| format!("and {}", parts.join(", ")))
}

/// Selects the refused links, and counts the omitted ones.
fn refused<'a>(
    graph: &'a GraphBody,
    people: &[Shown<'a>],
    groups: &[Group<'a>],
) -> (Vec<RefusedIdentifier<'a>>, u64) {
    let assets = groups.iter().flat_map(|group| &group.assets);
    let drawn: BTreeMap<&str, usize> = people
        .iter()
        .chain(assets)
        .enumerate()
        .map(|(index, shown)| (shown.node.key.as_str(), index))
        .collect();
    let mut refused: Vec<RefusedIdentifier<'_>> = Vec::new();
    let mut left = graph.refusals_omitted;
    let mut refusals: Vec<&RefusalBody> = graph.refusals.iter().collect();
    // The order from top to bottom reduces line crossings.
    refusals.sort_by_key(|refusal| drawn.get(refusal.a.as_str()).copied().unwrap_or(usize::MAX));
    for refusal in refusals {
        if let Some(known) = refused.iter_mut().find(|known| known.node.key == refusal.b) {
            known.refusals.push(refusal);
            continue;
        }
        let other = graph.nodes.iter().find(|node| node.key == refusal.b);
        match other {
            Some(node)
                if refused.len() < REFUSED_DRAWN_MAX && drawn.contains_key(refusal.a.as_str()) =>
            {
                refused.push(RefusedIdentifier { node, refusals: vec![refusal] });
            }
            _ => left += 1,
        }
    }
    (refused, left)
}
