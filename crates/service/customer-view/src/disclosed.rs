//! The visible data of a read: that of each customer, and the names of identifiers.

use acquaint_access::Disclosed;
use acquaint_api::ProfileKey;
use acquaint_error::Error;
use acquaint_identity::{
    Fact, IdentifierId, KeyId, Lookup, ProfileView, Rank, Reader, RowKey, RowValue, Statement,
};

use crate::context::ReadContext;
use crate::fold::Folded;

impl ReadContext<'_> {
    /// The name of a vertex, for people: `namespace:value` of its smallest identifier.
    pub fn name(&self, vertex: KeyId) -> Result<String, Error> {
        let rows = self.rows();
        let Some(RowValue::Vertex(row)) = rows.get(&RowKey::Vertex { vertex })? else {
            return Ok("(unknown)".into());
        };
        let Some(identifier) = rows.identifier(vertex, row.canonical)? else {
            return Err(Error::Inconsistent("a vertex refers to a missing identifier".into()));
        };
        Ok(self.label(vertex, row.rank, identifier.key_value()))
    }

    /// The same, for a vertex with this value. Several vertices with the same mask are numbered.
    pub fn label(&self, vertex: KeyId, rank: Rank, value: &str) -> String {
        let namespace = self.namespace(rank.0);
        let shown = self.disclosed_apart().identifier(namespace, value).into_owned();
        let mut label = format!("{namespace}:{shown}");
        if shown != value {
            let mut masks = self.masks.borrow_mut();
            let same = masks.entry(label.clone()).or_default();
            let index = same.iter().position(|known| *known == vertex).unwrap_or_else(|| {
                same.push(vertex);
                same.len() - 1
            });
            if index > 0 {
                label.push_str(&format!(" ({})", index + 1));
            }
        }
        label
    }

    /// The visible data of a customer. If the purpose needs a consent, this folds the whole
    /// profile.
    pub fn disclosed(&self, profile: &ProfileView) -> Result<Disclosed<'_>, Error> {
        let has_consent = !self.disclosure.needs_consent() || self.has_consent(profile)?;
        Ok(self.disclosed_with(profile, has_consent))
    }

    /// Whether a customer has granted the consent that the purpose needs.
    pub fn has_consent(&self, profile: &ProfileView) -> Result<bool, Error> {
        let folded = self.fold_consents(profile)?;
        Ok(self.disclosure.has_consent(&folded.profile, is_complete(profile, &folded)))
    }

    /// The same, for a profile that is folded.
    pub fn disclosed_of(&self, profile: &ProfileView, folded: &Folded) -> Disclosed<'_> {
        let has_consent =
            self.disclosure.has_consent(&folded.profile, is_complete(profile, folded));
        self.disclosed_with(profile, has_consent)
    }

    /// The form in which the caller sees data that belongs to no single customer. Whether it is
    /// visible at all must have been decided before, since no consent applies to it.
    pub fn disclosed_apart(&self) -> Disclosed<'_> {
        self.disclosure.of_customer(self.workspace, [], true)
    }

    /// The same for an operator fact. Its reason can name any identifier of its customers.
    pub fn disclosed_fact(&self, fact: &Fact) -> Result<Disclosed<'_>, Error> {
        if !self.disclosure.hides_identifiers() {
            return Ok(self.disclosed_apart());
        }
        let ends = match &fact.statement {
            Statement::RevokeMessage(revoked) => vec![&revoked.identifier],
            statement => statement.ends(),
        };
        let mut profiles = Vec::new();
        for end in &ends {
            let key = self.serving_rules().rules.matching.key_of(end.rank, &end.canonical);
            if let Lookup::Profile(profile) =
                self.resolve(|resolver| resolver.lookup(key.vertex))?
            {
                profiles.push(profile);
            }
        }
        let named = ends.iter().map(|end| end.canonical.as_str());
        let known = named.chain(profiles.iter().flat_map(identifiers));
        Ok(self.disclosure.of_customer(self.workspace, known, true))
    }

    /// Whether a word identifies somebody, in any namespace.
    pub fn is_identifier(&self, word: &str) -> Result<bool, Error> {
        for spec in self.workspace.namespaces.iter() {
            let (namespace, value) = (spec.name.as_str().to_owned(), word.to_owned());
            let key = ProfileKey::Identifier { namespace, value };
            if let Some(id) = self.workspace.identifier_id(&key)
                && self.resolve(|resolver| resolver.resolve(IdentifierId(id.0)))?.is_some()
            {
                return Ok(true);
            }
        }
        Ok(false)
    }

    fn disclosed_with(&self, profile: &ProfileView, has_consent: bool) -> Disclosed<'_> {
        self.disclosure.of_customer(self.workspace, identifiers(profile), has_consent)
    }
}

/// Whether a fold has all data of its customer. Otherwise a refusal can be missing.
pub fn is_complete(profile: &ProfileView, folded: &Folded) -> bool {
    !profile.truncated && !folded.truncated
}

/// The identifiers of a profile, with their matching keys.
pub fn identifiers(profile: &ProfileView) -> impl Iterator<Item = &str> {
    profile.members.iter().flat_map(|member| {
        let values = member.identifiers.iter().map(|one| one.canonical.as_str());
        values.chain([member.key.as_str()])
    })
}
