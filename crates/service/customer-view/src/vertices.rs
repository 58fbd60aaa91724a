//! The place of an identifier in the identity graph.

use std::sync::Arc;

use acquaint_error::Error;
use acquaint_identity::{
    self as identity, Evidence, KeyId, ProfileView, Rank, Reader, RowKey, RowPrefix, RowValue,
};
use acquaint_profile::{Identifier, IdentifierId, NamespaceSpec, StrandId};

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

    /// The counted evidence of a strand, from at most `limit` sources.
    pub fn evidence_of(
        &self,
        anchor: IdentifierId,
        strand: StrandId,
        limit: usize,
    ) -> Result<Vec<Arc<Evidence>>, Error> {
        let (anchor, strand) = (identity::IdentifierId(anchor.0), identity::StrandId(strand.0));
        Ok(self.rows().evidence_of(anchor, strand, limit)?)
    }

    /// Whether a listed profile is a customer. A shared or blocked identifier has a profile, too.
    pub fn is_customer(&self, profile: &ProfileView) -> Result<bool, Error> {
        Ok(profile.members.len() > 1 || self.customer(profile.canonical)?.is_some())
    }

    /// Whether a profile is only a vendor id without messages, such as that of a visitor whose chat
    /// has moved to a known contact. It is no customer.
    pub fn is_left_behind(&self, profile: &ProfileView) -> bool {
        let [only] = &profile.members[..] else { return false };
        self.serving_rules().rules.is_vendor_id(only.rank)
            && profile.strands.is_empty()
            && only.identifiers.iter().all(|one| !one.is_anchor)
    }

    /// Whether a profile is only the id of a session, which an alias has guessed to be a login. Its
    /// aliases belong to the logins that they name.
    pub fn is_session(&self, profile: &ProfileView) -> Result<bool, Error> {
        if profile.members.len() > 1 || !profile.strands.is_empty() {
            return Ok(false);
        }
        let row = self.rows().get(&RowKey::Vertex { vertex: profile.root })?;
        Ok(matches!(row, Some(RowValue::Vertex(row)) if row.guessed.is_session))
    }

    /// Whether a namespace is that of devices or browsers.
    pub fn is_device(&self, rank: Rank) -> bool {
        let rules = &self.serving_rules().rules;
        let rule = rules.namespace(rank);
        !rule.describes && !rule.exclusive && !rules.is_vendor_id(rank)
    }

    /// The name of a namespace by its rank.
    pub fn namespace(&self, rank: u8) -> &str {
        self.spec(rank).map_or("unknown", |spec| spec.name.as_str())
    }

    /// A namespace by its rank.
    pub fn spec(&self, rank: u8) -> Option<&NamespaceSpec> {
        self.workspace.namespaces.iter().nth(rank.into())
    }
}
