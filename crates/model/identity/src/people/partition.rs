//! The partition of a region into profiles: Kruskal's algorithm in a canonical order, under
//! constraints.
//!
//! ```text
//! facts, the latest first ─► must-links join, never-links separate
//! edges by (trust, tier, most days, ids) ─► join if the components are compatible, else refuse
//! ```
//!
//! - It is a pure function of the region.
//! - A must-link of two people joins their *groups* and leaves their *components* apart. The
//!   predicates compare components, so the fact causes no refusal, and the profile has all that was
//!   joined to either of them.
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

use crate::model::vendor_ids::VENDOR_PAIR_LAYER;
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

/// Disjoint sets of indexes. Each has the next index on the way to the top of its set.
struct Forest(Vec<usize>);

impl Forest {
    fn find(&mut self, index: usize) -> usize {
        let mut top = index;
        while self.0[top] != top {
            self.0[top] = self.0[self.0[top]];
            top = self.0[top];
        }
        top
    }

    fn tops(&mut self, a: usize, b: usize) -> (usize, usize) {
        (self.find(a), self.find(b))
    }
}

/// A partition under construction.
struct PartitionBuilder<'a> {
    region: &'a Region,
    rules: &'a Rules,
    /// The vertices that the predicates see as one.
    component_of: Forest,
    components: Vec<Option<Component<'a>>>,
    /// The vertices that form one profile: a component, or several that must-links join.
    group_of: Forest,
    /// By the top of a group: whether a server mentioned any of its vertices.
    is_stated: Vec<bool>,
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
        component_of: Forest((0..count).collect()),
        components: components.collect(),
        group_of: Forest((0..count).collect()),
        is_stated: region.vertices.iter().map(|one| one.row.trust() == Trust::Server).collect(),
        separations: Vec::new(),
        accepted: Vec::new(),
        refused: Vec::new(),
    };
    builder.apply_facts();
    builder.keep_together();
    builder.apply_links();
    builder.finish()
}

