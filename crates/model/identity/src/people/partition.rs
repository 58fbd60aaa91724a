//! The partition of a region into profiles: Kruskal's algorithm in a canonical order, under
//! constraints.
//!
//! ```text
//! facts, the latest first ─► must-links join, never-links separate
//! edges by (trust, tier, most days, ids) ─► join if the components are compatible, else refuse
//! ```
//!
//! - It is a pure function of the region.
//! - Vertex ids are keyed hashes, so that the order by id is a fair and unpredictable tie-break.
//!
//! # Why a region is enough
//!
//! Whether an edge joins two components depends only on the state of both at that moment. A profile
//! that no accepted edge leaves therefore passes through the same states whatever surrounds it, as
//! long as its own edges and vertices are the same. If every ring profile comes out as it is
//! stored, every edge that leaves the region would be refused as before, and the result for the
//! core is that of the whole graph.

use std::cmp::Reverse;

use crate::model::{Class, Fact, FactId, LinkRule, Reason, Rules, Statement, Trust, VertexRow};
use crate::people::component::{Component, MergeAttempt};
use crate::people::region::{Bond, Edge, Region, Vertex};

/// The tier of vertices that were only seen with the same assets, to which the layer of the asset
/// is added. It is weaker than every tier of links.
const CO_OCCURRENCE_TIER: u8 = 100;

/// An accepted link, with the indexes of its ends.
pub(crate) struct Accepted {
    pub(crate) from: usize,
    pub(crate) to: usize,
    pub(crate) rule: LinkRule,
}

/// A refused link, with the indexes of its ends.
pub(crate) struct RefusedEdge {
    pub(crate) from: usize,
    pub(crate) to: usize,
    pub(crate) reason: Reason,
}

/// The partition of a region.
pub(crate) struct Partition {
    /// The group of each vertex, by index.
    pub(crate) group_of: Vec<usize>,
    /// The members of each group, as ascending indexes.
    pub(crate) groups: Vec<Vec<usize>>,
    /// The accepted links: a forest.
    pub(crate) accepted: Vec<Accepted>,
    /// The refused links between different groups.
    pub(crate) refused: Vec<RefusedEdge>,
    /// Whether each group is stable: no link within it was refused, so that further days on known
    /// links change nothing.
    pub(crate) stable: Vec<bool>,
}

/// A partition under construction: a union-find structure over components.
struct PartitionBuilder<'a> {
    region: &'a Region,
    rules: &'a Rules,
    /// The next index on the way to the one that holds the component.
    parent: Vec<usize>,
    components: Vec<Option<Component<'a>>>,
    /// Pairs of vertices that a fact keeps apart.
    separations: Vec<(usize, usize, FactId)>,
    accepted: Vec<Accepted>,
    refused: Vec<RefusedEdge>,
}

/// Computes the partition.
pub(crate) fn partition(region: &Region, rules: &Rules) -> Partition {
    let count = region.vertices.len();
    let components = region
        .vertices
        .iter()
        .enumerate()
        .map(|(index, vertex)| Some(Component::of(index, vertex, rules)));
    let mut builder = PartitionBuilder {
        region,
        rules,
        parent: (0..count).collect(),
        components: components.collect(),
        separations: Vec::new(),
        accepted: Vec::new(),
        refused: Vec::new(),
    };
    builder.apply_facts();
    builder.apply_links();
    builder.finish()
}

