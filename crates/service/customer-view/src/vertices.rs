//! The place of an identifier in the identity graph.

use acquaint_error::Error;
use acquaint_identity::{KeyId, Rank, Reader, RowPrefix};
use acquaint_profile::Identifier;

use crate::ReadContext;

impl ReadContext<'_> {
    /// The rank and the vertex of an identifier of the workspace. The vertex need not exist.
    pub fn place_in_graph(&self, identifier: &Identifier) -> Option<(Rank, KeyId)> {
        let rank = Rank(self.workspace.namespaces.get(identifier.namespace.as_str())?.0);
        Some((rank, self.serving_rules().rules.matching.key_of(rank, &identifier.value).vertex))
    }

    /// Whether a message that counts as evidence has this identifier, in any spelling.
    pub fn has_evidence(&self, identifier: &Identifier) -> Result<bool, Error> {
        let Some((_, vertex)) = self.place_in_graph(identifier) else { return Ok(false) };
        Ok(!self.rows().scan(&RowPrefix::VertexEvidence(vertex), None, 1)?.is_empty())
    }

    /// Whether a namespace is that of devices or browsers.
    pub fn is_device(&self, rank: Rank) -> bool {
        let rules = &self.serving_rules().rules;
        let rule = rules.namespace(rank);
        !rule.describes && !rule.exclusive && !rules.is_vendor_id(rank)
    }
}