impl PartitionBuilder<'_> {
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
            let (a, b) = self.group_of.tops(from, to);
            if a == b {
                continue;
            }
            if matches!(fact.statement, Statement::NeverLink(..)) {
                self.separations.push((from, to, fact.id));
            } else if let Some(never) = separating(&self.separations, &mut self.group_of, (a, b)) {
                self.refused.push(RefusedEdge { from, to, reason: Reason::Overruled(never) });
            } else {
                if !self.keeps_components(from, to) {
                    self.join_components(from, to);
                }
                self.join_groups(Accepted { from, to, rule: LinkRule::MustLink(fact.id) });
            }
        }
    }

    /// Joins the people whom safeguards keep together, as must-links that every fact overrules.
    fn keep_together(&mut self) {
        let (region, rules) = (self.region, self.rules);
        let can_join = |index: usize| {
            let row = &region.vertices[index].row;
            rules.names_people(row.rank) && !row.is_isolated()
        };
        for &(from, to, fact) in &region.together {
            let groups = self.group_of.tops(from, to);
            if can_join(from)
                && can_join(to)
                && separating(&self.separations, &mut self.group_of, groups).is_none()
            {
                self.join_groups(Accepted { from, to, rule: LinkRule::MustLink(fact) });
            }
        }
    }

    /// Whether a must-link leaves the components apart. An asset joins its person instead, or it
    /// would bring in all who share it.
    fn keeps_components(&self, a: usize, b: usize) -> bool {
        let is_person =
            |index: usize| self.rules.names_people(self.region.vertices[index].row.rank);
        is_person(a) && is_person(b)
    }

    /// Accepts or refuses every edge, the strongest first.
    fn apply_links(&mut self) {
        let mut edges: Vec<&Edge> = self.region.edges.iter().collect();
        // Indexes compare as vertex ids do.
        edges.sort_by_cached_key(|edge| {
            (!self.is_stated(edge), self.tier(edge), days(edge), edge.low, edge.high)
        });
        for edge in edges {
            let (a, b) = self.component_of.tops(edge.low, edge.high);
            if a == b {
                continue;
            }
            let (from, to) = (edge.low, edge.high);
            match self.refusal(a, b, edge) {
                Some(reason) => self.refused.push(RefusedEdge { from, to, reason }),
                None => {
                    let rule = self.rule(edge);
                    self.join_components(from, to);
                    self.join_groups(Accepted { from, to, rule });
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
        let is_alias = matches!(&edge.bond, Bond::Link(link) if link.aliases > 0);
        let groups = self.group_of.tops(edge.low, edge.high);
        let safeguards = if is_alias { &[][..] } else { &self.region.apart };
        let never = separating(&self.separations, &mut self.group_of, groups)
            .or_else(|| separating(safeguards, &mut self.group_of, groups));
        if let Some(never) = never {
            return Some(Reason::NeverLink(never));
        }
        let vertices = &self.region.vertices;
        let (low, high) = (&vertices[edge.low], &vertices[edge.high]);
        if !is_alias {
            let reason = class_refusal(low, high, self.rules)
                .or_else(|| class_refusal(high, low, self.rules));
            if reason.is_some() {
                return reason;
            }
        }
        // A public key must not join the customers of servers, not even through a must-link.
        let are_stated = self.is_stated[groups.0] && self.is_stated[groups.1];
        if are_stated && groups.0 != groups.1 && !self.is_stated(edge) {
            return Some(Reason::PublicSource);
        }
        let people = |row: &VertexRow| self.rules.names_people(row.rank);
        let attempt = MergeAttempt {
            is_alias,
            is_shared: match &edge.bond {
                Bond::Link(_) => !(is_alias || people(&low.row) && people(&high.row)),
                Bond::CoOccurrence(row) => !row.assets.contains_key(&VENDOR_PAIR_LAYER),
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

    /// Joins the groups at the ends of a link, unless a must-link has done so.
    fn join_groups(&mut self, accepted: Accepted) {
        let (a, b) = self.group_of.tops(accepted.from, accepted.to);
        if a != b {
            self.group_of.0[b] = a;
            self.is_stated[a] |= self.is_stated[b];
            self.accepted.push(accepted);
        }
    }

    /// Joins the components of two vertices, which are different ones.
    fn join_components(&mut self, from: usize, to: usize) {
        let (a, b) = self.component_of.tops(from, to);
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
        self.component_of.0[small] = large;
    }

    fn finish(mut self) -> Partition {
        let components = std::mem::take(&mut self.components);
        let mut group_of = vec![0; components.len()];
        let (mut groups, mut stable) = (Vec::<Vec<usize>>::new(), Vec::new());
        let mut numbers: Vec<Option<usize>> = vec![None; components.len()];
        for component in components.into_iter().flatten() {
            match &mut numbers[self.group_of.find(component.members[0])] {
                Some(number) => {
                    stable[*number] = false;
                    groups[*number].extend(component.members);
                }
                number => {
                    *number = Some(groups.len());
                    stable.push(component.is_consistent());
                    groups.push(component.members);
                }
            }
        }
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

/// The first of these facts that keeps two groups apart.
fn separating(
    facts: &[(usize, usize, FactId)],
    groups: &mut Forest,
    (a, b): (usize, usize),
) -> Option<FactId> {
    let separates = |(from, to, _): &&(usize, usize, FactId)| {
        let ends = groups.tops(*from, *to);
        a != b && (ends == (a, b) || ends == (b, a))
    };
    facts.iter().find(separates).map(|(_, _, fact)| *fact)
}

fn days(edge: &Edge) -> Reverse<usize> {
    match &edge.bond {
        Bond::Link(link) => Reverse(link.days.len()),
        Bond::CoOccurrence(_) => Reverse(0),
    }
}

/// The reason for which the class of one vertex refuses a link to the other.
fn class_refusal(vertex: &Vertex, other: &Vertex, rules: &Rules) -> Option<Reason> {
    let reason = match &vertex.row.class {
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
    };
    reason.or_else(|| vertex.row.replaced.contains(&other.id).then_some(Reason::Replaced))
}
