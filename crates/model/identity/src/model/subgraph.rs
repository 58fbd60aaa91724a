//! The part of the graph that explains one profile.

use std::collections::BTreeMap;

use crate::model::{KeyId, Rank, Refused, Scope, Step};

/// The limit of vertices per namespace in a subgraph. The rest are counted.
pub const SUBGRAPH_VERTICES_PER_RANK_MAX: usize = 64;
/// The limit of vertices in a subgraph, those outside the profile included.
pub const SUBGRAPH_VERTICES_MAX: usize = 512;
/// The limit of refused links in a subgraph. The rest are counted.
pub const SUBGRAPH_REFUSED_MAX: usize = 64;

/// A vertex of a subgraph.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct SubgraphVertex {
    /// The vertex.
    pub vertex: KeyId,
    /// The rank of its namespace.
    pub rank: Rank,
    /// The value of the matching key.
    pub key: String,
    /// The interactions under it that belong to the profile; none for a vertex outside the profile.
    pub scope: Option<Scope>,
}

/// A profile with the links that formed it and the links that were refused.
#[derive(Clone, Debug, Default, PartialEq, Eq)]
pub struct Subgraph {
    /// The vertices: members first, the strongest first.
    pub vertices: Vec<SubgraphVertex>,
    /// The accepted links: those that formed the profile, then those to its assets. Both ends of
    /// each are among the vertices.
    pub links: Vec<Step>,
    /// The index of the weakest link that formed the profile.
    pub weakest: Option<usize>,
    /// The refused links of its vertices. Both ends of each are among the vertices.
    pub refused: Vec<Refused>,
    /// The number of members that are left out, by rank.
    pub omitted: BTreeMap<Rank, u32>,
    /// The number of refused links that are left out.
    pub refused_omitted: u32,
    /// Whether the links are missing, because the region around the profile is too large to compute
    /// them.
    pub unlinked: bool,
}
