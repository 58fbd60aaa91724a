//! Regions: the part of the graph that decides about some profiles.
//!
//! - The *core* is the set of profiles that may have changed. The *ring* is every profile that a
//!   link, a shared asset or a fact connects with the core, whether the link was accepted or
//!   refused.
//! - A region holds the vertices of core and ring, and all edges between them.
//! - There are regions of people, and regions of unowned assets of one layer.

use std::collections::BTreeSet;
use std::sync::Arc;

use crate::model::{CoOccurrenceRow, FactId, FactRow, KeyId, LinkRow, Placement, Rules, VertexRow};
use crate::people::traits::WeightedValue;

/// The set of vertices that a partition divides into profiles.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(crate) enum Universe {
    /// Vertices that name people, and assets that an operator fact links.
    People,
    /// Unowned assets of one layer.
    Assets(u8),
}

impl Universe {
    /// The universe of a vertex that forms a profile.
    pub(crate) fn of(row: &VertexRow, rules: &Rules) -> Self {
        if rules.is_person(row) {
            Self::People
        } else {
            Self::Assets(rules.namespace(row.rank).layer)
        }
    }

    /// Whether the vertex forms a profile in this universe.
    pub(crate) fn contains(self, row: &VertexRow, rules: &Rules) -> bool {
        matches!(row.placement, Placement::Profile { .. }) && Self::of(row, rules) == self
    }
}

/// A vertex of a region.
pub(crate) struct Vertex {
    pub(crate) id: KeyId,
    pub(crate) row: Arc<VertexRow>,
    /// The root of its stored profile.
    pub(crate) root: KeyId,
    /// The value of its matching key, for detecting typing errors.
    pub(crate) key: String,
    pub(crate) first_names: Vec<WeightedValue>,
    pub(crate) birth_dates: Vec<WeightedValue>,
}

/// The connection between two vertices.
pub(crate) enum Bond {
    /// They were seen together.
    Link(Arc<LinkRow>),
    /// They were seen with the same assets.
    CoOccurrence(Arc<CoOccurrenceRow>),
}

/// An edge between two vertices, given by their indexes in the region.
pub(crate) struct Edge {
    /// The end with the smaller id.
    pub(crate) low: usize,
    /// The end with the larger id.
    pub(crate) high: usize,
    pub(crate) bond: Bond,
}

impl Edge {
    pub(crate) fn new(a: usize, b: usize, bond: Bond) -> Self {
        Self { low: a.min(b), high: a.max(b), bond }
    }
}

/// A region.
#[derive(Default)]
pub(crate) struct Region {
    /// The vertices in order of id, so that indexes compare as ids do.
    pub(crate) vertices: Vec<Vertex>,
    pub(crate) edges: Vec<Edge>,
    /// The operator facts between its vertices, each with the indexes of its vertices.
    pub(crate) facts: Vec<(Arc<FactRow>, Vec<usize>)>,
    /// The pairs of vertices that a safeguard keeps apart, by their indexes.
    pub(crate) apart: Vec<(usize, usize, FactId)>,
    /// Those that one keeps together.
    pub(crate) together: Vec<(usize, usize, FactId)>,
    /// The roots of the core profiles. All their edges are in the region.
    pub(crate) core: BTreeSet<KeyId>,
}

impl Region {
    pub(crate) fn index_of(&self, id: KeyId) -> Option<usize> {
        self.vertices.binary_search_by(|vertex| vertex.id.cmp(&id)).ok()
    }

    pub(crate) fn is_core(&self, index: usize) -> bool {
        self.core.contains(&self.vertices[index].root)
    }
}
