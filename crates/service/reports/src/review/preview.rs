//! The response body of the preview of a fact.

use std::sync::Arc;

use acquaint_api::ErrorCode;
use acquaint_api::review::{PreviewBody, PreviewedProfileBody};
use acquaint_customer_view::{ReadContext, profile_id};
use acquaint_error::Error;
use acquaint_identity::{
    Fact, KeyId, Preview, ProfileView, Reader, RowKey, RowPrefix, RowValue, Statement, Vertex,
};
use acquaint_storage::row::RevokedScope;

use super::consents::ConsentChanges;

/// The identifiers of one profile, at most.
const IDENTIFIERS_MAX: usize = 100;

/// The effect of a fact.
pub(super) fn body(context: &ReadContext<'_>, fact: &Fact) -> Result<PreviewBody, Error> {
    for end in fact.statement.ends() {
        context.noted(end.id);
    }
    let preview = Preview::of(&Searched(context), &context.serving_rules().rules, fact)?
        .map_err(|refusal| Error::refused(ErrorCode::InvalidRequest, refusal.to_string()))?;
    let consents = match &fact.statement {
        Statement::RevokeStatements(scope) => {
            ConsentChanges::of_source(context, &RevokedScope::parse(&scope.0))?
        }
        _ => ConsentChanges::of_profiles(context, &preview)?,
    };
    Ok(PreviewBody {
        before: preview.before.iter().map(|view| profile(context, view)).collect(),
        after: preview.after.iter().map(|view| profile(context, view)).collect(),
        complete: preview.is_complete && !consents.is_cut,
        consents: consents.changes,
    })
}

fn profile(context: &ReadContext<'_>, view: &ProfileView) -> PreviewedProfileBody {
    let members = view.members.iter().take(IDENTIFIERS_MAX);
    PreviewedProfileBody {
        id: profile_id(context.noted(view.canonical)),
        identifiers: members.map(|one| context.label(one.vertex, one.rank, &one.key)).collect(),
        truncated: view.truncated || view.members.len() > IDENTIFIERS_MAX,
    }
}

/// The graph, in which a revocation searches all vertices for its source. The steps of the preview
/// bound this search, so its pages have budgets of their own.
struct Searched<'c, 'a>(&'c ReadContext<'a>);

impl Reader for Searched<'_, '_> {
    type Error = Error;

    fn vertex(&self, vertex: KeyId) -> Result<Option<Arc<Vertex>>, Error> {
        Ok(self.0.rows().vertex(vertex)?)
    }

    fn vertices_from(
        &self,
        first: KeyId,
        limit: usize,
    ) -> Result<Vec<(KeyId, Arc<Vertex>)>, Error> {
        self.0.apart(|| Ok(self.0.rows().vertices_from(first, limit)?))
    }

    fn loose_row(&self, key: &RowKey) -> Result<Option<RowValue>, Error> {
        Ok(self.0.rows().loose_row(key)?)
    }

    fn loose_range(
        &self,
        prefix: &RowPrefix,
        after: Option<&RowKey>,
        limit: usize,
    ) -> Result<Vec<(RowKey, RowValue)>, Error> {
        let read = || Ok(self.0.rows().loose_range(prefix, after, limit)?);
        if matches!(prefix, RowPrefix::EvidenceUnder(_)) { self.0.apart(read) } else { read() }
    }
}