impl PartitionBuilder<'_> {
    fn find(&mut self, index: usize) -> usize {
        let mut top = index;
        while self.parent[top] != top {
            self.parent[top] = self.parent[self.parent[top]];
            top = self.parent[top];
        }
        top
    }

    /// Applies the operator facts. The later fact wins: an earlier one that contradicts it is
    /// overruled.
    fn apply_facts(&mut self) {
        let facts = self.region.facts.iter().map(|(row, ends)| (&row.fact, ends));
        let mut facts: Vec<(&Fact, &Vec<usize>)> = facts.collect();
        facts.sort_by_key(|(fact, _)| Reverse((fact.at_ms, fact.id)));
        for (fact, ends) in facts {
            // The other facts are about one identifier.
            let [from, to] = ends[..] else {
                continue;
            };
            let (a, b) = (self.find(from), self.find(to));
            if matches!(fact.statement, Statement::NeverLink(..)) {
                if a != b {
                    self.separations.push((from, to, fact.id));
                }
            } else if a != b {
                match self.separating_fact(a, b) {
                    Some(never) => self.refused.push(RefusedEdge {
                        from,
                        to,
                        reason: Reason::Overruled(never),
                    }),
                    None => {
                        self.join(a, b, Accepted { from, to, rule: LinkRule::MustLink(fact.id) })
                    }
                }
            }
        }
    }

    /// Accepts or refuses every edge, the strongest first.
    fn apply_links(&mut self) {
        let mut edges: Vec<&Edge> = self.region.edges.iter().collect();
        // Indexes compare as vertex ids do.
        edges.sort_by_cached_key(|edge| {
            (!self.is_stated(edge), self.tier(edge), days(edge), edge.low, edge.high)
        });
        for edge in edges {
            let (a, b) = (self.find(edge.low), self.find(edge.high));
            if a == b {
                continue;
            }
            let (from, to) = (edge.low, edge.high);
            match self.refusal(a, b, edge) {
                Some(reason) => self.refused.push(RefusedEdge { from, to, reason }),
                None => {
                    let rule = self.rule(edge);
                    self.join(a, b, Accepted { from, to, rule });
                }
            }
        }
    }

    /// Whether the edge follows from evidence of servers.
    fn is_stated(&self, edge: &Edge) -> bool {
        let is_stated = |index: usize| self.region.vertices[index].row.trust() == Trust::Server;
        is_stated(edge.low) && is_stated(edge.high)
    }

    fn tier(&self, edge: &Edge) -> u8 {
        let rank = |index: usize| self.region.vertices[index].row.rank;
        match &edge.bond {
            Bond::Link(link) if link.aliases > 0 => 0,
            Bond::Link(_) => self.rules.tier(rank(edge.low), rank(edge.high)),
            Bond::CoOccurrence(row) => {
                CO_OCCURRENCE_TIER
                    + row.assets.keys().next().copied().unwrap_or(u8::MAX - CO_OCCURRENCE_TIER)
            }
        }
    }

    fn rule(&self, edge: &Edge) -> LinkRule {
        match &edge.bond {
            Bond::Link(link) if link.aliases > 0 => LinkRule::Alias,
            Bond::Link(_) => LinkRule::SeenTogether { tier: self.tier(edge) },
            Bond::CoOccurrence(_) => {
                LinkRule::SameAsset { layer: self.tier(edge) - CO_OCCURRENCE_TIER }
            }
        }
    }

    /// The first predicate that keeps the components of an edge apart.
    fn refusal(&mut self, a: usize, b: usize, edge: &Edge) -> Option<Reason> {
        if let Some(never) = self.separating_fact(a, b) {
            return Some(Reason::NeverLink(never));
        }
        let vertices = &self.region.vertices;
        let (low, high) = (&vertices[edge.low], &vertices[edge.high]);
        let is_alias = matches!(&edge.bond, Bond::Link(link) if link.aliases > 0);
        if !is_alias {
            let reason = class_refusal(low, high, self.rules)
                .or_else(|| class_refusal(high, low, self.rules));
            if reason.is_some() {
                return reason;
            }
        }
        let people = |row: &VertexRow| self.rules.names_people(row.rank);
        let attempt = MergeAttempt {
            is_alias,
            is_shared: match edge.bond {
                Bond::Link(_) => !(is_alias || people(&low.row) && people(&high.row)),
                Bond::CoOccurrence(_) => true,
            },
            shared_assets: match &edge.bond {
                Bond::Link(_) => 0,
                // Phones and cards are the first layer.
                Bond::CoOccurrence(row) => row.assets.get(&1).copied().unwrap_or(0),
            },
            ends: (low, high),
        };
        self.components[a].as_ref()?.refuses(self.components[b].as_ref()?, &attempt, self.rules)
    }

    /// The fact that keeps two components apart; of several, the latest.
    fn separating_fact(&mut self, a: usize, b: usize) -> Option<FactId> {
        for at in 0..self.separations.len() {
            let (from, to, fact) = self.separations[at];
            let ends = (self.find(from), self.find(to));
            if ends == (a, b) || ends == (b, a) {
                return Some(fact);
            }
        }
        None
    }

    /// Joins two components by an accepted link.
    fn join(&mut self, a: usize, b: usize, accepted: Accepted) {
        let size = |component: &Option<Component<'_>>| {
            component.as_ref().map_or(0, |one| one.members.len())
        };
        let (large, small) =
            if size(&self.components[a]) >= size(&self.components[b]) { (a, b) } else { (b, a) };
        if let (Some(smaller), Some(larger)) =
            (self.components[small].take(), self.components[large].as_mut())
        {
            larger.absorb(smaller);
        }
        self.parent[small] = large;
        self.accepted.push(accepted);
    }

    fn finish(mut self) -> Partition {
        let components = std::mem::take(&mut self.components);
        let mut groups = Vec::new();
        let mut stable = Vec::new();
        for component in components.into_iter().flatten() {
            stable.push(component.is_consistent());
            groups.push(component.members);
        }
        let mut group_of = vec![0; self.parent.len()];
        for (number, members) in groups.iter_mut().enumerate() {
            members.sort_unstable();
            for index in members {
                group_of[*index] = number;
                stable[number] &= self.region.vertices[*index].row.facts.is_empty();
            }
        }
        for edge in &self.refused {
            if group_of[edge.from] == group_of[edge.to] {
                stable[group_of[edge.from]] = false;
            }
        }
        let mut refused = self.refused;
        refused.retain(|edge| group_of[edge.from] != group_of[edge.to]);
        Partition { group_of, groups, accepted: self.accepted, refused, stable }
    }
}

fn days(edge: &Edge) -> Reverse<usize> {
    match &edge.bond {
        Bond::Link(link) => Reverse(link.days.len()),
        Bond::CoOccurrence(_) => Reverse(0),
    }
}

/// The reason for which the class of one vertex refuses a link to the other.
fn class_refusal(vertex: &Vertex, other: &Vertex, rules: &Rules) -> Option<Reason> {
    match &vertex.row.class {
        Class::Plain | Class::Excluding => None,
        Class::Proxy { foreign, .. } => foreign.contains(&other.id).then_some(Reason::ForAnother),
        Class::Succession { logins } => {
            let is_other_login =
                rules.namespace(other.row.rank).exclusive && !logins.contains(&other.id);
            logins.first().filter(|_| is_other_login).map(|login| Reason::Dominated(*login))
        }
        Class::Shared => Some(Reason::SharedMailbox),
        Class::Staff { own } => (!own.contains(&other.id)).then_some(Reason::Staff),
        Class::Dominated { by } => {
            let is_other_login = *by != other.id && rules.namespace(other.row.rank).exclusive;
            is_other_login.then_some(Reason::Dominated(*by))
        }
    }
}
